//! Builds the closing block (the result at the end of a report) of a check with `--storage`. The block answers two questions: is the
//! data safe, and does the lock work?
//!
//! - The *rule* is the way in which the storage tests a write, such as comparing fencing tokens. `--fencing` selects it.
//! - A *harm* is a violation that damages the data, such as a lost update.
//! - The *verdicts* are the results for the model as it is configured. The *table* adds one *row* for each single fault. Its first
//!   column has the configured rule, and its second column has the advised rule.
//! - The *deciding row* is the first row that keeps the check from passing although the verdicts pass.
//!
//! In loops over `check.properties()`, a `row` is instead the result for one property.

use fencepost_check::plan::faults;
use fencepost_check::{
    Assessment, Cell, CheckResult, Conclusion, PropertyResult, Status, StorageAdvice, StorageCheck,
    StorageClaim, StorageRow, WithoutLock,
};
use fencepost_document::wording::listed;
use fencepost_loader::{Override, SingleFault};
use fencepost_output::block::{Block, Field};
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::property::{Property, PropertyId};
use fencepost_trace::capital;

use super::table::{self, is_harmful, own_rule, rule_in_words};
use crate::closing::fields::{self, Compare};
use crate::closing::{harm, model, pass};
use crate::invocation::Invocation;
use crate::scope::assumptions;

/// Builds the block, without the commands to run next.
pub(crate) fn block(storage: StorageCheck<'_>, verbose: bool, compare: impl Compare) -> Block {
    let (check, deciding) = (storage.check, storage.check.deciding_row());
    let is_incomplete = !check.plan.model.omissions.is_empty() && !deciding.is_some_and(is_harmful);
    // These results say nothing about the lock or the data.
    if is_incomplete || check.fails_by_warnings() || check.empty_check().is_some() {
        return model::block(check, verbose, compare);
    }
    // If a row decides the check, the only counterexample is that of a tolerated violation.
    let cause = fields::cause(check, verbose).filter(|_| deciding.is_none());
    let has_replay = verbose || check.plan.compare.is_some();
    let scope = if verbose {
        [
            fields::scope(check, true),
            Vec::from_iter(cut_off(check)),
            vec![storage_bounds(check)],
        ]
        .concat()
    } else {
        let needs = pass::conditions(check).filter(|_| check.conclusion() == Conclusion::Holds);
        needs.into_iter().chain([scope(check)]).collect()
    };
    let result = format!("{} {}", lock(check, storage.advice), data(storage));
    fields::opening(check, result)
        .with(
            Field::Cause,
            cause.or_else(|| repeated_token(storage.rows())),
        )
        .with(Field::Fix, fixes(storage, verbose))
        .with(
            Field::Replay,
            has_replay
                .then(|| fields::replay(check, verbose, compare))
                .flatten(),
        )
        .with(Field::Scope, scope)
}

/// Says what repairs the lock, what protects the data, and how to accept the risk. If none of these is known, returns the fix that
/// any other model would get.
fn fixes(storage: StorageCheck<'_>, verbose: bool) -> Vec<String> {
    let StorageCheck { check, advice, .. } = storage;
    // These fixes undo an option of the user's that breaks the lock. `ends` has the properties that hold again without the option.
    let restored = advice.restored.iter().map(|known| {
        let ends = listed(known.ends.iter().map(|id| id.name()), "and");
        for_the_lock(
            check,
            std::slice::from_ref(&known.option),
            &format!("against {ends}"),
        )
    });
    let repair = for_the_lock(check, &advice.repair, "without faults");
    let others = [repair, rule(check, advice), way_out(storage)];
    let fixes = Vec::from_iter(restored.chain(others).flatten());
    if fixes.is_empty() {
        fields::fix(check, verbose)
    } else {
        fixes
    }
}

/// Why a rule that is proved for unique tokens fails in the table.
fn repeated_token(rows: &[StorageRow]) -> Option<String> {
    let row = rows.iter().find(|row| row.repeats_token)?;
    Some(format!(
        "The `--fencing` rule needs tokens that never repeat, but the lock can give out the same \
         token twice {}.",
        table::condition(row)
    ))
}

/// Says how far a proof reaches. A proof without the lock holds even if the lock excludes nobody.
fn whatever_the_lock(proof: Option<WithoutLock>) -> &'static str {
    match proof {
        Some(WithoutLock::AnyClients) => "whatever the lock does, for any number of clients",
        Some(WithoutLock::ConfiguredClients) => "whatever the lock does",
        None => "within the bounds",
    }
}

/// Returns the sentence that says whether the data is safe.
fn data(storage: StorageCheck<'_>) -> String {
    let check = storage.check;
    let finding = |row| table::finding(check, row);
    let (harmful, open) = match storage.claim() {
        StorageClaim::Harmed(id) => {
            return format!("The data is not safe: {} can happen.", harm::in_words(id));
        }
        StorageClaim::HarmedIn(row) => return format!("The data is not safe: {}.", finding(row)),
        StorageClaim::Undecided => return "It is not known whether the data is safe.".to_owned(),
        StorageClaim::Proved { harmful, open } => (harmful, open),
    };
    // The verdicts rule out the harms. `harmful` is a row whose harm the user has accepted, and `open` is an undecided row.
    let gap = open.map_or_else(String::new, |row| format!(" {}.", capital(&finding(row))));
    let model = &check.plan.model;
    let is_single = |fault: &SingleFault| *fault != SingleFault::None;
    let has_faults =
        !faults::on(&model.program).is_empty() || model.storage_faults.named.iter().any(is_single);
    match harmful {
        Some(row) if !has_faults && !storage.rows().first().is_some_and(is_harmful) => format!(
            "The data is safe only while nothing fails: {}.{gap}",
            finding(row)
        ),
        Some(row) => format!(
            "The data is safe only under the faults that you have selected: {}.{gap}",
            finding(row)
        ),
        None if gap.is_empty() => {
            format!(
                "The data is safe {}.",
                whatever_the_lock(check.without_lock)
            )
        }
        None if has_faults => format!("The data is safe with the configured faults.{gap}"),
        None => format!("The data is safe while nothing fails.{gap}"),
    }
}

/// Returns the sentence that says whether the lock works when there is no fault.
fn lock(check: &CheckResult, advice: &StorageAdvice) -> &'static str {
    let stalls = check
        .properties()
        .any(|row| row.status == Status::Violated && row.check().is_progress());
    match advice.lock {
        Cell::Violates(id) if id == Property::StuckLock.into() => {
            "The lock can get stuck without any fault."
        }
        Cell::Violates(id) if id != Property::BeliefOverlap.into() => {
            "Even without a fault, the lock does not protect the work."
        }
        Cell::Violates(_) if stalls => {
            "Two clients can believe that they hold the lock even without a fault, and the work \
             can stop forever."
        }
        Cell::Violates(_) => {
            "Two clients can believe that they hold the lock even without a fault."
        }
        _ if stalls => "The work can stop forever.",
        Cell::Holds(_) => "The lock works while there is no fault.",
        Cell::Undecided | Cell::ForgetsNothing | Cell::Error => {
            "It is not known whether the lock works."
        }
    }
}

/// What the model says about a value of a parameter or of the rule, after a space.
fn instruction(check: &CheckResult, key: &str, value: &str) -> String {
    let described = check
        .plan
        .described()
        .into_iter()
        .find(|known| known.key == key);
    let text = described.and_then(|mut known| known.instructions.remove(value));
    text.map_or_else(String::new, |text| format!(" {text}"))
}

/// Advises the `options` that repair the lock, or returns `None` if there are no options. `checked` says what was checked, as in
/// "without faults".
fn for_the_lock(check: &CheckResult, options: &[Override], checked: &str) -> Option<String> {
    let settings = Vec::from_iter(options.iter().map(Override::argument));
    let (key, value) = settings.first()?.split_once('=')?;
    let (options, how) = (settings.join(" --set "), instruction(check, key, value));
    let unlocks_early = check
        .plan
        .model
        .work
        .as_ref()
        .is_some_and(|work| work.unlocks_early);
    let what = if unlocks_early && key == "unlock" {
        "Commit before you unlock"
    } else {
        "To fix the lock"
    };
    Some(format!(
        "{what}: `--set {options}` (checked {checked}).{how}"
    ))
}

/// The rule to advise: the rule of the checked fix, or else a rule that is safe in every row of the table.
fn advised<'a>(check: &'a CheckResult, advice: &StorageAdvice) -> Option<&'a str> {
    match &check.advice.fix.checked {
        Some(fix) => {
            let change = fix
                .candidate
                .changes
                .iter()
                .find(|change| change.key == "store.fencing")?;
            Some(change.value.as_ref()?.trim_matches('"'))
        }
        // Only progress fails, and a storage rule does not fix that.
        None if check.properties().any(|row| row.status.is_failure())
            && harm::found(check).next().is_none() =>
        {
            None
        }
        None => (advice.rule).filter(|_| advice.with_rule.iter().all(|cell| cell.holds())),
    }
}

/// Returns the sentences that advise a rule, and say what remains unsafe or unknown with it.
fn rule(check: &CheckResult, advice: &StorageAdvice) -> Option<String> {
    let rule = advised(check, advice)?;
    let is_partial = check.advice.fix.checked.is_none() && check.conclusion() != Conclusion::Holds;
    let faults = if is_partial {
        " for each single fault"
    } else {
        ""
    };
    let mut text = format!(
        "Use {}: `--fencing {rule}` (checked{faults}).",
        rule_in_words(rule)
    );
    let mut column = advice.with_rule.iter();
    let has_gap = advice.rule == Some(rule)
        && column.any(|cell| !matches!(cell, Cell::Holds(_) | Cell::ForgetsNothing));
    if has_gap || (check.advice.fix.checked.as_ref()).is_some_and(|fix| fix.effect.has_unsafe_row) {
        text += " That prevents this violation, but not every row of the table is safe with it.";
    } else if let Some(fix) = &check.advice.fix.checked {
        let is_open = |(_, now): &(_, Assessment)| {
            matches!(now, Assessment::Unfinished | Assessment::Undecided)
        };
        text += &format!(" It is safe {}", whatever_the_lock(fix.effect.without_lock));
        text += &match fix.effect.failing.first() {
            Some(id) => format!(", but {id} still fails."),
            None if fix.effect.worse.iter().any(is_open) => {
                ". To see whether the work still finishes, check again with that option.".to_owned()
            }
            None => {
                let open = fix.effect.open.first().copied().or(at_bound(check));
                open.map_or(".".to_owned(), |id| format!(", but {id} may stay unknown."))
            }
        };
    } else if advice.lock == Cell::Violates(Property::StuckLock.into()) && advice.repair.is_empty()
    {
        text += " That prevents this violation, but stuck-lock still fails.";
    }
    Some(text + &instruction(check, "store.fencing", rule))
}

/// A required property that a bound keeps from being proved.
fn at_bound(check: &CheckResult) -> Option<PropertyId> {
    let row = check.properties().find(|row| {
        row.plan.model.requires(row.id)
            && matches!(row.verdict, Verdict::Unknown(Undecided::Cutoff(_)))
    });
    row.map(|row| row.id)
}

/// Says how to get an answer for the deciding row, or how to accept its risk.
fn way_out(storage: StorageCheck<'_>) -> Option<String> {
    let check = storage.check;
    let (row, faults) = (check.deciding_row()?, &check.plan.model.storage_faults);
    let passing = storage
        .rows()
        .iter()
        .filter(|row| row.conclusion == Conclusion::Holds);
    let others = passing.filter_map(|row| row.fault).filter(|fault| {
        !faults.leave_out(*fault) && (faults.has_restart || *fault != SingleFault::Restart)
    });
    let others = Vec::from_iter(others.map(SingleFault::word)).join(",");
    let key = SingleFault::KEY;
    let accept = (!others.is_empty()).then(|| {
        format!("To accept the risk, check only the rows that pass: `--set {key}={others}`.")
    });
    let own = row.fault.map(SingleFault::word).unwrap_or_default();
    let decide = match row.as_it_is {
        Cell::Undecided if check.cut_off_after_verdicts().is_some() => {
            Some("Run the check again with higher limits, or without limits.".to_owned())
        }
        Cell::Undecided => Some(format!(
            "`--set {key}={own}` searches that row without a limit."
        )),
        Cell::Error => Some(format!("`--set {key}={own}` shows the error.")),
        _ => None,
    };
    decide
        .into_iter()
        .chain(accept)
        .reduce(|one, other| format!("{one} {other}"))
}

/// Builds the block for the deciding row. The formats of CI need it, because they have one block for each problem.
pub(crate) fn of_table(storage: StorageCheck<'_>, invocation: &Invocation) -> Option<Block> {
    let (check, row) = (storage.check, storage.check.deciding_row()?);
    let result = capital(&table::finding(check, row)) + ".";
    let block = Block::new(row.conclusion, result)
        .with(Field::Fix, rule(check, storage.advice))
        .with(Field::Fix, way_out(storage));
    Some(block.with_commands([table::command(row, invocation)]))
}

/// Describes the assumptions and bounds that every storage check adds to those of the model.
fn storage_bounds(check: &CheckResult) -> String {
    let model = &check.plan.model;
    let work = model.work.as_ref().map(|work| {
        let retry = if model.calls_service() || work.rule == "off" {
            ""
        } else {
            "a retried job first looks for its own write; "
        };
        format!("{retry}storage-timeout={}; ", work.timeout)
    });
    work.unwrap_or_default() + "in the table, at most 2 late messages per client"
}

/// The limit that has ended the check, or else its table or advice.
fn cut_off(check: &CheckResult) -> Option<String> {
    let of_table = check.cut_off_after_verdicts();
    let of_table = of_table.map(|limit| format!("further checks were CUT OFF by {limit}"));
    let own = check.cut_off().map(|limit| format!("CUT OFF by {limit}"));
    own.or(of_table)
}

fn scope(check: &CheckResult) -> String {
    let mut parts = Vec::from_iter(cut_off(check));
    parts.push(assumptions::in_brief(check));
    if check.conclusion() != Conclusion::Fails {
        parts.extend(check.bounds());
        parts.extend(
            pass::durations(check).map(|text| text.to_lowercase().trim_end_matches('.').to_owned()),
        );
        let is_progress = |row: &PropertyResult| row.check().is_progress();
        if !check.plan.model.storage_faults.judges_progress()
            && !check.properties().any(is_progress)
        {
            parts.push("progress under faults is not checked".to_owned());
        }
        parts.push(storage_bounds(check));
    }
    parts.join("; ") + " (--verbose lists all properties and assumptions)"
}

/// Returns the commands that show the deciding row and the undecided rows, and the `explain` command for the rule.
pub(crate) fn commands(
    storage: StorageCheck<'_>,
    invocation: &Invocation,
    verbose: bool,
) -> Vec<String> {
    let (check, deciding) = (storage.check, storage.check.deciding_row());
    if check.conclusion() == Conclusion::Unknown && deciding.is_none() {
        return model::commands(check, invocation, verbose);
    }
    let open = (storage.rows().iter()).filter(|row| row.conclusion == Conclusion::Unknown);
    let rows = deciding
        .filter(|row| is_harmful(row))
        .into_iter()
        .chain(open);
    let rows = rows.map(|row| table::command(row, invocation));
    let recipe = advised(check, storage.advice)
        .or(own_rule(&check.plan))
        .map(|rule| format!("{} explain {rule}", invocation.program));
    rows.chain(recipe).collect()
}
