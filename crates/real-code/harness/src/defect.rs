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
                "assumes that it holds the lock without a grant",
                "Acquire with one atomic request, and hold only if its answer is a grant.",
            ),
            Defect::ErrorAsGrant => (
                "assumes that it holds the lock after a failed acquisition",
                "Treat an error as a refusal: try again, or pass the error to the caller.",
            ),
            Defect::EarlyTakeover => (
                "takes the lock from a holder whose lease has not ended",
                "Acquire with one conditional write, and take over only after a whole lease without a renewal.",
            ),
            Defect::ShortLease => (
                "gets a shorter lease than it was told to use",
                "Check the unit of the lease, and round it up.",
            ),
            Defect::LateGrant => (
                "accepts a grant whose lease has already ended",
                "Count the lease from when the request was sent, and reject a grant that arrives after its end.",
            ),
            Defect::LateRenewal => (
                "accepts a renewal whose lease has already ended",
                "Count the lease from when the renewal was sent, and reject an answer that arrives after its end.",
            ),
            Defect::RefusedRenewal => (
                "goes on after the server has answered that its lock is gone",
                "Check the answer to each renewal, and tell the holder to stop at the first refusal.",
            ),
            Defect::FailedRenewal => (
                "goes on past its lease after a renewal has failed",
                "After an error, retry only while the lease lasts, and tell the holder to stop before it ends.",
            ),
            Defect::HungRenewal => (
                "goes on past its lease while a renewal has no answer",
                "Stop the holder with a timer of its own, less than a lease after the last successful renewal was sent.",
            ),
            Defect::MissedRenewal => (
                "goes on past a lease that it has not renewed in time",
                "Renew well before the lease ends, and stop the holder if no renewal has extended it.",
            ),
            Defect::UncheckedRenewal => (
                "renews a lock that it no longer owns",
                "Compare a unique owner value and extend the lease in one atomic request, which never creates the key.",
            ),
            Defect::UnwatchedSession => (
                "goes on after its lock has ended with its connection",
                "Check the lock's own connection several times in each lease, and stop the holder when it breaks.",
            ),
            Defect::UnwatchedKey => (
                "does not notice within a lease that its key is gone",
                "Watch the key itself, or check its owner with each renewal. A live session does not prove that it exists.",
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
                "Stop the work, wait for its writes, and only then release.",
            ),
            Defect::SkippedCleanup => (
                "does not clean up the lock after an error in its work",
                "Stop the renewal and release the lock in `finally`, or its equivalent. Roll back a failed transaction first, \
                 and unlock any local mutex too.",
            ),
            Defect::FailedRelease => (
                "has a release that does not free the lock",
                "Release with the grant's current owner, version and connection, and check the answer.",
            ),
            Defect::LeakedGrant => (
                "keeps its grant alive after it has stopped holding",
                "Stop renewing before the release. If the lock belongs to a session, retry the release or close the session.",
            ),
            Defect::UnclaimedGrant => (
                "takes or keeps alive a grant that its caller never gets",
                "When an acquisition fails, times out or is cancelled, stop its attempts, release what it may have taken, and do not renew it.",
            ),
            Defect::NoExpiry => (
                "leaves behind a grant that does not end with its lease",
                "Attach a session or an expiry of one lease in each request that takes or renews the lock, and let no waiter extend it. \
                 If there is an expiry, check its unit, and never add to the time that is left.",
            ),
            Defect::StalledWaiter => (
                "does not take a lock that has become free",
                "Make each release wake the waiters and unlock any local mutex. Let a dead waiter's place in a queue expire. \
                 Check the lock again after subscribing or reconnecting.",
            ),
            Defect::AbandonedWork => (
                "abandons its work without a fault",
                "Start the deadline and the renewals anew for each grant, and move the deadline with each renewal.",
            ),
            Defect::HungWork => (
                "never ends its work, and goes on holding",
                "Let each request of the work fail when its connection closes, or give it a timeout. Then release the lock.",
            ),
            Defect::LostGrant => (
                "relies on state that the server has lost",
                "Keep the lock on a majority of durable servers, or let the store refuse a stale write.",
            ),
            Defect::UnreplicatedGrant => (
                "relies on a grant that the promoted replica does not have",
                "Keep the lock in replicated data, and hold only after every replica has confirmed the write on its connection.",
            ),
            Defect::NoReconnect => (
                "never connects to the new primary after a failover",
                "Open a new connection when the old one breaks, or when the server answers that it is read-only.",
            ),
            Defect::SharedGrant => (
                "lets two of its threads hold under one grant",
                "Give each acquisition its own owner value, and count re-entries for each thread.",
            ),
            Defect::AcquireError => (
                "gets an error or dies while it waits for the lock",
                "Go on waiting while the lock is taken. If the error only says that it is, declare it as `taken` to the support file.",
            ),
            Defect::ReleaseError => (
                "gets an error or dies when it releases a lock that it still has",
                "Keep the owner and version with each grant, and let no renewal or other thread change them during its release.",
            ),
            Defect::SpinningWaiter => (
                "asks for a taken lock again and again without sleeping",
                "Sleep between attempts, or wait for a notification that the waiter's own attempt does not cause.",
            ),
            Defect::LeakedConnection => (
                "opens more and more connections while it waits",
                "Close the connection of a refused attempt, or return it to its pool. If the pool is bounded, \
                 let it fill with a longer --lease, or use --accept leaked-connection.",
            ),
            Defect::FatalExit => (
                "ends its whole process after a fault",
                "Report a lost lock or a failed request to the caller, by a callback or an error that it can catch. \
                 Handle the errors of background threads, timers and connections.",
            ),
            Defect::NeedlessWait => (
                "waits most of a lease for a free lock after a fault",
                "Ask again soon if the key has vanished between two requests, or a request has failed. Check the lock \
                 again after subscribing, and hold or release each grant that a request has taken.",
            ),
            Defect::FailedReuse => (
                "fails only when the lock is used a second time",
                "Let a release clear what the worker remembers about its lock, and leave no transaction open. \
                 If the worker is written for one round, use --rounds 1.",
            ),
            Defect::UnretriedError => (
                "stops its work after one error, although it still has the lock",
                "Retry a failed renewal or watch while the lease lasts.",
            ),
            Defect::UnretriedRelease => (
                "does not retry a release after a transient error",
                "Retry the release, so that the next holder need not wait for the lease to end.",
            ),
            Defect::SkippedRelease => (
                "sends no release after an error in its work",
                "Release the lock in `finally`, or its equivalent, so that the next holder need not wait for the lease to end.",
            ),
            Defect::NoRelease => (
                "sends no release",
                "Release the lock, unless the next holder is meant to wait for the lease to end.",
            ),
            Defect::CrashLoop => (
                "keeps exiting with an error after the faults have ended",
                "Let each start repair or tolerate what an interrupted or concurrent run has left, or keep it from being written.",
            ),
            Defect::UnexpectedExit => (
                "exits with an error without any fault, although a lone copy does not",
                "Let the copy tolerate what another does at the same time, or let only one of them take that step.",
            ),
            Defect::StalledCopy => (
                "stops its usual requests for good, without an exit that reports an error",
                "After an error, connect and subscribe again without a limit, or exit so that the copy is restarted.",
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
            Excuse::Stalled => "is stalled across the end of its lease",
            Excuse::FixedLease => "never renews, and its work outlasts its lease",
            Excuse::Disconnected => "loses its session without warning, and stops within a lease",
            Excuse::WriteInFlight => "has stopped, but cannot recall its write",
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
