//! Words and locates the warnings of a check.

use fencepost_check::prelude::*;
use fencepost_check::{CheckPlan, CheckResult, PropertyResult, Status, Waiver, Warning, arguments};
use fencepost_document::wording::counted;
use fencepost_loader::FileFormat;
use fencepost_search::Verdict;
use fencepost_semantics::property::PropertyId;
use fencepost_trace::escape::printable;
use indexmap::IndexSet;

use crate::formats::annotation::is_option;
use crate::options::{ReportOptions, wrapped};
use crate::{annotations, changed_meaning, pace, threads};

#[easy_ext::ext(WarningText)]
pub(crate) impl<'a> Warning<'a> {
    /// The cause and the fix, without a full stop.
    fn message(self) -> String {
        match self {
            Warning::Code(it) => it.message.clone(),
            Warning::Waived(row) => of_row(row).unwrap_or_default(),
            Warning::LoneRefusal(row) => format!(
                "the accepted false-rejection also happens to one client alone, without a fault, so the design refuses \
                 its own write; `--property false-rejection{}` shows it",
                String::from_iter(
                    row.plan
                        .overrides
                        .iter()
                        .map(|set| format!(" {}", arguments::option(set)))
                )
            ),
            Warning::Vacuous(row) => format!(
                "the check of {0} is vacuous: {1}; if that is intended, expect {0} = \"{2}\" in {3}",
                row.name(),
                row.vacuity().unwrap_or_default(),
                row.word_to_expect().unwrap_or_default(),
                if row.plan.expected().is_empty() {
                    "a variant"
                } else {
                    "the variant"
                }
            ),
        }
    }

    /// The file, line and column: of the code, or else of the expectation, or else of the variant.
    fn place(self) -> (&'a str, usize, usize) {
        let (plan, place) = match self {
            Warning::Code(it) => return (&it.origin, it.line, it.column),
            Warning::Waived(row) => (&row.plan, threads::place_of(row)),
            Warning::Vacuous(row) | Warning::LoneRefusal(row) => {
                let expected = row.plan.expectation(row.id);
                (
                    &row.plan,
                    expected.map(|it| (&*row.plan.origin, it.line, it.column)),
                )
            }
        };
        let place = place.filter(|(origin, ..)| !is_option(origin));
        place.unwrap_or((&plan.origin, plan.line, plan.column))
    }

    /// "file:line: message".
    fn located(self) -> String {
        let (origin, line, _) = self.place();
        format!("{origin}:{line}: {}", self.message())
    }
}

/// The warnings of these checks. One about code that several variants share comes only once.
pub(super) fn distinct<'a>(
    checks: impl IntoIterator<Item = &'a CheckResult>,
) -> Vec<(&'a CheckResult, Warning<'a>)> {
    let mut seen = IndexSet::new();
    let all = checks.into_iter();
    all.flat_map(|check| check.warnings().map(move |it| (check, it)))
        .filter(|(_, it)| it.row().is_some() || seen.insert((it.place(), it.message())))
        .collect()
}

/// The warnings in a closing block. It names the vacuous proofs, and counts the others, which are printed above it.
pub(super) fn in_brief(checks: &[CheckResult]) -> Vec<String> {
    let all = distinct(checks);
    let is_vacuous = |it: &Warning| matches!(it, Warning::Vacuous(_));
    let others = all.iter().filter(|(_, it)| !is_vacuous(it)).count();
    let vacuous = Vec::from_iter(checks.iter().filter_map(|check| {
        let rows = check.warnings().filter(is_vacuous).filter_map(Warning::row);
        let names = Vec::from_iter(rows.map(PropertyResult::name));
        let place = match checks.len() > 1 || check.plan().checks_expectations() {
            true => format!(" in {}", check.plan().configuration_name()),
            false => String::new(),
        };
        (!names.is_empty()).then(|| format!("Vacuous proof{place}: {}.", names.join(", ")))
    }));
    let advice = (!vacuous.is_empty()).then(|| {
        "Fix the model, or expect \"proved vacuously\" in a variant, as --save-expect does."
            .to_owned()
    });
    let count = (others > 0).then(|| format!("See {} above.", counted(others, "warning")));
    count.into_iter().chain(vacuous).chain(advice).collect()
}

/// The result of checks that fail by their warnings.
pub(super) fn denied(checks: &[CheckResult]) -> String {
    let count = counted(distinct(checks).len(), "warning");
    format!("--deny-warnings fails on {count}.")
}

/// The warning for a waived verdict, without a full stop.
pub fn of_row(row: &PropertyResult) -> Option<String> {
    let (name, word, format) = (row.name(), row.predicate(), row.plan.model.format.number);
    if row.relies_on_reset() {
        return Some(format!(
            "{name} is {word} only because format {format} resets a thread's locals when it ends, and format 7 does not; \
             if the property should not see a value after that, clear the local in the thread's last step, as in \
             `flag = no`; if it should, declare the variable under `state`"
        ));
    }
    let waived = format!("{name} is {word}, which does not fail a file of format {format}");
    let outdated = |change| {
        format!(
            "{name} is {word}: {change}; change its line to {name} = \"{}\"",
            row.word()
        )
    };
    let changed = |rule| {
        format!(
            "{name} is {word} {rule}. That does not fail a file of format {format}: put \
             `format = {}` at the top to enforce it",
            changed_meaning::format_for(row)
        )
    };
    Some(match row.waiver? {
        Waiver::LeakBesideStuckLock | Waiver::UndecidedNote | Waiver::UnclearWork => return None,
        Waiver::MissingAnnotation => match annotations::of_row(row) {
            Some(advice) => format!("{waived}: {advice}"),
            None => format!("{waived}: end a thread that gives up its attempt with `stop`"),
        },
        Waiver::Lockstep => pace::warning(row, annotations::obstacle(row)),
        Waiver::LostCalls => changed(changed_meaning::LOST_CALLS),
        Waiver::Refusals => changed(changed_meaning::REFUSALS),
        Waiver::EachValue => changed(changed_meaning::EACH_VALUE),
        Waiver::NewProof => outdated("no thread is at work without the lock"),
        Waiver::BeliefWithGaps => {
            outdated("since format 5 it covers acting as holder again and again")
        }
        Waiver::OlderWorkDone => {
            outdated("since format 3 it covers the stuck lock that this variant expects")
        }
        Waiver::NewerProperty | Waiver::OlderProofForAnyClients => match expectation(row) {
            Some(line) => format!(
                "{waived}; to enforce it, {}add {line} to the variant's `expect`",
                pin_format(&row.plan)
            ),
            None => format!(
                "{waived}; to enforce it, put `format = {}` at the top of the file",
                FileFormat::CURRENT
            ),
        },
    })
}

/// For a property that only the rule of older formats requires. Has no full stop.
pub fn older_rule(id: PropertyId) -> String {
    format!(
        "{id} is required only because the file is older than format 4; with `format = 4` it is tolerated"
    )
}

fn located(origin: &str, line: usize, message: &str, options: &ReportOptions) -> String {
    let text = format!("warning: {}:{line}: {message}", printable(origin));
    options.paint().note(&wrapped(&text, "    ", "    ")) + "\n"
}

/// The distinct warnings about the code of these checks, for the text report.
pub fn about_code(checks: &[&CheckResult], options: &ReportOptions) -> String {
    let all = checks.iter().flat_map(|it| it.plan().model.warnings());
    let distinct: IndexSet<_> = all
        .map(|it| located(&it.origin, it.line, &printable(&it.message), options))
        .collect();
    distinct.into_iter().collect()
}

/// The other warnings and the notes of a check, with the expectations in one block to paste.
pub(super) fn section(check: &CheckResult, options: &ReportOptions) -> String {
    let paragraph =
        |message: &str| located(&check.plan().origin, check.plan().line, message, options);
    let mut text = String::new();
    for rounded in check.plan().model.rounded() {
        text += &(wrapped(&printable(&format!("note: {rounded}")), "    ", "    ") + "\n");
    }
    let mut lines = Vec::new();
    for row in check.rows() {
        match (of_row(row), expectation(row)) {
            (Some(_), Some(line)) => lines.push(format!("      {line}\n")),
            (Some(message), None) => {
                let (origin, line, _) = Warning::Waived(row).place();
                text += &located(origin, line, &message, options);
            }
            (None, _) => {}
        }
    }
    if let Some(row) = check.lone_refusal() {
        text += &paragraph(&printable(&Warning::LoneRefusal(row).message()));
    }
    if let [only] = check
        .rows()
        .filter(|it| it.status == Status::Violated)
        .collect::<Vec<_>>()[..]
        && !check.plan().asked_by_name
        && check.plan().model.requires_by_older_format(only.id)
    {
        text += &(wrapped(&format!("note: {}", older_rule(only.id)), "    ", "    ") + "\n");
    }
    if !lines.is_empty() {
        text += &paragraph(&format!(
            "format {} needs no expectation for these verdicts. To enforce them, {}add to the variant's `expect`:",
            check.plan().model.format.number,
            pin_format(check.plan())
        ));
        text.extend(lines);
    }
    text
}

/// The line to add to expect this verdict, if one can be added.
fn expectation(row: &PropertyResult) -> Option<String> {
    let can_expect = row.plan.checks_expectations()
        && row.waiver == Some(Waiver::NewerProperty)
        && !matches!(row.verdict, Verdict::Unknown(_));
    can_expect.then(|| format!("{} = \"{}\"", row.name(), row.word()))
}

/// Without the key, one pasted line would date the file as format 2 and make the others mandatory.
fn pin_format(plan: &CheckPlan) -> &'static str {
    let format = plan.model.format;
    if format.number == 1 && !format.is_declared {
        "put `format = 1` at the top of the file and "
    } else {
        ""
    }
}

/// A warning about the code, unwrapped.
pub fn line(warning: &fencepost_loader::Warning) -> String {
    printable(&format!("warning: {}", Warning::Code(warning).located()))
}
