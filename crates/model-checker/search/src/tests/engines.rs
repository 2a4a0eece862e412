//! Differential tests on random programs: all engines agree on counts and verdicts, and symmetry
//! reduction changes neither verdicts nor counterexamples.

use std::sync::Arc;

use fencepost_compiler::Compiled;
use fencepost_compiler::lockstep::{all, whole};
use fencepost_language::program::Program;
use fencepost_language::program::properties::Selection;
use fencepost_loader::ModelFile;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::naive;
use fencepost_semantics::property::CheckSet;
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_sharing;
use fencepost_test_support::rng::{each_seed, seeds};

use super::{each_random_program, findings};
use crate::fast::{Fast, Reductions};
use crate::{Cause, Engine, Failure, Findings, Limits, Plain, StaterightBfs, Stop};

/// Larger programs are skipped.
const MAX_STATES: usize = 2_500;

/// The state count (0 if too large), or how the engines differ.
pub(super) fn agree(program: &Arc<Program>) -> Result<usize, String> {
    agree_on(program, all(), MAX_STATES)
}

pub(super) fn agree_on(
    program: &Arc<Program>,
    asked: CheckSet,
    max_states: usize,
) -> Result<usize, String> {
    let explored = |engine: &dyn Engine, limits: &Limits| findings(engine, program, asked, limits);
    let limits = Limits {
        states: Some(max_states),
        ..Limits::default()
    };
    let reference = explored(&Plain, &limits);
    if reference
        .as_ref()
        .is_ok_and(|reference| reference.limit().is_some())
    {
        return Ok(0);
    }
    for reductions in [Reductions::NONE, Reductions::ALL] {
        let fast = Fast {
            threads: 1,
            reductions,
        };
        let fast = explored(&fast, &Limits::default());
        same(&reference, &fast, reductions == Reductions::NONE)
            .map_err(|why| format!("{reductions:?}: {why}"))?;
    }
    let bfs = explored(&StaterightBfs { threads: 1 }, &Limits::default());
    same_verdicts(&reference, &bfs).map_err(|why| format!("stateright: {why}"))?;
    Ok(reference.map_or(1, |reference| reference.statistics.states))
}

type Explored = Result<Findings, Failure>;

fn same(one: &Explored, other: &Explored, counts: bool) -> Result<(), String> {
    let (one, other) = match (one, other) {
        (Ok(one), Ok(other)) => (one, other),
        (Err(one), Err(other)) => return equal("error", &one.message, &other.message),
        _ => return both_fail(one, other),
    };
    equal("violations", &one.violations, &other.violations)?;
    equal("unviolated", &one.unviolated, &other.unviolated)?;
    equal("bounds", &one.bounds, &other.bounds)?;
    equal("cutoffs", &one.cutoffs, &other.cutoffs)?;
    // The compiled engine covers the lines of a step up to a full notice queue. The interpreter discards the step.
    if !one.cutoffs.contains(&Cutoff::NoticeQueue) {
        equal("coverage", &one.coverage, &other.coverage)?;
    }
    if counts {
        equal("states", &one.statistics.states, &other.statistics.states)?;
        equal(
            "transitions",
            &one.statistics.transitions,
            &other.statistics.transitions,
        )?;
    }
    Ok(())
}

/// For an engine whose counterexamples are not minimal.
fn same_verdicts(one: &Explored, other: &Explored) -> Result<(), String> {
    let (Ok(one), Ok(other)) = (one, other) else {
        return both_fail(one, other);
    };
    let violated = |findings: &Findings| findings.violations.keys().copied().collect::<Vec<_>>();
    equal("verdicts", &violated(one), &violated(other))?;
    if one.stop == Stop::Answered {
        return Ok(()); // It stops at other states.
    }
    equal("states", &one.statistics.states, &other.statistics.states)?;
    equal(
        "transitions",
        &one.statistics.transitions,
        &other.statistics.transitions,
    )
}

fn both_fail(one: &Explored, other: &Explored) -> Result<(), String> {
    let error = |explored: &Explored| {
        let failure = explored.as_ref().err();
        failure.map(|failure| (failure.cause == Cause::Model, failure.message.clone()))
    };
    match (error(one), error(other)) {
        (Some((true, _)), Some((true, _))) => Ok(()),
        (one, other) => Err(format!("only one engine failed: {one:?} and {other:?}")),
    }
}

fn equal<T: std::fmt::Debug + PartialEq>(name: &str, one: &T, other: &T) -> Result<(), String> {
    if one == other {
        Ok(())
    } else {
        Err(format!("{name}: {one:?} and {other:?}"))
    }
}

#[test]
#[ignore = "slow"]
fn all_engines_agree_on_random_programs() {
    let explored = each_random_program(seeds(4, 120), |program| {
        // The compiled program shows much sooner than the interpreter that there are too many states.
        match naive::walk(
            &Compiled::new(program, all(), whole())?,
            scale(1_000, MAX_STATES),
        ) {
            Ok(summary) if !summary.is_complete => Ok(0),
            _ => agree(program),
        }
    });
    let compared = explored.iter().filter(|states| **states > 0).count();
    assert!(compared * 3 > explored.len(), "{explored:?}");
}

#[test]
fn all_engines_agree_on_shared_grants_and_starvation() {
    let explored = each_seed(seeds(1, 12), |seed| {
        let text = random_sharing::text(seed + 3);
        let model = ModelFile::parse("random.toml", &text).and_then(|file| file.model(None, &[]));
        let program = model.expect("a valid model").program;
        let with_source = |why: String| format!("{why}\n{text}");
        agree(&program).map_err(with_source)?;
        agree(&Arc::new(program.select(Selection::Starvation))).map_err(with_source)
    });
    assert!(explored.iter().filter(|states| **states > 0).count() * 3 > explored.len());
}

/// An operation releases a free lock and reacquires it. The release is observed when the operation
/// ends, so whether the grant is new depends on the earlier promise.
#[test]
fn engines_agree_on_releasing_and_reacquiring_a_free_lock() {
    let text = "name = \"given-back\"
[service.lock]
code = '''
state
  owner: grant

operation first
  if owner is nobody
    owner = nobody
    if owner is nobody
      owner = caller for 2 promised 1
  return owner

operation second
  if owner is caller
    owner = caller for 2
  owner = copy of caller for 1
'''

[client.worker]
code = '''
state
  tried: set of 0..1 at most 2

loop
  first:  want lock.owner
          x = lock.first within 2
          if x is not none
            hold lock.owner
          if 0 in tried
            wait 1
  second: drop lock.owner
          retry lock.second
'''
";
    let file = ModelFile::parse("given-back.toml", text).expect("no error");
    let model = file.model(None, &[]).expect("no error");
    assert!(agree(&model.program).expect("they agree") > 0);
}
