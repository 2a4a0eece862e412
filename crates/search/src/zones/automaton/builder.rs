//! Runs the interpreter for an automaton: lists the actions of a state, and executes one.

use std::hash::BuildHasher;

use fencepost_language::program::Program;
use fencepost_semantics::coverage::has_noted;
use fencepost_semantics::interpreter::cutoff::Cutoffs;
use fencepost_semantics::interpreter::{Event, ModelError, ObservedStep, ProductState, Workspace};
use foldhash::fast::FixedState;
use smallvec::SmallVec;

use super::store::{Built, StateId};
use super::{Action, Actions, Automaton};
use crate::threads::spin_lock;
use crate::zones::edge::Effect;
use crate::zones::timer_tags::{tag_of, tag_timers};
use crate::zones::wakeups;

/// Saves time and memory, and has no effect on the graph.
pub(super) struct Cache {
    /// The state whose actions were last executed, with its highest counters.
    source: Option<(StateId, ProductState, Vec<u16>)>,
    /// The last target, whose parts the next action reuses.
    pub(super) spare: Option<(StateId, ProductState)>,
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
}

/// Removes what a location does not have: the ages of timers, and the rates of clocks.
pub(super) fn abstract_time(node: &mut ProductState) {
    tag_timers(node);
    node.state.clocks.all.iter_mut().for_each(|it| it.beat = 0);
}

impl Automaton {
    pub(super) fn list_actions(&self, node: &ProductState) -> Actions {
        let (events, may_wait) = match node.is_mistake {
            true => (Vec::new(), false),
            false => self.product.untimed_events(node),
        };
        // Such a timer ends before all other events.
        let mut timers = node.state.timers.iter();
        let is_due = timers.any(|it| it.site.is_half_open() && it.most <= 0);
        let is_early = |it: &&Event| {
            self.options.is_relaxed && !is_due && node.state.only_wakes_thread(self.program(), it)
        };
        if let Some(event) = events.iter().find(is_early).cloned() {
            return Actions {
                all: vec![Action { event, guard: None }],
                may_wait: false,
            };
        }
        let actions = events.into_iter().map(|event| Action {
            guard: node.state.awaited_timer(self.program(), &event),
            event,
        });
        let all = actions.collect();
        Actions { all, may_wait }
    }

    /// Executes an action, which has this number in its state, and stores the targets.
    pub(super) fn build(&mut self, from: StateId, number: usize, action: &Action) -> Built {
        let store = spin_lock(&self.store);
        self.cache.workspace.copy =
            Some(store.states.get_from(self.cache.spare.take(), from).state);
        let (mut source, highest) = match self.cache.source.take() {
            Some((at, node, highest)) if at == from => (node, Some(highest)),
            other => (
                store.states.get_from(other.map(|it| (it.0, it.1)), from),
                None,
            ),
        };
        drop(store);
        let highest = highest.unwrap_or_else(|| self.product.highest_in_place(&mut source));

        let (product, cutoffs) = (&self.product, &Cutoffs::default());
        let wakes = source.state.woken_by(self.program(), &action.event);
        let is_postponed = action
            .guard
            .is_some_and(|it| source.state.timers[it].slack > 0);
        let (workspace, mut outcomes) = (&mut self.cache.workspace, Vec::with_capacity(1));
        for (event, result) in
            product.outcomes_in(workspace, &source, &highest, &action.event, cutoffs)
        {
            match (result, wakes.filter(|_| is_postponed)) {
                (Ok(step), Some(thread)) if wakeups::has_woken(&step, thread) => {
                    let all = wakeups::continuations(
                        product, workspace, &step, thread, &highest, cutoffs,
                    );
                    outcomes.extend(
                        all.into_iter()
                            .map(|(then, result)| (event.clone(), Some(then), result)),
                    );
                    workspace.recycle(step.node.state);
                }
                (result, _) => outcomes.push((event, None, result)),
            }
        }

        let (mut built, mut effects) = (Built::default(), SmallVec::<_, 2>::new());
        built.findings.cutoffs = cutoffs.bits();
        for (event, then, result) in outcomes {
            crate::cancel::checkpoint();
            let code = FixedState::default().hash_one(result.as_ref().ok().map(|it| &it.lines));
            let (mut node, faults, marks) = self.target(&source, result, &mut built);
            let symmetry = self.symmetry.as_ref().filter(|_| !node.is_mistake);
            let permutation = symmetry.map(|it| it.normalise(&mut node));
            let effect = Effect {
                event,
                guard: action.guard,
                wakes,
                then,
                code,
                faults,
                marks,
                permutation: permutation.unwrap_or_default(),
                origins: node.state.timers.iter().map(tag_of).collect(),
            };
            abstract_time(&mut node);
            let mut store = spin_lock(&self.store);
            let to = store.states.insert(&mut node, Some(from));
            let (effect, effect_number) = store.share_effect(effect);
            // A search follows faults last, if at all.
            let needs_actions = faults == 0 && store.actions(to).is_none();
            drop(store);
            if needs_actions {
                let actions = self.list_actions(&node);
                spin_lock(&self.store).set_actions(to, actions);
            }
            if let Some((_, old)) = self.cache.spare.replace((to, node)) {
                self.cache.workspace.recycle(old.state);
            }
            // An action can have very many targets, which become locations only afterwards.
            self.memory.note_growth(self.locations.len());
            built.edges.push((to, effect));
            effects.push(effect_number);
        }
        self.cache.source = Some((from, source, highest));
        if self.keeps_results() {
            spin_lock(&self.store).keep(from, number, &built, &effects);
        }
        built
    }

    /// The state that an outcome leads to, with its faults and marks.
    fn target(
        &self,
        source: &ProductState,
        outcome: Result<ObservedStep, ModelError>,
        built: &mut Built,
    ) -> (ProductState, u32, u32) {
        let findings = &mut built.findings;
        let Ok(mut step) = outcome else {
            let mut error = source.clone();
            error.is_mistake = true;
            return (error, 0, 0);
        };
        // Most edges execute nothing new, and so need no memory for it.
        if self.options.shared_with.is_some()
            || !has_noted(&self.coverage, &step.lines, &step.branches)
        {
            findings.lines.extend(step.lines);
            findings.branches.extend(step.branches);
        }
        findings.inexact_ranks = findings.inexact_ranks.or(step.lagged);
        if self.options.is_relaxed {
            step.node.state.skip_empty_waits(self.program());
        }
        if self.options.merges_wakeups {
            let (state, program) = (&mut step.node.state, &self.product.world.program);
            built.has_merged |= state.deliver_early_replies(program);
            state.postpone_wakeups(program);
            built.has_merged |= state.timers.iter().any(|it| it.slack > 0);
        }
        (step.node, step.faults, step.marks)
    }
}
