//! Threads that compete are judged like clients, and alike by the interpreter, the compiler and the oracle.

use fencepost_compiler::lockstep::{all, lockstep, whole};
use fencepost_search::Fast;
use fencepost_semantics::property::{Property, PropertyId};
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_threads;
use fencepost_test_support::rng::{each_seed, seeds};

use super::search_with;
use crate::tests::explore::compare;
use crate::tests::{assert_most_were_compared, confirm_all, effort, model};

pub(super) fn is_violated(text: &str, property: Property) -> Result<bool, String> {
    let program = model(text)?.program;

    let findings = search_with(
        &Fast::default(),
        &program,
        [property].into_iter().collect(),
        usize::MAX,
    );
    let findings = findings.map_err(|why| format!("{why}\n{text}"))?.unwrap();
    confirm_all(&program, &findings).map_err(|why| format!("{why}\n{text}"))?;
    Ok(findings.violations.contains_key(&property.into()))
}

#[test]
fn two_clients_as_two_threads_hide_no_overlap_and_no_deadlock() {
    for property in [Property::BeliefOverlap, Property::StuckLock] {
        let violated = each_seed(seeds(12, 60), |seed| {
            let [clients, threads] = random_threads::twins(seed);
            match is_violated(&clients, property)? {
                true if !is_violated(&threads, property)? => {
                    Err(format!("{property:?} is hidden\n{threads}"))
                }
                is_violated => Ok(is_violated),
            }
        });
        assert!(
            violated.contains(&true) && violated.contains(&false),
            "{property:?}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn the_oracle_and_the_compiler_agree_on_random_threads() {
    assert_most_were_compared(&each_seed(seeds(3, 24), |seed| {
        let text = random_threads::text(seed);
        let with_source = |why| format!("{why}\n{text}");
        let program = model(&text)?.program;
        lockstep(&program, all(), whole(), scale(100, 300)).map_err(with_source)?;
        compare(&PropertyId::LEAKED_LOCK.select(&program).unwrap(), effort())
            .map_err(with_source)?;
        Ok(compare(&program, effort()).map_err(with_source)?.is_some())
    }));
}
