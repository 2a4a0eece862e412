//! Tells the lines of a former holder from those of its restart.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use super::log::Log;
use super::shown::{Activity, Shows};
use crate::time::{Nanos, SECOND};

/// The longest that a start or a shutdown is taken to last. Kubernetes gives a shutdown as long.
pub(super) const TRANSITION: Nanos = 30 * SECOND;

/// A line, and the log that has it.
pub(super) type Logged<'a> = (&'a Activity, &'a Log);

/// Whether a restart would get another id. In a container it often gets the same: 1, or a few more after an init
/// process or a script. Linux leaves the ids below 300 to the first processes of a host or a container.
fn changes_on_restart(pid: u32) -> bool {
    pid >= 300
}

/// The index of the first line of a new process. `idle_at` is the time of a line that shows the client without the lock,
/// although it has logged no end. It must have started again by then, so a line like the `first` of its log is enough.
pub(super) fn find(
    lines: &[Logged<'_>],
    holder: Option<u32>,
    idle_at: Option<Nanos>,
    first: Option<u32>,
) -> Option<usize> {
    let at = |time: Nanos| lines.partition_point(|(line, _)| line.time < time);
    let repeated = || {
        let is_first = |index: &usize| Some(lines[*index].0.shows) == first.map(Shows::Silence);
        (at(idle_at?.saturating_sub(TRANSITION))..lines.len()).rfind(is_first)
    };
    let start = find_sign(lines, holder).or_else(repeated);
    let time = start.map(|it| lines[it].0.time).or(idle_at)?;
    let end = start.unwrap_or_else(|| at(time));
    let earlier = lines[at(time.saturating_sub(TRANSITION))..end].iter().rev();
    match earlier
        .take_while(|(line, _)| line.shows == Shows::Startup)
        .count()
    {
        0 => start,
        count => Some(end - count),
    }
}

/// The index of the line at which a holder gives up: a release, or the first of some last lines about its shutdown.
pub(super) fn resignation(lines: &[Logged<'_>]) -> Option<usize> {
    let since = lines.last()?.0.time.saturating_sub(TRANSITION);
    let is_shutdown = |(line, _): &&Logged<'_>| line.shows == Shows::Shutdown && line.time >= since;
    let shutdown = lines.iter().rev().take_while(is_shutdown).count();
    let release = lines
        .iter()
        .position(|(line, _)| line.shows == Shows::Release);
    release.or((shutdown > 0).then(|| lines.len() - shutdown))
}

/// The index of the first sign of a new process: a line that only a start logs, or one with the id of another process
/// that uses the lock. Any other new id may be a child of the holder.
fn find_sign(lines: &[Logged<'_>], holder: Option<u32>) -> Option<usize> {
    let successor = lines
        .iter()
        .filter(|(line, _)| {
            matches!(
                line.shows,
                Shows::LockUse | Shows::Skipped | Shows::Releasing
            )
        })
        .find_map(|(line, _)| line.pid.filter(|pid| holder.is_some_and(|it| it != *pid)));
    lines.iter().position(|(line, _)| {
        is_start(line, holder) || successor.is_some() && line.pid == successor
    })
}

/// Whether only a start logs the line, and its process id allows that it is not the holder's.
pub(super) fn is_start(line: &Activity, holder: Option<u32>) -> bool {
    match line.shows {
        Shows::Restart => line.pid != holder || !holder.is_some_and(changes_on_restart),
        shows => shows == Shows::StatedRestart,
    }
}

/// The ids of the processes that logged before a new one started, and may have outlived its start.
pub(super) fn older_processes(earlier: &[Logged<'_>], new: &Activity) -> BTreeSet<u32> {
    let pids = earlier.iter().filter_map(|(line, _)| line.pid);
    pids.filter(|pid| new.pid.map_or(changes_on_restart(*pid), |it| it != *pid))
        .into_set()
}
