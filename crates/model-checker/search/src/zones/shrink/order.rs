//! Reorders a counterexample so that it tells one story: a client gets the lock and begins its work, it loses the lock, the
//! other clients do their work, and the first client causes the violation.
//!
//! That first client is the *former holder*. A *script* lists the events of a path as *entries*, which can be reordered and
//! replayed. The *opening* is what happens before the clients begin their work, and the *ending* is the former holder's last
//! entries. A *cut* is the position at which the ending begins. Effort is counted in *zones*, the sets of timer values that a
//! replay computes.

use std::collections::{BTreeMap, HashSet};

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{ClientId, ThreadId};
use fencepost_semantics::interpreter::{Event, Observation};

use super::candidate::Candidate;
use super::replay::{Prompt, Replay};
use super::script::{ActionKey, Entry, Script, has_deadline};
use super::{BUILD_COST, Build, IsGoal, execution};
use crate::hints::Loops;
use crate::zones::automaton::Automaton;
use crate::zones::edge::EdgeId;
use crate::zones::witness::Witness;

/// The zones that all attempts may use.
const BUDGET: usize = 12_000;

/// An ending has at most this many entries.
const MAX_CUTS: usize = 6;

/// The entries that a replay may skip.
const FAILURES: usize = 2;

/// How far a script departs from the counterexample, the furthest first.
#[derive(Clone, Copy, PartialEq)]
enum Order {
    /// As `InTurn`, and the services do what is due before a client's next step.
    Prompt,
    /// The former holder, then the faults and the other clients, and then its ending.
    InTurn,
    /// Only the opening and the ending move.
    EndingLast,
}

/// One way to order the [`Parts`].
#[derive(Clone, Copy)]
struct Attempt {
    order: Order,
    /// How many of the former holder's entries precede its ending.
    cut: usize,
    /// How many entries of the others follow that ending.
    rest: usize,
}

/// Returns an execution in which the client that has lost the lock causes the violation last, if `build` accepts such an execution.
/// If the violation needs a last step of the new holder, the former holder acts just before that step.
pub(super) fn former_holder_last(
    automaton: &mut Automaton,
    found: &Candidate,
    loops: Loops,
    is_goal: IsGoal<'_>,
    build: Build<'_>,
) -> Option<Witness> {
    let (path, entries) = (found.path(), &found.script.entries);
    let client = former_holder(automaton, &path)?;
    let parts = Parts::of(automaton, entries, client)?;
    let (most_writes, mut effort) = (writes(automaton, &path), 0);
    let (mut attempts, mut tried) = (Vec::new(), HashSet::new());
    let mut cuts = Vec::from_iter((0..parts.own.len()).rev().take(MAX_CUTS));
    if parts.pause.is_none() {
        // A client that is still in its wait leaves the others more time than a client whose next step is due.
        cuts.order_by(|cut| !matches!(entries[parts.own[*cut]].action, ActionKey::Expiry(_)));
    }
    for rest in 0..MAX_CUTS.min(parts.others.len()) {
        for order in [Order::Prompt, Order::InTurn, Order::EndingLast] {
            attempts.extend(cuts.iter().map(|&cut| Attempt { order, cut, rest }));
        }
    }
    attempts.into_iter().find_map(|attempt| {
        let script = Script {
            entries: parts.entries(automaton, entries, attempt),
            ..found.script.clone()
        };
        let is_prompt = attempt.order == Order::Prompt;
        (effort < BUDGET && tried.insert((script.clone(), is_prompt))).then_some(())?;
        let mut replay = Replay::new(automaton, &script, loops);
        let last = parts.pause.or(parts.own[..attempt.cut].last().copied());
        replay.prompt = is_prompt.then(|| Prompt {
            after: last.map(|at| entries[at].edge),
            longest: found.times[path.len()],
        });
        let path = replay.run(&script.entries, FAILURES, is_goal);
        effort += replay.zones;
        let path = path.filter(|path| writes(automaton, path) <= most_writes)?;
        let last = Entry::of(automaton, *path.last()?).thread;
        let is_last = last.is_some_and(|thread| automaton.program().client_of(thread) == client);
        (former_holder(automaton, &path) == Some(client) && (is_last || attempt.rest > 0))
            .then_some(())?;
        let candidate = Candidate::new(automaton, &path, script.clocks, loops)?;
        effort += BUILD_COST;
        execution(automaton, &candidate, build)
    })
}

/// The thread whose write or effect takes place in an edge.
fn writer(automaton: &Automaton, edge: EdgeId) -> Option<ThreadId> {
    let mut seen = automaton.observations(edge).into_iter();
    seen.find_map(|seen| match seen {
        Observation::Wrote { thread, .. } | Observation::Effect { thread, .. } => {
            Some(automaton.program().sender(thread))
        }
        _ => None,
    })
}

fn writes(automaton: &Automaton, path: &[EdgeId]) -> usize {
    path.iter()
        .filter_map(|edge| writer(automaton, *edge))
        .count()
}

/// The client that believed that it held the lock under the second-to-last grant, counting one grant for each client.
fn former_holder(automaton: &Automaton, path: &[EdgeId]) -> Option<ClientId> {
    let (mut granted, mut held) = (BTreeMap::new(), BTreeMap::new());
    for (position, edge) in path.iter().enumerate() {
        for seen in automaton.observations(*edge) {
            match seen {
                Observation::Granted { client, .. } => _ = granted.insert(client, position),
                Observation::Held { client, .. } => {
                    held.insert(client, granted.get(&client).copied().unwrap_or(position));
                }
                _ => {}
            }
        }
    }
    let by_grant = BTreeMap::from_iter(held.into_iter().map(|(client, grant)| (grant, client)));
    by_grant.into_values().nth_back(1)
}

/// The positions of a script's entries, by their part in the story.
#[derive(Default)]
struct Parts {
    /// The choice of the clocks, and what each client does before it first waits for work.
    opening: Vec<usize>,
    /// The former holder's entries, up to its last write or the violation.
    own: Vec<usize>,
    /// The former holder's last pause.
    pause: Option<usize>,
    resume: Option<usize>,
    /// The entries of the other clients and of the services.
    others: Vec<usize>,
}

impl Parts {
    /// `None` if the client neither writes nor takes the last step.
    fn of(automaton: &Automaton, entries: &[Entry], client: ClientId) -> Option<Parts> {
        let client_at = |at: usize| Some(automaton.program().client_of(entries[at].thread?));
        let edge = |at: usize| &automaton.edges[entries[at].edge];
        let own = (0..entries.len()).filter(|at| client_at(*at) == Some(client));
        let writes = |at: usize| Some((at, writer(automaton, entries[at].edge)?));
        let last = own.clone().next_back().filter(|at| at + 1 == entries.len());
        let last = last.and_then(|at| Some((at, entries[at].thread?)));
        let (write, thread) = last.or_else(|| own.clone().rev().find_map(writes))?;
        let pause = own
            .clone()
            .rfind(|at| matches!(edge(*at).event, Event::Pause(_)));
        let mut parts = Parts {
            resume: own
                .clone()
                .find(|at| pause < Some(*at) && matches!(edge(*at).event, Event::Resume(_))),
            pause,
            ..Parts::default()
        };
        let is_opening = |at: usize| {
            let is_same_client = |other: &usize| client_at(*other) == client_at(at);
            let mut all = (0..entries.len()).filter(is_same_client);
            let begins_work = |other: &usize| {
                matches!(entries[*other].action, ActionKey::Step(thread, _)
                    if !has_deadline(automaton, edge(*other).from, thread))
            };
            let is_visible = |other: &usize| {
                let seen = automaton.observations(entries[*other].edge);
                seen.iter().any(|seen| {
                    matches!(seen, Observation::Called { .. } | Observation::Sent { .. })
                })
            };
            all.find(|other| begins_work(other) || is_visible(other))
                .is_some_and(|first| at < first && begins_work(&first))
        };
        for at in (0..entries.len()).filter(|at| ![pause, parts.resume].contains(&Some(*at))) {
            // What its other threads do after the pause is a reaction to that pause.
            let is_reaction =
                pause.is_some_and(|pause| pause < at) && entries[at].thread != Some(thread);
            match client_at(at) {
                None if matches!(edge(at).event, Event::Begin { .. }) => parts.opening.push(at),
                Some(_) if is_opening(at) => parts.opening.push(at),
                actor if actor != Some(client) => parts.others.push(at),
                _ if at <= write && !is_reaction => parts.own.push(at),
                _ => {}
            }
        }
        Some(parts)
    }

    fn entries(&self, automaton: &Automaton, entries: &[Entry], attempt: Attempt) -> Vec<Entry> {
        let Attempt { order, cut, rest } = attempt;
        let (beginning, ending) = self.own.split_at(cut);
        let (others, rest) = self.others.split_at(self.others.len() - rest);
        let ending = [self.resume.as_slice(), ending, rest].concat();
        let middle = match order {
            Order::EndingLast => Vec::from_iter(
                (0..entries.len()).filter(|at| !ending.contains(at) && !self.opening.contains(at)),
            ),
            _ => [beginning, self.pause.as_slice(), others].concat(),
        };
        let start = self.opening.iter().copied().chain(middle);
        // The replay of `Prompt` ends the timers before the others begin, so a server may answer them differently.
        let entry = |at: usize| {
            let mut entry = entries[at].clone();
            if order == Order::Prompt && self.others.contains(&at) {
                if entry.thread.is_none() && matches!(entry.action, ActionKey::Expiry(_)) {
                    return None;
                }
                entry.omits_fault = matches!(entry.action, ActionKey::Delivery(_))
                    && automaton.edges[entry.edge].faults == 0;
            }
            Some(entry)
        };
        start.chain(ending).filter_map(entry).collect()
    }
}
