//! Builds the closing block of a check of jobs: the result at the end of the report, with fields such as `Cause`, `Fix` and `Scope`.
//!
//! A *job* is the code that handles a request, a message or a scheduled run, as `--job` describes it. A `Harm` is a property of jobs,
//! such as `lost-update`. The check has a table whose first *row* has no fault, and whose other rows each add a kind of fault.
//! The *named lock* is the model of a real lock that the user has named beside the jobs. An *omission* is an error of an incomplete
//! job, which is searched but cannot pass.

use std::slice;

use fencepost_check::job::{JobCheck, JobVerdict, LostLock};
use fencepost_check::{Conclusion, Status};
use fencepost_document::wording::{counted, joined};
use fencepost_job_line::{Harm, Harms, Job, Operation};
use fencepost_output::block::{Block, Field};
use fencepost_output::colour::Tone;
use fencepost_search::Limit;
use fencepost_trace::capital;
use indexmap::IndexSet;

use super::{JobCase, advice, fix, lines, lock, scope, verdicts, warning};
use crate::closing::omissions;
use crate::closing::tally::word_of_result;
use crate::{Invocation, Results};

/// What the checked faults do to the jobs.
#[derive(Clone, Copy)]
enum Verdict {
    BrokenWhileLockHolds,
    BrokenWhileNothingFails,
    /// The check fails, and it is undecided whether the jobs are safe without a fault.
    NotSafe,
    /// Losing the lock causes a violation, and the named lock can be lost without any fault.
    LockTooShort,
    /// The jobs are safe without a fault, but some fault causes a violation.
    SafeOnlyWhileNothingFails,
    /// The check passes, but it has not tried any fault.
    SafeWhileNothingFails,
    Safe,
    NothingToCheck,
    Undecided,
}

impl Verdict {
    fn of(check: &JobCheck) -> Verdict {
        let (design, rows) = (&check.plan.jobs.design, &check.assessment.rows);
        let fails_without_fault = check
            .failures()
            .iter()
            .any(|violation| violation.execution.faults().is_empty());
        // A lock that is lost without a fault is not a defect of the job, but the user would not expect it.
        let is_lock_short = check
            .lock
            .as_ref()
            .is_some_and(LostLock::is_lost_without_fault);
        let needs_lock = rows
            .iter()
            .any(|row| row.is_of_lost_lock() && !row.violations.is_empty());
        match check.conclusion() {
            Conclusion::Fails if fails_without_fault && design.jobs.iter().any(Job::takes_lock) => {
                Verdict::BrokenWhileLockHolds
            }
            Conclusion::Fails if fails_without_fault => Verdict::BrokenWhileNothingFails,
            Conclusion::Fails if rows.first().is_none_or(|row| row.is_undecided) => {
                Verdict::NotSafe
            }
            Conclusion::Fails if is_lock_short && needs_lock => Verdict::LockTooShort,
            Conclusion::Fails => Verdict::SafeOnlyWhileNothingFails,
            Conclusion::Holds if design.faults.is_empty() => Verdict::SafeWhileNothingFails,
            Conclusion::Holds => Verdict::Safe,
            Conclusion::Unknown | Conclusion::ModelError if check.plan.properties.is_empty() => {
                Verdict::NothingToCheck
            }
            Conclusion::Unknown | Conclusion::ModelError => Verdict::Undecided,
        }
    }

    /// The `exception` qualifies a claim of safety.
    fn words(self, exception: &str) -> String {
        match self {
            Verdict::BrokenWhileLockHolds => "broken even while the lock holds".to_owned(),
            Verdict::BrokenWhileNothingFails => "broken even while nothing fails".to_owned(),
            Verdict::NotSafe => "not safe".to_owned(),
            Verdict::LockTooShort => {
                "safe only while nothing fails, and with these durations your lock can be lost \
                 without any fault"
                    .to_owned()
            }
            Verdict::SafeOnlyWhileNothingFails => {
                format!("safe only while nothing fails{exception}")
            }
            Verdict::SafeWhileNothingFails => format!("safe while nothing fails{exception}"),
            Verdict::Safe => format!("safe under all these faults{exception}"),
            Verdict::NothingToCheck => "nothing to check".to_owned(),
            Verdict::Undecided => "not decided".to_owned(),
        }
    }
}

/// Returns a phrase such as "safe only while nothing fails", or `None` if warnings, omissions or expectations decide the check.
pub(crate) fn verdict(check: &JobCheck) -> Option<String> {
    let plan = &check.plan;
    let is_incomplete = !plan.jobs.omissions.is_empty() && check.conclusion() != Conclusion::Fails;
    let exception = if plan.asked_by_name {
        ", for the named properties"
    } else if check.verdicts().iter().any(JobVerdict::is_tolerated) {
        ", apart from what you accept"
    } else {
        ""
    };
    (!check.fails_by_warnings() && !is_incomplete && !plan.checks_expectations())
        .then(|| Verdict::of(check).words(exception))
}

pub(crate) fn result_word(check: &JobCheck) -> &'static str {
    word_of_result(
        check.conclusion(),
        check.plan.checks_expectations(),
        check.fails_by_warnings(),
    )
}

/// Returns a phrase such as "FAILED (safe only while nothing fails)".
pub(crate) fn result_in_brief(check: &JobCheck) -> String {
    let errors = check.plan.jobs.omissions.len();
    let reason = verdict(check)
        .or_else(|| (errors > 0).then(|| format!("{} in the jobs", counted(errors, "error"))));
    result_word(check).to_owned()
        + &reason
            .map(|reason| format!(" ({reason})"))
            .unwrap_or_default()
}

/// The colour of the result. It is never green if there is a violation, even a tolerated violation.
pub(crate) fn tone(check: &JobCheck) -> Tone {
    let least = if check.assessment.violations.is_empty() {
        Tone::Good
    } else {
        Tone::Caution
    };
    least.max(check.conclusion().into())
}

/// The block of one configuration, without commands.
pub(crate) fn block(check: &JobCheck) -> Block {
    let mut block = Block::new(check.conclusion(), result(check));
    block.tone = tone(check);
    block.add(
        Field::Cause,
        JobCase::first_failure(check).map(|case| case.story.cause()),
    );
    block.add(
        Field::Lock,
        check
            .lock
            .as_ref()
            .map(|lost| lock::sentence(lost, &check.plan.jobs.design)),
    );
    advice::add(check, &mut block);
    block.add(
        Field::Warning,
        warning::all(check).map(|warning| capital(&warning.message) + "."),
    );
    block.add(Field::Scope, [scope::text(check)]);
    block
}

/// Returns the closing block with the lines of the jobs added, for a report in CI.
pub(crate) fn with_lines(check: &JobCheck) -> Block {
    let mut block = block(check);
    lines::add_own(check, &mut block);
    block
}

/// Returns the block with the commands to run next: `explain` for the fix, `explore` for a violation, and after a pass the first step
/// towards testing the real code.
pub(crate) fn with_commands(check: &JobCheck, invocation: &Invocation) -> Block {
    let (mut block, plan) = (block(check), &check.plan);
    let topics = check.advice.fix.iter().flat_map(fix::topics);
    block
        .next
        .extend(topics.map(|topic| format!("{} explain {topic}", invocation.program)));
    let named = if plan.asked_by_name {
        plan.properties
    } else {
        Harms::NONE
    };
    block.next.extend(
        (!check.assessment.violations.is_empty())
            .then(|| invocation.of_jobs("explore", plan, named)),
    );
    block.next.extend(
        (block.conclusion == Conclusion::Holds)
            .then(|| format!("{} new my-job --application", invocation.program)),
    );
    block
}

/// Returns the sentences that follow `PASSED` or `FAILED`.
fn result(check: &JobCheck) -> String {
    let (all, own) = (check.verdicts(), Results::of_jobs(slice::from_ref(check)));
    // Joins the distinct meanings of the verdicts that pass the test.
    let meanings = |test: &dyn Fn(&JobVerdict<'_>) -> bool| {
        let phrases = IndexSet::<_>::from_iter(
            all.iter()
                .filter(|verdict| test(verdict))
                .map(|verdict| verdicts::meaning(check, verdict)),
        );
        (!phrases.is_empty()).then(|| Vec::from_iter(phrases).join("; "))
    };
    // Describes the failures whose counterexamples have a fault, or the failures whose counterexamples do not.
    let failures = |has_fault: bool| {
        meanings(&|verdict| {
            verdict.status.is_failure()
                && verdict
                    .violation
                    .is_some_and(|own| own.execution.faults().is_empty() != has_fault)
        })
    };
    // The first sentence names the failures that need no fault. If there are none, it takes the failures that need a fault, which
    // otherwise get a sentence of their own.
    let mut with_fault = failures(true);
    let detail = match check.conclusion() {
        Conclusion::Fails => failures(false).or_else(|| with_fault.take()),
        Conclusion::Holds => {
            rule(check).or_else(|| meanings(&|verdict| verdict.violation.is_none()))
        }
        Conclusion::Unknown | Conclusion::ModelError => {
            verdicts::empty_check(check).map(String::from)
        }
    };
    let detail = detail.map(|text| format!(": {text}")).unwrap_or_default();
    let sentences = [
        verdict(check).map(|verdict| format!("{}{detail}.", capital(&verdict))),
        with_fault.map(|text| format!("After a fault, {text}.")),
        check
            .fails_by_warnings()
            .then(|| crate::closing::warning::denied(own)),
        omissions::sentence(own),
        meanings(&|verdict| verdict.is_tolerated()).map(|text| format!("Accepted: {text}.")),
    ];
    let tolerated = all.iter().filter(|verdict| verdict.is_tolerated());
    let covered = tolerated.map(|verdict| verdicts::acceptance(check, verdict.harm) + ".");
    let sentences = sentences.into_iter().flatten().chain(covered);
    Vec::from_iter(sentences.chain(gap(check, &all))).join(" ")
}

/// Says what a pass without any violation proves: every execution ends as if each unit of work had been handled exactly once, one
/// after another. The text adds the checked properties that go beyond this rule.
fn rule(check: &JobCheck) -> Option<String> {
    let (plan, design) = (&check.plan, &check.plan.jobs.design);
    let unit = design.jobs[0].trigger.unit();
    let unit = match unit {
        _ if design.jobs.iter().any(|job| job.trigger.unit() != unit) => "unit of work",
        "run" => "scheduled run",
        _ => unit,
    };
    let is_inexact = |operation: &Operation| {
        operation.may_be_lost()
            || matches!(
                operation,
                Operation::Call {
                    at_least_once: true,
                    ..
                }
            )
    };
    let exception = if design.operations().any(is_inexact) {
        ", apart from the calls that may be repeated or lost"
    } else {
        ""
    };
    let beside = [Harm::StaleOverwrite, Harm::StaleCache, Harm::StuckLock]
        .into_iter()
        .filter(|harm| plan.properties.contains(*harm));
    (!plan.asked_by_name && check.assessment.violations.is_empty()).then(|| {
        let others = String::from_iter(beside.map(|harm| format!("; {}", harm.promise())));
        let once = format!("each {unit} had been handled exactly once, one after another");
        format!("every execution ends as if {once}{exception}{others}")
    })
}

/// The sentence about the properties that are not decided.
fn gap(check: &JobCheck, all: &[JobVerdict<'_>]) -> Option<String> {
    let open = all
        .iter()
        .filter(|verdict| verdict.status == Status::Unknown && !check.plan.jobs.is_ambiguous);
    let open = Some(joined(
        open.map(|verdict| verdict.harm.name().to_owned()).collect(),
        "and",
    ))
    .filter(|names| !names.is_empty())?;
    let covered = match check.assessment.covered_workers {
        0 => "The search did not finish for any number of workers.".to_owned(),
        count => format!(
            "The search finished for up to {}.",
            counted(count, "worker")
        ),
    };
    Some(match check.assessment.cut_off {
        None if !check.failures().is_empty() => format!("Use --property to check {open} too."),
        None => format!(
            "The search for {open} was CUT OFF, because there are too many orders in which the \
             workers could run one after another. {covered} Check fewer jobs or workers."
        ),
        Some(limit @ Limit::States(_)) => format!(
            "The search for {open} was CUT OFF by {limit}. {covered} Raise --max-states, or check fewer jobs or workers."
        ),
        Some(limit) => format!("The search for {open} was CUT OFF by {limit}. {covered}"),
    })
}
