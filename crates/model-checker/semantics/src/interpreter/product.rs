//! The synchronous product of the interpreter and the property monitors, as a
//! [`stateright::Model`]. The states that it gives to a search are normalised.
//!
//! A *monitor* follows an execution in order to decide a property. A state of the *product* is a state of the model together
//! with the state of each monitor.
//!
//! - A state of the product is called a `node` here. The monitors keep their state in the numbered *slots* of its `memory`.
//! - *Normalisation* renumbers counters and ids, so that equivalent states are equal and the state space is finite.
//! - A liveness property is violated by a cycle of states that meets an *acceptance condition*. Such a condition refers to *marks*,
//!   which are bits that say what happened in a transition, and to *facts*, which are bits that say what is true in a state.
//! - A *user property* is stated in the model file. A program is specialised for at most one of them, the *selected* property.
//!   A *response* property says that a condition must eventually follow its *trigger*.
//! - A *cutoff* records that the search does not cover every execution exactly.

use std::sync::Arc;

use fencepost_language::program::pauses::is_client_paused;
use fencepost_language::program::{ClassId, ClientId, CodeId, Pc, Program, ThreadId};

use super::counter::note_maximum;
use super::cutoff::Cutoffs;
use super::execute::Workspace;
use super::signal::Signal;
use super::timed::timer::Timer;
use super::user_monitor::UserMonitor;
use super::{Event, Interpreter, ModelError, Observation, State, Watch};
use crate::fairness::{IDLE_HANDLERS_BIT, idle_handlers_fact};
use crate::next_state::{AcceptanceCondition, SlotType};
use crate::property::{CheckId, CheckSet, Monitors, Property, marks, response_conditions};

/// An interpreter composed with the monitors of some properties.
#[derive(Clone, Debug)]
pub struct Product {
    /// The interpreter.
    pub world: Interpreter,
    /// The properties to check.
    pub asked: CheckSet,
    monitors: Arc<Monitors>,
    /// The type of each slot of the built-in monitors, which tells normalisation how to renumber it.
    meanings: Arc<Vec<SlotType>>,
    /// The cutoffs that have occurred so far. Clones of the product share them.
    pub cutoffs: Arc<Cutoffs>,
}

/// A state of the product.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ProductState {
    /// The interpreter's state.
    pub state: State,
    /// The slots of the built-in monitors, then those of the selected user property.
    pub memory: Vec<u16>,
    /// The properties that the last transition violated.
    pub violated: CheckSet,
    /// Whether the last transition was a model error. Such a state has no successors.
    pub is_mistake: bool,
}

/// A transition of the product, with its cost, marks and coverage.
#[derive(Clone, Debug)]
pub struct ObservedStep {
    /// The successor state.
    pub node: ProductState,
    /// The number of faults that the transition costs.
    pub faults: u32,
    /// The transition's liveness marks (see [`crate::property::marks`]).
    pub marks: u32,
    /// A counter class in which a counter below the maximum was raised, which makes rank
    /// normalisation unsound for it.
    pub lagged: Option<ClassId>,
    /// The executed instructions, in order.
    pub lines: Vec<(CodeId, Pc)>,
    /// The result of each branch condition.
    pub branches: Vec<(CodeId, Pc, bool)>,
}

impl Product {
    /// The product for a program and a set of properties.
    #[must_use]
    pub fn new(program: &Arc<Program>, asked: CheckSet) -> Product {
        let monitors = Monitors::new(program, asked);
        let meanings = monitors.slots().iter().map(|slot| slot.meaning).collect();
        Product {
            world: Interpreter::new(program),
            asked,
            monitors: Arc::new(monitors),
            meanings: Arc::new(meanings),
            cutoffs: Arc::default(),
        }
    }

    /// The monitors.
    #[must_use]
    pub fn monitors(&self) -> &Monitors {
        &self.monitors
    }

    /// Begins to follow an event. `before` has the timers of its source, and `timers` has the timers of its target.
    pub fn watch<'a>(
        &'a self,
        memory: &'a mut [u16],
        before: &[Timer],
        timers: &'a mut Vec<Timer>,
    ) -> Watch<'a> {
        let timing = self.world.program.timing.as_ref();
        Watch::begin(
            &self.monitors,
            &self.cutoffs,
            timing,
            memory,
            before,
            timers,
        )
    }

    /// The initial state.
    #[must_use]
    pub fn initial(&self) -> ProductState {
        let mut node = ProductState {
            state: self.world.initial(),
            memory: self.monitors.initial(),
            violated: CheckSet::EMPTY,
            is_mistake: false,
        };
        if let Some(monitor) = UserMonitor::of(&self.world.program) {
            let mut memory = vec![0; monitor.slots()];
            // The first transition reports an undefined condition.
            if monitor.examine(&node.state, &mut memory) == Ok(true) {
                node.violated = self.user_violation();
            }
            node.state
                .track_deadlines(&self.world.program, &vec![0; memory.len()], &memory);
            node.memory.extend(memory);
        }
        self.rename(&mut node);
        node
    }

    pub(super) fn user_memory<'a>(&self, node: &'a ProductState) -> &'a [u16] {
        &node.memory[self.meanings.len()..]
    }

    fn user_violation(&self) -> CheckSet {
        self.asked.filter(CheckId::is_user)
    }

    fn response_loops(&self) -> Vec<AcceptanceCondition> {
        response_conditions(&self.world.program, self.asked, self.monitors.facts_used())
    }

    /// The coverage entry of the selected property's trigger, if that holds in a state.
    fn triggered(&self, node: &ProductState) -> Result<Option<(CodeId, Pc)>, ModelError> {
        let Some(monitor) = UserMonitor::of(&self.world.program) else {
            return Ok(None);
        };
        // Each instance of the property gives a pair of the value of its trigger and the value of its condition.
        let holds = monitor
            .evaluate(&node.state, self.user_memory(node))?
            .iter()
            .any(|it| it.0);
        Ok(monitor
            .property
            .trigger
            .as_ref()
            .filter(|_| holds)
            .map(|it| (it.code, 0)))
    }

    /// The enabled events, in a fixed order.
    #[must_use]
    pub fn events(&self, node: &ProductState) -> Vec<Event> {
        if node.is_mistake {
            return Vec::new();
        }
        self.world
            .guarded_events(&node.state, &self.highest(node), &self.cutoffs)
            .0
    }

    /// The normalised successor.
    ///
    /// # Errors
    /// On a run-time error in the model.
    pub fn step(&self, node: &ProductState, event: &Event) -> Result<ProductState, ModelError> {
        Ok(self.told(node, event)?.node)
    }

    /// Computes the normalised successor like [`Product::step`], and also returns its faults, marks and coverage.
    pub fn told(&self, node: &ProductState, event: &Event) -> Result<ObservedStep, ModelError> {
        let triggered = self.triggered(node)?;
        let mut observed = self.monitored_step(node, event, &mut Vec::new())?;
        observed.lines.extend(triggered);
        self.rename(&mut observed.node);
        Ok(observed)
    }

    /// The successor with real counters and ids, for traces. Appends the observations to `seen`.
    ///
    /// # Errors
    /// On a run-time error in the model.
    pub fn step_for_people(
        &self,
        node: &ProductState,
        event: &Event,
        seen: &mut Vec<Observation>,
    ) -> Result<ObservedStep, ModelError> {
        self.triggered(node)?;
        let mut observed = self.monitored_step(node, event, seen)?;
        let ProductState { state, memory, .. } = &mut observed.node;
        state.clear_dead_references(&self.world.program, memory, &self.meanings);
        self.monitors.sort(memory);
        Ok(observed)
    }

    /// The signals of an event, each with the number of observations before it.
    ///
    /// # Errors
    /// On a run-time error in the model.
    pub fn signals(
        &self,
        node: &ProductState,
        event: &Event,
    ) -> Result<Vec<(usize, Signal)>, ModelError> {
        let highest = self.highest(node);
        let (_, signals) =
            self.world
                .execute(&node.state, event, &highest, &mut 0, &mut Vec::new())?;
        Ok(signals)
    }

    /// Whether an event is a step that ends at a label that takes no time, so that its thread can continue at once.
    #[must_use]
    pub fn continues(&self, node: &ProductState, event: &Event) -> bool {
        let signals = self.signals(node, event).unwrap_or_default();
        signals
            .iter()
            .any(|it| matches!(it.1, Signal::Continues(_)))
    }

    /// The successor before normalisation.
    fn monitored_step(
        &self,
        node: &ProductState,
        event: &Event,
        seen: &mut Vec<Observation>,
    ) -> Result<ObservedStep, ModelError> {
        let before = seen.len();
        let executed = self
            .world
            .execute(&node.state, event, &self.highest(node), &mut 0, seen)?;
        self.monitor(node, event, executed, seen, before)
    }

    /// Computes [`Product::told`] for an event with each combination of its choices, and records the cutoffs that occur.
    /// `highest` is the result of [`Product::highest`] for the node.
    pub fn outcomes(
        &self,
        node: &ProductState,
        highest: &[u16],
        event: &Event,
        cutoffs: &Cutoffs,
    ) -> Vec<(Event, Result<ObservedStep, ModelError>)> {
        self.outcomes_in(&mut Workspace::default(), node, highest, event, cutoffs)
    }

    /// [`Product::outcomes`], for a caller that executes many events.
    pub fn outcomes_in(
        &self,
        workspace: &mut Workspace,
        node: &ProductState,
        highest: &[u16],
        event: &Event,
        cutoffs: &Cutoffs,
    ) -> Vec<(Event, Result<ObservedStep, ModelError>)> {
        let mut outcomes = Vec::with_capacity(1);
        self.world.each_outcome(
            &node.state,
            event,
            highest,
            cutoffs,
            workspace,
            &mut |event, executed, seen| {
                let observed = executed.and_then(|executed| {
                    let mut observed = self.monitor(node, &event, executed, seen, 0)?;
                    observed.lines.extend(self.triggered(node)?);
                    observed.lines.extend(self.triggered(&observed.node)?);
                    self.rename(&mut observed.node);
                    Ok(observed)
                });
                outcomes.push((event, observed));
            },
        );
        outcomes
    }

    /// Runs the monitors on an executed event, whose observations start at `before`.
    fn monitor(
        &self,
        node: &ProductState,
        event: &Event,
        (mut successor, signals): super::execute::Executed,
        seen: &[Observation],
        before: usize,
    ) -> Result<ObservedStep, ModelError> {
        crate::property::check_size(&self.monitors).map_err(|message| ModelError {
            message,
            at: None,
            way_out: None,
        })?;
        let mut memory = node.memory.clone();
        let timers = &mut successor.state.timers;
        let mut watch = self.watch(&mut memory, &node.state.timers, timers);
        // Each signal comes with the number of observations before it, and the signals are sorted by that number.
        let mut next = signals.iter().peekable();
        for at in before..=seen.len() {
            let mut is_new = false;
            while let Some((_, signal)) = next.next_if(|it| it.0 == at) {
                is_new |= matches!(signal, Signal::NewGrant);
                watch.signal(signal);
            }
            if let Some(observation) = seen.get(at) {
                watch.observe(observation, is_new);
            }
        }
        let (mut marks, mut violated) = (watch.marks, watch.violated);
        let mut fails = signals
            .iter()
            .any(|it| matches!(it.1, Signal::AssertionFailed(..)));
        if let Some(monitor) = UserMonitor::of(&self.world.program) {
            let memory = &mut memory[self.meanings.len()..];
            monitor.record(memory, &seen[before..], &signals);
            fails = match event {
                // A tick cannot fail, so the next transition reports an undefined condition.
                Event::Tick => {
                    monitor.tick(memory) | (monitor.examine(&successor.state, memory) == Ok(true))
                }
                _ => monitor.examine(&successor.state, memory)?,
            };
            fails |= node.state.misses_deadline(event);
            successor
                .state
                .track_deadlines(&self.world.program, self.user_memory(node), memory);
        }
        if fails {
            violated = violated.union(self.user_violation());
        }
        if let Event::Act { thread, .. } = event {
            marks |= self
                .slow()
                .find(|slow| slow.0 == *thread)
                .map_or(0, |slow| slow.1);
        }
        Ok(ObservedStep {
            node: ProductState {
                state: successor.state,
                memory,
                violated,
                is_mistake: false,
            },
            faults: successor.faults,
            marks,
            lagged: successor.lagged,
            lines: successor.taken.lines,
            branches: successor.taken.branches,
        })
    }

    /// The liveness facts of a state: the monitors' own, and which `pace = "any"` threads are idle.
    #[must_use]
    pub fn facts(&self, node: &ProductState) -> u64 {
        let is_running = |client| self.is_running(node, client);
        let program = &self.world.program;
        let activity = |thread| node.state.activity(program, thread);
        let facts = self
            .monitors
            .facts_with(&node.memory, &is_running, &activity);
        let loops = program
            .properties
            .selected
            .is_some()
            .then(|| self.response_loops());
        // Each instance of a response property has one condition and one slot. The slot is not 0 while the response is pending.
        let responses = loops.into_iter().flatten().zip(self.user_memory(node));
        let facts = responses
            .filter(|it| *it.1 != 0)
            .fold(facts, |facts, it| facts | it.0.with);
        let idle = self
            .slow()
            .filter(|(thread, _, _)| node.state.has_nothing_to_do(program, *thread));
        let handled =
            idle_handlers_fact(program).filter(|_| !super::has_ready_handler(program, &node.state));
        idle.fold(facts | handled.unwrap_or(0), |facts, (_, _, fact)| {
            facts | fact
        })
    }

    /// The acceptance conditions, with weak fairness for `pace = "any"` threads: a cycle counts only if each such thread takes a step
    /// in it, or has nothing to do at some point.
    #[must_use]
    pub fn acceptance(&self) -> Vec<AcceptanceCondition> {
        let mut loops = self.monitors.acceptance();
        loops.extend(self.response_loops());
        for endless in &mut loops {
            let fair = self.slow().map(|(_, mark, fact)| (mark, fact));
            endless.fair.extend(fair);
            let handlers = idle_handlers_fact(&self.world.program);
            endless.fair.extend(handlers.map(|fact| (0, fact)));
        }
        loops
    }

    /// The threads with `pace = "any"`, which may be arbitrarily slow. Each comes with the mark that says that it has taken a step,
    /// and the fact that says that it is idle. Threads for which no bits are left are omitted.
    fn slow(&self) -> impl Iterator<Item = (ThreadId, u32, u64)> + '_ {
        let program = &self.world.program;
        let is_slow = |thread: &ThreadId| {
            let client = program.threads[*thread].client;
            let kind = program.clients[client].kind;
            program.kinds[usize::from(kind)].any_pace
        };
        let threads = program.threads.keys().filter(is_slow);
        let marked = threads.filter_map(|thread| Some((thread, marks::acted(thread)?)));
        // Most programs have no such thread, and so never need this.
        let first =
            std::iter::once_with(|| self.monitors.facts_used() + self.response_loops().len());
        let facts = first
            .flat_map(|it| it..IDLE_HANDLERS_BIT)
            .map(|bit| 1_u64 << bit);
        marked
            .zip(facts)
            .map(|((thread, mark), fact)| (thread, mark, fact))
    }

    /// Whether neither the client, nor its node, nor all of its threads are paused.
    fn is_running(&self, node: &ProductState, client: ClientId) -> bool {
        let is_paused = |target| node.state.paused.iter().any(|it| it.of == target);
        !is_client_paused(&self.world.program, client, is_paused)
    }

    /// The highest number of each class and key, monitors included.
    pub fn highest(&self, node: &ProductState) -> Vec<u16> {
        self.with_remembered(node.state.highest(&self.world.program), &node.memory)
    }

    /// As [`Product::highest`], but faster. The node stays as it is.
    pub fn highest_in_place(&self, node: &mut ProductState) -> Vec<u16> {
        let highest = node.state.highest_in_place(&self.world.program);
        self.with_remembered(highest, &node.memory)
    }

    fn with_remembered(&self, mut highest: Vec<u16>, memory: &[u16]) -> Vec<u16> {
        for (slot, meaning) in memory.iter().zip(self.meanings.iter()) {
            if let SlotType::Rank(class, offset) = meaning {
                let number = (slot + 1).saturating_sub(*offset);
                note_maximum(&self.world.program, &mut highest, *class, number);
            }
        }
        highest
    }

    fn rename(&self, node: &mut ProductState) {
        node.state
            .rename(&self.world.program, &mut node.memory, &self.meanings);
        self.monitors.sort(&mut node.memory);
    }
}

impl stateright::Model for Product {
    type State = ProductState;
    type Action = Event;

    fn init_states(&self) -> Vec<ProductState> {
        vec![self.initial()]
    }

    fn actions(&self, node: &ProductState, actions: &mut Vec<Event>) {
        actions.extend(self.events(node));
    }

    fn next_state(&self, node: &ProductState, event: Event) -> Option<ProductState> {
        match self.step(node, &event) {
            Ok(next) => Some(next),
            Err(_) => Some(ProductState {
                is_mistake: true,
                ..node.clone()
            }),
        }
    }

    fn properties(&self) -> Vec<stateright::Property<Product>> {
        self.asked.built_in().filter_map(as_invariant).collect()
    }
}

/// The property as an invariant over states. The result is `None` for a property of infinite executions.
fn as_invariant(property: Property) -> Option<stateright::Property<Product>> {
    macro_rules! never {
        ($property:ident) => {
            |_, node| !node.violated.contains(Property::$property)
        };
    }
    let holds: fn(&Product, &ProductState) -> bool = match property {
        Property::GrantOverlap => never!(GrantOverlap),
        Property::DoubleGrant => never!(DoubleGrant),
        Property::TokenOrder => never!(TokenOrder),
        Property::ForeignRelease => never!(ForeignRelease),
        Property::BeliefOverlap => never!(BeliefOverlap),
        Property::StaleOverwrite => never!(StaleOverwrite),
        Property::LostUpdate => never!(LostUpdate),
        Property::StaleRead => never!(StaleRead),
        Property::DuplicateEffect => never!(DuplicateEffect),
        Property::StaleDecision => never!(StaleDecision),
        Property::FalseRejection => never!(FalseRejection),
        Property::UnlockedWrite => never!(UnlockedWrite),
        Property::BeliefWithoutEnd | Property::StuckLock | Property::WorkDone => return None,
    };
    Some(stateright::Property::always(property.name(), holds))
}
