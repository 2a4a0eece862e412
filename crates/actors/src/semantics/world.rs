//! The state of the whole system. Every time in it counts down from now, so there is no bound on time.

use super::handlers::Failure;
use super::ledger::Ledger;
use super::network::Network;
use super::value::Value;
use crate::limit::Limit;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct World {
    pub(crate) actors: Vec<Process>,
    /// Sorted by actor, and then by key.
    pub(crate) timers: Vec<Timer>,
    /// Likewise.
    pub(crate) choices: Vec<Choice>,
    pub(crate) network: Network,
    /// One count for each fault of the settings.
    pub(crate) faults_left: Vec<Limit<u32>>,
    pub(crate) ledger: Ledger,
    pub(crate) failure: Option<Failure>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Process {
    /// `None` while the actor is down.
    pub(crate) state: Option<Value>,
    pub(crate) storage: Option<Value>,
    pub(crate) pause: Option<Pause>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Pause {
    pub(crate) deadline: Limit<u32>,
    pub(crate) has_lasted_a_tick: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Timer {
    pub(crate) actor: usize,
    pub(crate) timer: Value,
    pub(crate) earliest: u32,
    pub(crate) deadline: Limit<u32>,
}

/// An open `choose_random`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Choice {
    pub(crate) actor: usize,
    pub(crate) key: String,
    pub(crate) options: Vec<Value>,
}

impl World {
    pub(crate) fn is_paused(&self, actor: usize) -> bool {
        self.actors[actor].pause.is_some()
    }

    pub(crate) fn tick(&mut self) {
        for timer in &mut self.timers {
            timer.earliest = timer.earliest.saturating_sub(1);
            timer.deadline.count_down();
        }
        for message in &mut self.network.messages {
            message.deadline.count_down();
        }
        for pause in self.actors.iter_mut().flat_map(|it| &mut it.pause) {
            pause.deadline.count_down();
            pause.has_lasted_a_tick = true;
        }
        self.ledger.tick();
    }

    pub(crate) fn crash(&mut self, actor: usize) {
        self.actors[actor].state = None;
        self.actors[actor].pause = None;
        self.timers.retain(|it| it.actor != actor);
        self.choices.retain(|it| it.actor != actor);
        self.ledger.crash(&mut self.network, actor);
    }
}
