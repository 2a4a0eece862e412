//! What a run shows about the cause of a violation, beyond its defects.
//!
//! A clue adds to the `Cause` and chooses the `Fix`. It never changes a verdict or the name of a finding, so it cannot
//! invalidate an expectations file.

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
    LastingRejection,
    ExtendedExpiry,
}

impl Clue {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Clue::RoundedTime { .. } => "rounded-time",
            Clue::UnreturnedPermit { .. } => "unreturned-permit",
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
                    _ => format!("after {}", shown_duration(held)),
                };
                format!("loses its lease {when}, but not if the run starts at another fraction of a second, so a time is rounded")
            }
            Clue::UnreturnedPermit { request } => {
                format!("takes the lock or a permit with request #{request}, and never gives it back")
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
                 If the server stores only whole seconds, round the deadline up, or let the holder stop a second earlier."
            }
            Clue::UnreturnedPermit { .. } => {
                "Give each permit an expiry of its own, in the request that takes it."
            }
            Clue::LastingRejection => {
                "Let everything that an attempt leaves on the server, such as a count or a place in a queue, expire after one lease."
            }
            Clue::ExtendedExpiry => "Do not let a rejected attempt extend an expiry.",
        }
    }
}
