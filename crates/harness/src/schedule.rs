//! Workloads and schedules of faults, and their text.

use std::fmt;
use std::str::FromStr;

use clap::ValueEnum;

/// Milliseconds of virtual time.
pub(crate) type Millis = u64;

const WORKER_NAMES: [&str; 3] = ["A", "B", "C"];

pub(crate) fn worker_name(worker: usize) -> &'static str {
    WORKER_NAMES[worker]
}

/// The name that the command line uses for a value.
pub(crate) fn name_of(value: &impl ValueEnum) -> String {
    let value = value.to_possible_value();
    value.map_or_else(String::new, |value| value.get_name().to_owned())
}

fn named<T: ValueEnum>(text: &str, what: &str) -> Result<T, String> {
    T::from_str(text, false).map_err(|_| {
        let names: Vec<_> = T::value_variants().iter().map(name_of).collect();
        format!("`{text}` is not {what}; use one of {}", names.join(", "))
    })
}

/// How long a worker stays in its critical section.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, ValueEnum)]
pub(crate) enum Work {
    Short,
    Long,
    Endless,
}

impl Work {
    pub(crate) fn duration(self, lease: Millis) -> Millis {
        match self {
            Work::Short => lease * 3 / 10,
            Work::Long => lease * 5 / 2,
            // The longest timeout of Node and of `poll`.
            Work::Endless => i32::MAX.unsigned_abs().into(),
        }
    }
}

/// The work of each worker.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Workload(pub(crate) Vec<Work>);

impl Workload {
    /// One holder, and short rivals.
    pub(crate) fn of(holder: Work, workers: usize) -> Workload {
        let mut work = vec![Work::Short; workers];
        work[0] = holder;
        Workload(work)
    }
}

impl FromStr for Workload {
    type Err = String;

    fn from_str(text: &str) -> Result<Workload, String> {
        let work = text.split(',').map(|it| named(it, "a length of work"));
        let work = work.collect::<Result<Vec<Work>, _>>()?;
        match work.len() <= WORKER_NAMES.len() {
            true => Ok(Workload(work)),
            false => Err("a workload has at most three workers".to_owned()),
        }
    }
}

impl fmt::Display for Workload {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0.iter().map(name_of).collect::<Vec<_>>().join(","))
    }
}

/// What happens at a request. Reports prefer the earlier kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, ValueEnum)]
pub(crate) enum Kind {
    /// The worker stalls before the request leaves
    Pause,
    /// The worker is killed before the request leaves
    Crash,
    /// The worker stalls before it reads the reply
    PauseReply,
    /// The request takes 0.6 leases
    Slow,
    /// The request takes 2.5 leases
    Delay,
    /// The reply takes 2.5 leases
    DelayReply,
    /// The connection breaks before the request arrives
    LoseRequest,
    /// The connection breaks after the request has run
    LoseReply,
    /// All connections of the worker to the lock servers break
    Reset,
    /// Nothing passes between the worker and the lock servers for 2.5 leases
    Partition,
    /// The same, for ever
    Isolate,
    /// A lock server restarts with its data
    Restart,
    /// A lock server restarts without its data; only on request
    RestartEmpty,
}

impl Kind {
    pub(crate) fn is_pause(self) -> bool {
        matches!(self, Kind::Pause | Kind::PauseReply)
    }

    pub(crate) fn is_partition(self) -> bool {
        matches!(self, Kind::Partition | Kind::Isolate)
    }

    pub(crate) fn is_restart(self) -> bool {
        matches!(self, Kind::Restart | Kind::RestartEmpty)
    }

    /// Whether it is tried at a request to the data store too. The store and its connections do not fail.
    pub(crate) fn applies_to_data(self) -> bool {
        use Kind::{DelayReply, LoseReply, LoseRequest, PauseReply, Slow};
        !matches!(
            self,
            PauseReply | Slow | DelayReply | LoseRequest | LoseReply
        )
    }

    pub(crate) fn can_end_at_event(self) -> bool {
        use Kind::{Delay, DelayReply, Partition, Pause, PauseReply};
        matches!(self, Pause | PauseReply | Delay | DelayReply | Partition)
    }

    /// How long it lasts, unless an event ends it. `None` for a fault that is over at once.
    pub(crate) fn duration(self, lease: Millis) -> Option<Millis> {
        match self {
            Kind::Slow => Some(lease * 6 / 10),
            Kind::Isolate => Some(Millis::MAX),
            kind => kind.can_end_at_event().then_some(lease * 5 / 2),
        }
    }
}

/// What another worker does, which can end a fault early.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, ValueEnum)]
pub(crate) enum Trigger {
    Hold,
    Read,
    Write,
}

/// A fault at one request of one worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Fault {
    pub(crate) worker: usize,
    /// Counted from 1.
    pub(crate) request: u32,
    pub(crate) kind: Kind,
    pub(crate) until: Option<Trigger>,
}

const UNTIL: &str = "-until-";

impl FromStr for Fault {
    type Err = String;

    fn from_str(text: &str) -> Result<Fault, String> {
        let [worker, request, kind] = text.split(':').collect::<Vec<_>>()[..] else {
            return Err(format!(
                "`{text}` is not a fault; write WORKER:REQUEST:KIND, as in A:3:pause"
            ));
        };
        let (kind, until) = match kind.split_once(UNTIL) {
            Some((kind, until)) => (kind, Some(named(until, "an event")?)),
            None => (kind, None),
        };
        let kind: Kind = named(kind, "a kind of fault")?;
        if until.is_some() && !kind.can_end_at_event() {
            return Err(format!("`{}` cannot end at an event", name_of(&kind)));
        }
        Ok(Fault {
            worker: (WORKER_NAMES.iter().position(|name| *name == worker))
                .ok_or_else(|| format!("`{worker}` is not a worker; use A, B or C"))?,
            request: (request.parse().ok().filter(|number| *number > 0))
                .ok_or_else(|| format!("`{request}` is not the number of a request, from 1"))?,
            kind,
            until,
        })
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (worker, kind) = (worker_name(self.worker), name_of(&self.kind));
        write!(out, "{worker}:{}:{kind}", self.request)?;
        self.until
            .map_or(Ok(()), |until| write!(out, "{UNTIL}{}", name_of(&until)))
    }
}

/// Everything that varies between two runs: `WORKLOAD[/FAULT]...`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Schedule {
    pub(crate) workload: Workload,
    pub(crate) faults: Vec<Fault>,
}

/// The kinds of fault of a schedule without faults.
const NO_FAULT: &str = "none";

fn joined(mut kinds: Vec<Kind>) -> String {
    kinds.sort();
    match kinds.is_empty() {
        true => NO_FAULT.to_owned(),
        false => kinds.iter().map(name_of).collect::<Vec<_>>().join("+"),
    }
}

impl Schedule {
    pub(crate) fn without_faults(workload: Workload) -> Schedule {
        Schedule {
            workload,
            faults: Vec::new(),
        }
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

    /// Orders examples: the fewest faults, the least work, faults of earlier workers, and faults of fixed length.
    pub(crate) fn complexity(&self) -> impl Ord + Clone + use<> {
        let faults: Vec<_> = self
            .faults
            .iter()
            .map(|it| (it.worker, it.kind, it.until))
            .collect();
        (
            faults.len(),
            self.workload.0.len(),
            self.workload.clone(),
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
        let mut parts = text.split('/');
        let workload = parts.next().unwrap_or_default().parse::<Workload>();
        let workload = workload.map_err(|error| {
            format!("{error}. A schedule starts with its workload, as in short,short/A:3:pause")
        })?;
        let faults = parts.map(str::parse).collect::<Result<Vec<Fault>, _>>()?;
        for (index, fault) in faults.iter().enumerate() {
            let is_same_request =
                |it: &Fault| (it.worker, it.request) == (fault.worker, fault.request);
            if fault.worker >= workload.0.len() {
                let name = worker_name(fault.worker);
                return Err(format!("the workload `{workload}` has no worker {name}"));
            } else if faults[..index].iter().any(is_same_request) {
                return Err(format!("`{fault}` is the second fault at its request"));
            }
        }
        Ok(Schedule { workload, faults })
    }
}

impl fmt::Display for Schedule {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.workload)?;
        self.faults.iter().try_for_each(|it| write!(out, "/{it}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schedule_reads_back_from_its_text() {
        for text in [
            "short,short",
            "endless,short/B:12:isolate",
            "long,short,short/A:3:pause-reply-until-hold/C:1:crash",
        ] {
            assert_eq!(text.parse::<Schedule>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn a_bad_schedule_names_its_mistake() {
        for (text, message) in [
            ("A:3:pause", "starts with its workload"),
            ("short,short/A:3", "WORKER:REQUEST:KIND"),
            ("short,short/A:0:pause", "from 1"),
            ("short,short/C:1:pause", "has no worker C"),
            ("short,short/A:1:nap", "not a kind of fault"),
            ("short,short/A:1:crash-until-hold", "cannot end at an event"),
            ("short,short/A:1:pause/A:1:crash", "second fault"),
            ("short,short,short,short", "at most three"),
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
