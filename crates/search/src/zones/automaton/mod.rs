//! The timed automaton of a program and its monitors, built on demand by the interpreter.
//!
//! A location is a state without the ages of its timers and the rates of its clocks. Its timers are its clocks.
//! With symmetry reduction, each edge renames its target into a standard order.

mod builder;
mod helpers;
mod sharing;
mod states;
mod store;

use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::{BTreeSet, HashMap};
use std::ops::Range;
use std::rc::Rc;
use std::sync::{Arc, Mutex};

use fencepost_language::program::{ClassId, ClientId, Pc, Program, ThreadId};
use fencepost_semantics::coverage::CoverageRecorder;
use fencepost_semantics::interpreter::timed::{Interchangeable, Symmetry, Timer};
use fencepost_semantics::interpreter::{Event, Observation, Product, ProductState};
use fencepost_semantics::property::CheckSet;
use foldhash::fast::FixedState;

use self::builder::{Cache, abstract_time};
use self::helpers::Role;
use self::states::{Table, narrow};
use self::store::{Built, Findings, StateId, Store};
use super::acceleration::{LoopCache, LoopHistory};
use super::dbm::Window;
use super::edge::{Edge, EdgeId, Effect, LocationId, Repetition};
use super::memory_guard::{self, MemoryGuard};
use super::rates::Rates;
use super::windows::Windows;
use crate::threads::spin_lock;
use crate::turn::Continuation;

pub(super) const INITIAL: LocationId = 0;

pub(super) struct Automaton {
    pub(super) product: Product,
    pub(super) symmetry: Option<Symmetry>,
    pub(super) options: Options,

    // The graph so far.
    store: Arc<Mutex<Store>>,
    /// The state of each location.
    state_ids: Table<u32>,
    locations: Vec<Location>,
    pub(super) windows: Windows,
    pub(super) edges: Vec<Edge>,
    /// What the edges stand for that repeat a round of busy loops. No action has such an edge.
    pub(super) repetitions: HashMap<EdgeId, Repetition>,
    /// What the execution of a location's action has shown, if anything is new. It counts only once a search takes the
    /// action, because its timing may be impossible.
    pending: HashMap<(LocationId, usize), Findings, FixedState>,

    // What its construction has shown.
    pub(super) coverage: Arc<CoverageRecorder>,
    pub(super) loop_history: LoopHistory,
    /// A counter class whose rank abstraction is inexact.
    pub(super) inexact_ranks: Option<ClassId>,
    /// Whether [`Options::merges_wakeups`] has changed any edge.
    has_merged: bool,

    /// The comparisons of zones in all refinements of its components.
    pub(super) refinement_cost: u64,
    role: Role,
    cache: Cache,
    memory: MemoryGuard,
}

/// Independent departures from the plain automaton. The first two change the graph, so they are set before any
/// search. The shrinker sets the next two for one path at a time.
#[derive(Clone, Default)]
pub(super) struct Options {
    /// Whether a thread takes a step or is paused on the same edge that wakes it up, and a reply that decides nothing
    /// arrives on the edge that sends it.
    pub(super) merges_wakeups: bool,
    /// Whether this is the automaton of a relaxation. It skips empty waits, and delivers plain replies before anything else.
    pub(super) is_relaxed: bool,
    /// Whether its executions get short busy waits, more repetitions and round times. That costs too much for paths
    /// that may be spurious.
    pub(super) is_shrinking: bool,
    /// The threads whose loops with faults are never accelerated.
    pub(super) reliable: BTreeSet<ThreadId>,
    /// How many threads of this process may build its edges. That changes no result.
    pub(super) threads: usize,
    /// Present if other searches [share](sharing) its store, with the sets of clients that it renames.
    shared_with: Option<Vec<Vec<ClientId>>>,
}

struct Location {
    /// The number of its list of timers.
    timers: u32,
    violated: CheckSet,
    is_mistake: bool,
    /// Listed on demand, because no search may get here.
    actions: OnceCell<Arc<Actions>>,
    /// One for each action, once any has been executed.
    results: Box<[Option<Executed>]>,
    loops: LoopCache,
}

/// Aligned for the same reason as an [`Effect`].
#[derive(PartialEq, Eq, Hash)]
#[repr(align(64))]
struct Actions {
    all: Vec<Action>,
    may_wait: bool,
}

/// An event before its choices are made. It has one edge for each combination of them.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Action {
    pub(super) event: Event,
    /// The timer that must have run for its shortest duration.
    pub(super) guard: Option<usize>,
}

/// The edges of an action.
#[derive(Clone, Copy)]
struct Executed {
    first: u32,
    end: u32,
    is_taken: bool,
}

impl Executed {
    fn edges(self) -> Range<EdgeId> {
        self.first as usize..self.end as usize
    }
}

impl Automaton {
    pub(super) fn new(product: Product, symmetric: &Interchangeable) -> Automaton {
        Automaton::in_store(product, symmetric, Arc::default())
    }

    /// With `earlier`, it builds no edge again that a search with another length of pause has left there.
    pub(super) fn of_round(
        product: Product,
        symmetric: &Interchangeable,
        merges_wakeups: bool,
        earlier: Option<&Continuation>,
    ) -> Automaton {
        let shared =
            earlier.and_then(|all| sharing::store(all, &product, symmetric, merges_wakeups));
        let shared_with = shared.is_some().then(|| symmetric.clients.clone());
        let mut automaton = Automaton::in_store(product, symmetric, shared.unwrap_or_default());
        (
            automaton.options.merges_wakeups,
            automaton.options.shared_with,
        ) = (merges_wakeups, shared_with);
        automaton
    }

    fn in_store(
        product: Product,
        symmetric: &Interchangeable,
        store: Arc<Mutex<Store>>,
    ) -> Automaton {
        let coverage = Arc::new(CoverageRecorder::of(&product.world.program));
        let symmetry = Symmetry::new(&product, symmetric);
        let mut automaton = Automaton::empty(product, symmetry, store, coverage);
        automaton.intern(&mut automaton.product.initial(), None);
        automaton
    }

    fn empty(
        product: Product,
        symmetry: Option<Symmetry>,
        store: Arc<Mutex<Store>>,
        coverage: Arc<CoverageRecorder>,
    ) -> Automaton {
        Automaton {
            cache: Cache::new(&product.world.program),
            product,
            symmetry,
            options: Options::default(),
            refinement_cost: 0,
            store,
            state_ids: Table::default(),
            locations: Vec::new(),
            windows: Windows::default(),
            edges: Vec::new(),
            repetitions: HashMap::new(),
            pending: HashMap::default(),
            coverage,
            loop_history: LoopHistory::default(),
            inexact_ranks: None,
            has_merged: false,
            role: Role::Alone,
            memory: MemoryGuard::new(),
        }
    }

    /// Whether its paths have to be translated before they are executions.
    pub(super) fn is_reduced(&self) -> bool {
        self.symmetry.is_some() || self.has_merged || self.windows.pause_length.is_some()
    }

    pub(super) fn renames_clients(&self) -> bool {
        self.symmetry
            .as_ref()
            .is_some_and(Symmetry::renames_clients)
    }

    /// Counts a new location or zone, and cancels the search at the memory limit.
    pub(super) fn note_growth(&mut self) {
        self.memory.note_growth(self.locations());
    }

    /// Cancels the search unless there is room for an algorithm on the graph.
    pub(super) fn reserve_for_graph(&self) {
        memory_guard::reserve_for_graph(self.locations() + self.edges.len());
    }

    pub(super) fn locations(&self) -> usize {
        self.locations.len()
    }

    pub(super) fn program(&self) -> &Program {
        &self.product.world.program
    }

    /// The windows of a location's timers.
    #[inline]
    pub(super) fn windows(&self, id: LocationId, rates: &Rates) -> Cow<'_, Rc<[Window]>> {
        let list = self.locations[id].timers as usize;
        match rates {
            Rates::Any => Cow::Borrowed(&self.windows.of_list[list]),
            Rates::Fixed(rates) if rates.is_empty() => Cow::Borrowed(&self.windows.of_list[list]),
            rates => Cow::Owned(self.windows.at_rates(self.program(), list, rates)),
        }
    }

    pub(super) fn actions(&self, id: LocationId) -> &[Action] {
        &self.listed(id).all
    }

    /// Whether time may pass in a location.
    pub(super) fn may_wait(&self, id: LocationId) -> bool {
        self.listed(id).may_wait
    }

    fn listed(&self, id: LocationId) -> &Arc<Actions> {
        self.locations[id].actions.get_or_init(|| {
            let known = spin_lock(&self.store).actions(self.state_id(id));
            known.unwrap_or_else(|| {
                let actions = self.list_actions(&self.state(id));
                spin_lock(&self.store).set_actions(self.state_id(id), actions)
            })
        })
    }

    pub(super) fn loop_cache(&mut self, id: LocationId) -> &mut LoopCache {
        &mut self.locations[id].loops
    }

    /// Reassembles a location's state. Its timers have [tags](super::timer_tags) instead of ages.
    pub(super) fn state(&self, id: LocationId) -> ProductState {
        spin_lock(&self.store).states.get(self.state_id(id))
    }

    fn state_id(&self, id: LocationId) -> StateId {
        self.state_ids[id] as usize
    }

    /// The properties that the edges into a location violate.
    pub(super) fn violated(&self, id: LocationId) -> CheckSet {
        self.locations[id].violated
    }

    /// Whether a location follows a model error.
    pub(super) fn is_mistake(&self, id: LocationId) -> bool {
        self.locations[id].is_mistake
    }

    pub(super) fn pc(&self, id: LocationId, thread: ThreadId) -> Pc {
        let states = &spin_lock(&self.store).states;
        states.thread(self.state_id(id), thread.into()).pc
    }

    /// The liveness facts of a location.
    pub(super) fn facts(&mut self, id: LocationId) -> u64 {
        let (state, spare) = (self.state_id(id), self.cache.spare.take());
        let node = spin_lock(&self.store).states.get_from(spare, state);
        self.product
            .facts(&self.cache.spare.insert((state, node)).1)
    }

    pub(super) fn timers(&self, id: LocationId) -> &[Timer] {
        self.windows.timers(self.locations[id].timers as usize)
    }

    /// The thread that takes an event, or on whose behalf it happens.
    pub(super) fn thread(
        &self,
        from: LocationId,
        event: &Event,
        guard: Option<usize>,
    ) -> Option<ThreadId> {
        match *event {
            Event::Act { thread, .. } | Event::Proceed { thread, .. } => Some(thread),
            Event::Deliver { message, .. } => Some(self.program().sender(message)),
            _ => self.timers(from)[guard?].site.thread(),
        }
    }

    /// What the event of an edge does.
    pub(super) fn observations(&self, edge: EdgeId) -> Vec<Observation> {
        let (edge, mut seen) = (&self.edges[edge], Vec::new());
        if edge.event.as_repetition().is_none() {
            // A model error ends the list.
            let _ = (self.product).step_for_people(&self.state(edge.from), &edge.event, &mut seen);
        }
        seen
    }

    /// The location of a state, which may resemble a known one.
    pub(super) fn intern(
        &mut self,
        node: &mut ProductState,
        similar: Option<LocationId>,
    ) -> LocationId {
        abstract_time(node);
        let similar = similar.map(|it| self.state_id(it));
        let state = spin_lock(&self.store).states.insert(node, similar);
        self.locate(state)
    }

    /// The location of a stored state. New locations get consecutive numbers.
    fn locate(&mut self, state: StateId) -> LocationId {
        let (id, is_new) = self.state_ids.insert_full(narrow(state));
        if is_new {
            let store = spin_lock(&self.store);
            let (remainder, (list, timers)) =
                (store.states.remainder(state), store.states.timers(state));
            let (violated, is_mistake) = (remainder.violated, remainder.is_mistake);
            let timers = self.windows.add(&self.product.world.program, list, timers);
            let actions = store.actions(state);
            drop(store);
            self.locations.push(Location {
                timers: narrow(timers),
                violated,
                is_mistake,
                actions: actions.map_or_else(OnceCell::new, OnceCell::from),
                results: Box::default(),
                loops: LoopCache::default(),
            });
            self.note_growth();
        }
        id
    }

    fn keeps_results(&self) -> bool {
        match self.role {
            Role::Alone => self.options.shared_with.is_some(),
            Role::Helped(_) | Role::Helper(_) => self.role.shares_results(),
        }
    }

    fn takes_results(&self) -> bool {
        match (&self.role, &self.options.shared_with) {
            (Role::Alone, None) => false,
            (Role::Helped(_), None) | (Role::Helper(_), _) => true,
            // Only executing an action records the subjects of the properties.
            (_, Some(renamed)) => self
                .product
                .monitors()
                .subjects()
                .absent(renamed)
                .is_empty(),
        }
    }

    /// Executes an action, unless another thread or search has.
    fn result(&mut self, from: LocationId, action: usize) -> Built {
        let state = self.state_id(from);
        let kept = || spin_lock(&self.store).result(state, action, &self.coverage);
        let known = self.takes_results().then(kept).flatten();
        known.unwrap_or_else(|| {
            let actions = Arc::clone(self.listed(from));
            self.build(state, action, &actions.all[action])
        })
    }

    /// The edges of an action. One that is a model error leads to a location without actions.
    pub(super) fn edges_of(&mut self, from: LocationId, action: usize) -> Range<EdgeId> {
        if let Some(Some(result)) = self.locations[from].results.get(action) {
            return result.edges();
        }
        let count = self.actions(from).len();
        let results = &mut self.locations[from].results;
        if results.is_empty() {
            *results = vec![None; count].into();
        }

        let built = self.result(from, action);
        let first = narrow(self.edges.len());
        for (state, effect) in built.edges {
            let to = self.locate(state);
            self.edges.push(Edge { from, to, effect });
        }
        self.has_merged |= built.has_merged;
        // What a helper takes does not count.
        if built.findings.has_news(&self.coverage) && !matches!(self.role, Role::Helper(_)) {
            self.pending.insert((from, action), built.findings);
        }
        let result = self.locations[from].results[action].insert(Executed {
            first,
            end: narrow(self.edges.len()),
            is_taken: false,
        });
        result.edges()
    }

    pub(super) fn add_edge(&mut self, from: LocationId, to: LocationId, effect: Effect) -> EdgeId {
        let (effect, _) = spin_lock(&self.store).share_effect(effect);
        self.edges.push(Edge { from, to, effect });
        self.edges.len() - 1
    }

    /// The edges of an action, if a search has taken it.
    pub(super) fn taken_edges(&self, from: LocationId, action: usize) -> Option<Range<EdgeId>> {
        let result = (*self.locations[from].results.get(action)?)?;
        result.is_taken.then(|| result.edges())
    }

    /// As [`Automaton::edges_of`], and records the action's coverage and cutoffs.
    pub(super) fn take(&mut self, from: LocationId, action: usize) -> Range<EdgeId> {
        let edges = self.edges_of(from, action);
        if let Some(result) = &mut self.locations[from].results[action]
            && !std::mem::replace(&mut result.is_taken, true)
            && let Some(findings) = self.pending.remove(&(from, action))
        {
            let actions = Arc::clone(self.listed(from));
            self.product.cutoffs.merge(findings.cutoffs);
            self.coverage.note(
                &actions.all[action].event,
                &findings.lines,
                &findings.branches,
            );
            self.inexact_ranks = self.inexact_ranks.or(findings.inexact_ranks);
        }
        edges
    }
}
