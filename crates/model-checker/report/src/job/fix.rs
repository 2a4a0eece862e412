//! The field `Fix` of a check of jobs: the corrected lines, what to change, and the usual pattern if no edit is enough.
//!
//! A *job* is a piece of code that `--job` describes in one line, and a `Design` is all the jobs of a check. An `Edit` is one change to
//! the lines, such as adding an idempotency key, and a `Revision` is the jobs after some edits. A `Harm` is a property of jobs, such as
//! `lost-update`. The *receiver* of a call is the external service that is called.

use fencepost_check::job::JobCheck;
use fencepost_document::wording::{joined, listed, quoted};
use fencepost_job_line::{Design, Edit, Harm, Job, Operation, Revision, Tied};
use fencepost_output::block::Item;
use indexmap::IndexSet;

use super::lines::Lines;

/// Tells the user what to change for an edit. The conditions under which the change works are in the field `Needs`.
fn instruction(edit: Edit) -> &'static str {
    match edit {
        Edit::AddKey => "Send an idempotency key with the call (`with key`).",
        Edit::AllowRepeat => "Accept that the call can be repeated.",
        Edit::AllowLoss => "Accept that the call can be lost.",
        Edit::AddVersion => {
            "Write only if the row's version column has not changed since your read (`if \
             unchanged`)."
        }
        Edit::AddToken => "Send the lock's fencing token with the write (`with token`).",
        Edit::AddReadToken => "Make each read store the lock's fencing token in the row too.",
        Edit::JoinReads => "Read in the same transaction as the change (`and`).",
        Edit::LockInDatabase => {
            "Take the lock in the database that has the rows, for example as an advisory lock."
        }
        Edit::WaitForLock => {
            "Wait for the lock, or have the message delivered again. The lock must expire after a crash."
        }
        Edit::ExtendLock => "Take the lock before you read, and commit before you unlock.",
        Edit::Outbox => {
            "Insert a row for the calls into an outbox table, in the transaction of your change. \
             A second job selects the unsent rows, makes the calls, and marks each row as sent \
             (`mark done`)."
        }
        Edit::OutboxBeforeCall => {
            "Commit first, and insert a row for the calls into an outbox table in that \
             transaction. A second job selects the unsent rows, makes the calls, and marks each \
             row as sent (`mark done`). If you store a call's response, the second job must store \
             it with `claim` (an insert of the row's id under a unique key) instead of `mark \
             done`."
        }
        Edit::FinishLast => {
            "Do the steps outside the database first, if they do not rely on the commit. Only \
             then store the deduplication record, or mark the row as finished. (`read pending` is \
             a SELECT of the rows that are not finished.)"
        }
        Edit::CallLast => {
            "Make the call only after the commit. This is possible if no change needs the call's \
             response."
        }
        Edit::JoinWrites => {
            "Commit the changes in one transaction. A single step, such as `write a, b` or `write a and insert b`, is a transaction."
        }
        Edit::ClaimWithWrite => {
            "Insert a deduplication record (`claim`: a row with the work's id as its unique key) \
             in the same transaction as the change."
        }
        Edit::RecordLast => {
            "Insert the deduplication record (`mark done`: a row with the work's id) only after \
             the last change or call."
        }
        Edit::ClaimFirst => {
            "Insert a deduplication record (`claim`: a row with the work's id as its unique key) \
             before the first change or call."
        }
        Edit::SortKeys => {
            "Take the locks in the same order in every job, for example sorted by id."
        }
        Edit::MoveUnderLock => {
            "Hold a lock during these steps, with the same lock key in every job."
        }
        Edit::ReadPrimary => "Read from the primary database, and not from a replica.",
        Edit::Retry => "Repeat a failed run, with the same id, until it succeeds.",
        Edit::ExpireEntries => {
            "Give each cache entry a TTL. The entry can be stale until it expires. See \
             docs/jobs/cache.md."
        }
        Edit::DeleteAfterWrite => "Delete the cache entry after the commit.",
    }
}

/// Returns the topics of `fencepost explain` that show the real statements for the steps that the fix adds.
pub(super) fn topics(fix: &Revision) -> IndexSet<&'static str> {
    let topic = |edit: Edit| match edit {
        Edit::AddKey => Some("with-key"),
        Edit::AddVersion => Some("if-unchanged"),
        Edit::ClaimWithWrite | Edit::ClaimFirst => Some("claim"),
        Edit::RecordLast => Some("mark-done"),
        Edit::AddToken | Edit::AddReadToken => Some("with-token"),
        Edit::JoinReads | Edit::JoinWrites => Some("and"),
        Edit::LockInDatabase => Some("lock-in-database"),
        Edit::Retry | Edit::Outbox | Edit::OutboxBeforeCall => Some("with-retry"),
        Edit::ExpireEntries => Some("with-ttl"),
        _ => None,
    };
    fix.edits().into_iter().filter_map(topic).collect()
}

/// Describes the usual pattern against a violation that none of the edits prevents.
fn pattern(harm: Harm, design: &Design) -> String {
    let calls = design.operations().any(Operation::is_call);
    let stores = design.other_stores();
    match harm {
        Harm::StaleCache => {
            "Give each cache entry a TTL, as in `fill cache with ttl`. See docs/jobs/cache.md."
        }
        Harm::StuckLock => "Take all locks at the start, in the same order in every job. See \
             docs/jobs/transfer.md.",
        _ if !stores.is_empty() => {
            return format!(
                "A transaction of the main database cannot include {}. If that store has transactions or scripts, join its \
                 steps with `and`. Otherwise move the data that must agree into the main database, or make each change safe \
                 to repeat, with `set` or `ensure`, and retry the job until it succeeds.",
                listed(stores, "or")
            );
        }
        Harm::LostWork | Harm::DuplicateEffect | Harm::StaleDecision if calls => {
            "Use a transactional outbox: insert a row for each call in the same transaction as \
             the other writes, and let a second job send the call with an idempotency key (`with \
             key`). See docs/jobs/outbox.md."
        }
        Harm::LostWork | Harm::DuplicateEffect | Harm::LostUpdate => {
            "Make all writes in one transaction, together with a deduplication record (a row with \
             the work's id). Or give each write its own job and its own record. See \
             docs/jobs/consumer.md."
        }
        Harm::StaleDecision => {
            "Make the read and the change that depends on it in the same transaction. See \
             docs/jobs/booking.md."
        }
        Harm::InterleavedWrites => {
            "Make the changes in one transaction, or give each request, message or run its own \
             rows, as in `write file per message`."
        }
        Harm::StaleOverwrite => {
            "Send the fencing token of a single lock key with the write. To check the tokens of a \
             real lock, use `--storage sql --fencing reads`."
        }
    }
    .to_owned()
}

/// Returns the items of the field `Fix`: the fix itself, and then the alternatives that do not need an idempotency key.
pub(super) fn sentences(check: &JobCheck, lines: &Lines) -> Vec<Item> {
    let (design, advice) = (&check.plan.jobs.design, &check.advice);
    let failures = check.failures().into_iter().map(|violation| violation.harm);
    let Some(worst) = failures.max().filter(|_| advice.was_sought) else {
        return Vec::new();
    };
    let mut sentences = Vec::new();
    if let Some(fix) = &advice.fix {
        let instructions = Vec::from_iter(fix.edits().into_iter().map(instruction)).join(" ");
        sentences.extend(lines.of(&fix.jobs));
        sentences.push(Item::Prose(format!(
            "With this change, the check passes. {instructions}"
        )));
    } else {
        let reason = if advice.is_fix_cut_off {
            "The search for a fix stopped at a limit. To let it continue, use a higher \
             --max-states."
        } else {
            "None of the changes that Fencepost tried prevents every violation."
        };
        sentences.push(Item::Prose(format!("{reason} {}", pattern(worst, design))));
    }
    let receivers = advice.fix.as_ref().map(|fix| newly_keyed(design, fix));
    for (index, choice) in advice.without_key.iter().enumerate() {
        let accept = if choice.edits().contains(&Edit::AllowRepeat) {
            "accept a repeated call:"
        } else {
            "accept a lost call:"
        };
        sentences.push(Item::Prose(match &receivers {
            _ if index > 0 => format!("Or {accept}"),
            Some(names) => format!("If {names} does not take an idempotency key, {accept}"),
            None => format!("The check passes if you {accept}"),
        }));
        sentences.extend(lines.of(&choice.jobs));
    }
    if !advice.without_key.is_empty() {
        let moves_call = |choice: &Revision| choice.edits().contains(&Edit::CallLast);
        let caveat = if advice.without_key.iter().any(moves_call) {
            "You can move a call after the commit only if no change needs the call's response. "
        } else {
            ""
        };
        sentences.push(Item::Prose(format!(
            "{caveat}Run the check again with the lines that you choose, to see what they need."
        )));
    }
    sentences.extend(one_database(advice.fix.iter().chain(&advice.without_key)).map(Item::Prose));
    sentences
}

/// The receivers of the calls to which the fix adds an idempotency key.
fn newly_keyed(design: &Design, fix: &Revision) -> String {
    let keyed = |jobs: &[Job], name: &String| {
        let calls = jobs.iter().flat_map(Job::operations);
        calls
            .filter(|call| call.has_key() && call.receiver() == Some(name))
            .count()
    };
    let names = design.operations().filter_map(Operation::receiver);
    let changed = names.filter(|name| keyed(&fix.jobs, name) > keyed(&design.jobs, name));
    listed(IndexSet::<_>::from_iter(changed), "or")
}

/// States which things the edits assume to be in one database, if the jobs do not name the store of a row among them.
fn one_database<'a>(fixes: impl Iterator<Item = &'a Revision>) -> Option<String> {
    let mut all = IndexSet::<_>::from_iter(fixes.flat_map(Revision::tied));
    all.sort();
    let Tied::UnstatedRow(example) = all.first()? else {
        return None;
    };
    let name = |tied: &Tied| match tied {
        Tied::UnstatedRow(row) | Tied::Row(row) => quoted(row),
        Tied::Record => "the deduplication record".to_owned(),
        Tied::Lock => "the lock".to_owned(),
    };
    Some(format!(
        "{} must be in one database. If a row is elsewhere, name its store, as in `{example} in s3`, and check again.",
        joined(all.iter().map(name).collect(), "and")
    ))
}
