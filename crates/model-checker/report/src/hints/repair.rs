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

const ONE_ORDER: &str =
    "Make all clients take their locks in the same order, for example sorted by key.";

const REPAIRS: &[Repair] = &[
    repair(
        &["grant-overlap"],
        Some(Symptom::ReplacedLease),
        "Check that the lock is free and grant it in one atomic step.",
    ),
    repair(
        &["double-grant"],
        Some(Symptom::DisjointQuorums),
        "Make sure that any two quorums have a server in common, even after a failover.",
    ),
    repair(
        OVERLAPS,
        Some(Symptom::ForgottenGrant),
        "Store the grants on disk, so that they survive a restart.",
    ),
    repair(
        OVERLAPS,
        Some(Symptom::ForgottenLease),
        "Or, after a restart, do not grant the lock until the length of one lease has passed.",
    ),
    repair(
        OVERLAPS,
        Some(Symptom::EarlyExpiry),
        "To allow for a wrong clock, promise the client a shorter lease than the server keeps: \
         `owner = caller for ttl promised ttl - allowance`.",
    ),
    repair(
        &["foreign-release"],
        Some(Symptom::ForeignRelease),
        "Compare the owner and release the lock in one atomic request, and use a new owner value \
         for each acquisition.",
    ),
    repair(
        &["belief-overlap"],
        Some(Symptom::LongHold),
        "Make the holder stop its work before its lease ends. Count the lease from the time at \
         which the holder sent its request.",
    ),
    repair(
        &["belief-overlap"],
        Some(Symptom::LongPause),
        "Any lease can expire during a long pause, so protect the data with fencing.",
    ),
    repair(
        &["belief-without-end"],
        Some(Symptom::EndlessHold),
        "Make the holder stop its work if no renewal has been confirmed for the length of one \
         lease.",
    ),
    repair(
        &[
            "stale-overwrite",
            "lost-update",
            "stale-decision",
            "unlocked-write",
        ],
        Some(Symptom::EarlyRelease),
        "Release the lock only after the response to the write has arrived.",
    ),
    repair(
        &["stale-overwrite"],
        Some(Symptom::UncheckedWrite),
        "Send a fencing token with each write, and let the store reject a token below the highest \
         that it has seen.",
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
        "Take all tokens from one durable counter, and increment it in the same atomic step as \
         the grant.",
    ),
    repair(
        &["stale-read"],
        None,
        "Read from the store with a fencing token, or serve a cached copy only while its lease is \
         certain to be valid.",
    ),
    repair(
        &["duplicate-effect"],
        Some(Symptom::UncheckedEffect),
        "Give the effect an idempotency key, or commit it in the same transaction as its \
         deduplication record. A lock alone cannot prevent a repeated effect.",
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
        "Make the store accept a token that is equal to the highest token that it has seen, and \
         give each grant a higher token. After a failed compare-and-set, read again and retry.",
    ),
    repair(
        &["lost-update", "unlocked-write"],
        Some(Symptom::NoGrant),
        "Write a value only after its lock has been granted. If the request for the lock is \
         rejected or fails, skip the work.",
    ),
    repair(
        &["unlocked-write"],
        Some(Symptom::UncheckedWrite),
        "Check the lock in the same atomic step as the write.",
    ),
    repair(
        &["leaked-lock"],
        Some(Symptom::EndlessRenewal),
        "Stop renewing the lease when the critical section ends or an acquisition fails.",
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
        "Let the queue entry of a crashed waiter expire, and check the lock again after \
         subscribing to its notifications.",
    ),
    repair(
        &["work-done"],
        Some(Symptom::LongHold),
        "Make the lease longer than the work, or renew it in time.",
    ),
    repair(
        &["starvation"],
        Some(Symptom::Polling),
        "Put the waiting clients in a queue, and grant the lock in the order of that queue.",
    ),
    repair(
        &["assertions"],
        None,
        "The counterexample shows the values in the condition, and the code that wrote them. \
         Correct that code, or correct the assertion.",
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
