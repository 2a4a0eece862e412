//! For safety, an action is an unlimited fault. A quantifier gives the same result as a loop.

use fencepost_search::{Fast, Limits};
use fencepost_semantics::property::{CheckId, CheckSet, PropertyId};
use fencepost_test_support::random_actions::{text, with_faults};
use fencepost_test_support::random_model::in_seconds;
use fencepost_test_support::rng::seeds;

use crate::tests::{check_program, confirm_all, model};

fn verdict(text: &str, name: &str) -> &'static str {
    let program = model(text).unwrap_or_else(|it| panic!("{it}")).program;
    let program = PropertyId::from_name(name).select(&program).unwrap();
    let property = CheckId::selected_in(&program).unwrap();
    let asked = CheckSet::from_iter([property]);
    let (findings, program) =
        check_program(&Fast::default(), &program, asked, &Limits::default()).expect(text);
    assert_eq!(confirm_all(&program, &findings), Ok(()), "{text}");
    findings.verdict(property, &[]).word()
}

#[test]
fn a_quantifier_agrees_with_a_loop() {
    for text in seeds(5, 60).map(text) {
        assert_eq!(verdict(&text, "assertions"), "proved", "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn actions_violate_the_same_invariants_as_unlimited_faults() {
    for text in seeds(5, 60).map(text) {
        for convert in [str::to_owned, in_seconds] {
            let expected = verdict(&convert(&with_faults(&text)), "random");
            assert_ne!(expected, "unknown", "{text}");
            assert_eq!(verdict(&convert(&text), "random"), expected, "{text}");
        }
    }
}
