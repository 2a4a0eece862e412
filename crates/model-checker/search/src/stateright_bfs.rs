//! stateright's breadth-first search as an [`Engine`], to cross-check the others.
//!
//! Each run checks one property, because with several properties stateright keeps the last *discovery* (its word for a
//! counterexample) instead of the first. Counterexamples are real but need not be minimal. Liveness is delegated to [`Plain`].
//!
//! A `Product` is the model together with the *monitors* that detect violations. It stores counters as *ranks*, which keep only their
//! order, and the search is restarted if that is inexact. A *trap* is a set of states in which time can never advance, which is an
//! error of the model.
//!
//! State and memory limits are not enforced. On a timeout, interrupt or memory shortage the model
//! stops yielding successors. It yields them again afterwards, because stateright rebuilds paths by
//! replay.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use fencepost_language::program::ClassId;
use fencepost_semantics::interpreter::{Event, Product, ProductState, is_progress, may_stop_time};
use fencepost_semantics::property::{CheckId, CheckSet};
use fencepost_semantics::trap::{self, Traps};
use stateright::{Checker, Model, Path};
use web_time::Instant;

use super::cancel::{Deadline, MEMORY_STRIDE};
use super::memory::MemoryGuard;
use crate::counterexample::Counterexample;
use crate::engine::{Abort, Engine, Pass, Restart};
use crate::failure::{Cause, Failure};
use crate::findings::{Findings, Statistics, Stop};
use crate::limits::{Limit, Limits};
use crate::plain::Plain;
use crate::threads;

/// stateright's name for the one property of a run.
const CHECKED: &str = "checked";

/// stateright's breadth-first search.
#[derive(Clone, Copy, Debug)]
pub struct StaterightBfs {
    /// Number of worker threads, at least one.
    pub threads: usize,
}

impl Engine for StaterightBfs {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        if pass.safety().is_empty() || pass.builds_lassos && !pass.liveness().is_empty() {
            return Plain.search(pass, limits);
        }
        threads::check(self.threads)?;
        let begin = Instant::now();
        let product = Product::new(&pass.program, pass.asked);
        let problems = Arc::new(Problems {
            traps: may_stop_time(&pass.program).then(Traps::default),
            ..Problems::default()
        });
        let mut all = Findings {
            asked: pass.asked,
            may_be_suboptimal: true,
            ..Findings::default()
        };
        for property in pass.safety().iter() {
            let stop = StopCondition::new(limits, begin);
            let model = ExhaustiveModel {
                stop: Some(Arc::clone(&stop)),
                problems: Arc::clone(&problems),
                stops_at_violation: pass.until.is_met(pass.asked, pass.safety()),
                ..ExhaustiveModel::of(product.clone(), property)
            };
            let next = self.search_one(&model, &stop)?;
            if let Some(class) = problems.inexact_ranks.get() {
                return Err(Restart::InexactRanks(*class).into());
            }
            if problems.error.get().is_some() {
                // stateright has no path to the error; the plain engine finds one.
                return Plain.search(pass, limits);
            }
            // All runs explore the same states, so only one is counted.
            let counted = if all.stop == Stop::Complete {
                &all
            } else {
                &next
            };
            let statistics = counted.statistics;
            all.merge(next);
            all.statistics = statistics;
            if all.limit().is_some() {
                break;
            }
        }
        if all.stop == Stop::Answered {
            // Breadth-first order ignores faults, so a model error may be cheaper than the violations and yet unseen.
            Plain.search(pass, limits)?;
        }
        all.cutoffs.extend(product.cutoffs.met());
        Ok(all)
    }
}

impl StaterightBfs {
    fn search_one(
        self,
        model: &ExhaustiveModel,
        stop: &StopCondition,
    ) -> Result<Findings, Failure> {
        let run = || {
            let checker = model.clone().checker();
            checker.threads(self.threads.max(1)).spawn_bfs().join()
        };
        let checker = super::plain_search::guarded(run, Vec::new)
            .map_err(|panicked| Failure::new(Cause::Internal, panicked.message))?;
        stop.is_finished.store(true, Ordering::Relaxed);
        let rebuild = || {
            let path = checker.discovery(CHECKED);
            path.map(|path| (model.property, counterexample(model, path)))
        };
        let violation = stop.run(&stop.deadline().for_counterexamples(), rebuild);
        let mut findings = Findings {
            asked: [model.property].into_iter().collect(),
            violations: violation.flatten().into_iter().collect(),
            statistics: Statistics {
                states: checker.unique_state_count(),
                transitions: checker.state_count() - 1, // Excludes the initial state.
                depth: checker.max_depth() - 1,
                ..Statistics::default()
            },
            ..Findings::default()
        };
        match stop.reached.get() {
            Some(limit) => findings.stop = Stop::Limit(*limit),
            None if model.stops_at_violation && !findings.violations.is_empty() => {}
            None => findings.complete(CheckSet::EMPTY),
        }
        Ok(findings)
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

/// A stateright model that is explored completely. stateright stops once every property has a discovery, so this model adds a
/// `sometimes` property that is never satisfied.
#[derive(Clone, Debug)]
pub struct ExhaustiveModel {
    /// The product of the model and all monitors.
    pub checked: Product,
    /// The safety property to check; it must be among those monitored.
    pub property: CheckId,
    stop: Option<Arc<StopCondition>>,
    problems: Arc<Problems>,
    /// Set by the engine if it needs only the counterexample.
    stops_at_violation: bool,
}

/// What invalidates the search.
#[derive(Debug, Default)]
struct Problems {
    error: OnceLock<String>,
    inexact_ranks: OnceLock<ClassId>,
    /// `None` if time cannot stop in this program, or if the search does not look for that error.
    traps: Option<Traps<ProductState>>,
}

/// Decides when a limit ends the search, and remembers which limit it was.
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
        // stateright's queue holds most of the memory and doubles in one allocation, so the next allocation may be as large as all
        // memory in use.
        let at_once = || fencepost_memory::resident().unwrap_or(0);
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
    pub fn of(checked: Product, property: impl Into<CheckId>) -> ExhaustiveModel {
        ExhaustiveModel {
            checked,
            property: property.into(),
            stop: None,
            problems: Arc::default(),
            stops_at_violation: false,
        }
    }

    /// The events of a node. Records a model error if time stops there.
    fn events(&self, node: &ProductState) -> Vec<Event> {
        let events = self.checked.events(node);
        if let Some(traps) = &self.problems.traps
            && self.problems.error.get().is_none()
            && !events.iter().any(is_progress)
            && self.checked.is_trapped(node, traps)
        {
            let _ = self.problems.error.set(trap::MESSAGE.into());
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
            Ok(step) => {
                if let Some(class) = step.lagged {
                    let _ = self.problems.inexact_ranks.set(class); // Keep the first.
                }
                Some(step.node)
            }
            Err(error) => {
                let _ = self.problems.error.set(error.to_string());
                None
            }
        }
    }

    fn properties(&self) -> Vec<stateright::Property<ExhaustiveModel>> {
        let holds: fn(&ExhaustiveModel, &ProductState) -> bool =
            |model, node| !node.violated.contains(model.property);
        let mut properties = vec![stateright::Property::always(CHECKED, holds)];
        if !self.stops_at_violation {
            properties.push(stateright::Property::sometimes("never", |_, _| false));
        }
        properties
    }
}
