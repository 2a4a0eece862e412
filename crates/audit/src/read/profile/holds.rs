//! Finds the holds in the logs of clients. Events give the certain extent of a hold, and other lines its possible one.

use std::collections::BTreeMap;

use super::log::{Activity, Log, Mark};
use super::processes::grouped;
use super::{Definition, Kind, Meaning, threads};
use crate::event::Op;
use crate::history::{Begins, Bound, History, Name};
use crate::place::Place;
use crate::time::{Nanos, show};

const HOLD: Meaning = Meaning::Event(Op::Hold);

/// A client's role for one lock. The numbers are indexes of its marks.
#[derive(Clone, Copy)]
enum State {
    /// The log has not yet shown whether it holds.
    Unknown,
    Holding {
        first: usize,
        last: usize,
    },
    /// It has logged the end of its hold, and nothing since that shows it idle.
    Ended {
        first: usize,
        last: usize,
    },
    Idle {
        last: usize,
    },
}

/// An `alive` line that names no lock proves nothing if its log has several.
pub(super) fn skip_ambiguous_locks(history: &History, marks: &mut [Mark]) {
    let lock = |it: &Mark| history.records[it.record].lock;
    let locks = grouped(marks.iter().filter_map(|it| Some((it.log, lock(it)?))));
    for mark in marks.iter_mut().filter(|it| it.meaning == Meaning::Alive) {
        if lock(mark).is_none() && locks.get(&mark.log).is_some_and(|it| it.len() > 1) {
            mark.meaning = Meaning::Skip;
        }
    }
}

/// Turns the lines that begin, continue or end a hold into events. `clients` has the client of each log.
pub(super) fn follow(
    history: &mut History,
    marks: &mut [Mark],
    profile: &Definition,
    logs: &[Log],
    clients: &[Option<Name>],
) {
    let kind = profile.kind;
    history.logs_only_holds = true;
    history.has_possible_extents = kind == Some(Kind::Election);
    if kind == Some(Kind::Task) {
        for_each_holder(history, marks, threads::separate);
    }
    let mut activity = BTreeMap::<Name, Vec<_>>::new();
    for (log, client) in logs.iter().zip(clients) {
        if let Some(client) = client.filter(|_| history.has_possible_extents) {
            activity
                .entry(client)
                .or_default()
                .extend(log.activity.iter().map(|it| (it, log)));
        }
    }
    for lines in activity.values_mut() {
        lines.sort_by_key(|(line, _)| line.time);
    }
    let mut contradictions = Vec::new();
    for_each_holder(history, marks, |history, marks| {
        let activity = activity.get(&history.records[marks[0].record].client);
        let holder = Holder {
            history,
            marks,
            activity: activity.map_or(&[], Vec::as_slice),
            startup: profile.startup,
            contradictions: &mut contradictions,
        };
        holder.follow();
    });
    let advice = match kind {
        Some(Kind::Election) => "Each counts as a hold",
        _ => "They count as no hold; check that no lines are missing",
    };
    history.warn(
        "lines that end a hold whose start is not logged",
        &contradictions,
        advice,
    );
}

/// Passes on the marks of each client and lock, sorted by time.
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

fn bound_at(line: &Activity, log: &Log) -> Bound {
    Bound {
        time: line.time,
        place: Place {
            file: Some(log.file.clone()),
            line: line.line,
        },
    }
}

/// One client and one lock.
struct Holder<'a> {
    history: &'a mut History,
    marks: &'a mut [Mark],
    /// All lines of the client, sorted by time.
    activity: &'a [(&'a Activity, &'a Log)],
    startup: Nanos,
    contradictions: &'a mut Vec<usize>,
}

impl Holder<'_> {
    fn follow(mut self) {
        let state =
            (0..self.marks.len()).fold(State::Unknown, |state, index| self.step(state, index));
        self.abandon(state, None);
    }

    fn step(&mut self, state: State, index: usize) -> State {
        match (self.marks[index].meaning, state) {
            (HOLD | Meaning::Alive, State::Holding { first, .. }) => {
                self.marks[index].meaning = HOLD;
                State::Holding { first, last: index }
            }
            (meaning @ (HOLD | Meaning::NewHold), _) => {
                self.abandon(state, Some(index));
                self.begin(index, Begins::NewHold);
                if meaning == HOLD {
                    self.may_begin_earlier(index, state);
                }
                State::Holding {
                    first: index,
                    last: index,
                }
            }
            (Meaning::Idle, _) => {
                self.abandon(state, Some(index));
                State::Idle { last: index }
            }
            (Meaning::Event(Op::Drop | Op::Lost), _) => self.end(state, index),
            _ => state,
        }
    }

    fn end(&mut self, state: State, index: usize) -> State {
        let first = match state {
            State::Holding { first, .. } => first,
            State::Unknown => {
                self.begin(0, Begins::EarlierHold);
                self.may_begin_earlier(0, state);
                0
            }
            // Such a profile does not promise that only a holder logs an end.
            _ if !self.history.has_possible_extents => {
                self.contradictions.push(self.marks[index].record);
                self.marks[index].meaning = Meaning::Skip;
                return state;
            }
            // The hold ends at some time between `demoting` and `demoted`.
            State::Ended { first, .. } => {
                self.marks[index].meaning = Meaning::Skip;
                self.may_last_until(first, self.bound(index));
                first
            }
            State::Idle { .. } => {
                self.contradictions.push(self.marks[index].record);
                self.begin(index, Begins::NewHold);
                self.may_begin_earlier(index, state);
                index
            }
        };
        State::Ended { first, last: index }
    }

    fn begin(&mut self, index: usize, begins: Begins) {
        let record = &mut self.history.records[self.marks[index].record];
        record.begins = begins;
        self.marks[index].meaning = Meaning::Event(record.op);
    }

    /// A hold without a logged end may last until the last line of its process. `next` is the mark that shows it over.
    fn abandon(&mut self, state: State, next: Option<usize>) {
        let State::Holding { first, last } = state else {
            return;
        };
        let pid = self.marks[last].pid;
        let has_new_pid = next.is_some_and(|it| self.marks[it].pid != pid);
        let rejoin = next.map_or(Nanos::MAX, |it| self.time(it));
        let restart = next.and_then(|it| self.restart(first, last, it));
        let is_own = |line: &Activity| match pid.zip(line.pid) {
            Some((own, other)) if own != other => false,
            Some(_) if has_new_pid => true,
            _ => restart.is_none_or(|it| line.time < it),
        };
        let lines = self.lines_between(self.time(last), rejoin);
        if let Some((line, log)) = lines.iter().rfind(|(line, _)| is_own(line)) {
            self.may_last_until(first, bound_at(line, log));
        }
    }

    /// When the process started again after a hold, if its log or its profile tells. The report states the reason.
    fn restart(&mut self, first: usize, last: usize, rejoin: usize) -> Option<Nanos> {
        let stated = (self.startup > 0).then(|| {
            let reason = format!(
                "the last {} of lines before a former leader rejoins are from its restart",
                show(self.startup)
            );
            (self.time(rejoin).saturating_sub(self.startup), reason)
        });
        let logged = self
            .repeated_banner(first, rejoin)
            .filter(|it| *it > self.time(last))
            .map(|time| {
                (
                    time,
                    "a process that repeats the first line of its log has restarted".to_owned(),
                )
            });
        let (time, reason) = stated.into_iter().chain(logged).min()?;
        if !self.history.assumptions.contains(&reason) {
            self.history.assumptions.push(reason);
        }
        Some(time)
    }

    /// The time between two marks at which the client repeats its first line, from before it joined the election.
    /// A line that it repeats more often may be ordinary work.
    fn repeated_banner(&self, first: usize, rejoin: usize) -> Option<Nanos> {
        let banner = self.activity.first()?.0.wording?;
        let lines = self.lines_between(self.time(first), self.time(rejoin));
        let mut repeats = lines
            .iter()
            .filter(|(line, _)| line.wording == Some(banner));
        let (line, _) = repeats.next()?;
        (self.marks[0].meaning == Meaning::Idle && repeats.next().is_none()).then_some(line.time)
    }

    /// Excludes both ends.
    fn lines_between(&self, from: Nanos, until: Nanos) -> &[(&Activity, &Log)] {
        let later = &self.activity[self.activity.partition_point(|(line, _)| line.time <= from)..];
        &later[..later.partition_point(|(line, _)| line.time < until)]
    }

    /// A hold without a logged start may reach back to the last known role, or else to the first line of its process.
    fn may_begin_earlier(&mut self, first: usize, before: State) {
        let bound = if let State::Idle { last } | State::Ended { last, .. } = before {
            Some(self.bound(last))
        } else {
            let pid = self.marks[first].pid;
            self.lines_between(Nanos::MIN, self.time(first))
                .iter()
                .find(|(line, _)| pid.zip(line.pid).is_none_or(|(own, other)| own == other))
                .map(|(line, log)| bound_at(line, log))
        };
        if self.history.has_possible_extents && bound.is_some() {
            self.history
                .extents
                .entry(self.marks[first].record)
                .or_default()
                .from = bound;
        }
    }

    fn may_last_until(&mut self, first: usize, bound: Bound) {
        self.history
            .extents
            .entry(self.marks[first].record)
            .or_default()
            .until = Some(bound);
    }

    fn time(&self, index: usize) -> Nanos {
        self.history.records[self.marks[index].record].start
    }

    fn bound(&self, index: usize) -> Bound {
        Bound {
            time: self.time(index),
            place: self.history.place(self.marks[index].record),
        }
    }
}
