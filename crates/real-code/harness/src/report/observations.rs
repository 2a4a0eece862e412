//! What was measured, and what may or may not be a defect.

use serde_json::{Value, json};

use super::Report;
use crate::findings::Ambiguity;
use crate::time::shown_duration;

fn advice(ambiguity: Ambiguity) -> &'static str {
    match ambiguity {
        Ambiguity::UndeclaredError => {
            "That may only mean that the lock is taken. Declare which errors do, as with `job.taken` in Python, \
             and the others will fail the test"
        }
        Ambiguity::UnreportedError => {
            "The test cannot tell whether that is an error of the lock. The support file of \
             `fencepost new --worker` reports those"
        }
        Ambiguity::LateHandover => {
            "That is right for slow polling or a minimum holding time. If it stays so with a longer --lease, \
             check that the release works, and that the waiter does not sleep until the lease ends"
        }
        Ambiguity::EarlyStop => "Unless you intend so wide a margin, check the holder's deadline",
        Ambiguity::IgnoredRenewal => {
            "These renewals get no faults, so a broken lock can pass. Narrow `ignored-requests` or `ignored-patterns`"
        }
    }
}

impl Report {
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
        // The clock counts milliseconds, so it cannot tell a sleep of one from a shorter one.
        let may_spin = seen
            .wait
            .is_some_and(|it| !it.spins && it.requests > 0 && it.requests + 1 >= it.length);
        let spin = may_spin.then(|| {
            "Warning: a waiter sends a request each millisecond. Check the unit of its sleep."
                .to_owned()
        });
        let warnings = seen.ambiguities.iter().map(|(kind, (schedule, what))| {
            format!("Warning: in {schedule}, {what}. {}.", advice(*kind))
        });
        warnings.chain(spin)
    }
}
