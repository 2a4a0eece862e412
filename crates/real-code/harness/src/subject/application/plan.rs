//! Chooses the next schedules to try for an application: which faults and changes of order to add to a run, and at which requests.
//!
//! A *copy* is one instance of the application, and the other copies are its *rivals*. In a *late* schedule, the rivals start only at the
//! first fault or yield. An *exchange* is a request with its reply, and its *pattern* is its text without the values that vary. A *yield*
//! is not a fault, but lets the rivals go first. An *instant* is all that happens at one value of the virtual clock. An *extension* is a
//! request, the kind of fault to add there, and a priority, which only decides how early the search tries the new schedule.

use std::collections::{BTreeSet, HashMap, HashSet};

use fencepost_document::collections::IntoTree;

use super::ApplicationTest;
use crate::fault::Trigger;
use crate::fault_kind::Kind;
use crate::runner::record::{Exchange, FaultPoint, Moment, Record};
use crate::runner::trial::{Extension, Priority};
use crate::schedule::Schedule;
use crate::server::node::PRIMARY;
use crate::time::Millis;

/// How many writes that differ only in their values get faults.
const WRITE_REPEATS: usize = 4;
/// How many pauses run before all other faults. A small first batch finds the usual bug soon.
const FIRST_PAUSES: usize = 4;

/// The faults after which a copy may leave its work half done.
const INTERRUPTIONS: [Kind; 5] = [
    Kind::Pause,
    Kind::Crash,
    Kind::LoseRequest,
    Kind::LoseReply,
    Kind::ErrorReply,
];

/// The exchanges after the last fault began, other than its own.
fn after_faults(record: &Record) -> Vec<&Exchange> {
    let is_after = |it: &&Exchange| {
        let (place, at) = ((it.point.worker, it.point.request), it.point.at);
        let mut faults = record.applied.iter();
        faults.all(|it| it.from <= at && (it.fault.worker, it.fault.request) != place)
    };
    record.exchanges.iter().filter(is_after).collect()
}

/// The positions of the exchanges that do not just repeat an earlier exchange after the same predecessor. Until `work_end`, a
/// few writes with new values count too. A `work_end` of 0 turns that exception off.
fn distinct(exchanges: &[&Exchange], work_end: Millis) -> Vec<usize> {
    let (mut latest, mut texts) = (HashMap::new(), HashMap::<_, HashSet<_>>::new());
    let is_distinct = |index: &usize| {
        let exchange = exchanges[*index];
        // A copy that has slept begins something new.
        let previous = latest
            .insert(exchange.point.worker, exchange)
            .filter(|it| it.point.at.time == exchange.point.at.time);
        let seen = texts
            .entry((previous.map(|it| &it.pattern), &exchange.pattern))
            .or_default();
        let is_work = exchange.is_write && exchange.point.at.time < work_end;
        let most = if is_work { WRITE_REPEATS } else { 1 };
        seen.len() < most && seen.insert((previous.map(Exchange::text), exchange.text()))
    };
    (0..exchanges.len()).filter(is_distinct).collect()
}

/// The exchanges at the positions that `distinct` returns.
pub(super) fn distinct_exchanges<'a>(
    exchanges: &[&'a Exchange],
    work_end: Millis,
) -> Vec<&'a Exchange> {
    let positions = distinct(exchanges, work_end).into_iter();
    positions.map(|it| exchanges[it]).collect()
}

/// If the last fault is a pause of full length, the requests of rivals after which that pause could have ended instead.
pub(super) fn early_ends(record: &Record) -> BTreeSet<Trigger> {
    let last = record.applied.last();
    let Some(pause) = last.filter(|it| it.fault.kind == Kind::Pause && it.fault.until.is_none())
    else {
        return BTreeSet::new();
    };
    let during = record
        .exchanges
        .iter()
        .filter(|it| it.point.at >= pause.from && it.point.at.time < pause.until);
    let positions = distinct(&Vec::from_iter(during), 0).into_iter();
    positions
        .filter_map(|it| u32::try_from(it + 1).ok())
        .map(Trigger::Request)
        .into_set()
}

impl ApplicationTest {
    /// The exchanges at which a further fault is tried.
    fn points<'r>(&self, record: &'r Record) -> Vec<&'r Exchange> {
        distinct_exchanges(&after_faults(record), self.baseline.work)
    }

    fn admits(&self, exchange: &Exchange, kind: Kind) -> bool {
        let node = exchange.point.node;
        exchange.point.admits(kind)
            && match kind {
                Kind::Reset => exchange.has_other_connection,
                // The first server has the lock, so only what a check reads there is known to be work.
                Kind::WorkError => node != PRIMARY || self.checked.has_any_of(exchange),
                _ if kind.is_lag() => node == PRIMARY && exchange.is_write,
                _ => self.application.servers[node - PRIMARY].kind.supports(kind),
            }
    }

    /// The writes that a check can see. If there are no such writes, this returns all writes.
    fn likely_writes<'r>(&self, points: &[&'r Exchange]) -> Vec<&'r Exchange> {
        let mut writes = Vec::from_iter(points.iter().copied().filter(|it| it.is_write));
        if writes.iter().any(|it| self.checked.has_any_of(it)) {
            writes.retain(|it| self.checked.has_any_of(it));
        }
        writes
    }

    /// The request at which a kind of fault is tried early, which is the first `likely` write if possible. A crash does more damage
    /// just after that write.
    fn first_place(
        &self,
        kind: Kind,
        points: &[&Exchange],
        likely: &[&Exchange],
    ) -> Option<Moment> {
        let first = likely
            .first()
            .map(|it| it.point)
            .filter(|_| kind == Kind::Crash);
        let after = points.iter().filter(|it| {
            first.is_some_and(|first| it.point.worker == first.worker && it.point.at > first.at)
        });
        let writes = points.iter().filter(|it| it.is_write);
        let mut candidates = after.chain(likely).chain(writes).chain(points);
        candidates
            .find(|it| self.admits(it, kind))
            .map(|it| it.point.at)
    }

    pub(super) fn faults(&self, schedule: &Schedule, record: &Record) -> Vec<Extension> {
        let is_first = schedule.faults.is_empty();
        // A late rival matters if the fault frees the lock immediately. It also matters if a rival that starts together with the first
        // copy could finish that copy's interrupted work for it.
        let suits_late = |it: &Kind| {
            it.can_free_lock() || self.baseline.has_several_writers && INTERRUPTIONS.contains(it)
        };
        let kinds = Kind::faults().filter(|it| self.options.tries(*it));
        let kinds =
            Vec::from_iter(kinds.filter(|it| !(schedule.is_late && is_first) || suits_late(it)));
        let points = self.points(record);
        let likely = self.likely_writes(&points);
        let early = kinds.iter().filter(|_| !schedule.is_late);
        let firsts = Vec::from_iter(
            early.filter_map(|it| Some((self.first_place(*it, &points, &likely)?, *it))),
        );
        let mut faults = Vec::new();
        for exchange in &points {
            let at = exchange.point.at;
            let is_likely = likely.iter().take(FIRST_PAUSES).any(|it| it.point.at == at);
            for &kind in kinds.iter().filter(|it| self.admits(exchange, **it)) {
                let priority = match (kind, exchange.is_write) {
                    (Kind::Pause, _) if is_likely => Priority::FirstStop,
                    _ if firsts.contains(&(at, kind)) => Priority::FirstOfKind,
                    (Kind::Pause | Kind::Crash | Kind::LoseReply, true) => Priority::Stop,
                    (Kind::Pause | Kind::Crash, false) | (Kind::DelayCommit, _) => {
                        Priority::StopAtRead
                    }
                    _ => Priority::Other,
                };
                faults.push((exchange.point, kind, priority));
            }
        }
        for start in (0..schedule.workload.0.len())
            .filter(|_| is_first)
            .map(FaultPoint::start)
        {
            faults.extend(
                kinds
                    .iter()
                    .filter(|it| start.admits(**it))
                    .map(|it| (start, *it, Priority::FirstOfKind)),
            );
        }
        faults
    }

    /// The writes that a rival can overtake, in the instants that no earlier run had after the same kinds of fault.
    pub(super) fn yields(&mut self, schedule: &Schedule, record: &Record) -> Vec<Extension> {
        // The number of changes of order that the schedule already has.
        let count = schedule.faults.len() - schedule.fault_count();
        // A pause that ends early gets no yields, because the different early ends already give the different orders.
        if count >= self.options.yields().into()
            || schedule.faults.iter().any(|it| it.until.is_some())
        {
            return Vec::new();
        }
        let mut overtaken = Vec::new();
        if schedule.is_late && schedule.faults.is_empty() {
            overtaken = self.points(record);
        }
        for instant in after_faults(record).chunk_by(|a, b| a.point.at.time == b.point.at.time) {
            let patterns = instant.iter().map(|it| it.pattern.clone()).collect();
            let has_rival = |index: &usize| {
                instant[*index..]
                    .iter()
                    .any(|it| it.point.worker != instant[*index].point.worker)
            };
            if has_rival(&0) && self.reordered.insert((schedule.kinds(), patterns)) {
                let races = distinct(instant, 0)
                    .into_iter()
                    .filter(has_rival)
                    .map(|it| instant[it]);
                overtaken.extend(races.filter(|it| it.is_write));
            }
        }
        let priority = if schedule.fault_count() == 0 {
            Priority::Yield
        } else {
            Priority::Other
        };
        let orders = [Kind::Yield, Kind::Overlap].into_iter();
        let all =
            orders.flat_map(|kind| overtaken.iter().map(move |it| (it.point, kind, priority)));
        all.filter(|(point, kind, _)| point.admits(*kind)).collect()
    }

    /// A kind of fault is most likely to show something new at the first request with each pattern. Among the extensions with the
    /// ordinary priority, the extensions at later requests with the same pattern therefore run last.
    pub(super) fn put_off_repetitions(
        &mut self,
        schedule: &Schedule,
        record: &Record,
        extensions: &mut [Extension],
    ) {
        for (point, kind, priority) in extensions {
            let place = (point.worker, point.request);
            let mut exchanges = record.exchanges.iter();
            if let Some(exchange) =
                exchanges.find(|it| (it.point.worker, it.point.request) == place)
                && !self
                    .planned
                    .insert((*kind, exchange.pattern.clone(), schedule.is_late))
                && *priority == Priority::Other
            {
                *priority = Priority::Repetition;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each word is an exchange, whose first letter is its pattern. A capital is a write.
    fn positions(words: &str, work_end: Millis) -> Vec<usize> {
        let exchange = |word: &str| {
            Exchange::of(
                FaultPoint::start(0),
                &word[..1],
                word,
                word.starts_with(char::is_uppercase),
            )
        };
        let exchanges = Vec::from_iter(words.split(' ').map(exchange));
        distinct(&Vec::from_iter(&exchanges), work_end)
    }

    #[test]
    fn a_repetition_gets_faults_only_after_a_new_predecessor_or_with_new_values() {
        assert_eq!(positions("p p p p", 1), [0, 1]);
        assert_eq!(positions("U C I C", 0), [0, 1, 2, 3]);
        assert_eq!(positions("s U1 C U2 C U3 C", 0), [0, 1, 2, 3]);
        assert_eq!(positions("s U1 C U2 C U3 C", 1), [0, 1, 2, 3, 4, 5, 6]);
        assert_eq!(positions("U1 U2 U3 U4 U5 U6 U7 D", 1), [0, 1, 2, 3, 4, 7]);
    }
}
