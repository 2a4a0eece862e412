//! What a run shows about the cause of a violation, beyond its defects.
//!
//! A clue adds to the `Cause` and chooses the `Fix`. It never changes a verdict. Only a rounded time affects the name of a
//! finding, because it shows that a second use of the lock is not the cause.

use crate::time::{Millis, shown_duration};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Clue {
    /// The violation depends on the fraction of a second at which a hold begins. `held` is the time from then to the violation.
    RoundedTime {
        held: Millis,
    },
    /// The server has granted this request, and the worker has not released the grant.
    UnreturnedPermit {
        request: u32,
    },
    /// Without any fault, a holder sends no release.
    MissingRelease,
    /// Without any fault, every holder sends a release, but the lock stays taken.
    IneffectiveRelease,
    LastingRejection,
    ExtendedExpiry,
}

impl Clue {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Clue::RoundedTime { .. } => "rounded-time",
            Clue::UnreturnedPermit { .. } | Clue::MissingRelease | Clue::IneffectiveRelease => {
                "unreturned-permit"
            }
            Clue::LastingRejection => "lasting-rejection",
            Clue::ExtendedExpiry => "extended-expiry",
        }
    }

    /// What a worker does, without the subject.
    pub(crate) fn predicate(self) -> String {
        match self {
            Clue::RoundedTime { held } => {
                let when = match held {
                    0 => "early".to_owned(),
                    _ => format!("within {}", shown_duration(held)),
                };
                format!("loses its lease {when}, but not if the run starts at another fraction \
                     of a second, which shows that a timestamp is rounded")
            }
            Clue::UnreturnedPermit { request } => {
                format!("takes the lock or a permit with request #{request}, and never releases \
                     it")
            }
            Clue::MissingRelease => "never releases the lock or its permit after its work".to_owned(),
            Clue::IneffectiveRelease => {
                "tries to release the lock or its permit after its work, but the waiting workers \
                 still cannot get it".to_owned()
            }
            Clue::LastingRejection => {
                "is rejected by the server until the run ends, so something on the server does not expire".to_owned()
            }
            Clue::ExtendedExpiry => "extends an expiry on the server while it waits".to_owned(),
        }
    }

    pub(crate) fn repair(self) -> &'static str {
        match self {
            Clue::RoundedTime { .. } => {
                "Do not round the lease's deadline, or the time that it is compared with, to whole seconds. \
                 If the server stores only whole seconds, round the deadline up."
            }
            Clue::UnreturnedPermit { .. } => {
                "Give each permit its own expiry, and set that expiry in the request that takes \
                 the permit."
            }
            Clue::MissingRelease => {
                "Release the lock or the permit after the work, in `finally` or its equivalent."
            }
            Clue::IneffectiveRelease => {
                "Check that the release returns the permit to the key or row that it was taken from, and that a rejected attempt takes nothing."
            }
            Clue::LastingRejection => {
                "An attempt to acquire the lock can leave something on the server, such as a \
                 count or a place in a queue. Make all such data expire after one lease."
            }
            Clue::ExtendedExpiry => "Do not let a rejected attempt extend an expiry.",
        }
    }
}
