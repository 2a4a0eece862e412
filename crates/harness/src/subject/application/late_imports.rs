//! Lets the fork server import the modules that a copy imports only after its first statements, as Celery and Django do.
//!
//! A lone run shows which they are. An import can depend on what the program has done before it, so they are used only if
//! that run then repeats its steps.

use std::collections::HashSet;
use std::ffi::OsString;
use std::path::PathBuf;

use super::ApplicationTest;
use super::driver::Timing;
use crate::error::{Error, Result};
use crate::runner::lane::Lane;
use crate::runner::record::Record;
use crate::schedule::Schedule;

fn log(lane: &Lane) -> PathBuf {
    lane.directory.path().join("imports")
}

impl ApplicationTest {
    /// The variable that makes a fork server log the late imports, or run them.
    pub(super) fn import_setting(&self, lane: &Lane) -> (OsString, Option<OsString>) {
        match &self.late_imports {
            None => ("FENCEPOST_IMPORT_LOG".into(), Some(log(lane).into())),
            Some(names) => ("FENCEPOST_IMPORTS".into(), Some(names.into())),
        }
    }

    /// `lone` is a run of copy A with this timing, in this lane.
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
        let (log, mut seen) = (
            std::fs::read_to_string(log(lane)).unwrap_or_default(),
            HashSet::new(),
        );
        let names = Vec::from_iter(log.lines().filter(|it| seen.insert(*it)));
        let test = with(names.join(" "));
        if names.is_empty() {
            return Ok(test);
        }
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
}
