//! A `World` is the state of the whole system of actors. Every time in it is a *countdown* of the ticks (units of time) that are
//! left from now, so executions of any length can be represented.
//!
//! A *window* is a pair of countdowns, to the earliest and the latest moment at which a timer fires or a pause ends. A timer or
//! message is *due* when its latest moment has come. A *deadline* is a timer that fires even during a pause. A *watchdog* limits how
//! long a condition may hold. A *boundary* is the user's limit on the states that are searched. The *ledger* tracks leases and
//! values for the built-in properties.

use smallvec::SmallVec;

use super::countdown::{Countdown, Window};
use super::failure::Failure;
use super::ledger::Ledger;
use super::network::Network;
use super::reaction::Call;
use super::value::Value;
use crate::limit::Limit;

/// For each fault in the settings, the number of times that it can still happen.
pub(crate) type FaultsLeft = SmallVec<Limit<u32>, 2>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct World {
    pub(crate) actors: Vec<Process>,
    /// Sorted by actor, and then by key.
    pub(crate) timers: Vec<Timer>,
    /// The random choices that actors have opened and not yet made. Sorted by actor, and then by key.
    pub(crate) choices: Vec<Choice>,
    pub(crate) network: Network,
    /// Deadlines that fired during a pause, and whose commands wait for its end. Each entry is an actor and its handler, sorted by
    /// actor.
    pub(crate) deferred: Vec<(usize, Call)>,
    /// For each of the machine's watchdogs, the time until its condition has lasted too long.
    pub(crate) watchdogs: Vec<Countdown>,
    /// Whether the execution has left a boundary, and goes on only for its running watchdogs.
    pub(crate) is_beyond_boundary: bool,
    pub(crate) faults_left: FaultsLeft,
    pub(crate) ledger: Ledger,
    pub(crate) failure: Option<Failure>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Process {
    /// `None` while the actor is down.
    pub(crate) state: Option<Value>,
    pub(crate) storage: Option<Value>,
    pub(crate) pause: Option<Window>,
    /// Whether the actor has not started yet. Unless it is down until its start, `state` is the state that it will start with.
    pub(crate) is_unstarted: bool,
}

impl Process {
    /// Whether it has started, and is not down.
    pub(crate) fn is_up(&self) -> bool {
        self.state.is_some() && !self.is_unstarted
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Timer {
    pub(crate) actor: usize,
    pub(crate) timer: Value,
    pub(crate) window: Window,
    /// Whether it fires even during a pause.
    pub(crate) is_deadline: bool,
}

/// An open `choose_random`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Choice {
    pub(crate) actor: usize,
    pub(crate) key: String,
    pub(crate) options: Vec<Value>,
}

/// A timer or a message, as far as time is concerned.
#[derive(Clone, Copy)]
pub(crate) struct Pending {
    pub(crate) actor: usize,
    pub(crate) latest: Countdown,
    /// Whether it waits for the end of a pause, so that time can pass although it is due.
    pub(crate) is_suspended: bool,
}

impl World {
    pub(crate) fn is_paused(&self, actor: usize) -> bool {
        self.actors[actor].pause.is_some()
    }

    pub(crate) fn pending(&self) -> impl Iterator<Item = Pending> {
        let timers = self.timers.iter().map(|timer| Pending {
            actor: timer.actor,
            latest: timer.window.latest,
            is_suspended: self.is_paused(timer.actor) && !timer.is_deadline,
        });
        timers.chain(self.network.messages.iter().map(|message| Pending {
            actor: message.dst,
            latest: message.latest,
            is_suspended: self.is_paused(message.dst),
        }))
    }

    /// The actor of each timer and message that keeps time from passing.
    pub(crate) fn due_actors(&self) -> impl Iterator<Item = usize> {
        let due = self
            .pending()
            .filter(|input| input.latest.is_zero() && !input.is_suspended);
        due.map(|input| input.actor)
    }

    /// The countdowns that run out without a step.
    pub(crate) fn expiring(&self) -> impl Iterator<Item = Countdown> {
        let suspended = self.pending().filter(|input| input.is_suspended);
        suspended
            .map(|input| input.latest)
            .chain(self.timers.iter().map(|timer| timer.window.earliest))
            .chain(self.ledger.leases.iter().map(|lease| lease.ticks_left))
            .chain(self.watchdogs.iter().copied())
    }

    /// The ticks until a step is due, if one ever is.
    pub(crate) fn longest_wait(&self) -> Option<u32> {
        let inputs = self.pending().filter(|input| !input.is_suspended);
        let pauses = self.actors.iter().filter_map(|process| process.pause);
        let ends = inputs
            .map(|input| input.latest)
            .chain(pauses.map(|pause| pause.latest));
        ends.filter_map(Countdown::ticks).min()
    }

    /// Changes every countdown, and ends the leases that have run out.
    pub(crate) fn count_down(&mut self, change: impl Fn(&mut Countdown)) {
        let pauses = self
            .actors
            .iter_mut()
            .flat_map(|process| &mut process.pause);
        for window in pauses.chain(self.timers.iter_mut().map(|timer| &mut timer.window)) {
            change(&mut window.earliest);
            change(&mut window.latest);
        }
        for message in &mut self.network.messages {
            change(&mut message.latest);
        }
        self.watchdogs.iter_mut().for_each(&change);
        self.ledger.leases.retain_mut(|lease| {
            change(&mut lease.ticks_left);
            !lease.ticks_left.is_zero()
        });
    }

    pub(crate) fn wait(&mut self, ticks: u32) {
        self.count_down(|countdown| {
            if let Countdown::Ticks(left) = countdown {
                *left = left.saturating_sub(ticks);
            }
        });
    }

    pub(crate) fn cancel_timer(&mut self, actor: usize, timer: &Value) {
        self.timers
            .retain(|set| (set.actor, &set.timer) != (actor, timer));
    }

    pub(crate) fn crash(&mut self, actor: usize) {
        self.actors[actor].state = None;
        self.actors[actor].pause = None;
        self.timers.retain(|it| it.actor != actor);
        self.choices.retain(|it| it.actor != actor);
        self.deferred.retain(|(owner, _)| *owner != actor);
        self.network
            .messages
            .retain(|message| !(message.is_held && message.src == actor));
        self.ledger.crash(&mut self.network, actor);
    }
}
