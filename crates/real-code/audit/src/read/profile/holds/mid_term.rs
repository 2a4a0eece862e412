//! Finds the processes that may hold the lock although their log does not show that they acquired it.
//!
//! A log can begin while its process holds the lock, or the line of its election can be missing. That process is a *possible*
//! holder.
//!
//! A *mark* is a line that a rule of the profile has matched. A client's *role* is either holder or *candidate*, which means that it
//! waits for the lock (it is *idle*). Some marks do not show a role, because both a holder and a candidate can log them. A *hold*,
//! or *term*, is a period in which a client acts as the holder, and its *extent* is the longest period that the log allows for it.

use std::collections::{BTreeMap, BTreeSet};

use super::{Holder, State};
use crate::history::{Begins, History, Name};
use crate::read::profile::log::{Log, Mark, StoredTtl};
use crate::read::profile::processes::Clients;
use crate::read::profile::shown::Shows;
use crate::read::profile::{Meaning, restart};
use crate::time::{MINUTE, Nanos, SECOND};

/// The longest time for which a candidate is assumed to keep treating a lease as its own.
const LONGEST_LEASE: Nanos = 5 * MINUTE;

/// Adds an `alive` mark for every lock to each client that does not show a role for any lock. The mark is placed at the client's
/// first line that a rule matches.
pub(super) fn add_marks(
    history: &mut History,
    marks: &mut Vec<Mark>,
    logs: &[Log],
    clients: &Clients,
) {
    let (mut locks, mut known) = (BTreeSet::new(), BTreeSet::new());
    let mut without_lock = Vec::new();
    for mark in marks.iter().filter(|mark| mark.meaning != Meaning::Skip) {
        let record = &history.records[mark.record];
        let client = *clients.by_pid.get(&record.client).unwrap_or(&record.client);
        locks.extend(record.lock);
        if record.lock.is_none() && mark.meaning.continues_hold() {
            without_lock.push(client);
        } else {
            known.insert(client);
        }
    }
    // If there is only one lock, the lines that do not name a lock are about that lock.
    if locks.len() <= 1 {
        known.extend(without_lock);
    }
    let mut first_lines = BTreeMap::<Name, _>::new();
    for (index, (log, client)) in logs.iter().zip(&clients.of_logs).enumerate() {
        let Some(client) = client.filter(|client| !known.contains(client)) else {
            continue;
        };
        let lines = log.activity.iter();
        for line in lines.filter(|line| line.is_skipped || line.shows == Shows::LockUse) {
            let new = (line.time, index, line.line, line.pid);
            let first = first_lines.entry(client).or_insert(new);
            *first = new.min(*first);
        }
    }
    // Without any role, the report says that nothing was checked.
    if known.is_empty() && locks.is_empty() {
        return;
    }
    let mut locks = Vec::from_iter(locks.into_iter().map(Some));
    if locks.is_empty() {
        locks.push(None);
    }
    for (client, (time, log, line, pid)) in first_lines {
        for &lock in &locks {
            marks.push(Mark {
                record: history.push_hold(client, lock, time, &logs[log].file, line),
                log,
                rule: None,
                meaning: Meaning::Alive,
                has_client: false,
                doubt: None,
                lead: None,
                stamp: None,
                zone: None,
                pid,
                shows: Shows::LockUse,
                ttl: StoredTtl::Unchanged,
                expiry: None,
            });
        }
    }
}

impl Holder<'_> {
    /// Follows the first marks that a holder and a candidate can both log. Returns the state before the first mark.
    pub(super) fn before_first_role(&mut self) -> State {
        let end = self.next_role(0);
        if end == 0 || !self.history.has_possible_extents || self.is_candidate_until(end) {
            return State::Unknown;
        }
        let mut marks = self.marks[..end].iter();
        if marks.any(|mark| mark.meaning == Meaning::Renewing) {
            self.begin(0, Begins::EarlierHold);
            self.may_begin_earlier(0, State::Unknown);
            return State::Holding { first: 0, last: 0 };
        }
        // A process logs each hold that begins after its start.
        let mut earlier = self.lines_in(Nanos::MIN, self.time(0)).iter();
        if earlier.any(|(line, _)| restart::is_start(line, None)) {
            return State::Unknown;
        }
        self.may_hold(State::Unknown, 0, end)
    }

    /// A candidate tries to renew only soon after a term or a failed update. Otherwise its election may be missing from the log.
    pub(super) fn renew_as_candidate(&mut self, state: State, index: usize) -> State {
        if !self.history.is_election {
            return state;
        }
        let mut earlier = self.marks[..index].iter();
        let cause = earlier.rposition(|mark| mark.meaning != Meaning::Idle);
        if cause.is_some_and(|cause| self.time_between(cause, index) < LONGEST_LEASE) {
            self.history.assume(&format!(
                "a candidate that tries to renew within {} minutes after its term or a failed \
                 update does not lead, unless it logs its election",
                LONGEST_LEASE / MINUTE
            ));
            return state;
        }
        let end = self.next_role(index);
        if self.is_candidate_until(end) {
            return state;
        }
        self.may_hold(state, index, end)
    }

    /// The index of the first mark from `first` on that shows a role, or else the number of marks.
    fn next_role(&self, first: usize) -> usize {
        let marks = self.marks[first..].iter();
        let unclear = marks.take_while(|mark| mark.meaning.continues_hold());
        first + unclear.count()
    }

    /// Makes the marks `first..end` a possible hold, unless the mark at `end` shows a hold, which reaches back over them.
    fn may_hold(&mut self, before: State, first: usize, end: usize) -> State {
        let next = (end < self.marks.len()).then_some(end);
        if next.is_some_and(|next| {
            !matches!(self.marks[next].meaning, Meaning::Idle | Meaning::NewHold)
        }) {
            return before;
        }
        self.begin(first, Begins::EarlierHold);
        self.may_begin_earlier(first, before);
        let (last, until) = (end - 1, self.bound(end - 1));
        let extent = self.extent(first);
        (extent.until, extent.is_only_possible) = (Some(until), true);
        extent.has_unknown_role = true;
        self.abandon(State::Holding { first, last }, next);
        State::Unknown
    }

    /// Whether the mark at `index` shows that the lines before it are a candidate's: their process acquires the lock, or is idle
    /// immediately afterwards.
    fn is_candidate_until(&self, index: usize) -> bool {
        let is_candidate = match self.marks.get(index).map(|mark| mark.meaning) {
            Some(Meaning::NewHold) => self.history.is_election,
            Some(Meaning::Idle) => self.time_between(index - 1, index) < SECOND,
            _ => false,
        };
        is_candidate && {
            let lines = self.lines_in(self.time(index - 1), self.time(index));
            restart::find(lines, self.marks[index - 1].pid, None, None).is_none()
        }
    }
}
