//! Differential tests of the shortcuts for invariants and self-loops, and of the changes of the store's encoding. They
//! compare the parallel search of a compiled model with the interpreter's search.

use std::sync::Arc;

use fencepost_compiler::{Compiled, Options};
use fencepost_language::program::Program;
use fencepost_language::program::properties::Selection;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{CheckId, CheckSet};
use fencepost_semantics::space::InterpretedSpace;

use crate::parallel::columns::Columns;
use crate::parallel::encoding::Encoding;
use crate::parallel::expand::Expander;
use crate::parallel::explore::Exploration;
use crate::parallel::transitions::SelfLoops;
use crate::parallel::{Goal, Job, LivenessMode, Model, ParallelSearch, Reductions};
use crate::tests::load;
use crate::{Failure, Findings, Limits, Until, plain};

/// Four processes pass one token around. Most transitions of `step` are self-loops.
const RING: &str = "[service.ring]
code = '''
state
  stage:  0..3 per 1..4
  holder: 0..4

action step
  p = any k in 1..4
  either
    if stage[p] is 0
      stage[p] = 1
  or
    if stage[p] is 1 and holder is 0
      holder = p
      stage[p] = 2
  or
    if stage[p] is 2
      holder = 0
      stage[p] = 3
  or
    if stage[p] is 3
      stage[p] = 0
'''";

/// Three interchangeable clients take turns with a lease.
const CLIENTS: &str = "[service.lock]
code = '''
state
  owner: grant

operation acquire
  if owner is nobody
    owner = caller for 2
  return owner is caller
'''

[client.worker]
copies = 3
code = '''
state
  wins: 0..2

loop
  ask: won = lock.acquire
  if won and wins < 2
    wins = wins + 1
  rest: wait 1
'''";

/// Five counters count up to 3, and a fault can also reset one of them or set it to 3. The wide ranges make a state two
/// words long, and the fault leaves states pending.
const COUNTERS: &str = "[service.s]
code = '''
state
  x: 0..30000 per 1..5

action step for any p in 1..5, when x[p] < 3
  x[p] = x[p] + 1

fault jump
  p = any k in 1..5
  x[p] = 3 if x[p] is 0 else 0
'''

[adversary]
s.jump = 1";

fn program(model: &str, property: &str) -> Arc<Program> {
    let text = format!("name = 'test'\n{model}\n[property.p]\n{property}");
    Arc::new(load(&text).unwrap().select(Selection::Named(0)))
}

fn asked(program: &Program) -> CheckSet {
    CheckSet::from_iter(CheckId::selected_in(program))
}

fn model(program: &Arc<Program>) -> Model {
    let compiled = Compiled::new(program, asked(program), Options::default());
    Model::from(&Arc::new(compiled.unwrap()))
}

fn on_threads(threads: usize) -> ParallelSearch {
    ParallelSearch {
        threads,
        reductions: Reductions::NONE,
    }
}

fn job(program: &Arc<Program>, threads: usize, goal: Goal) -> Arc<Job> {
    Job::new(
        &model(program),
        &Limits::default(),
        on_threads(threads),
        goal,
    )
    .unwrap()
}

fn complete() -> Goal {
    Goal::complete(LivenessMode::FindLassos)
}

/// The counts and the counterexamples, or the path to the state that has a model error.
type Outcome = Result<(usize, usize, String), Vec<u64>>;

fn outcome(found: Result<Findings, Failure>) -> Outcome {
    let found = found.map_err(|failure| failure.choices)?;
    let counts = found.statistics;
    Ok((
        counts.states,
        counts.transitions,
        format!("{:?}", found.violations),
    ))
}

/// Checks that the complete searches of the interpreter and of the parallel engine agree. Returns whether they find a
/// violation or a witness, or else the length of the path to their model error.
fn compare(program: &Arc<Program>) -> Result<bool, usize> {
    let (asked, limits) = (asked(program), Limits::default());
    let space = InterpretedSpace::new(Product::new(program, asked));
    let reference = plain::search_space(&space, asked, Until::Complete, &limits);
    let is_violated = reference.as_ref().is_ok_and(|it| !it.violations.is_empty());
    let mut expected = outcome(reference);
    // The interpreter's path includes the transition that fails.
    if let Err(path) = &mut expected {
        path.pop();
    }
    for threads in [1, 3] {
        let found = on_threads(threads).search_model(&model(program), &limits, complete());
        assert_eq!(outcome(found), expected, "{threads} threads");
    }
    expected.map(|_| is_violated).map_err(|path| path.len())
}

/// As [`compare`], for a condition that the search must evaluate outside the commands.
fn compare_wide(model: &str, property: &str) -> Result<bool, usize> {
    let program = program(model, property);
    let plan = &job(&program, 1, complete()).plan;
    assert!(plan.invariant().is_some(), "{property}");
    assert!(
        plan.bundles.iter().any(|(_, it)| it.omits_invariant),
        "{property}"
    );
    compare(&program)
}

#[test]
fn invariants_over_the_variables_of_a_service_have_the_interpreters_results() {
    for (invariant, is_violated) in [
        ("(count p in 1..4: ring.stage[p] is 2) <= 1", false),
        ("(count p in 1..4: ring.stage[p] is 3) <= 2", true),
        (
            "all p in 1..4: ring.stage[p] is 2 implies ring.holder is p",
            false,
        ),
        ("some p in 1..4: ring.stage[p] < 2", true),
        (
            "all p in 1..4: all q in 1..4: p is q or ring.stage[p] + ring.stage[q] < 6",
            true,
        ),
        (
            "(count p in 1..4: (count q in 1..4: ring.stage[q] < ring.stage[p]) is 3) <= 1",
            false,
        ),
        ("ring.holder is 0 or ring.stage[ring.holder] is 2", false),
    ] {
        let found = compare_wide(RING, &format!("always = '{invariant}'"));
        assert_eq!(found, Ok(is_violated), "{invariant}");
    }
}

#[test]
fn invariants_over_clients_have_the_interpreters_results() {
    for (invariant, is_violated) in [
        (
            "all c in worker: c at rest or c.wins <= 2 - (1 if c.wins is 0 else 0)",
            false,
        ),
        ("(count c in worker: c.wins is 2) <= 2", true),
        ("some c in worker: c.wins < 1 or lock.owner is c", true),
    ] {
        let found = compare_wide(CLIENTS, &format!("always = '{invariant}'"));
        assert_eq!(found, Ok(is_violated), "{invariant}");
    }
}

#[test]
fn a_reachability_goal_has_the_interpreters_witness() {
    let goal = |stage| format!("reachable = 'all p in 1..4: ring.stage[p] is {stage}'");
    assert_eq!(compare_wide(RING, &goal(3)), Ok(true));
    assert_eq!(compare_wide(RING, &goal(2)), Ok(false));
}

#[test]
fn an_error_inside_an_invariant_keeps_its_path() {
    // The index is out of range while nobody holds the token. It is first used when a process reaches stage 3, which
    // takes three steps.
    let invariant = "all p in 1..4: ring.stage[p] < 3 or ring.stage[ring.holder] is 2";
    assert_eq!(
        compare_wide(RING, &format!("always = '{invariant}'")),
        Err(2)
    );
}

#[test]
fn self_loops_are_counted_and_not_listed() {
    let job = job(&program(RING, "always = 'ring.holder <= 4'"), 1, complete());
    let (mut expander, mut states) = (Expander::new(&job), Columns::new(job.packing.words()));
    states.load([&job.initial.canonical[..]]);
    // Initially, each process can only leave stage 0. The 12 other choices and the tick change nothing.
    for (self_loops, listed) in [
        (SelfLoops::Listed, 17),
        (SelfLoops::Labelled, 4),
        (SelfLoops::Counted, 4),
    ] {
        let mut counts = Vec::new();
        expander.expand(
            &states,
            &[0],
            self_loops,
            |_, _| true,
            |all| {
                counts.push((all.len(), all.total()));
            },
        );
        assert_eq!(counts, [(listed, 17)], "{self_loops:?}");
    }
}

#[test]
fn a_lasso_can_consist_of_a_self_loop() {
    // An action need never happen, and the tick changes nothing.
    let response = "whenever = 'ring.stage[4] is 3'\neventually = 'ring.stage[4] is 0'";
    assert_eq!(compare(&program(RING, response)), Ok(true));
}

#[test]
fn an_urgent_self_loop_stops_time() {
    let model = RING.replace(
        "action step",
        "when stage[4] is 2\n  holder = 4\n\naction step",
    );
    let program = program(&model, "always = 'ring.holder <= 4'");
    let found = on_threads(1).search_model(&self::model(&program), &Limits::default(), complete());
    let failure = found.unwrap_err();
    assert_eq!(failure.message, fencepost_semantics::trap::MESSAGE);
    assert_eq!(failure.choices.len(), 2);
}

/// Whether the store is flat at the end of the first level with more than this many states.
fn is_flat_after(program: &Arc<Program>, threads: usize, states: usize) -> bool {
    let goal = Goal {
        enough_states: Some(states),
        ..complete()
    };
    let job = job(program, threads, goal);
    let exploration = Exploration::new(&job).run(&job, None, None, &mut |_, _| false);
    let store = exploration.unwrap().finish().store;
    matches!(*store.encoding, Encoding::Flat(_))
}

#[test]
fn a_search_changes_to_a_flat_table_and_back_to_a_tree() {
    let program = program(COUNTERS, "always = 's.x[1] <= 3'");
    for threads in [1, 3] {
        let sizes = [0, 10, 20, 40, 80, 160, 320, 640, usize::MAX];
        let mut are_flat = sizes
            .map(|it| is_flat_after(&program, threads, it))
            .to_vec();
        are_flat.dedup();
        assert_eq!(are_flat, [false, true, false], "{threads} threads");
    }
}

#[test]
fn changes_of_the_encoding_keep_counts_paths_and_lassos() {
    for (property, is_violated) in [
        ("always = 's.x[1] <= 3'", false),
        ("always = 's.x[1] + s.x[2] < 2'", true),
        ("always = 'some p in 1..5: s.x[p] < 3'", true),
        // The edge log has the self-loops of the first few states, and of no others, when the encoding changes.
        (
            "whenever = 's.x[1] + s.x[2] + s.x[3] + s.x[4] + s.x[5] is 1'\neventually = 's.x[1] + s.x[2] + s.x[3] + s.x[4] + s.x[5] is not 1'",
            true,
        ),
    ] {
        assert_eq!(
            compare(&program(COUNTERS, property)),
            Ok(is_violated),
            "{property}"
        );
    }
}
