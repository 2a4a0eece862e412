//! How long each worker works, and its text in a schedule.

use std::fmt;
use std::str::FromStr;

use clap::ValueEnum;

use crate::names::{MOST_WORKERS, WORKER_NAMES, name_of, named};
use crate::time::Millis;

/// Precedes the number of an application's copies.
pub(crate) const COPIES: &str = "copies-";

/// How long a worker stays in its critical section.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, ValueEnum)]
pub(crate) enum Work {
    Short,
    Long,
    Endless,
    /// Whatever a copy of an application does.
    #[value(skip)]
    Application,
}

impl Work {
    pub(crate) fn duration(self, lease: Millis) -> Millis {
        match self {
            Work::Short => lease * 3 / 10,
            Work::Long => lease * 5 / 2,
            // The longest timeout of Node and of `poll`.
            Work::Endless | Work::Application => i32::MAX.unsigned_abs().into(),
        }
    }
}

/// The work of each worker.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Workload(pub(crate) Vec<Work>);

impl Workload {
    /// A holder for each permit, and short rivals.
    pub(crate) fn of(holder: Work, permits: usize, workers: usize) -> Workload {
        let mut work = vec![Work::Short; workers];
        work[..permits.min(workers)].fill(holder);
        Workload(work)
    }
}

impl FromStr for Workload {
    type Err = String;

    fn from_str(text: &str) -> Result<Workload, String> {
        let work = text.split(',').map(|it| named(it, "a length of work"));
        let work = work.collect::<Result<Vec<Work>, _>>()?;
        if work.len() <= WORKER_NAMES.len() {
            Ok(Workload(work))
        } else {
            Err(format!("a workload has at most {MOST_WORKERS} workers"))
        }
    }
}

impl fmt::Display for Workload {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.contains(&Work::Application) {
            return write!(out, "{COPIES}{}", self.0.len());
        }
        out.write_str(&self.0.iter().map(name_of).collect::<Vec<_>>().join(","))
    }
}
