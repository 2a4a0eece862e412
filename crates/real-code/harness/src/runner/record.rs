//! The record of everything that happened in one run of a schedule. The judge, which looks for violations, sees nothing else of the run.
//!
//! `fencepost test` runs either *workers*, which use a lock library, or *copies* of an application. Both are numbered from 0, and fields
//! named `worker` are used for both. A *schedule* says which work and which faults a run has.
//!
//! - A *step* is one line of the timeline. An *instant* is all that happens at one value of the virtual clock.
//! - A *node* is a server. Node 0 is the data store, and the lock servers follow.
//! - A *hold* is a time in which a worker believes that it has the lock. The worker prints `hold` at its start and `drop` at its end.
//! - A *grant* is a time in which the servers show that the worker owns the lock.
//! - A *round* is one acquisition, the work and the release. A worker *lingers* if it stays alive after its last round.
//! - A *support file* is the code from `fencepost new` that runs a worker's rounds and reports its exceptions.
//! - The *digest* is a running hash of the run, which shows whether a later run has repeated this run up to some point.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::net::SocketAddr;
use std::num::NonZeroUsize;
use std::process::ExitStatus;
use std::sync::{Arc, LazyLock};

use fencepost_audit::{Event, Nanos, Op};

use super::beginning::Beginning;
use super::recording::Call;
use crate::fault::{Fault, Trigger};
use crate::fault_kind::Kind;
use crate::findings::{
    Action, Class, Comparison, EarlyEnd, Failure, Step, UndelayedCommit, with_answer,
};
use crate::names::{MOST_WORKERS, worker_name};
use crate::property::Property;
use crate::server::codec::{Completion, Reply};
use crate::server::node::STORE;
use crate::time::Millis;

/// A position in a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Moment {
    pub(crate) time: Millis,
    /// The number of steps up to this moment. The step that has just happened therefore has the index `step - 1`.
    pub(crate) step: usize,
}

/// The lengths of a record's lists at some point of its run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Mark {
    pub(super) steps: usize,
    pub(super) exchanges: usize,
    pub(super) exits: usize,
    pub(super) errors: usize,
    pub(super) facts: usize,
    /// How many requests of each worker have got a number.
    pub(crate) requests: [u32; MOST_WORKERS],
}

/// One addition to the digest of a record.
#[derive(Clone, Copy, Debug)]
pub(super) struct Fact {
    /// The digest of the record before this fact.
    pub(super) prefix: u64,
    pub(super) digest: u64,
}

/// A request at which a further fault, or another order, can be tried.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct FaultPoint {
    pub(crate) worker: usize,
    pub(crate) request: u32,
    pub(crate) node: usize,
    /// The digest of the steps before it.
    pub(crate) prefix: u64,
    pub(crate) at: Moment,
    /// Whether the request's worker believes that it holds the lock.
    pub(crate) is_of_holder: bool,
    pub(crate) conditions: Conditions,
}

impl FaultPoint {
    /// The point for faults that are in effect from the start of a run, such as a wrong clock. Its request has the number 0.
    pub(crate) fn start(worker: usize) -> FaultPoint {
        FaultPoint {
            worker,
            node: STORE,
            prefix: Record::default().digest(),
            ..FaultPoint::default()
        }
    }

    /// Updates the conditions from the reply to the request. The reply may show that there is no implicit commit to delay.
    pub(crate) fn learn_from(&mut self, reply: &Reply) {
        self.conditions.can_delay_commit &=
            !(reply.text.is_empty() || reply.is_in_transaction || reply.changes_nothing);
    }

    /// Whether a search tries this kind of fault here.
    pub(crate) fn admits(&self, kind: Kind) -> bool {
        match self.request {
            // Request 0 is the start of the run. A fault of a server affects all workers, so it is tried for the first worker only.
            0 => kind.is_from_start() && (self.worker == 0 || !kind.strikes_server()),
            _ => {
                !kind.is_from_start()
                    && (self.node != STORE || kind.applies_to_data())
                    && self.conditions.allow(kind)
            }
        }
    }
}

/// Which [requirements](Kind::requirement) of faults a request meets.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Conditions {
    pub(crate) can_be_rejected: bool,
    /// Whether the request can be rejected, and may belong to the work that the lock guards.
    pub(crate) can_fail_work: bool,
    /// Whether the request may write and commit, on a server that can delay the commit.
    pub(crate) can_delay_commit: bool,
    /// The command, `cancel` or `shutdown`, that the request's worker would obey at this point.
    pub(crate) command: Option<Kind>,
    pub(crate) has_grant: bool,
}

impl Conditions {
    pub(crate) fn allow(self, kind: Kind) -> bool {
        match kind {
            Kind::ErrorReply => self.can_be_rejected,
            Kind::WorkError => self.can_fail_work,
            Kind::DeleteKey => self.has_grant,
            Kind::DelayCommit | Kind::Overlap => self.can_delay_commit,
            _ => !kind.is_command() || self.command == Some(kind),
        }
    }
}

/// A request of an application, and its reply.
#[derive(Clone, Debug)]
pub(crate) struct Exchange {
    pub(crate) point: FaultPoint,
    /// What the request shares with its repetitions.
    pub(crate) pattern: String,
    pub(crate) request: String,
    /// The text of the reply. It is empty if the reply comes later.
    pub(crate) reply: String,
    /// The words of the request, without any words that may be there by chance. Most runs never read them.
    pub(crate) words: Arc<LazyWords>,
    /// False only if the request is known to have changed no data.
    pub(crate) is_write: bool,
    pub(crate) has_other_connection: bool,
    /// The operations of the request. The list is empty if the reply is an error.
    pub(crate) operations: Vec<Operation>,
    pub(crate) accesses: Vec<Access>,
    pub(crate) connection: usize,
    /// Whether a transaction is open after it. `None` if its reply comes later.
    pub(crate) is_in_transaction: Option<bool>,
    /// What the reply says, even if it comes later. `None` if no reply comes.
    pub(crate) completion: Option<Completion>,
}

/// One command or statement of a request.
#[derive(Clone, Debug)]
pub(crate) struct Access {
    /// The keys or tables that it names, if the protocol shows them.
    pub(crate) targets: Vec<String>,
    pub(crate) pattern: String,
    pub(crate) text: String,
    pub(crate) can_write: bool,
}

/// The name or the pattern of a message to a node, by which a copy's usual requests are recognised.
pub(crate) type Operation = (usize, String);

/// How a copy of an application differs from a copy that runs alone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Deviation {
    /// The usual requests that are overdue.
    pub(crate) missing: BTreeSet<Operation>,
    /// Whether the copy has lately exited with an unusual error.
    pub(crate) has_failed: bool,
}

impl Deviation {
    pub(crate) fn is_none(&self) -> bool {
        self.missing.is_empty() && !self.has_failed
    }
}

/// A request of an application that is still in effect: a subscription, or a request that waits for its reply.
#[derive(Debug)]
pub(crate) struct OpenRequest {
    pub(crate) connection: usize,
    /// An index into `Record::exchanges`.
    pub(crate) exchange: usize,
    pub(crate) is_subscription: bool,
    /// Whether no request has followed on its connection.
    pub(crate) is_last: bool,
}

pub(crate) type Words = BTreeSet<String>;
pub(crate) type LazyWords = LazyLock<Words, Box<dyn FnOnce() -> Words + Send>>;

impl Exchange {
    /// Creates an exchange without a connection or a reply, whose words are the words of `text`.
    #[cfg(test)]
    pub(crate) fn of(point: FaultPoint, pattern: &str, text: &str, is_write: bool) -> Exchange {
        let words = text.split(' ').map(String::from).collect();
        Exchange {
            point,
            pattern: pattern.into(),
            request: text.into(),
            reply: String::new(),
            words: Arc::new(LazyWords::new(Box::new(|| words))),
            is_write,
            has_other_connection: false,
            operations: Vec::new(),
            accesses: Vec::new(),
            connection: 0,
            is_in_transaction: Some(false),
            completion: Some(Completion::Done),
        }
    }

    pub(crate) fn text(&self) -> String {
        with_answer(&self.request, &self.reply)
    }

    /// The first of `others` that shares the most words with it, on its own server if possible.
    pub(crate) fn most_alike<'a>(
        &self,
        others: impl Iterator<Item = &'a Exchange>,
    ) -> Option<&'a Exchange> {
        others.min_by_key(|it| {
            let shared = it.words.intersection(&self.words).count();
            (it.point.node != self.point.node, Reverse(shared))
        })
    }
}

/// The end of one process of an application.
#[derive(Clone, Debug)]
pub(crate) struct Exit {
    pub(crate) copy: usize,
    pub(crate) at: Moment,
    pub(crate) status: ExitStatus,
    /// A line of its standard error, if it has failed.
    pub(crate) error: Option<String>,
    /// The end of its output.
    pub(crate) output: String,
}

/// Where an error of an application shows.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ErrorSource {
    /// The reply to the exchange with this index.
    Reply(usize),
    /// The end of a process, in words.
    Exit(String),
    Output,
}

/// An error that a copy of an application has received or reported.
#[derive(Clone, Debug)]
pub(crate) struct SeenError {
    pub(crate) copy: usize,
    /// After the step that shows it.
    pub(crate) at: Moment,
    pub(crate) source: ErrorSource,
    /// The text of the error. It is empty for an exit without any output.
    pub(crate) text: String,
}

/// A key of an application that time has removed.
#[derive(Clone, Debug)]
pub(crate) struct Expiry {
    /// After the step that shows it.
    pub(crate) at: Moment,
    pub(crate) node: usize,
    pub(crate) key: String,
}

/// A fault that has happened.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Applied {
    pub(crate) fault: Fault,
    /// Where the fault's request was going.
    pub(crate) node: usize,
    /// The digest of the steps before it.
    pub(crate) prefix: u64,
    pub(crate) from: Moment,
    pub(crate) until: Millis,
}

/// The promotion of a replica.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Failover {
    pub(crate) at: Moment,
    /// The last worker with a write that the replica had not received.
    pub(crate) lost_writer: Option<usize>,
}

/// What made a server's keys change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// A request of a worker, or the closing of its connection.
    Worker {
        worker: usize,
        sent: Millis,
    },
    Time,
    /// A fault that broke connections.
    Disconnection,
    /// A loss of data, or a jump of the clock.
    ServerFault,
    /// The promotion of a replica.
    Failover,
}

impl Origin {
    pub(crate) fn request(self) -> Option<(usize, Millis)> {
        match self {
            Origin::Worker { worker, sent } => Some((worker, sent)),
            _ => None,
        }
    }
}

/// How a grant has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    /// The worker that owned the grant released it.
    Released,
    /// The key or session of the grant timed out, or a rival took the lock after a whole lease without a sign of life.
    Expired,
    /// The server ended the session of the grant immediately, because a fault broke the connection.
    Disconnected,
    /// The server lost its data, its clock jumped, or the key was deleted from outside.
    Lost,
    /// A rival deleted the grant before it had expired.
    Deleted,
    /// A rival overwrote the grant before it had expired.
    Replaced,
}

impl End {
    /// Whether the grant was taken from a worker that could still rely on it.
    pub(crate) fn is_early(self) -> bool {
        matches!(self, End::Lost | End::Deleted | End::Replaced)
    }
}

/// A time in which a worker owns the lock's key on a majority of the servers.
#[derive(Clone, Debug)]
pub(crate) struct Grant {
    pub(crate) worker: usize,
    /// The word of the acquiring request that the key stores to identify its owner, as a timeline shows it.
    pub(crate) owner_value: Option<String>,
    pub(crate) from: Moment,
    /// When and how the grant has ended, or `None` while it lasts.
    pub(crate) end: Option<(Moment, End)>,
}

/// The time from a worker's `hold` to its `drop` or its end.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hold {
    pub(crate) worker: usize,
    pub(crate) from: Moment,
    pub(crate) until: Option<Moment>,
    /// Whether this is a shared (read) lock.
    pub(crate) is_shared: bool,
    /// Whether the hold belongs to the worker's second thread.
    pub(crate) is_second: bool,
    pub(crate) token: Option<u64>,
    /// The grant that the hold relies on, as an index into `Record::grants`. That grant may have ended.
    pub(crate) grant: Option<usize>,
    /// The keys that a majority of the lock servers had at its start.
    pub(crate) keys: Vec<Vec<u8>>,
}

impl Hold {
    pub(crate) fn includes(&self, moment: Moment) -> bool {
        self.from <= moment && self.until.is_none_or(|it| moment < it)
    }
}

/// A violation that shows in the lock's key, and in no event.
#[derive(Clone, Debug)]
pub(crate) struct KeyViolation {
    pub(crate) property: Property,
    pub(crate) worker: usize,
    pub(crate) message: String,
    pub(crate) at: Moment,
}

/// A change of the data.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Write {
    pub(crate) worker: usize,
    /// The worker's latest hold when it sent the request.
    pub(crate) hold: Option<usize>,
    pub(crate) event: usize,
}

/// A request that has written a key of a lock server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Change {
    pub(crate) worker: usize,
    pub(crate) sent: Millis,
    pub(crate) at: Moment,
    /// Whether the request has written the lock's key.
    pub(crate) is_of_lock: bool,
}

/// What a support file says about an exception.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum ErrorKind {
    /// The exception comes before `hold`, and does not mean that the lock is taken.
    Acquire,
    /// Before `hold`, in a worker that has not said which exceptions mean that.
    Undeclared,
    /// After `hold`.
    Release,
}

#[derive(Clone, Debug)]
pub(crate) struct ReportedError {
    pub(crate) kind: ErrorKind,
    pub(crate) is_second: bool,
    pub(crate) text: String,
    pub(crate) at: Moment,
}

/// What the run has shown about one worker, apart from its holds and grants.
#[derive(Clone, Debug, Default)]
pub(crate) struct Conduct {
    /// Whether the worker has stopped asking for the lock before its last round.
    pub(crate) has_given_up: bool,
    /// When the worker began to linger, if its timers show that.
    pub(crate) lingers_since: Option<Moment>,
    pub(crate) has_dropped: bool,
    pub(crate) accepts_threads: bool,
    /// When the worker has printed `accept cancel`, as a support file does at the start of each round.
    pub(crate) announcements: Vec<Millis>,
    pub(crate) has_second_thread: bool,
    /// How long the worker was told to sleep between its rounds.
    pub(crate) rest: Millis,
    /// Whether the worker has a support file that reports exceptions. Such a worker never gives up or exits.
    pub(crate) reports_errors: bool,
    pub(crate) errors: Vec<ReportedError>,
    /// A line that it has printed on standard error.
    pub(crate) logged_error: Option<String>,
    /// The number of its connections to the lock servers, at the end of each instant that has changed it.
    pub(crate) connections: Vec<(Moment, usize)>,
    /// Whether the connection to the lock server that it has used last leads to a former primary.
    pub(crate) is_on_old_primary: bool,
    /// The faults that it has opted in to.
    pub(crate) consents: BTreeSet<Kind>,
    /// Whether the worker is in an acquisition that can be cancelled.
    pub(crate) is_cancellable: bool,
    /// Whether the worker has sent its name to the data, even if the store refused that.
    pub(crate) has_sent_write: bool,
    /// The worker's *contacts*: the moments at which a lock server executed a request of the worker, or sent it something.
    pub(crate) contacts: Vec<Moment>,
    /// When a lock server last executed a request of the worker.
    pub(crate) last_request: Millis,
    /// Whether one of its sessions owns any key.
    pub(crate) has_session_key: bool,
    /// When a broken connection made the worker lose the keys of its sessions.
    pub(crate) disconnections: Vec<Moment>,
    /// When a copy of an application has last started.
    pub(crate) started: Millis,
    pub(crate) exit: Option<(Moment, ExitStatus)>,
}

#[derive(Debug, Default)]
pub(crate) struct Record {
    /// The virtual time since the start of the run.
    pub(crate) now: Millis,
    pub(crate) steps: Vec<Step>,
    /// The history for the checker of `audit`. `event_moments` has the moment of each event, at the same index.
    pub(crate) events: Vec<Event<'static>>,
    pub(crate) event_moments: Vec<Moment>,
    pub(crate) workers: [Conduct; MOST_WORKERS],
    pub(crate) grants: Vec<Grant>,
    /// When each request was sent, by the moment of its step.
    pub(crate) sendings: BTreeMap<Moment, Moment>,
    /// The id of each request's connection, by the moment of the request's step.
    pub(crate) request_connections: BTreeMap<Moment, usize>,
    /// When each connection was closed, by its id.
    pub(crate) closings: BTreeMap<usize, Moment>,
    /// The errors with which lock servers have answered workers, by the moment of their step.
    pub(crate) error_replies: BTreeMap<Moment, String>,
    /// The commands in each request of a worker that runs alone, by the moment of the request's step.
    pub(crate) accesses: BTreeMap<Moment, Vec<Access>>,
    pub(crate) changes: Vec<Change>,
    pub(crate) holds: Vec<Hold>,
    pub(crate) writes: Vec<Write>,
    /// The value of the last write.
    pub(crate) data: Vec<u8>,
    pub(crate) key_violations: Vec<KeyViolation>,
    /// When each key first appeared on a lock server.
    pub(crate) key_creations: BTreeMap<Vec<u8>, Moment>,
    /// The keys without an expiry or a session that a server has removed by itself, as ZooKeeper does an empty container.
    pub(crate) collected_keys: BTreeSet<Vec<u8>>,
    /// When a key last vanished from a lock server.
    pub(crate) last_deletion: Option<Moment>,
    /// The last request that has made an existing key expire later, with its worker.
    pub(crate) last_extension: Option<(usize, Moment)>,
    pub(crate) points: Vec<FaultPoint>,
    /// The requests of the last release, at which a fault matters only if another round follows.
    pub(crate) last_points: Vec<FaultPoint>,
    /// The requests that another worker could have overtaken.
    pub(crate) races: Vec<FaultPoint>,
    pub(crate) applied: Vec<Applied>,
    pub(crate) beginnings: Vec<Beginning>,
    pub(crate) failovers: Vec<Failover>,
    /// Whether a restart has lost data that the server never logs.
    pub(crate) has_lost_unlogged_state: bool,
    /// The last request to a lock server before the first `hold`.
    pub(crate) acquisition: Vec<u8>,
    /// The number and the bytes of each loose match before the first `hold`, if the request has a number. A *loose match* is a
    /// request that an ignored pattern of the server file matches, but perhaps only in its data.
    pub(crate) loose_acquisitions: Vec<(u32, Vec<u8>)>,
    /// The texts of the ignored requests that were [loose matches](super::proxy::Request::is_loose_match), by pattern.
    pub(crate) loose_matches: BTreeMap<String, String>,
    /// The events that could have ended the last fault early.
    pub(crate) triggers: BTreeSet<Trigger>,
    /// If the last fault is a reset, the [connections](Fault::connection) that could have ended the lock by breaking alone.
    pub(crate) lock_connections: Vec<NonZeroUsize>,
    /// The kinds of server with traffic that the proxy forwarded without decoding it.
    pub(crate) undecoded: BTreeSet<&'static str>,
    pub(crate) has_ordered_waiters: bool,
    /// Why a statement has committed at once, although the schedule delays that.
    pub(crate) undelayed_commit: Option<UndelayedCommit>,
    pub(crate) early_end: Option<EarlyEnd>,
    /// The error of a worker that has ended a run with an added round, such as a flood of output.
    pub(crate) breach: Option<String>,
    pub(crate) exchanges: Vec<Exchange>,
    /// The raw requests and replies, which are recorded only for an application's set-up command and checks.
    pub(crate) calls: Vec<Call>,
    /// The requests that were still in effect at the end of the last instant.
    pub(crate) open_requests: Vec<OpenRequest>,
    pub(crate) exits: Vec<Exit>,
    pub(crate) errors: Vec<SeenError>,
    pub(crate) expiries: Vec<Expiry>,
    /// The addresses outside the test that an application tried to connect to.
    pub(crate) refused: BTreeSet<SocketAddr>,
    /// The checks of an application that have failed after the run.
    pub(crate) failures: BTreeMap<Property, Failure>,
    pub(crate) comparisons: BTreeMap<Class, Comparison>,
    /// The last lines that each copy of an application has printed.
    pub(crate) outputs: [Vec<String>; MOST_WORKERS],
    /// The digest of each state in which an application had no process, with the position of that state in this record.
    pub(crate) states: Vec<(u64, Mark)>,
    /// Whether the run has a [segment](super::segment) of another run, in place of steps of its own.
    pub(crate) is_shortened: bool,
    /// Whether the run's end is that of a run whose checks have passed.
    pub(crate) has_known_ending: bool,
    /// The copies that deviate at the end of the run, and are known to recover if they go on alone.
    pub(crate) recovering_copies: Vec<(usize, Deviation)>,
    pub(super) facts: Vec<Fact>,
    hasher: DefaultHasher,
}

pub(crate) fn digest(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

pub(crate) fn nanos(time: Millis) -> Nanos {
    Nanos::try_from(time).map_or(Nanos::MAX, |it| it.saturating_mul(1_000_000))
}

impl Record {
    pub(crate) fn moment(&self) -> Moment {
        Moment {
            time: self.now,
            step: self.steps.len(),
        }
    }

    /// Adds a step, which the caller may complete.
    pub(crate) fn note(&mut self, worker: Option<usize>, text: impl Into<String>) -> &mut Step {
        let index = self.steps.len();
        self.steps.push(Step {
            time: self.now,
            worker,
            text: text.into(),
            ..Step::default()
        });
        &mut self.steps[index]
    }

    /// Adds a step that drawings mark on the lifeline of a worker.
    pub(crate) fn mark(&mut self, worker: usize, action: Action, text: impl Into<String>) {
        self.note(Some(worker), text).action = action;
    }

    /// Adds the step in which a fault or a change of order begins.
    pub(super) fn begin(&mut self, beginning: Beginning) {
        self.mark(beginning.worker(), Action::Fault, beginning.row());
        self.beginnings.push(beginning);
    }

    /// Adds a step in which a server executes a request or sends a message.
    pub(crate) fn message(&mut self, worker: usize, is_lock_server: bool, step: Step) {
        if is_lock_server && step.action != Action::Notice {
            self.workers[worker].last_request = self.now;
        }
        self.steps.push(Step {
            time: self.now,
            worker: Some(worker),
            ..step
        });
        let contact = is_lock_server.then(|| self.moment());
        self.workers[worker].contacts.extend(contact);
    }

    pub(crate) fn add_error(&mut self, copy: usize, source: ErrorSource, text: String) {
        let at = self.moment();
        self.errors.push(SeenError {
            copy,
            at,
            source,
            text,
        });
    }

    /// Records a reply that arrives in a later step than its request, for the latest exchange of that connection.
    pub(super) fn add_late_reply(&mut self, reply: &Reply, connection: usize) {
        let mut exchanges = self.exchanges.iter_mut();
        if let Some(last) = exchanges.rfind(|exchange| exchange.connection == connection) {
            last.completion = last.completion.or(reply.completion());
        }
        self.add_error_of(reply, connection);
    }

    /// Keeps the error of a reply, if its connection has an exchange.
    pub(crate) fn add_error_of(&mut self, reply: &Reply, connection: usize) {
        if let Some(text) = reply.error()
            && let Some(index) = self
                .exchanges
                .iter()
                .rposition(|it| it.connection == connection)
        {
            self.add_error(
                self.exchanges[index].point.worker,
                ErrorSource::Reply(index),
                text.to_owned(),
            );
        }
    }

    /// The faults that have happened, without the entries that only change the order of requests.
    pub(crate) fn faults(&self) -> impl DoubleEndedIterator<Item = &Applied> {
        self.applied.iter().filter(|it| !it.fault.kind.is_order())
    }

    /// Adds a fact to the digest. It must not depend on tokens, ports or anything else that may be random.
    pub(crate) fn digest_fact(&mut self, fact: impl Hash) {
        self.add_fact(digest((self.now, fact)));
    }

    pub(super) fn add_fact(&mut self, digest: u64) {
        let prefix = self.digest();
        self.facts.push(Fact { prefix, digest });
        self.hasher.write_u64(digest);
    }

    pub(crate) fn digest(&self) -> u64 {
        self.hasher.finish()
    }

    /// Adds an event to the history, at the latest step.
    pub(crate) fn event(&mut self, op: Op, worker: usize) -> &mut Event<'static> {
        self.digest_fact((op.name(), worker));
        let index = self.events.len();
        self.event_moments.push(self.moment());
        self.events.push(Event {
            seq: Some(index as u64),
            ..Event::new(op, worker_name(worker), nanos(self.now))
        });
        &mut self.events[index]
    }

    /// Records that a fault begins.
    pub(crate) fn apply(&mut self, fault: Fault, node: usize, duration: Millis) {
        self.applied.push(Applied {
            fault,
            node,
            prefix: self.digest(),
            from: self.moment(),
            until: self.now.saturating_add(duration),
        });
    }

    /// How many numbered requests of a worker the servers have executed by then.
    pub(crate) fn requests_by(&self, worker: usize, by: Moment) -> u32 {
        let requests = self.steps[..by.step].iter().filter(|step| {
            step.worker == Some(worker) && matches!(step.action, Action::Call | Action::Request)
        });
        requests.fold(0, |count, _| count + 1)
    }

    pub(crate) fn holds_of(&self, worker: usize) -> impl DoubleEndedIterator<Item = &Hold> {
        self.holds.iter().filter(move |it| it.worker == worker)
    }

    pub(crate) fn last_hold(&self, worker: usize) -> Option<usize> {
        self.holds.iter().rposition(|it| it.worker == worker)
    }

    pub(crate) fn is_holding(&self, worker: usize) -> bool {
        self.holds_of(worker).any(|it| it.until.is_none())
    }

    /// The hold that a thread has not dropped.
    pub(crate) fn open_hold(&self, worker: usize, is_second: bool) -> Option<usize> {
        self.holds
            .iter()
            .position(|it| (it.worker, it.is_second, it.until) == (worker, is_second, None))
    }

    /// How many more times a worker must hold the lock, if each of its threads takes this number of `rounds`.
    pub(crate) fn holds_left(&self, worker: usize, rounds: usize) -> usize {
        let threads = 1 + usize::from(self.workers[worker].has_second_thread);
        (threads * rounds).saturating_sub(self.holds_of(worker).count())
    }

    /// Whether a worker's next request belongs to a release. The worker must have printed `drop` in this instant, and either the
    /// request is its first since then, or its grant has not ended yet.
    pub(crate) fn is_releasing(&self, worker: usize) -> bool {
        self.holds_of(worker).next_back().is_some_and(|hold| {
            hold.until.is_some_and(|it| it.time == self.now)
                && (self.workers[worker].contacts.last().copied() < hold.until
                    || hold.grant.is_some() && self.end_of_grant(hold).is_none())
        })
    }

    /// Whether the connection of a request was closed before a moment.
    pub(crate) fn is_closed(&self, request: Moment, before: Moment) -> bool {
        let connection = self.request_connections.get(&request);
        let closing = connection.and_then(|id| self.closings.get(id));
        closing.is_some_and(|at| *at < before)
    }

    /// The latest grant that a worker had got by then.
    pub(crate) fn last_grant(&self, worker: usize, by: Moment) -> Option<&Grant> {
        self.grants
            .iter()
            .rfind(|it| it.worker == worker && it.from <= by)
    }

    /// When and how the grant of a hold has ended.
    pub(crate) fn end_of_grant(&self, hold: &Hold) -> Option<(Moment, End)> {
        self.grants[hold.grant?].end
    }

    /// How many faults of a kind have happened at the requests of a worker.
    pub(crate) fn fault_count(&self, worker: usize, kind: Kind) -> usize {
        self.applied
            .iter()
            .filter(|it| (it.fault.worker, it.fault.kind) == (worker, kind))
            .count()
    }

    /// Whether a worker has yet to hold in some round. A cancellation ends one round, and a shutdown all.
    pub(crate) fn has_round_left(&self, worker: usize, rounds: usize) -> bool {
        self.holds_left(worker, rounds) > self.fault_count(worker, Kind::Cancel)
            && self.fault_count(worker, Kind::Shutdown) == 0
    }

    /// When a worker stopped asking for the lock with a round left, if that is known.
    pub(crate) fn gave_up_at(&self, worker: usize, rounds: usize) -> Option<Moment> {
        let conduct = &self.workers[worker];
        let at = conduct.lingers_since.or(conduct.exit.map(|it| it.0));
        at.filter(|_| self.has_round_left(worker, rounds))
    }

    /// Whether a worker is alive, does not hold, and has a round left.
    pub(crate) fn is_waiting(&self, worker: usize, rounds: usize) -> bool {
        let conduct = &self.workers[worker];
        conduct.exit.is_none()
            && !conduct.has_given_up
            && !self.is_holding(worker)
            && self.has_round_left(worker, rounds)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(node: usize, text: &'static str) -> Exchange {
        let point = FaultPoint {
            node,
            ..FaultPoint::start(0)
        };
        Exchange::of(point, "", text, true)
    }

    #[test]
    fn a_write_is_most_alike_the_same_write_of_a_rival() {
        let lock = write(0, "SET shop payment");
        let [begin, record, again] =
            ["shop b", "shop b payment", "shop payment again"].map(|it| write(1, it));
        let late = write(1, "shop a payment");
        let paired = |writes: &[&Exchange]| {
            late.most_alike(writes.iter().copied())
                .unwrap()
                .request
                .clone()
        };
        assert_eq!(paired(&[&lock, &begin, &record, &again]), record.request);
        assert_eq!(paired(&[&lock, &begin]), begin.request);
        assert_eq!(paired(&[&lock]), lock.request);
    }
}
