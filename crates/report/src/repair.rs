//! The usual repair for each property of `check`. `explain` prints it, and so does a report without a checked fix.

/// `None` unless `check` has a built-in property of this name.
pub fn usual(property: &str) -> Option<&'static str> {
    Some(match property {
        "grant-overlap" => {
            "Grant only a free lock, in one atomic step. Keep leases on disk, or grant nothing for one lease after a restart. If a fast or jumping clock ends a lease early in a model, promise less than the server keeps: `owner = caller for ttl promised ttl - allowance`."
        }
        "double-grant" => {
            "Use quorums that intersect, and let no restart, failover or fast clock end a lease early."
        }
        "token-order" => {
            "Take the token from one durable counter, in the same atomic step as the grant."
        }
        "foreign-release" => {
            "Compare the owner and release in one atomic request, with a new owner value for each acquisition."
        }
        "belief-overlap" => {
            "Stop the holder before its lease ends, counted from when it sent the request. No lease survives a long pause, so also fence the data."
        }
        "belief-without-end" => {
            "Check the answer to each renewal, and stop the holder with a timer of its own."
        }
        "stale-overwrite" => {
            "Send a fencing token with each write, and let the store refuse a token below the highest that it has seen."
        }
        "lost-update" => {
            "Let the store check and record the fencing token on reads as well as writes, or write with compare-and-set. Fencing only the writes is not enough."
        }
        "stale-read" => {
            "Read through the store with a token, or serve a copy only while its lease certainly runs."
        }
        "duplicate-effect" => {
            "Give the effect an idempotency key, or commit it together with its record. No lock can do this alone."
        }
        "false-rejection" => {
            "Accept a token equal to the highest, and make tokens rise with each grant. After a failed compare-and-set, read again and retry."
        }
        "unlocked-write" => {
            "Check the lock in the same atomic step as the write. If `stale-overwrite` and `lost-update` cannot occur, you may not need to."
        }
        "stuck-lock" => {
            "Set the expiry in the request that takes the lock, let dead waiters' places expire, and check the lock again after subscribing."
        }
        "work-done" => "Renew the lease during the work, or make it longer than the work.",
        "leaked-lock" => {
            "Stop renewing when the hold ends or an acquisition fails, and give every grant an expiry."
        }
        "starvation" => "Queue the waiters, and grant the lock in their order.",
        "assertions" => {
            "The counterexample gives the condition's values and who wrote them. Correct that code, or the assertion."
        }
        _ => return None,
    })
}
