//! The field `Fix` of a check of jobs: the corrected lines, what they need of the real system, and the usual cure if no edit is enough.

use fencepost_check::{CheckResult, JobFix};
use fencepost_document::wording::joined;
use fencepost_job::{Design, Edit, Harm, Job, Operation};
use fencepost_loader::jobs;
use indexmap::IndexSet;

use super::design_and_answer;

/// What to change, and what that takes.
fn instruction(edit: Edit) -> &'static str {
    match edit {
        Edit::AddKey => {
            "Send the id of the work as an idempotency key, which the receiver must remember."
        }
        Edit::AddVersion => "Give the row a version column, which each write compares and raises.",
        Edit::AddToken => {
            "Store the lock's token in the row, and refuse a lower one. The tokens must increase."
        }
        Edit::AddReadToken => "Let each read store the lock's token too, and refuse a lower one.",
        Edit::CallBeforeRecord => {
            "Make the calls before the commit that records the work, if they do not rely on it."
        }
        Edit::JoinWrites => "Commit the writes in one transaction of one database.",
        Edit::ClaimWithWrite => {
            "Insert the id of the work under a unique key, in the transaction of the write."
        }
        Edit::RecordLast => "Record the work only after its last step.",
        Edit::ClaimFirst => "Record the work before its first step, under a unique key.",
        Edit::SortKeys => "Take the keys in the same order in every job.",
        Edit::MoveUnderLock => "Take the same lock in every job, around these steps.",
        Edit::ReadPrimary => "Read from the primary.",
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

/// The usual cure for a harm that no edit ends.
fn pattern(harm: Harm, design: &Design) -> &'static str {
    let calls = (design.operations()).any(|operation| matches!(operation, Operation::Call { .. }));
    match harm {
        Harm::LostWork | Harm::DuplicateEffect if calls => {
            "Use a transactional outbox: commit each call as a row, with the other writes, and let a second job send it `with key`. See docs/jobs/outbox.md."
        }
        Harm::LostWork | Harm::DuplicateEffect | Harm::LostUpdate => {
            "Make all writes in one transaction, with their record, or give each its own job and record. See docs/jobs/consumer.md."
        }
        Harm::StaleCache => {
            "Let each entry expire, and accept stale-cache for that long; or let the cache refuse an older version of the row. See docs/jobs/cache.md."
        }
        Harm::StaleOverwrite => {
            "Fence the write with the token of a single key. `--storage sql --fencing reads` checks the tokens of a real lock."
        }
        Harm::StuckLock => "Take all keys at the start, in one order. See docs/jobs/transfer.md.",
    }
}

pub(super) fn sentences(check: &CheckResult) -> Vec<String> {
    let Some((design, answer)) = design_and_answer(check) else {
        return Vec::new();
    };
    let failures = check.job_failures().into_iter();
    let Some(worst) = failures.filter_map(|row| Harm::named(row.name())).max() else {
        return Vec::new();
    };
    let mut sentences = Vec::new();
    let is_option = check
        .plan
        .overrides
        .iter()
        .any(|set| set.key() == jobs::JOBS);
    let written = |job: &Job| {
        if is_option {
            format!("--job '{job}'")
        } else {
            format!("\"{job}\",")
        }
    };
    if let Some(jobs) = &answer.unchecked {
        sentences.push("The limits ended the check of this edit. Run it in full:".to_owned());
        sentences.extend(jobs.iter().map(written));
        return sentences;
    }
    if let Some(fix) = &answer.fix {
        sentences.extend(fix.remaining.map(|harm| {
            if fix.rows.iter().any(|row| row.has(harm.name())) {
                "This edit helps, but is no fix:".to_owned()
            } else {
                "This edit passes with your faults, but not with those that are turned off:"
                    .to_owned()
            }
        }));
        sentences.extend(fix.jobs.iter().map(&written));
        let edits = IndexSet::<_>::from_iter(fix.edits.iter().copied());
        let instructions = Vec::from_iter(edits.into_iter().map(instruction));
        sentences.push(format!("That is checked. {}", instructions.join(" ")));
        sentences.extend(without_key(design, &answer.without_key, &written));
    }
    let remaining = answer.fix.as_ref().map_or(Some(worst), |fix| fix.remaining);
    sentences.extend(remaining.map(|harm| {
        format!(
            "No edit that was tried ends {} without another harm. {}",
            harm.name(),
            pattern(harm, design)
        )
    }));
    sentences
}

/// What is possible if the receiver takes no key.
fn without_key(
    design: &Design,
    choices: &[JobFix],
    written: &dyn Fn(&Job) -> String,
) -> Vec<String> {
    if choices.is_empty() {
        return Vec::new();
    }
    let unkeyed = design
        .jobs
        .iter()
        .filter(|job| job.trigger.retries())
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
        let lines = if choice.edits.is_empty() {
            "as it is".to_owned()
        } else {
            Vec::from_iter(choice.jobs.iter().map(written)).join(" ")
        };
        Some(format!(
            "- {often} once, with `--accept {}`: {}",
            harm.name(),
            lines
        ))
    };
    [opening]
        .into_iter()
        .chain(choices.iter().filter_map(choice))
        .collect()
}
