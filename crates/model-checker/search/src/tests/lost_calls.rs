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

const SHARED_STEP: &str = include_str!("../../../../../tests/soundness/write-after-lost-call.toml");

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

/// Whether the reduction keeps the timeout of a call, after which the thread yields.
fn keeps_timeout(servers: u8, call: &str, tables: &str) -> bool {
    let text = format!(
        "name = 'm'\n[service.s]\nservers = {servers}\ncode = '''\nstate\n  value: data\noperation ping\n  return yes\n\
         operation peek\n  return value\n'''\n[client.c]\ncode = '''\n{call}\n'''\n\
         [network.s.ping]\nloss = 1\n[adversary]\npauses = 'any'\n{tables}"
    );
    let safety = all().filter(|id| !id.is_liveness());
    let program = reduced(&load(&text).expect(&text), safety).unwrap();
    let mut lines = program.codes.iter().flat_map(|code| &code.lines);
    lines.any(|line| matches!(line, Instruction::Call(call) if call.within.is_some()))
}

#[test]
fn a_wait_stays_if_messages_clocks_other_servers_or_monitors_can_show_it() {
    let call = "s.ping within 3\nwait 2";
    assert!(!keeps_timeout(1, call, ""));
    assert!(keeps_timeout(1, call, "[network]\ndelay = 1"));
    assert!(keeps_timeout(
        1,
        call,
        "[clock]\nc.jump = { back = 1, times = 1 }"
    ));
    assert!(keeps_timeout(
        3,
        "s.ping from majority within 3\nwait 2",
        ""
    ));
    // The request of a serving thread begins with its first step.
    let serving = format!("{call}\nget: seen = s.peek\nserve seen");
    assert!(keeps_timeout(1, &serving, ""));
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
