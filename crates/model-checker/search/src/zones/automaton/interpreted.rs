//! Builds edges with the interpreter: lists the actions of a state, and executes one.
//!
//! A *location* is a state of the model without the ages of its timers, and an *edge* is a step from one location to the next. An
//! *action* is an event before its choices are made, and each way of making them gives an edge. An action's *guard* is the timer
//! whose end it waits for. A *wake-up* is the end of a thread's wait, and the search can merge it with the thread's next step. A
//! timer has *slack* if its wake-up is postponed in this way. A state with `is_mistake` stands for a model error, and has no
//! actions.

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::cutoff::Cutoffs;
use fencepost_semantics::interpreter::{Event, ModelError, ObservedStep, ProductState, Workspace};

use super::action::{Action, Actions};
use super::graph::{Built, Graph, StateId};
use super::outcome::{Context, Label, Outcome};
use super::states::States;
use crate::zones::edge::Effect;
use crate::zones::timer_tags::tag_timers;
use crate::zones::wakeups;

/// States and buffers that are reused between actions. The cache saves time and memory, and has no effect on the graph.
pub(super) struct Cache {
    /// The state whose actions were last executed, with its highest counters.
    source: Option<(StateId, ProductState, Vec<u16>)>,
    /// The last target, whose parts the next action reuses.
    spare: Option<(StateId, ProductState)>,
    workspace: Workspace,
}

impl Cache {
    pub(super) fn new(program: &Program) -> Cache {
        Cache {
            source: None,
            spare: None,
            workspace: Workspace::new(program),
        }
    }

    /// Reassembles a state. That is fastest if it resembles the last target.
    pub(super) fn get(&mut self, states: &States, graph: &Graph, id: StateId) -> &ProductState {
        let node = states.get_from(self.spare.take(), id, graph);
        &self.spare.insert((id, node)).1
    }

    /// Executes an action, and stores the targets. `grow` is called for each of them.
    pub(super) fn build(
        &mut self,
        context: Context<'_>,
        (states, graph): (&mut States, &mut Graph),
        from: StateId,
        action: &Action,
        mut grow: impl FnMut(),
    ) -> Built {
        self.workspace.copy = Some(states.get_from(self.spare.take(), from, graph).state);
        let (source, highest) = match self.source.take() {
            Some((at, node, highest)) if at == from => (node, highest),
            other => {
                let mut node = states.get_from(other.map(|it| (it.0, it.1)), from, graph);
                let highest = context.product.highest_in_place(&mut node);
                (node, highest)
            }
        };
        let mut built = Built::default();
        let workspace = &mut self.workspace;
        for outcome in outcomes(context, workspace, &source, &highest, action, &mut built) {
            crate::cancel::checkpoint();
            let mut node = outcome.target;
            let symmetry = context.symmetry.filter(|_| !node.is_mistake);
            let permutation = symmetry.map(|it| it.normalise(&mut node));
            let timers = &node.state.timers;
            let effect =
                (outcome.label).into_effect(action, permutation.unwrap_or_default(), timers);
            abstract_time(&mut node);
            let to = states.insert(&mut node, Some(from), graph);
            // A search follows faults last, if at all.
            if effect.faults == 0 && graph.actions(to).is_none() {
                graph.set_actions(to, actions(context, &node));
            }
            built.edges.push((to, graph.share_effect(effect)));
            if let Some((_, old)) = self.spare.replace((to, node)) {
                self.workspace.recycle(old.state);
            }
            grow();
        }
        self.source = Some((from, source, highest));
        built
    }
}

/// Removes what a location does not have: the ages of timers, and the rates of clocks.
pub(super) fn abstract_time(node: &mut ProductState) {
    tag_timers(&mut node.state.timers);
    node.state.clocks.all.iter_mut().for_each(|it| it.beat = 0);
}

pub(super) fn actions(context: Context<'_>, node: &ProductState) -> Actions {
    let (program, state) = (context.program(), &node.state);
    let (events, may_wait) = if node.is_mistake {
        (Vec::new(), false)
    } else {
        context.product.untimed_events(node)
    };
    let action = |event: Event| Action {
        guard: state.awaited_timer(program, &event),
        event,
    };
    let all = events.into_iter().map(action).collect();
    let only_wakes_thread = |event: &Event| state.only_wakes_thread(program, event);
    Actions { all, may_wait }.reduced(context.options, &state.timers, only_wakes_thread)
}

/// The outcomes of an action. `highest` has the highest counters of the source.
pub(super) fn outcomes(
    context: Context<'_>,
    workspace: &mut Workspace,
    source: &ProductState,
    highest: &[u16],
    action: &Action,
    built: &mut Built,
) -> Vec<Outcome<ProductState>> {
    let (product, cutoffs) = (context.product, &Cutoffs::default());
    let wakes = source.state.woken_by(context.program(), &action.event);
    let is_postponed = (action.guard).is_some_and(|it| source.state.timers[it].slack > 0);
    let mut outcomes = Vec::with_capacity(1);
    let mut add = |event, then, result: Result<ObservedStep, ModelError>| {
        let step = result.as_ref().ok();
        let label = Label {
            event,
            wakes,
            then,
            code: Label::code(step.map(|it| &it.lines[..])),
            faults: step.map_or(0, |it| it.faults),
            marks: step.map_or(0, |it| it.marks),
        };
        let target = match result {
            Ok(step) => reduced(context, step, built),
            Err(_) => ProductState {
                is_mistake: true,
                ..source.clone()
            },
        };
        outcomes.push(Outcome { target, label });
    };
    for (event, result) in product.outcomes_in(workspace, source, highest, &action.event, cutoffs) {
        match (result, wakes.filter(|_| is_postponed)) {
            (Ok(step), Some(thread))
                if wakeups::has_woken(step.faults, &step.node.state.timers, thread) =>
            {
                for (then, result) in
                    wakeups::continuations(product, workspace, &step, thread, highest, cutoffs)
                {
                    add(event.clone(), Some(then), result);
                }
                workspace.recycle(step.node.state);
            }
            (result, _) => add(event, None, result),
        }
    }
    built.findings.cutoffs = cutoffs.bits();
    outcomes
}

/// The target of a step, after the reductions that the automaton's options ask for.
fn reduced(context: Context<'_>, mut step: ObservedStep, built: &mut Built) -> ProductState {
    context.note(built, &step.lines, &step.branches, step.lagged);
    let (state, program) = (&mut step.node.state, context.program());
    if context.options.is_relaxed {
        state.skip_empty_waits(program);
    }
    if context.options.merges_wakeups {
        built.has_merged |= state.deliver_early_replies(program);
        state.postpone_wakeups(program);
        built.has_merged |= state.timers.iter().any(|it| it.slack > 0);
    }
    step.node
}

/// The target of an edge that the compiled commands may have built.
///
/// # Panics
/// If the interpreter has no such edge, which would be a defect of the compiler.
pub(super) fn follow(context: Context<'_>, source: &ProductState, edge: &Effect) -> ProductState {
    let (workspace, built) = (&mut Workspace::default(), &mut Built::default());
    let (highest, action) = (context.product.highest(source), Action::of(edge));
    let all = outcomes(context, workspace, source, &highest, &action, built);
    let outcome = all.into_iter().find(|it| it.label.is_of(edge));
    let mut node = outcome
        .expect("the interpreter has every compiled edge")
        .target;
    if let Some(symmetry) = context.symmetry {
        symmetry.apply(&edge.permutation, &mut node);
    }
    abstract_time(&mut node);
    node
}
