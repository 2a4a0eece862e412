//! Lost calls that fail at once leave the results of the full search, for safety and progress.

use std::sync::Arc;

use fencepost_compiler::lockstep::{all, lockstep, whole};
use fencepost_language::failed_calls::lossy_calls;
use fencepost_language::program::{Instruction, Program};
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::random_losses;
use fencepost_test_support::rng::seeds;

use super::load;
use crate::driver::pauses::reduced;
use crate::{Engine, Fast, Limits, Pass, Task};

const SHARED_STEP: &str = include_str!("../../../../tests/soundness/write-after-lost-call.toml");

/// The properties without a violation, and what else a verdict needs. `None` if it is large.
fn explore(program: &Program, asked: CheckSet) -> Option<(CheckSet, String)> {
    let (program, asked) = (Arc::new(program.clone()), asked);
    let pass = Pass {
        builds_paths: false,
        builds_lassos: false,
        derives_promises: false,
        renames_clients: false,
        ..Pass::new(&Task { program, asked })
    };
    let limits = Limits {
        states: Some(fencepost_test_support::effort::scale(20_000, 200_000)),
        ..Limits::default()
    };
    let found = Fast::default().search(&pass, &limits).unwrap();
    let rest = format!(
        "{:?}",
        (&found.cutoffs, &found.coverage, found.without_subject)
    );
    found.limit().is_none().then_some((found.unviolated, rest))
}

#[test]
fn a_wait_stays_if_it_separates_a_test_from_its_write() {
    let asked = CheckSet::from_iter([Property::StaleOverwrite]);
    let is_proved = |program: &Program| {
        explore(program, asked).is_some_and(|(unviolated, _)| unviolated == asked)
    };
    for failure in [
        "lock.ping within 6",
        "if lock.ping within 6\n            go to done",
        "ok = lock.ping within 6\n          ok = yes\n          if not ok\n            go to done",
    ] {
        let program = load(&SHARED_STEP.replace("lock.ping within 6", failure)).unwrap();
        let mut program = reduced(&program, asked).unwrap();
        assert!(
            lossy_calls(&program).count() > 0 && !is_proved(&program),
            "{failure}"
        );
        // The seeded fault: every lost call fails at once.
        for line in program.codes.iter_mut().flat_map(|code| &mut code.lines) {
            if let Instruction::Call(call) = line {
                call.within = None;
            }
        }
        assert!(is_proved(&program), "{failure}");
    }
}

#[test]
#[ignore = "slow"]
fn random_programs_have_the_results_of_the_full_search() {
    let (mut tried, mut compared) = (0, 0);
    for seed in seeds(24, 400) {
        let text = random_losses::text(seed);
        let own = load(&text).expect(&text);
        let full = if seed % 2 == 0 {
            own.without_lockstep()
        } else {
            Program::clone(&own)
        };
        for is_liveness in [false, true] {
            let asked = all().filter(|check| check.is_liveness() == is_liveness);
            tried += 1;
            if let Some(reduced) = reduced(&full, asked)
                && lossy_calls(&reduced).count() < lossy_calls(&full).count()
                && let Some(expected) = explore(&full, asked)
            {
                assert_eq!(explore(&reduced, asked), Some(expected), "{text}");
                lockstep(&Arc::new(reduced), asked, whole(), 50).expect(&text);
                compared += 1;
            }
        }
    }
    assert!(compared * 4 > tried, "{compared} of {tried}");
}
