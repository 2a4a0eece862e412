//! Lists the sequences of invisible moves that one actor can make, for the partial-order reduction in the parent module.
//!
//! - An actor's *inbox* has its pending messages and timers, which are called *items*.
//! - A *move* takes one item: the actor receives the message, or the timer fires. The move is *invisible* if no other actor and no
//!   property can notice it, so the search may postpone it.
//! - An item is *due* if it must be taken before more time can pass. An *instant* is all that happens between two ticks.
//! - A *world* is a state of the whole system, and a *zone* is a set of possible values of its clocks. A clock is minus the ticks that
//!   are left, so it is 0 when its item is due, and at most -1 before that.
//! - A *condition* is a predicate of the user's on the actors' states, and the *ledger* tracks leases and writes for the built-in
//!   properties.
//! - A *deadline* is a timer that fires on time even while its actor is paused.
//!
//! `docs/internals/actor-reduction.md` gives the reason for each condition that an invisible move must meet.

use std::borrow::Cow;

use fencepost_dbm::Zone;
use smallvec::SmallVec;

use super::set::Set;
use crate::event::{Event, Kind};
use crate::limit::Limit::Unlimited;
use crate::semantics::countdown::Countdown;
use crate::semantics::enabled::can_pause;
use crate::semantics::network::Message;
use crate::semantics::reaction::{Call, Commands, Reaction};
use crate::semantics::settings::FaultKind;
use crate::semantics::step::{Envelope, Input, Move, Step};
use crate::semantics::transition::Machine;
use crate::semantics::value::Value;
use crate::semantics::world::World;

/// The most sequences that an inbox may have. This is enough for every subset of eight replies.
const MAX_SEQUENCES: usize = 256;

/// What the rest of the system can notice in a state.
#[derive(Clone, Copy, Default)]
pub(super) struct Visibility {
    /// Whether a condition can notice a change of an actor's state.
    pub(super) of_states: bool,
    /// The clients for whom the end of a lease can be noticed.
    pub(super) of_releases: Set,
}

/// A message or a timer.
#[derive(Clone, Copy)]
struct Item<'a> {
    value: &'a Value,
    message: Option<&'a Message>,
    /// The time left until the message must arrive or the timer must fire.
    latest: Countdown,
    /// For a message, the earlier messages from the same sender.
    earlier: Set,
}

/// Invisible moves of one actor. Each set has indices of items.
#[derive(Clone, Default)]
pub(super) struct Sequence {
    /// `None` for the empty sequence.
    last_move: Option<LastMove>,
    outcome: Outcome,
    /// The timers that fire.
    fired: Set,
    /// The items that the last move removes, over all orders of the moves that have this outcome.
    removed_last: Set,
    /// The items whose moves are invisible after it.
    invisible_next: Set,
    /// Whether the actor may have a step after it that is neither invisible nor a pause.
    pub(super) has_visible_step: bool,
}

#[derive(Clone, Copy)]
struct LastMove {
    /// The index of the sequence that it extends.
    after: usize,
    item: usize,
}

/// Sequences with the same outcome lead to the same world.
#[derive(Clone, Default, PartialEq)]
struct Outcome {
    /// The items that were received, fired or cancelled.
    removed: Set,
    /// The messages that the actor did not ignore, of which the ledger takes note.
    acted_on: Set,
    /// The messages that were taken as a release.
    releases: Set,
    /// `None` if the actor is down, or has not started.
    state: Option<Value>,
}

pub(super) struct Inbox<'a> {
    machine: &'a Machine,
    world: &'a World,
    pub(super) actor: usize,
    can_pause: bool,
    items: SmallVec<Item<'a>, 8>,
    /// The items that always keep time from passing.
    due: Set,
    /// The timers that can be due in the zone, and need not be.
    maybe_due: Set,
    /// All sequences of invisible moves. The first sequence is always the empty sequence.
    pub(super) sequences: Vec<Sequence>,
    /// The clients whose leases a sequence can end.
    pub(super) released: Set,
    /// The clients that can get a lease in the step after a sequence.
    pub(super) granted: Set,
}

impl<'a> Inbox<'a> {
    /// `None` if there are too many items or sequences. The actor must not be paused.
    pub(super) fn new(
        machine: &'a Machine,
        world: &'a World,
        zone: &Zone,
        actor: usize,
        visibility: Visibility,
    ) -> Option<Self> {
        let items = items(world, actor)?;
        let ending = |ends: &dyn Fn(Countdown) -> bool| {
            Set::from_iter((0..items.len()).filter(|index| ends(items[*index].latest)))
        };
        let mut empty = Sequence::default();
        let process = &world.actors[actor];
        empty.outcome.state = process.state.clone().filter(|_| process.is_up());
        let mut inbox = Inbox {
            machine,
            world,
            actor,
            can_pause: can_pause(&machine.settings, world, actor),
            due: ending(&Countdown::is_zero),
            maybe_due: ending(&|latest| {
                latest.clock().is_some_and(|clock| zone.latest(clock) >= 0)
            }),
            items,
            sequences: vec![empty],
            released: Set::default(),
            granted: Set::default(),
        };
        let mut next = 0;
        while next < inbox.sequences.len() {
            if inbox.sequences.len() > MAX_SEQUENCES {
                return None;
            }
            inbox.extend(next, visibility);
            next += 1;
        }
        Some(inbox)
    }

    /// Adds the sequences that consist of the sequence at index `after` and one more invisible move.
    fn extend(&mut self, after: usize, visibility: Visibility) {
        let Outcome { removed, state, .. } = self.sequences[after].outcome.clone();
        let Some(state) = state else {
            return;
        };
        let mut has_visible_step = self.has_step_without_item();
        for index in 0..self.items.len() {
            if !self.is_ready(index, removed) {
                continue;
            }
            let item = self.items[index];
            has_visible_step |= item.message.is_some() && self.has_message_faults();
            match self.machine.call(self.actor, item.call(state.clone())) {
                Ok(reaction) if self.is_invisible(item, &state, &reaction, visibility) => {
                    self.add(LastMove { after, item: index }, &state, &reaction);
                }
                Ok(reaction) => {
                    has_visible_step = true;
                    self.granted |= grantees(&reaction.effects.events);
                }
                // The step itself reports the failure.
                Err(_) => has_visible_step = true,
            }
        }
        self.sequences[after].has_visible_step = has_visible_step;
    }

    fn is_ready(&self, index: usize, removed: Set) -> bool {
        let item = &self.items[index];
        !removed.contains(index)
            && (item.latest.clock().is_none() || self.maybe_due.contains(index))
            && (self.machine.settings.reordering || (item.earlier - removed).is_empty())
    }

    /// Whether the move that takes `item` in the actor's state `before` is invisible.
    fn is_invisible(
        &self,
        item: Item<'_>,
        before: &Value,
        reaction: &Reaction,
        visibility: Visibility,
    ) -> bool {
        let Commands {
            sends,
            timers,
            choices,
            save,
        } = &reaction.effects.commands;
        let is_release_by_sender = |event: &Event| {
            (event.kind, event.actor) == (Kind::Release, self.actor)
                && item.message.is_some_and(|sent| sent.src == event.client)
        };
        // A local move sends nothing, starts no timer (it may cancel timers), changes no random choice and saves nothing. Its only
        // event is the release of the sender's lease. Its message does not stand for several resends, and is not a response to a read
        // that the actor acts on.
        let is_local = sends.is_empty()
            && timers.values().all(|(_, range)| range.is_none())
            && choices.is_empty()
            && save.is_none()
            && reaction.effects.events.iter().all(is_release_by_sender)
            && item.message.is_none_or(|sent| {
                let is_read = sent.context.answer_is_outdated.is_some();
                !sent.is_repeated && (!is_read || reaction.is_idle(Some(before)))
            });
        if !is_local {
            return false;
        }
        let released = self.ended_leases(reaction);
        let is_noticed_now = (visibility.of_states && reaction.state != *before)
            || !(released & visibility.of_releases).is_empty();
        // The move would wait for the end of the pause, whatever happens until then.
        let is_noticed_in_pause = self.can_pause && (!released.is_empty() || self.has_deadline());
        !is_noticed_now && !is_noticed_in_pause
    }

    /// The clients whose leases end, given that all events of the reaction are releases.
    fn ended_leases(&self, reaction: &Reaction) -> Set {
        let clients = reaction.effects.events.iter().map(|event| event.client);
        Set::from_iter(clients.filter(|client| {
            let mut leases = self.world.ledger.leases.iter();
            leases.any(|lease| (lease.server, lease.client) == (self.actor, *client))
        }))
    }

    fn add(&mut self, last_move: LastMove, before: &Value, reaction: &Reaction) {
        let settings = &self.machine.settings;
        let own = Set::of(last_move.item);
        let is_message = self.items[last_move.item].message.is_some();
        let is_ignored = is_message && reaction.is_idle(Some(before));
        self.sequences[last_move.after].invisible_next |= own;
        // As in `is_redundant`, the message can stay in flight.
        if is_ignored && settings.reordering && settings.delay == Unlimited {
            return;
        }
        self.released |= self.ended_leases(reaction);

        let Sequence {
            mut outcome,
            mut fired,
            ..
        } = self.sequences[last_move.after].clone();
        let timers = &reaction.effects.commands.timers;
        let cancelled = Set::from_iter((0..self.items.len()).filter(|index| {
            let item = &self.items[*index];
            item.message.is_none() && timers.contains_key(&item.value.key())
        }));
        let removed_last = (own | cancelled) - outcome.removed;
        outcome.removed |= removed_last;
        outcome.state = Some(reaction.state.clone());
        if !is_message {
            fired |= own;
        } else if !is_ignored && settings.has_events {
            outcome.acted_on |= own;
        }
        if !reaction.effects.events.is_empty() {
            outcome.releases |= own;
        }
        // A known sequence with the same outcome that fires only some of these timers is possible wherever the new sequence is, so the
        // new sequence is not needed.
        let covers =
            |known: &&mut Sequence| known.outcome == outcome && (known.fired - fired).is_empty();
        match self.sequences.iter_mut().rev().find(covers) {
            Some(known) => known.removed_last |= removed_last,
            None => self.sequences.push(Sequence {
                last_move: Some(last_move),
                outcome,
                fired,
                removed_last,
                ..Sequence::default()
            }),
        }
    }

    /// Whether the actor has a step that takes neither a message nor a timer: a random choice or a crash.
    fn has_step_without_item(&self) -> bool {
        let mut choices = self.world.choices.iter();
        choices.any(|choice| choice.actor == self.actor) || self.can_crash()
    }

    fn has_deadline(&self) -> bool {
        let mut timers = self.world.timers.iter();
        timers.any(|timer| timer.actor == self.actor && timer.is_deadline)
    }

    fn can_crash(&self) -> bool {
        self.has_fault(
            |kind| matches!(kind, FaultKind::Crash(actors) if actors.contains(&self.actor)),
        )
    }

    fn has_message_faults(&self) -> bool {
        self.has_fault(|kind| matches!(kind, FaultKind::Loss | FaultKind::Duplicate))
    }

    fn has_fault(&self, matches: impl Fn(&FaultKind) -> bool) -> bool {
        let faults = &self.machine.settings.faults;
        let mut faults = faults.iter().zip(&self.world.faults_left);
        faults.any(|(fault, left)| !left.is_zero() && matches(&fault.kind))
    }

    /// The distinct states that the sequences reach.
    pub(super) fn states(&self) -> Vec<&Value> {
        let outcomes = self.sequences.iter().map(|sequence| &sequence.outcome);
        let mut states = Vec::from_iter(outcomes.flat_map(|outcome| &outcome.state));
        states.sort_by_key(|state| state.key());
        states.dedup();
        states
    }

    pub(super) fn is_invisible_after(&self, sequence: &Sequence, step: &Step) -> bool {
        let [only] = step.moves() else {
            return false;
        };
        let mut invisible = sequence.invisible_next.iter();
        only.actor == self.actor && invisible.any(|item| self.move_after(sequence, item) == *only)
    }

    pub(super) fn add_moves(&self, sequence: &Sequence, moves: &mut Vec<Move>) {
        if let Some(LastMove { after, item }) = sequence.last_move {
            let earlier = &self.sequences[after];
            self.add_moves(earlier, moves);
            moves.push(self.move_after(earlier, item));
        }
    }

    fn move_after(&self, sequence: &Sequence, item: usize) -> Move {
        let item = &self.items[item];
        let input = match item.message {
            Some(sent) => Input::Receive(Envelope {
                src: sent.src,
                position: (item.earlier - sequence.outcome.removed).len(),
                msg: sent.msg.clone(),
            }),
            None => Input::Timeout(item.value.clone()),
        };
        Move::new(self.actor, input)
    }

    /// The part of the zone in which the timers of the sequence fire.
    pub(super) fn guard<'z>(&self, sequence: &Sequence, zone: &'z Zone) -> Option<Cow<'z, Zone>> {
        self.clocks(sequence.fired)
            .try_fold(Cow::Borrowed(zone), |zone, clock| {
                Zone::at_least(zone, clock, 0)
            })
    }

    /// A quick test that `guard_before_tick` may allow some sequence.
    pub(super) fn can_let_time_pass(&self) -> bool {
        let clears_due = |sequence: &Sequence| (self.due - sequence.outcome.removed).is_empty();
        self.can_pause || self.sequences.iter().any(clears_due)
    }

    /// The part of the zone in which the actor can end an instant with this sequence: nothing is
    /// due after it, and its last move cannot wait. Before a pause, the sequence is empty.
    pub(super) fn guard_before_tick<'z>(
        &self,
        sequence: &Sequence,
        zone: &'z Zone,
    ) -> Option<Cow<'z, Zone>> {
        let is_empty = sequence.last_move.is_none();
        if is_empty && self.can_pause {
            return Some(Cow::Borrowed(zone));
        }
        let removed = sequence.outcome.removed;
        let can_wait = (sequence.removed_last & (self.due | self.maybe_due)).is_empty();
        if !(self.due - removed).is_empty() || (can_wait && !is_empty) {
            return None;
        }
        self.clocks(self.maybe_due - removed)
            .try_fold(self.guard(sequence, zone)?, |zone, clock| {
                Zone::at_most(zone, clock, -1)
            })
    }

    fn clocks(&self, items: Set) -> impl Iterator<Item = usize> {
        items
            .iter()
            .filter_map(|item| self.items[item].latest.clock())
    }
}

impl Item<'_> {
    fn call(self, state: Value) -> Call {
        let value = self.value.clone();
        match self.message {
            Some(sent) => Call::Message {
                state,
                src: sent.src,
                msg: value,
            },
            None => Call::Timeout {
                state,
                timer: value,
            },
        }
    }
}

/// Lists the actor's incoming messages and then its timers. Returns `None` if they do not fit in a `Set`.
fn items(world: &World, actor: usize) -> Option<SmallVec<Item<'_>, 8>> {
    let mut items = SmallVec::<Item, 8>::new();
    let messages = world.network.messages.iter();
    for sent in messages.filter(|sent| sent.dst == actor && !sent.is_held) {
        let earlier = match items.last() {
            _ if items.len() == Set::CAPACITY => return None,
            Some(last) if last.message.is_some_and(|last| last.src == sent.src) => {
                last.earlier | Set::of(items.len() - 1)
            }
            _ => Set::default(),
        };
        items.push(Item {
            value: &sent.msg,
            message: Some(sent),
            latest: sent.latest,
            earlier,
        });
    }
    let timers = world.timers.iter().filter(|timer| timer.actor == actor);
    items.extend(timers.map(|timer| Item {
        value: &timer.timer,
        message: None,
        latest: timer.window.latest,
        earlier: Set::default(),
    }));
    (items.len() <= Set::CAPACITY).then_some(items)
}

/// Returns the clients to which these events grant or renew a lease. An id that does not fit in a `Set` is skipped, because the step
/// itself reports a client that does not exist.
fn grantees(events: &[Event]) -> Set {
    let grants = events.iter().filter(|event| event.kind.is_lease());
    let clients = grants.map(|event| event.client);
    Set::from_iter(clients.filter(|client| *client < Set::CAPACITY))
}
