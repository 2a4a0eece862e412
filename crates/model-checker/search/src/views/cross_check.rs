//! Checks a finished closure against the reachable states of real clients.
//!
//! A *view* is the global state together with two clients. It stands for states with any number of further clients, the
//! *outsiders*. The *closure* is the set of views that the proof for any number of clients has computed. As a test of that proof,
//! this module explores an ordinary model with a fixed number of clients. Each *projection* of a state, which keeps the global
//! state and two clients, must be in the closure. A *cutoff* is a reason why a search may have missed executions or violations,
//! such as a full connection.

use std::collections::VecDeque;

use fencepost_document::collections::OrderBy;
use fencepost_semantics::naive;
use fencepost_semantics::next_state::NextState;

use super::closure::Closure;
use super::pair::Instance;
use super::shape::Normaliser;
use super::store::{Id, Interner};
use crate::cancel;

/// Requires every projection of a real state to be a view, and every real violation and cutoff to have been seen.
///
/// It expands at most `budget` states, up to symmetry, and returns whether those were all. It takes the oldest and the
/// newest state in turn, so that a small budget covers both short and long executions.
pub(super) fn cross_check(
    closure: &mut Closure,
    real: &Instance,
    budget: usize,
) -> Result<bool, String> {
    let clients = real.model.program().clients.len();
    let mut check = CrossCheck {
        closure,
        real,
        clients,
        normaliser: Normaliser::new(&real.codec.shape.sorts(clients)),
        visited: Interner::default(),
        count: 0,
        waiting: VecDeque::new(),
    };
    check.visit(real.model.initial())?;
    for expanded in 0..budget {
        let next = match expanded % 2 {
            0 => check.waiting.pop_front(),
            _ => check.waiting.pop_back(),
        };
        let Some(state) = next else { break };
        let targets = successors(real, &state);
        let targets = targets
            .map_err(|it| format!("{clients} clients reach an error, but no view does: {it}"))?;
        targets.into_iter().try_for_each(|it| check.visit(it))?;
    }
    let seen = check.closure.pair.instance.model.cutoffs();
    match real.model.cutoffs().met().find(|it| !seen.contains(*it)) {
        Some(cutoff) => Err(format!("no view shows that {}", cutoff.reason())),
        None if real.model.has_lagged() => Err("no view shows that ranks are inexact".to_owned()),
        None => Ok(check.waiting.is_empty()),
    }
}

/// Returns the successors of a state without normalising them, because only new states need that.
fn successors(real: &Instance, state: &[u16]) -> Result<Vec<Vec<u16>>, String> {
    let mut targets = Vec::new();
    for group in (0..real.model.groups().len()).filter(|it| real.may_fire(*it, state)) {
        real.model
            .fire(group, state, &mut |_, it| targets.push(it.to_vec()))?;
    }
    targets.extend(real.tick(state));
    Ok(targets)
}

struct CrossCheck<'a> {
    closure: &'a mut Closure,
    real: &'a Instance,
    clients: usize,
    normaliser: Normaliser,
    visited: Interner,
    count: Id,
    waiting: VecDeque<Vec<u16>>,
}

impl CrossCheck<'_> {
    fn visit(&mut self, mut state: Vec<u16>) -> Result<(), String> {
        cancel::checkpoint();
        let (real, views) = (self.real, &mut self.closure.views);
        if let Some(it) = real
            .violated(&state)
            .iter()
            .find(|it| !self.closure.violated.contains(*it))
        {
            return Err(format!(
                "{} clients violate {it:?}, but no view does",
                self.clients
            ));
        }
        let values = real.codec.decode(&state);
        let mut singles: Vec<_> = (0..self.clients)
            .map(|it| (it, views.single(&values, it)))
            .collect();
        singles.order_by(|it| it.1);
        let (order, mut key): (Vec<_>, _) = (singles.iter().map(|it| it.0).collect(), Vec::new());
        real.codec.shape.project(&values, &order, &mut key);
        self.normaliser.normalise(&mut key);
        // The interner numbers its keys consecutively, so a lower number means that the state was visited before.
        if self.visited.intern(&key) < self.count {
            return Ok(());
        }
        self.count += 1;
        for (index, first) in singles.iter().enumerate() {
            for second in &singles[..index] {
                let view = views.view(&values, [*first, *second]);
                if !views.all.contains(&view) {
                    return Err(format!(
                        "no view covers this state: {}",
                        describe(real, &state)
                    ));
                }
            }
        }
        naive::rename(&real.model, &mut state);
        if real.codec.has_room_for_ids(&state) {
            self.waiting.push_back(state);
        }
        Ok(())
    }
}

/// Describes a state by listing its slots that are not 0.
fn describe(real: &Instance, state: &[u16]) -> String {
    let slots = real.model.slots().iter().zip(state).filter(|it| *it.1 != 0);
    let slots: Vec<_> = slots
        .map(|(slot, value)| format!("{} = {value}", slot.name))
        .collect();
    slots.join(", ")
}
