//! A pool of threads that run the schedules of a test. Each thread owns a *lane*, which is a private set of servers and processes.
//!
//! Results come back in the order of their jobs, whichever lane ran them. While it waits, the pool shows the *news* of the lanes: their
//! current activity, and the failures that they have found but that are not yet confirmed.

use std::any::Any;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use fencepost_document::collections::OrderBy;

use super::lane::Lane;
use super::news::News;
use super::settings::Settings;
use crate::error::{Error, Result, check_stop};
use crate::findings::{Progress, Update};
use crate::schedule::Schedule;

const PROGRESS_INTERVAL: Duration = Duration::from_millis(100);

/// A unit of work for a thread. It gets the thread's lane, or the error from starting the lane, and returns whether it has failed.
type Job = Box<dyn FnOnce(Result<&mut Lane>) -> bool + Send>;

/// A job whose output type is erased, so that the code of the channel is compiled only once.
type Task = Box<dyn FnOnce(&mut Lane) -> Result<Output> + Send>;
type Output = Box<dyn Any + Send>;

pub(crate) struct Pool<'a> {
    pub(super) settings: &'a Settings,
    jobs: Sender<Job>,
    stop: &'a AtomicBool,
    deadline: Option<Instant>,
    show: &'a mut dyn FnMut(Update),
    news: News,
    activity: Option<String>,
    /// The failures that were shown as unconfirmed, and still are.
    unconfirmed: BTreeSet<String>,
    pub(super) confirmed: BTreeSet<String>,
    pub(crate) progress: Progress,
}

/// Calls `work` with a pool. All servers and workers have ended when this returns.
pub(crate) fn with_pool<T>(
    settings: &Arc<Settings>,
    stop: &Arc<AtomicBool>,
    show: &mut dyn FnMut(Update),
    work: impl FnOnce(&mut Pool<'_>) -> T,
) -> T {
    let (jobs, queue) = mpsc::channel::<Job>();
    let (queue, news) = (Mutex::new(queue), News::default());
    let next_job = || queue.lock().ok()?.recv().ok();
    std::thread::scope(|scope| {
        for _ in 0..settings.threads {
            scope.spawn(|| {
                let mut lane = None;
                while let Some(job) = next_job() {
                    let started = lane.get_or_insert_with(|| Lane::start(settings, stop, &news));
                    // An error leaves the lane in the middle of a run, so the lane is dropped. A failure to start it is kept for later
                    // jobs.
                    if job(started.as_mut().map_err(|error| error.clone())) {
                        lane.take_if(|it| it.is_ok());
                    }
                }
            });
        }
        work(&mut Pool {
            settings,
            jobs,
            stop,
            deadline: settings
                .timeout
                .and_then(|it| Instant::now().checked_add(it)),
            show,
            news: news.clone(),
            activity: None,
            unconfirmed: BTreeSet::new(),
            confirmed: BTreeSet::new(),
            progress: Progress::default(),
        })
    })
}

impl Pool<'_> {
    /// Runs `job` for each item. After an error no further job starts, and the error of the first item is returned.
    pub(crate) fn map<S: Clone + Send + Sync + 'static, I: Send + 'static, T: Send + 'static>(
        &mut self,
        subject: &S,
        items: Vec<I>,
        job: fn(&S, &mut Lane, &I) -> Result<T>,
    ) -> Result<Vec<T>> {
        let subject = subject.clone();
        let job = move |lane: &mut Lane, item: &I| job(&subject, lane, item);
        let (results, end) = self.map_until_stopped(items, 0, job);
        end.and(check_stop(self.stop)).map(|()| results)
    }

    pub(crate) fn check_stop(&self) -> Result<()> {
        check_stop(self.stop)
    }

    pub(super) fn is_past_deadline(&self) -> bool {
        self.deadline.is_some_and(|it| it <= Instant::now())
    }

    /// Shows the confirmed failures that have not been shown as confirmed before.
    pub(crate) fn show_failures(&mut self, failures: &[(String, Schedule)]) {
        self.progress.violated = failures.len();
        for (name, schedule) in failures {
            self.unconfirmed.remove(name);
            if self.confirmed.insert(name.clone()) {
                let (name, schedule) = (name.clone(), schedule.to_string());
                (self.show)(Update::Failure { name, schedule });
            }
        }
    }

    /// Takes back the failures that were shown, and not confirmed.
    pub(super) fn dismiss_failures(&mut self, reason: &str) {
        for name in std::mem::take(&mut self.unconfirmed) {
            let reason = reason.to_owned();
            (self.show)(Update::Dismissal { name, reason });
        }
    }

    fn show_news(&mut self) {
        for (name, schedule) in self.news.take_failures() {
            if !self.confirmed.contains(&name) && self.unconfirmed.insert(name.clone()) {
                let schedule = schedule.to_string();
                (self.show)(Update::UnconfirmedFailure { name, schedule });
            }
        }
        let activity = self.news.activity();
        if activity != self.activity {
            self.activity.clone_from(&activity);
            (self.show)(Update::Activity(activity));
        }
        (self.show)(Update::Progress(self.progress));
    }

    /// Runs one job on any lane.
    pub(crate) fn run<S: Clone + Send + Sync + 'static, T: Send + 'static>(
        &mut self,
        subject: &S,
        job: fn(&S, &mut Lane) -> Result<T>,
    ) -> Result<T> {
        let mut results = self.map(subject, vec![job], |it, lane, job| job(it, lane))?;
        Ok(results.remove(0))
    }

    /// Like [`Pool::map`], but a stop or an error keeps the results so far. Each successful job adds `weight` to the progress.
    pub(crate) fn map_until_stopped<I: Send + 'static, T: Send + 'static>(
        &mut self,
        items: Vec<I>,
        weight: usize,
        job: impl Fn(&mut Lane, &I) -> Result<T> + Send + Sync + 'static,
    ) -> (Vec<T>, Result<()>) {
        let (job, mut tasks) = (Arc::new(job), Vec::<Task>::new());
        for item in items {
            let job = Arc::clone(&job);
            tasks.push(Box::new(move |lane| Ok(Box::new(job(lane, &item)?))));
        }
        let (outputs, end) = self.run_tasks(tasks, weight);
        let mut results = Vec::new();
        for output in outputs {
            results.push(*output.downcast().expect("the job returns this type"));
        }
        (results, end)
    }

    fn run_tasks(&mut self, tasks: Vec<Task>, weight: usize) -> (Vec<Output>, Result<()>) {
        let (sender, receiver) = mpsc::channel();
        let (count, has_failed) = (tasks.len(), Arc::new(AtomicBool::new(false)));
        for (index, task) in tasks.into_iter().enumerate() {
            let (sender, has_failed) = (sender.clone(), Arc::clone(&has_failed));
            let news = self.news.clone();
            let job: Job = Box::new(move |lane| {
                if has_failed.load(Ordering::Relaxed) {
                    return false;
                }
                let result = lane.and_then(task);
                news.end_activity();
                let is_error = result.is_err();
                has_failed.fetch_or(is_error, Ordering::Relaxed);
                let _ = sender.send((index, result)); // The receiver waits for all senders.
                is_error
            });
            let _ = self.jobs.send(job); // If all threads have panicked, the count below is short.
        }
        drop(sender);
        let mut results = Vec::new();
        loop {
            match receiver.recv_timeout(PROGRESS_INTERVAL) {
                Ok((index, result)) => {
                    self.progress.done += weight * usize::from(result.is_ok());
                    results.push((index, result));
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            if self.is_past_deadline() {
                self.stop.store(true, Ordering::Relaxed);
            }
            self.show_news();
        }
        results.order_by(|it| it.0);
        let end = match results.iter().find_map(|it| it.1.as_ref().err()) {
            _ if check_stop(self.stop).is_err() => Ok(()),
            Some(error) => Err(error.clone()),
            None if results.len() == count => Ok(()),
            None => Err(Error::new("a thread of the test has failed")),
        };
        (
            results.into_iter().filter_map(|it| it.1.ok()).collect(),
            end,
        )
    }
}
