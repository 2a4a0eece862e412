//! Makes sure that only the servers keep the copies apart.
//!
//! The copies share a machine, so a port or a lock on a file can shut B out, and hide a bug that two machines would have.
//! Copy A is therefore frozen at each of its requests, with all that it holds on this machine, and B must pass the checks.
//! B first gets A's servers. If that fails, as it does when A has left a lock or half of a job there, B gets new ones.

use super::checks::{self, CheckResult};
use super::{conduct, timing};
use crate::application::{Application, Baseline, WorkRequest};
use crate::error::{Error, Result};
use crate::schedule::{Fault, Kind, Millis, Schedule};
use crate::simulation::lane::Lane;
use crate::simulation::pool::Pool;
use crate::simulation::record::Record;
use crate::simulation::run::{Frozen, Setup, Timing, freeze, run_from_here};

const A: usize = 0;
const B: usize = 1;

/// Fails unless B can work while A is frozen at each of these requests.
pub(in crate::simulation) fn require(
    pool: &mut Pool<'_>,
    application: &'static Application,
    baseline: &Baseline,
    requests: Vec<WorkRequest>,
) -> Result<()> {
    let experiment = Experiment {
        application,
        timing: timing(application, baseline, None),
    };
    let doubtful = pool.map(requests, move |lane, it| {
        Ok((!experiment.takes_over(lane, it.number)?).then_some(it.number))
    })?;
    let doubtful = Vec::from_iter(doubtful.into_iter().flatten());
    if !doubtful.is_empty() {
        // In one job, because the lanes would compete for the same port or file.
        pool.map(vec![doubtful], move |lane, requests| {
            let mut other = lane.another()?;
            requests
                .iter()
                .try_for_each(|it| experiment.works_on_new_servers(lane, &mut other, *it))
        })?;
    }
    Ok(())
}

#[derive(Clone, Copy)]
struct Experiment {
    application: &'static Application,
    timing: Timing,
}

impl Experiment {
    fn takes_over(self, lane: &mut Lane<'_>, request: u32) -> Result<bool> {
        let frozen = self.freeze_first(lane, request)?;
        let record = self.run_second(lane, frozen.time)?;
        Ok(frozen.has_reached_fault && self.failed_check(lane, &record)?.is_none())
    }

    fn works_on_new_servers(
        self,
        lane: &mut Lane<'_>,
        other: &mut Lane<'_>,
        request: u32,
    ) -> Result<()> {
        // This comes first, because `setup` may remove a lock file.
        checks::set_up(other, self.application)?;
        let _frozen = self.freeze_first(lane, request)?;
        other.share_files_of(lane)?;
        let record = self.run_second(other, 0)?;
        lane.workers[A].kill()?;
        let Some(CheckResult { check, seen, .. }) = self.failed_check(other, &record)? else {
            return Ok(());
        };
        Err(Error::new(format!(
            "copy B cannot work beside copy A: something on this machine shuts it out\n  \
             With A stopped at its request #{request}, and B on servers of its own, the check `{}` fails.\n  \
             Expected:  {}\n  Seen:      {seen}\n  \
             Let each copy listen on $PORT, and keep its lock files and other files of its own in $TMPDIR.\n  {}",
            check.name,
            check.expected(),
            conduct(other, B, &record)
        )))
    }

    fn freeze_first(self, lane: &mut Lane<'_>, request: u32) -> Result<Frozen> {
        checks::set_up(lane, self.application)?;
        let mut schedule = Schedule::of_copies(2);
        schedule.faults.push(Fault {
            worker: A,
            request,
            kind: Kind::Pause,
            until: None,
        });
        freeze(lane, &schedule, alone(A, self.timing))
    }

    fn run_second(self, lane: &mut Lane<'_>, start: Millis) -> Result<Record> {
        let timing = Timing {
            start,
            recovery: self.timing.pause,
            ..self.timing
        };
        run_from_here(lane, &Schedule::of_copies(2), alone(B, timing))
    }

    fn failed_check(self, lane: &mut Lane<'_>, record: &Record) -> Result<Option<CheckResult>> {
        let results = checks::run_all(lane, self.application, record.now)?;
        Ok(results.into_iter().find(|it| !it.has_passed))
    }
}

fn alone(copy: usize, timing: Timing) -> Setup<'static> {
    Setup {
        alone: Some(copy),
        timing: Some(timing),
        ..Setup::ONE_ROUND
    }
}
