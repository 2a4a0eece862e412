//! A [`Schedule`] is everything that varies between two runs of `test`, such as the work and the faults. This file also has its
//! notation, as in `short,short/A:3:pause`.
//!
//! That example has two workers, A and B, that both do short work under the lock, and A pauses at its third request. The *workload* is the
//! length of each worker's work. A *round* is one acquisition, the work and the release, and a *rest* is the sleep between two rounds.
//! The list of faults can also have changes of order, such as a *yield*, which lets the other workers go first and is not counted as
//! a fault. A test of an application runs *copies* of that application in place of workers.

use std::fmt;
use std::str::FromStr;

use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::names::{MOST_WORKERS, name_of, named, worker_name};
use crate::time::Millis;
use crate::workload::{COPIES, Work, Workload};

/// How long every worker rests between its rounds, in tenths of a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Rest(u8);

const REST: &str = "rest-";
const THREADS: &str = "threads";
const SAME_CLOCK: &str = "same-clock";
const TWICE: &str = "twice";
const AGAIN: &str = "again";
const LATE: &str = "late";
const START: &str = "start-";

impl Rest {
    /// The rests that the search tries. They fall between the usual periods of renewal, and after the end of a lease.
    const VARIED: [Rest; 6] = [Rest(1), Rest(2), Rest(4), Rest(7), Rest(11), Rest(25)];
    /// The longest rest that a schedule can name. It fits in a run, which goes on for at least three leases after a worker's `drop`.
    const LONGEST: u8 = 25;
}

impl FromStr for Rest {
    type Err = String;

    fn from_str(text: &str) -> Result<Rest, String> {
        let rest = (0..=Rest::LONGEST)
            .map(Rest)
            .find(|it| it.to_string() == text);
        rest.ok_or_else(|| {
            format!(
                "`{text}` is not a valid rest; write a number of leases with one decimal, from \
                 {} to {}",
                Rest(0),
                Rest(Rest::LONGEST)
            )
        })
    }
}

impl fmt::Display for Rest {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{REST}{}.{}", self.0 / 10, self.0 % 10)
    }
}

/// When the workers take a second round, although no option asks for one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum AddedRound {
    /// The schedule has `/twice`.
    AfterUsualRest,
    /// The schedule ends with `/again`. The workers rest until the faults are over.
    AfterFaults,
}

/// Everything that varies between two runs:
/// `WORKLOAD[/threads][/same-clock][/twice][/START][/REST][/FAULT]...[/again]`.
///
/// For an application it is `[copies-N/][late/]FAULT[/FAULT]...`, or `none`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Schedule {
    pub(crate) workload: Workload,
    /// Whether A runs two threads that contend.
    pub(crate) has_threads: bool,
    /// Whether the workers read the same time, to the nanosecond.
    pub(crate) has_same_clock: bool,
    pub(crate) added_round: Option<AddedRound>,
    /// Whether the other copies of an application start only at the first fault or yield of A.
    pub(crate) is_late: bool,
    /// When the workers start, in milliseconds after a whole second.
    pub(crate) start: Millis,
    pub(crate) rest: Option<Rest>,
    pub(crate) faults: Vec<Fault>,
}

/// The kinds of fault of a schedule without faults.
const NO_FAULT: &str = "none";

fn joined(mut kinds: Vec<Kind>) -> String {
    kinds.retain(|it| !it.is_order());
    kinds.sort();
    if kinds.is_empty() {
        NO_FAULT.to_owned()
    } else {
        kinds.iter().map(name_of).collect::<Vec<_>>().join("+")
    }
}

impl Schedule {
    pub(crate) const LATER_STARTS: [Millis; 3] = [300, 600, 900];

    pub(crate) fn without_faults(workload: Workload) -> Schedule {
        Schedule {
            workload,
            has_threads: false,
            has_same_clock: false,
            added_round: None,
            is_late: false,
            start: 0,
            rest: None,
            faults: Vec::new(),
        }
    }

    pub(crate) fn of_copies(count: usize) -> Schedule {
        Schedule::without_faults(Workload(vec![Work::Application; count]))
    }

    pub(crate) fn is_of_application(&self) -> bool {
        self.workload.0.contains(&Work::Application)
    }

    /// The schedules without faults that try other rests than the default.
    pub(crate) fn with_varied_rests(workload: &Workload) -> impl Iterator<Item = Schedule> {
        let rests = Rest::VARIED
            .into_iter()
            .filter(|_| !workload.0.contains(&Work::Endless));
        rests.map(|rest| Schedule {
            rest: Some(rest),
            ..Schedule::without_faults(workload.clone())
        })
    }

    /// The schedules without faults that start within a second. A lease that is rounded to whole seconds then ends early.
    pub(crate) fn with_later_starts(workload: &Workload) -> [Schedule; 3] {
        Schedule::LATER_STARTS.map(|start| Schedule {
            start,
            ..Schedule::without_faults(workload.clone())
        })
    }

    /// The schedules in which two threads of A each do this work: alone, and against the rivals of the workload.
    pub(crate) fn with_threads(workload: &Workload, work: Work) -> [Schedule; 2] {
        [&[], &workload.0[1..]].map(|rivals| Schedule {
            has_threads: true,
            ..Schedule::without_faults(Workload([&[work], rivals].concat()))
        })
    }

    /// When a worker's second thread starts: during short work, and out of step with the usual periods of polling.
    pub(crate) fn second_thread_of(&self, worker: usize, lease: Millis) -> Option<Millis> {
        (self.has_threads && worker == 0).then_some(lease / 15)
    }

    /// Whether the schedule has the default start, rests and rounds. The search adds faults only to such a schedule.
    pub(crate) fn has_default_times(&self) -> bool {
        self.start == 0 && self.rest.is_none() && !self.adds_round()
    }

    pub(crate) fn adds_round(&self) -> bool {
        self.added_round.is_some()
    }

    pub(crate) fn adds_round_after_faults(&self) -> bool {
        self.added_round == Some(AddedRound::AfterFaults)
    }

    /// Whether the schedule adds a round after its faults, and has a fault for that round to follow.
    pub(crate) fn has_round_after_fault(&self) -> bool {
        self.adds_round_after_faults() && self.fault_count() > 0
    }

    /// How long a worker sleeps between its rounds.
    pub(crate) fn rest_of(&self, worker: usize, lease: Millis) -> Millis {
        // The numbers are tenths of a lease, and worker 0 is A.
        let default = Rest(match (self.adds_round_after_faults(), worker) {
            // These rests outlast a fault and the lease that it leaves behind. A rival comes back while A holds the lock.
            (true, 0) => 40,
            (true, _) => 38,
            // Some defects need a second round immediately, and others need it after the first lease has ended.
            (false, 0) => 0,
            (false, _) => 15,
        });
        lease * Millis::from(self.rest.unwrap_or(default).0) / 10
    }

    /// The number of faults in the schedule. A change of order does not count as a fault.
    pub(crate) fn fault_count(&self) -> usize {
        self.faults.iter().filter(|it| !it.kind.is_order()).count()
    }

    /// The kinds of its faults, by which findings are grouped: `none`, `pause`, `pause+crash`.
    pub(crate) fn kinds(&self) -> String {
        joined(self.faults.iter().map(|fault| fault.kind).collect())
    }

    /// Reads kinds of fault in any order, and writes them as [`Schedule::kinds`] does.
    pub(crate) fn normalised_kinds(text: &str) -> Result<String, String> {
        let names = text.split('+').filter(|_| text != NO_FAULT);
        names
            .map(|name| named(name, "a kind of fault"))
            .collect::<Result<_, _>>()
            .map(joined)
    }

    /// A key that sorts the simplest schedule first. It prefers the fewest faults, then the least work, then faults of earlier workers,
    /// and then faults of fixed length.
    pub(crate) fn complexity(&self) -> impl Ord + Clone + use<> {
        let faults: Vec<_> = self
            .faults
            .iter()
            .map(|it| (it.worker, it.kind, it.until, it.connection))
            .collect();
        (
            self.fault_count(),
            faults.len(),
            (self.added_round, self.has_threads, self.has_same_clock),
            self.workload.0.len(),
            self.workload.clone(),
            (self.is_late, self.start, self.rest),
            faults,
        )
    }

    pub(crate) fn has(&self, is_wanted: impl Fn(Kind) -> bool) -> bool {
        self.faults.iter().any(|fault| is_wanted(fault.kind))
    }
}

impl FromStr for Schedule {
    type Err = String;

    fn from_str(text: &str) -> Result<Schedule, String> {
        let mut parts = text.split('/').peekable();
        let copies = (2..=MOST_WORKERS).find(|it| {
            parts
                .next_if(|part| *part == format!("{COPIES}{it}"))
                .is_some()
        });
        let is_late = parts.next_if_eq(&LATE).is_some();
        let is_of_application =
            parts.next_if_eq(&NO_FAULT).is_some() || is_late || copies.is_some();
        let workload = match parts.next_if(|it| !is_of_application && !it.contains(':')) {
            Some(text) => text.parse::<Workload>().map_err(|error| {
                format!(
                    "{error}. A schedule starts with its workload, as in \
                     short,short/A:3:pause. Only the schedule of an application does not have a \
                     workload, as in A:3:pause"
                )
            })?,
            None => Schedule::of_copies(copies.unwrap_or(2)).workload,
        };
        let has_threads = parts.next_if_eq(&THREADS).is_some();
        let has_same_clock = parts.next_if_eq(&SAME_CLOCK).is_some();
        let is_twice = parts.next_if_eq(&TWICE).is_some();
        let added_round = if parts.clone().next_back() == Some(AGAIN) {
            if is_twice || has_threads || workload.0.iter().any(|work| *work > Work::Long) {
                return Err(format!(
                    "/{AGAIN} needs workers with short or long work, and no /{TWICE} or /{THREADS}"
                ));
            }
            parts.next_back();
            Some(AddedRound::AfterFaults)
        } else {
            is_twice.then_some(AddedRound::AfterUsualRest)
        };
        let start = parts
            .next_if(|it| it.starts_with(START))
            .map_or(Ok(0), |text| {
                (1..1000)
                    .find(|it| text == format!("{START}{it}ms"))
                    .ok_or_else(|| {
                        format!(
                            "`{text}` is not a valid start time; write {START}1ms to \
                             {START}999ms"
                        )
                    })
            })?;
        let rest = parts
            .next_if(|it| it.starts_with(REST))
            .map(str::parse)
            .transpose()?;
        let faults = parts.map(str::parse).collect::<Result<Vec<Fault>, _>>()?;
        for (index, fault) in faults.iter().enumerate() {
            let is_same_request =
                |it: &Fault| (it.worker, it.request) == (fault.worker, fault.request);
            if fault.worker >= workload.0.len() {
                let name = worker_name(fault.worker);
                return Err(format!("the workload `{workload}` has no worker {name}"));
            } else if faults[..index].iter().any(is_same_request) {
                return Err(format!(
                    "`{fault}` is the second fault at its request, but a request \
                     can have only one fault"
                ));
            } else if has_threads && !fault.kind.applies_to_threads() {
                return Err(format!(
                    "`{fault}` would affect both threads; leave out /{THREADS}, or use a fault \
                     that delays, loses or rejects a request"
                ));
            }
        }
        Ok(Schedule {
            workload,
            has_threads,
            has_same_clock,
            added_round,
            is_late,
            start,
            rest,
            faults,
        })
    }
}

impl fmt::Display for Schedule {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_of_application() {
            let mut parts =
                Vec::from_iter((self.workload.0.len() != 2).then(|| self.workload.to_string()));
            parts.extend(self.is_late.then(|| LATE.to_owned()));
            parts.extend(self.faults.iter().map(Fault::to_string));
            parts.extend(parts.is_empty().then(|| NO_FAULT.to_owned()));
            return out.write_str(&parts.join("/"));
        }
        write!(out, "{}", self.workload)?;
        if self.has_threads {
            write!(out, "/{THREADS}")?;
        }
        if self.has_same_clock {
            write!(out, "/{SAME_CLOCK}")?;
        }
        if self.added_round == Some(AddedRound::AfterUsualRest) {
            write!(out, "/{TWICE}")?;
        }
        if self.start > 0 {
            write!(out, "/{START}{}ms", self.start)?;
        }
        self.rest.map_or(Ok(()), |it| write!(out, "/{it}"))?;
        self.faults.iter().try_for_each(|it| write!(out, "/{it}"))?;
        if self.adds_round_after_faults() {
            write!(out, "/{AGAIN}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schedule_reads_back_from_its_text() {
        for text in [
            "short,short",
            "none",
            "late",
            "A:3:pause-until-request-2",
            "copies-3/late/A:3:reset/C:1:yield",
            "short,short/B:0:clock-ahead/A:2:yield",
            "short/threads/A:7:delay-reply-until-hold",
            "short,short/twice",
            "short,short/A:4:reset-connection-2/again",
            "short,short/same-clock/A:3:pause",
            "long,short/A:2:restart/again",
            "endless,short/B:12:isolate",
            "long,short/start-300ms/rest-0.4/A:1:cancel",
            "short,short/A:3:pause-until-store-2",
            "long,short,short/A:3:pause-reply-until-hold/C:1:crash",
        ] {
            assert_eq!(text.parse::<Schedule>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn a_bad_schedule_names_its_mistake() {
        for (text, message) in [
            ("pause", "starts with its workload"),
            ("short/threads/A:3:pause", "both threads"),
            ("short,short/twice/again", "no /twice"),
            ("A:3:pause/again", "needs workers"),
            ("short,short/A:3", "WORKER:REQUEST:KIND"),
            ("short,short/A:0:pause", "from 1"),
            ("short,short/start-2s", "start-1ms to start-999ms"),
            ("short,short/rest-9", "from rest-0.0 to rest-2.5"),
            ("short,short/C:1:pause", "has no worker C"),
            ("short,short/A:1:pause-until-store-0", "not an event"),
            ("short,short/A:1:pause-connection-1", "only `reset`"),
            (
                "short,short/A:1:reset-connection-0",
                "number of a connection",
            ),
            ("short,short/A:1:nap", "not a kind of fault"),
            ("short,short/A:1:crash-until-hold", "cannot end at an event"),
            ("short,short/A:1:pause/A:1:crash", "second fault"),
            ("long,long,long,long,long,long,long", "at most 6"),
            ("short,short/B:2:clock-ahead", "write B:0:clock-ahead"),
        ] {
            let error = text.parse::<Schedule>().unwrap_err();
            assert!(error.contains(message), "{text}: {error}");
        }
    }

    #[test]
    fn kinds_ignore_order_and_events() {
        let schedule: Schedule = "short,short/A:1:crash/B:2:pause-until-read"
            .parse()
            .unwrap();
        assert_eq!(schedule.kinds(), "pause+crash");
    }
}
