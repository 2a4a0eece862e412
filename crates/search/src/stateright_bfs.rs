//! stateright's own breadth-first search as an [`Engine`]: a cross-check of the others.
//!
//! It asks one property a run, since with several its trace is the last discovery and not the first,
//! and beside it something that is never true, so that it does not stop early. Its counterexamples
//! are real, but the cheapest only by the number of steps, if at all; and it does not see cycles, so
//! properties of infinite executions are left to [`Reference`]. It counts neither states nor memory
//! while it runs, so of the limits it keeps those of time and interruption, and it stops where memory runs
//! out: from then on no state has successors, until it is over. What it has found then are choices, and to
//! make a path of them it walks the model once more, which has to be the one that it has searched.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use fencepost_language::program::ClassId;
use fencepost_semantics::interpreter::{Event, Product, ProductState, is_progress, may_stop_time};
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_semantics::trap::{self, Traps};
use stateright::{Checker, Model, Path};

use super::cancel::{Deadline, MEMORY_STRIDE};
use super::memory::{self, MemoryGuard};
use super::{
    Cause, Counterexample, Engine, Failure, Limit, Limits, Outcome, Reference, Task, threads,
};

/// stateright's breadth-first search.
#[derive(Clone, Copy, Debug)]
pub struct StaterightBfs {
    /// How many threads search, at least one.
    pub threads: usize,
}

impl Engine for StaterightBfs {
    fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
        if task.asked.is_empty() || task.asked.iter().any(Property::is_about_loops) {
            return Reference.explore(task, limits);
        }
        self.walk(task, PropertySet::EMPTY, limits)
    }

    /// It sees no cycles, and rules nothing out.
    fn explore_and_rule_out(
        &self,
        task: &Task,
        endless: PropertySet,
        limits: &Limits,
    ) -> Result<(Outcome, PropertySet), Failure> {
        if task.asked.is_empty() {
            return Reference.explore_and_rule_out(task, endless, limits);
        }
        let outcome = self.walk(task, endless, limits)?;
        Ok((outcome, PropertySet::EMPTY))
    }
}

impl StaterightBfs {
    /// Looks for what a transition can violate, in the space in which others are watched too.
    fn walk(&self, task: &Task, watched: PropertySet, limits: &Limits) -> Result<Outcome, Failure> {
        threads::check(self.threads)?;
        let begin = Instant::now();
        let mut outcome = Outcome {
            asked: task.asked,
            states: 0,
            transitions: 0,
            depth: 0,
            cut_off: None,
            violations: BTreeMap::new(),
            cheapest: false,
            reduced: false,
            bounds: Vec::new(),
            coverage: None,
            lagged: None,
            time: begin.elapsed(),
        };
        let checked = Product::new(&task.program, task.asked.union(watched));
        let met = Arc::new(Met {
            traps: may_stop_time(&task.program).then(Traps::default),
            ..Met::default()
        });
        for property in task.asked.iter() {
            let until = Until::new(limits, begin);
            let to_the_end = ExhaustiveModel {
                until: Some(Arc::clone(&until)),
                met: Arc::clone(&met),
                ..ExhaustiveModel::of(checked.clone(), property)
            };
            let counterexample = self.search(&to_the_end, &mut outcome)?;
            outcome
                .violations
                .extend(counterexample.map(|found| (property, found)));
            if met.mistake.get().is_some() {
                // It has no path there, which people want to see.
                return Ok(Reference.explore_and_rule_out(task, watched, limits)?.0);
            }
            outcome.lagged = met.lagged.get().copied();
            outcome.bounds = checked.cutoffs.reasons();
            outcome.cut_off = until.reached.get().copied();
            if outcome.lagged.is_some() || outcome.cut_off.is_some() {
                break;
            }
        }
        outcome.time = begin.elapsed();
        Ok(outcome)
    }

    /// One run for one property, over the space of all that are asked.
    fn search(
        self,
        to_the_end: &ExhaustiveModel,
        outcome: &mut Outcome,
    ) -> Result<Option<Counterexample>, Failure> {
        let run = || {
            let checker = to_the_end.clone().checker();
            checker.threads(self.threads.max(1)).spawn_bfs().join()
        };
        let checker = super::sequential::guarded(run, Vec::new)
            .map_err(|panicked| Failure::new(Cause::World, panicked.message))?;
        if let Some(until) = &to_the_end.until {
            until.is_walked.store(true, Ordering::Relaxed);
        }
        outcome.states = checker.unique_state_count();
        outcome.transitions = checker.state_count() - 1; // It counts the initial state among them.
        outcome.depth = checker.max_depth() - 1;
        let rebuild = || {
            let path = checker.discovery(to_the_end.property.name());
            path.map(|path| counterexample(to_the_end, path))
        };
        Ok(match &to_the_end.until {
            Some(until) => until.run(&until.deadline().with_grace(), rebuild).flatten(),
            None => rebuild(),
        })
    }
}

fn counterexample(model: &ExhaustiveModel, path: Path<ProductState, Event>) -> Counterexample {
    let encoded = path.encode(model);
    // The first number is that of the initial state.
    let choices = encoded
        .split('/')
        .skip(1)
        .filter_map(|choice| choice.parse().ok())
        .collect();
    Counterexample {
        choices,
        loop_from: None,
    }
}

/// The checked world for stateright's checkers, so that they walk all of it.
///
/// Asked only what the world violates, they stop at the last discovery, and their counts are those of
/// a part. So beside the one property they are asked something that is never true.
#[derive(Clone, Debug)]
pub struct ExhaustiveModel {
    /// The world with the monitors of all properties that are asked of it.
    pub checked: Product,
    /// The property that stateright is asked, one of those. Not `stuck-lock`, which no state violates.
    pub property: Property,
    /// What ends it early all the same.
    until: Option<Arc<Until>>,
    met: Arc<Met>,
}

/// What no search can go on from.
#[derive(Debug, Default)]
struct Met {
    mistake: OnceLock<String>,
    lagged: OnceLock<ClassId>,
    /// `None` if stopped time is not looked for.
    traps: Option<Traps<ProductState>>,
}

/// When to end a search, and why it was ended.
#[derive(Debug)]
struct Until {
    limits: Limits,
    begin: Instant,
    lookout: MemoryGuard,
    reached: OnceLock<Limit>,
    /// Whether the search is over, so that nothing has to end any more.
    is_walked: AtomicBool,
    /// Set once a state has so many events that limits must be checked between them.
    is_wide: AtomicBool,
}

impl Until {
    fn new(limits: &Limits, begin: Instant) -> Arc<Until> {
        Arc::new(Until {
            limits: limits.clone(),
            begin,
            lookout: MemoryGuard::default(),
            reached: OnceLock::new(),
            is_walked: AtomicBool::new(false),
            is_wide: AtomicBool::new(false),
        })
    }

    fn deadline(&self) -> Deadline {
        Deadline::new(&self.limits, self.begin)
    }

    /// Runs `work`, and records the limit if it is cancelled.
    fn run<T>(&self, deadline: &Deadline, work: impl FnOnce() -> T) -> Option<T> {
        deadline
            .run(work)
            .map_err(|limit| self.reached.set(limit))
            .ok()
    }

    fn is_over(&self) -> bool {
        if self.is_walked.load(Ordering::Relaxed) {
            return false;
        }
        // What waits for its turn is most of what it has, and doubles in one piece.
        let at_once = || memory::resident().unwrap_or(0);
        let limit = self.limits.is_over(self.begin);
        if let Some(limit) = limit.or_else(|| self.lookout.limit(at_once)) {
            let _ = self.reached.set(limit); // The first one counts.
        }
        self.reached.get().is_some()
    }
}

impl ExhaustiveModel {
    /// This world, asked this property.
    #[must_use]
    pub fn of(checked: Product, property: Property) -> ExhaustiveModel {
        ExhaustiveModel {
            checked,
            property,
            until: None,
            met: Arc::default(),
        }
    }

    /// The events of a node. Records a model error if time stops there.
    fn events(&self, node: &ProductState) -> Vec<Event> {
        let events = self.checked.events(node);
        if let Some(traps) = &self.met.traps
            && self.met.mistake.get().is_none()
            && !events.iter().any(is_progress)
            && self.checked.is_trapped(node, traps)
        {
            let _ = self.met.mistake.set(trap::MESSAGE.into());
        }
        events
    }
}

impl Model for ExhaustiveModel {
    type State = ProductState;
    type Action = Event;

    fn init_states(&self) -> Vec<ProductState> {
        self.checked.init_states()
    }

    fn actions(&self, node: &ProductState, actions: &mut Vec<Event>) {
        let searching = self
            .until
            .as_ref()
            .filter(|it| !it.is_walked.load(Ordering::Relaxed));
        let Some(until) = searching else {
            return self.checked.actions(node, actions);
        };
        if !until.is_over()
            && let Some(events) = until.run(&until.deadline(), || self.events(node))
        {
            if events.len() > MEMORY_STRIDE {
                until.is_wide.store(true, Ordering::Relaxed);
            }
            actions.extend(events);
        }
    }

    fn next_state(&self, node: &ProductState, event: Event) -> Option<ProductState> {
        if let Some(until) = &self.until
            && until.is_wide.load(Ordering::Relaxed)
            && until.is_over()
        {
            return None;
        }
        match self.checked.told(node, &event) {
            Ok(told) => {
                if let Some(class) = told.lagged {
                    let _ = self.met.lagged.set(class); // The first one counts.
                }
                Some(told.node)
            }
            Err(mistake) => {
                let _ = self.met.mistake.set(mistake.to_string());
                None
            }
        }
    }

    fn properties(&self) -> Vec<stateright::Property<ExhaustiveModel>> {
        let holds: fn(&ExhaustiveModel, &ProductState) -> bool =
            |model, node| !node.violated.contains(model.property);
        vec![
            stateright::Property::always(self.property.name(), holds),
            stateright::Property::sometimes("never", |_, _| false),
        ]
    }
}
