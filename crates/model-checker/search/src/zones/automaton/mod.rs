//! The timed automaton of a program and its monitors, built on demand.
//!
//! The zone engine searches this graph to check a model with real durations. A *monitor* is the state that is added to the model to
//! detect the violations of a property.
//!
//! - A *location* is a state without the ages of its timers and the rates of its clocks. Its timers are the clocks of the automaton,
//!   and a *zone* is a set of their possible values.
//! - An *action* is an event before its choices are made. Each way of making them gives an *edge*.
//! - A timer's *window* is the range of ages at which it can end.
//! - A *busy loop* is a cycle that one thread can run alone, such as polling. To *accelerate* it is to let the thread stay in it for
//!   any time, instead of following each repetition.
//! - A *wake-up* is the end of a thread's wait. A *relaxation* is a version of the program with more behaviour but fewer locations.
//! - The *facts* of a location are the bits that liveness conditions test.
//!
//! With symmetry reduction, each edge renames the clients and servers of its target into a standard order.
//!
//! The interpreter defines the edges. A large automaton builds the same edges from [compiled](compiled) commands, and
//! [`store`] explains when it switches. Counterexamples are always built from the interpreter's states.

mod action;
mod compiled;
mod graph;
mod interpreted;
mod outcome;
mod sharing;
mod states;
mod store;

use std::borrow::Cow;
use std::cell::{OnceCell, RefCell};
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

pub(super) use self::action::Action;
use self::action::Actions;
use self::graph::{Built, Findings, StateId, narrow};
use self::interpreted::{Cache, abstract_time};
use self::outcome::Context;
use self::store::{Representation, Store, lock};
use super::acceleration::{LoopCache, LoopHistory};
use super::dbm::Window;
use super::edge::{Edge, EdgeId, Effect, LocationId, Repetition};
use super::memory_guard::{self, MemoryGuard};
use super::rates::Rates;
use super::windows::Windows;
use crate::turn::Continuation;

pub(super) const INITIAL: LocationId = 0;

pub(super) struct Automaton {
    pub(super) product: Product,
    pub(super) symmetry: Option<Symmetry>,
    pub(super) options: Options,

    // The part of the graph that has been built so far.
    store: Arc<Mutex<Store>>,
    /// For each state of the store, its location plus 1, or 0 if it has none yet.
    location_ids: Vec<u32>,
    locations: Vec<Location>,
    pub(super) windows: Windows,
    pub(super) edges: Vec<Edge>,
    /// The meaning of each edge that repeats one round of the busy loops many times. No action has such an edge.
    pub(super) repetitions: HashMap<EdgeId, Repetition>,
    /// The coverage and cutoffs from executing an action, if any are new. The key is a location and the index of its action. They
    /// count only once a search takes the action, because its timing may be impossible.
    pending: HashMap<(LocationId, usize), Findings, FixedState>,

    // What the construction of the graph has shown.
    pub(super) coverage: CoverageRecorder,
    pub(super) loop_history: LoopHistory,
    /// A class of counters for which storing only their order has turned out to be inexact.
    pub(super) inexact_ranks: Option<ClassId>,
    /// Whether [`Options::merges_wakeups`] has changed any edge.
    has_merged: bool,

    /// The number of comparisons of zones that the search for liveness violations has made while refining components.
    pub(super) refinement_cost: u64,
    cache: Cache,
    /// The interpreter's states of some locations, while the store has compiled states.
    replayed: RefCell<HashMap<LocationId, ProductState, FixedState>>,
    memory: MemoryGuard,
}

/// Independent changes to the plain automaton. The first two change the graph, so they are set before any search. The code that
/// shrinks counterexamples sets the next two, for one path at a time.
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
    /// Whether it may be compiled once it is large. All its locations must then be the targets of its own edges.
    pub(super) may_compile: bool,
    /// Present if other searches [share](sharing) its store, with the sets of clients that it renames.
    shared_with: Option<Vec<Vec<ClientId>>>,
}

/// A search reads most of these fields for each edge into the location, so they share a cache line.
#[repr(align(64))]
struct Location {
    /// The location's state in the store.
    state: u32,
    /// The edge that first reached it. The initial location has none, and neither has an [interned](Automaton::intern) state.
    parent: u32,
    /// The number of its list of timers.
    timers: u32,
    violated: CheckSet,
    /// Whether the location follows a run-time error of the model.
    is_mistake: bool,
    /// The actions are listed on demand, because a search may never get here.
    actions: OnceCell<Arc<Actions>>,
    /// The edges of each action. The slice is empty until the first action is executed.
    results: Box<[Option<Executed>]>,
    loops: LoopCache,
}

/// The edges of an action.
#[derive(Clone, Copy)]
struct Executed {
    first: u32,
    end: u32,
    /// Whether a search has taken the action, so that its coverage and cutoffs are recorded.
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

    /// The automaton for one round of the zone engine. With `earlier`, it reuses the edges that a search with another length of pause
    /// has already built.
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
        automaton.options.may_compile = true;
        automaton
    }

    fn in_store(
        product: Product,
        symmetric: &Interchangeable,
        store: Arc<Mutex<Store>>,
    ) -> Automaton {
        let mut automaton = Automaton {
            cache: Cache::new(&product.world.program),
            symmetry: Symmetry::new(&product, symmetric),
            coverage: CoverageRecorder::of(&product.world.program),
            product,
            options: Options::default(),
            refinement_cost: 0,
            store,
            location_ids: Vec::new(),
            locations: Vec::new(),
            windows: Windows::default(),
            edges: Vec::new(),
            repetitions: HashMap::new(),
            pending: HashMap::default(),
            loop_history: LoopHistory::default(),
            inexact_ranks: None,
            has_merged: false,
            replayed: RefCell::default(),
            memory: MemoryGuard::new(),
        };
        // The initial state is the first state of every store.
        let is_empty = lock(&automaton.store).graph.states() == 0;
        // Both branches create the location `INITIAL`.
        if is_empty {
            automaton.intern(&mut automaton.product.initial(), None)
        } else {
            automaton.locate(0)
        };
        automaton
    }

    fn context(&self) -> Context<'_> {
        Context {
            product: &self.product,
            symmetry: self.symmetry.as_ref(),
            options: &self.options,
            coverage: &self.coverage,
        }
    }

    /// Whether a reduction has changed the graph, so that its paths have to be translated before they are executions.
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
    #[inline]
    pub(super) fn may_wait(&self, id: LocationId) -> bool {
        self.listed(id).may_wait
    }

    /// The actions of a location, which are computed on first use.
    fn listed(&self, id: LocationId) -> &Arc<Actions> {
        self.locations[id].actions.get_or_init(|| {
            let known = lock(&self.store).graph.actions(self.state_id(id)).cloned();
            known.unwrap_or_else(|| {
                let actions = interpreted::actions(self.context(), &self.state(id));
                Arc::clone(
                    lock(&self.store)
                        .graph
                        .set_actions(self.state_id(id), actions),
                )
            })
        })
    }

    /// Asks the processor to load the targets of some edges, which a search is about to follow.
    #[inline]
    pub(super) fn prefetch_targets(&self, edges: Range<EdgeId>) {
        for edge in &self.edges[edges] {
            prefetch_index::prefetch_index(&self.locations, edge.to);
        }
    }

    pub(super) fn loop_cache(&mut self, id: LocationId) -> &mut LoopCache {
        &mut self.locations[id].loops
    }

    /// Reassembles a location's state. Its timers have [tags](super::timer_tags) instead of ages.
    pub(super) fn state(&self, id: LocationId) -> ProductState {
        let store = lock(&self.store);
        match &store.states {
            Representation::Interpreted(states) => states.get(self.state_id(id), &store.graph),
            Representation::Compiled(_) => self.replay(id),
        }
    }

    /// Computes the interpreter's state of a location, along the edges that first reached it.
    fn replay(&self, id: LocationId) -> ProductState {
        let mut replayed = self.replayed.borrow_mut();
        (replayed.entry(INITIAL)).or_insert_with(|| store::initial(self.context()));
        let (mut path, mut at) = (Vec::new(), id);
        while !replayed.contains_key(&at) {
            let edge = &self.edges[self.locations[at].parent as usize];
            path.push(edge);
            at = edge.from;
        }
        for edge in path.into_iter().rev() {
            let node = interpreted::follow(self.context(), &replayed[&edge.from], edge);
            replayed.insert(edge.to, node);
        }
        replayed[&id].clone()
    }

    fn state_id(&self, id: LocationId) -> StateId {
        self.locations[id].state as usize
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
        match &lock(&self.store).states {
            Representation::Interpreted(states) => {
                states.thread(self.state_id(id), thread.into()).pc
            }
            Representation::Compiled(machine) => machine.pc(self.state_id(id), thread),
        }
    }

    /// The liveness facts of a location.
    pub(super) fn facts(&mut self, id: LocationId) -> u64 {
        let state = self.state_id(id);
        let Store { graph, states, .. } = &mut *lock(&self.store);
        match states {
            Representation::Interpreted(states) => {
                self.product.facts(self.cache.get(states, graph, state))
            }
            Representation::Compiled(machine) => machine.facts(graph, state),
        }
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

    /// The location of a state, which is added if it is new. `similar` is a known location whose state may resemble it. The automaton
    /// must not be compiled.
    pub(super) fn intern(
        &mut self,
        node: &mut ProductState,
        similar: Option<LocationId>,
    ) -> LocationId {
        abstract_time(node);
        let similar = similar.map(|it| self.state_id(it));
        let state = match &mut *lock(&self.store) {
            Store {
                graph,
                states: Representation::Interpreted(states),
                ..
            } => states.insert(node, similar, graph),
            _ => unreachable!("only the automaton of a search is compiled"),
        };
        self.locate(state)
    }

    /// The location of a stored state. New locations get consecutive numbers, and their parent is the next edge.
    fn locate(&mut self, state: StateId) -> LocationId {
        if let Some(known @ 1..) = self.location_ids.get(state) {
            return *known as usize - 1;
        }
        let (id, store) = (self.locations.len(), lock(&self.store));
        let summary = store.graph.summary(state);
        let (program, timers) = (&self.product.world.program, store.graph.timers(state));
        self.locations.push(Location {
            state: narrow(state),
            parent: narrow(self.edges.len()),
            timers: narrow(self.windows.add(program, summary.timers, timers)),
            violated: summary.violated,
            is_mistake: summary.is_mistake,
            actions: (store.graph.actions(state).cloned())
                .map_or_else(OnceCell::new, OnceCell::from),
            results: Box::default(),
            loops: LoopCache::default(),
        });
        drop(store);
        self.set_location(state, id);
        id
    }

    fn set_location(&mut self, state: StateId, id: LocationId) {
        (self.location_ids).resize(self.location_ids.len().max(state + 1), 0);
        self.location_ids[state] = narrow(id + 1);
    }

    /// The edge that first reached each location after the initial one.
    fn parents(&self) -> impl Iterator<Item = &Edge> {
        let locations = self.locations[INITIAL + 1..].iter();
        locations.map(|it| &self.edges[it.parent as usize])
    }

    /// Replaces the store by a store that has the same locations in another representation. The argument also has the new state of
    /// each location.
    fn switch(&mut self, (store, states): (Store, Vec<StateId>)) {
        self.location_ids.clear();
        for (id, state) in states.into_iter().enumerate() {
            let (list, timers) = (store.graph.summary(state).timers, store.graph.timers(state));
            let timers = self.windows.add(&self.product.world.program, list, timers);
            (self.locations[id].state, self.locations[id].timers) = (narrow(state), narrow(timers));
            self.set_location(state, id);
        }
        *lock(&self.store) = store;
        self.cache = Cache::new(self.program());
    }

    /// The result of an action that an earlier search has executed, if this search may use it.
    fn kept_result(&self, from: LocationId, action: usize) -> Option<Built> {
        let renamed = self.options.shared_with.as_ref()?;
        // Only executing an action records the subjects of the properties, which are the events that a violation needs. So no result
        // is reused until all subjects have been seen.
        let subjects = self.product.monitors().subjects();
        if !subjects.absent(renamed).is_empty() {
            return None;
        }
        let graph = &lock(&self.store).graph;
        graph.result(self.state_id(from), action, &self.coverage)
    }

    /// Executes an action, and switches the representation of the states if that is due.
    fn build(&mut self, from: LocationId, number: usize) -> Built {
        if self.options.may_compile && lock(&self.store).is_worth_compiling() {
            let compiled = lock(&self.store).compiled(self.context(), self.parents());
            match compiled {
                Some(compiled) => self.switch(compiled),
                None => lock(&self.store).needs_interpreter = true,
            }
        }
        self.build_in_store(from, number).unwrap_or_else(|| {
            let interpreted = lock(&self.store).interpreted(self.context(), self.parents());
            self.switch(interpreted);
            self.build(from, number)
        })
    }

    /// The result is `None` if the compiled commands cannot execute the action.
    fn build_in_store(&mut self, from: LocationId, number: usize) -> Option<Built> {
        let (state, actions) = (self.state_id(from), Arc::clone(self.listed(from)));
        let context = Context {
            product: &self.product,
            symmetry: self.symmetry.as_ref(),
            options: &self.options,
            coverage: &self.coverage,
        };
        // An action can have very many targets, which become locations only afterwards.
        let grow = || self.memory.note_growth(self.locations.len());
        let Store { graph, states, .. } = &mut *lock(&self.store);
        let action = &actions.all[number];
        let built = match states {
            Representation::Interpreted(states) => {
                (self.cache).build(context, (states, graph), state, action, grow)
            }
            Representation::Compiled(machine) => {
                machine.build(context, graph, state, action, grow)?
            }
        };
        if self.options.shared_with.is_some() {
            graph.keep(state, number, &built);
        }
        Some(built)
    }

    /// The edges of an action, which are built on first use. An action that is a model error leads to a location without actions.
    pub(super) fn edges_of(&mut self, from: LocationId, action: usize) -> Range<EdgeId> {
        if let Some(Some(result)) = self.locations[from].results.get(action) {
            return result.edges();
        }
        let count = self.actions(from).len();
        let results = &mut self.locations[from].results;
        if results.is_empty() {
            *results = vec![None; count].into();
        }

        let built = (self.kept_result(from, action)).unwrap_or_else(|| self.build(from, action));
        let first = narrow(self.edges.len());
        for (state, effect) in built.edges {
            let (to, effect) = (self.locate(state), lock(&self.store).graph.effect(effect));
            self.edges.push(Edge { from, to, effect });
            // This can cancel the search, so it comes after the location has got its parent.
            self.note_growth();
        }
        self.has_merged |= built.has_merged;
        if built.findings.has_news(&self.coverage) {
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
        let effect = Arc::new(effect);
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
