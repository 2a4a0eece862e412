//! Everything that one run shows. The judge sees nothing else.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::net::SocketAddr;
use std::process::ExitStatus;

use fencepost_audit::{Event, Nanos, Op};

use super::node::STORE;
use crate::application::Failure;
use crate::findings::{Action, EarlyEnd, Step};
use crate::property::Property;
use crate::schedule::{Fault, Kind, MOST_WORKERS, Millis, Trigger, worker_name};

/// A position in a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Moment {
    pub(super) time: Millis,
    /// The number of steps up to it.
    pub(super) step: usize,
}

/// A request at which a further fault, or another order, can be tried.
#[derive(Clone, Copy, Debug)]
pub(super) struct FaultPoint {
    pub(super) worker: usize,
    pub(super) request: u32,
    pub(super) node: usize,
    /// The digest of the steps before it.
    pub(super) prefix: u64,
    pub(super) at: Moment,
    /// Whether its worker acts as holder.
    pub(super) is_of_holder: bool,
    pub(super) conditions: Conditions,
}

impl FaultPoint {
    /// Where the faults are that hold from the start of a run.
    pub(super) fn start(worker: usize) -> FaultPoint {
        FaultPoint {
            worker,
            request: 0,
            node: STORE,
            prefix: Record::default().digest(),
            at: Moment::default(),
            is_of_holder: false,
            conditions: Conditions::default(),
        }
    }

    /// Whether a search tries this kind of fault here.
    pub(super) fn admits(&self, kind: Kind) -> bool {
        match self.request {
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
pub(super) struct Conditions {
    pub(super) can_be_rejected: bool,
    /// The command that its worker would obey.
    pub(super) command: Option<Kind>,
    pub(super) has_grant: bool,
}

impl Conditions {
    pub(super) fn allow(self, kind: Kind) -> bool {
        match kind {
            Kind::ErrorReply => self.can_be_rejected,
            Kind::DeleteKey => self.has_grant,
            _ => !kind.is_command() || self.command == Some(kind),
        }
    }
}

/// A request of an application, and its reply.
#[derive(Clone, Debug)]
pub(super) struct Exchange {
    pub(super) point: FaultPoint,
    /// What it shares with its repetitions.
    pub(super) pattern: String,
    pub(super) text: String,
    /// Those of the request, without any that may be there by chance.
    pub(super) words: BTreeSet<String>,
    /// False only if it is known to have changed no data.
    pub(super) is_write: bool,
    pub(super) has_other_connection: bool,
}

/// The end of one process of an application.
#[derive(Clone, Debug)]
pub(super) struct Exit {
    pub(super) copy: usize,
    pub(super) at: Moment,
    pub(super) status: ExitStatus,
    /// The end of its output.
    pub(super) output: String,
}

/// A fault that has happened.
#[derive(Clone, Copy, Debug)]
pub(super) struct Applied {
    pub(super) fault: Fault,
    /// Where its request was going.
    pub(super) node: usize,
    /// The digest of the steps before it.
    pub(super) prefix: u64,
    pub(super) from: Moment,
    pub(super) until: Millis,
}

/// The promotion of a replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct Failover {
    pub(super) at: Moment,
    /// The last worker with a write that the replica had not received.
    pub(super) lost_writer: Option<usize>,
}

/// How a grant has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum End {
    /// By its own worker.
    Released,
    /// Its key or session timed out, or a rival took it after a whole lease without a sign of life.
    Expired,
    /// The server ended its session at once, because a fault broke the connection.
    Disconnected,
    /// The server lost its data, its clock jumped, or the key was deleted from outside.
    Lost,
    /// By a rival, before its time.
    Deleted,
    /// Likewise, by overwriting.
    Replaced,
}

impl End {
    /// Whether the grant was taken from a worker that could still rely on it.
    pub(super) fn is_early(self) -> bool {
        matches!(self, End::Lost | End::Deleted | End::Replaced)
    }
}

/// A time in which a worker owns the lock's key on a majority of the servers.
#[derive(Clone, Copy, Debug)]
pub(super) struct Grant {
    pub(super) worker: usize,
    pub(super) from: Moment,
    pub(super) end: Option<(Moment, End)>,
}

/// The time from a worker's `hold` to its `drop` or its end.
#[derive(Clone, Debug, Default)]
pub(super) struct Hold {
    pub(super) worker: usize,
    pub(super) from: Moment,
    pub(super) until: Option<Moment>,
    pub(super) is_shared: bool,
    /// Whether it is that of the worker's second thread.
    pub(super) is_second: bool,
    pub(super) token: Option<u64>,
    /// The grant that it relies on, which may have ended.
    pub(super) grant: Option<usize>,
    /// The keys that a majority of the lock servers had at its start.
    pub(super) keys: Vec<Vec<u8>>,
}

impl Hold {
    pub(super) fn includes(&self, moment: Moment) -> bool {
        self.from <= moment && self.until.is_none_or(|it| moment < it)
    }
}

/// A violation that shows in the lock's key, and in no event.
#[derive(Clone, Debug)]
pub(super) struct KeyViolation {
    pub(super) property: Property,
    pub(super) worker: usize,
    pub(super) message: String,
    pub(super) at: Moment,
}

/// A change of the data.
#[derive(Clone, Copy, Debug)]
pub(super) struct Write {
    pub(super) worker: usize,
    /// The worker's latest hold when it sent the request.
    pub(super) hold: Option<usize>,
    pub(super) event: usize,
}

/// A request that has written a key of a lock server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Change {
    pub(super) worker: usize,
    pub(super) sent: Millis,
    pub(super) at: Moment,
    /// Whether it has written the lock's key.
    pub(super) is_of_lock: bool,
}

/// What a support file says about an exception.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum ErrorKind {
    /// Before `hold`, and it does not mean that the lock is taken.
    Acquire,
    /// Before `hold`, in a worker that has not said which exceptions mean that.
    Undeclared,
    /// After `hold`.
    Release,
}

#[derive(Clone, Debug)]
pub(super) struct ReportedError {
    pub(super) kind: ErrorKind,
    pub(super) is_second: bool,
    pub(super) text: String,
    pub(super) at: Moment,
}

/// What else is known of a worker.
#[derive(Clone, Debug, Default)]
pub(super) struct Conduct {
    /// Whether it has stopped asking for the lock before its last round.
    pub(super) has_given_up: bool,
    /// When it began to linger, if its timers show that.
    pub(super) lingers_since: Option<Moment>,
    pub(super) has_dropped: bool,
    pub(super) accepts_threads: bool,
    pub(super) has_second_thread: bool,
    /// Whether it has a support file that reports exceptions. Such a worker never gives up or exits.
    pub(super) reports_errors: bool,
    pub(super) errors: Vec<ReportedError>,
    /// A line that it has printed on standard error.
    pub(super) logged_error: Option<String>,
    /// The number of its connections to the lock servers, at the end of each instant that has changed it.
    pub(super) connections: Vec<(Moment, usize)>,
    /// Whether the connection to the lock server that it has used last leads to a former primary.
    pub(super) is_on_old_primary: bool,
    /// The commands that it has opted in to.
    pub(super) commands: BTreeSet<Kind>,
    /// Whether it is in an acquisition that can be cancelled.
    pub(super) is_cancellable: bool,
    /// Whether it has sent its name to the data, even if the store refused that.
    pub(super) has_sent_write: bool,
    /// When a lock server executed a request of it, or sent it something.
    pub(super) contacts: Vec<Moment>,
    /// When a lock server last executed a request of it.
    pub(super) last_request: Millis,
    /// Whether one of its sessions owns any key.
    pub(super) has_session_key: bool,
    /// When a broken connection took such keys from it.
    pub(super) disconnections: Vec<Moment>,
    pub(super) exit: Option<(Moment, ExitStatus)>,
}

#[derive(Debug, Default)]
pub(super) struct Record {
    /// Since the start of the run.
    pub(super) now: Millis,
    pub(super) steps: Vec<Step>,
    pub(super) events: Vec<Event<'static>>,
    pub(super) event_moments: Vec<Moment>,
    pub(super) workers: [Conduct; MOST_WORKERS],
    pub(super) grants: Vec<Grant>,
    /// When each request was sent, by the moment of its step.
    pub(super) sendings: BTreeMap<Moment, Moment>,
    pub(super) changes: Vec<Change>,
    pub(super) holds: Vec<Hold>,
    pub(super) writes: Vec<Write>,
    /// The value of the last write.
    pub(super) data: Vec<u8>,
    pub(super) key_violations: Vec<KeyViolation>,
    /// When each key first appeared on a lock server.
    pub(super) key_creations: BTreeMap<Vec<u8>, Moment>,
    /// The keys without an expiry or a session that a server has removed by itself, as ZooKeeper does an empty container.
    pub(super) collected_keys: BTreeSet<Vec<u8>>,
    /// When a key last vanished from a lock server.
    pub(super) last_deletion: Option<Moment>,
    pub(super) points: Vec<FaultPoint>,
    /// The requests that another worker could have overtaken.
    pub(super) races: Vec<FaultPoint>,
    pub(super) applied: Vec<Applied>,
    pub(super) failovers: Vec<Failover>,
    /// Whether a restart has lost data that the server never logs.
    pub(super) has_lost_unlogged_state: bool,
    /// The last request to a lock server before the first `hold`.
    pub(super) acquisition: Vec<u8>,
    /// The events that could have ended the last fault early.
    pub(super) triggers: BTreeSet<Trigger>,
    /// The kinds of server with traffic that the proxy forwarded without decoding it.
    pub(super) undecoded: BTreeSet<&'static str>,
    pub(super) early_end: Option<EarlyEnd>,
    pub(super) exchanges: Vec<Exchange>,
    pub(super) exits: Vec<Exit>,
    /// The addresses outside the test that an application tried to connect to.
    pub(super) refused: BTreeSet<SocketAddr>,
    /// The checks of an application that have failed after the run.
    pub(super) failures: BTreeMap<Property, Failure>,
    hasher: DefaultHasher,
}

pub(super) fn nanos(time: Millis) -> Nanos {
    Nanos::try_from(time).map_or(Nanos::MAX, |it| it.saturating_mul(1_000_000))
}

impl Record {
    pub(super) fn moment(&self) -> Moment {
        Moment {
            time: self.now,
            step: self.steps.len(),
        }
    }

    /// Adds a step that is not a request.
    pub(super) fn note(&mut self, worker: Option<usize>, text: impl Into<String>) {
        self.steps.push(Step {
            time: self.now,
            worker,
            text: text.into(),
            ..Step::default()
        });
    }

    /// Adds a step that drawings mark on the lifeline of a worker.
    pub(super) fn mark(&mut self, worker: usize, action: Action, text: impl Into<String>) {
        self.steps.push(Step {
            time: self.now,
            worker: Some(worker),
            action,
            text: text.into(),
            ..Step::default()
        });
    }

    /// Adds a step in which a server executes a request or sends a message.
    pub(super) fn message(
        &mut self,
        worker: usize,
        action: Action,
        server: String,
        is_lock_server: bool,
        text: String,
        pattern: String,
    ) {
        self.steps.push(Step {
            time: self.now,
            worker: Some(worker),
            action,
            server: Some(server),
            text,
            pattern: Some(pattern),
        });
        let contact = is_lock_server.then(|| self.moment());
        self.workers[worker].contacts.extend(contact);
        if is_lock_server && action != Action::Notice {
            self.workers[worker].last_request = self.now;
        }
    }

    /// Adds a fact to the digest. It must not depend on tokens, ports or anything else that may be random.
    pub(super) fn digest_fact(&mut self, fact: impl Hash) {
        (self.now, fact).hash(&mut self.hasher);
    }

    pub(super) fn digest(&self) -> u64 {
        self.hasher.finish()
    }

    /// Adds an event to the history, at the latest step.
    pub(super) fn event(&mut self, op: Op, worker: usize) -> &mut Event<'static> {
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
    pub(super) fn apply(&mut self, fault: Fault, node: usize, duration: Millis) {
        self.applied.push(Applied {
            fault,
            node,
            prefix: self.digest(),
            from: self.moment(),
            until: self.now.saturating_add(duration),
        });
    }

    pub(super) fn holds_of(&self, worker: usize) -> impl DoubleEndedIterator<Item = &Hold> {
        self.holds.iter().filter(move |it| it.worker == worker)
    }

    pub(super) fn last_hold(&self, worker: usize) -> Option<usize> {
        self.holds.iter().rposition(|it| it.worker == worker)
    }

    pub(super) fn is_holding(&self, worker: usize) -> bool {
        self.holds_of(worker).any(|it| it.until.is_none())
    }

    /// The hold that a thread has not dropped.
    pub(super) fn open_hold(&self, worker: usize, is_second: bool) -> Option<usize> {
        self.holds
            .iter()
            .position(|it| (it.worker, it.is_second, it.until) == (worker, is_second, None))
    }

    /// How many holds a worker lacks, if each of its threads has so many rounds.
    pub(super) fn holds_left(&self, worker: usize, rounds: usize) -> usize {
        let threads = 1 + usize::from(self.workers[worker].has_second_thread);
        (threads * rounds).saturating_sub(self.holds_of(worker).count())
    }

    /// Whether a worker's next request belongs to a release: it is the first after `drop`, or the grant is still there.
    pub(super) fn is_releasing(&self, worker: usize) -> bool {
        self.holds_of(worker).next_back().is_some_and(|hold| {
            hold.until.is_some_and(|it| it.time == self.now)
                && (self.workers[worker].contacts.last().copied() < hold.until
                    || hold.grant.is_some() && self.end_of_grant(hold).is_none())
        })
    }

    /// The latest grant that a worker had got by then.
    pub(super) fn last_grant(&self, worker: usize, by: Moment) -> Option<&Grant> {
        self.grants
            .iter()
            .rfind(|it| it.worker == worker && it.from <= by)
    }

    /// When and how the grant of a hold has ended.
    pub(super) fn end_of_grant(&self, hold: &Hold) -> Option<(Moment, End)> {
        self.grants[hold.grant?].end
    }

    /// How many faults of a kind have happened at the requests of a worker.
    pub(super) fn fault_count(&self, worker: usize, kind: Kind) -> usize {
        self.applied
            .iter()
            .filter(|it| (it.fault.worker, it.fault.kind) == (worker, kind))
            .count()
    }

    /// Whether a worker has yet to hold in some round. A cancellation ends one round, and a shutdown all.
    pub(super) fn has_round_left(&self, worker: usize, rounds: usize) -> bool {
        self.holds_left(worker, rounds) > self.fault_count(worker, Kind::Cancel)
            && self.fault_count(worker, Kind::Shutdown) == 0
    }

    /// When a worker stopped asking for the lock with a round left, if that is known.
    pub(super) fn gave_up_at(&self, worker: usize, rounds: usize) -> Option<Moment> {
        let conduct = &self.workers[worker];
        let at = conduct.lingers_since.or(conduct.exit.map(|it| it.0));
        at.filter(|_| self.has_round_left(worker, rounds))
    }

    /// Whether a worker is alive, does not hold, and has a round left.
    pub(super) fn is_waiting(&self, worker: usize, rounds: usize) -> bool {
        let conduct = &self.workers[worker];
        conduct.exit.is_none()
            && !conduct.has_given_up
            && !self.is_holding(worker)
            && self.has_round_left(worker, rounds)
    }
}
