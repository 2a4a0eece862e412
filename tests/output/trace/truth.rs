//! Checks each timed clause of an explanation against the observations of that tick. An unrecognised clause
//! fails, so none goes unchecked.

use std::collections::BTreeSet;

use fencepost_language::program::Machine;
use fencepost_semantics::interpreter::{Event, Observation, Response};
use fencepost_trace::{Step, Trace};

/// Checks every clause of the story that is about one client and one tick; how many those were.
pub(crate) fn check(trace: &Trace, story: &str) -> usize {
    let clients = &trace.program().clients;
    let names: BTreeSet<&str> = clients.iter().map(|client| client.name.as_str()).collect();
    let is_plain = |name: &&str| name.chars().all(char::is_alphanumeric);
    if names.len() < clients.len() || !names.iter().all(is_plain) {
        return 0; // Nobody can tell whom it is about, or where a clause ends.
    }
    let mut checked = 0;
    for sentence in story.split_inclusive(". ") {
        let sentence = sentence.trim_end().trim_end_matches('.');
        for (client, clause, tick) in clauses(trace, sentence) {
            assert!(
                is_true(trace, client, &clause, tick),
                "not so at tick {tick}: {clause:?}, in\n{story}"
            );
            checked += 1;
        }
        if sentence.starts_with("All the while no two leases") {
            assert!(trace.leases_are_disjoint(), "{story}");
        }
    }
    checked
}

/// "B read '' at tick 11 and wrote 'B' at tick 12" as two clauses; nothing of sentences about others than a
/// client.
fn clauses(trace: &Trace, sentence: &str) -> Vec<(u8, String, u64)> {
    let clients = &trace.program().clients;
    let subject = |text: &str| {
        (0..).zip(clients).find_map(|(id, client)| {
            let rest = text.strip_prefix(client.name.as_str())?.strip_prefix(' ')?;
            Some((id, rest.to_string()))
        })
    };
    if let Some(rest) = sentence.strip_prefix("At tick ")
        && let Some((tick, rest)) = rest.split_once(' ')
        && let Some((client, rest)) = subject(rest)
        && let Some((clause, _)) = rest.split_once(',')
        && clause.starts_with("wrote ")
    {
        let tick = tick.parse().expect("a tick");
        return vec![(client, clause.to_string(), tick)];
    }
    let Some((client, rest)) = subject(sentence) else {
        return Vec::new();
    };
    let (deeds, _fate) = rest.split_once("; ").unwrap_or((&rest, ""));
    let mut clauses = Vec::new();
    for sign in [" at tick ", " from tick "] {
        for (at, _) in deeds.match_indices(sign) {
            let before = &deeds[..at];
            let begins = [", ", " and "]
                .iter()
                .filter_map(|end| before.rfind(end).map(|begin| begin + end.len()))
                .max();
            let clause = before[begins.unwrap_or(0)..].trim_start_matches("and ");
            // "…, and B did it once more at tick 3", "…, and it did it once more".
            let (client, clause) = subject(clause)
                .unwrap_or_else(|| (client, clause.trim_start_matches("it ").to_string()));
            let digits = deeds[at + sign.len()..]
                .split(|letter: char| !letter.is_ascii_digit())
                .next();
            let tick = digits.and_then(|digits| digits.parse().ok());
            clauses.push((client, clause, tick.expect("a tick")));
        }
    }
    clauses
}

/// Whether what the clause says of the client was seen in this tick.
fn is_true(trace: &Trace, client: u8, clause: &str, tick: u64) -> bool {
    let steps = || trace.steps.iter().filter(|step| step.tick == tick);
    let is_own = |thread: u8| trace.program().client_of(thread) == client;
    let seen = |of: &dyn Fn(&Observation) -> bool| steps().any(|step| step.seen.iter().any(of));
    let called = |name: Option<&str>, answers: &[Response]| {
        seen(&|seen| match seen {
            Observation::Called {
                thread,
                service,
                operation,
                answer,
                ..
            } => {
                let service = &trace.program().services[usize::from(*service)];
                let it = &service.operations[usize::from(*operation)];
                is_own(*thread)
                    && name.is_none_or(|name| it.name == name)
                    && answers.contains(answer)
            }
            _ => false,
        })
    };
    let is_lost =
        || seen(&|seen| matches!(seen, Observation::Lost { thread, .. } if is_own(*thread)));
    let any = [
        Response::Yes,
        Response::No,
        Response::Silence,
        Response::Later,
    ];
    let (verb, rest) = clause.split_once(' ').unwrap_or((clause, ""));
    match (verb, rest) {
        ("acquired", _) => steps().any(|step| step.began.iter().any(|it| it.client == client)),
        ("read", value) => steps().any(|step| {
            step.seen.iter().any(|seen| match seen {
                Observation::Read(thread, data) => {
                    is_own(*thread) && trace.show(&step.after.values[usize::from(*data)]) == value
                }
                _ => false,
            })
        }),
        ("wrote", value) => steps().any(|step| wrote(trace, step, &is_own, value)),
        ("was", "paused") => seen(&|seen| matches!(seen, Observation::Paused(_))),
        ("had", rest) if rest.ends_with(" paused") => {
            seen(&|seen| matches!(seen, Observation::Paused(_)))
        }
        ("released", _) => called(None, &any),
        ("stopped", "acting as holder") => {
            seen(&|seen| matches!(seen, Observation::Dropped(who, _) if *who == client))
        }
        ("was", "denied the lock") => {
            called(None, &[Response::No]) || is_lost() && called(None, &[Response::Yes])
        }
        ("had", "no answer when it asked for the lock") => {
            is_lost() || called(None, &[Response::Silence])
        }
        ("was", rest) if rest.starts_with("promised the lock") => {
            seen(&|seen| matches!(seen, Observation::Granted { client: who, .. } if *who == client))
        }
        ("wanted", "the lock") => {
            seen(&|seen| matches!(seen, Observation::Wanted(who, _) if *who == client))
        }
        ("was", "refused a read") => {
            seen(&|seen| matches!(seen, Observation::ReadRefused(thread, _) if is_own(*thread)))
        }
        ("was", "refused a write") => {
            seen(&|seen| matches!(seen, Observation::WriteRefused(thread, _) if is_own(*thread)))
        }
        ("was", rest) if rest.starts_with("refused ") => {
            called(rest.strip_prefix("refused "), &[Response::No])
        }
        ("called", name) => called(Some(name), &[Response::Yes, Response::Later]),
        ("had", "its write take effect") => {
            seen(&|seen| matches!(seen, Observation::Wrote { thread, .. } if is_own(*thread)))
        }
        ("had", rest) if rest.starts_with("no answer to ") => {
            is_lost() || called(rest.strip_prefix("no answer to "), &[Response::Silence])
        }
        ("had", rest) if rest.ends_with(" answered") => {
            called(rest.strip_suffix(" answered"), &[Response::Yes])
        }
        ("sent", name) => seen(&|seen| match seen {
            Observation::Sent {
                thread,
                service,
                operation,
                ..
            } => {
                let service = &trace.program().services[usize::from(*service)];
                is_own(*thread) && service.operations[usize::from(*operation)].name == name
            }
            _ => false,
        }),
        ("had", "a message lost" | "an answer to it lost") => is_lost(),
        ("had", rest) if rest.starts_with("read ") => is_true(trace, client, rest, tick),
        ("had", rest) if rest.starts_with("its clock jump") => {
            steps().any(|step| matches!(step.event, Event::Jump { .. }))
        }
        ("renewed", "its lease") => {
            seen(&|seen| matches!(seen, Observation::Granted { client: who, .. } if *who == client))
        }
        ("raised", "the bar") => called(Some("seal"), &[Response::Yes]),
        ("could", "not raise the bar") => called(Some("seal"), &[Response::No, Response::Silence]),
        ("learned" | "asked", _) => called(None, &any),
        ("saw", "on its clock") => {
            seen(&|seen| matches!(seen, Observation::LookedAtTimer(thread, _) if is_own(*thread)))
        }
        ("served", "what it had read") => {
            seen(&|seen| matches!(seen, Observation::Served(thread, ..) if is_own(*thread)))
        }
        // "…, although A had acquired it under the same token before: at tick 0"
        ("although", rest) if rest.contains("acquired it") => {
            steps().any(|step| !step.began.is_empty())
        }
        ("did", _) => {
            seen(&|seen| matches!(seen, Observation::Effect { thread, .. } if is_own(*thread)))
        }
        ("crashed", _) => seen(&|seen| matches!(seen, Observation::Crashed(Machine::Node(_)))),
        ("restarted", _) | ("came", "back") => {
            seen(&|seen| matches!(seen, Observation::Restarted(Machine::Node(_))))
        }
        _ => panic!("nobody here knows what {clause:?} claims"),
    }
}

fn wrote(trace: &Trace, step: &Step, is_own: &dyn Fn(u8) -> bool, value: &str) -> bool {
    step.seen.iter().any(|seen| match seen {
        Observation::Wrote { thread, data, .. } => {
            is_own(*thread) && trace.show(&step.after.values[usize::from(*data)]) == value
        }
        _ => false,
    })
}
