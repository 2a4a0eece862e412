//! A program with unlimited pauses has the same results at any pace.

use std::sync::Arc;

use fencepost_compiler::lockstep::{all, lockstep, whole};
use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::rng::seeds;
use fencepost_test_support::{catalogue, random_model};

use super::{findings, load};
use crate::driver::pauses::{can_omit_pauses, reduced};
use crate::driver::run_pass;
use crate::fast::{Fast, Reductions};
use crate::{Abort, Cause, Findings, Limits, Pass, Task, Verdict};

const UNREDUCED: Fast = Fast {
    threads: 1,
    reductions: Reductions::NONE,
};

fn safety() -> CheckSet {
    all().iter().filter(|check| !check.is_liveness()).collect()
}

/// A complete search of the safety properties, unless it is large.
fn explore(program: &Arc<Program>) -> Result<Findings, Abort> {
    let limits = Limits {
        states: Some(5_000),
        ..Limits::default()
    };
    let (program, asked) = (Arc::clone(program), safety());
    run_pass(&UNREDUCED, &Pass::new(&Task { program, asked }), &limits)
}

/// Whether the two were compared, or how they differ in anything but paths and counts.
fn compare(paused: &Arc<Program>, slow: &Arc<Program>) -> Result<bool, String> {
    let result = |it: Findings| {
        let violated: Vec<_> = it.violations.into_keys().collect();
        (violated, it.cutoffs, it.coverage, it.without_subject)
    };
    let expected = explore(paused);
    if expected.as_ref().is_ok_and(|it| it.limit().is_some()) {
        return Ok(false);
    }
    let found = explore(slow);
    // Without a cost for pauses, an error can lie behind more states.
    if expected.is_err() && found.as_ref().is_ok_and(|it| it.limit().is_some()) {
        return Ok(false);
    }
    match (expected.map(result), found.map(result)) {
        (Ok(one), Ok(other)) if one == other => Ok(true),
        // Of several errors, each search reports its cheapest.
        (Err(_), Err(_)) => Ok(true),
        (one, other) => Err(format!("{one:?} with pauses, and {other:?} without")),
    }
}

#[test]
#[ignore = "slow"]
fn random_programs_have_the_same_violations_errors_and_coverage_at_any_pace() {
    let pauses = [Override::parse("adversary.pauses=any").unwrap()];
    let compared = random_model::each(seeds(16, 100), |text| {
        let program = ModelFile::parse("test.toml", text).and_then(|it| it.program(None, &pauses));
        let Some(program) = program.ok().filter(|it| can_omit_pauses(it)) else {
            return Ok(false);
        };
        let slow = Arc::new(reduced(&program, safety()).unwrap());
        lockstep(&slow, safety(), whole(), 50)?;
        compare(&program, &slow)
    });
    let count = compared.iter().filter(|it| **it).count();
    assert!(count * 6 > compared.len(), "{count} of {}", compared.len());
}

/// The lock is free again one tick after its holder has been told to stop.
const EVICTION: &str = "name = 'eviction'
[service.lock]
code = '''
state
  owner: grant
  delay: timer
operation take
  refuse unless owner is nobody and delay is over
  owner = caller
fault evict when owner is not nobody
  notify owner of lost
  revoke owner
  start delay for 1
'''
[client.worker]
copies = 2
code = '''
thread main
  take: want
        retry lock.take
        hold
  wait any
on notice lost
  drop
  stop main
'''
[adversary]
lock.evict = 1
pauses = 'any'";

#[test]
fn a_handler_is_as_slow_as_a_pause_makes_it() {
    let program = load(EVICTION).unwrap();
    let mut slow = program.at_any_pace();
    assert!(can_omit_pauses(&program));
    assert_eq!(compare(&program, &Arc::new(slow.clone())), Ok(true));

    slow.mode.has_slow_handlers = false;
    let difference = compare(&program, &Arc::new(slow)).unwrap_err();
    assert!(difference.contains("BeliefOverlap"), "{difference}");
}

#[test]
fn pauses_stay_if_they_are_limited_or_a_handler_can_stop_time() {
    for (from, to) in [
        ("pauses = 'any'", "pauses = { count = 9, length = 'any' }"),
        ("pauses = 'any'", "A.pauses = 'any'"),
        ("pauses = 'any'", "worker.main.pauses = 'any'"),
        ("  stop main", "  send lock.take"),
    ] {
        let program = load(&EVICTION.replace(from, to)).expect(to);
        assert!(!can_omit_pauses(&program), "{to}");
    }
}

fn zookeeper(edit: impl Fn(&str) -> String) -> Arc<Program> {
    let file = ModelFile::parse("zookeeper", &edit(catalogue::text("zookeeper"))).unwrap();
    file.program(Some("pauses-multi"), &[]).unwrap()
}

#[test]
#[ignore = "slow"]
fn a_large_search_has_the_same_results_with_fewer_states() {
    let program = zookeeper(str::to_owned);
    let asked = [Property::BeliefOverlap, Property::LostUpdate];
    let asked = asked.into_iter().collect();
    let check = |engine: &Fast| findings(engine, &program, asked, &Limits::default()).unwrap();
    let (reduced, plain) = (check(&Fast::default()), check(&UNREDUCED));
    assert_eq!(reduced.verdict(Property::LostUpdate, &[]), Verdict::Proved);
    assert_eq!(reduced.violations, plain.violations);
    // The slice without timing executes more code than the model.
    let [gaps, real] = [&reduced, &plain].map(|found| &found.coverage.as_ref().unwrap().never);
    assert!(gaps.iter().all(|gap| real.contains(gap)));
    // Symmetry reduction accounts for a factor of two.
    assert!(reduced.statistics.states * 4 < plain.statistics.states);
}

#[test]
#[ignore = "slow"]
fn time_that_stops_only_after_a_pause_is_reported_with_its_path() {
    let rule = "rule expire-session";
    let spin =
        "rule spin when nodes is not empty and holder is nobody and stale\n  stale = yes\n\n";
    let program = zookeeper(|text| {
        text.replacen(rule, &format!("{spin}{rule}"), 1)
            .replacen("  holder: grant", "  holder: grant\n  stale: yes/no", 1)
            .replacen(
                "  refuse unless caller in nodes",
                "  stale = caller not in nodes\n  refuse unless caller in nodes",
                1,
            )
    });
    let asked = [Property::LostUpdate].into_iter().collect();
    let check = |engine: &Fast| findings(engine, &program, asked, &Limits::default()).unwrap_err();
    let failure = check(&Fast::default());
    assert_eq!(failure.cause, Cause::Model);
    assert!(failure.message.contains("no time can pass"), "{failure}");
    assert_eq!(failure, check(&UNREDUCED));
}
