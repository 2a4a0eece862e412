//! [`Execution`]: one sequence of actions, replayed with full symbolic values.
//!
//! Counterexamples, timelines and schedules are all executions. The search merges all values that no serial order (running the
//! units of work one after another) produces into the single value `OTHER`. An execution keeps these values distinct.
//!
//! A *team* is a set of workers, and says which job and which unit of work (a request, a message or a scheduled run) each worker has.
//! An *action* is a step of a worker, or a fault. A *symbolic value* stands for data by recording how the data was computed.

use std::collections::HashSet;
use std::sync::Arc;

use fencepost_job_line::{Fault, Harms};

use crate::action::Action;
use crate::request::Effects;
use crate::state::State;
use crate::team::Team;
use crate::value::{Table, Values};

/// Actions that are enabled one after another, from the start of a team.
#[derive(Clone, Debug)]
pub struct Path {
    pub team: Arc<Team>,
    pub actions: Vec<Action>,
}

#[derive(Clone, Debug)]
pub struct Execution {
    pub team: Arc<Team>,
    pub events: Vec<Event>,
    /// The initial state, and then the state after each event.
    pub states: Vec<State>,
    /// The symbolic values that have been created. The table starts with the values of the serial orders, and never replaces a
    /// new value with `OTHER`.
    table: Table,
}

#[derive(Clone, Debug)]
pub struct Event {
    pub action: Action,
    pub effects: Effects,
    /// For a stale read from a replica, the index of a state in which the rows had the values that the read returns.
    pub read_from: Option<usize>,
    /// The properties that the state after this event violates.
    pub violated: Harms,
}

impl Path {
    /// Executes the actions.
    pub fn replay(&self) -> Execution {
        let mut execution = Execution::new(&self.team);
        self.actions
            .iter()
            .for_each(|action| execution.push(*action));
        execution
    }
}

impl Execution {
    pub fn new(team: &Arc<Team>) -> Execution {
        Execution {
            team: Arc::clone(team),
            events: Vec::new(),
            states: vec![team.initial()],
            table: team.known.clone(),
        }
    }

    pub fn state(&self) -> &State {
        &self.states[self.events.len()]
    }

    pub fn enabled(&self, faults: &[Fault]) -> Vec<Action> {
        let mut actions = Vec::new();
        self.team.actions(self.state(), faults, &mut actions);
        actions
    }

    /// Executes an action that is enabled.
    pub fn push(&mut self, action: Action) {
        let (team, mut state) = (&*self.team, self.state().clone());
        let values = &mut Values::Full(&mut self.table);
        let mut read_from = None;
        if let Action::ReadOld(worker, old) = action {
            let (member, view) = (
                state.workers[worker].member,
                state.workers[worker].past[old],
            );
            let rows = team.job(member).replicated_rows;
            read_from = (self.states.iter())
                .position(|earlier| team.view(earlier, member, rows, values).values == view.values);
        }
        let effects = team.apply(&mut state, action, values);
        let violated = team.judge(&state, values).harms;
        self.events.push(Event {
            action,
            effects,
            read_from,
            violated,
        });
        self.states.push(state);
    }

    /// Continues without faults until all workers have ended, or until they deadlock.
    pub fn finish(&mut self) {
        let mut seen = HashSet::new();
        loop {
            let (team, state) = (&self.team, self.state());
            // The holders go first, so that the other workers do not find their keys taken.
            let priority = |action: &Action| match *action {
                Action::Step(worker) => 1 + u8::from(state.workers[worker].held == 0),
                _ => 0,
            };
            let mut actions = self.enabled(&[]);
            actions.retain(|action| {
                !matches!(action, Action::ReadOld(..)) && !team.is_premature(state, *action)
            });
            actions.sort_by_key(priority);
            // A run that starts again at a `try lock` would otherwise repeat that forever.
            let is_new = |action: &Action| {
                let mut next = state.clone();
                team.apply(&mut next, *action, &mut Values::Known(&team.known));
                seen.insert(next)
            };
            match actions.into_iter().find(is_new) {
                Some(action) => self.push(action),
                None => return,
            }
        }
    }

    pub fn violations(&self) -> Harms {
        self.events
            .iter()
            .fold(Harms::NONE, |all, event| all | event.violated)
    }

    /// Each fault that happens, as often as it happens.
    pub fn faults(&self) -> Vec<Fault> {
        let redeliveries = std::iter::repeat_n(Fault::Redelivery, self.team.redeliveries());
        redeliveries
            .chain(self.events.iter().filter_map(|event| event.action.fault()))
            .collect()
    }
}
