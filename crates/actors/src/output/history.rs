//! What a timeline remembers of an execution, to explain it.

use std::ops::Range;
use std::time::Duration;

use crate::event::Event;
use crate::semantics::network::Context;
use crate::semantics::step::{Input, Move};
use crate::semantics::transition::{Machine, handlers_of};
use crate::semantics::value::Value;
use crate::semantics::world::World;

pub(super) struct Record {
    pub(super) time: Duration,
    pub(super) made: Move,
    pub(super) events: Vec<Event>,
    /// Whether it receives a message that is older than the request for its sender's lease.
    pub(super) predates_lease: bool,
    pub(super) changes_state: bool,
    /// Whether its actor has saved anything before.
    pub(super) has_storage: bool,
    pub(super) sends: Vec<(usize, Value)>,
    /// The timers that it sets. No range cancels the timer.
    pub(super) timers: Vec<(Value, Option<Range<Duration>>)>,
    /// Whether it receives the answer to a read, with a value that is still current, and does nothing.
    pub(super) ignores_answer: bool,
}

impl Record {
    /// The move starts from `world`.
    pub(super) fn new(
        machine: &Machine,
        world: &World,
        time: Duration,
        made: &Move,
        events: &[Event],
    ) -> Record {
        let World {
            network, actors, ..
        } = world;
        let context = made.input.envelope().map_or_else(Context::default, |sent| {
            network.messages[network.link(sent.src, made.actor)][sent.position].context
        });
        let state = actors[made.actor].state.as_ref();
        let calls = handlers_of(world, made.actor, &made.input).into_iter();
        let reactions = Vec::from_iter(calls.flat_map(|call| machine.call(made.actor, call)));
        Record {
            time,
            made: made.clone(),
            events: events.to_vec(),
            predates_lease: context.predates_lease,
            changes_state: reactions
                .iter()
                .any(|reaction| state != Some(&reaction.state)),
            has_storage: actors[made.actor].storage.is_some(),
            sends: reactions
                .iter()
                .flat_map(|reaction| reaction.effects.commands.sends.iter().cloned())
                .collect(),
            timers: reactions
                .iter()
                .flat_map(|reaction| reaction.effects.commands.timers.values().cloned())
                .collect(),
            ignores_answer: context.answer_is_outdated == Some(false)
                && reactions.iter().any(|reaction| reaction.is_idle(state)),
        }
    }

    pub(super) fn is_late_start(&self) -> bool {
        self.made.input == Input::Start && !self.time.is_zero()
    }

    /// Whether it is a fault, the end of one or a late start, or receives a message out of order or in vain.
    pub(super) fn is_unusual(&self) -> bool {
        let Move {
            input,
            fault,
            crash,
            ..
        } = &self.made;
        fault.is_some()
            || crash.is_some()
            || matches!(input, Input::Resume | Input::Restart | Input::Lose(_))
            || input.envelope().is_some_and(|sent| sent.position > 0)
            || self.is_late_start()
            || self.ignores_answer
    }
}

/// A time in which a client has a quorum.
pub(super) struct Tenure {
    pub(super) client: usize,
    /// The index of the record that begins it.
    pub(super) start: usize,
    pub(super) end: Option<End>,
}

#[derive(Clone, Copy)]
pub(super) enum End {
    Expiry(Duration),
    /// With the index of its record.
    Release(usize),
}
