//! Words the measurements of `fencepost test`, and its warnings about *ambiguities*, which are behaviours that may or may not be
//! bugs.
//!
//! A *waiter* is a worker that waits for the lock. A *handover* is the time from the end of a holder's work until a waiter has the
//! lock, in a run without faults. A *takeover* is the time from a holder's crash until a waiter has the lock. A waiter *spins* if it
//! sends requests without sleeping between them.

use serde_json::{Value, json};

use super::Report;
use crate::findings::Ambiguity;
use crate::time::shown_duration;

fn advice(ambiguity: Ambiguity) -> &'static str {
    match ambiguity {
        Ambiguity::UndeclaredError => {
            "That error may only mean that the lock is taken. Declare which errors have this \
             meaning, as with `job.taken` in Python. Any other error will then fail the test"
        }
        Ambiguity::UnreportedError => {
            "The test cannot tell whether that error comes from the lock. To report the lock's \
             errors to the test, use the support file that `fencepost new --worker` writes"
        }
        Ambiguity::LateHandover => {
            "That is expected if the waiter polls slowly, or if the lock has a minimum holding \
             time. If it also happens with a longer --lease, check that the release works, and \
             that the waiter does not sleep until the lease ends"
        }
        Ambiguity::EarlyStop => {
            "Unless you intend such a wide safety margin, check how the \
             holder computes its deadline"
        }
        Ambiguity::IgnoredRenewal => {
            "Faults are not injected at these renewals, so a broken lock can pass. Change \
             `ignored-requests` or `ignored-patterns` so that the renewals do not match"
        }
    }
}

impl Report {
    /// How many requests a waiter sends during one lease. Returns `None` if no wait was measured, or if the waiter spins.
    fn requests_per_lease(&self) -> Option<u64> {
        let wait = self.findings.observations.wait.filter(|it| !it.spins)?;
        Some((wait.requests * self.options.lease).div_ceil(wait.length))
    }

    pub(super) fn measurements(&self) -> Option<String> {
        let seen = &self.findings.observations;
        let parts = [
            seen.handover
                .map(|it| format!("the longest handover took {}", shown_duration(it))),
            seen.takeover.map(|it| {
                format!(
                    "the longest takeover after a crash took {}",
                    shown_duration(it)
                )
            }),
            seen.wait.map(|wait| match self.requests_per_lease() {
                Some(0) => format!(
                    "a waiter sent no further request in {}",
                    shown_duration(wait.length)
                ),
                Some(1) => "a waiter sent 1 request per lease".to_owned(),
                Some(rate) => format!("a waiter sent {rate} requests per lease"),
                None => "a waiter sent requests as fast as it could".to_owned(),
            }),
        ];
        let parts = Vec::from_iter(parts.into_iter().flatten());
        (!parts.is_empty()).then(|| format!("Measured: {}.", parts.join("; ")))
    }

    pub(super) fn measurements_json(&self) -> Value {
        let seen = &self.findings.observations;
        json!({
            "handover_ms": seen.handover,
            "takeover_ms": seen.takeover,
            "waiter_requests_per_lease": self.requests_per_lease(),
        })
    }

    pub(super) fn ambiguities(&self) -> impl Iterator<Item = String> {
        let seen = &self.findings.observations;
        // The virtual clock counts whole milliseconds, so it cannot distinguish a sleep of one millisecond from a shorter sleep.
        // `length` is the length of the wait in milliseconds.
        let may_spin = seen
            .wait
            .is_some_and(|it| !it.spins && it.requests > 0 && it.requests + 1 >= it.length);
        let spin = may_spin.then(|| {
            "Warning: a waiting worker sends a request every millisecond. Check the time unit of \
             its sleep."
                .to_owned()
        });
        let warnings = seen.ambiguities.iter().map(|(kind, (schedule, what))| {
            format!("Warning: in {schedule}, {what}. {}.", advice(*kind))
        });
        warnings.chain(spin)
    }
}
