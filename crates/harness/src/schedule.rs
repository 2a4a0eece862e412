//! Workloads and schedules of faults, and their text.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use clap::ValueEnum;

/// Milliseconds of virtual time.
pub(crate) type Millis = u64;

/// As in `2m30s`, which files and options accept too.
pub(crate) fn duration_literal(duration: Millis) -> String {
    let text = humantime::format_duration(Duration::from_millis(duration));
    text.to_string().replace(' ', "")
}

/// As in `150 s`.
pub(crate) fn shown_duration(duration: Millis) -> String {
    let nanos = i64::try_from(duration.saturating_mul(1_000_000));
    fencepost_document::duration::format(nanos.unwrap_or(i64::MAX))
}

pub(crate) const MOST_WORKERS: usize = 6;
const WORKER_NAMES: [&str; MOST_WORKERS] = ["A", "B", "C", "D", "E", "F"];

pub(crate) fn worker_name(worker: usize) -> &'static str {
    WORKER_NAMES[worker]
}

/// The name that the command line uses for a value.
pub(crate) fn name_of(value: &impl ValueEnum) -> String {
    let value = value.to_possible_value();
    value.map_or_else(String::new, |value| value.get_name().to_owned())
}

pub(crate) fn named<T: ValueEnum>(text: &str, what: &str) -> Result<T, String> {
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
    /// Whatever a copy of an application does.
    #[value(skip)]
    Application,
}

impl Work {
    pub(crate) fn duration(self, lease: Millis) -> Millis {
        match self {
            Work::Short => lease * 3 / 10,
            Work::Long => lease * 5 / 2,
            // The longest timeout of Node and of `poll`.
            Work::Endless | Work::Application => i32::MAX.unsigned_abs().into(),
        }
    }
}

/// The work of each worker.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Workload(pub(crate) Vec<Work>);

impl Workload {
    /// A holder for each permit, and short rivals.
    pub(crate) fn of(holder: Work, permits: usize, workers: usize) -> Workload {
        let mut work = vec![Work::Short; workers];
        work[..permits.min(workers)].fill(holder);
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
            false => Err(format!("a workload has at most {MOST_WORKERS} workers")),
        }
    }
}

impl fmt::Display for Workload {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.contains(&Work::Application) {
            return write!(out, "{COPIES}{}", self.0.len());
        }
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
    /// A lock server breaks the worker's connections, and refuses new ones for 2.5 leases
    Refuse,
    /// The worker's wall clock is 1.5 leases ahead from the start
    ClockAhead,
    /// The same, behind
    ClockBehind,
    /// The worker's wall clock jumps 1.5 leases forward
    ClockJump,
    /// The same, back
    ClockJumpBack,
    /// The first lock server's wall clock is 1.5 leases ahead from the start
    ServerClockAhead,
    /// The same, behind
    ServerClockBehind,
    /// A lock server's wall clock jumps 1.5 leases forward; only on request
    ServerClockJump,
    /// The same, back; only on request
    ServerClockJumpBack,
    /// A lock server answers with its usual transient error, and does not execute the request
    ErrorReply,
    /// The worker is told to cancel its acquisition, if it has printed `accept cancel`
    Cancel,
    /// The holder is told to shut down, if it has printed `accept shutdown`
    Shutdown,
    /// The lock's key is deleted from outside; only on request
    DeleteKey,
    /// With --replicas: a replica is promoted, and all connections to the lock server break
    Failover,
    /// The same, but they stay with the old primary, now a replica; only Redis
    Demote,
    /// A replica receives nothing until the next `hold` or for 1.5 leases, and then `failover` promotes it
    LagFailover,
    /// The same with `demote`
    LagDemote,
    /// A server breaks the connections of all copies, and refuses new ones; only for an application
    Outage,
    /// A statement runs on PostgreSQL, but its implicit commit is delayed; only for an application
    DelayCommit,
    /// No fault: the other workers go first, until they wait
    #[value(hide = true)]
    Yield,
    /// No fault: they do so between a statement and its implicit commit
    #[value(hide = true)]
    Overlap,
}

impl Kind {
    pub(crate) fn faults() -> impl Iterator<Item = Kind> {
        Kind::value_variants()
            .iter()
            .copied()
            .filter(|it| !it.is_order())
    }

    /// Whether it is no fault, but only another order of the requests.
    pub(crate) fn is_order(self) -> bool {
        matches!(self, Kind::Yield | Kind::Overlap)
    }

    pub(crate) fn delays_commit(self) -> bool {
        matches!(self, Kind::DelayCommit | Kind::Overlap)
    }

    pub(crate) fn applies_to_workers(self) -> bool {
        !matches!(self, Kind::Outage | Kind::DelayCommit)
    }

    /// Whether a test is unknown if `--kinds` names it and it never happens. The others have always passed then.
    pub(crate) fn must_happen_if_named(self) -> bool {
        self.requirement().is_some() || self.promotes_replica()
    }

    pub(crate) fn promotes_replica(self) -> bool {
        self.is_lag() || matches!(self, Kind::Failover | Kind::Demote)
    }

    /// Whether it holds replication back before the promotion.
    pub(crate) fn is_lag(self) -> bool {
        matches!(self, Kind::LagFailover | Kind::LagDemote)
    }

    /// Whether the old primary keeps its connections after the promotion.
    pub(crate) fn keeps_connections(self) -> bool {
        matches!(self, Kind::Demote | Kind::LagDemote)
    }

    /// Whether it is a command to the worker, which must opt in to it.
    pub(crate) fn is_command(self) -> bool {
        matches!(self, Kind::Cancel | Kind::Shutdown)
    }

    /// What it needs, if it cannot happen at every request.
    pub(crate) fn requirement(self) -> Option<&'static str> {
        match self {
            Kind::ErrorReply => Some("a request for which the lock server has a transient error"),
            Kind::Cancel => Some("a request to a lock server between `accept cancel` and `hold`"),
            Kind::Shutdown => Some("a holder that has printed `accept shutdown`"),
            Kind::DeleteKey => Some("a worker that owns the lock's key"),
            Kind::DelayCommit | Kind::Overlap => Some("a write to PostgreSQL without --replicas"),
            _ => None,
        }
    }

    /// Whether it makes a server break its promises. These are tried only on request.
    pub(crate) fn breaks_server(self) -> bool {
        matches!(
            self,
            Kind::RestartEmpty
                | Kind::ServerClockJump
                | Kind::ServerClockJumpBack
                | Kind::DeleteKey
        )
    }

    /// Whether a worker, a clock or the data never gets over it.
    pub(crate) fn is_permanent(self) -> bool {
        matches!(self, Kind::Crash | Kind::Isolate | Kind::Shutdown)
            || self.clock_shift(0).is_some()
            || self.breaks_server()
            || self.is_lag()
    }

    /// Whether it affects all workers, and not only the one whose request it happens at.
    pub(crate) fn strikes_server(self) -> bool {
        self.breaks_server()
            || self.promotes_replica()
            || matches!(
                self,
                Kind::Restart | Kind::ServerClockAhead | Kind::ServerClockBehind
            )
    }

    /// Whether a worker gets an error from one server, while the others answer.
    pub(crate) fn fails_one_node(self) -> bool {
        use Kind::{ErrorReply, LoseReply, LoseRequest, Refuse, Restart, RestartEmpty};
        matches!(
            self,
            LoseRequest | LoseReply | Refuse | Restart | RestartEmpty | ErrorReply
        ) || self.promotes_replica()
    }

    /// Whether it holds from the start of the run, which is request 0.
    pub(crate) fn is_from_start(self) -> bool {
        use Kind::{ClockAhead, ClockBehind, ServerClockAhead, ServerClockBehind};
        matches!(
            self,
            ClockAhead | ClockBehind | ServerClockAhead | ServerClockBehind
        )
    }

    /// By how many milliseconds it moves a wall clock.
    pub(crate) fn clock_shift(self, lease: Millis) -> Option<i64> {
        let shift = (lease * 3 / 2).cast_signed();
        match self {
            Kind::ClockAhead | Kind::ClockJump | Kind::ServerClockAhead | Kind::ServerClockJump => {
                Some(shift)
            }
            Kind::ClockBehind
            | Kind::ClockJumpBack
            | Kind::ServerClockBehind
            | Kind::ServerClockJumpBack => Some(-shift),
            _ => None,
        }
    }

    /// Whether an application can have it. It obeys no command and has no known key, and its faults must end.
    pub(crate) fn applies_to_application(self) -> bool {
        !self.is_command() && !matches!(self, Kind::Isolate | Kind::DeleteKey)
    }

    /// Whether it can free a lock at once, and without its holder's knowledge.
    pub(crate) fn can_free_lock(self) -> bool {
        self == Kind::Reset || self.strikes_server() && !self.is_from_start()
    }

    /// Whether it is tried on a worker with two threads: it strikes one request, and so one thread.
    pub(crate) fn applies_to_threads(self) -> bool {
        use Kind::{Delay, DelayReply, ErrorReply, LoseReply, LoseRequest, Slow, Yield};
        matches!(
            self,
            Slow | Delay | DelayReply | LoseRequest | LoseReply | ErrorReply | Yield
        )
    }

    pub(crate) fn is_pause(self) -> bool {
        matches!(self, Kind::Pause | Kind::PauseReply)
    }

    pub(crate) fn is_partition(self) -> bool {
        matches!(self, Kind::Partition | Kind::Isolate)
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
        use Kind::{Delay, DelayCommit, DelayReply, Outage, Partition, Pause, PauseReply, Refuse};
        matches!(
            self,
            Pause | PauseReply | Delay | DelayReply | Partition | Refuse | Outage | DelayCommit
        )
    }

    /// How long it lasts, unless an event ends it. `None` for a fault that is over at once.
    pub(crate) fn duration(self, lease: Millis) -> Option<Millis> {
        match self {
            Kind::Slow => Some(lease * 6 / 10),
            // Longer than a lease, so that a lost renewal shows at the promotion.
            Kind::LagFailover | Kind::LagDemote => Some(lease * 3 / 2),
            Kind::Isolate => Some(Millis::MAX),
            kind => kind.can_end_at_event().then_some(lease * 5 / 2),
        }
    }
}

/// What another worker does, which can end a fault early.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Trigger {
    Hold,
    Read,
    Write,
    /// Ends it a millisecond later, so after the release.
    Drop,
    /// The store has executed this many requests of other workers since the fault began.
    Store(u32),
    /// The same for all servers of an application.
    Request(u32),
}

impl FromStr for Trigger {
    type Err = String;

    fn from_str(text: &str) -> Result<Trigger, String> {
        if let Some(Ok(requests @ 1..)) = text.strip_prefix("request-").map(str::parse) {
            return Ok(Trigger::Request(requests));
        }
        match (text, text.strip_prefix("store-").map(str::parse)) {
            ("hold", _) => Ok(Trigger::Hold),
            ("read", _) => Ok(Trigger::Read),
            ("write", _) => Ok(Trigger::Write),
            ("drop", _) => Ok(Trigger::Drop),
            (_, Some(Ok(requests @ 1..))) => Ok(Trigger::Store(requests)),
            _ => Err(format!(
                "`{text}` is not an event; use one of hold, read, write, drop, store-1, store-2 and so on, or request-1 and so on for an application"
            )),
        }
    }
}

impl fmt::Display for Trigger {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Trigger::Hold => out.write_str("hold"),
            Trigger::Read => out.write_str("read"),
            Trigger::Write => out.write_str("write"),
            Trigger::Drop => out.write_str("drop"),
            Trigger::Store(requests) => write!(out, "store-{requests}"),
            Trigger::Request(requests) => write!(out, "request-{requests}"),
        }
    }
}

/// A fault at one request of one worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Fault {
    pub(crate) worker: usize,
    /// Counted from 1, or 0 for the start of the run.
    pub(crate) request: u32,
    pub(crate) kind: Kind,
    pub(crate) until: Option<Trigger>,
}

const UNTIL: &str = "-until-";

impl Fault {
    /// One that no event ends.
    pub(crate) fn new(worker: usize, request: u32, kind: Kind) -> Fault {
        Fault {
            worker,
            request,
            kind,
            until: None,
        }
    }
}

impl FromStr for Fault {
    type Err = String;

    fn from_str(text: &str) -> Result<Fault, String> {
        let [worker, request, kind] = text.split(':').collect::<Vec<_>>()[..] else {
            return Err(format!(
                "`{text}` is not a fault; write WORKER:REQUEST:KIND, as in A:3:pause"
            ));
        };
        let (kind, until) = match kind.split_once(UNTIL) {
            Some((kind, until)) => (kind, Some(until.parse()?)),
            None => (kind, None),
        };
        let kind: Kind = named(kind, "a kind of fault")?;
        if until.is_some() && !kind.can_end_at_event() {
            return Err(format!("`{}` cannot end at an event", name_of(&kind)));
        }
        if kind.is_from_start() && request != "0" {
            let name = name_of(&kind);
            return Err(format!(
                "`{name}` holds from the start; write {worker}:0:{name}"
            ));
        }
        Ok(Fault {
            worker: (WORKER_NAMES.iter().position(|name| *name == worker))
                .ok_or_else(|| format!("`{worker}` is not a worker; use A, B, C and so on"))?,
            request: (request
                .parse()
                .ok()
                .filter(|number| *number > 0 || kind.is_from_start()))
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
            .map_or(Ok(()), |until| write!(out, "{UNTIL}{until}"))
    }
}

/// How long every worker rests between its rounds, in tenths of a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Rest(u8);

const REST: &str = "rest-";
const THREADS: &str = "threads";
const TWICE: &str = "twice";
const AGAIN: &str = "again";
const COPIES: &str = "copies-";
const LATE: &str = "late";
const START: &str = "start-";

impl Rest {
    /// They fall between the usual periods of renewal, and after the end of a lease.
    const VARIED: [Rest; 6] = [Rest(1), Rest(2), Rest(4), Rest(7), Rest(11), Rest(25)];
    /// A run goes on for at least three leases after a `drop`.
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
                "`{text}` is not a rest; write leases with one decimal, from {} to {}",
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
    AfterUsualRest,
    AfterFaults,
}

/// Everything that varies between two runs:
/// `WORKLOAD[/threads][/twice][/START][/REST][/FAULT]...[/again]`.
///
/// For an application it is `[copies-N/][late/]FAULT[/FAULT]...`, or `none`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Schedule {
    pub(crate) workload: Workload,
    /// Whether A runs two threads that contend.
    pub(crate) has_threads: bool,
    pub(crate) added_round: Option<AddedRound>,
    /// Whether the other copies of an application start only at the first fault or yield of A.
    pub(crate) is_late: bool,
    /// When the workers start.
    pub(crate) start: Millis,
    pub(crate) rest: Option<Rest>,
    pub(crate) faults: Vec<Fault>,
}

/// The kinds of fault of a schedule without faults.
const NO_FAULT: &str = "none";

fn joined(mut kinds: Vec<Kind>) -> String {
    kinds.retain(|it| !it.is_order());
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
            has_threads: false,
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

    /// The schedules without faults that start later. A server that counts whole seconds then ends a lease earlier.
    pub(crate) fn with_later_starts(workload: &Workload) -> [Schedule; 3] {
        [300, 600, 900].map(|start| Schedule {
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

    /// Whether the search adds faults to it.
    pub(crate) fn has_default_times(&self) -> bool {
        self.start == 0 && self.rest.is_none() && !self.adds_round()
    }

    pub(crate) fn adds_round(&self) -> bool {
        self.added_round.is_some()
    }

    pub(crate) fn adds_round_after_faults(&self) -> bool {
        self.added_round == Some(AddedRound::AfterFaults)
    }

    /// How long a worker sleeps between its rounds.
    pub(crate) fn rest_of(&self, worker: usize, lease: Millis) -> Millis {
        let default = Rest(match (self.adds_round_after_faults(), worker) {
            // These outlast a fault and the lease that it leaves. A rival comes back while A holds.
            (true, 0) => 40,
            (true, _) => 38,
            // Some defects need a second round at once, and others one after the first lease.
            (false, 0) => 0,
            (false, _) => 15,
        });
        lease * Millis::from(self.rest.unwrap_or(default).0) / 10
    }

    /// The number of its faults. A change of order is none.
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

    /// Orders examples: the fewest faults, the least work, faults of earlier workers, and faults of fixed length.
    pub(crate) fn complexity(&self) -> impl Ord + Clone + use<> {
        let faults: Vec<_> = self
            .faults
            .iter()
            .map(|it| (it.worker, it.kind, it.until))
            .collect();
        (
            self.fault_count(),
            faults.len(),
            (self.added_round, self.has_threads),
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
                format!("{error}. A schedule starts with its workload, as in short,short/A:3:pause. That of an application has none, as in A:3:pause")
            })?,
            None => Schedule::of_copies(copies.unwrap_or(2)).workload,
        };
        let has_threads = parts.next_if_eq(&THREADS).is_some();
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
                        format!("`{text}` is not a start; write {START}1ms to {START}999ms")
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
                return Err(format!("`{fault}` is the second fault at its request"));
            } else if has_threads && !fault.kind.applies_to_threads() {
                return Err(format!(
                    "`{fault}` would strike both threads; leave out /{THREADS}, or delay, lose or reject a request"
                ));
            }
        }
        Ok(Schedule {
            workload,
            has_threads,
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
