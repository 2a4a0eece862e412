//! Calls the handlers of the user's actors, caches the results, and checks that the handlers are deterministic and symmetric.
//!
//! A *call* is one handler, such as `on_msg`, with its arguments. Its *reaction* is the actor's new state, its commands (such as
//! messages to send), and its *events*, which say what the call means for the lock, such as a grant or a write. Handlers are
//! *symmetric* if they treat all servers alike that the user has declared interchangeable.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};
use std::{iter, mem, thread};

use foldhash::fast::FixedState;

use super::failure::{Failure, asymmetric, catch_panic, invalid};
use super::reaction::{Call, Checkable, Mapping, Reaction, react};
use super::settings::Settings;
use super::value::Interner;
use crate::event::Kind;

/// Long enough for a clock that counts whole seconds to advance.
const CLOCK_TEST_GAP: Duration = Duration::from_millis(1020);

/// Runs a call on the actor with the given index. It hides the type of the user's actors from the rest of the crate.
type Dispatch = dyn Fn(usize, &Call, &mut Interner) -> Reaction + Send + Sync;

pub(crate) struct Handlers {
    dispatch: Box<Dispatch>,
    cache: Mutex<Cache>,
}

#[derive(Default)]
struct Cache {
    values: Interner,
    /// The result of each call so far, by the index of the actor and the call.
    reactions: HashMap<(usize, Call), Result<Arc<Reaction>, Failure>, FixedState>,
    last_new_call: Option<Instant>,
    /// One example of each kind of event that has occurred.
    kinds: Vec<Kind>,
}

impl Handlers {
    pub(crate) fn new<A: Checkable>(actors: Vec<Arc<A>>, mapping: Mapping<A>) -> Self {
        Handlers {
            dispatch: Box::new(move |id, call, values| {
                react(&*actors[id], id.into(), call, &mapping, values)
            }),
            cache: Mutex::default(),
        }
    }

    /// A new call runs twice, to expose a handler that depends on more than its arguments.
    pub(crate) fn call(
        &self,
        settings: &Settings,
        actor: usize,
        call: Call,
    ) -> Result<Arc<Reaction>, Failure> {
        let Cache {
            values,
            reactions,
            last_new_call,
            kinds,
        } = &mut *self.cache();
        let result = reactions
            .entry((actor, call))
            .or_insert_with_key(|(_, call)| {
                let reaction = self.run(actor, call, values)?;
                if !self.repeats(actor, call, &reaction, values) {
                    return invalid(not_deterministic(&settings.names[actor]));
                }
                if !settings.interchangeable.is_empty() {
                    self.require_symmetry(settings, actor, call, &reaction, values)?;
                }
                *last_new_call = Some(Instant::now());
                for event in &reaction.effects.events {
                    let variant = mem::discriminant(&event.kind);
                    if kinds.iter().all(|kind| mem::discriminant(kind) != variant) {
                        kinds.push(event.kind);
                    }
                }
                Ok(Arc::new(reaction))
            });
        result.clone()
    }

    /// Repeats every call over a second after it first ran, to expose the use of the real clock.
    pub(crate) fn require_no_real_clock(&self, settings: &Settings) -> Result<(), String> {
        let Cache {
            values,
            reactions,
            last_new_call,
            ..
        } = &mut *self.cache();
        if let Some(last) = last_new_call {
            thread::sleep(CLOCK_TEST_GAP.saturating_sub(last.elapsed()));
        }
        let changed = reactions.iter().filter(|((actor, call), result)| {
            result
                .as_ref()
                .is_ok_and(|first| !self.repeats(*actor, call, first, values))
        });
        let actor = changed.map(|((actor, _), _)| *actor).min();
        actor.map_or(Ok(()), |actor| {
            Err(not_deterministic(&settings.names[actor]))
        })
    }

    /// Whether any call so far has an event of a wanted variant.
    pub(crate) fn has_event(&self, is_wanted: fn(Kind) -> bool) -> bool {
        self.cache().kinds.iter().copied().any(is_wanted)
    }

    /// Whether a resource has accepted a message as a write in one call, and not in another.
    pub(crate) fn refuses_a_write(&self) -> bool {
        let cache = self.cache();
        let (mut accepted, mut others) = (HashSet::new(), HashSet::new());
        for ((actor, call), result) in &cache.reactions {
            if let (Call::Message { src, msg, .. }, Ok(reaction)) = (call, result) {
                if reaction.has_event(Kind::is_write) {
                    accepted.insert((actor, src, msg));
                } else {
                    others.insert((actor, src, msg));
                }
            }
        }
        !accepted.is_disjoint(&others)
    }

    /// Whether every call so far allows the interchangeable servers of these settings.
    pub(crate) fn are_symmetric(&self, settings: &Settings) -> bool {
        let Cache {
            values, reactions, ..
        } = &mut *self.cache();
        reactions.iter().all(|((actor, call), result)| {
            result.as_ref().is_ok_and(|reaction| {
                self.require_symmetry(settings, *actor, call, reaction, values)
                    .is_ok()
            })
        })
    }

    fn cache(&self) -> MutexGuard<'_, Cache> {
        self.cache.lock().expect("panics are caught")
    }

    fn run(&self, actor: usize, call: &Call, values: &mut Interner) -> Result<Reaction, Failure> {
        catch_panic(|| (self.dispatch)(actor, call, values))
    }

    /// Whether running the call again gives the same state and commands as the `first` run.
    fn repeats(&self, actor: usize, call: &Call, first: &Reaction, values: &mut Interner) -> bool {
        self.run(actor, call, values).is_ok_and(|second| {
            first.state == second.state && first.effects.commands == second.effects.commands
        })
    }

    /// Renaming the servers in a call must rename them in the reaction, and change nothing else.
    /// Every renaming is a series of swaps of two neighbouring servers, so it is enough to try these swaps on every renamed call.
    fn require_symmetry(
        &self,
        settings: &Settings,
        actor: usize,
        call: &Call,
        reaction: &Reaction,
        values: &mut Interner,
    ) -> Result<(), Failure> {
        let Settings {
            interchangeable: servers,
            names,
            ..
        } = settings;
        for event in &reaction.effects.events {
            let is_lease = matches!(event.kind, Kind::Grant(_) | Kind::Renew(_) | Kind::Release);
            if servers.contains(&event.client) || (servers.contains(&event.actor) && !is_lease) {
                return asymmetric(
                    "an event uses one of them as a client or a resource; list only servers",
                );
            }
        }
        let mut seen = vec![(actor, call.clone())];
        let mut open = vec![(actor, call.clone(), reaction.clone())];
        while let Some((actor, call, reaction)) = open.pop() {
            for (&one, &other) in servers.iter().zip(&servers[1..]) {
                let swap = |id| {
                    if id == one {
                        other
                    } else if id == other {
                        one
                    } else {
                        id
                    }
                };
                let (peer, mut call) = (swap(actor), call.clone());
                if let Call::Message { src, .. } = &mut call {
                    *src = swap(*src);
                }
                let expected = renamed(reaction.clone(), swap);
                let found = self.run(peer, &call, values);
                if found.as_ref() != Ok(&expected) {
                    return asymmetric(&format!(
                        "with {} and {} swapped, a handler of {} {}",
                        names[one],
                        names[other],
                        names[actor],
                        difference(&expected, found.ok())
                    ));
                }
                if !seen.contains(&(peer, call.clone())) {
                    seen.push((peer, call.clone()));
                    open.push((peer, call, expected));
                }
            }
        }
        Ok(())
    }
}

fn renamed(mut reaction: Reaction, rename: impl Fn(usize) -> usize) -> Reaction {
    let partial = reaction.crash_points.iter_mut();
    for effects in iter::once(&mut reaction.effects).chain(partial.map(|point| &mut point.effects))
    {
        for (dst, _) in &mut effects.commands.sends {
            *dst = rename(*dst);
        }
        effects.commands.sends.sort_by_key(|(dst, _)| *dst);
        for event in &mut effects.events {
            event.actor = rename(event.actor);
        }
    }
    reaction
}

fn difference(expected: &Reaction, found: Option<Reaction>) -> &'static str {
    match found {
        None => "panics; make it treat all servers alike",
        Some(found) if found.state != expected.state => {
            "reaches another state; count the servers instead of storing their ids"
        }
        Some(found) if found.effects.events != expected.effects.events => {
            "has other events; map the servers alike"
        }
        Some(_) => "has other messages, timers or saves; make it treat all servers alike",
    }
}

fn not_deterministic(name: &str) -> String {
    format!(
        "a handler of {name} gave two results for the same arguments; instead of reading the real \
         clock, set a timer and name it in `deadlines`; use `choose_random` for random numbers, \
         and keep everything that changes in the actor's state"
    )
}
