//! The verdict on one property of jobs, in words.
//!
//! A *job* is a piece of code that `--job` describes in one line. A `Harm` is a property of jobs, such as `lost-update`, and a `Story`
//! is the timeline and the cause of its violation. A *tolerated* violation does not fail the check. A *block* is a result followed by
//! labelled fields such as `Cause` and `Fix`.

use fencepost_check::job::{JobCheck, JobVerdict};
use fencepost_check::verdict::verdict_words::TOLERATED;
use fencepost_check::{Conclusion, Status};
use fencepost_document::wording::joined;
use fencepost_job_line::{Harm, Operation};
use fencepost_job_story::Story;
use fencepost_loader::ExpectedVerdict;

pub use super::scope::workers;
use super::{advice, lines};
use crate::Invocation;
use crate::tables::property_table::verdict_columns;
use fencepost_output::block::{Block, Field};
use fencepost_output::colour::Paint;

/// The line below the table of properties that explains the verdict "never within bounds".
const WITHIN_BOUNDS: &str =
    "  (\"never within bounds\" is proved only within the limits that Scope lists)\n";

/// Why the check cannot pass, if it has no property.
pub fn empty_check(check: &JobCheck) -> Option<&'static str> {
    check
        .plan
        .properties
        .is_empty()
        .then_some("no job changes a row, makes a call or fills the cache")
}

fn story(verdict: &JobVerdict<'_>) -> Option<Story> {
    Story::of(&verdict.violation?.execution, verdict.harm)
}

/// The verdict beside the property's name in a table: "never", "violated".
pub fn label(verdict: &JobVerdict<'_>) -> &'static str {
    match verdict.verdict {
        _ if verdict.is_tolerated() => TOLERATED,
        ExpectedVerdict::Proved => "never",
        ExpectedVerdict::ProvedWithinBounds => "never within bounds",
        other => other.word(),
    }
}

/// The verdict after "is" in a sentence.
pub(super) fn predicate(verdict: &JobVerdict<'_>) -> &'static str {
    match verdict.verdict {
        ExpectedVerdict::Proved => "proved impossible",
        ExpectedVerdict::ProvedWithinBounds => "proved impossible within bounds",
        other => other.word(),
    }
}

/// What the verdict says about the jobs, or why it is unknown.
pub fn meaning(check: &JobCheck, verdict: &JobVerdict<'_>) -> String {
    match (story(verdict), check.assessment.cut_off) {
        (Some(story), _) => story.finding.possibility,
        _ if verdict.verdict != ExpectedVerdict::Unknown => verdict.harm.promise().to_owned(),
        _ if check.plan.jobs.is_ambiguous => "the job's line has an error".to_owned(),
        (None, Some(limit)) => format!("the search was cut off by {limit}"),
        (None, None) => "the search stopped soon after the check had failed".to_owned(),
    }
}

/// The verdict with the reason for a failure, without a full stop.
pub fn sentence(check: &JobCheck, verdict: &JobVerdict<'_>) -> String {
    let start = format!("{} is {}", verdict.harm.name(), predicate(verdict));
    match verdict.status {
        Status::Unexpected(expected) => {
            format!("{start}, but \"{}\" is expected", expected.verdict.word())
        }
        Status::Violated | Status::Unknown => format!("{start}: {}", meaning(check, verdict)),
        _ if verdict.is_tolerated() => format!("{start}. {}", acceptance(check, verdict.harm)),
        Status::Good | Status::Finding | Status::Note => start,
    }
}

/// Names every step for which a tolerated violation is not checked, without a full stop.
pub(super) fn acceptance(check: &JobCheck, harm: Harm) -> String {
    let steps = check.plan.jobs.design.exposed_to(harm);
    let phrase = match harm {
        _ if steps.len() < 2 || !steps.iter().any(Operation::is_call) => None,
        Harm::DuplicateEffect => Some("at least once"),
        Harm::LostWork => Some("at most once"),
        _ => None,
    };
    let hint = phrase.map(|words| {
        format!(". To accept it for one call only, write `{words}` after that call instead")
    });
    format!(
        "Accepting {} covers {}{}",
        harm.name(),
        joined(
            steps.iter().map(|step| format!("`{step}`")).collect(),
            "and"
        ),
        hint.unwrap_or_default()
    )
}

/// The block of one property in a CI report. Only the first failure has the fix, and every property of a pass has its conditions.
pub(super) fn block(check: &JobCheck, verdict: &JobVerdict<'_>, invocation: &Invocation) -> Block {
    let mut block = Block::new(verdict.status.conclusion(), sentence(check, verdict));
    lines::add_own(check, &mut block);
    if block.conclusion != Conclusion::Holds {
        block.add(Field::Cause, story(verdict).map(|story| story.cause()));
        block
            .next
            .push(invocation.of_jobs("check", &check.plan, verdict.harm.into()));
    }
    if problems(check)
        .first()
        .is_none_or(|first| first.harm == verdict.harm)
    {
        advice::add(check, &mut block);
    }
    block
}

/// Returns the verdicts that keep the check from passing. If a property has failed, the unknown verdicts are left out.
pub(super) fn problems(check: &JobCheck) -> Vec<JobVerdict<'_>> {
    let mut verdicts = check.verdicts();
    let worst = verdicts
        .iter()
        .map(|verdict| verdict.status.conclusion())
        .max();
    verdicts.retain(|verdict| {
        verdict.status.conclusion() != Conclusion::Holds
            && Some(verdict.status.conclusion()) == worst
    });
    verdicts
}

/// One row for each property, and the reason for each property that does not apply.
pub(super) fn table(check: &JobCheck, paint: Paint) -> String {
    let row = |verdict: &JobVerdict<'_>| {
        let style = |word: &str| match verdict.status {
            Status::Good => paint.good(word),
            status if status.is_failure() => paint.bad(word),
            _ => paint.note(word),
        };
        verdict_columns(
            verdict.harm.name(),
            label(verdict),
            style,
            &meaning(check, verdict),
        )
    };
    let inapplicable = Harm::ALL
        .into_iter()
        .filter(|_| !check.plan.asked_by_name)
        .filter_map(|harm| {
            Some(verdict_columns(
                harm.name(),
                "not applicable",
                str::to_owned,
                check.plan.jobs.design.why_inapplicable(harm)?,
            ))
        });
    let verdicts = check.verdicts();
    let has_bounds = verdicts
        .iter()
        .any(|verdict| verdict.verdict == ExpectedVerdict::ProvedWithinBounds);
    let legend = has_bounds.then(|| WITHIN_BOUNDS.to_owned());
    verdicts
        .iter()
        .map(row)
        .chain(inapplicable)
        .chain(legend)
        .collect()
}
