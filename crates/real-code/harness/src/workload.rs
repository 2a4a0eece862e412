//! The *workload* of a run, which says how long each worker works while it holds the lock, and its notation, as in `long,short`.
//!
//! A *worker* is a small program that uses the lock library under test. Short work ends well within one lease, long work outlasts
//! two leases, and endless work outlasts the run. A test of an application runs *copies* of that application instead, and its
//! workload is written as in `copies-2`.

use std::fmt;
use std::str::FromStr;

use clap::ValueEnum;

use crate::names::{MOST_WORKERS, WORKER_NAMES, name_of, named};
use crate::time::Millis;

/// The text before the number of copies in the workload of an application.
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
            // This is the longest timeout that Node and `poll` accept.
            Work::Endless | Work::Application => i32::MAX.unsigned_abs().into(),
        }
    }
}

/// The work of each worker.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Workload(pub(crate) Vec<Work>);

impl Workload {
    /// A workload in which the first workers, one for each permit of the lock, do the work `holder`. The other workers do short
    /// work.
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
