//! Finds the holds in the logs of clients. A *hold* is a period in which a client believes that it holds the lock.
//!
//! The events of a log give the period that a hold certainly covers, and its other lines give the period that the hold may cover. A
//! *mark* is a line that a rule of the profile has matched. A *candidate* is a client that does not hold the lock and waits for it.
//!
//! A *profile* is the set of rules for one library's log. Its `kind` is either an *election*, in which the holder is a leader and only
//! a leader logs an end, or a *task*, in which each hold logs one start and one end. A client's *role* is whether it is a holder or a
//! candidate, which is also called a follower or *idle*. A *demotion* is the process in which a leader steps down. The *activity* of a
//! client is all of its lines, which show that its process was running. An `Extent` records the period that a hold may cover.
//!
//! `Holder::step` is a state machine that follows the marks of one client and one lock. Changing the meaning of a mark to `Skip`
//! removes its event from the history.

mod doubles;
mod mid_term;
mod starts;

use std::collections::{BTreeMap, BTreeSet};

use super::later_ends::{self, Unplaced};
use super::log::{Log, Mark};
use super::processes::{Clients, grouped};
use super::restart::{self, Logged};
use super::shown::{Activity, Shows};
use super::{Definition, Kind, Meaning, calendar, threads};
use crate::event::Op;
use crate::history::{Begins, Bound, Extent, History, Name, Record, Wait};
use crate::place::Place;
use crate::stamp::Stamp;
use crate::time::Nanos;

const HOLD: Meaning = Meaning::Event(Op::Hold);

/// A client's role for one lock. `first` and `last` are the indexes of the first and the latest mark of the hold or the wait.
#[derive(Clone, Copy)]
enum State {
    /// The log has not yet shown whether the client holds the lock.
    Unknown,
    Holding {
        first: usize,
        last: usize,
    },
    /// The client has logged the end of its hold or the start of its demotion, and no later line shows that it is idle.
    Ended {
        first: usize,
        last: usize,
        is_complete: bool,
    },
    /// The client has been a candidate since the mark `first`, without a long silence.
    Idle {
        first: usize,
        last: usize,
    },
}

/// Skips each line that continues a hold without naming its lock, if its log has several locks. Such a line proves nothing.
pub(super) fn skip_ambiguous_locks(history: &History, marks: &mut [Mark]) {
    let lock = |it: &Mark| history.records[it.record].lock;
    let locks = grouped(marks.iter().filter_map(|it| Some((it.log, lock(it)?))));
    for mark in marks
        .iter_mut()
        .filter(|mark| mark.meaning.continues_hold())
    {
        if lock(mark).is_none() && locks.get(&mark.log).is_some_and(|it| it.len() > 1) {
            mark.meaning = Meaning::Skip;
        }
    }
}

/// Turns the lines that begin, continue or end a hold into events.
pub(super) fn follow(
    history: &mut History,
    marks: &mut Vec<Mark>,
    profile: &Definition,
    logs: &[Log],
    clients: &Clients,
) {
    let kind = profile.kind;
    let has_idle_rule = profile.has_rule(Meaning::Idle);
    let logs_ends_late = kind == Some(Kind::Election) && profile.has_rule(Meaning::Demoting);
    history.logs_only_holds = true;
    history.has_possible_extents = kind.is_some();
    history.is_election = kind == Some(Kind::Election);
    // Without an `idle` rule, a follower has no way to show its role.
    if history.is_election && has_idle_rule {
        mid_term::add_marks(history, marks, logs, clients);
    }
    let unplaced = later_ends::apply(history, marks, logs);
    let mut activity = BTreeMap::<Name, Vec<_>>::new();
    for (log, client) in logs.iter().zip(&clients.of_logs) {
        if let Some(client) = client.filter(|_| history.has_possible_extents) {
            activity
                .entry(client)
                .or_default()
                .extend(log.activity.iter().map(|it| (it, log)));
        }
    }
    for lines in activity.values_mut() {
        lines.sort_by_key(|(line, _)| (line.time, line.line));
    }
    let activity_of = |client: Name| {
        let lines = activity.get(clients.by_pid.get(&client).unwrap_or(&client));
        lines.map_or(&[][..], Vec::as_slice)
    };
    history.lacks_start_rule = kind.is_some() && !profile.has_rule(Meaning::NewHold);
    history.marks_starts = kind.is_some() || profile.has_rule(Meaning::NewHold);
    if history.lacks_start_rule {
        starts::mark(history, marks, activity_of);
    }
    if kind == Some(Kind::Task) {
        for_each_holder(history, marks, threads::separate);
    } else if !profile.has_rule(Meaning::Demoting) {
        // A demotion can take several lines, so a second end would show nothing.
        doubles::mark(history, marks);
    }
    for mark in marks.iter().filter(|it| it.stamp.is_some()) {
        if history.has_possible_extents && calendar::zone_of(mark, &logs[mark.log]).is_none() {
            let client = history.records[mark.record].client;
            history.clients_without_zone.insert(client);
        }
    }
    let (mut contradictions, mut restarts) = (Vec::new(), BTreeSet::new());
    let (mut resignations, mut untimed) = (BTreeSet::new(), BTreeSet::new());
    for_each_holder(history, marks, |history, marks| {
        let client = history.records[marks[0].record].client;
        let holder = Holder {
            history,
            marks,
            activity: activity_of(client),
            is_unnamed: clients.unnamed.contains(&client),
            has_siblings: clients.by_pid.contains_key(&client),
            contradictions: &mut contradictions,
            restarts: &mut restarts,
            resignations: &mut resignations,
            untimed: &mut untimed,
            is_task: kind == Some(Kind::Task),
            unplaced: &unplaced,
            has_idle_rule,
            logs_ends_late,
            logs_roles: false,
        };
        holder.follow();
    });
    if let Some((file, line)) = restarts.first() {
        history.assume(&match restarts.len() - 1 {
            0 => format!("{file}:{line} shows a restart"),
            more => format!("{file}:{line} and {more} more show restarts"),
        });
    }
    if let Some((file, line)) = resignations.first() {
        history.assume(&format!(
            "a leader does no more work after a line like {file}:{line}"
        ));
    }
    if let Some((file, line)) = untimed.first() {
        history.warnings.push(format!(
            "holders that do not log giving up the lock, and then log a line without a usable \
             time: {}, first at {file}:{line}. They may have held the lock for longer; export \
             the log with timestamps",
            untimed.len()
        ));
    }
    let advice = match kind {
        Some(Kind::Election) => {
            "The audit assumes that the process held the lock before each \
             such line, or possibly held it if the line is a `drop`"
        }
        _ => {
            "The audit does not count these processes as holders; check that no lines are \
             missing"
        }
    };
    history.warn(
        "lines that give up a lock whose acquisition is not logged",
        &contradictions,
        advice,
    );
}

/// Calls `follow` with the marks of each client and lock, sorted by time. Skipped marks form a group of their own.
fn for_each_holder(
    history: &mut History,
    marks: &mut [Mark],
    mut follow: impl FnMut(&mut History, &mut [Mark]),
) {
    let holder = |it: &Mark| {
        let record = &history.records[it.record];
        (record.client, record.lock, it.meaning == Meaning::Skip)
    };
    marks.sort_by_key(|it| (holder(it), history.records[it.record].start));
    for marks in Vec::from_iter(marks.chunk_by_mut(|a, b| holder(a) == holder(b))) {
        follow(history, marks);
    }
}

/// The lines from one time to another, including both ends. `activity` is sorted by time.
fn lines_in<'a>(activity: &'a [Logged<'a>], from: Nanos, until: Nanos) -> &'a [Logged<'a>] {
    let later = &activity[activity.partition_point(|(line, _)| line.time < from)..];
    &later[..later.partition_point(|(line, _)| line.time <= until)]
}

fn bound_at(line: &Activity, log: &Log) -> Bound {
    Bound {
        time: line.time,
        place: Place {
            file: Some(log.file.clone()),
            line: line.line,
        },
    }
}

/// Follows the marks of one client and one lock.
struct Holder<'a> {
    history: &'a mut History,
    marks: &'a mut [Mark],
    /// All lines of the client, sorted by time.
    activity: &'a [Logged<'a>],
    /// Whether the client is identified only by the name of its file.
    is_unnamed: bool,
    /// Whether `activity` also has lines from processes that run beside this client.
    has_siblings: bool,
    /// The events that end a hold whose start is not logged.
    contradictions: &'a mut Vec<usize>,
    /// The file and the line of each restart that has ended a hold.
    restarts: &'a mut BTreeSet<(String, u32)>,
    /// The file and the line of each release or shutdown that is assumed to have ended a hold.
    resignations: &'a mut BTreeSet<(String, u32)>,
    /// The file and the number of each line that has no time and may lengthen a hold.
    untimed: &'a mut BTreeSet<(String, u32)>,
    /// The announced releases whose time cannot be compared with the time of their line, by the index of their event.
    unplaced: &'a BTreeMap<usize, Unplaced>,
    is_task: bool,
    /// Whether the profile has an `idle` rule, so that a process can show without a `drop` that it does not hold the lock.
    has_idle_rule: bool,
    /// Whether the profile has a rule for the start of a demotion. The line for the end of a demotion is then written after the hold
    /// has ended.
    logs_ends_late: bool,
    /// Whether the client has logged `drop` as a follower. Its `hold` is then a change of role too.
    logs_roles: bool,
}

impl<'a> Holder<'a> {
    fn follow(mut self) {
        let start = self.before_first_role();
        let state = (0..self.marks.len()).fold(start, |state, index| self.step(state, index));
        self.abandon(state, None);
        // One expiry is enough to compare the time zones of two clients.
        let expiry = |mark: &Mark| mark.expiry.and_then(Stamp::absolute);
        let has_expiry = |mark: &Mark| mark.meaning == HOLD && expiry(mark).is_some();
        if let Some(last) = self.marks.iter().rposition(has_expiry) {
            self.extent(last).expiry = expiry(&self.marks[last]);
        }
    }

    fn step(&mut self, state: State, index: usize) -> State {
        match (self.marks[index].meaning, state) {
            // `before_first_role` has followed this possible hold to its end.
            (HOLD, State::Unknown) if self.record(index).begins == Begins::EarlierHold => state,
            (HOLD | Meaning::Alive | Meaning::Renewing, State::Holding { first, .. }) => {
                self.marks[index].meaning = HOLD;
                State::Holding { first, last: index }
            }
            (meaning @ (HOLD | Meaning::NewHold), _) => {
                self.abandon(state, Some(index));
                self.begin(index, Begins::NewHold);
                if meaning == HOLD && !self.logs_roles {
                    self.may_begin_earlier(index, state);
                }
                if let State::Idle { first, .. } = state {
                    self.note_wait(first, index);
                }
                State::Holding {
                    first: index,
                    last: index,
                }
            }
            (Meaning::Renewing, State::Idle { .. }) => self.renew_as_candidate(state, index),
            (Meaning::Idle, _) => {
                self.abandon(state, Some(index));
                let first = match state {
                    State::Idle { first, last }
                        if self.time_between(last, index) < Wait::SILENCE =>
                    {
                        first
                    }
                    _ => index,
                };
                State::Idle { first, last: index }
            }
            (Meaning::Event(Op::Drop), _) if !self.is_task => self.step_at_drop(state, index),
            (Meaning::Event(Op::Drop | Op::Lost), _) => self.end(state, index, true),
            (Meaning::Demoting, _) => {
                self.marks[index].meaning = Meaning::Event(Op::Drop);
                self.end(state, index, false)
            }
            _ => state,
        }
    }

    /// Follows a `drop`. A `drop` without a logged hold does not prove that there was a hold, because a follower may log its role in
    /// this way.
    fn step_at_drop(&mut self, state: State, index: usize) -> State {
        let may_end_hold = match state {
            State::Holding { .. } => true,
            State::Ended {
                last, is_complete, ..
            } => !is_complete || self.record(last).op != Op::Drop,
            // A follower would have stated its role at its start.
            State::Unknown => {
                let start = self.time(index).saturating_sub(restart::TRANSITION);
                !self.lines_in(Nanos::MIN, start).is_empty()
            }
            State::Idle { .. } => false,
        };
        if !(may_end_hold || self.has_idle_rule) {
            self.history.assume(
                "a process that logs `drop` without a `hold` is a follower, and logs each change \
                 of its role (or else use `op = \"lost\"`)",
            );
            self.marks[index].meaning = Meaning::Idle;
            self.logs_roles = true;
            return self.step(state, index);
        }
        let next = self.end(state, index, true);
        if let (State::Unknown | State::Idle { .. }, State::Ended { first, .. }) = (state, next) {
            self.extent(first).is_only_possible = true;
        }
        next
    }

    fn time_between(&self, from: usize, until: usize) -> Nanos {
        self.time(until).saturating_sub(self.time(from))
    }

    /// Records how a candidate has waited for the hold that begins at `hold`.
    fn note_wait(&mut self, idle: usize, hold: usize) {
        if self.history.is_election && self.time_between(idle, hold) >= Wait::LONG {
            let mut lines = self.lines_in(self.time(idle), self.time(hold)).iter();
            let error =
                lines.rfind(|(line, _)| matches!(line.shows, Shows::Skipped | Shows::Releasing));
            let last_error = error.map(|(line, _)| line.time);
            self.extent(hold).wait = Some(Wait { last_error });
        }
    }

    /// Follows a mark that ends a hold. `is_complete` is false if the mark only starts a demotion, so that the hold may go on.
    fn end(&mut self, state: State, index: usize, is_complete: bool) -> State {
        let is_late = is_complete && self.logs_ends_late && !matches!(state, State::Ended { .. });
        let upper_bound = is_late.then(|| self.bound(index));
        let is_certain = !is_late || self.move_before_demotion(index);
        let first = match state {
            State::Holding { first, .. } => first,
            State::Unknown => {
                self.begin(0, Begins::EarlierHold);
                self.may_begin_earlier(0, state);
                0
            }
            // Such a profile does not promise that only a holder logs an end.
            _ if !self.history.is_election => {
                self.contradictions.push(self.marks[index].record);
                self.marks[index].meaning = Meaning::Skip;
                return state;
            }
            // The hold ends at some time between `demoting` and `demoted`.
            State::Ended { first, .. } => {
                self.marks[index].meaning = Meaning::Skip;
                self.extent(first).until = Some(self.bound(index));
                first
            }
            State::Idle { .. } => {
                self.contradictions.push(self.marks[index].record);
                self.begin(index, Begins::NewHold);
                self.may_begin_earlier(index, state);
                index
            }
        };
        if upper_bound.is_some() {
            let extent = self.extent(first);
            (extent.until, extent.has_late_end) = (upper_bound, true);
        }
        if !is_certain && first == index {
            self.extent(first).is_only_possible = true;
        } else if !is_certain {
            self.marks[index].meaning = Meaning::Skip;
        }
        if let Some(&Unplaced { latest, lacks }) = self.unplaced.get(&self.marks[index].record) {
            let until = Bound {
                time: latest,
                ..self.bound(index)
            };
            let extent = self.extent(first);
            (extent.until, extent.release_lacks) = (Some(until), Some(lacks));
        }
        State::Ended {
            first,
            last: index,
            is_complete,
        }
    }

    /// Handles a line such as `demoted self`, which is written after the hold has ended. It only shows that its process was still the
    /// holder at its last check of the lock, or at its restart. Turns the mark into a `hold` at that earlier line, and returns whether
    /// the log has such a line since the previous mark.
    fn move_before_demotion(&mut self, index: usize) -> bool {
        let Bound { time, place } = self.bound(index);
        let previous = index.checked_sub(1).map(|mark| self.record(mark));
        // A coarse clock can give the next check the same time, and a file can be in either order.
        let is_earlier = |line: &Activity| {
            line.time < time
                || previous.is_some_and(|mark| (mark.line < line.line) == (line.line < place.line))
        };
        let lines = self.lines_in(previous.map_or(Nanos::MIN, |mark| mark.start), time);
        let check = lines.iter().rfind(|(line, log)| {
            (line.is_skipped || restart::is_start(line, None))
                && place.file.as_ref() == Some(&log.file)
                && is_earlier(line)
        });
        let record = &mut self.history.records[self.marks[index].record];
        record.op = Op::Hold;
        if let Some((line, _)) = check {
            (record.start, record.end, record.line) = (line.time, line.time, line.line);
        }
        check.is_some()
    }

    fn begin(&mut self, index: usize, begins: Begins) {
        let record = &mut self.history.records[self.marks[index].record];
        record.begins = begins;
        self.marks[index].meaning = Meaning::Event(record.op);
    }

    /// Works out how long the hold in `state` may have lasted, when the client takes another role or its log ends. A hold without a
    /// complete end may last until the last line before a restart. `next` is the client's next mark.
    fn abandon(&mut self, state: State, next: Option<usize>) {
        if let State::Ended {
            first,
            last,
            is_complete: true,
        } = state
        {
            return self.extend_over_release(first, last, next);
        }
        let (State::Holding { first, last }
        | State::Ended {
            first,
            last,
            is_complete: false,
        }) = state
        else {
            return;
        };
        if !self.history.has_possible_extents {
            return;
        }
        self.history.assume(
            "a holder that does not log giving up the lock stops holding it after the \
                 last line of its process",
        );
        let (from, until) = (self.time(last), next.map_or(Nanos::MAX, |it| self.time(it)));
        let lines = self.lines_in(from.saturating_add(1), until);
        let pid = self.marks[last].pid;
        let is_idle = next.is_some_and(|it| self.marks[it].meaning == Meaning::Idle);
        let idle_at = (is_idle && matches!(state, State::Holding { .. })).then_some(until);
        let restart = restart::find(lines, pid, idle_at, self.first_line());
        let (mut before, after) = lines.split_at(restart.unwrap_or(lines.len()));
        // A leader is assumed to do no more work after a line that shows a release or a shutdown.
        if let Some(last) = restart::resignation(before).filter(|it| it + 1 < before.len())
            && self.history.is_election
        {
            let (line, log) = before[last];
            self.resignations.insert((log.file.clone(), line.line));
            before = &before[..=last];
        }
        if let Some((new, log)) = after.first()
            && (!self.has_siblings || restart::is_start(new, pid))
        {
            self.restarts.insert((log.file.clone(), new.line));
        }
        // The processes from before the restart can go on logging after it, and their lines extend the hold too.
        let older = after.first().map(|(new, _)| {
            restart::older_processes(self.lines_in(self.time(first), new.time - 1), new)
        });
        // A later restart can get the holder's id again.
        let reuse = after
            .iter()
            .find(|(line, _)| line.pid == pid && restart::is_start(line, pid));
        let outliving = after.iter().filter(|(line, _)| {
            let is_older = older
                .as_ref()
                .zip(line.pid)
                .is_some_and(|(older, pid)| older.contains(&pid));
            is_older && (line.pid != pid || reuse.is_none_or(|(start, _)| line.time < start.time))
        });
        let is_acquired = next.is_some_and(|it| self.marks[it].meaning == Meaning::NewHold);
        let is_repeated = is_acquired && matches!(state, State::Holding { .. }) && from < until;
        if is_repeated && restart.is_none() && self.is_unnamed && self.history.is_election {
            self.extent(first).is_acquired_again = true;
        }
        // The next mark shows that the hold is over, unless that mark starts a task, which can run in another thread.
        let may_go_on = is_acquired && !self.history.is_election;
        let mut own = before.iter().chain(outliving);
        let mut end = from;
        if let Some((line, log)) = own.rfind(|(line, _)| may_go_on || line.time < until) {
            self.extent(first).until = Some(bound_at(line, log));
            end = line.time;
        }
        for (line, log) in self.lines_in(end, end) {
            let untimed = log.untimed_after.get(&line.line);
            self.untimed
                .extend(untimed.map(|line| (log.file.clone(), *line)));
        }
    }

    /// A leader that has lost the lock may work on until it has tried to release it.
    fn extend_over_release(&mut self, first: usize, last: usize, next: Option<usize>) {
        if self.record(last).op != Op::Lost {
            return;
        }
        let (until, pid) = (
            next.map_or(Nanos::MAX, |mark| self.time(mark)),
            self.marks[last].pid,
        );
        let lines = self.lines_in(self.time(last).saturating_add(1), until);
        let is_over = |line: &Activity| {
            restart::is_start(line, pid) || line.time == until && line.shows == Shows::LockUse
        };
        let own = lines.iter().take_while(|(line, _)| !is_over(line));
        let attempts = own.filter(|(line, _)| {
            line.shows == Shows::Releasing
                && pid.zip(line.pid).is_none_or(|(own, other)| own == other)
        });
        if let Some((line, log)) = attempts.last() {
            self.extent(first).until = Some(bound_at(line, log));
        }
    }

    /// The hash of the key words of the client's first line, if that line may come from the start of its process. A process starts as
    /// a candidate.
    fn first_line(&self) -> Option<u32> {
        let may_be_start = self.marks[0].meaning == Meaning::Idle;
        match self.activity.first()?.0.shows {
            Shows::Silence(words) if may_be_start => Some(words),
            _ => None,
        }
    }

    fn lines_in(&self, from: Nanos, until: Nanos) -> &'a [Logged<'a>] {
        lines_in(self.activity, from, until)
    }

    /// A hold without a logged start may reach back to the last known role, or else to the first line of its process.
    fn may_begin_earlier(&mut self, first: usize, before: State) {
        let bound = if let State::Idle { last, .. } | State::Ended { last, .. } = before {
            Some(self.bound(last))
        } else {
            let pid = self.marks[first].pid;
            self.lines_in(Nanos::MIN, self.time(first).saturating_sub(1))
                .iter()
                .find(|(line, _)| pid.zip(line.pid).is_none_or(|(own, other)| own == other))
                .map(|(line, log)| bound_at(line, log))
        };
        if self.history.has_possible_extents && bound.is_some() {
            self.extent(first).from = bound;
        }
    }

    fn extent(&mut self, first: usize) -> &mut Extent {
        self.history
            .extents
            .entry(self.marks[first].record)
            .or_default()
    }

    fn record(&self, index: usize) -> &Record {
        &self.history.records[self.marks[index].record]
    }

    fn time(&self, index: usize) -> Nanos {
        self.record(index).start
    }

    fn bound(&self, index: usize) -> Bound {
        Bound {
            time: self.time(index),
            place: self.history.place(self.marks[index].record),
        }
    }
}
