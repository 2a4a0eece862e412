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
        Edit::AddKey => "Send an idempotency key.",
        Edit::AllowRepeat => "Accept that the call can be repeated.",
        Edit::AllowLoss => "Accept that the call can be lost.",
        Edit::AddVersion => "Write only if the row is unchanged since your read.",
        Edit::AddToken => "Send the lock's fencing token with the write.",
        Edit::AddReadToken => "Let each read store the lock's token too.",
        Edit::JoinReads => "Read in the transaction of the change.",
        Edit::LockInDatabase => "Take the lock in the database that has the rows.",
        Edit::WaitForLock => {
            "Wait for the lock, or have the message delivered again. The lock must expire after a crash."
        }
        Edit::ExtendLock => "Lock before you read, and commit before you unlock.",
        Edit::Outbox => "Commit the calls as a row of an outbox, and make them in a second job.",
        Edit::OutboxBeforeCall => {
            "Commit first, with the calls as a row of an outbox, and make them in a second job. If you store a call's response, let that job store it with `claim`, in place of `mark done`."
        }
        Edit::FinishLast => {
            "Mark the work as done only after the steps outside the database, if these steps do not rely on that change."
        }
        Edit::CallLast => "Make the call only after the commit, if no change needs its response.",
        Edit::JoinWrites => "Commit the changes in one transaction.",
        Edit::ClaimWithWrite => "Record the work in the transaction of its change.",
        Edit::RecordLast => "Record the work only after its last step.",
        Edit::ClaimFirst => "Record the work before its first step.",
        Edit::SortKeys => "Take the keys in one order in every job, such as sorted by id.",
        Edit::MoveUnderLock => "Hold the lock around these steps too, with the same key.",
        Edit::ReadPrimary => "Read from the primary.",
        Edit::Retry => "Repeat a failed run, with the same id, until it succeeds.",
        Edit::ExpireEntries => {
            "Let each entry of the cache expire. It can be stale until then. See docs/jobs/cache.md."
        }
        Edit::DeleteAfterWrite => "Delete the entry after the commit.",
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
            "Let each entry expire, as in `fill cache with ttl`. See docs/jobs/cache.md."
        }
        Harm::StuckLock => "Take all keys at the start, in one order. See docs/jobs/transfer.md.",
        _ if !stores.is_empty() => {
            return format!(
                "A transaction of the main database cannot include {}. If that store has transactions or scripts, join its \
                 steps with `and`. Otherwise move the data that must agree into the main database, or make each change safe \
                 to repeat, with `set` or `ensure`, and retry the job until it succeeds.",
                listed(stores, "or")
            );
        }
        Harm::LostWork | Harm::DuplicateEffect | Harm::StaleDecision if calls => {
            "Use a transactional outbox: commit each call as a row, with the other writes, and let a second job send it `with key`. See docs/jobs/outbox.md."
        }
        Harm::LostWork | Harm::DuplicateEffect | Harm::LostUpdate => {
            "Make all writes in one transaction, with their record, or give each its own job and record. See docs/jobs/consumer.md."
        }
        Harm::StaleDecision => {
            "Read in the transaction of the change that the read decides. See docs/jobs/booking.md."
        }
        Harm::InterleavedWrites => {
            "Make the changes in one transaction, or give each unit of work rows of its own, as in `write file per message`."
        }
        Harm::StaleOverwrite => {
            "Fence the write with the token of a single key. `--storage sql --fencing reads` checks the tokens of a real lock."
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
            "A limit ended the search for a fix, and a higher --max-states lets it continue."
        } else {
            "No edit that was tried prevents every violation."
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
            "A call can follow the commit only if no change needs its response. "
        } else {
            ""
        };
        sentences.push(Item::Prose(format!(
            "{caveat}Check your choice again to see what it needs."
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
