//! The timed automaton of a program and its monitors, built on demand by the interpreter.
//!
//! A location is a state without the ages of its timers and the rates of its clocks. Its timers are its clocks.

use std::ops::Range;

use fencepost_language::program::{ClassId, Program, ThreadId};
use fencepost_semantics::coverage::CoverageRecorder;
use fencepost_semantics::interpreter::cutoff::Cutoffs;
use fencepost_semantics::interpreter::timed::Timer;
use fencepost_semantics::interpreter::{Event, ExecutedCode, Product, ProductState};
use indexmap::IndexMap;
use smallvec::SmallVec;

use super::loops::LoopCache;

pub(super) type LocationId = usize;
pub(super) type EdgeId = usize;

pub(super) const INITIAL: LocationId = 0;

/// Zones between two checks of the memory limit.
const MEMORY_INTERVAL: usize = 4096;

pub(super) struct Automaton {
    pub(super) product: Product,
    locations: IndexMap<ProductState, Location, foldhash::fast::FixedState>,
    pub(super) edges: Vec<Edge>,
    pub(super) loops: LoopCache,
    pub(super) coverage: CoverageRecorder,
    /// A counter class whose rank abstraction is inexact.
    pub(super) lagged: Option<ClassId>,
    /// Whether the deadlines of handlers are ignored.
    pub(super) has_slow_handlers: bool,
    polls: usize,
}

pub(super) struct Location {
    pub(super) may_wait: bool,
    pub(super) actions: Box<[Action]>,
}

/// An event before its choices are made. It has one edge for each combination of them.
pub(super) struct Action {
    pub(super) event: Event,
    /// The timer that must have run for its shortest duration.
    pub(super) guard: Option<usize>,
    edges: Option<Range<EdgeId>>,
    /// Kept until a search takes the action, because its timing may be impossible.
    findings: Option<Box<Findings>>,
}

#[derive(Default)]
struct Findings {
    cutoffs: Cutoffs,
    executed: ExecutedCode,
    lagged: Option<ClassId>,
}

pub(super) struct Edge {
    pub(super) from: LocationId,
    pub(super) to: LocationId,
    pub(super) event: Event,
    pub(super) guard: Option<usize>,
    pub(super) faults: u32,
    pub(super) marks: u32,
    /// For each timer of the target, its position in the source plus 1, or 0 if it starts.
    origins: SmallVec<[u16; 12]>,
}

impl Edge {
    /// For each timer of the target, the timer of the source that it continues.
    pub(super) fn origins(&self) -> impl Iterator<Item = Option<usize>> {
        self.origins
            .iter()
            .map(|it| usize::from(*it).checked_sub(1))
    }

    /// The position of a timer of the source in the target; `None` if the edge ends it.
    pub(super) fn carry(&self, timer: usize) -> Option<usize> {
        self.origins().position(|it| it == Some(timer))
    }
}

impl Automaton {
    pub(super) fn new(product: Product) -> Automaton {
        let mut automaton = Automaton {
            coverage: CoverageRecorder::of(&product.world.program),
            product,
            locations: IndexMap::default(),
            edges: Vec::new(),
            loops: LoopCache::default(),
            lagged: None,
            has_slow_handlers: false,
            polls: 0,
        };
        automaton.intern(automaton.product.initial());
        automaton
    }

    /// Publishes a search's progress, and cancels it at a limit.
    pub(super) fn poll(&mut self, progress: crate::Progress) {
        self.polls += 1;
        crate::cancel::report(progress, self.polls.is_multiple_of(MEMORY_INTERVAL));
    }

    pub(super) fn locations(&self) -> usize {
        self.locations.len()
    }

    pub(super) fn program(&self) -> &Program {
        &self.product.world.program
    }

    pub(super) fn location(&self, id: LocationId) -> &Location {
        &self.locations[id]
    }

    pub(super) fn state(&self, id: LocationId) -> &ProductState {
        self.locations.get_index(id).expect("a known location").0
    }

    pub(super) fn timers(&self, id: LocationId) -> &[Timer] {
        &self.state(id).state.timers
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

    fn intern(&mut self, mut node: ProductState) -> LocationId {
        // Events keep the age of a running timer, so these numbers show in a successor where each timer came from.
        for (number, timer) in (1..).zip(&mut node.state.timers) {
            timer.age = number;
        }
        node.state.clocks.all.iter_mut().for_each(|it| it.beat = 0);
        let entry = self.locations.entry(node);
        let id = entry.index();
        entry.or_insert_with_key(|node| {
            let (events, may_wait) = match node.is_mistake {
                true => (Vec::new(), false),
                false => self.product.untimed_events(node),
            };
            let actions = events.into_iter().map(|event| Action {
                guard: node
                    .state
                    .awaited_timer(&self.product.world.program, &event),
                event,
                edges: None,
                findings: None,
            });
            Location {
                may_wait,
                actions: actions.collect(),
            }
        });
        id
    }

    /// The edges of an action. One that is a model error leads to a location without actions.
    pub(super) fn edges_of(&mut self, from: LocationId, action: usize) -> Range<EdgeId> {
        let Action {
            event,
            guard,
            edges,
            ..
        } = &self.locations[from].actions[action];
        if let Some(edges) = edges {
            return edges.clone();
        }
        let (guard, first) = (*guard, self.edges.len());
        let mut findings = Box::<Findings>::default();
        for (event, result) in self
            .product
            .outcomes(self.state(from), event, &findings.cutoffs)
        {
            crate::cancel::checkpoint();
            let (node, faults, marks) = match result {
                Ok(step) => {
                    findings.executed.lines.extend(step.lines);
                    findings.executed.branches.extend(step.branches);
                    findings.lagged = findings.lagged.or(step.lagged);
                    (step.node, step.faults, step.marks)
                }
                Err(_) => (
                    ProductState {
                        is_mistake: true,
                        ..self.state(from).clone()
                    },
                    0,
                    0,
                ),
            };
            let origins = node
                .state
                .timers
                .iter()
                .map(|it| u16::try_from(it.age).expect("a position"))
                .collect();
            let to = self.intern(node);
            self.edges.push(Edge {
                from,
                to,
                event,
                guard,
                faults,
                marks,
                origins,
            });
        }
        let action = &mut self.locations[from].actions[action];
        action.findings = Some(findings);
        action.edges.insert(first..self.edges.len()).clone()
    }

    /// As [`Automaton::edges_of`], and records the action's coverage and cutoffs.
    pub(super) fn take(&mut self, from: LocationId, action: usize) -> Range<EdgeId> {
        let edges = self.edges_of(from, action);
        let action = &mut self.locations[from].actions[action];
        if let Some(findings) = action.findings.take() {
            self.product.cutoffs.merge(findings.cutoffs.bits());
            self.coverage.note(
                &action.event,
                &findings.executed.lines,
                &findings.executed.branches,
            );
            self.lagged = self.lagged.or(findings.lagged);
        }
        edges
    }
}
