//! Decides a timed program's safety and its progress in separate searches.
//!
//! A second thread begins the search for progress early. Its result is used only where one thread would have searched
//! too, so the findings do not depend on the number of threads.

use std::panic::resume_unwind;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use super::Driver;
use crate::engine::{Abort, Pass, Until};
use crate::findings::{Findings, Statistics};
use crate::limits::{Limit, Limits};
use crate::log::Log;
use crate::zones::{FIRST_PROBE, Zones};

/// As much as a main thread usually has.
const STACK_BYTES: usize = 8 << 20;

/// How often an interrupt is passed on to the second thread.
const POLL: Duration = Duration::from_millis(20);

/// The result of the search for progress, and what its driver has recorded.
struct Stage {
    findings: Result<Findings, Abort>,
    counterexamples: Findings,
    largest: Statistics,
    log: Log,
}

/// Sets an interrupt flag when it is dropped, so that a panic stops the second thread too.
#[derive(Default)]
struct Interrupt(Arc<AtomicBool>);

impl Drop for Interrupt {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl Driver<'_> {
    /// The verdicts on safety stand if a limit stops the search for progress.
    pub(super) fn all_stages(&mut self) -> Result<Findings, Abort> {
        let (safety, liveness) = (self.task.safety(), self.task.liveness());
        if self.task.program.timing.is_none() || safety.is_empty() || liveness.is_empty() {
            return self.stage(self.task.asked);
        }
        // What each search gets of a limit on memory would depend on timing.
        let is_parallel = self.threads > 1 && self.limits.memory.is_none();
        let (mut all, early) = match is_parallel {
            true => self.both_at_once()?,
            false => (self.stage(safety)?, None),
        };
        if is_parallel && all.limit() == Some(Limit::NoMemory) {
            all = self.stage(safety)?;
        }
        if self.needs_progress(&all) {
            let early = early.filter(|it| {
                !it.findings
                    .as_ref()
                    .is_ok_and(|it| it.limit() == Some(Limit::NoMemory))
            });
            let stage = early.unwrap_or_else(|| self.progress(self.limits.clone())());
            self.counterexamples.merge(stage.counterexamples);
            self.largest = std::cmp::max_by_key(self.largest, stage.largest, |it| it.states);
            stage
                .log
                .entries()
                .into_iter()
                .for_each(|it| self.task.log.push(it));
            let mut progress = stage.findings?;
            all.finished = safety;
            // The search for safety may have covered a relaxation.
            all.coverage = progress.coverage.take().or(all.coverage);
            all.merge(progress);
        }
        Ok(all)
    }

    fn needs_progress(&self, safety: &Findings) -> bool {
        let is_answered = self.task.until == Until::AnyViolated
            && !safety.violations.is_empty()
            && safety.statistics.states >= FIRST_PROBE;
        safety.limit().is_none() && !is_answered
    }

    /// The search for progress, with a driver of its own.
    fn progress(&self, limits: Limits) -> impl FnOnce() -> Stage + Send + use<> {
        let task = Pass {
            log: Log::default(),
            ..self.task.clone().because("progress, after safety")
        };
        let bounds = self.bounds.clone();
        move || {
            let mut driver = Driver {
                bounds,
                ..Driver::new(&Zones, task, &limits)
            };
            Stage {
                findings: driver.stage(driver.task.liveness()),
                counterexamples: driver.counterexamples,
                largest: driver.largest,
                log: driver.task.log,
            }
        }
    }

    /// The findings about safety, and those about progress if they are needed and a thread could be started.
    fn both_at_once(&mut self) -> Result<(Findings, Option<Stage>), Abort> {
        thread::scope(|scope| {
            let (interrupt, (running, ended)) = (Interrupt::default(), mpsc::channel::<()>());
            let progress = self.progress(Limits {
                interrupt: Some(Arc::clone(&interrupt.0)),
                ..self.limits.clone()
            });
            let helper =
                thread::Builder::new()
                    .stack_size(STACK_BYTES)
                    .spawn_scoped(scope, move || {
                        let _running = running;
                        progress()
                    });
            let safety = self.stage(self.task.safety())?;
            let helper = helper.ok().filter(|_| self.needs_progress(&safety));
            while helper.is_some()
                && self.limits.is_over(self.begin) != Some(Limit::Interrupted)
                && ended.recv_timeout(POLL) == Err(RecvTimeoutError::Timeout)
            {}
            drop(interrupt);
            Ok((
                safety,
                helper.map(|it| it.join().unwrap_or_else(|panic| resume_unwind(panic))),
            ))
        })
    }
}
