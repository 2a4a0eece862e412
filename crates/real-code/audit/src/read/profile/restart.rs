//! Finds the line at which a process has restarted, to distinguish the lines of a former lock holder from the lines of the new
//! process.
//!
//! If a holder never logs that it has given up the lock, it may have held the lock until its last line. A restart ends that period.
//! Each line's `shows` says what the line reveals about its process, such as a start or a shutdown. In this file, `holder` is the
//! process id of the holder, if the log has process ids. The section "Restarts" of `docs/internals/audit-rules.md` lists the signs.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use super::log::Log;
use super::shown::{Activity, Shows};
use crate::time::{Nanos, SECOND};

/// The longest time that the start or the shutdown of a process is assumed to take. Kubernetes allows the same time for a shutdown.
pub(super) const TRANSITION: Nanos = 30 * SECOND;

/// A line, and the log that has it.
pub(super) type Logged<'a> = (&'a Activity, &'a Log);

/// Whether a restarted process would get another process id. In a container it often gets the same id: 1, or a little more if an
/// init process or a script runs first. Linux gives the ids below 300 only to the first processes of a host or a container.
fn changes_on_restart(pid: u32) -> bool {
    pid >= 300
}

/// The index of the first line of a new process, if `lines` show a restart.
///
/// `idle_at` is the time of a line that shows the client without the lock, although the client has not logged the end of its hold.
/// The client must have restarted by then, so a weaker sign is enough: a line that resembles the first line of its log. `first` is
/// the hash of the key words of that first line.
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
    // Start-up lines directly before the sign, or before `idle_at`, already belong to the new process.
    let earlier = lines[at(time.saturating_sub(TRANSITION))..end].iter().rev();
    match earlier
        .take_while(|(line, _)| line.shows == Shows::Startup)
        .count()
    {
        0 => start,
        count => Some(end - count),
    }
}

/// The index of the line at which a holder gives up the lock. That is the first line that shows a release. Otherwise, if the last
/// lines are all about a shutdown, it is the first of these lines.
pub(super) fn resignation(lines: &[Logged<'_>]) -> Option<usize> {
    let since = lines.last()?.0.time.saturating_sub(TRANSITION);
    let is_shutdown = |(line, _): &&Logged<'_>| line.shows == Shows::Shutdown && line.time >= since;
    let shutdown = lines.iter().rev().take_while(is_shutdown).count();
    let release = lines
        .iter()
        .position(|(line, _)| line.shows == Shows::Release);
    release.or((shutdown > 0).then(|| lines.len() - shutdown))
}

/// The index of the first sign of a new process. A sign is a line that only a starting process logs, or a line with the id of
/// another process that uses the lock. Any other new id may belong to a child of the holder.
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

/// Whether the line shows the start of a new process. A line that matches `--restart` always does. A line that matches the profile's
/// pattern does not if it has the holder's process id and a restart would have changed that id.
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
