//! Differential tests of the symbolic search against the explicit ones.

use std::sync::Arc;

use fencepost_compiler::{Compiled, Options};
use fencepost_language::program::Program;
use fencepost_semantics::naive::walk;
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_test_support::rng::seeds;

use super::each_random_program;
use crate::parallel::{ParallelSearch, Reductions};
use crate::{Limits, symbolic};

/// Larger programs are skipped.
const MAX_STATES: usize = 3_000;

fn compiled(program: &Arc<Program>, asked: PropertySet) -> Result<Compiled, String> {
    let options = Options {
        derives_promises: false,
        ..Options::default()
    };
    Compiled::new(program, asked, options)
}

fn properties(predicate: impl Fn(Property) -> bool) -> PropertySet {
    let all = Property::ALL.into_iter();
    all.filter(|property| predicate(*property)).collect()
}

/// Compares state and transition counts with a naive walk, and liveness verdicts with the explicit engine.
/// Returns 0 for programs that are too large or that decision diagrams cannot represent.
fn agrees(program: &Arc<Program>) -> Result<usize, String> {
    let system = compiled(program, properties(Property::is_about_loops))?;
    let summary = walk(&system, MAX_STATES)
        .ok()
        .filter(|summary| summary.is_complete);
    let search = |summary| {
        Some((
            summary,
            symbolic::explore(&system, &Limits::default(), symbolic::AMPLE)?,
        ))
    };
    let Some((summary, found)) = summary.and_then(search) else {
        return Ok(0);
    };
    if (found.statistics.states, found.statistics.transitions)
        != (summary.states, summary.transitions)
    {
        return Err(format!(
            "{} states and {} transitions instead of {summary:?}",
            found.statistics.states, found.statistics.transitions
        ));
    }
    let parallel = ParallelSearch {
        threads: 1,
        reductions: Reductions::NONE,
    };
    let system: Arc<dyn NextState> = Arc::new(system);
    let result = parallel.rule_out(&system, &Limits::default());
    let open = result.map_err(|failure| format!("{failure:?}"))?.open;
    match open == found.open().into() {
        true => Ok(summary.states),
        false => Err(format!("{:?} is open instead of {open:?}", found.open())),
    }
}

#[test]
#[ignore = "slow"]
fn matches_the_explicit_search_on_random_programs() {
    let found = each_random_program(seeds(12, 150), agrees);
    let compared = found.iter().filter(|states| **states > 1).count();
    assert!(3 * compared > found.len(), "{compared} of {}", found.len());
}

#[test]
fn matches_the_explicit_search_on_a_table_of_counters() {
    let text = include_str!("../../../../tests/soundness/token-per-key.toml");
    let file = fencepost_loader::ModelFile::parse("test.toml", text).unwrap();
    let program = file.model(None, &[]).unwrap().program;
    let keyed = Arc::new(program.with_finer_counters(0).unwrap());
    assert!(agrees(&keyed).unwrap() > 100);
}

#[test]
#[ignore = "slow"]
fn detects_safety_violations_in_random_programs() {
    let found = each_random_program(seeds(12, 150), |program| {
        let bare = compiled(program, PropertySet::EMPTY)?;
        let is_representable =
            || symbolic::explore(&bare, &Limits::default(), symbolic::AMPLE).is_some();
        let system = compiled(program, properties(|property| !property.is_about_loops()))?;
        let summary = walk(&system, MAX_STATES)
            .ok()
            .filter(|summary| summary.is_complete);
        let Some(summary) =
            summary.filter(|_| is_representable() && symbolic::can_encode_tick(&system))
        else {
            return Ok(None);
        };
        let holds = symbolic::explore(&system, &Limits::default(), symbolic::AMPLE).is_some();
        match holds == (summary.violated == 0) {
            true => Ok(Some(holds)),
            false => Err(format!("the symbolic search says {holds}, and {summary:?}")),
        }
    });
    let compared = found.iter().flatten().count();
    assert!(3 * compared > found.len(), "{compared} of {}", found.len());
    assert!(found.contains(&Some(true)) && found.contains(&Some(false)));
}

/// A worker that writes two ticks after its grant. The write is refused once the lease has expired.
fn leased_writer(ttl: u16, pace: &str) -> Arc<Program> {
    let text = format!(
        "name = 'leased-writer'
[service.lock]
code = '''
state
  owner: grant
  value: data

operation acquire
  refuse unless owner is nobody
  owner = caller for {ttl}

operation read
  read value

operation write
  refuse unless owner is caller
  write value
'''
[client.worker]
copies = 2
{pace}
code = '''
loop
  wait any
  acquire: want
           retry lock.acquire
           hold
  load:    lock.read
  save:    lock.write
           drop
'''
"
    );
    let file = fencepost_loader::ModelFile::parse("leased-writer.toml", &text).unwrap();
    file.model(None, &[]).unwrap().program
}

#[test]
fn decision_diagrams_decide_work_done() {
    // The lease outlasts the two steps, ends before them, or is outlasted by a slow worker.
    for (ttl, pace, holds) in [(4, "", true), (1, "", false), (4, "pace = 'any'", false)] {
        let program = leased_writer(ttl, pace);
        let system = compiled(&program, properties(|it| it == Property::WorkDone)).unwrap();
        let found = symbolic::explore(&system, &Limits::default(), symbolic::AMPLE).unwrap();
        assert_eq!(found.open().is_empty(), holds, "ttl {ttl} {pace}");
        assert!(agrees(&program).unwrap() > 1);
    }
}

/// Without fairness a slow worker could stop retrying while the lock is free.
#[test]
fn decision_diagrams_assume_that_slow_threads_are_scheduled_fairly() {
    let program = leased_writer(4, "pace = 'any'");
    let system = compiled(&program, properties(|it| it == Property::StuckLock)).unwrap();
    assert!(!system.loops().is_empty());
    let found = symbolic::explore(&system, &Limits::default(), symbolic::AMPLE).unwrap();
    assert!(found.open().is_empty());
}
