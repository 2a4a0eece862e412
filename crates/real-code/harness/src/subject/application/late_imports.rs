//! Lets the fork server import the modules that a copy imports only after its first statements, as Celery and Django do.
//!
//! With `--fork`, the *fork server* imports a Python program once, and forks a process for each start. A *copy* is one running instance
//! of the application under test, and a *lone* copy runs without the other copies. A *schedule* is the faults of one run, and a run
//! *repeats its steps* if their hash, the `digest`, is the same.
//!
//! A lone run shows which modules these *late imports* are. An import can depend on what the program has done before it, so they are
//! imported early only if that run then repeats its steps. For a pass, one schedule of each kind must also repeat its steps without the
//! early import. The first failure must also recur without it.

use std::collections::HashSet;
use std::ffi::OsString;
use std::path::PathBuf;

use super::ApplicationTest;
use super::driver::Timing;
use crate::error::{Error, Result};
use crate::findings::Findings;
use crate::runner::lane::Lane;
use crate::runner::pool::Pool;
use crate::runner::record::Record;
use crate::runner::subject::Subject;
use crate::runner::trial::Trial;
use crate::schedule::Schedule;

fn log(lane: &Lane) -> PathBuf {
    lane.directory.path().join("imports")
}

fn announce(lane: &Lane, schedule: &Schedule) {
    lane.news.begin(format!(
        "running {schedule} with fewer imports before the fork"
    ));
}

impl ApplicationTest {
    /// The variable that makes a fork server log the late imports, or run them.
    pub(super) fn import_setting(&self, lane: &Lane) -> (OsString, Option<OsString>) {
        match &self.late_imports {
            None => ("FENCEPOST_IMPORT_LOG".into(), Some(log(lane).into())),
            Some(names) => ("FENCEPOST_IMPORTS".into(), Some(names.into())),
        }
    }

    /// Returns the test with its late imports decided. `lone` is a run of copy A with this timing, in this lane.
    pub(super) fn with_late_imports(
        &self,
        lane: &mut Lane,
        timing: Timing,
        lone: &Record,
    ) -> Result<Self> {
        let with = |names: String| ApplicationTest {
            late_imports: Some(names),
            ..self.clone()
        };
        if self.late_imports.is_some() {
            return Ok(self.clone());
        }
        let (log, mut seen) = (
            std::fs::read_to_string(log(lane)).unwrap_or_default(),
            HashSet::new(),
        );
        let names = Vec::from_iter(log.lines().filter(|it| seen.insert(*it)));
        let test = with(names.join(" "));
        if names.is_empty() {
            return Ok(test);
        }
        // End the existing processes, so that the next run starts a fork server with the new setting.
        lane.keep_workers(0);
        // The requests that an import sends would be missing only from the second run.
        for _ in 0..2 {
            match test.run_copies(lane, &Schedule::of_copies(1), timing, Some(0)) {
                Ok(record) if record.digest() == lone.digest() => {}
                Err(Error::Interrupted) => return Err(Error::Interrupted),
                _ => {
                    lane.keep_workers(0);
                    return Ok(with(String::new()));
                }
            }
        }
        Ok(test)
    }

    fn without_late_imports(&self) -> Option<Self> {
        let names = self.late_imports.as_ref();
        names
            .is_some_and(|it| !it.is_empty())
            .then(|| ApplicationTest {
                late_imports: Some(String::new()),
                ..self.clone()
            })
    }

    /// Repeats one schedule of each kind without importing early. A setting that an early import has missed, such as a timeout, may
    /// matter only after a fault.
    pub(super) fn confirm_pass_without_late_imports(
        &self,
        pool: &mut Pool<'_>,
        findings: &mut Findings,
    ) -> Result<()> {
        let Some(test) = self.without_late_imports() else {
            return Ok(());
        };
        let samples = findings.first_of_each_kind.values().cloned().collect();
        let repeats = pool.map(&test, samples, |test, lane, (schedule, digest)| {
            announce(lane, schedule);
            lane.keep_workers(0);
            let record = test.run_copies(lane, schedule, test.timing(None), None)?;
            Ok(record.digest() == *digest)
        })?;
        findings.rejects_late_imports = repeats.contains(&false);
        findings.has_late_imports = true;
        Ok(())
    }

    pub(super) fn confirm_failure_without_late_imports(
        &mut self,
        pool: &mut Pool<'_>,
        findings: &mut Findings,
    ) -> Result<()> {
        let is_open = !self.has_confirmed_failure && findings.longer_recovery.is_none();
        let test = self.without_late_imports().filter(|_| is_open);
        let Some((test, (_, schedule))) = test.zip(self.failures(findings).into_iter().next())
        else {
            return Ok(());
        };
        let passes = pool.map(&test, vec![schedule], |test, lane, schedule| {
            announce(lane, schedule);
            lane.keep_workers(0);
            let outcome = test.judge(lane, Trial::of(schedule.clone()));
            lane.keep_workers(0);
            Ok(outcome?.violations.is_empty())
        })?;
        self.has_confirmed_failure = true;
        findings.rejects_late_imports = passes.contains(&true);
        Ok(())
    }
}
