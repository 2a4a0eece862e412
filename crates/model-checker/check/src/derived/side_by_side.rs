//! Runs independent derived checks on the available threads.
//!
//! A *derived check* checks a changed version of the user's model, for example with a fix or with
//! one more fault. The session *remembers* their results so that later checks can reuse them. A
//! *meter* counts the work of searches.

use std::sync::{Mutex, PoisonError};

use fencepost_search::{Fast, Limits};

use crate::plan::check_plan::CheckPlan;
use crate::run::budget::on_threads;
use crate::run::session::{Backend, Session};

/// A task runs derived checks of the plan that is passed to it.
pub(crate) type Task<'a, T> = Box<dyn FnOnce(&mut Session, &CheckPlan) -> T + Send + 'a>;

impl Session {
    /// Starts the tasks in order, and returns their results in the same order. A task does not see
    /// the results of any other task, and has its own place in the meter, so neither the results
    /// nor the counted work depend on the number of threads.
    pub(crate) fn side_by_side<T: Send>(
        &mut self,
        base: &CheckPlan,
        tasks: Vec<Task<'_, T>>,
    ) -> Vec<T> {
        let (count, before) = (tasks.len(), self.remembered.clone());
        let mut done = Vec::from_iter((0..count).map(|_| None));
        let bases = Vec::from_iter((0..count).map(|_| base.clone().metered(&base.meter, None)));
        let queue = Mutex::new(tasks.into_iter().zip(&bases).zip(&mut done));
        let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
        let work = |session: &mut Session| {
            while let Some(((task, base), done)) = next() {
                // Each task starts with only the results from before this call. What it adds is
                // kept with its answer, and is merged in the order of the tasks at the end.
                session.remembered.clone_from(&before);
                let answer = task(session, base);
                *done = Some((answer, session.remembered.split_off(before.len())));
            }
        };
        match self.backend {
            Backend::Fast(engine) if engine.threads > 1 && self.budget.allows_concurrency() => {
                let (budget, show_progress, notify) =
                    (&self.budget, self.show_progress, self.notify);
                // The tasks run in parallel, so each search uses one thread.
                let backend = || {
                    Backend::Fast(Fast {
                        threads: 1,
                        ..engine
                    })
                };
                on_threads(engine.threads.min(count), &|| {
                    work(&mut Session {
                        budget: budget.for_thread(),
                        show_progress,
                        notify,
                        ..Session::new(backend(), &Limits::default())
                    });
                });
            }
            _ => work(self),
        }
        let (answers, results): (_, Vec<_>) = done.into_iter().flatten().unzip();
        self.remembered = [before, results.concat()].concat();
        answers
    }
}
