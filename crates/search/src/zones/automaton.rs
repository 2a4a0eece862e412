//! The timed automaton of a program and its monitors, built on demand by the interpreter.
//!
//! A location is a state without the ages of its timers and the rates of its clocks. Its timers are its clocks.
//! With symmetry reduction, each edge renames its target into a standard order.

use std::borrow::Cow;
use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeSet, HashMap};
use std::hash::{BuildHasher, Hash};
use std::ops::Range;
use std::rc::Rc;

use fencepost_language::program::{ClassId, Program, ThreadId};
use fencepost_semantics::coverage::{CoverageRecorder, has_noted};
use fencepost_semantics::interpreter::cutoff::Cutoffs;
use fencepost_semantics::interpreter::timed::{Interchangeable, Symmetry, Timer};
use fencepost_semantics::interpreter::{
    Event, ExecutedCode, ModelError, ObservedStep, Product, ProductState, Workspace,
};
use foldhash::fast::FixedState;

use super::acceleration::{LoopCache, LoopHistory};
use super::dbm::Window;
use super::edge::{Edge, EdgeId, Effect, LocationId, Repetition};
use super::memory_guard::{self, MemoryGuard};
use super::rates::Rates;
use super::states::{States, Table};
use super::timer_tags::{tag_of, tag_timers};
use super::wakeups;
use super::windows::Windows;

pub(super) const INITIAL: LocationId = 0;

pub(super) struct Automaton {
    pub(super) product: Product,
    pub(super) symmetry: Option<Symmetry>,
    pub(super) options: Options,

    // The graph so far.
    pub(super) states: States,
    locations: Vec<Location>,
    pub(super) windows: Windows,
    pub(super) edges: Vec<Edge>,
    /// What the edges stand for that repeat a round of busy loops. No action has such an edge.
    pub(super) repetitions: HashMap<EdgeId, Repetition>,
    /// What the execution of a location's action has shown, if anything is new. It counts only once a search takes the
    /// action, because its timing may be impossible.
    pending: HashMap<(LocationId, usize), Findings, FixedState>,

    // What its construction has shown.
    pub(super) coverage: CoverageRecorder,
    pub(super) loop_history: LoopHistory,
    /// A counter class whose rank abstraction is inexact.
    pub(super) inexact_ranks: Option<ClassId>,
    /// Whether [`Options::merges_wakeups`] has changed any edge.
    has_merged: bool,

    cache: Cache,
    memory: MemoryGuard,
}

/// Independent departures from the plain automaton. The first two change the graph, so they are set before any
/// search. The shrinker sets the others for one path at a time.
#[derive(Default)]
pub(super) struct Options {
    /// Whether a thread takes a step or is paused on the same edge that wakes it up, and a reply that decides nothing
    /// arrives on the edge that sends it.
    pub(super) merges_wakeups: bool,
    /// Whether this is the automaton of a relaxation. It ignores the deadlines of handlers, skips empty waits, and
    /// delivers plain replies before anything else.
    pub(super) is_relaxed: bool,
    /// Whether its executions get short busy waits, more repetitions and round times. That costs too much for paths
    /// that may be spurious.
    pub(super) is_shrinking: bool,
    /// The threads whose loops with faults are never accelerated.
    pub(super) reliable: BTreeSet<ThreadId>,
}

/// Saves time and memory, and has no effect on the graph.
struct Cache {
    action_lists: RefCell<Table<Rc<Actions>>>,
    effects: Table<Rc<Effect>>,
    /// The location whose actions were last executed, with its state and highest counters.
    source: Option<(LocationId, ProductState, Vec<u16>)>,
    /// The last target, whose parts the next action reuses.
    spare: Option<(LocationId, ProductState)>,
    workspace: Workspace,
}

struct Location {
    /// The number of its list of timers.
    timers: usize,
    /// Listed on demand, because no search may get here.
    actions: OnceCell<Rc<Actions>>,
    /// One for each action, once any has been executed.
    results: Box<[Option<Executed>]>,
    loops: LoopCache,
}

#[derive(PartialEq, Eq, Hash)]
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

#[derive(Default)]
struct Findings {
    cutoffs: Cutoffs,
    executed: ExecutedCode,
    inexact_ranks: Option<ClassId>,
}

impl Findings {
    fn is_empty(&self) -> bool {
        self.cutoffs.bits() == 0
            && self.executed == ExecutedCode::default()
            && self.inexact_ranks.is_none()
    }
}

impl Automaton {
    pub(super) fn new(product: Product, symmetric: &Interchangeable) -> Automaton {
        let mut automaton = Automaton {
            coverage: CoverageRecorder::of(&product.world.program),
            symmetry: Symmetry::new(&product, symmetric),
            cache: Cache {
                action_lists: RefCell::default(),
                effects: Table::default(),
                source: None,
                spare: None,
                workspace: Workspace::new(&product.world.program),
            },
            product,
            options: Options::default(),
            states: States::default(),
            locations: Vec::new(),
            windows: Windows::default(),
            edges: Vec::new(),
            repetitions: HashMap::new(),
            pending: HashMap::default(),
            loop_history: LoopHistory::default(),
            inexact_ranks: None,
            has_merged: false,
            memory: MemoryGuard::new(),
        };
        automaton.intern(&mut automaton.product.initial(), None);
        automaton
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
        self.states.len()
    }

    pub(super) fn program(&self) -> &Program {
        &self.product.world.program
    }

    /// The windows of a location's timers.
    #[inline]
    pub(super) fn windows(&self, id: LocationId, rates: &Rates) -> Cow<'_, Rc<[Window]>> {
        let list = self.locations[id].timers;
        match rates {
            Rates::Any => Cow::Borrowed(&self.windows.of_list[list]),
            Rates::Fixed(rates) if rates.is_empty() => Cow::Borrowed(&self.windows.of_list[list]),
            rates => Cow::Owned(
                self.windows
                    .at_rates(self.program(), &self.states, list, rates),
            ),
        }
    }

    pub(super) fn actions(&self, id: LocationId) -> &[Action] {
        &self.listed(id, None).all
    }

    /// Whether time may pass in a location.
    pub(super) fn may_wait(&self, id: LocationId) -> bool {
        self.listed(id, None).may_wait
    }

    /// A caller that has the location's state saves its reassembly.
    fn listed(&self, id: LocationId, node: Option<&ProductState>) -> &Rc<Actions> {
        self.locations[id].actions.get_or_init(|| {
            let node = node.map_or_else(|| Cow::Owned(self.state(id)), Cow::Borrowed);
            let (events, may_wait) = match node.is_mistake {
                true => (Vec::new(), false),
                false => self.product.untimed_events(&node),
            };
            // Such a timer ends before all other events.
            let is_due = node
                .state
                .timers
                .iter()
                .any(|it| it.site.is_half_open() && it.most <= 0);
            let is_early = |it: &&Event| {
                self.options.is_relaxed
                    && !is_due
                    && node.state.only_wakes_thread(self.program(), it)
            };
            if let Some(event) = events.iter().find(is_early).cloned() {
                let all = vec![Action { event, guard: None }];
                return share(
                    &mut self.cache.action_lists.borrow_mut(),
                    Actions {
                        all,
                        may_wait: false,
                    },
                );
            }
            let actions = events.into_iter().map(|event| Action {
                guard: node.state.awaited_timer(self.program(), &event),
                event,
            });
            let all = actions.collect();
            share(
                &mut self.cache.action_lists.borrow_mut(),
                Actions { all, may_wait },
            )
        })
    }

    pub(super) fn loop_cache(&mut self, id: LocationId) -> &mut LoopCache {
        &mut self.locations[id].loops
    }

    /// Reassembles a location's state. Its timers have [tags](super::timer_tags) instead of ages.
    pub(super) fn state(&self, id: LocationId) -> ProductState {
        self.states.get(id)
    }

    /// The liveness facts of a location.
    pub(super) fn facts(&mut self, id: LocationId) -> u64 {
        let node = self.states.get_from(self.cache.spare.take(), id);
        self.product.facts(&self.cache.spare.insert((id, node)).1)
    }

    pub(super) fn timers(&self, id: LocationId) -> &[Timer] {
        self.states.listed_timers(self.locations[id].timers)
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
            Event::Deliver { letter, .. } => Some(self.program().sender(letter)),
            _ => self.timers(from)[guard?].site.thread(),
        }
    }

    /// The location of a state, which may resemble a known one.
    pub(super) fn intern(
        &mut self,
        node: &mut ProductState,
        similar: Option<LocationId>,
    ) -> LocationId {
        tag_timers(node);
        node.state.clocks.all.iter_mut().for_each(|it| it.beat = 0);
        let id = self.states.insert(node, similar);
        if id == self.locations.len() {
            let timers = self.states.timer_list(id);
            self.windows
                .extend(&self.product.world.program, &self.states);
            self.locations.push(Location {
                timers,
                actions: OnceCell::new(),
                results: Box::default(),
                loops: LoopCache::default(),
            });
            self.note_growth();
        }
        id
    }

    /// The edges of an action. One that is a model error leads to a location without actions.
    pub(super) fn edges_of(&mut self, from: LocationId, action: usize) -> Range<EdgeId> {
        if let Some(Some(result)) = self.locations[from].results.get(action) {
            return result.edges();
        }
        let actions = Rc::clone(self.listed(from, None));
        let results = &mut self.locations[from].results;
        if results.is_empty() {
            *results = vec![None; actions.all.len()].into();
        }

        let first = self.edges.len();
        let findings = self.execute(from, &actions.all[action]);
        if !findings.is_empty() {
            self.pending.insert((from, action), findings);
        }
        let [first, end] =
            [first, self.edges.len()].map(|it| u32::try_from(it).expect("memory runs out first"));
        let result = self.locations[from].results[action].insert(Executed {
            first,
            end,
            is_taken: false,
        });
        result.edges()
    }

    /// Appends the edges of an action.
    fn execute(&mut self, from: LocationId, action: &Action) -> Findings {
        let (source, highest) = match self.cache.source.take() {
            Some((at, node, highest)) if at == from => (node, highest),
            other => {
                let mut node = self
                    .states
                    .get_from(other.map(|(at, node, _)| (at, node)), from);
                let highest = self.product.highest_in_place(&mut node);
                (node, highest)
            }
        };
        self.cache.workspace.copy = Some(self.states.get_from(self.cache.spare.take(), from).state);
        let mut findings = Findings::default();
        let (product, cutoffs) = (&self.product, &findings.cutoffs);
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
        for (event, then, result) in outcomes {
            crate::cancel::checkpoint();
            let code = FixedState::default().hash_one(result.as_ref().ok().map(|it| &it.lines));
            let (mut node, faults, marks) = self.target(&source, result, &mut findings);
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
            let to = self.intern(&mut node, Some(from));
            // A search follows faults last, if at all.
            if faults == 0 {
                self.listed(to, Some(&node));
            }
            if let Some((_, old)) = self.cache.spare.replace((to, node)) {
                self.cache.workspace.recycle(old.state);
            }
            self.add_edge(from, to, effect);
        }
        self.cache.source = Some((from, source, highest));
        findings
    }

    /// The state that an outcome leads to, with its faults and marks.
    fn target(
        &mut self,
        source: &ProductState,
        outcome: Result<ObservedStep, ModelError>,
        findings: &mut Findings,
    ) -> (ProductState, u32, u32) {
        let Ok(mut step) = outcome else {
            let mut error = source.clone();
            error.is_mistake = true;
            return (error, 0, 0);
        };
        // Most edges execute nothing new, and so need no memory for it.
        if !has_noted(&self.coverage, &step.lines, &step.branches) {
            findings.executed.lines.extend(step.lines);
            findings.executed.branches.extend(step.branches);
        }
        findings.inexact_ranks = findings.inexact_ranks.or(step.lagged);
        if self.options.is_relaxed {
            step.node.state.skip_empty_waits(self.program());
        }
        if self.options.merges_wakeups {
            let (state, program) = (&mut step.node.state, &self.product.world.program);
            self.has_merged |= state.deliver_early_replies(program);
            state.postpone_wakeups(program);
            self.has_merged |= state.timers.iter().any(|it| it.slack > 0);
        }
        (step.node, step.faults, step.marks)
    }

    pub(super) fn add_edge(&mut self, from: LocationId, to: LocationId, effect: Effect) -> EdgeId {
        let effect = share(&mut self.cache.effects, effect);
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
            let actions = Rc::clone(self.listed(from, None));
            self.product.cutoffs.merge(findings.cutoffs.bits());
            self.coverage.note(
                &actions.all[action].event,
                &findings.executed.lines,
                &findings.executed.branches,
            );
            self.inexact_ranks = self.inexact_ranks.or(findings.inexact_ranks);
        }
        edges
    }
}

/// The one copy of a value.
fn share<T: Eq + Hash>(table: &mut Table<Rc<T>>, value: T) -> Rc<T> {
    let known = table.get_index_of(&value);
    let at = known.unwrap_or_else(|| table.insert_full(Rc::new(value)).0);
    Rc::clone(&table[at])
}
