//! Words the table of a check with `--storage`, which says what each single fault does to the data.
//!
//! The table has a row for each fault. Its first column (`as_it_is`) is the result for the configuration as given. Its second column is
//! the result with the best *rule*, which is a protection in the database, such as a version column or an idempotency key. A *harm* is
//! damage to the data, such as a lost update. An *early* table is known before the check has its verdicts.

use fencepost_check::{
    Cell, CheckPlan, CheckResult, EarlyTable, StorageAdvice, StorageCheck, StorageRow,
};
use fencepost_document::duration;
use fencepost_document::wording::{counted, listed};
use fencepost_loader::{Override, SingleFault};
use fencepost_output::colour::Tone;
use fencepost_semantics::property::Property;
use serde_json::{Value, json};

use super::assumptions;
use crate::invocation::Invocation;
use crate::tables::harm_table::{AS_IT_IS, HarmCell, HarmRow, HarmTable};

/// Words a rule, as in "a version column".
pub(crate) fn rule_in_words(rule: &str) -> &'static str {
    match rule {
        "cas" => "a version column",
        "issued" => "a token from the database",
        "idempotency-key" => "an idempotency key",
        "if-match" | "if-match-nonce" => "If-Match",
        _ => "the lock's token",
    }
}

fn label(row: &StorageRow) -> String {
    match row.fault {
        None => "The configured faults",
        Some(SingleFault::None) => "No fault",
        Some(SingleFault::Pause) => return pause(&row.plan),
        Some(SingleFault::Crash) => "The holder crashes",
        Some(SingleFault::Restart) => "The lock service restarts",
        Some(SingleFault::LateRequest) => "A write arrives late",
        Some(SingleFault::LostAnswer) => "The answer to a write is lost",
        Some(_) => "It is cut off from the lock",
    }
    .to_owned()
}

/// Words the fault of a row as a condition, as in "if the holder crashes".
pub(crate) fn condition(row: &StorageRow) -> String {
    match row.fault {
        None => "with the configured faults".to_owned(),
        Some(SingleFault::None) => "without any fault".to_owned(),
        Some(SingleFault::CutOff) => "if the holder is cut off from the lock".to_owned(),
        Some(_) => format!("if {}", label(row).to_lowercase()),
    }
}

fn pause(plan: &CheckPlan) -> String {
    let program = &plan.model.program;
    let lengths = program.adversary.pauses.iter().map(|rule| rule.length);
    let longest = lengths
        .collect::<Option<Vec<_>>>()
        .and_then(|all| all.into_iter().max());
    let longest = match (longest, &program.timing) {
        (None, _) => return "The holder pauses".to_owned(),
        (Some(length), Some(timing)) => duration::format(timing.duration(length)),
        (Some(length), None) => counted(length, "tick"),
    };
    format!("The holder pauses for up to {longest}")
}

fn cell(plan: &CheckPlan, cell: Cell) -> &'static str {
    match cell {
        Cell::Holds(_) => "safe",
        Cell::Undecided => "undecided",
        Cell::ForgetsNothing => "forgets nothing",
        Cell::Error => "error",
        Cell::Violates(id) if id == Property::LostUpdate.into() => "loses an update",
        Cell::Violates(_) if plan.model.calls_service() => "sends twice",
        Cell::Violates(_) => "writes twice",
    }
}

/// Words the table, or returns `None` if the table has not been filled yet.
pub(crate) fn of(storage: StorageCheck<'_>) -> Option<HarmTable> {
    Some(worded(
        &storage.check.plan,
        &storage.table?.rows,
        storage.advice,
    ))
}

pub(crate) fn of_early(early: &EarlyTable) -> HarmTable {
    worded(&early.plan, &early.table.rows, &StorageAdvice::default())
}

fn worded(plan: &CheckPlan, rows: &[StorageRow], advice: &StorageAdvice) -> HarmTable {
    let with = |rule| format!("With {}", rule_in_words(rule));
    let own = own_rule(plan).map_or(AS_IT_IS.to_owned(), with);
    let worded = |result| HarmCell {
        text: cell(plan, result).to_owned(),
        tone: match result {
            Cell::Holds(_) | Cell::ForgetsNothing => Tone::Good,
            Cell::Undecided | Cell::Error => Tone::Caution,
            Cell::Violates(_) => Tone::Bad,
        },
    };
    let line = |(index, row): (usize, &StorageRow)| {
        let cells = [row.as_it_is]
            .into_iter()
            .chain(advice.with_rule.get(index).copied());
        HarmRow {
            fault: label(row),
            cells: cells.map(worded).collect(),
        }
    };
    let mut lines = Vec::from_iter(rows.iter().enumerate().map(line));
    let needs_no_fault = rows.first().is_some_and(is_harmful);
    if needs_no_fault {
        fold_repeats(&mut lines);
    }
    let after_repair = (needs_no_fault && !advice.repair.is_empty()).then(|| {
        let options = Vec::from_iter(advice.repair.iter().map(Override::argument));
        format!(
            "To see which faults still cause a violation after the lock is fixed, use `--set {}`.",
            options.join(" --set ")
        )
    });
    HarmTable {
        assumptions: assumptions::text(plan, rows, advice.rule),
        headings: [own].into_iter().chain(advice.rule.map(with)).collect(),
        rows: lines,
        hint: after_repair.or_else(|| counterexamples(rows)),
    }
}

/// Replaces the rows that have the same cells as the first row by a single row, at the end.
fn fold_repeats(rows: &mut Vec<HarmRow>) {
    let later = rows.split_off(1).into_iter();
    let (mut repeats, others): (Vec<_>, Vec<_>) = later.partition(|row| row.cells == rows[0].cells);
    if repeats.len() > 1 {
        repeats.truncate(1);
        let which = if others.is_empty() { "single" } else { "other" };
        repeats[0].fault = format!("Any {which} fault");
    }
    rows.extend(others.into_iter().chain(repeats));
}

/// The configured rule, if there is one.
pub(crate) fn own_rule(plan: &CheckPlan) -> Option<&str> {
    let work = plan.model.work.as_ref()?;
    Some(&*work.rule).filter(|rule| *rule != "off")
}

/// Tells the user which option shows the counterexample of each failing row.
fn counterexamples(rows: &[StorageRow]) -> Option<String> {
    let harmful = rows
        .iter()
        .filter(|row| row.fault.is_some() && is_harmful(row));
    let words = harmful.filter_map(|row| Some(row.plan.model.storage_faults.only?.word()));
    let words = Vec::from_iter(words);
    let (first, others) = words.split_first()?;
    let first = format!("--set {}={first}", SingleFault::KEY);
    let all = listed([&*first].into_iter().chain(others.iter().copied()), "or");
    Some(format!("To see how a row fails, add {all}."))
}

pub(crate) fn json(storage: StorageCheck<'_>, invocation: &Invocation) -> Value {
    let (plan, advice) = (&storage.check.plan, storage.advice);
    let has_restart = plan.model.storage_faults.has_restart;
    let rows = storage.rows().iter().enumerate().map(|(index, row)| {
        let is_modelled = has_restart || row.fault != Some(SingleFault::Restart);
        json!({
            "fault": label(row),
            "only_fault": row.fault.map(SingleFault::word),
            "exit_code": row.conclusion.exit_code(),
            "as_it_is": cell(plan, row.as_it_is),
            "with_rule": advice.with_rule.get(index).map(|fixed| cell(plan, *fixed)),
            "command": is_modelled.then(|| command(row, invocation)),
        })
    });
    let assumptions = assumptions::text(plan, storage.rows(), advice.rule);
    json!({ "assumptions": assumptions, "rule": advice.rule, "rows": Value::from_iter(rows) })
}

/// Returns the command that checks only the fault of this row.
pub(crate) fn command(row: &StorageRow, invocation: &Invocation) -> String {
    invocation.with_accepted("check", &row.plan, row.plan.named_properties())
}

pub(crate) fn is_harmful(row: &StorageRow) -> bool {
    matches!(row.as_it_is, Cell::Violates(_))
}

/// "it sends twice if the holder crashes", or "not decided: what happens if a write arrives late".
pub(crate) fn finding(check: &CheckResult, row: &StorageRow) -> String {
    match row.as_it_is {
        Cell::Violates(_) => format!("it {} {}", cell(&check.plan, row.as_it_is), condition(row)),
        Cell::Error => format!("the model has an error {}", condition(row)),
        _ => format!("it is not known what happens {}", condition(row)),
    }
}

/// The finding of the [deciding row](fencepost_check::Decided::deciding_row).
pub(crate) fn reason(check: &CheckResult) -> Option<String> {
    check.deciding_row().map(|row| finding(check, row))
}
