//! The named defects that `fencepost test` can find in a lock library or an application, and the evidence that a run gives for them.
//!
//! A *worker* is a process that uses the lock library under test, and a *copy* is a process of an application under test. A *defect*
//! is a mistake in their code. An *excuse* is a reason for a violation that no lock library could avoid, such as a long pause. A
//! *clue* is a further hint at the cause.
//!
//! To add a defect, give it a variant and its sentences here, return it from a rule in `subject`, test that rule, and give it an
//! example in `src/explain/defects.toml`. A name that has been released must keep its meaning.

use std::fmt;

use clap::ValueEnum;

use crate::clue::Clue;
use crate::names::{name_of, worker_name};
use crate::time::Millis;

/// What a worker or a server did wrong. Reports list them in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(crate) enum Defect {
    SharedOwner,
    AssumedGrant,
    ErrorAsGrant,
    EarlyTakeover,
    ShortLease,
    LateGrant,
    LateRenewal,
    RefusedRenewal,
    FailedRenewal,
    HungRenewal,
    MissedRenewal,
    UncheckedRenewal,
    UnwatchedSession,
    UnwatchedKey,
    WallClock,
    UncheckedRelease,
    EarlyRelease,
    SkippedCleanup,
    FailedRelease,
    LeakedGrant,
    UnclaimedGrant,
    NoExpiry,
    StalledWaiter,
    AbandonedWork,
    HungWork,
    LostGrant,
    UnreplicatedGrant,
    NoReconnect,
    SharedGrant,
    AcquireError,
    ReleaseError,
    SpinningWaiter,
    LeakedConnection,
    FatalExit,
    NeedlessWait,
    FailedReuse,
    UnretriedError,
    UnretriedRelease,
    SkippedRelease,
    NoRelease,
    CrashLoop,
    StalledCopy,
    UnexpectedExit,
}

impl Defect {
    /// What a worker does, without the subject, and the usual repair.
    fn sentences(self) -> (&'static str, &'static str) {
        match self {
            Defect::SharedOwner => (
                "sends the same owner value as another worker",
                "Give each acquisition a random owner value, such as a UUID. A time, a host name, a process id or a setting \
                 can be the same in two workers.",
            ),
            Defect::AssumedGrant => (
                "assumes that it holds the lock, although the server has not granted it",
                "Acquire the lock with one atomic request, and start the work only if the \
                 response says that the request succeeded.",
            ),
            Defect::ErrorAsGrant => (
                "assumes that it holds the lock after a failed acquisition",
                "Treat an error as a failure to get the lock: try again, or pass the error to \
                 the caller.",
            ),
            Defect::EarlyTakeover => (
                "takes the lock from a holder whose lease has not ended",
                "Acquire the lock with one conditional write. Take it from another holder only \
                 after that holder has not renewed it for a whole lease.",
            ),
            Defect::ShortLease => (
                "gets a shorter lease than it was told to use",
                "Check the time unit of the lease. If you have to round the lease, round it up.",
            ),
            Defect::LateGrant => (
                "starts to use the lock, although the lease expired before it received the \
                 server's response",
                "Measure the lease from the time at which the request was sent. If the response \
                 arrives after the lease has ended, treat the acquisition as failed.",
            ),
            Defect::LateRenewal => (
                "treats a renewal as successful, although the renewed lease has already expired",
                "Measure the lease from the time at which the renewal was sent. If the response \
                 arrives after the lease has ended, treat the lock as lost.",
            ),
            Defect::RefusedRenewal => (
                "keeps working after the server has responded that its lock is gone",
                "Check the response to each renewal, and tell the holder to stop as soon as a \
                 renewal is rejected.",
            ),
            Defect::FailedRenewal => (
                "keeps working past the end of its lease after a renewal has failed",
                "If a renewal fails, retry it only while the lease lasts, and tell the holder to \
                 stop before the lease ends.",
            ),
            Defect::HungRenewal => (
                "keeps working past the end of its lease while it waits for the response to a \
                 renewal",
                "Stop the holder with a separate timer that does not wait for the renewal. The \
                 timer must fire less than one lease after the last successful renewal was sent.",
            ),
            Defect::MissedRenewal => (
                "keeps working past the end of a lease that it has not renewed in time",
                "Renew the lease well before it ends, and stop the holder if the lease has not \
                 been renewed in time.",
            ),
            Defect::UncheckedRenewal => (
                "renews a lock that it no longer owns",
                "Compare a unique owner value and extend the lease in one atomic request. That \
                 request must never create the key.",
            ),
            Defect::UnwatchedSession => (
                "keeps working after its connection has closed, which ended its lock",
                "Check the connection that holds the lock several times during each lease, and \
                 stop the holder if that connection breaks.",
            ),
            Defect::UnwatchedKey => (
                "does not notice within one lease that the lock's key is gone",
                "Watch the key itself, or check its owner with each renewal. A live session does \
                 not prove that the key still exists.",
            ),
            Defect::WallClock => (
                "relies on a wall clock, which can be wrong or jump",
                "Measure leases with a monotonic clock, and never compare the times of two machines.",
            ),
            Defect::UncheckedRelease => (
                "releases the lock without checking that it still owns it",
                "Check the owner and release the lock in one atomic request. Use a new owner value for each acquisition.",
            ),
            Defect::EarlyRelease => (
                "releases the lock before its work has ended",
                "Stop the work, wait until its writes have completed, and only then release the \
                 lock.",
            ),
            Defect::SkippedCleanup => (
                "does not clean up the lock after an error in its work",
                "Stop the renewal and release the lock in `finally`, or its equivalent. Roll back a failed transaction first, \
                 and unlock any local mutex too.",
            ),
            Defect::FailedRelease => (
                "tries to release the lock, but the lock stays taken",
                "Release the lock with its current owner value and version, on the connection \
                 that holds it. Check the response to the release.",
            ),
            Defect::LeakedGrant => (
                "keeps the lock alive on the server after it has stopped using it",
                "Stop renewing the lock before you release it. If the lock belongs to a session, \
                 retry a failed release or close the session.",
            ),
            Defect::UnclaimedGrant => (
                "takes the lock or keeps it alive on the server, but never gives it to the \
                 calling code",
                "When an acquisition fails, times out or is cancelled, stop retrying it. Release \
                 any lock that it may have taken, and do not renew that lock.",
            ),
            Defect::NoExpiry => (
                "leaves behind a lock that does not expire at the end of its lease",
                "In each request that takes or renews the lock, attach a session or set an \
                 expiry of one lease. Do not let a waiting client extend the expiry. If you \
                 already set an expiry, check its time unit, and never add to the time that is \
                 left.",
            ),
            Defect::StalledWaiter => (
                "does not take a lock that has become free",
                "Make each release wake the waiting clients and unlock any local mutex. If \
                 clients wait in a queue, make the entry of a dead client expire. Check the \
                 lock again after subscribing or reconnecting.",
            ),
            Defect::AbandonedWork => (
                "abandons its work although no fault was injected",
                "Reset the deadline and restart the renewals each time that the lock is \
                 acquired. Extend the deadline after each renewal.",
            ),
            Defect::HungWork => (
                "never finishes its work, and still believes that it holds the lock",
                "Make each request in the work fail when its connection closes, or give the \
                 request a timeout. Then release the lock.",
            ),
            Defect::LostGrant => (
                "relies on state that the server has lost",
                "Keep the lock on a majority of servers that store it durably, or make the data \
                 store reject writes from a former holder.",
            ),
            Defect::UnreplicatedGrant => (
                "relies on a lock that the new primary does not have after a failover",
                "Keep the lock in data that is replicated. Start the work only after every \
                 replica has confirmed the write, and wait for that confirmation on the \
                 connection that sent the write.",
            ),
            Defect::NoReconnect => (
                "never connects to the new primary after a failover",
                "Open a new connection when the old connection breaks, or when the server \
                 responds that it is read-only.",
            ),
            Defect::SharedGrant => (
                "lets two of its threads use the lock at the same time, although the server \
                 granted it only once",
                "Give each acquisition its own owner value. If the lock is reentrant, count the \
                 acquisitions separately for each thread.",
            ),
            Defect::AcquireError => (
                "gets an error or dies while it waits for the lock",
                "Keep waiting while the lock is taken. If the error only means that the lock is \
                 taken, declare that error as `taken` in your worker, as with `job.taken` in \
                 Python.",
            ),
            Defect::ReleaseError => (
                "gets an error or dies when it releases a lock that it still has",
                "Store the owner value and the version with each acquisition. Do not let a \
                 renewal or another thread change them during the release.",
            ),
            Defect::SpinningWaiter => (
                "retries again and again without sleeping while the lock is taken",
                "Sleep between attempts, or wait for a notification. Make sure that the waiting \
                 client's own attempt does not trigger that notification.",
            ),
            Defect::LeakedConnection => (
                "opens more and more connections while it waits",
                "After a rejected attempt, close its connection or return the connection to its \
                 pool. If the pool has a size limit, use a longer --lease so that the pool \
                 reaches its limit, or use --accept leaked-connection.",
            ),
            Defect::FatalExit => (
                "ends its whole process after a fault",
                "Report a lost lock or a failed request to the caller, through a callback or an \
                 error that the caller can catch. Handle the errors of background threads, \
                 timers and connections.",
            ),
            Defect::NeedlessWait => (
                "waits for most of a lease after a fault, although the lock is free",
                "Retry soon if a request has failed, or if the key has disappeared between two \
                 requests. Check the lock again after subscribing. Whenever a request has taken \
                 the lock, either use the lock or release it.",
            ),
            Defect::FailedReuse => (
                "fails only when the lock is used a second time",
                "When the lock is released, clear the worker's local state about the lock, and \
                 do not leave a transaction open. If the worker is written to take the lock \
                 only once, use --rounds 1.",
            ),
            Defect::UnretriedError => (
                "stops its work after one error, although it still has the lock",
                "Retry a failed renewal or watch while the lease lasts.",
            ),
            Defect::UnretriedRelease => (
                "does not retry a release after a transient error",
                "Retry the release, so that the next holder does not have to wait for the lease \
                 to end.",
            ),
            Defect::SkippedRelease => (
                "does not release the lock after an error in its work",
                "Release the lock in `finally`, or its equivalent, so that the next holder does \
                 not have to wait for the lease to end.",
            ),
            Defect::NoRelease => (
                "never sends a request to release the lock",
                "Release the lock, unless the next holder is meant to wait for the lease to end.",
            ),
            Defect::CrashLoop => (
                "keeps exiting with an error after the faults have ended",
                "When the program starts, make it repair or tolerate the data that an \
                 interrupted or concurrent run has left behind. Alternatively, prevent such \
                 data from being written.",
            ),
            Defect::UnexpectedExit => (
                "exits with an error although no fault was injected, which does not happen when \
                 one copy runs alone",
                "Make the program tolerate another copy that does the same step at the same \
                 time, or let only one copy do that step.",
            ),
            Defect::StalledCopy => (
                "permanently stops sending its usual requests, but does not exit with an error",
                "After an error, keep trying to reconnect and to subscribe again, without a \
                 limit on the attempts. Alternatively, exit so that the copy is restarted.",
            ),
        }
    }

    pub(crate) fn summary(self) -> String {
        let subject = if self.is_of_application() {
            "copy"
        } else {
            "worker"
        };
        format!("a {subject} {}", self.sentences().0)
    }

    pub(crate) fn is_of_application(self) -> bool {
        matches!(
            self,
            Defect::CrashLoop | Defect::StalledCopy | Defect::UnexpectedExit
        )
    }

    pub(crate) fn repair(self) -> &'static str {
        self.sentences().1
    }

    /// Whether a correct lock may have this defect, because the defect only costs time.
    pub(crate) fn is_note(self) -> bool {
        matches!(
            self,
            Defect::UnretriedError
                | Defect::UnretriedRelease
                | Defect::SkippedRelease
                | Defect::NoRelease
        )
    }

    /// Whether this defect only makes a worker go on after it has lost the lock. That is harmless if the data store rejects stale
    /// writes.
    pub(crate) fn is_unnoticed_loss(self) -> bool {
        matches!(
            self,
            Defect::LateGrant
                | Defect::LateRenewal
                | Defect::RefusedRenewal
                | Defect::FailedRenewal
                | Defect::HungRenewal
                | Defect::MissedRenewal
                | Defect::UnwatchedSession
                | Defect::UnwatchedKey
                | Defect::WallClock
        )
    }

    /// Whether a worker that relies on a wrong clock would seem to have this defect.
    pub(crate) fn can_follow_from_clock(self) -> bool {
        use Defect::{
            AbandonedWork, AssumedGrant, EarlyTakeover, MissedRenewal, NoExpiry, ShortLease,
            StalledWaiter,
        };
        matches!(
            self,
            AssumedGrant
                | EarlyTakeover
                | ShortLease
                | MissedRenewal
                | NoExpiry
                | StalledWaiter
                | AbandonedWork
        )
    }
}

impl fmt::Display for Defect {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&name_of(self))
    }
}

/// What the reports say about a defect.
#[derive(Clone, Debug)]
pub struct DefectText {
    /// As in `late-grant`.
    pub name: String,
    /// What a worker does, without the subject.
    pub predicate: &'static str,
    /// The usual repair.
    pub repair: &'static str,
    /// Whether a correct lock may have it.
    pub is_note: bool,
}

/// All defects, in the order of the reports.
pub fn defects() -> impl Iterator<Item = DefectText> {
    Defect::value_variants().iter().map(|it| DefectText {
        name: it.to_string(),
        predicate: it.sentences().0,
        repair: it.repair(),
        is_note: it.is_note(),
    })
}

/// Why a holder could not know that it had lost the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(crate) enum Excuse {
    Stalled,
    FixedLease,
    Disconnected,
    WriteInFlight,
}

impl Excuse {
    fn predicate(self) -> &'static str {
        match self {
            Excuse::Stalled => "is stalled while its lease expires",
            Excuse::FixedLease => {
                "never renews its lease, and its work takes longer than the \
                 lease"
            }
            Excuse::Disconnected => "loses its session without warning, and stops within a lease",
            Excuse::WriteInFlight => {
                "has stopped, but cannot cancel the write that it has \
                 already sent"
            }
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reason {
    Defect(Defect),
    Excuse(Excuse),
    Clue(Clue),
}

impl Reason {
    pub(crate) fn name(self) -> String {
        match self {
            Reason::Defect(defect) => name_of(&defect),
            Reason::Excuse(excuse) => name_of(&excuse),
            Reason::Clue(clue) => clue.name().to_owned(),
        }
    }
}

/// A reason for a violation, and the place in the run that shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Evidence {
    pub(crate) reason: Reason,
    pub(crate) worker: usize,
    pub(crate) time: Millis,
    /// The number of steps of the run up to this evidence.
    pub(crate) steps: usize,
}

impl Evidence {
    pub(crate) fn defect(&self) -> Option<Defect> {
        match self.reason {
            Reason::Defect(defect) => Some(defect),
            Reason::Excuse(_) | Reason::Clue(_) => None,
        }
    }

    pub(crate) fn clue(&self) -> Option<Clue> {
        match self.reason {
            Reason::Clue(clue) => Some(clue),
            Reason::Defect(_) | Reason::Excuse(_) => None,
        }
    }
}

impl fmt::Display for Evidence {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let predicate = match self.reason {
            Reason::Defect(defect) => defect.sentences().0,
            Reason::Excuse(excuse) => excuse.predicate(),
            Reason::Clue(clue) => &clue.predicate(),
        };
        write!(out, "{} {predicate}", worker_name(self.worker))
    }
}
