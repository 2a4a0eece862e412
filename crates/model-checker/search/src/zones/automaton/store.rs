//! [`Store`]: the states of an automaton, either as the interpreter's states or as compiled vectors.
//!
//! The interpreter builds the first edges, because compiling takes as long as building a few thousand edges. An automaton that
//! grows beyond that size switches to the compiled commands. It switches back permanently if the commands meet a model error or
//! a limit of their encoding. Both switches convert each location by executing the edge that first reached it, so the numbers
//! of all locations and edges stay the same.
//!
//! The automaton is the graph that is searched for a model with real durations. A *location* is a state of the model without the
//! ages of its timers, and an *edge* is a step from one location to the next.

use std::sync::{Mutex, MutexGuard, PoisonError};

use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::ProductState;

use super::compiled::Machine;
use super::graph::{Graph, StateId};
use super::interpreted::{self, abstract_time};
use super::outcome::Context;
use super::states::States;
use crate::zones::edge::Edge;

/// An automaton is compiled when it has this many states. The models of the crate's tests count as large.
const LARGE: usize = if cfg!(test) { 16 } else { 400 };

#[derive(Default)]
pub(super) struct Store {
    pub(super) graph: Graph,
    pub(super) states: Representation,
    /// Whether the compiled commands have turned out not to support the program.
    pub(super) needs_interpreter: bool,
}

pub(super) enum Representation {
    Interpreted(Box<States>),
    Compiled(Box<Machine>),
}

impl Default for Representation {
    fn default() -> Representation {
        Representation::Interpreted(Box::default())
    }
}

/// Only one search uses a store at a time. A search that is cancelled leaves it in a usable state.
#[inline]
pub(super) fn lock(store: &Mutex<Store>) -> MutexGuard<'_, Store> {
    store.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The interpreter's state of the initial location.
pub(super) fn initial(context: Context<'_>) -> ProductState {
    let mut node = context.product.initial();
    abstract_time(&mut node);
    node
}

impl Store {
    /// Gives the pauses of all states this length.
    pub(super) fn set_pause_length(&mut self, length: Nanos) {
        self.graph.set_pause_length(length);
        if let Representation::Compiled(machine) = &mut self.states {
            machine.forget_source();
        }
    }

    pub(super) fn is_worth_compiling(&self) -> bool {
        matches!(self.states, Representation::Interpreted(_))
            && self.graph.states() >= LARGE
            && !self.needs_interpreter
    }

    /// A compiled store with some locations, and the state of each. `parents` has the edge that first reached each
    /// location after the initial one. The result is `None` if the compiled commands do not support the program.
    pub(super) fn compiled<'a>(
        &self,
        context: Context<'_>,
        parents: impl Iterator<Item = &'a Edge>,
    ) -> Option<(Store, Vec<StateId>)> {
        let (mut machine, mut graph) = (Machine::new(context)?, self.graph.without_states());
        let mut states = vec![machine.insert_initial(context, &mut graph)?];
        for edge in parents {
            states.push(machine.follow(context, &mut graph, states[edge.from], edge)?);
        }
        machine.keep_representatives(context, &mut graph);
        let store = Store {
            graph,
            states: Representation::Compiled(Box::new(machine)),
            needs_interpreter: false,
        };
        Some((store, states))
    }

    /// Returns a store for the interpreter, which is never compiled again, and the state of each location in that store.
    /// `parents` has the edge that first reached each location after the initial location.
    pub(super) fn interpreted<'a>(
        &self,
        context: Context<'_>,
        parents: impl Iterator<Item = &'a Edge>,
    ) -> (Store, Vec<StateId>) {
        let (mut stored, mut graph) = (States::default(), self.graph.without_states());
        let mut states = vec![stored.insert(&mut initial(context), None, &mut graph)];
        for edge in parents {
            let from = states[edge.from];
            let mut node = interpreted::follow(context, &stored.get(from, &graph), edge);
            states.push(stored.insert(&mut node, Some(from), &mut graph));
        }
        let store = Store {
            graph,
            states: Representation::Interpreted(Box::new(stored)),
            needs_interpreter: true,
        };
        (store, states)
    }
}
