//! stateright's breadth-first search as an [`Engine`], to cross-check the others.
//!
//! Each run checks one property, because with several stateright keeps the last discovery instead
//! of the first. Counterexamples are real but need not be minimal. Liveness is delegated to
//! [`Reference`].
//!
//! State and memory limits are not enforced. On a timeout, interrupt or memory shortage the model
//! stops yielding successors. It yields them again afterwards, because stateright rebuilds paths by
//! replay.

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
    /// Number of worker threads, at least one.
    pub threads: usize,
}

impl Engine for StaterightBfs {
    fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
        if task.asked.is_empty()
            || task.program.timing.is_some()
            || task.asked.iter().any(Property::is_about_loops)
        {
            return Reference.explore(task, limits);
        }
        self.walk(task, PropertySet::EMPTY, limits)
    }

    /// Rules nothing out, since BFS does not detect cycles.
    fn explore_and_rule_out(
        &self,
        task: &Task,
        liveness: PropertySet,
        limits: &Limits,
    ) -> Result<(Outcome, PropertySet), Failure> {
        if task.asked.is_empty() || task.program.timing.is_some() {
            return Reference.explore_and_rule_out(task, liveness, limits);
        }
        let outcome = self.walk(task, liveness, limits)?;
        Ok((outcome, PropertySet::EMPTY))
    }
}

impl StaterightBfs {
    /// Checks the safety properties in a product that also has the monitors of `watched`.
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
        let findings = Arc::new(Findings {
            traps: may_stop_time(&task.program).then(Traps::default),
            ..Findings::default()
        });
        for property in task.asked.iter() {
            let stop = StopCondition::new(limits, begin);
            let model = ExhaustiveModel {
                stop: Some(Arc::clone(&stop)),
                findings: Arc::clone(&findings),
                ..ExhaustiveModel::of(checked.clone(), property)
            };
            let counterexample = self.search(&model, &mut outcome)?;
            outcome
                .violations
                .extend(counterexample.map(|found| (property, found)));
            if findings.error.get().is_some() {
                // stateright has no path to the error; the reference engine finds one.
                return Ok(Reference.explore_and_rule_out(task, watched, limits)?.0);
            }
            outcome.lagged = findings.lagged.get().copied();
            outcome.bounds = checked.cutoffs.reasons();
            outcome.cut_off = stop.reached.get().copied();
            if outcome.lagged.is_some() || outcome.cut_off.is_some() {
                break;
            }
        }
        outcome.time = begin.elapsed();
        Ok(task.qualify(outcome))
    }

    fn search(
        self,
        model: &ExhaustiveModel,
        outcome: &mut Outcome,
    ) -> Result<Option<Counterexample>, Failure> {
        let run = || {
            let checker = model.clone().checker();
            checker.threads(self.threads.max(1)).spawn_bfs().join()
        };
        let checker = super::sequential::guarded(run, Vec::new)
            .map_err(|panicked| Failure::new(Cause::World, panicked.message))?;
        if let Some(stop) = &model.stop {
            stop.is_finished.store(true, Ordering::Relaxed);
        }
        outcome.states = checker.unique_state_count();
        outcome.transitions = checker.state_count() - 1; // Excludes the initial state.
        outcome.depth = checker.max_depth() - 1;
        let rebuild = || {
            let path = checker.discovery(model.property.name());
            path.map(|path| counterexample(model, path))
        };
        Ok(match &model.stop {
            Some(stop) => stop.run(&stop.deadline().with_grace(), rebuild).flatten(),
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

/// A stateright model that is always explored completely. stateright stops once every property has
/// a discovery, so this adds an unsatisfiable `sometimes` property.
#[derive(Clone, Debug)]
pub struct ExhaustiveModel {
    /// The product of the model and all monitors.
    pub checked: Product,
    /// The safety property to check; it must be among those monitored.
    pub property: Property,
    stop: Option<Arc<StopCondition>>,
    findings: Arc<Findings>,
}

/// Findings that invalidate the search.
#[derive(Debug, Default)]
struct Findings {
    error: OnceLock<String>,
    lagged: OnceLock<ClassId>,
    /// `None` if stopped time is not looked for.
    traps: Option<Traps<ProductState>>,
}

#[derive(Debug)]
struct StopCondition {
    limits: Limits,
    begin: Instant,
    memory_guard: MemoryGuard,
    reached: OnceLock<Limit>,
    /// Set after the search, so that limits do not affect path replay.
    is_finished: AtomicBool,
    /// Set once a state has so many events that limits must be checked between them.
    is_wide: AtomicBool,
}

impl StopCondition {
    fn new(limits: &Limits, begin: Instant) -> Arc<StopCondition> {
        Arc::new(StopCondition {
            limits: limits.clone(),
            begin,
            memory_guard: MemoryGuard::default(),
            reached: OnceLock::new(),
            is_finished: AtomicBool::new(false),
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
        if self.is_finished.load(Ordering::Relaxed) {
            return false;
        }
        // The queue holds most of the memory and doubles in one allocation.
        let at_once = || memory::resident().unwrap_or(0);
        let limit = self.limits.is_over(self.begin);
        if let Some(limit) = limit.or_else(|| self.memory_guard.limit(at_once)) {
            let _ = self.reached.set(limit); // Keep the first.
        }
        self.reached.get().is_some()
    }
}

impl ExhaustiveModel {
    /// Wraps a product to check one property.
    #[must_use]
    pub fn of(checked: Product, property: Property) -> ExhaustiveModel {
        ExhaustiveModel {
            checked,
            property,
            stop: None,
            findings: Arc::default(),
        }
    }

    /// The events of a node. Records a model error if time stops there.
    fn events(&self, node: &ProductState) -> Vec<Event> {
        let events = self.checked.events(node);
        if let Some(traps) = &self.findings.traps
            && self.findings.error.get().is_none()
            && !events.iter().any(is_progress)
            && self.checked.is_trapped(node, traps)
        {
            let _ = self.findings.error.set(trap::MESSAGE.into());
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
            .stop
            .as_ref()
            .filter(|it| !it.is_finished.load(Ordering::Relaxed));
        let Some(stop) = searching else {
            return self.checked.actions(node, actions);
        };
        if !stop.is_over()
            && let Some(events) = stop.run(&stop.deadline(), || self.events(node))
        {
            if events.len() > MEMORY_STRIDE {
                stop.is_wide.store(true, Ordering::Relaxed);
            }
            actions.extend(events);
        }
    }

    fn next_state(&self, node: &ProductState, event: Event) -> Option<ProductState> {
        if let Some(stop) = &self.stop
            && stop.is_wide.load(Ordering::Relaxed)
            && stop.is_over()
        {
            return None;
        }
        match self.checked.told(node, &event) {
            Ok(told) => {
                if let Some(class) = told.lagged {
                    let _ = self.findings.lagged.set(class); // Keep the first.
                }
                Some(told.node)
            }
            Err(error) => {
                let _ = self.findings.error.set(error.to_string());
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
