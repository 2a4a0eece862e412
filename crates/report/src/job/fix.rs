//! The field `Fix` of a check of jobs: the corrected lines, what to change, and the usual pattern if no edit is enough.

use fencepost_check::job::{JobCheck, JobFix};
use fencepost_document::wording::joined;
use fencepost_job_line::{Design, Edit, Harm, Job, Operation, Trigger};
use indexmap::IndexSet;

use super::lines::Lines;

/// What to change. The field `Needs` has the conditions.
fn instruction(edit: Edit) -> &'static str {
    match edit {
        Edit::AddKey => "Send an idempotency key.",
        Edit::AddVersion => "Write only if the row is unchanged.",
        Edit::AddToken => "Fence the write.",
        Edit::AddReadToken => "Let each read store the lock's token too.",
        Edit::JoinReads => "Read in the transaction of the change.",
        Edit::LockInDatabase => "Take the lock in the database that has the rows.",
        Edit::WaitForLock => "Wait for the lock, or have the message delivered again.",
        Edit::ExtendLock => {
            "A step is outside the lock: lock before you read, and commit before you unlock."
        }
        Edit::Outbox => "Commit the calls as a row of an outbox, and make them in a second job.",
        Edit::OutboxBeforeCall => {
            "Commit first, with the calls as a row of an outbox, and make them in a second job. That needs a write that does not use a call's answer."
        }
        Edit::CallBeforeRecord => {
            "Make the calls before the commit that records the work, if they do not rely on it."
        }
        Edit::JoinWrites => "Commit the changes in one transaction of one database.",
        Edit::ClaimWithWrite => "Record the work in the transaction of its change.",
        Edit::RecordLast => "Record the work only after its last step.",
        Edit::ClaimFirst => "Record the work before its first step.",
        Edit::SortKeys => "Take the keys in the same order in every job.",
        Edit::MoveUnderLock => "Take the same lock in every job, around these steps.",
        Edit::ReadPrimary => "Read from the primary.",
        Edit::Retry => "Repeat a failed run, with the same id, until it succeeds.",
        Edit::ExpireEntries => {
            "Let each entry of the cache expire. It can be stale until then. See docs/jobs/cache.md."
        }
        Edit::DeleteAfterWrite => "Delete the entry after the commit.",
    }
}

/// The names under which `explain` has the recipes.
pub(super) fn topics(fix: &JobFix) -> IndexSet<&'static str> {
    let topic = |edit: &Edit| match edit {
        Edit::AddKey => Some("idempotency-key"),
        Edit::AddVersion | Edit::ClaimWithWrite | Edit::ClaimFirst => Some("cas"),
        Edit::AddToken | Edit::AddReadToken => Some("reads"),
        _ => None,
    };
    fix.edits.iter().filter_map(topic).collect()
}

/// The usual pattern against a violation that no edit ends.
fn pattern(harm: Harm, design: &Design) -> &'static str {
    let calls = (design.operations()).any(Operation::is_call);
    match harm {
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
        Harm::StaleCache => {
            "Let each entry expire, as in `fill cache with ttl`. See docs/jobs/cache.md."
        }
        Harm::StaleOverwrite => {
            "Fence the write with the token of a single key. `--storage sql --fencing reads` checks the tokens of a real lock."
        }
        Harm::StuckLock => "Take all keys at the start, in one order. See docs/jobs/transfer.md.",
    }
}

pub(super) fn sentences(check: &JobCheck, lines: &mut Lines) -> Vec<String> {
    let (design, answer) = (&check.plan.jobs.design, &check.advice);
    let failures = check.failures().into_iter().map(|violation| violation.harm);
    let Some(worst) = failures.max().filter(|_| answer.was_sought) else {
        return Vec::new();
    };
    let mut sentences = Vec::new();
    if let Some(jobs) = &answer.unchecked {
        sentences.push("The limits ended the check of this edit. Run it in full:".to_owned());
        sentences.extend(lines.of(jobs));
        return sentences;
    }
    if answer.is_fix_cut_off {
        let advice = pattern(worst, design);
        return vec![format!("The limits ended the search for an edit. {advice}")];
    }
    if let Some(fix) = &answer.fix {
        sentences.extend(
            fix.remaining
                .map(|_| "This edit helps, but is no fix:".to_owned()),
        );
        sentences.extend(lines.of(&fix.jobs));
        let edits = IndexSet::<_>::from_iter(fix.edits.iter().copied());
        let instructions = Vec::from_iter(edits.into_iter().map(instruction));
        sentences.push(format!("That is checked. {}", instructions.join(" ")));
        sentences.extend(without_key(design, &answer.without_key, lines));
    }
    let remaining = answer.fix.as_ref().map_or(Some(worst), |fix| fix.remaining);
    sentences.extend(remaining.map(|harm| {
        format!(
            "No edit that was tried ends {} without another violation. {}",
            harm.name(),
            pattern(harm, design)
        )
    }));
    sentences
}

/// What is possible if the receiver takes no key.
fn without_key(design: &Design, choices: &[JobFix], lines: &mut Lines) -> Vec<String> {
    if choices.is_empty() {
        return Vec::new();
    }
    let unkeyed = design
        .jobs
        .iter()
        .filter(|job| job.trigger != Trigger::Request)
        .flat_map(Job::operations);
    let receivers = IndexSet::<_>::from_iter(unkeyed.filter_map(|operation| match operation {
        Operation::Call {
            receiver,
            with_key: false,
            ..
        } => Some(receiver.clone()),
        _ => None,
    }));
    let opening = format!(
        "If {} takes no key, this is checked too:",
        joined(receivers.into_iter().collect(), "or")
    );
    let choice = |choice: &JobFix| {
        let harm = choice.remaining?;
        let often = if harm == Harm::LostWork {
            "at most"
        } else {
            "at least"
        };
        let words = format!("- {often} once, with `--accept {}`:", harm.name());
        Some(if choice.edits.is_empty() {
            vec![words + " as it is"]
        } else {
            [vec![words], lines.of(&choice.jobs)].concat()
        })
    };
    [opening]
        .into_iter()
        .chain(choices.iter().filter_map(choice).flatten())
        .collect()
}
