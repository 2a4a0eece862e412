//! What each single fault does to the data, as it is and with the best rule.

use fencepost_check::{Cell, CheckPlan, CheckResult, Conclusion, StorageRow};
use fencepost_document::duration;
use fencepost_document::wording::{counted, listed};
use fencepost_loader::{SingleFault, Storage};
use fencepost_semantics::property::Property;
use serde_json::{Value, json};

use crate::output::command::Invocation;
use crate::output::options::wrapped;
use crate::scope::storage_assumptions;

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

/// "if the holder crashes".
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

fn cell(check: &CheckResult, cell: Cell) -> &'static str {
    match cell {
        Cell::Holds => "safe",
        Cell::Undecided => "undecided",
        Cell::NotModelled => "not modelled",
        Cell::Error => "error",
        Cell::Violates(id) if id == Property::LostUpdate.into() => "loses an update",
        Cell::Violates(_) if check.plan.model.storage == Some(Storage::Api) => "pays twice",
        Cell::Violates(_) => "writes twice",
    }
}

/// The heading and the rows. Empty without a storage.
pub(crate) fn cells(check: &CheckResult) -> Vec<[String; 3]> {
    let Some(answer) = check.storage_answer.as_ref() else {
        return Vec::new();
    };
    let with = answer
        .rule
        .map(|rule| format!("With {}", rule_in_words(rule)));
    let rows = answer.rows.iter().map(|row| {
        let fixed = row.with_rule.map_or("", |fixed| cell(check, fixed));
        [
            label(row),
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

/// With its assumptions before it, and an empty line after it.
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
    let assumed = storage_assumptions::text(check).map(|text| wrapped(&text, "", "") + "\n\n");
    let lines = assumed.into_iter().chain(rows.iter().map(line));
    String::from_iter(lines.chain(counterexamples(check))) + "\n"
}

/// The line that says how to see each harm of the table, after an empty one.
fn counterexamples(check: &CheckResult) -> Option<String> {
    let harmful = rows(check).filter(|row| row.fault.is_some() && is_harmful(row));
    let words = harmful.filter_map(|row| Some(row.plan.model.storage_faults.only?.word()));
    let words = Vec::from_iter(words);
    let (first, others) = words.split_first()?;
    let first = format!("--set {}={first}", SingleFault::KEY);
    let all = listed([&*first].into_iter().chain(others.iter().copied()), "or");
    Some(format!(
        "\n{}\n",
        wrapped(&format!("To see a harm, add {all}."), "", "")
    ))
}

pub(crate) fn json(check: &CheckResult, invocation: &Invocation) -> Option<Value> {
    let answer = check.storage_answer.as_ref()?;
    let has_restart = check.plan.model.storage_faults.has_restart;
    let rows = answer.rows.iter().map(|row| {
        let is_modelled = has_restart || row.fault != Some(SingleFault::Restart);
        json!({
            "fault": label(row),
            "only_fault": row.fault.map(SingleFault::word),
            "exit_code": row.conclusion.exit_code(),
            "as_it_is": cell(check, row.as_it_is),
            "with_rule": row.with_rule.map(|fixed| cell(check, fixed)),
            "command": is_modelled.then(|| command(row, invocation)),
        })
    });
    Some(
        json!({ "assumptions": storage_assumptions::text(check), "rule": answer.rule, "rows": Value::from_iter(rows) }),
    )
}

/// The check with only that fault.
pub(crate) fn command(row: &StorageRow, invocation: &Invocation) -> String {
    invocation.with_accepted("check", &row.plan, row.plan.named_properties())
}

pub(crate) fn rows(check: &CheckResult) -> impl Iterator<Item = &StorageRow> {
    (check.storage_answer.as_ref().into_iter()).flat_map(|answer| &answer.rows)
}

pub(crate) fn is_harmful(row: &StorageRow) -> bool {
    matches!(row.as_it_is, Cell::Violates(_))
}

/// The first of the rows that make the check fail or unknown, unless its verdicts already do.
pub(crate) fn deciding_row(check: &CheckResult) -> Option<&StorageRow> {
    let worst = rows(check).map(|row| row.conclusion).max()?;
    let is_worse = check.rows().all(|row| row.status.conclusion() < worst);
    rows(check).find(|row| is_worse && row.conclusion == worst && worst != Conclusion::Holds)
}

/// "it pays twice if the holder crashes", or "not decided: what happens if a write arrives late".
pub(crate) fn finding(check: &CheckResult, row: &StorageRow) -> String {
    match row.as_it_is {
        Cell::Violates(_) => format!("it {} {}", cell(check, row.as_it_is), condition(row)),
        Cell::Error => format!("the model has an error {}", condition(row)),
        _ => format!("not decided: what happens {}", condition(row)),
    }
}

/// The finding of the [deciding row](deciding_row).
pub(crate) fn reason(check: &CheckResult) -> Option<String> {
    deciding_row(check).map(|row| finding(check, row))
}
