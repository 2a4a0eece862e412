//! The closing block of a check of jobs.

use fencepost_check::{Cell, CheckResult, Conclusion, JobAnswer, PropertyResult, Status};
use fencepost_document::wording::joined;
use fencepost_job::{Design, Harm, Job};
use fencepost_search::Limit;
use fencepost_trace::capital;

use super::timeline::Timeline;
use super::{advice, design_and_answer, fix, lock};
use crate::closing::{outcome, warning};
use crate::counterexample::finding::first_drawn;
use crate::output::block::Block;
use crate::output::command::Invocation;
use crate::scope::jobs;

/// What the checked faults do to the jobs.
#[derive(Clone, Copy)]
enum Verdict {
    BrokenWhileLockHolds,
    BrokenWhileNothingFails,
    /// The row without a fault is undecided.
    NotSafe,
    /// A fault does harm, and the named lock needs none to be lost.
    LockTooShort,
    SafeOnlyWhileNothingFails,
    SafeWhileNothingFails,
    Safe,
    NothingToCheck,
    Undecided,
}

impl Verdict {
    fn of(check: &CheckResult, design: &Design, answer: &JobAnswer) -> Verdict {
        let without_fault = &answer.rows[0];
        let fails_without_fault =
            (check.job_failures().iter()).any(|row| without_fault.has(row.name()));
        // That is no fault of the job, but its user would not expect it.
        let is_lock_short = (answer.lock.as_ref())
            .is_some_and(|lost| matches!(lost.rows[0].as_it_is, Cell::Violates(_)));
        let needs_lock =
            (answer.rows.iter()).any(|row| row.is_of_lost_lock() && !row.violations.is_empty());
        match check.conclusion() {
            Conclusion::Fails if fails_without_fault && design.jobs.iter().any(Job::takes_lock) => {
                Verdict::BrokenWhileLockHolds
            }
            Conclusion::Fails if fails_without_fault => Verdict::BrokenWhileNothingFails,
            Conclusion::Fails if without_fault.is_undecided => Verdict::NotSafe,
            Conclusion::Fails if is_lock_short && needs_lock => Verdict::LockTooShort,
            Conclusion::Fails => Verdict::SafeOnlyWhileNothingFails,
            Conclusion::Holds if design.faults.is_empty() => Verdict::SafeWhileNothingFails,
            Conclusion::Holds => Verdict::Safe,
            Conclusion::Unknown | Conclusion::Mistaken if check.empty_check().is_some() => {
                Verdict::NothingToCheck
            }
            Conclusion::Unknown | Conclusion::Mistaken => Verdict::Undecided,
        }
    }

    /// The `exception` qualifies a claim of safety.
    fn words(self, exception: &str) -> String {
        match self {
            Verdict::BrokenWhileLockHolds => "broken even while the lock holds".to_owned(),
            Verdict::BrokenWhileNothingFails => "broken even while nothing fails".to_owned(),
            Verdict::NotSafe => "not safe".to_owned(),
            Verdict::LockTooShort => {
                "safe only while nothing fails, and your lock fails at these durations".to_owned()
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

/// "safe only while nothing fails". `None` if warnings or omissions decide the check.
pub(crate) fn verdict(check: &CheckResult) -> Option<String> {
    let (design, answer) = design_and_answer(check)?;
    let is_incomplete =
        !check.plan.model.omissions.is_empty() && check.conclusion() != Conclusion::Fails;
    if check.fails_by_warnings() || is_incomplete {
        return None;
    }
    let exception = if check.plan.asked_by_name {
        ", for the named properties"
    } else if check.rows().any(PropertyResult::is_tolerated) {
        ", apart from what you accept"
    } else {
        ""
    };
    Some(Verdict::of(check, design, answer).words(exception))
}

/// Without commands.
pub(crate) fn block(check: &CheckResult) -> Option<Block> {
    let (design, answer) = design_and_answer(check)?;
    let mut block = Block::new(check.conclusion(), result(check, answer));
    block.tone = outcome::tone_of_result(check);
    let shown = check.job_failures().first().copied().and_then(Timeline::of);
    block
        .cause
        .extend(shown.map(|timeline| timeline.story.cause()));
    block.lock.extend(
        answer
            .lock
            .as_ref()
            .map(|lost| lock::sentence(lost, design)),
    );
    advice::add(check, &mut block);
    let warnings = check.warnings().map(warning::message);
    block.warnings = warnings.map(|message| capital(&message) + ".").collect();
    block.scope.push(scope(check, design));
    Some(block)
}

fn result(check: &CheckResult, answer: &JobAnswer) -> String {
    let series = |phrases: Vec<String>| (!phrases.is_empty()).then(|| phrases.join("; "));
    let harms = |rows: Vec<&PropertyResult>| {
        let timelines = rows.into_iter().filter_map(Timeline::of);
        series(
            timelines
                .map(|timeline| timeline.story.finding.possibility)
                .collect(),
        )
    };
    let failures = check.job_failures();
    let (without_fault, with_fault) = failures
        .iter()
        .partition(|row| answer.rows[0].has(row.name()));
    let (without_fault, mut with_fault) = (harms(without_fault), harms(with_fault));
    let proved = check.rows().filter(|row| row.verdict.is_proof());
    let promises = proved.filter_map(|row| Some(Harm::named(row.name())?.promise().to_owned()));
    let detail = match check.conclusion() {
        _ if check.empty_check().is_some() => {
            Some("no job changes a row, calls or fills the cache".to_owned())
        }
        Conclusion::Fails => without_fault.or_else(|| with_fault.take()),
        Conclusion::Holds => series(promises.collect()),
        Conclusion::Unknown | Conclusion::Mistaken => None,
    };
    let detail = detail.map(|text| format!(": {text}")).unwrap_or_default();
    let open = check.rows().filter(|row| {
        row.status == Status::Unknown && failures.iter().all(|failure| failure.id != row.id)
    });
    let open = joined(open.map(|row| row.name().to_owned()).collect(), "and");
    let gap = match check.cut_off() {
        Some(limit @ Limit::States(_)) => {
            format!(
                "The search for {open} was CUT OFF by {limit}. Raise --max-states, or check fewer jobs or workers."
            )
        }
        Some(limit) => format!("The search for {open} was CUT OFF by {limit}."),
        None => format!("--verbose also decides {open}."),
    };
    let sentences = [
        verdict(check).map(|verdict| format!("{}{detail}.", capital(&verdict))),
        with_fault.map(|text| format!("After a fault, {text}.")),
        (check.fails_by_warnings()).then(|| warning::denied(std::slice::from_ref(check))),
        crate::closing::omissions::sentence(std::slice::from_ref(check)),
        harms(check.rows().filter(|row| row.is_tolerated()).collect())
            .map(|text| format!("Accepted: {text}.")),
        (!open.is_empty()).then_some(gap),
    ];
    Vec::from_iter(sentences.into_iter().flatten()).join(" ")
}

fn scope(check: &CheckResult, design: &Design) -> String {
    let mut parts = [vec![jobs::assumptions(design)], check.bounds()].concat();
    if check.conclusion() == Conclusion::Holds {
        parts.extend(design.blind_writes());
    }
    parts.join("; ")
}

/// The Explorer for a failure and the recipes of its fix, or after a pass the first step to test the real code.
pub(crate) fn commands(check: &CheckResult, invocation: &Invocation) -> Option<Vec<String>> {
    let (_, answer) = design_and_answer(check)?;
    let browse = first_drawn(check)
        .map(|_| invocation.with_accepted("explore", &check.plan, check.plan.named_properties()));
    let topics = answer.fix.iter().flat_map(fix::topics);
    let test = (check.conclusion() == Conclusion::Holds)
        .then(|| format!("{} new my-job --application", invocation.program));
    Some(
        topics
            .map(|topic| format!("{} explain {topic}", invocation.program))
            .chain(browse)
            .chain(test)
            .collect(),
    )
}

/// For the block of one property.
pub(crate) fn add_advice_on(row: &PropertyResult, check: &CheckResult, block: &mut Block) {
    if row.status.is_failure() {
        advice::add(check, block);
    }
}
