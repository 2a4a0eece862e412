//! What each single fault does to the data, as it is and with the best rule.

use fencepost_check::prelude::*;
use fencepost_check::{Cell, CheckPlan, CheckResult, Conclusion, StorageRow};
use fencepost_document::duration;
use fencepost_document::wording::counted;
use fencepost_loader::{SingleFault, Storage, storage_of};
use fencepost_semantics::property::Property;
use serde_json::{Value, json};

use crate::command::Invocation;

/// "a version column".
pub(crate) fn rule_in_words(rule: &str) -> &'static str {
    match rule {
        "cas" => "a version column",
        "issued" => "a token from the database",
        "idempotency-key" => "an idempotency key",
        "if-match" | "if-match-nonce" => "If-Match",
        _ => "the lock's token",
    }
}

fn fault(check: &CheckResult, row: &StorageRow) -> String {
    match row.fault {
        SingleFault::None => "No fault",
        SingleFault::Pause => return pause(row.plan.as_ref().unwrap_or(check.plan())),
        SingleFault::Crash => "A crashed holder",
        SingleFault::LostRenewals => "Lost renewals",
        SingleFault::LateRequest => "A late request",
        SingleFault::LostAnswer => "A lost answer",
    }
    .to_owned()
}

fn pause(plan: &CheckPlan) -> String {
    let program = &plan.model.program;
    let lengths = program.adversary.pauses.iter().map(|rule| rule.length);
    let longest = lengths
        .collect::<Option<Vec<_>>>()
        .and_then(|all| all.into_iter().max());
    match (longest, &program.timing) {
        (None, _) => "A pause of any length".to_owned(),
        (Some(length), Some(timing)) => format!(
            "A pause of up to {}",
            duration::format(timing.duration(length))
        ),
        (Some(length), None) => format!("A pause of up to {}", counted(length, "tick")),
    }
}

fn cell(check: &CheckResult, cell: Cell) -> &'static str {
    match cell {
        Cell::Holds => "safe",
        Cell::Undecided => "undecided",
        Cell::NotModelled => "not modelled",
        Cell::Violates(id) if id == Property::LostUpdate.into() => "loses an update",
        Cell::Violates(_) if storage_of(&check.plan().model) == Some(Storage::Api) => "pays twice",
        Cell::Violates(_) => "writes twice",
    }
}

/// The heading and the rows. Empty without a storage.
pub(crate) fn cells(check: &CheckResult) -> Vec<[String; 3]> {
    let Some(answer) = check.storage_answer() else {
        return Vec::new();
    };
    let with = answer
        .rule
        .map(|rule| format!("With {}", rule_in_words(rule)));
    let rows = answer.rows.iter().map(|row| {
        let fixed = row.with_rule.map_or("", |fixed| cell(check, fixed));
        [
            fault(check, row),
            cell(check, row.as_it_is).to_owned(),
            fixed.to_owned(),
        ]
    });
    [[
        String::new(),
        "As it is".to_owned(),
        with.unwrap_or_default(),
    ]]
    .into_iter()
    .chain(rows)
    .collect()
}

/// With an empty line after it.
pub(crate) fn text(check: &CheckResult) -> String {
    let rows = cells(check);
    let Some(width) = rows.iter().map(|[fault, ..]| fault.len()).max() else {
        return String::new();
    };
    let line = |[fault, own, fixed]: &[String; 3]| {
        format!("{fault:width$}  {own:15}  {fixed}")
            .trim_end()
            .to_owned()
            + "\n"
    };
    String::from_iter(rows.iter().map(line)) + "\n"
}

pub(crate) fn json(check: &CheckResult, invocation: &Invocation) -> Option<Value> {
    let answer = check.storage_answer()?;
    let rows = answer.rows.iter().map(|row| {
        json!({
            "fault": fault(check, row),
            "as_it_is": cell(check, row.as_it_is),
            "with_rule": row.with_rule.map(|fixed| cell(check, fixed)),
            "command": row.plan.as_ref().map(|_| command(check, row, invocation)),
        })
    });
    Some(json!({ "rule": answer.rule, "rows": Value::from_iter(rows) }))
}

/// The check with only that fault.
pub(crate) fn command(check: &CheckResult, row: &StorageRow, invocation: &Invocation) -> String {
    invocation.command("check", row.plan.as_ref().unwrap_or(check.plan()), &[])
}

fn first_row(check: &CheckResult, is_wanted: impl Fn(Cell) -> bool) -> Option<&StorageRow> {
    let answer = check
        .storage_answer()
        .filter(|_| check.conclusion() == Conclusion::Holds)?;
    answer.rows.iter().find(|row| is_wanted(row.as_it_is))
}

/// For a pass, the first row with a harm, and "it pays twice with a crashed holder".
pub(crate) fn caution(check: &CheckResult) -> Option<(&StorageRow, String)> {
    let row = first_row(check, |cell| matches!(cell, Cell::Violates(_)))?;
    let (harm, fault) = (cell(check, row.as_it_is), fault(check, row).to_lowercase());
    Some((row, format!("it {harm} with {fault}")))
}

/// For a pass, the first row that is undecided, and "a late request".
pub(crate) fn doubt(check: &CheckResult) -> Option<(&StorageRow, String)> {
    let row = first_row(check, |cell| cell == Cell::Undecided)?;
    Some((row, fault(check, row).to_lowercase()))
}
