//! All engines over programs that nobody wrote: the interpreter, the compiled world and stateright's search see
//! the same states and transitions and come to the same verdicts, and what is explored once for others changes
//! neither verdicts nor counterexamples.

use std::sync::Arc;

use fencepost_compiler::lockstep::{all, lockstep, whole};
use fencepost_language::program::Program;
use fencepost_loader::ModelFile;
use fencepost_test_support::random_model::text;
use fencepost_test_support::random_program::each;
use fencepost_test_support::rng::{each_seed, seeds};

use crate::fast::{Fast, Reductions};
use crate::{Cause, Engine, Failure, Limits, Outcome, Reference, StaterightBfs, explore_program};

/// Programs with more states are left out.
const MOST: usize = 2_500;

/// How many states there are, or in what the engines differ. Nothing is said of a program that is too large.
pub(super) fn agree(program: &Arc<Program>) -> Result<usize, String> {
    let explored =
        |engine: &dyn Engine, limits: &Limits| explore_program(engine, program, all(), limits);
    let few = Limits {
        states: Some(MOST),
        ..Limits::default()
    };
    let plain = explored(&Reference, &few);
    if plain.as_ref().is_ok_and(|plain| plain.cut_off.is_some()) {
        return Ok(0);
    }
    for reductions in [Reductions::NONE, Reductions::ALL] {
        let fast = Fast {
            threads: 1,
            reductions,
        };
        let fast = explored(&fast, &Limits::default());
        same(&plain, &fast, reductions == Reductions::NONE)
            .map_err(|what| format!("{reductions:?}: {what}"))?;
    }
    let stock = explored(&StaterightBfs { threads: 1 }, &Limits::default());
    same_in_short(&plain, &stock).map_err(|what| format!("stateright: {what}"))?;
    Ok(plain.map_or(1, |plain| plain.states))
}

type Explored = Result<Outcome, Failure>;

/// Whether two searches say the same, with their counterexamples; and have seen as much.
fn same(one: &Explored, other: &Explored, counts: bool) -> Result<(), String> {
    let (one, other) = match (one, other) {
        (Ok(one), Ok(other)) => (one, other),
        (Err(one), Err(other)) => return equal("mistake", &one.message, &other.message),
        _ => return mistake_of_one(one, other),
    };
    equal("violations", &one.violations, &other.violations)?;
    equal("bounds", &one.bounds, &other.bounds)?;
    equal("coverage", &one.coverage, &other.coverage)?;
    if counts {
        equal("states", &one.states, &other.states)?;
        equal("transitions", &one.transitions, &other.transitions)?;
    }
    Ok(())
}

/// The same for a search whose counterexamples are not the cheapest.
fn same_in_short(one: &Explored, other: &Explored) -> Result<(), String> {
    let (Ok(one), Ok(other)) = (one, other) else {
        return mistake_of_one(one, other);
    };
    let violated = |outcome: &Outcome| outcome.violations.keys().copied().collect::<Vec<_>>();
    equal("verdicts", &violated(one), &violated(other))?;
    equal("states", &one.states, &other.states)?;
    equal("transitions", &one.transitions, &other.transitions)
}

fn mistake_of_one(one: &Explored, other: &Explored) -> Result<(), String> {
    let mistake = |explored: &Explored| {
        let failure = explored.as_ref().err();
        failure.map(|failure| (failure.cause == Cause::Model, failure.message.clone()))
    };
    match (mistake(one), mistake(other)) {
        (Some((true, _)), Some((true, _))) => Ok(()),
        (one, other) => Err(format!("a mistake of one only: {one:?} and {other:?}")),
    }
}

fn equal<T: std::fmt::Debug + PartialEq>(what: &str, one: &T, other: &T) -> Result<(), String> {
    match one == other {
        true => Ok(()),
        false => Err(format!("{what}: {one:?} and {other:?}")),
    }
}

#[test]
fn all_engines_agree_on_random_programs() {
    let explored = each(seeds(6, 60), agree);
    assert!(explored.iter().filter(|states| **states > 0).count() * 3 > explored.len());
}

#[test]
#[ignore = "exhaustive"]
fn all_engines_agree_on_random_texts() {
    let explored = each_seed(seeds(6, 60), |seed| {
        let text = text(seed);
        let model = ModelFile::parse("random.toml", &text).and_then(|file| file.model(None, &[]));
        let Ok(model) = model else {
            return Ok(0); // Now and then the pieces do not go together.
        };
        let told = |what: String| format!("{what}\n{text}");
        lockstep(&model.program, all(), whole(), 300).map_err(told)?;
        agree(&model.program).map_err(told)
    });
    assert!(explored.iter().filter(|states| **states > 0).count() * 3 > explored.len());
}

/// An operation gives back a lock that is free, and takes it anew. That it was given back is noticed when the
/// operation has ended, so that whether the grant is a new one depends on the promise from before.
#[test]
fn a_free_lock_that_is_given_back_and_taken_anew() {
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
    let file = ModelFile::parse("given-back.toml", text).expect("no mistake");
    let model = file.model(None, &[]).expect("no mistake");
    assert!(agree(&model.program).expect("they agree") > 0);
}
