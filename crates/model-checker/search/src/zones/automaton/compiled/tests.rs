//! Compares the compiled commands with the interpreter, edge by edge.
//!
//! A search of both builds a bijection between their states. Paired states must have the same facts and actions, and
//! each action must have the same outcomes, with the same timers, violations, coverage and cutoffs.

use std::collections::{HashMap, VecDeque};
use std::fmt::Debug;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::{Model, ModelFile, Override};
use fencepost_semantics::coverage::CoverageRecorder;
use fencepost_semantics::interpreter::timed::{Site, Symmetry, Timer};
use fencepost_semantics::interpreter::{Product, ProductState, Workspace};
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_model::in_seconds;
use fencepost_test_support::rng::{Rng, each_seed, seeds};
use fencepost_test_support::{
    catalogue, random_actions, random_durations, random_losses, random_model, random_pairs,
    random_sharing, random_timers, random_work,
};

use super::execute::{Buffers, Execution};
use super::rules::Rules;
use super::vectors::State;
use crate::zones::automaton::graph::Built;
use crate::zones::automaton::interpreted::{self, abstract_time};
use crate::zones::automaton::outcome::Context;
use crate::zones::automaton::{Options, store};
use crate::zones::symmetry::interchangeable;
use crate::zones::timer_tags::tag_timers;

fn same<T: Debug + PartialEq>(what: &str, interpreted: T, compiled: T) -> Result<(), String> {
    if interpreted == compiled {
        Ok(())
    } else {
        Err(format!(
            "{what} differ:\ninterpreted: {interpreted:?}\ncompiled:    {compiled:?}"
        ))
    }
}

/// The two sides number their variables and leases differently.
fn unnumbered(timers: &[Timer]) -> Vec<Timer> {
    let mut timers = timers.to_vec();
    for timer in &mut timers {
        if let Site::Variable(number) | Site::Lease(number) = &mut timer.site {
            *number = 0;
        }
    }
    timers
}

/// The successors of two paired states; `None` if the compiled commands hand over to the interpreter.
fn successors(
    context: Context<'_>,
    rules: &Rules,
    (node, state): &(ProductState, State),
) -> Result<Option<Vec<(ProductState, State)>>, String> {
    let (product, actions) = (context.product, interpreted::actions(context, node));
    let Some(compiled) = rules.actions(context, state) else {
        return Ok(None);
    };
    same("the actions", &actions, &compiled)?;
    same(
        "the facts",
        product.facts(node),
        rules.timed.rules.facts(&state.slots),
    )?;
    let mut pairs = Vec::new();
    for action in &actions.all {
        let (mut expected, mut built, mut outcomes) =
            (Built::default(), Built::default(), Vec::new());
        let (workspace, highest) = (&mut Workspace::default(), product.highest(node));
        let nodes =
            interpreted::outcomes(context, workspace, node, &highest, action, &mut expected);
        let mut execution = Execution {
            rules,
            context,
            buffers: &mut Buffers::default(),
            built: &mut built,
        };
        if execution.outcomes(state, action, &mut outcomes).is_none() {
            return Ok(None);
        }
        let of_action = |why: String| format!("{why}\nin {action:?} of {node:?}");
        same("the findings", &expected.findings, &built.findings).map_err(of_action)?;
        same("the merges", expected.has_merged, built.has_merged).map_err(of_action)?;
        let labels = Vec::from_iter(nodes.iter().map(|it| &it.label));
        same(
            "the labels",
            labels,
            outcomes.iter().map(|it| &it.label).collect(),
        )
        .map_err(of_action)?;
        for (node, state) in nodes.into_iter().zip(outcomes) {
            let (mut node, mut state) = (node.target, state.target);
            if let Some(symmetry) = context.symmetry {
                symmetry.apply(&rules.normalise(symmetry, &mut state), &mut node);
            }
            same("the errors", node.is_mistake, false).map_err(of_action)?;
            same("the violations", node.violated, state.violated).map_err(of_action)?;
            let timers = unnumbered(&node.state.timers);
            same("the timers", timers, unnumbered(&state.timers)).map_err(of_action)?;
            abstract_time(&mut node);
            tag_timers(&mut state.timers);
            pairs.push((node, state));
        }
        // Ranks are meaningless from here on, and a search would start again with finer counters.
        if expected.findings.inexact_ranks.is_some() {
            return Ok(None);
        }
    }
    Ok(Some(pairs))
}

/// Explores the states in a random order that favours long paths, and returns how many it has compared.
fn compare_with(product: &Product, options: &Options, max_states: usize) -> Result<usize, String> {
    let program = &product.world.program;
    let symmetry = Symmetry::new(product, &interchangeable(program));
    let context = Context {
        product,
        symmetry: symmetry.as_ref(),
        options,
        coverage: &CoverageRecorder::of(program),
    };
    let Some(rules) = Rules::new(context) else {
        return Ok(0);
    };
    let mut execution = Execution {
        rules: &rules,
        context,
        buffers: &mut Buffers::default(),
        built: &mut Built::default(),
    };
    let (node, mut state) = (
        store::initial(context),
        execution.initial().ok_or("no initial state")?,
    );
    tag_timers(&mut state.timers);
    same(
        "the first timers",
        unnumbered(&node.state.timers),
        unnumbered(&state.timers),
    )?;
    let (mut forward, mut backward) = (HashMap::new(), HashMap::new());
    let (mut waiting, mut rng, mut count) = (VecDeque::from([(node, state)]), Rng::new(1), 0);
    while count < max_states && !waiting.is_empty() {
        let among = if rng.below(16) == 0 {
            waiting.len()
        } else {
            waiting.len().min(4)
        };
        let pair = waiting.swap_remove_front(rng.below(among)).unwrap();
        let Some(pairs) = successors(context, &rules, &pair)? else {
            break;
        };
        count += 1;
        for (node, state) in pairs {
            match (forward.get(&node), backward.get(&state)) {
                (Some(known), _) => {
                    same("the vectors of one state", known, &state).map_err(|why| {
                        let slots = rules
                            .system()
                            .slots
                            .iter()
                            .zip(known.slots.iter().zip(&state.slots));
                        let different = slots.filter(|(_, (one, other))| one != other);
                        format!("{why}\nin {:?} of {node:?}", Vec::from_iter(different))
                    })?;
                }
                (None, Some(known)) => same("the states of one vector", known, &node)?,
                (None, None) => {
                    forward.insert(node.clone(), state.clone());
                    backward.insert(state.clone(), node.clone());
                    waiting.push_front((node, state));
                }
            }
        }
    }
    Ok(count)
}

/// Compares the plain automaton, the automaton with merged wake-ups and the relaxation. Returns the number of states.
fn compare(model: &Model, max_states: usize) -> Result<usize, String> {
    let all = Property::ALL.into_iter();
    let asked: CheckSet = all.filter(|it| model.not_asked(*it).is_none()).collect();
    let safety = asked.filter(|it| !it.is_liveness());
    let relaxed: Arc<Program> = Arc::new(model.program.at_any_pace());
    let mut count = 0;
    for (program, asked, merges_wakeups, is_relaxed) in [
        (&model.program, asked, false, false),
        (&model.program, asked, true, false),
        (&relaxed, safety, false, true),
    ] {
        let options = Options {
            merges_wakeups,
            is_relaxed,
            ..Options::default()
        };
        count += compare_with(&Product::new(program, asked), &options, max_states)
            .map_err(|why| format!("merged: {merges_wakeups}, relaxed: {is_relaxed}: {why}"))?;
    }
    Ok(count)
}

/// At least a quarter of the generator's models must be valid in continuous time, and be compiled.
fn compare_random(generate: fn(u64) -> String) {
    let counts = each_seed(seeds(24, 400), |seed| {
        let text = generate(seed);
        let model = ModelFile::parse("random", &text).and_then(|it| it.model(None, &[]));
        let count = model.map_or(Ok(0), |it| compare(&it, scale(100, 500)));
        count.map_err(|why| format!("{why}\n{text}"))
    });
    let compared = counts.iter().filter(|it| **it > 10).count();
    println!("{compared} of {} models are compared", counts.len());
    assert!(4 * compared >= counts.len());
}

macro_rules! random_models {
    ($($name:ident: $generate:expr;)+) => {$(
        #[test]
        fn $name() {
            compare_random($generate);
        }
    )+};
}

random_models! {
    random_models_have_the_same_edges: random_model::timed;
    random_durations_have_the_same_edges: random_durations::timed;
    random_work_has_the_same_edges: |seed| in_seconds(&random_work::text(seed, true));
    random_losses_have_the_same_edges: |seed| in_seconds(&random_losses::text(seed));
    random_timers_have_the_same_edges: |seed| in_seconds(&random_timers::text(seed));
    random_shared_locks_have_the_same_edges: |seed| in_seconds(&random_sharing::text(seed));
    random_actions_have_the_same_edges: |seed| in_seconds(&random_actions::text(seed));
    random_pairs_of_constructs_have_the_same_edges: |seed| in_seconds(&random_pairs::text(seed));
    random_comparisons_of_remaining_times_have_the_same_edges: |seed| {
        let texts = (seed * 16..).map(random_model::timed_with_instants);
        texts.into_iter().find(|it| !it.contains("now")).unwrap()
    };
}

#[test]
fn the_timed_variants_of_the_catalogue_have_the_same_edges() {
    let faults = [
        &[][..],
        &[
            "network.delay=['1ms', '50ms']",
            "clock.drift=1%",
            "adversary.pauses={ count = 1, length = '8s' }",
        ],
    ];
    let mut compared = 0;
    for (name, text) in catalogue::entries() {
        let file = ModelFile::parse(name, text).unwrap();
        for settings in faults {
            let settings = Vec::from_iter(settings.iter().map(|it| Override::parse(it).unwrap()));
            let model = file.model(Some("defaults"), &settings).ok();
            let Some(model) = model.filter(|it| it.program.timing.is_some()) else {
                continue;
            };
            let count =
                compare(&model, scale(150, 3_000)).unwrap_or_else(|why| panic!("{name}: {why}"));
            println!("{name}: {count} states");
            compared += usize::from(count > 100);
        }
    }
    assert!(compared >= 20, "{compared}");
}
