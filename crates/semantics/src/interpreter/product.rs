//! The world together with the monitors that watch it, as a [`stateright::Model`].

use std::sync::Arc;

use fencepost_language::program::{ClassId, ClientId, CodeId, PauseTarget, Pc, Program, ThreadId};

use super::cutoff::{Cutoff, Cutoffs};
use super::signal::Signal;
use super::{Event, Interpreter, ModelError, Observation, State};
use crate::next_state::{IDS_PER_POOL, SlotType};
use crate::property::{Monitors, Property, PropertySet, marks};

/// A world and the properties asked of it.
#[derive(Clone, Debug)]
pub struct Product {
    /// The world.
    pub world: Interpreter,
    /// The properties asked of it.
    pub asked: PropertySet,
    monitors: Arc<Monitors>,
    meanings: Arc<Vec<SlotType>>,
    /// The guards that have tripped so far. Clones share them.
    pub cutoffs: Arc<Cutoffs>,
}

/// One state of the searched space: of the world, and of the monitors that watch it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ProductState {
    /// The state of the world.
    pub state: State,
    /// What the monitors remember.
    pub memory: Vec<u16>,
    /// The properties that the last transition violated.
    pub violated: PropertySet,
    /// Whether the last transition was a mistake of the model: nothing follows it.
    pub is_mistake: bool,
}

/// A step as it is told.
#[derive(Clone, Debug)]
pub struct ObservedStep {
    /// The node after it.
    pub node: ProductState,
    /// How many faults it costs.
    pub faults: u32,
    /// What happens in it as far as infinite executions are concerned (see [`crate::property::marks`]).
    pub marks: u32,
    /// A class of counters whose numbers cannot be renamed to ranks.
    pub lagged: Option<ClassId>,
    /// The lines that were executed, in order.
    pub lines: Vec<(CodeId, Pc)>,
    /// Which way branches went.
    pub branches: Vec<(CodeId, Pc, bool)>,
}

impl Product {
    /// Asks these properties of this program.
    #[must_use]
    pub fn new(program: &Arc<Program>, asked: PropertySet) -> Product {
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

    /// The same world, in which nothing is forgotten.
    #[must_use]
    pub fn keeping_everything(mut self) -> Product {
        self.world.keeps_everything = true;
        self
    }

    /// The monitors.
    #[must_use]
    pub fn monitors(&self) -> &Monitors {
        &self.monitors
    }

    /// The state before anything has happened.
    #[must_use]
    pub fn initial(&self) -> ProductState {
        let mut node = ProductState {
            state: self.world.initial(),
            memory: self.monitors.initial(),
            violated: PropertySet::EMPTY,
            is_mistake: false,
        };
        self.rename(&mut node);
        node
    }

    /// Everything that can happen in this node, always in the same order.
    #[must_use]
    pub fn events(&self, node: &ProductState) -> Vec<Event> {
        if node.is_mistake {
            return Vec::new();
        }
        self.world
            .guarded_events(&node.state, &self.highest(node), &self.cutoffs)
            .0
    }

    /// The node after the event, counters and ids renamed.
    ///
    /// # Errors
    /// If the model makes a mistake.
    pub fn step(&self, node: &ProductState, event: &Event) -> Result<ProductState, ModelError> {
        Ok(self.told(node, event)?.node)
    }

    /// As [`Product::step`], with everything there is to tell.
    ///
    /// # Errors
    /// If the model makes a mistake.
    pub fn told(&self, node: &ProductState, event: &Event) -> Result<ObservedStep, ModelError> {
        let mut told = self.judged(node, event, &mut Vec::new())?;
        self.rename(&mut told.node);
        Ok(told)
    }

    /// The node after the event with its real numbers, as a person wants to see them. What was seen is
    /// added to `seen`.
    ///
    /// # Errors
    /// If the model makes a mistake.
    pub fn step_for_people(
        &self,
        node: &ProductState,
        event: &Event,
        seen: &mut Vec<Observation>,
    ) -> Result<ObservedStep, ModelError> {
        let mut told = self.judged(node, event, seen)?;
        let ProductState { state, memory, .. } = &mut told.node;
        state.forget_unknown(&self.world.program, memory, &self.meanings);
        self.monitors.sort(memory);
        Ok(told)
    }

    /// The node after the event, nothing renamed and nothing forgotten.
    fn judged(
        &self,
        node: &ProductState,
        event: &Event,
        seen: &mut Vec<Observation>,
    ) -> Result<ObservedStep, ModelError> {
        let before = seen.len();
        let (stepped, signals) =
            self.world
                .execute(&node.state, event, &self.highest(node), &mut 0, seen)?;
        let mut memory = node.memory.clone();
        let mut violated = PropertySet::EMPTY;
        let mut marks = 0;
        for at in before..=seen.len() {
            let mut is_new = false;
            for (_, signal) in signals.iter().filter(|(before, _)| *before == at) {
                is_new |= *signal == Signal::NewGrant;
                if matches!(
                    signal,
                    Signal::Job(super::Value::Id {
                        number: IDS_PER_POOL..,
                        ..
                    })
                ) {
                    self.cutoffs.note(Cutoff::Jobs);
                }
                self.monitors.signal(&mut memory, signal);
            }
            let Some(observation) = seen.get(at) else {
                break;
            };
            let judged = self.monitors.observe_with(&mut memory, observation, is_new);
            violated = violated.union(judged.violated);
            marks |= judged.marks;
            if judged.is_full {
                self.cutoffs.note(Cutoff::Jobs);
            }
        }
        if let Event::Act { thread, .. } = event {
            marks |= self
                .slow()
                .find(|slow| slow.0 == *thread)
                .map_or(0, |slow| slow.1);
        }
        Ok(ObservedStep {
            node: ProductState {
                state: stepped.state,
                memory,
                violated,
                is_mistake: false,
            },
            faults: stepped.faults,
            marks,
            lagged: stepped.lagged,
            lines: stepped.taken.lines,
            branches: stepped.taken.branches,
        })
    }

    /// Facts of a node, as far as infinite executions are concerned: those of the monitors, and which slow
    /// threads have nothing to do.
    #[must_use]
    pub fn facts(&self, node: &ProductState) -> u64 {
        let is_running = |client| self.is_running(node, client);
        let program = &self.world.program;
        let activity = |thread| node.state.activity(program, thread);
        let facts = self
            .monitors
            .facts_with(&node.memory, &is_running, &activity);
        let idle = self
            .slow()
            .filter(|(thread, _, _)| node.state.has_nothing_to_do(program, *thread));
        idle.fold(facts, |facts, (_, _, fact)| facts | fact)
    }

    /// The infinite executions that are looked for. Threads that are slow for free go on, or have nothing
    /// to do.
    #[must_use]
    pub fn loops(&self) -> Vec<crate::next_state::AcceptanceCondition> {
        let mut loops = self.monitors.loops();
        for endless in &mut loops {
            let fair = self.slow().map(|(_, mark, fact)| (mark, fact));
            endless.fair.extend(fair);
        }
        loops
    }

    /// The threads that are slow for free, with the mark that they have acted and the fact that they have
    /// nothing to do; as many as there are marks and facts for.
    fn slow(&self) -> impl Iterator<Item = (ThreadId, u32, u64)> + '_ {
        let program = &self.world.program;
        let is_slow = |thread: &ThreadId| {
            let client = program.threads[usize::from(*thread)].client;
            let kind = program.clients[usize::from(client)].kind;
            program.kinds[usize::from(kind)].any_pace
        };
        let threads = (0..).take(program.threads.len()).filter(is_slow);
        let marked = threads.filter_map(|thread| Some((thread, marks::acted(thread)?)));
        let facts = (self.monitors.facts_used()..64).map(|bit| 1_u64 << bit);
        marked
            .zip(facts)
            .map(|((thread, mark), fact)| (thread, mark, fact))
    }

    /// Whether neither the client's node nor all of its threads are paused.
    fn is_running(&self, node: &ProductState, client: ClientId) -> bool {
        let it = &self.world.program.clients[usize::from(client)];
        let paused = |of: PauseTarget| node.state.paused.iter().any(|paused| paused.of == of);
        let mut threads = it.threads.clone();
        let all = !threads.is_empty() && threads.all(|thread| paused(PauseTarget::Thread(thread)));
        !paused(PauseTarget::Node(it.node)) && !all
    }

    /// The highest number of each class, monitors included.
    pub(super) fn highest(&self, node: &ProductState) -> Vec<u16> {
        let mut highest = node.state.highest(&self.world.program);
        for (slot, meaning) in node.memory.iter().zip(self.meanings.iter()) {
            if let SlotType::Rank(class, offset) = meaning {
                let most = &mut highest[usize::from(*class)];
                *most = (*most).max((slot + 1).saturating_sub(*offset));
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
        self.asked.iter().filter_map(as_invariant).collect()
    }
}

/// The property as an invariant over nodes. Properties of infinite executions are none.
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
        Property::FalseRejection => never!(FalseRejection),
        Property::UnlockedWrite => never!(UnlockedWrite),
        Property::BeliefWithoutEnd | Property::StuckLock | Property::WorkDone => return None,
    };
    Some(stateright::Property::always(property.name(), holds))
}
