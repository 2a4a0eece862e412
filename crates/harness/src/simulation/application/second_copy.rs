//! Makes sure that only the servers keep the copies apart.
//!
//! The copies share a machine, so a port or a lock on a file can shut B out, and hide a bug that two machines would have.
//! Copy A is therefore frozen at each of its requests, with all that it holds on this machine. B gets servers of its own,
//! and must come to send that request too.

use super::plan::distinct;
use super::{checks, conduct, timing};
use crate::application::{Application, Baseline, LoneRequest};
use crate::error::{Error, Result};
use crate::schedule::{Fault, Kind, Millis, Schedule};
use crate::simulation::lane::Lane;
use crate::simulation::pool::Pool;
use crate::simulation::record::{Exchange, Record};
use crate::simulation::run::{Setup, Timing, run_until};
use crate::simulation::worker::shortened;

const A: usize = 0;
const B: usize = 1;

/// The distinct requests of A's lone run that B's has too.
pub(super) fn common_requests(first: &Record, second: &Record, work: Millis) -> Vec<LoneRequest> {
    let exchanges = Vec::from_iter(&first.exchanges);
    let common = |index: usize| {
        let own = exchanges[index];
        let alike = || {
            second
                .exchanges
                .iter()
                .filter(|it| it.pattern == own.pattern)
        };
        let same = alike().find(|it| it.text == own.text);
        Some(LoneRequest {
            number: own.point.request,
            is_write: own.is_write,
            pattern: own.pattern.clone(),
            text: own.text.clone(),
            has_fixed_text: same.is_some(),
            due: same.or(alike().next())?.point.at.time + work,
        })
    };
    distinct(&exchanges, work)
        .into_iter()
        .filter_map(common)
        .collect()
}

/// Fails unless B sends each of these requests while A is frozen at it.
pub(in crate::simulation) fn require(
    pool: &mut Pool<'_>,
    application: &'static Application,
    baseline: &Baseline,
    requests: &[LoneRequest],
) -> Result<()> {
    if requests.is_empty() {
        return Ok(());
    }
    let timing = Timing {
        recovery: baseline.pause + baseline.recovery,
        ..timing(application, baseline, None)
    };
    // In one job, because the lanes would compete for the same port or file.
    let job = move |lane: &mut Lane<'_>, requests: &Vec<LoneRequest>| {
        let mut other = lane.another()?;
        let mut requests = requests.iter();
        requests.try_for_each(|it| compare([lane, &mut other], application, timing, it))
    };
    pool.map(vec![requests.to_vec()], job).map(drop)
}

fn compare<'a>(
    [lane, other]: [&mut Lane<'a>; 2],
    application: &Application,
    timing: Timing,
    request: &LoneRequest,
) -> Result<()> {
    let alone = |copy, end| Setup {
        alone: Some(copy),
        timing: Some(Timing { end, ..timing }),
        ..Setup::ONE_ROUND
    };
    let (plain, mut paused) = (Schedule::of_copies(2), Schedule::of_copies(2));
    paused.faults.push(Fault {
        worker: A,
        request: request.number,
        kind: Kind::Pause,
        until: None,
    });
    let is_sent = |record: &Record| {
        let is_same = |it: &Exchange| {
            it.pattern == request.pattern && (!request.has_fixed_text || it.text == request.text)
        };
        record.exchanges.last().is_some_and(is_same)
    };
    // Both come first, because `setup` may remove a lock file.
    checks::set_up(other, application)?;
    checks::set_up(lane, application)?;
    other.share_files_of(lane)?;
    let _first = run_until(lane, &paused, alone(A, None), &|it| !it.applied.is_empty())?;
    let second = run_until(other, &plain, alone(B, Some(request.due)), &is_sent)?;
    let conduct = conduct(other, B, &second.record);
    other.workers[B].kill()?;
    lane.workers[A].kill()?;
    match is_sent(&second.record) {
        true => Ok(()),
        false => Err(Error::new(format!(
            "copy B cannot work beside copy A: something on this machine shuts it out\n  \
             While A waits at its request #{}, B does not get that far, even on servers of its own:\n  | {}\n  \
             Let each copy listen on $PORT, and keep its lock files in $TMPDIR. Record in a server, not a file, that work is done.\n  {conduct}",
            request.number,
            shortened(&request.text),
        ))),
    }
}
