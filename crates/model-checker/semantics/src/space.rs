//! The state-space interface of the sequential search, with adapters for the interpreter
//! ([`Product`]) and for any [`NextState`] model.
//!
//! A *product* is a program together with the monitors that detect violations. Searches store counters by their *rank*, their
//! position in the order of the values of their class, which is not exact for every model. For liveness, *facts* are bits that
//! describe a state and *marks* are bits that describe a transition. An *acceptance condition* says which of them make a cycle a
//! violation. A *trap* is a set of states in which time cannot pass, and which only a fault can leave.

use std::hash::Hash;
use std::sync::Arc;

use fencepost_language::program::{ClassId, ThreadId};

use super::next_state::{AcceptanceCondition, NextState, TransitionLabel};
use super::trap::{self, Traps};
use super::{cancel, naive};
use crate::interpreter::{Event, Product, ProductState, may_stop_time};
use crate::property::{CheckSet, marks};

/// A label and a successor, or a model error.
pub type Transition<S> = Result<(TransitionLabel, S), String>;

/// States and transitions.
pub trait StateSpace {
    /// A state.
    type State: Clone + Eq + Hash;

    /// The initial state.
    fn initial(&self) -> Self::State;
    /// The transitions out of a state, in their order. The position of a transition is its *choice*.
    fn transitions(&self, state: &Self::State) -> Vec<Transition<Self::State>>;
    /// The properties that the last transition into a state has violated.
    fn violated(&self, state: &Self::State) -> CheckSet;
    /// The liveness facts of a state, one bit each.
    fn facts(&self, state: &Self::State) -> u64;
    /// The acceptance conditions of the liveness properties.
    fn acceptance(&self) -> Vec<AcceptanceCondition>;
    /// A counter class for which rank normalisation proved unsound, which invalidates the search.
    fn lagged(&self) -> Option<ClassId>;
    /// The model error, if a state with these transitions lies on a cycle in which time can never pass.
    fn stops_time(&self, _: &Self::State, _: &[Transition<Self::State>]) -> Option<String> {
        None
    }
}

/// The interpreter as a state space, with coverage recording.
#[derive(Debug)]
pub struct InterpretedSpace {
    /// The product to explore.
    pub checked: Product,
    /// The first counter class whose ranks were inexact.
    inexact_class: std::sync::OnceLock<ClassId>,
    taken: Arc<crate::coverage::CoverageRecorder>,
    /// `None` if the program cannot stop time.
    traps: Option<Traps<ProductState>>,
}

impl InterpretedSpace {
    /// Wraps a product.
    #[must_use]
    pub fn new(checked: Product) -> InterpretedSpace {
        let taken = Arc::new(crate::coverage::CoverageRecorder::of(
            &checked.world.program,
        ));
        InterpretedSpace {
            traps: may_stop_time(&checked.world.program).then(Traps::default),
            checked,
            inexact_class: std::sync::OnceLock::new(),
            taken,
        }
    }

    /// The coverage so far.
    #[must_use]
    pub fn taken(&self) -> &crate::coverage::CoverageRecorder {
        &self.taken
    }

    fn transition(&self, node: &ProductState, event: &Event) -> Transition<ProductState> {
        let step = self
            .checked
            .told(node, event)
            .map_err(|error| error.to_string())?;
        if let Some(class) = step.lagged {
            let _ = self.inexact_class.set(class); // The first one counts.
        }
        self.taken.note(event, &step.lines, &step.branches);
        let faults = u8::try_from(step.faults).unwrap_or(u8::MAX);
        Ok((
            TransitionLabel {
                faults,
                marks: step.marks,
            },
            step.node,
        ))
    }
}

impl StateSpace for InterpretedSpace {
    type State = ProductState;

    fn initial(&self) -> ProductState {
        self.checked.initial()
    }

    fn transitions(&self, node: &ProductState) -> Vec<Transition<ProductState>> {
        let mut transitions = Vec::new();
        for event in self.checked.events(node) {
            cancel::checkpoint_growing(transitions.len(), size_of::<Transition<ProductState>>());
            transitions.push(self.transition(node, &event));
        }
        transitions
    }

    fn violated(&self, node: &ProductState) -> CheckSet {
        node.violated
    }

    fn facts(&self, node: &ProductState) -> u64 {
        self.checked.facts(node)
    }

    fn acceptance(&self) -> Vec<AcceptanceCondition> {
        self.checked.acceptance()
    }

    fn lagged(&self) -> Option<ClassId> {
        self.inexact_class.get().copied()
    }

    fn stops_time(
        &self,
        node: &ProductState,
        transitions: &[Transition<ProductState>],
    ) -> Option<String> {
        let traps = self.traps.as_ref().filter(|_| self.lagged().is_none())?;
        // Most states have a tick or a thread step, and need no search.
        let progress = (0..marks::THREADS)
            .map(ThreadId)
            .filter_map(marks::acted)
            .fold(marks::TICK, |all, it| all | it);
        let has_progress = transitions
            .iter()
            .flatten()
            .any(|(kind, _)| kind.marks & progress != 0);
        if has_progress || !self.checked.is_trapped(node, traps) {
            return None;
        }
        let stopped = self.checked.stopped_time(node);
        Some(stopped.map_or(trap::MESSAGE.into(), |it| it.error.message))
    }
}

/// A [`NextState`] model as a state space.
#[derive(Clone, Copy, Debug)]
pub struct SlotSpace<'a> {
    /// The model.
    pub rules: &'a dyn NextState,
}

impl StateSpace for SlotSpace<'_> {
    type State = Vec<u16>;

    fn initial(&self) -> Vec<u16> {
        let mut initial = self.rules.initial();
        naive::rename(self.rules, &mut initial);
        self.rules.derive(&mut initial);
        initial
    }

    fn transitions(&self, state: &Vec<u16>) -> Vec<Transition<Vec<u16>>> {
        naive::each_transition(self.rules, state)
    }

    fn violated(&self, state: &Vec<u16>) -> CheckSet {
        let bits = self
            .rules
            .violated()
            .map_or(0, |slot| state[usize::from(slot)]);
        let checks = self.rules.checks();
        let set = checks
            .safety
            .iter()
            .enumerate()
            .filter(|it| bits >> it.0 & 1 == 1);
        set.map(|it| *it.1).collect()
    }

    fn facts(&self, state: &Vec<u16>) -> u64 {
        self.rules.facts(state)
    }

    fn acceptance(&self) -> Vec<AcceptanceCondition> {
        self.rules.checks().acceptance.clone()
    }

    fn lagged(&self) -> Option<ClassId> {
        None // Reported through `NextState::failed_assumptions`.
    }

    fn stops_time(&self, state: &Vec<u16>, _: &[Transition<Vec<u16>>]) -> Option<String> {
        let model = self.rules;
        let conditions = model.recurring_urgencies();
        let trap = Traps::default().find(state, |state| {
            if !conditions.iter().any(|it| model.is_urgent(*it, state)) || model.is_cut(state) {
                return None;
            }
            let all = naive::transitions(model, state).ok()?.into_iter();
            Some(all.filter(|it| it.0.faults == 0).map(|it| it.1).collect())
        });
        (trap.is_some() && model.failed_assumptions() == 0).then(|| trap::MESSAGE.into())
    }
}
