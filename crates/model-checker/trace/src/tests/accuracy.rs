//! Compares rendered text with the observations: every fault and witness is shown, and no event is invented.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Source};
use fencepost_oracle::Witness;
use fencepost_semantics::interpreter::{Event, Observation, Product};
use fencepost_semantics::property::Property;
use fencepost_test_support::effort::{sample, scale};
use fencepost_test_support::rng::Rng;
use fencepost_test_support::{catalogue, random_model, random_sharing};

use crate::explanation::{Explanation, explain};
use crate::losses::LossRuns;
use crate::slice::Slice;
use crate::timeline;
use crate::timeline::rows::Line;
use crate::witness::witness;
use crate::{Step, Trace};

/// The word by which a step's fault must be named.
fn fault_word<'a>(program: &'a Program, step: &Step) -> &'a str {
    match step.event {
        Event::Pause(_) => "pauses",
        Event::Crash(_) => "crashes",
        Event::Restart { .. } => "restarts",
        Event::Part { .. } => "cut off",
        Event::Jump { .. } => "jumps",
        Event::Fault {
            instance: ref it, ..
        } => &program.services[it.service].faults[usize::from(it.number)].name,
        _ if step
            .seen
            .iter()
            .any(|it| matches!(it, Observation::Doubled { .. })) =>
        {
            "first copy"
        }
        _ => "lost",
    }
}

/// For each event of a witness, its step and the words of which one must name it.
fn witness_words(witness: &Witness) -> Vec<(usize, &'static [&'static str])> {
    let (claim, action): (&[_], &[_]) = match witness {
        Witness::BeliefOverlap(_) | Witness::BeliefWithoutEnd(_) => {
            (&["it holds the lock", "acquires"], &[])
        }
        _ => (
            &["[", "is copied"],
            match witness {
                Witness::TokenOrder(_) => &["token"],
                Witness::ForeignRelease(..) | Witness::ReleaseDuringWork(..) => &["ends"],
                Witness::DuplicateEffect(..) => &["performs"],
                Witness::FalseRejection(..) => &["refused", "writes", "no answer"],
                _ => &[" '", "serves"],
            },
        ),
    };
    // Work can begin at an `under`, which has a row but no word of its own.
    let mut words: Vec<_> = witness
        .claims()
        .iter()
        .map(|it| (it.step, it.at_work.map_or(claim, |_| &[""])))
        .collect();
    for it in witness.actions() {
        words.push((it.step, action));
        words.extend((it.issued != it.step).then_some((it.issued, &["sends", "calls"][..])));
    }
    words
}

pub(super) fn check(trace: &Trace, property: Property) {
    let (explanation, lines) = (
        explain(trace, property),
        timeline::lines(trace, trace.model.asked),
    );
    let cause = Explanation::of(trace, property.into(), timeline::View::default()).cause;
    let kinds = assert_faults_named(trace, &cause);
    assert!(
        cause.split(' ').count() <= 80 + 15 * kinds.saturating_sub(2),
        "{cause}"
    );
    if let Ok(Witness::StaleOverwrite(_, [newer, stale])) = witness(trace, property.into())
        && newer.client != stale.client
    {
        let victim = &trace.program().clients[newer.client].name;
        for call in crate::calls::of_step(trace, newer.step) {
            let operation = &call.callee(trace.program()).name;
            assert!(
                !cause.contains(&format!("{victim}'s `{operation}` is executed without")),
                "{cause}"
            );
        }
    }
    assert_observed(trace, &cause);
    let losses = LossRuns::of(trace);
    let assert_shown = |position: usize, words: &[&str]| {
        let tick = trace.steps[position].seen_at();
        let row = lines
            .iter()
            .rev()
            .find_map(|line| match line {
                Line::Row(row) if row.position <= position => Some(row),
                _ => None,
            })
            .expect("a row");
        assert_eq!((row.tick, row.folded), (tick, None), "{explanation}");
        let cells = row.services.iter().flat_map(|it| &it.0).map(|it| &*it.0);
        let row: Vec<_> = row.actions.iter().map(|it| &*it.1).chain(cells).collect();
        let text = row.join(" ");
        assert!(
            words.iter().any(|it| text.contains(it)),
            "no {words:?} in {text:?}: {explanation}"
        );
    };
    for (position, step) in trace.steps.iter().enumerate() {
        if step.faults > 0 && !losses.covers(position) {
            assert_shown(position, &[fault_word(trace.program(), step)]);
        }
    }
    for (position, words) in witness_words(&witness(trace, property.into()).expect(&explanation)) {
        assert_shown(position, words);
    }
}

/// The cause names each kind of fault. Returns their number.
fn assert_faults_named(trace: &Trace, cause: &str) -> usize {
    let faults = trace.steps.iter().filter(|it| it.faults > 0);
    let kinds = BTreeSet::from_iter(faults.map(|it| fault_word(trace.program(), it)));
    for kind in &kinds {
        let words: &[&str] = match *kind {
            "crashes" => &["crash"],
            "restarts" => &["restart", "comes back"],
            "first copy" => &["duplicates"],
            "lost" => &["is lost", "comes too late"],
            _ => &[kind],
        };
        assert!(
            words.iter().any(|it| cause.contains(it)),
            "no {kind}: {cause}"
        );
    }
    kinds.len()
}

/// Each event that a cause dates was observed of that client at that tick.
fn assert_observed(trace: &Trace, cause: &str) {
    const EVENTS: [&str; 5] = [
        " acquires the lock",
        "'s write",
        " starts to believe that it holds the lock",
        " wrongly believes",
        "'s lease",
    ];
    let program = trace.program();
    let mut observed = Vec::new();
    for step in &trace.steps {
        for seen in &step.seen {
            let (client, events) = match *seen {
                Observation::Granted { client, .. } | Observation::Joined { client, .. } => {
                    (client, 0..1)
                }
                Observation::Wrote { thread, .. } => (program.client_of(thread), 1..2),
                Observation::Held {
                    client, now: true, ..
                }
                | Observation::Believes {
                    client, now: true, ..
                } => (client, 2..4),
                Observation::Cleared { client, .. } => (client, 4..5),
                _ => continue,
            };
            observed.extend(
                EVENTS[events]
                    .iter()
                    .map(|it| (client, *it, step.seen_at())),
            );
        }
    }
    for (id, client) in program.clients.iter_enumerated() {
        for event in EVENTS {
            let verb = if event == "'s lease" { "ends " } else { "" };
            for rest in cause
                .split(&format!("{verb}{}{event} at tick ", client.name))
                .skip(1)
            {
                let tick = rest.split([' ', ',', '.']).next().unwrap().parse().unwrap();
                assert!(observed.contains(&(id, event, tick)), "{event}: {cause}");
            }
        }
    }
}

pub(super) fn random_traces() -> impl Iterator<Item = Trace> {
    random_paths().map(|it| it.0)
}

/// A random path through each of some catalogue variants and generated models, with the model's sources.
pub(super) fn random_paths() -> impl Iterator<Item = (Trace, Arc<[Source]>)> {
    let known = sample(catalogue::entries()).flat_map(|(name, _)| {
        let file = ModelFile::parse(name, catalogue::text(name)).unwrap();
        let variants = sample(&file.variants);
        variants
            .map(|it| file.model(Some(&it.name), &[]).unwrap())
            .collect::<Vec<_>>()
    });
    let texts = (0..scale(10, 50))
        .map(random_model::text)
        .chain((0..scale(8, 40)).map(random_sharing::text));
    let generated = texts.filter_map(|text| {
        ModelFile::parse("random", &text)
            .ok()?
            .model(None, &[])
            .ok()
    });
    (0..).zip(known.chain(generated)).map(|(seed, model)| {
        let asked = Property::ALL
            .into_iter()
            .filter(|it| it.not_asked(&model.program).is_none());
        let product = Product::new(&model.program, asked.collect());
        let (mut rng, mut node, mut path) = (Rng::new(seed), product.initial(), Vec::new());
        while path.len() < 80 {
            let events = product.events(&node);
            let Some(event) = events.get(rng.below(events.len().max(1))) else {
                break;
            };
            let Ok(next) = product.step(&node, event) else {
                break;
            };
            node = next;
            path.push(event.clone());
        }
        (Trace::replay(&product, &path, None).unwrap(), model.sources)
    })
}

#[test]
#[ignore = "slow"]
fn a_slice_has_every_fault_and_witness_and_folds_other_steps() {
    let mut folded = 0;
    for trace in random_traces() {
        for property in trace.model.asked.iter() {
            let Some(position) = trace.violation(property) else {
                continue;
            };
            let trace = trace.until(position);
            let shown = Slice::of(&trace, property).unwrap().shown(&trace);
            let faults = (0..=position).filter(|it| trace.steps[*it].faults > 0);
            let mut needed = faults.chain(witness(&trace, property).unwrap().steps());
            assert!(
                needed.all(|it| shown.contains(&it)),
                "{}",
                explain(&trace, property)
            );
            let draw = |verbose| {
                timeline::View {
                    verbose,
                    ..Default::default()
                }
                .draw(&trace, property, Default::default())
            };
            folded += usize::from(draw(false).contains("\nFolded"));
            assert!(!draw(true).contains("\nFolded"));
        }
    }
    assert!(folded > 0);
}

#[test]
#[ignore = "slow"]
fn every_fault_and_witness_has_a_row_and_the_cause_is_short_and_true() {
    let mut checked = 0;
    for trace in random_traces() {
        for property in trace.model.asked.built_in() {
            if let Some(position) = trace.violation(property) {
                check(&trace.until(position), property);
                checked += 1;
            }
        }
    }
    assert!(checked >= scale(5, 150), "{checked}");
}
