//! The audit against the oracle, on executions of models with one lock server that are exported as histories.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fencepost_audit::{self as audit, Event, FOREVER, Nanos, Op, Options, Outcome, Verdict};
use fencepost_language::program::{ClientId, Program};
use fencepost_loader::ModelFile;
use fencepost_search::{Fast, Limits};
use fencepost_semantics::interpreter::concrete::Execution;
use fencepost_semantics::interpreter::{ClearedBy, Observation};
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::catalogue;
use fencepost_test_support::effort::scale;
use fencepost_test_support::rng::Rng;

use super::check_program;
use crate::history::History;
use crate::{events_of, violations};

/// A tick has room for each of its observations to get a time of its own.
const TICK: Nanos = 1_000_000;
const SKEW: Nanos = TICK;

/// The properties that both know.
fn shared() -> impl Iterator<Item = (audit::Property, Property)> {
    let all = audit::Property::ALL.into_iter();
    all.filter_map(|it| Some((it, Property::from_name(it.name())?)))
}

/// Each observation as an instant, timed by its tick and ordered by `seq`.
fn export(execution: &Execution) -> Vec<Event<'static>> {
    let history = History::of(execution);
    let program = history.program;
    let mut events = Vec::new();
    let (mut version, mut bases, mut holders) = (0, BTreeMap::new(), BTreeSet::new());
    let nanos = |ticks: u64| Nanos::try_from(ticks).unwrap() * TICK;
    for (at, seen) in history.seen() {
        let event =
            |op, client: ClientId| Event::new(op, client.to_string(), nanos(history.tick(at)));
        events.push(match *seen {
            Observation::Granted { client, lease, .. } => Event {
                ttl: Some(lease.map_or(FOREVER, |it| nanos(history.duration(it)))),
                ..event(Op::Acquire, client)
            },
            Observation::Cleared {
                client,
                by: ClearedBy::Client(by),
                ..
            } => Event {
                owner: Some(client.to_string().into()),
                ..event(Op::Release, by)
            },
            Observation::GivenBack { client, .. } => event(Op::Release, client),
            Observation::Held { client, token, .. } => {
                holders.insert(client);
                Event {
                    token: token.map(u64::from),
                    ..event(Op::Hold, client)
                }
            }
            Observation::Dropped(client, _) => {
                holders.remove(&client);
                event(Op::Drop, client)
            }
            Observation::Read(thread, _) => {
                bases.insert(program.client_of(thread), version);
                Event {
                    version: Some(version.to_string().into()),
                    ..event(Op::Read, program.client_of(thread))
                }
            }
            Observation::Wrote { thread, .. } => {
                version += 1;
                let basis = bases.insert(program.client_of(thread), version);
                Event {
                    version: Some(version.to_string().into()),
                    based_on: Some(basis.unwrap_or(0).to_string().into()),
                    ..event(Op::Write, program.client_of(thread))
                }
            }
            Observation::WriteRefused(thread, _) => Event {
                result: Outcome::Refused,
                ..event(Op::Write, program.client_of(thread))
            },
            _ => continue,
        });
    }
    let end = |it: ClientId| Event::new(Op::Drop, it.to_string(), nanos(history.now));
    events.extend(holders.into_iter().map(end));
    let numbered = events.into_iter().zip(0..);
    numbered
        .map(|(it, seq)| Event {
            seq: Some(seq),
            ..it
        })
        .collect()
}

/// The history as clients would log it: no `seq`, calls that take time, unknown outcomes, and a clock for each.
fn widened(exact: &[Event<'static>], dice: &mut Rng) -> Vec<Event<'static>> {
    let mut events = exact.to_vec();
    for (event, position) in events.iter_mut().zip(1..) {
        let delay = 100 * position;
        event.ttl = event
            .ttl
            .map(|it| if it == FOREVER { it } else { it - delay });
        (event.start, event.seq) = (event.start + delay, None);
    }
    let instants = events.clone();
    let mut below = |bound: Nanos| Nanos::try_from(dice.below(bound.try_into().unwrap())).unwrap();
    let mut offsets = BTreeMap::new();
    for (index, event) in events.iter_mut().enumerate() {
        let (at, is_call) = (event.start, event.op.is_call());
        let is_own = |it: &&Event<'_>| it.client == event.client;
        let neighbours = [
            instants[..index].iter().rfind(is_own),
            instants[index + 1..].iter().find(is_own),
        ];
        // A client's calls still follow one another.
        let [before, after] = neighbours.map(|it| {
            if is_call {
                below(it.map_or(TICK, |it| (it.start - at).abs() / 2))
            } else {
                0
            }
        });
        let offset = *offsets
            .entry(event.client.clone())
            .or_insert_with(|| below(SKEW));
        (event.start, event.end) = (at - before + offset, Some(at + after + offset));
        if matches!(event.op, Op::Write | Op::Release) && below(8) == 0 {
            event.result = Outcome::Unknown;
        }
    }
    events.reverse();
    events
}

fn json_lines(events: &[Event<'_>]) -> String {
    let lines = events.iter().map(|it| serde_json::to_string(it).unwrap());
    lines.map(|it| it + "\n").collect()
}

/// Audits the events after they have been written as JSON Lines and read again.
fn verdicts(events: &[Event<'_>], skew: Option<Nanos>) -> audit::Report {
    let mut reader = audit::Reader::new(None, audit::Dialect::default());
    let text = json_lines(events);
    reader.read("export", text.as_bytes()).unwrap();
    let options = Options {
        skew,
        explicit_holds: true,
        ..Options::default()
    };
    audit::check(&reader.finish().unwrap(), &options).unwrap()
}

/// Each counterexample of the search and the empty execution, alone and with random continuations.
fn executions(program: &Arc<Program>, dice: &mut Rng) -> Vec<Execution> {
    let applicable = shared()
        .map(|it| it.1)
        .filter(|it| it.not_asked(program).is_none());
    let asked: CheckSet = applicable.collect();
    let (findings, program) =
        check_program(&Fast::default(), program, asked, &Limits::default()).unwrap();
    let found = findings.violations.values().map(|it| &it.choices[..]);
    let mut executions = Vec::new();
    for choices in found.chain([&[][..]]) {
        let mut prefix = Execution::new(&program);
        for event in events_of(&program, choices, None).unwrap() {
            prefix.push(&event).unwrap();
        }
        for _ in 0..scale(2, 40) {
            let mut execution = prefix.clone();
            for _ in 0..100 {
                execution.push(&dice.one(&execution.events())).unwrap();
            }
            executions.push(execution);
        }
        executions.push(prefix);
    }
    executions
}

#[test]
#[ignore = "slow"]
fn the_audit_agrees_with_the_oracle_and_widening_adds_no_violation() {
    let guide = catalogue::text("study-guide").replace("servers = 5", "servers = 1");
    let (mut exact_finds, mut widened_finds) = (BTreeSet::new(), BTreeSet::new());
    let dice = &mut Rng::new(1);
    for text in [catalogue::text("seeded-faults"), &guide] {
        let file = ModelFile::parse("test.toml", text).unwrap();
        for variant in &file.variants {
            let program = file.model(Some(&variant.name), &[]).unwrap().program;
            for execution in executions(&program, dice) {
                let (expected, events) = (
                    violations(&execution, &Property::ALL, None),
                    export(&execution),
                );
                let exact = verdicts(&events, None);
                let wide = verdicts(&widened(&events, dice), Some(SKEW));
                for (ours, theirs) in shared() {
                    let context =
                        || format!("{ours} in {}:\n{}", variant.name, json_lines(&events));
                    let (result, is_violated) =
                        (exact.property(ours), expected.contains_key(&theirs));
                    // A history cannot tell a client without any grant from one whose grant precedes the log.
                    let is_found = result.verdict == Verdict::Violated
                        || result.is_note && result.verdict == Verdict::Possible;
                    assert_eq!(is_found, is_violated, "{}", context());
                    exact_finds.extend(is_found.then_some(ours));
                    if wide.property(ours).verdict == Verdict::Violated {
                        assert!(is_violated, "widened: {}", context());
                        widened_finds.insert(ours);
                    }
                }
            }
        }
    }
    let all: BTreeSet<_> = shared().map(|it| it.0).collect();
    assert_eq!((&exact_finds, &widened_finds), (&all, &all));
}
