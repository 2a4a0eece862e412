//! The closing block answers two questions: is the data safe, and does the lock work?

use fencepost_check::prelude::*;
use fencepost_check::{
    Assessment, Cell, CheckResult, Conclusion, Status, StorageAnswer, WithoutLock,
};
use fencepost_document::wording::listed;
use fencepost_loader::{HARMS, Override, Storage, storage_of, work_of};
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::property::{Property, PropertyId};

use super::table::{self, caution, rule_in_words};
use crate::block::Block;
use crate::command::Invocation;
use crate::{assumptions, harm, pass};

/// Replaces the result and the fix. Unless `is_detailed`, it also shortens the rest.
pub(crate) fn rewrite(block: &mut Block, check: &CheckResult, is_detailed: bool) {
    let Some(answer) = check.storage_answer() else {
        return;
    };
    if check.fails_by_warnings()
        || check.empty_check().is_some()
        || !check.plan().model.omissions.is_empty()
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
    let fixes = Vec::from_iter(restored.chain([repair, rule(check, answer)]).flatten());
    if !fixes.is_empty() {
        block.fix = fixes;
    }
    if !is_detailed {
        block.replay.retain(|_| check.plan().compare().is_some());
        let needs = pass::conditions(check).filter(|_| check.conclusion() == Conclusion::Holds);
        block.scope = needs.into_iter().chain([scope(check)]).collect();
    }
    block.scope.extend(
        is_detailed.then(|| format!("{}.", fencepost_trace::capital(&storage_bounds(check)))),
    );
}

fn whatever_the_lock(proof: Option<WithoutLock>) -> &'static str {
    match proof {
        Some(WithoutLock::AnyClients) => "whatever the lock does, for any number of clients",
        Some(WithoutLock::ConfiguredClients) => "whatever the lock does",
        None => "within the bounds",
    }
}

fn data(check: &CheckResult) -> String {
    let is_harm = |id| HARMS.map(PropertyId::from).contains(&id);
    if let Some((_, harm)) = harm::found(check).find(|(id, _)| is_harm(*id)) {
        return format!("The data is not safe: {harm} can happen.");
    }
    let model = &check.plan().model;
    let mut harms = fencepost_loader::Model::HARM
        .into_iter()
        .filter(|harm| is_harm((*harm).into()) && model.not_asked(*harm).is_none());
    let is_proved = harms.all(|harm| {
        check
            .rows()
            .any(|row| row.id == harm.into() && row.verdict.is_proof() && row.vacuity().is_none())
    });
    match table::first_harm(check) {
        Some((_, harm)) if !is_proved => format!("The data is not safe: {harm}."),
        None if !is_proved => "Whether the data is safe is not decided.".to_owned(),
        Some((_, harm)) => format!("The data is safe only with the configured faults: {harm}."),
        None => {
            let doubt =
                table::doubt(check).map(|case| format!(" Not decided: what happens {case}."));
            let extent = whatever_the_lock(check.without_lock());
            format!("The data is safe {extent}.{}", doubt.unwrap_or_default())
        }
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
        Cell::Holds => "The lock works while there is no fault.",
        Cell::Undecided | Cell::NotModelled | Cell::Error => {
            "Whether the lock works is not decided."
        }
    }
}

/// What the model says about a value of a parameter or of the rule, after a space.
fn instruction(check: &CheckResult, key: &str, value: &str) -> String {
    let described = check
        .plan()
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
    let unlocks_early = work_of(&check.plan().model).is_some_and(|work| work.unlocks_early);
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
    match &check.advice().fix {
        Some(fix) => {
            let change = fix
                .candidate
                .changes
                .iter()
                .find(|change| change.key == "store.fencing")?;
            Some(change.value.as_ref()?.trim_matches('"'))
        }
        // A rule does not mend a failure of progress.
        None if check.conclusion() == Conclusion::Fails && harm::found(check).next().is_none() => {
            None
        }
        None => (answer.rule)
            .filter(|_| (answer.rows.iter()).all(|row| row.with_rule == Some(Cell::Holds))),
    }
}

fn rule(check: &CheckResult, answer: &StorageAnswer) -> Option<String> {
    let rule = advised(check, answer)?;
    let is_partial = check.advice().fix.is_none() && check.conclusion() != Conclusion::Holds;
    let faults = if is_partial {
        " for each single fault"
    } else {
        ""
    };
    let mut text = format!(
        "Use {}: `--fencing {rule}` (checked{faults}).",
        rule_in_words(rule)
    );
    if let Some(fix) = &check.advice().fix {
        let is_open = |(_, now): &(_, Assessment)| {
            matches!(now, Assessment::Unfinished | Assessment::Undecided)
        };
        text += &format!(" It is safe {}", whatever_the_lock(fix.effect.without_lock));
        text += &match fix.effect.failing.first() {
            Some(id) => format!(", but {id} still fails."),
            None if fix.effect.worse.iter().any(is_open) => {
                "; run it to check progress.".to_owned()
            }
            None => {
                let open = fix.effect.open.first().copied().or(at_bound(check));
                open.map_or(".".to_owned(), |id| format!(", but {id} may stay unknown."))
            }
        };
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

/// For the formats of CI, if the check passes and a row of the table has a harm.
pub(crate) fn notice(check: &CheckResult, invocation: &Invocation) -> Option<Notice> {
    let (row, harm) = caution(check)?;
    let fix = rule(check, check.storage_answer()?).unwrap_or_default();
    Some(Notice {
        title: "another fault harms the data",
        message: format!("The check passes, but {harm}. {fix}"),
        command: table::command(row, invocation),
    })
}

pub(crate) struct Notice {
    pub title: &'static str,
    pub message: String,
    pub command: String,
}

fn storage_bounds(check: &CheckResult) -> String {
    let model = &check.plan().model;
    let work = work_of(model).map(|work| {
        let retry = if storage_of(model) == Some(Storage::Api) || work.rule == "off" {
            ""
        } else {
            "a retried job first looks for its own write; "
        };
        format!("{retry}storage-timeout={}; ", work.timeout)
    });
    work.unwrap_or_default() + "in the table, at most 2 late messages per client"
}

fn scope(check: &CheckResult) -> String {
    let of_table = check.storage_answer().and_then(|answer| answer.cut_off);
    let of_table = of_table.map(|limit| format!("further checks were CUT OFF by {limit}"));
    let own = check.cut_off().map(|limit| format!("CUT OFF by {limit}"));
    let mut parts = Vec::from_iter(own.or(of_table));
    parts.push(assumptions::in_brief(check));
    if check.conclusion() != Conclusion::Fails {
        parts.extend(check.bounds());
        parts.extend(
            pass::durations(check).map(|text| text.to_lowercase().trim_end_matches('.').to_owned()),
        );
        parts.push(storage_bounds(check));
    }
    parts.join("; ") + " (--verbose has all properties and assumptions)"
}

/// The command that shows a harm beyond the configured faults, those of the open rows, and the recipe of the rule.
pub(crate) fn commands(check: &CheckResult, invocation: &Invocation) -> Option<Vec<String>> {
    let answer = check
        .storage_answer()
        .filter(|_| check.conclusion() != Conclusion::Unknown)?;
    let harm = caution(check).map(|(row, _)| row);
    let rows = harm.into_iter().chain(table::open_rows(check));
    let rows = rows.map(|row| table::command(row, invocation));
    let own = work_of(&check.plan().model)
        .map(|work| &*work.rule)
        .filter(|rule| *rule != "off");
    let recipe = advised(check, answer)
        .or(own)
        .map(|rule| format!("{} explain {rule}", invocation.program));
    Some(rows.chain(recipe).collect())
}
