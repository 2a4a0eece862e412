//! Decides whether the runs of an application may skip what [earlier runs](super::earlier_runs) have shown, and runs them in that way.
//!
//! This *shortcut* applies when a run reaches the same data and files as an earlier passing run, and so would continue in the same way.
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. A *check* is the
//! user's query or command that examines the data after a run. A *traced* run logs which files its processes use.
//!
//! A [state](super::state) leaves out the files outside the test. One traced run therefore shows whether the copies or the checks
//! write such files, and which of them they look at.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use fencepost_clock::{FileUse, Mechanism};

use super::driver::{Copies, Observer, Timing};
use super::earlier_runs::EarlierRuns;
use super::inputs::Inputs;
use super::{ApplicationTest, checks};
use crate::error::{Error, Result};
use crate::findings::{Findings, Progress, Violation};
use crate::runner::lane::Lane;
use crate::runner::pool::Pool;
use crate::runner::record::Record;
use crate::runner::run::Run;
use crate::runner::subject::Subject;
use crate::runner::trial::Trial;
use crate::schedule::Schedule;

/// The traced run takes as long as several schedules. It is done only when this many schedules have run and this many are left, so that
/// it slows down neither the first failure nor a short search.
const FEWEST_SCHEDULES: usize = 16;

#[derive(Clone)]
pub(super) enum Shortcut {
    Never,
    Undecided,
    With(Arc<EarlierRuns>),
}

impl Shortcut {
    /// Rules the shortcut out unless each copy exits when it runs alone, because a daemon has state in its memory at all times.
    pub(super) fn for_lone_runs(records: &[Record]) -> Shortcut {
        if records.iter().all(|it| !it.exits.is_empty()) {
            Shortcut::Undecided
        } else {
            Shortcut::Never
        }
    }
}

/// Whether a program only loads a library. Libraries have too many files to compare them in each state. Python also tries to
/// write its compiled modules at each start, if their directory is read-only.
fn loads_library(file_use: &FileUse, project: &Path) -> bool {
    let (path, directories): (_, &[_]) = match file_use {
        FileUse::Inspect(path) | FileUse::Read(path) => {
            (path, &["__pycache__", "lib", "lib64", "node_modules"])
        }
        FileUse::Write(path) => (path, &["__pycache__"]),
        FileUse::Connect(_) | FileUse::Other => return false,
    };
    let path = path.strip_prefix(project).unwrap_or(path);
    !path.starts_with("/var/lib")
        && path
            .iter()
            .any(|name| directories.iter().any(|it| name == *it))
}

impl ApplicationTest {
    pub(super) fn decide_on_shortcut(
        &mut self,
        pool: &mut Pool<'_>,
        findings: &mut Findings,
    ) -> Result<()> {
        let Progress { done, planned, .. } = pool.progress;
        let is_worthwhile = done.min(planned.saturating_sub(done)) >= FEWEST_SCHEDULES;
        let is_over = || {
            findings.must_start_again()
                || self.options.fail_fast && !self.failures(findings).is_empty()
        };
        if matches!(self.shortcut, Shortcut::Undecided) && is_worthwhile && !is_over() {
            let inputs = pool.run(self, Self::find_inputs)?;
            findings.can_shorten_runs = inputs.is_some();
            self.shortcut = inputs.map_or(Shortcut::Never, |it| {
                Shortcut::With(EarlierRuns::new(it).into())
            });
        }
        Ok(())
    }

    /// The files outside the test that the copies and the checks look at. `None` if their state cannot be observed.
    fn find_inputs(&self, lane: &mut Lane) -> Result<Option<Inputs>> {
        // A `setup` that cannot be replayed may reset some state outside the test.
        let is_setup_contained = self.application.setup.is_none() || self.setup_inputs.is_some();
        if !(is_setup_contained && Mechanism::can_trace()) {
            return Ok(None);
        }
        let earlier = Arc::default();
        self.set_up(lane)?;
        // The flag is `can_shorten`. This call only tests whether the servers' data can be observed.
        if Observer::new(lane, &earlier, false)?.is_none() {
            return Ok(None);
        }
        lane.news.begin("tracing which files the program uses");
        lane.keep_workers(0);
        let uses = self.traced().file_uses(lane, &earlier);
        lane.keep_workers(0);
        match uses {
            Err(Error::Interrupted) => Err(Error::Interrupted),
            // Other errors only rule out the shortcut. The program has run without the tracer before, and will do so again.
            uses => Ok(uses.ok().flatten().and_then(|it| Inputs::of(it, lane))),
        }
    }

    /// Lets all copies do their work and look for more. `None` unless that run passes and has a state that can be observed.
    fn file_uses(
        &self,
        lane: &mut Lane,
        earlier: &Arc<EarlierRuns>,
    ) -> Result<Option<BTreeSet<FileUse>>> {
        let timing = Timing {
            recovery: 2 * (self.baseline.work + self.application.every),
            ..self.timing(None)
        };
        let schedule = Schedule::of_copies(self.options.most_workers());
        let record = self.run_observed(lane, &schedule, timing, earlier, false)?;
        let mut uses = BTreeSet::from([FileUse::Read(self.application.directory.clone())]);
        for copy in &lane.workers {
            uses.extend(copy.clock.file_uses());
        }
        let results = checks::run_all(self, lane, record.now)?;
        let has_passed = results.iter().all(|it| it.has_passed);
        uses.extend(results.into_iter().flat_map(|it| it.file_uses));
        uses.retain(|it| !loads_library(it, &self.application.directory));
        let is_observable = !record.states.is_empty() && !earlier.has_missed_state(lane);
        Ok((has_passed && is_observable).then_some(uses))
    }

    fn run_observed(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        timing: Timing,
        earlier: &Arc<EarlierRuns>,
        can_shorten: bool,
    ) -> Result<Record> {
        self.set_up(lane)?;
        let driver =
            Copies::new(self, timing).with_observer(Observer::new(lane, earlier, can_shorten)?);
        Run::start(driver, lane, schedule, None)?.finish()
    }

    /// Runs a schedule, and judges its checks and its copies. Only a run that passes can be shortened, so a shortened run that fails is
    /// repeated in full, with `can_shorten` set to false.
    pub(super) fn run_trial(
        &self,
        lane: &mut Lane,
        trial: &Trial,
        can_shorten: bool,
    ) -> Result<(Record, Vec<Violation>)> {
        let (schedule, timing) = (&trial.schedule, self.timing(None));
        let earlier = match &self.shortcut {
            Shortcut::With(earlier) => Some(earlier),
            Shortcut::Never | Shortcut::Undecided => None,
        };
        let mut record = match earlier {
            Some(earlier) => self.run_observed(lane, schedule, timing, earlier, can_shorten)?,
            None => self.run_copies(lane, schedule, timing, None)?,
        };
        let mut violations = Vec::new();
        if !record.has_known_ending {
            let results = self.run_checks(lane, &record)?;
            if record.is_shortened && results.iter().any(|it| !it.has_passed) {
                return self.run_trial(lane, trial, false);
            }
            violations = self.failed_checks(results, &mut record);
        }
        let earlier = earlier.filter(|it| !it.has_missed_state(lane));
        let has_passed_checks = violations.is_empty() && record.early_end.is_none();
        if has_passed_checks {
            violations = self.failures_to_recover(lane, trial, &mut record)?;
        }
        if record.is_shortened && !(has_passed_checks && violations.is_empty() && earlier.is_some())
        {
            return self.run_trial(lane, trial, false);
        }
        if has_passed_checks {
            self.compare_failed_copy(&mut record, &violations);
            earlier.inspect(|it| it.add_passing_run(&record));
        }
        Ok((record, violations))
    }
}
