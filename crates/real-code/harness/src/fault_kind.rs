//! The kinds of fault that `test` can inject, and the servers and programs to which each kind applies.
//!
//! A *worker* is a process that uses the lock library under test, and a *copy* is a process of an application under test. Each fault
//! happens at one of their requests. Durations are given as multiples of the lock's lease. A fault that is tried "only on request"
//! must be named with `--kinds`.

use clap::ValueEnum;

use crate::time::Millis;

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
    /// Nothing ever passes again between the worker and the lock servers
    Isolate,
    /// A lock server restarts with its data
    Restart,
    /// A lock server restarts without its data; only on request
    RestartEmpty,
    /// A lock server breaks the worker's connections, and refuses new ones for 2.5 leases
    Refuse,
    /// The worker's wall clock is 1.5 leases ahead from the start
    ClockAhead,
    /// The worker's wall clock is 1.5 leases behind from the start
    ClockBehind,
    /// The worker's wall clock jumps 1.5 leases forward
    ClockJump,
    /// The worker's wall clock jumps 1.5 leases back
    ClockJumpBack,
    /// The first lock server's wall clock is 1.5 leases ahead from the start
    ServerClockAhead,
    /// The first lock server's wall clock is 1.5 leases behind from the start
    ServerClockBehind,
    /// A lock server's wall clock jumps 1.5 leases forward; only on request
    ServerClockJump,
    /// A lock server's wall clock jumps 1.5 leases back; only on request
    ServerClockJumpBack,
    /// A lock server answers with its usual transient error, and does not execute the request
    ErrorReply,
    /// A request of the guarded work fails with an error that no client retries
    WorkError,
    /// The worker is told to cancel its acquisition, if it has printed `accept cancel`
    Cancel,
    /// The holder is told to shut down, if it has printed `accept shutdown`
    Shutdown,
    /// The lock's key is deleted from outside; only on request
    DeleteKey,
    /// With --replicas: a replica is promoted, and all connections to the lock server break
    Failover,
    /// With --replicas: a replica is promoted, but the connections stay with the old primary, which is now a replica; only Redis
    Demote,
    /// A replica receives nothing until the next `hold` or for 1.5 leases, and then `failover` promotes it
    LagFailover,
    /// A replica receives nothing until the next `hold` or for 1.5 leases, and then `demote` promotes it
    LagDemote,
    /// A server breaks the connections of all copies, and refuses new ones; only for an application
    Outage,
    /// A statement runs on PostgreSQL, but its implicit commit is delayed; only for an application
    DelayCommit,
    /// No fault: the other workers go first, until they wait
    #[value(hide = true)]
    Yield,
    /// No fault: the other workers go first between a statement and its implicit commit
    #[value(hide = true)]
    Overlap,
}

/// The error that a request gets instead of being executed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rejection {
    /// The server's usual transient error, which many clients retry.
    Transient,
    /// A denied permission, which every client passes to its caller.
    Permanent,
}

impl Kind {
    pub(crate) fn faults() -> impl Iterator<Item = Kind> {
        Kind::value_variants()
            .iter()
            .copied()
            .filter(|it| !it.is_order())
    }

    /// Whether this kind is not a fault, but only another order of the requests.
    pub(crate) fn is_order(self) -> bool {
        matches!(self, Kind::Yield | Kind::Overlap)
    }

    pub(crate) fn delays_commit(self) -> bool {
        matches!(self, Kind::DelayCommit | Kind::Overlap)
    }

    pub(crate) fn applies_to_workers(self) -> bool {
        !matches!(self, Kind::Outage | Kind::DelayCommit)
    }

    /// Whether the result of a test is unknown if `--kinds` names this kind and the fault never happens. For the other kinds, a test
    /// of a lock library still passes in that case.
    pub(crate) fn must_happen_if_named(self) -> bool {
        self.requirement().is_some() || self.promotes_replica()
    }

    pub(crate) fn promotes_replica(self) -> bool {
        self.is_lag() || matches!(self, Kind::Failover | Kind::Demote)
    }

    /// Whether this kind of fault holds replication back before the promotion.
    pub(crate) fn is_lag(self) -> bool {
        matches!(self, Kind::LagFailover | Kind::LagDemote)
    }

    /// Whether the old primary keeps its connections after the promotion.
    pub(crate) fn keeps_connections(self) -> bool {
        matches!(self, Kind::Demote | Kind::LagDemote)
    }

    /// Whether this kind of fault is a command to the worker.
    pub(crate) fn is_command(self) -> bool {
        matches!(self, Kind::Cancel | Kind::Shutdown)
    }

    /// Whether a worker gets this kind of fault only after it has opted in.
    pub(crate) fn needs_consent(self) -> bool {
        self.is_command() || self == Kind::WorkError
    }

    /// What this kind of fault needs, if it cannot happen at every request.
    pub(crate) fn requirement(self) -> Option<&'static str> {
        match self {
            Kind::ErrorReply => Some(
                "a request that the lock server can reject with a transient \
                 error",
            ),
            Kind::WorkError => Some(
                "a request for the data. A worker must also use a support file, and send the \
                 request between `hold` and `drop`",
            ),
            Kind::Cancel => Some("a request to a lock server between `accept cancel` and `hold`"),
            Kind::Shutdown => Some("a holder that has printed `accept shutdown`"),
            Kind::DeleteKey => Some("a worker that owns the lock's key"),
            Kind::DelayCommit | Kind::Overlap => Some("a write to PostgreSQL without --replicas"),
            _ => None,
        }
    }

    /// Whether this kind of fault makes a server break its promises. These kinds are tried only if `--kinds` names them.
    pub(crate) fn breaks_server(self) -> bool {
        matches!(
            self,
            Kind::RestartEmpty
                | Kind::ServerClockJump
                | Kind::ServerClockJumpBack
                | Kind::DeleteKey
        )
    }

    /// Whether this kind of fault has a permanent effect on a worker, a clock or the data.
    pub(crate) fn is_permanent(self) -> bool {
        matches!(self, Kind::Crash | Kind::Isolate | Kind::Shutdown)
            || self.clock_shift(0).is_some()
            || self.breaks_server()
            || self.is_lag()
    }

    /// Whether this kind of fault affects all workers, and not only the worker at whose request it happens.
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

    /// Whether this kind of fault holds from the start of the run, which is request 0.
    pub(crate) fn is_from_start(self) -> bool {
        use Kind::{ClockAhead, ClockBehind, ServerClockAhead, ServerClockBehind};
        matches!(
            self,
            ClockAhead | ClockBehind | ServerClockAhead | ServerClockBehind
        )
    }

    /// By how many milliseconds this kind of fault moves a wall clock. Returns `None` if it does not affect a clock.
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

    /// Whether this kind of fault can be injected into an application. An application does not obey commands and has no known lock
    /// key, and its faults must end.
    pub(crate) fn applies_to_application(self) -> bool {
        !self.is_command() && !matches!(self, Kind::Isolate | Kind::DeleteKey)
    }

    /// Whether this kind of fault can free a lock at once, and without its holder's knowledge.
    pub(crate) fn can_free_lock(self) -> bool {
        self == Kind::Reset || self.strikes_server() && !self.is_from_start()
    }

    /// Whether this kind of fault is tried on a worker with two threads: it strikes one request, and so one thread.
    pub(crate) fn applies_to_threads(self) -> bool {
        use Kind::{Delay, DelayReply, ErrorReply, LoseReply, LoseRequest, Slow, Yield};
        matches!(
            self,
            Slow | Delay | DelayReply | LoseRequest | LoseReply | ErrorReply | Yield
        )
    }

    /// The error with which this kind of fault answers its request.
    pub(crate) fn rejection(self) -> Option<Rejection> {
        match self {
            Kind::ErrorReply => Some(Rejection::Transient),
            Kind::WorkError => Some(Rejection::Permanent),
            _ => None,
        }
    }

    pub(crate) fn is_pause(self) -> bool {
        matches!(self, Kind::Pause | Kind::PauseReply)
    }

    pub(crate) fn is_partition(self) -> bool {
        matches!(self, Kind::Partition | Kind::Isolate)
    }

    /// Whether this kind of fault is tried at a request to the data store too. The store and its connections do not fail.
    pub(crate) fn applies_to_data(self) -> bool {
        use Kind::{DelayReply, LoseReply, LoseRequest, PauseReply, Slow};
        !matches!(
            self,
            PauseReply | Slow | DelayReply | LoseRequest | LoseReply
        )
    }

    /// Whether a schedule can make this kind of fault end at an event of the run, instead of after its usual duration.
    pub(crate) fn can_end_at_event(self) -> bool {
        use Kind::{Delay, DelayCommit, DelayReply, Outage, Partition, Pause, PauseReply, Refuse};
        matches!(
            self,
            Pause | PauseReply | Delay | DelayReply | Partition | Refuse | Outage | DelayCommit
        )
    }

    /// How long this kind of fault lasts, unless an event ends it. Returns `None` for a fault that is over immediately.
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
