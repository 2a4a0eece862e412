//! The rule for threads at work, against the oracle and against an invariant that restates it.

use fencepost_compiler::lockstep::{all, lockstep, whole};
use fencepost_search::Fast;
use fencepost_semantics::property::{CheckId, CheckSet, Property, PropertyId};
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_work;
use fencepost_test_support::rng::{each_seed, seeds};

use super::search_with;
use super::threads::is_violated;
use crate::tests::explore::compare;
use crate::tests::{assert_most_were_compared, effort, model};

fn is_proved(text: &str, id: PropertyId) -> Result<bool, String> {
    let program = model(text)?.program;
    let program = id.select(&program).unwrap_or(program);
    let check = CheckId::of(&program, id);
    let asked = CheckSet::from_iter([check]);
    let findings = search_with(&Fast::default(), &program, asked, usize::MAX)
        .map_err(|why| format!("{why}\n{text}"))?;
    Ok(findings.unwrap().verdict(check, &[]).is_proof())
}

#[test]
fn the_oracle_and_the_compiler_agree_on_random_work() {
    assert_most_were_compared(&each_seed(seeds(4, 100), |seed| {
        let text = random_work::text(seed, true);
        let with_source = |why| format!("{why}\n{text}");
        let program = model(&text)?.program;
        lockstep(&program, all(), whole(), scale(100, 300)).map_err(with_source)?;
        Ok(compare(&program, effort()).map_err(with_source)?.is_some())
    }));
}

#[test]
fn the_oracle_and_the_compiler_agree_on_handlers_inner_sections_and_endless_work() {
    let names = [
        "work-in-a-handler",
        "work-in-a-handler-that-takes-another-lock",
        "work-on-another-lock-after-an-inner-section",
        "work-started-by-a-handler",
        "work-after-an-inner-section",
        "work-by-under-around-an-inner-section",
        "work-after-nested-sections",
        "work-after-a-failed-try",
        "work-without-end",
        "work-in-single-steps-without-end",
    ];
    for name in names {
        let path = format!(
            "{}/../../../tests/soundness/{name}.toml",
            env!("CARGO_MANIFEST_DIR")
        );
        let program = model(&std::fs::read_to_string(path).unwrap())
            .unwrap()
            .program;
        assert_eq!(
            lockstep(&program, all(), whole(), scale(100, 3_000)).err(),
            None,
            "{name}"
        );
        assert!(compare(&program, effort()).unwrap().is_some(), "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn belief_overlap_is_proved_exactly_if_the_invariant_holds() {
    let proved = each_seed(seeds(10, 100), |seed| {
        let text = random_work::text(seed, true);
        let holds = is_proved(&text, PropertyId::from_name("exclusive"))?;
        let overlap = Property::BeliefOverlap.into();
        if is_proved(&text, overlap)? != holds {
            return Err(format!("the invariant holds: {holds}\n{text}"));
        }
        Ok(holds)
    });
    assert!(proved.contains(&true) && proved.contains(&false));
}

#[test]
fn a_wait_or_an_unrelated_call_hides_no_overlap() {
    let broken = each_seed(seeds(4, 40), |seed| {
        let text = random_work::text(seed, false);
        if !is_violated(&text, Property::BeliefOverlap)? {
            return Ok(false);
        }
        for (at, _) in text.match_indices(random_work::GAP) {
            for steps in [
                "wait 2 ",
                "send lock.ping ",
                "wait 1\n  lock.ping\n  wait 1 ",
            ] {
                let longer = [&text[..at], steps, &text[at..]].concat();
                if !is_violated(&longer, Property::BeliefOverlap)? {
                    return Err(format!("the overlap is hidden\n{longer}"));
                }
            }
        }
        Ok(true)
    });
    assert!(broken.contains(&true));
}
