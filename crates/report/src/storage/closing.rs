//! The closing block answers two questions: is the data safe, and does the lock work?

use fencepost_check::plan::faults;
use fencepost_check::{
    Assessment, Cell, CheckResult, Conclusion, PropertyResult, Status, StorageAnswer, StorageClaim,
    WithoutLock,
};
use fencepost_document::wording::listed;
use fencepost_loader::{Override, SingleFault, Storage};
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::property::{Property, PropertyId};
use fencepost_trace::capital;

use super::table::{self, deciding_row, is_harmful, own_rule, rule_in_words};
use crate::closing::{harm, pass};
use crate::output::block::Block;
use crate::output::command::Invocation;
use crate::scope::assumptions;

/// Replaces the result and the fix. Unless `is_detailed`, it also shortens the rest.
pub(crate) fn rewrite(block: &mut Block, check: &CheckResult, is_detailed: bool) {
    let Some(answer) = check.storage_answer.as_ref() else {
        return;
    };
    if check.fails_by_warnings()
        || check.empty_check().is_some()
        || !check.plan.model.omissions.is_empty() && !deciding_row(check).is_some_and(is_harmful)
    {
        return;
    }
    block.result = format!("{} {}", lock(check, answer), data(check));
    let restored = answer.restored.iter().map(|known| {
        let ends = listed(known.ends.iter().map(|id| id.name()), "and");
        for_the_lock(
            check,
            std::slice::from_ref(&known.option),
            &format!("against {ends}"),
        )
    });
    let repair = for_the_lock(check, &answer.repair, "without faults");
    let others = [repair, rule(check, answer), way_out(check)];
    let fixes = Vec::from_iter(restored.chain(others).flatten());
    // The cause would be that of a tolerated violation.
    block.cause.retain(|_| deciding_row(check).is_none());
    if block.cause.is_empty() {
        block.cause.extend(repeated_token(answer));
    }
    if !fixes.is_empty() {
        block.fix = fixes;
    }
    if is_detailed {
        block.scope.extend(cut_off(check));
        block.scope.push(storage_bounds(check));
    } else {
        block.replay.retain(|_| check.plan.compare.is_some());
        let needs = pass::conditions(check).filter(|_| check.conclusion() == Conclusion::Holds);
        block.scope = needs.into_iter().chain([scope(check)]).collect();
    }
}

/// Why a rule that is proved for unique tokens fails in the table.
fn repeated_token(answer: &StorageAnswer) -> Option<String> {
    let row = answer.rows.iter().find(|row| row.repeats_token)?;
    Some(format!(
        "The rule needs tokens that never repeat, but the lock can repeat one {}.",
        table::condition(row)
    ))
}

fn whatever_the_lock(proof: Option<WithoutLock>) -> &'static str {
    match proof {
        Some(WithoutLock::AnyClients) => "whatever the lock does, for any number of clients",
        Some(WithoutLock::ConfiguredClients) => "whatever the lock does",
        None => "within the bounds",
    }
}

fn data(check: &CheckResult) -> String {
    let finding = |row| table::finding(check, row);
    let (harmful, open) = match check.storage_claim() {
        StorageClaim::Harmed(id) => {
            return format!("The data is not safe: {} can happen.", harm::in_words(id));
        }
        StorageClaim::HarmedIn(row) => return format!("The data is not safe: {}.", finding(row)),
        StorageClaim::Undecided => return "Whether the data is safe is not decided.".to_owned(),
        StorageClaim::Proved { harmful, open } => (harmful, open),
    };
    let gap = open.map_or_else(String::new, |row| format!(" {}.", capital(&finding(row))));
    let model = &check.plan.model;
    let is_single = |fault: &SingleFault| *fault != SingleFault::None;
    let has_faults =
        !faults::on(&model.program).is_empty() || model.storage_faults.named.iter().any(is_single);
    match harmful {
        Some(row) if !has_faults && !table::rows(check).next().is_some_and(is_harmful) => format!(
            "The data is safe only while nothing fails: {}.{gap}",
            finding(row)
        ),
        Some(row) => format!(
            "The data is safe only in what you have asked for: {}.{gap}",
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

fn lock(check: &CheckResult, answer: &StorageAnswer) -> &'static str {
    let stalls = check
        .rows()
        .any(|row| row.status == Status::Violated && row.check().is_progress());
    match answer.lock {
        Cell::Violates(id) if id == Property::StuckLock.into() => {
            "The lock can get stuck without any fault."
        }
        Cell::Violates(id) if id != Property::BeliefOverlap.into() => {
            "Even without a fault, the lock does not protect the work."
        }
        Cell::Violates(_) if stalls => {
            "The lock lets two clients in without any fault, and the work can stop for ever."
        }
        Cell::Violates(_) => "The lock lets two clients in without any fault.",
        _ if stalls => "The work can stop for ever.",
        Cell::Holds(_) => "The lock works while there is no fault.",
        Cell::Undecided | Cell::ForgetsNothing | Cell::Error => {
            "Whether the lock works is not decided."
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

/// `None` without options.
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
        "For the lock"
    };
    Some(format!(
        "{what}: `--set {options}` (checked {checked}).{how}"
    ))
}

/// The rule that ends a harm of the check, or else of the table.
fn advised<'a>(check: &'a CheckResult, answer: &StorageAnswer) -> Option<&'a str> {
    match &check.advice.fix {
        Some(fix) => {
            let change = fix
                .candidate
                .changes
                .iter()
                .find(|change| change.key == "store.fencing")?;
            Some(change.value.as_ref()?.trim_matches('"'))
        }
        // A rule does not mend a failure of progress.
        None if check.rows().any(|row| row.status.is_failure())
            && harm::found(check).next().is_none() =>
        {
            None
        }
        None => (answer.rule)
            .filter(|_| (answer.rows.iter()).all(|row| row.with_rule.is_some_and(Cell::holds))),
    }
}

fn rule(check: &CheckResult, answer: &StorageAnswer) -> Option<String> {
    let rule = advised(check, answer)?;
    let is_partial = check.advice.fix.is_none() && check.conclusion() != Conclusion::Holds;
    let faults = if is_partial {
        " for each single fault"
    } else {
        ""
    };
    let mut text = format!(
        "Use {}: `--fencing {rule}` (checked{faults}).",
        rule_in_words(rule)
    );
    let mut column = answer.rows.iter().filter_map(|row| row.with_rule);
    let has_gap = answer.rule == Some(rule)
        && column.any(|cell| !matches!(cell, Cell::Holds(_) | Cell::ForgetsNothing));
    if has_gap || (check.advice.fix.as_ref()).is_some_and(|fix| fix.effect.has_unsafe_row) {
        text += " It ends this harm, but the table does not call it safe in every row.";
    } else if let Some(fix) = &check.advice.fix {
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
    } else if answer.lock == Cell::Violates(Property::StuckLock.into()) && answer.repair.is_empty()
    {
        text += " It ends this harm, but stuck-lock still fails.";
    }
    Some(text + &instruction(check, "store.fencing", rule))
}

/// A required property that a bound keeps from being proved.
fn at_bound(check: &CheckResult) -> Option<PropertyId> {
    let row = check.rows().find(|row| {
        row.plan.model.requires(row.id)
            && matches!(row.verdict, Verdict::Unknown(Undecided::Cutoff(_)))
    });
    row.map(|row| row.id)
}

/// How to get an answer for the deciding row, or to accept it.
fn way_out(check: &CheckResult) -> Option<String> {
    let (row, faults) = (deciding_row(check)?, &check.plan.model.storage_faults);
    let passing = table::rows(check).filter(|row| row.conclusion == Conclusion::Holds);
    let others = passing.filter_map(|row| row.fault).filter(|fault| {
        !faults.leave_out(*fault) && (faults.has_restart || *fault != SingleFault::Restart)
    });
    let others = Vec::from_iter(others.map(SingleFault::word)).join(",");
    let key = SingleFault::KEY;
    let accept = (!others.is_empty())
        .then(|| format!("To accept the risk, check only the safe rows: `--set {key}={others}`."));
    let own = row.fault.map(SingleFault::word).unwrap_or_default();
    let decide = match row.as_it_is {
        Cell::Undecided if check.storage_answer.as_ref()?.cut_off.is_some() => {
            Some("Run the check again, with higher limits or none.".to_owned())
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

/// For the formats of CI, which have one block for each problem: that of the deciding row.
pub(crate) fn of_table(check: &CheckResult, invocation: &Invocation) -> Option<Block> {
    let (row, answer) = (deciding_row(check)?, check.storage_answer.as_ref()?);
    let result = capital(&table::finding(check, row)) + ".";
    Some(Block {
        fix: rule(check, answer)
            .into_iter()
            .chain(way_out(check))
            .collect(),
        next: vec![table::command(row, invocation)],
        ..Block::new(row.conclusion, result)
    })
}

fn storage_bounds(check: &CheckResult) -> String {
    let model = &check.plan.model;
    let work = model.work.as_ref().map(|work| {
        let retry = if model.storage == Some(Storage::Api) || work.rule == "off" {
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
    let of_table = check
        .storage_answer
        .as_ref()
        .and_then(|answer| answer.cut_off);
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
        if !check.plan.model.storage_faults.judges_progress() && !check.rows().any(is_progress) {
            parts.push("progress under faults is not checked".to_owned());
        }
        parts.push(storage_bounds(check));
    }
    parts.join("; ") + " (--verbose has all properties and assumptions)"
}

/// The commands of the deciding row and of the open ones, and the recipe of the rule.
pub(crate) fn commands(check: &CheckResult, invocation: &Invocation) -> Option<Vec<String>> {
    let (answer, deciding) = (check.storage_answer.as_ref()?, deciding_row(check));
    (check.conclusion() != Conclusion::Unknown || deciding.is_some()).then_some(())?;
    let open = (answer.rows.iter()).filter(|row| row.conclusion == Conclusion::Unknown);
    let rows = deciding
        .filter(|row| is_harmful(row))
        .into_iter()
        .chain(open);
    let rows = rows.map(|row| table::command(row, invocation));
    let recipe = advised(check, answer)
        .or(own_rule(check))
        .map(|rule| format!("{} explain {rule}", invocation.program));
    Some(rows.chain(recipe).collect())
}
