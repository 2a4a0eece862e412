//! Words a failure that a correct conditional write or fence has too, and the line that accepts it.

use fencepost_check::verdict::verdict_words;
use fencepost_check::{BlindWrite, CheckResult, Status, acceptable};
use fencepost_document::wording::quoted;
use fencepost_loader::origin::is_built_in;
use fencepost_semantics::property::{Property, PropertyId};
use fencepost_trace::capital;

use crate::closing::conclusion;
use crate::hints::fix;

/// `accept = ["stale-overwrite"]`, with what the model accepts already.
fn line(check: &CheckResult, more: &[PropertyId]) -> String {
    let all = check.plan.model.accepted.iter().chain(more);
    format!(
        "accept = [{}]",
        Vec::from_iter(all.map(|id| format!("\"{id}\""))).join(", ")
    )
}

/// What happens, and how to accept it. `None` if the check has any other failure.
pub(crate) fn proposal(check: &CheckResult) -> Option<(String, Vec<String>)> {
    let (plan, acceptable) = (&check.plan, acceptable(check));
    let failed = check.rows().filter(|row| row.status == Status::Violated);
    let failed = Vec::from_iter(failed.map(|row| row.id));
    let refusal = check
        .properties
        .get(&PropertyId::from(Property::FalseRejection));
    // A store that can refuse, but never refuses the current holder, is a broken fence.
    let is_broken_fence = refusal.is_some_and(|row| row.verdict.is_proof())
        && failed.contains(&Property::StaleOverwrite.into());
    if is_broken_fence || failed.is_empty() || !failed.iter().all(|id| acceptable.contains(id)) {
        return None;
    }
    let events = Vec::from_iter(failed.iter().map(|id| match id.built_in() {
        Some(Property::StaleOverwrite) => {
            format!("an earlier holder can write after a later one ({id})")
        }
        Some(Property::BeliefWithoutEnd) => {
            format!("a client that has lost the lock can act as holder for ever ({id})")
        }
        _ => format!("a valid holder's write can be refused ({id})"),
    }));
    let bounds = if check.bounds().is_empty() {
        ""
    } else {
        " within the bounds"
    };
    let holds_for_ever = failed.contains(&Property::BeliefWithoutEnd.into());
    let lock = conclusion::of_lock(check).filter(|_| !holds_for_ever);
    let proved = verdict_words::claims(&check.excluded_harms(), &plan.model.program);
    let result = format!(
        "{}{}{bounds}. But {}.",
        lock.map(|text| capital(&text) + ". ").unwrap_or_default(),
        capital(&proved),
        events.join(", and ")
    );
    let (place, line) = if is_built_in(&plan.origin) {
        let names = Vec::from_iter(failed.iter().map(|id| id.name()));
        ("add this option", format!("--accept {}", names.join(",")))
    } else {
        ("put this line at the top of the file", line(check, &failed))
    };
    let mut lines = vec![
        format!("If your application can live with that, {place}:"),
        line,
    ];
    if holds_for_ever && check.advice.fix.is_none() {
        lines.extend(fix::usual_repair(check));
    }
    Some((result, lines))
}

/// The values that an accepted `stale-overwrite` can hit, and that `lost-update` does not check.
pub(crate) fn blind_values(check: &CheckResult) -> Option<String> {
    let sentence = |write: &BlindWrite| {
        let name = &check.plan.model.program.data[usize::from(write.values[0])].name;
        let (field, _index) = name.split_once('[').unwrap_or((name, ""));
        format!(
            "The accepted stale-overwrite {} hit {}, which is written blind{}, so lost-update does not check it.",
            if write.is_certain { "can" } else { "may" },
            quoted(field),
            if write.is_unconditional {
                " and never refused"
            } else {
                ""
            }
        )
    };
    let all = Vec::from_iter(check.blind_writes.iter().map(sentence));
    (!all.is_empty()).then(|| all.join(" "))
}
