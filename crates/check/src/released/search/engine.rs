//! The released [`Engine`] trait, and its adapters to and from the engines that the driver runs.

use fencepost_language::program::properties::Selection;
use fencepost_search::fast::{Distributed, Reductions};
use fencepost_search::parallel::cluster::ClusterSession;
use fencepost_search::{
    self as inner, Abort, Cause, Failure, Findings, Limits, Pass, Reference, Restart,
    StaterightBfs, Task, Undecided, driver,
};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, CheckSet, PropertySet, carrier};

use super::results::Outcome;

/// A state-space search algorithm.
pub trait Engine {
    /// Explores every state of the abstract model, within the limits. Where an abstraction is
    /// inexact the verdict is unknown. Prefer [`explore`](super::explore), which refines such abstractions.
    ///
    /// # Errors
    ///
    /// A run-time error of the model or a panic of the checker, with the path to it.
    fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure>;

    /// For a distributed engine: a local one, for follow-up searches that the other processes do
    /// not know about.
    fn local(&self) -> Option<Box<dyn Engine>> {
        None
    }

    /// Like [`Engine::explore`], and also returns those `liveness` properties that were shown to
    /// hold. The others remain undecided.
    ///
    /// # Errors
    ///
    /// As [`Engine::explore`].
    fn explore_and_rule_out(
        &self,
        task: &Task,
        liveness: PropertySet,
        limits: &Limits,
    ) -> Result<(Outcome, PropertySet), Failure> {
        let mut outcome = match self.built_in_engine() {
            Some(engine) => run_pass(&*engine, &ruling_out(task, liveness), limits)?,
            None => self.explore(&with(task, liveness), limits)?,
        };
        let findings = outcome.to_findings();
        let ruled_out = liveness
            .iter()
            .filter(|it| findings.unviolated.contains(*it));
        outcome.violations.retain(|it, _| !liveness.contains(*it));
        let ruled_out: PropertySet = ruled_out.collect();
        outcome.asked = task.asked.union(ruled_out);
        Ok((outcome, ruled_out))
    }

    /// Lets the driver run one of Fencepost's own engines directly.
    #[doc(hidden)]
    fn built_in_engine(&self) -> Option<Box<dyn inner::Engine>> {
        None
    }
}

fn with(task: &Task, more: PropertySet) -> Task {
    Task {
        asked: task.asked.union(more),
        ..task.clone()
    }
}

fn ruling_out(task: &Task, liveness: PropertySet) -> Pass {
    Pass {
        builds_lassos: !Pass::new(task).liveness().is_empty(),
        ..Pass::new(&with(task, liveness))
    }
}

/// One pass, in which a reason to restart makes every verdict unknown.
fn run_pass(engine: &dyn inner::Engine, pass: &Pass, limits: &Limits) -> Result<Outcome, Failure> {
    let nothing = Outcome {
        asked: pass.asked.iter().filter_map(carrier::of).collect(),
        ..Outcome::default()
    };
    match driver::run_pass(engine, pass, limits) {
        Ok(findings) => {
            if findings.cutoffs.contains(&Cutoff::ForgottenGrant)
                && let Some(program) = pass.program.with_kept_grants()
            {
                let pass = Pass {
                    program: program.into(),
                    is_local: true,
                    ..pass.clone()
                };
                return run_pass(engine, &pass, limits);
            }
            let open = findings.open();
            let is_known = |it: &_| findings.limit().is_some() || !open.contains(*it);
            Ok(Outcome {
                asked: findings
                    .asked
                    .iter()
                    .filter(is_known)
                    .filter_map(carrier::of)
                    .collect(),
                ..Outcome::of(&findings)
            })
        }
        Err(Abort::Failure(failure)) => Err(failure),
        Err(Abort::Restart(Restart::InexactRanks(class))) => Ok(Outcome {
            lagged: Some(class),
            ..nothing
        }),
        Err(Abort::Restart(Restart::TooManyIds)) => Ok(Outcome {
            bounds: vec![Cutoff::LiveIds.reason().to_owned()],
            ..nothing
        }),
        Err(Abort::Restart(_)) => Err(Failure::new(Cause::World, driver::REPEATED_RESTART)),
    }
}

/// The default engine, which searches the compiled model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fast {
    /// Number of worker threads, at least one.
    pub threads: usize,
    /// The symmetry reductions to apply.
    pub reductions: Reductions,
}

impl Default for Fast {
    fn default() -> Fast {
        inner::Fast::default().into()
    }
}

impl From<inner::Fast> for Fast {
    fn from(engine: inner::Fast) -> Fast {
        Fast {
            threads: engine.threads,
            reductions: engine.reductions,
        }
    }
}

impl Fast {
    fn inner(self) -> inner::Fast {
        inner::Fast {
            threads: self.threads,
            reductions: self.reductions,
        }
    }

    /// Searches on a cluster. Process 0 gets the outcome; the others get an empty one.
    ///
    /// # Errors
    ///
    /// As [`Engine::explore`], or if a peer is lost.
    pub fn explore_together(
        &self,
        task: &Task,
        limits: &Limits,
        session: &ClusterSession,
    ) -> Result<Outcome, Failure> {
        self.together(&Pass::new(task), limits, session)
    }

    fn together(
        self,
        pass: &Pass,
        limits: &Limits,
        session: &ClusterSession,
    ) -> Result<Outcome, Failure> {
        let engine = self.inner();
        match run_pass(&Distributed { engine, session }, pass, limits) {
            result if session.reports() => result,
            // All processes must learn of a reason to restart.
            Ok(outcome) if outcome.lagged.is_some() || outcome.has_met(Cutoff::LiveIds) => {
                Ok(outcome)
            }
            Err(failure) if failure.cause != Cause::Model => Err(failure),
            _ => Ok(Outcome::default()),
        }
    }

    /// Like [`Engine::explore_and_rule_out`], on a cluster. It reports nothing as ruled out: only
    /// process 0 would know, and all processes must run the same passes.
    ///
    /// # Errors
    ///
    /// As [`Fast::explore_together`].
    pub fn rule_out_together(
        &self,
        task: &Task,
        liveness: PropertySet,
        limits: &Limits,
        session: &ClusterSession,
    ) -> Result<Outcome, Failure> {
        let mut outcome = self.together(&ruling_out(task, liveness), limits, session)?;
        outcome.asked = outcome
            .asked
            .iter()
            .filter(|id| task.asked.contains(*id))
            .collect();
        Ok(outcome)
    }
}

macro_rules! built_in {
    ($($engine:ty => $inner:expr),*) => {$(
        impl Engine for $engine {
            fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
                run_pass(&$inner(*self), &Pass::new(task), limits)
            }

            fn built_in_engine(&self) -> Option<Box<dyn inner::Engine>> {
                Some(Box::new($inner(*self)))
            }
        }
    )*};
}

built_in!(
    Fast => Fast::inner,
    Reference => std::convert::identity,
    StaterightBfs => std::convert::identity
);

/// The engine that the driver should run for a released one.
pub fn adapted<'a>(engine: &'a (impl Engine + ?Sized)) -> Box<dyn inner::Engine + 'a> {
    match engine.built_in_engine() {
        Some(engine) => engine,
        None => Box::new(Custom(engine)),
    }
}

/// An engine that a library user has written.
struct Custom<'a, E: ?Sized>(&'a E);

impl<E: Engine + ?Sized> Custom<'_, E> {
    /// A released engine knows leaks only as the selected property of a program.
    fn search_leaks_apart(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let (mut others, mut leaks) = (pass.clone(), pass.clone());
        others.asked = pass.asked.filter(|it| it != CheckId::LeakedLock);
        leaks.asked = pass.asked.filter(|it| it == CheckId::LeakedLock);
        leaks.program = pass.program.select(Selection::LeakedLock).into();
        let mut all = Findings::default();
        // A pass without lassos may leave leaks open.
        for part in [Some(others), pass.builds_lassos.then_some(leaks)]
            .iter()
            .flatten()
        {
            if !part.asked.is_empty() {
                all.merge(inner::Engine::search(self, part, limits)?);
            }
        }
        Ok(all)
    }
}

impl<E: Engine + ?Sized> inner::Engine for Custom<'_, E> {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        if pass.is_local
            && let Some(local) = self.0.local()
        {
            let mut pass = pass.clone();
            pass.is_local = false;
            return Custom(&*local).search(&pass, limits);
        }
        if pass.asked.contains(CheckId::LeakedLock) && !pass.program.checks_leaks() {
            return self.search_leaks_apart(pass, limits);
        }
        let task = |asked: CheckSet| Task {
            program: pass.program.clone(),
            asked: asked.iter().filter_map(carrier::of).collect(),
        };
        let (mut outcome, asked) = if pass.builds_lassos {
            (
                self.0.explore(&task(pass.asked), limits)?,
                pass.asked.into(),
            )
        } else {
            let (safety, liveness) = (task(pass.safety()), task(pass.liveness()).asked);
            let (outcome, ruled_out) = self.0.explore_and_rule_out(&safety, liveness, limits)?;
            (outcome, safety.asked.union(ruled_out))
        };
        if outcome.has_met(Cutoff::LiveIds) {
            return Err(Restart::TooManyIds.into());
        }
        if let Some(class) = outcome.lagged {
            return Err(Restart::InexactRanks(class).into());
        }
        outcome.asked = asked;
        let mut findings = outcome.findings_in(&pass.program);
        // The driver raises this doubt itself, and settles it.
        let undecided = &mut findings.undecided;
        undecided.retain(|_, it| *it != Undecided::MergedNotices);
        Ok(findings)
    }

    fn is_custom(&self) -> bool {
        true
    }
}
