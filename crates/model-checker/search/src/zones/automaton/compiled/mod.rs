//! Builds edges from the compiler's commands, which is several times as fast as interpreting.
//!
//! A compiled state has the same actions and outcomes as the interpreter's state, in the same order, and `tests` compares
//! the two edge by edge. Only the choice of a representative among symmetric states differs.
//!
//! The edges belong to the timed automaton, the graph that is searched for a model with real durations. An *action* is an event
//! before its choices are made, and each way of making them gives an edge. With symmetry reduction, states that differ only in the
//! names of interchangeable clients or servers are stored once, as a *representative*.

mod execute;
mod rules;
mod signature;
#[cfg(test)]
mod tests;
mod vectors;

use std::collections::HashMap;

use fencepost_language::program::{Pc, ThreadId};
use fencepost_semantics::interpreter::timed::Permutation;
use fencepost_semantics::next_state::NextState;
use foldhash::fast::FixedState;

use self::execute::{Buffers, Execution};
use self::rules::Rules;
use self::vectors::{State, Vectors};
use super::action::Action;
use super::graph::{Built, Graph, StateId};
use super::outcome::{Context, Outcome};
use crate::zones::edge::Effect;
use crate::zones::timer_tags::tag_timers;

/// A compiled program with the states that it has reached. Its functions return `None` if the interpreter has to take over.
pub(super) struct Machine {
    rules: Rules,
    vectors: Vectors,
    /// The interpreter and the compiled commands sort symmetric clients and servers differently. For a state that the
    /// interpreter had already stored, this has the permutation from the compiled order to the stored order.
    representatives: HashMap<StateId, Permutation, FixedState>,
    /// The state whose action was last executed, and its number.
    source: State,
    loaded: Option<StateId>,
    outcomes: Vec<Outcome<State>>,
    buffers: Buffers,
}

impl Machine {
    pub(super) fn new(context: Context<'_>) -> Option<Machine> {
        Some(Machine {
            rules: Rules::new(context)?,
            vectors: Vectors::default(),
            representatives: HashMap::default(),
            source: State::default(),
            loaded: None,
            outcomes: Vec::new(),
            buffers: Buffers::default(),
        })
    }

    /// Must be called when the timers of the stored states have changed.
    pub(super) fn forget_source(&mut self) {
        self.loaded = None;
    }

    fn load(&mut self, graph: &Graph, state: StateId) {
        if self.loaded.replace(state) != Some(state) {
            self.vectors.load(state, graph, &mut self.source);
        }
    }

    pub(super) fn pc(&self, state: StateId, thread: ThreadId) -> Pc {
        let thread = &self.rules.timed.threads[thread];
        thread.places[usize::from(self.vectors.slot(state, thread.location))].pc
    }

    /// The bits that liveness conditions test in a state.
    pub(super) fn facts(&mut self, graph: &Graph, state: StateId) -> u64 {
        self.load(graph, state);
        self.rules.timed.rules.facts(&self.source.slots)
    }

    pub(super) fn insert_initial(
        &mut self,
        context: Context<'_>,
        graph: &mut Graph,
    ) -> Option<StateId> {
        let mut execution = Execution {
            rules: &self.rules,
            context,
            buffers: &mut self.buffers,
            built: &mut Built::default(),
        };
        let mut state = execution.initial()?;
        tag_timers(&mut state.timers);
        let id = self.vectors.insert(&state, None, graph);
        self.list_actions(context, graph, id, &state)?;
        Some(id)
    }

    /// Stores the target of an edge that the interpreter has built.
    pub(super) fn follow(
        &mut self,
        context: Context<'_>,
        graph: &mut Graph,
        from: StateId,
        edge: &Effect,
    ) -> Option<StateId> {
        self.execute(context, graph, from, &Action::of(edge))?;
        let outcome = self.outcomes.iter().position(|it| it.label.is_of(edge))?;
        let mut state = self.outcomes.swap_remove(outcome).target;
        if let Some(symmetry) = context.symmetry {
            self.rules.rename(symmetry, &edge.permutation, &mut state);
        }
        tag_timers(&mut state.timers);
        let id = self
            .vectors
            .insert(&state, Some((from, &self.source)), graph);
        self.list_actions(context, graph, id, &state)?;
        Some(id)
    }

    /// Makes the states so far the representatives of all states that are symmetric to them. Otherwise the search would
    /// explore them again in another order of the clients and servers.
    pub(super) fn keep_representatives(&mut self, context: Context<'_>, graph: &mut Graph) {
        let Some(symmetry) = context.symmetry else {
            return;
        };
        let (count, state) = (graph.states(), &mut State::default());
        // The initial state is the only state that has not been sorted.
        for id in 1..count {
            self.vectors.load(id, graph, state);
            let permutation = self.rules.normalise(symmetry, state);
            tag_timers(&mut state.timers);
            let sorted = self.vectors.insert(state, None, graph);
            if sorted >= count {
                let inverse = permutation.transpositions().iter().rev().copied();
                self.representatives.insert(sorted, inverse.collect());
            }
        }
    }

    /// Executes an action, and stores the targets. `grow` is called for each of them.
    pub(super) fn build(
        &mut self,
        context: Context<'_>,
        graph: &mut Graph,
        from: StateId,
        action: &Action,
        mut grow: impl FnMut(),
    ) -> Option<Built> {
        let mut built = self.execute(context, graph, from, action)?;
        let mut outcomes = std::mem::take(&mut self.outcomes);
        for Outcome { mut target, label } in outcomes.drain(..) {
            crate::cancel::checkpoint();
            let symmetry = context.symmetry;
            let permutation = symmetry.map(|it| self.rules.normalise(it, &mut target));
            let mut effect =
                label.into_effect(action, permutation.unwrap_or_default(), &target.timers);
            tag_timers(&mut target.timers);
            let mut to = self
                .vectors
                .insert(&target, Some((from, &self.source)), graph);
            // If the interpreter had stored this state in another order, the edge leads to that stored representative instead.
            if graph.actions(to).is_none()
                && let Some((symmetry, permutation)) = symmetry.zip(self.representatives.get(&to))
            {
                self.rules.rename(symmetry, permutation, &mut target);
                effect.rename_target(permutation, &target.timers);
                tag_timers(&mut target.timers);
                to = self
                    .vectors
                    .insert(&target, Some((from, &self.source)), graph);
            }
            self.list_actions(context, graph, to, &target)?;
            built.edges.push((to, graph.share_effect(effect)));
            self.buffers.spares.push(target);
            grow();
        }
        self.outcomes = outcomes;
        Some(built)
    }

    /// Loads a state into `source`, and leaves the outcomes of its action in `outcomes`.
    fn execute(
        &mut self,
        context: Context<'_>,
        graph: &Graph,
        from: StateId,
        action: &Action,
    ) -> Option<Built> {
        self.load(graph, from);
        self.outcomes.clear();
        let mut built = Built::default();
        let mut execution = Execution {
            rules: &self.rules,
            context,
            buffers: &mut self.buffers,
            built: &mut built,
        };
        execution.outcomes(&self.source, action, &mut self.outcomes)?;
        Some(built)
    }

    /// The actions of a target are listed immediately, because a model error in a guard requires a switch to the interpreter.
    fn list_actions(
        &self,
        context: Context<'_>,
        graph: &mut Graph,
        id: StateId,
        state: &State,
    ) -> Option<()> {
        if graph.actions(id).is_none() {
            graph.set_actions(id, self.rules.actions(context, state)?);
        }
        Some(())
    }
}
