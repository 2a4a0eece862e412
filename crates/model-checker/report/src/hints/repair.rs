//! The usual fixes for the violation of each built-in property.
//!
//! A *symptom* is a known defect of a design that can be recognised in a counterexample, such as a lock that never expires. `explain`
//! prints all fixes for a property. A report prints only the fixes whose symptom its counterexample shows.

use fencepost_trace::explanation::Symptom;

struct Repair {
    properties: &'static [&'static str],
    /// The symptom that calls for this repair, or `None` if an execution cannot show that the design needs it.
    symptom: Option<Symptom>,
    text: &'static str,
}

const fn repair(
    properties: &'static [&'static str],
    symptom: Option<Symptom>,
    text: &'static str,
) -> Repair {
    Repair {
        properties,
        symptom,
        text,
    }
}

const OVERLAPS: &[&str] = &["grant-overlap", "double-grant"];

const ONE_ORDER: &str = "Let all clients take their locks in one order, such as that of the keys.";

const REPAIRS: &[Repair] = &[
    repair(
        &["grant-overlap"],
        Some(Symptom::ReplacedLease),
        "Grant only a free lock, in one atomic step.",
    ),
    repair(
        &["double-grant"],
        Some(Symptom::DisjointQuorums),
        "Use quorums that intersect, also across a failover.",
    ),
    repair(
        OVERLAPS,
        Some(Symptom::ForgottenGrant),
        "Keep grants on disk.",
    ),
    repair(
        OVERLAPS,
        Some(Symptom::ForgottenLease),
        "Or grant nothing for one lease after a restart.",
    ),
    repair(
        OVERLAPS,
        Some(Symptom::EarlyExpiry),
        "Allow for a wrong clock by promising less than the server keeps: `owner = caller for ttl promised ttl - allowance`.",
    ),
    repair(
        &["foreign-release"],
        Some(Symptom::ForeignRelease),
        "Compare the owner and release in one atomic request, with a new owner value for each acquisition.",
    ),
    repair(
        &["belief-overlap"],
        Some(Symptom::LongHold),
        "Stop the holder before its lease ends, counted from when it sent the request.",
    ),
    repair(
        &["belief-overlap"],
        Some(Symptom::LongPause),
        "No lease survives a long pause, so fence the data.",
    ),
    repair(
        &["belief-without-end"],
        Some(Symptom::EndlessHold),
        "Stop the holder once a lease has passed without a confirmed renewal.",
    ),
    repair(
        &[
            "stale-overwrite",
            "lost-update",
            "stale-decision",
            "unlocked-write",
        ],
        Some(Symptom::EarlyRelease),
        "Release the lock only after the write has been answered.",
    ),
    repair(
        &["stale-overwrite"],
        Some(Symptom::UncheckedWrite),
        "Send a fencing token with each write, and let the store refuse a token below the highest that it has seen.",
    ),
    repair(
        &["lost-update"],
        Some(Symptom::UncheckedWrite),
        "Write with compare-and-set, or let the store check a fencing token.",
    ),
    repair(
        &["lost-update"],
        Some(Symptom::UncheckedRead),
        "Let the store check and record the token on reads as well as writes.",
    ),
    repair(
        &["token-order", "stale-overwrite", "lost-update"],
        Some(Symptom::UnorderedTokens),
        "Use one source of tokens: a durable counter, raised in the same atomic step as the grant.",
    ),
    repair(
        &["stale-read"],
        None,
        "Read through the store with a token, or serve a copy only while its lease certainly runs.",
    ),
    repair(
        &["duplicate-effect"],
        Some(Symptom::UncheckedEffect),
        "Give the effect an idempotency key, or commit it together with its record. No lock can do this alone.",
    ),
    repair(
        &["stale-decision"],
        Some(Symptom::WriteAfterOldRead),
        "Let the write check that everything it depends on is unchanged: compare the version of each value that was read, or send a fencing token with the reads and the write.",
    ),
    repair(
        &["stale-decision"],
        Some(Symptom::EffectAfterOldRead),
        "Commit the decision with a conditional write first, and perform the effect only if that write succeeds.",
    ),
    repair(
        &["false-rejection"],
        None,
        "Accept a token equal to the highest, and make tokens rise with each grant. After a failed compare-and-set, read again and retry.",
    ),
    repair(
        &["lost-update", "unlocked-write"],
        Some(Symptom::NoGrant),
        "Write a value only after its lock has been granted. If the request is refused or fails, skip the work.",
    ),
    repair(
        &["unlocked-write"],
        Some(Symptom::UncheckedWrite),
        "Check the lock in the same atomic step as the write.",
    ),
    repair(
        &["leaked-lock"],
        Some(Symptom::EndlessRenewal),
        "Stop renewing when the hold ends or an acquisition fails.",
    ),
    repair(
        &["stuck-lock", "leaked-lock", "work-done"],
        Some(Symptom::NoExpiry),
        "Set an expiry in the request that takes the lock.",
    ),
    repair(
        &["stuck-lock", "leaked-lock", "work-done"],
        Some(Symptom::OppositeOrder),
        ONE_ORDER,
    ),
    repair(
        &["stuck-lock"],
        None,
        "Let dead waiters' places expire, and check the lock again after subscribing.",
    ),
    repair(
        &["work-done"],
        Some(Symptom::LongHold),
        "Make the lease longer than the work, or renew it in time.",
    ),
    repair(
        &["starvation"],
        Some(Symptom::Polling),
        "Queue the waiters, and grant the lock in their order.",
    ),
    repair(
        &["assertions"],
        None,
        "The counterexample gives the condition's values and who wrote them. Correct that code, or the assertion.",
    ),
];

/// All repairs of a built-in property of `check`. Empty for any other name.
pub fn usual(property: &str) -> String {
    selected(property, |_| true)
}

/// The repairs of a property for the symptoms of its counterexample. May be empty.
pub(crate) fn of_symptoms(property: &str, symptoms: &[Symptom]) -> String {
    // With leases, a deadlock can lead to any violation, so its repair applies to every property.
    if symptoms.contains(&Symptom::OppositeOrder) {
        return ONE_ORDER.to_owned();
    }
    selected(property, |symptom| {
        symptom.is_some_and(|symptom| symptoms.contains(&symptom))
    })
}

fn selected(property: &str, applies: impl Fn(Option<Symptom>) -> bool) -> String {
    let repairs = REPAIRS
        .iter()
        .filter(|repair| repair.properties.contains(&property) && applies(repair.symptom));
    Vec::from_iter(repairs.map(|repair| repair.text)).join(" ")
}
