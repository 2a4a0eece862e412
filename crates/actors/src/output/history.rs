//! The details of an execution that a timeline keeps in order to explain a violation.
//!
//! A *move* is one thing that happens to one actor, such as the receipt of a message. An *event* says what a move means for the
//! lock. A *world* is a state of the whole system, and a *reaction* is the result of running one of the actor's handlers.

use std::ops::Range;
use std::time::Duration;

use crate::event::Event;
use crate::semantics::network::Context;
use crate::semantics::step::{Input, Move};
use crate::semantics::transition::{Machine, handlers_of};
use crate::semantics::value::Value;
use crate::semantics::world::World;

/// One move, with its time and its effects.
pub(super) struct Record {
    pub(super) time: Duration,
    pub(super) made: Move,
    pub(super) events: Vec<Event>,
    /// Whether the move receives a message that was sent before the request for its sender's lease.
    pub(super) predates_lease: bool,
    pub(super) changes_state: bool,
    /// Whether the actor had saved anything before this move.
    pub(super) has_storage: bool,
    /// The recipient and the content of each message that the move sends.
    pub(super) sends: Vec<(usize, Value)>,
    /// The timers that the move sets, each with its range of durations. A range of `None` cancels the timer.
    pub(super) timers: Vec<(Value, Option<Range<Duration>>)>,
    /// Whether the move receives the response to a read, with a value that is still current, and does nothing with it.
    pub(super) ignores_answer: bool,
}

impl Record {
    /// Records the move `made`. `world` is the state before the move.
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

    /// Whether the move is a fault, the end of a fault or a late start, or receives a message out of order, or ignores a response.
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

/// A period in which a client has leases from a quorum of the servers, and so holds the lock.
pub(super) struct Tenure {
    pub(super) client: usize,
    /// The index of the record that begins the period.
    pub(super) start: usize,
    pub(super) end: Option<End>,
}

#[derive(Clone, Copy)]
pub(super) enum End {
    Expiry(Duration),
    /// The lock is released by the record with this index.
    Release(usize),
}
