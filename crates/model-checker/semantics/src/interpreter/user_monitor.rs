//! The monitor of the selected `[property]` table. It examines the state after every transition.
//!
//! Its memory is one status per instance, then the history variables. The status of an invariant or
//! goal is 1 while the state is a counterexample or witness. That of a response is 0 unless it is
//! pending, and then 1 plus the ticks that remain.
//!
//! A *monitor* watches an execution and detects violations. The property is an invariant, a *goal* (a condition that should be
//! reachable) or a *response* (after a trigger, a condition must become true). It has an *instance* for each value of its
//! parameters. A *history variable*, or `Ghost`, remembers something that the model's state does not have: whether a client
//! believes that it holds a lock, or whether a thread is at a label.

use fencepost_language::program::properties::{Ghost, NamedProperty, PropertyKind};
use fencepost_language::program::{Machine, Program};

use super::observation::Observation;
use super::run::Fallible;
use super::signal::Signal;
use super::state::State;
use crate::property::belief_change;

pub(super) struct UserMonitor<'a> {
    program: &'a Program,
    pub(super) property: &'a NamedProperty,
    ghosts: Vec<&'a Ghost>,
}

impl<'a> UserMonitor<'a> {
    pub(super) fn of(program: &'a Program) -> Option<Self> {
        let property = program.selected_property()?;
        Some(UserMonitor {
            program,
            property,
            ghosts: property.ghosts().into_iter().collect(),
        })
    }

    pub(super) fn slots(&self) -> usize {
        self.property.instances.len() + self.ghosts.len()
    }

    pub(super) fn ghost(&self, memory: &[u16], ghost: &Ghost) -> bool {
        let mut stored = self
            .ghosts
            .iter()
            .zip(&memory[self.property.instances.len()..]);
        stored.any(|(it, value)| *it == ghost && *value != 0)
    }

    /// The trigger and the condition of each instance; empty until the initial values are chosen.
    pub(super) fn evaluate(&self, state: &State, memory: &[u16]) -> Fallible<Vec<(bool, bool)>> {
        if !state.has_begun {
            return Ok(Vec::new());
        }
        let values = |it| state.satisfies(self.program, it, &|ghost| self.ghost(memory, ghost));
        let triggers = match &self.property.trigger {
            Some(trigger) => values(trigger)?,
            None => vec![false],
        };
        Ok(triggers
            .into_iter()
            .zip(values(&self.property.condition)?)
            .collect())
    }

    /// Updates the statuses for a new state. Returns whether it violates the property and the previous
    /// state did not.
    pub(super) fn examine(&self, state: &State, memory: &mut [u16]) -> Fallible<bool> {
        let mut violated = false;
        for ((trigger, condition), status) in self.evaluate(state, memory)?.into_iter().zip(memory)
        {
            match self.property.kind {
                PropertyKind::Response(_) if condition => *status = 0,
                PropertyKind::Response(within) if trigger && *status == 0 => {
                    *status = 1 + within.unwrap_or(0);
                }
                PropertyKind::Response(_) => {}
                kind => {
                    // A goal is found when its condition is true, and an invariant is violated when its condition is false.
                    let is_found = condition == (kind == PropertyKind::Reachable);
                    violated |= is_found && *status == 0;
                    *status = is_found.into();
                }
            }
        }
        Ok(violated)
    }

    /// Lets a tick pass. Returns whether that misses a deadline.
    pub(super) fn tick(&self, memory: &mut [u16]) -> bool {
        let statuses = &mut memory[..self.property.instances.len()];
        let is_late =
            matches!(self.property.kind, PropertyKind::Response(Some(_))) && statuses.contains(&1);
        statuses
            .iter_mut()
            .filter(|it| **it > 1)
            .for_each(|it| *it -= 1);
        is_late
    }

    /// Updates the history variables with one event.
    pub(super) fn record(
        &self,
        memory: &mut [u16],
        seen: &[Observation],
        signals: &[(usize, Signal)],
    ) {
        for (ghost, value) in self
            .ghosts
            .iter()
            .zip(&mut memory[self.property.instances.len()..])
        {
            let change = match ghost {
                Ghost::Holds(client, lock) => seen
                    .iter()
                    // Each change is a client, a lock, and whether the client now believes that it holds the lock.
                    .filter_map(belief_change)
                    .rfind(|it| (it.0, it.1) == (*client, *lock))
                    .map(|it| it.2),
                Ghost::At(thread, label) => {
                    let node = Machine::Node(self.program.node_of(*thread));
                    let crashed = seen.contains(&Observation::Crashed(node))
                        || seen.contains(&Observation::Restarted(node));
                    let moved = signals.iter().rev().find_map(|(_, signal)| match signal {
                        Signal::Label(it, entered) if it == thread => {
                            Some(entered.as_ref() == Some(label))
                        }
                        _ => None,
                    });
                    moved.or(crashed.then_some(false))
                }
            };
            *value = change.map_or(*value, u16::from);
        }
    }
}
