//! Words the result of a passing configuration: what cannot happen, what still can happen, and why the check passes anyway.
//!
//! A *configuration* is a model with one variant and one set of overrides, and a `row` is the result of one property. A *harm* is a
//! violation that damages the data. A *tolerated* violation does not fail the check, because it is accepted, harmless or not required.

use fencepost_check::{CheckResult, Conclusion, PropertyResult, Status, can_try_faults, is_harm};
use fencepost_document::duration;
use fencepost_document::wording::joined;
use fencepost_loader::{Described, Tunable};
use fencepost_search::Verdict;
use fencepost_semantics::property::Property;
use fencepost_trace::capital;

use crate::closing::{conclusion, harm};
use crate::hints::fix;
use crate::invocation::Invocation;
use crate::tables::property_table::needs_no_accept;

/// "The lock works, and stale writes cannot happen. Updates can still be lost. The check passes because …".
pub(crate) fn result(check: &CheckResult, with_fix: bool) -> String {
    let mut sentences = vec![match (untried(check), check.advice.fault_table.as_ref()) {
        (Some(faults), Some(_)) => format!("Without {faults}, {}.", proved(check)),
        (Some(faults), None) => {
            format!(
                "Without {faults}, {}. No {faults} were tried.",
                proved(check)
            )
        }
        (None, _) => capital(&proved(check)) + ".",
    }];
    sentences.extend(still_possible(check, with_fix));
    sentences.extend(
        tolerated(check)
            .into_iter()
            // Only one violation is explained: the lost update if there is any, and otherwise the first in the list.
            .min_by_key(|row| row.id != Property::LostUpdate.into())
            .and_then(|row| why_it_passes(check, row)),
    );

    let undecided = check
        .properties()
        .filter(|it| matches!(it.verdict, Verdict::Unknown(_)) || it.vacuity().is_some());
    for (label, items) in [
        ("Not checked", Vec::from_iter(harm::unchecked(check))),
        (
            "No evidence for",
            undecided.map(PropertyResult::name).collect(),
        ),
    ] {
        sentences.extend((!items.is_empty()).then(|| format!("{label}: {}.", items.join(", "))));
    }
    sentences.join(" ")
}

/// Returns "faults" if the check passes but enables no faults, and "pauses" if it passes but enables no pauses.
pub(crate) fn untried(check: &CheckResult) -> Option<&'static str> {
    if check.passes_without_faults() {
        return Some("faults");
    }
    (check.conclusion() == Conclusion::Holds && check.plan.lacks_pauses()).then_some("pauses")
}

/// Returns "faults" or "pauses" if every one of the checks passes without any.
pub(crate) fn untried_in_all<'a>(
    checks: impl Iterator<Item = &'a CheckResult>,
) -> Option<&'static str> {
    let each: Vec<_> = checks.map(untried).collect::<Option<_>>()?;
    each.into_iter()
        .reduce(|one, other| if one == other { one } else { "pauses" })
}

/// Lists what the user's application must do for the proofs to apply.
pub(crate) fn conditions(check: &CheckResult) -> Option<String> {
    let described = check.plan.described();
    let all = Vec::from_iter(described.iter().filter_map(Described::instruction));
    (!all.is_empty()).then(|| format!("The proof assumes that you do this: {}", all.join(" ")))
}

/// Lists the durations of a check with `--storage`, because the user has perhaps never seen them.
pub(crate) fn durations(check: &CheckResult) -> Option<String> {
    check.plan.model.storage?;
    let mut all = check.plan.described();
    all.retain(|known| {
        known.value == "any" || duration::parse(&known.value).is_ok_and(|nanos| nanos > 0)
    });
    let all = Vec::from_iter(
        all.iter()
            .map(|known| format!("{}={}", known.key, known.value)),
    );
    (!all.is_empty()).then(|| format!("Durations: {}.", all.join(", ")))
}

fn proved(check: &CheckResult) -> String {
    conclusion::lock_and_data(check).unwrap_or_else(|| "no required property fails".to_owned())
}

/// Returns the tolerated violations that the result mentions.
fn tolerated(check: &CheckResult) -> Vec<&PropertyResult> {
    let is_harm = |row: &PropertyResult| harm::found(check).any(|(id, _)| id == row.id);
    let rows = check.properties_by_weight();
    // The sentence about the lock names its own defects.
    let is_unrequired = |row: &PropertyResult| {
        row.is_tolerated() && !needs_no_accept(row) && !conclusion::is_of_lock(row)
    };
    rows.filter(|row| row.status == Status::Finding || is_harm(row) || is_unrequired(row))
        .collect()
}

/// "Updates can still be lost; `--fencing reads` prevents that (checked)."
pub(crate) fn still_possible(check: &CheckResult, with_fix: bool) -> Option<String> {
    let mut rows = tolerated(check);
    let ids = Vec::from_iter(rows.iter().map(|row| row.id));
    let fix = fix::of_tolerated(check, &ids).filter(|_| with_fix);
    // Without a fix, the sentence about the lock has said all about its defects.
    rows.retain(|row| fix.is_some() || !conclusion::is_of_lock(row));
    let fix = fix.map(|text| format!("; {text}")).unwrap_or_default();
    let all = joined(rows.into_iter().map(in_words).collect(), "and");
    (!all.is_empty()).then(|| format!("{}{fix}.", capital(&all)))
}

/// Returns a notice for the formats of CI about each violation of the data that a passing configuration tolerates without a warning.
pub(crate) fn notices(check: &CheckResult) -> impl Iterator<Item = (&PropertyResult, String)> {
    let has_passed = check.conclusion() == Conclusion::Holds && !check.plan.checks_expectations();
    harm::found(check)
        .filter(move |_| has_passed)
        .filter_map(|(id, _)| {
            let row = &check.properties[&id];
            Some((
                row,
                format!(
                    "{}. {}",
                    capital(&in_words(row)),
                    why_it_passes(check, row)?
                ),
            ))
        })
}

fn in_words(row: &PropertyResult) -> String {
    match row.id.built_in() {
        Some(Property::LostUpdate) => "updates can still be lost".to_owned(),
        Some(Property::StaleOverwrite) => "writes can still be stale".to_owned(),
        Some(Property::StaleRead) => "reads can still be stale".to_owned(),
        Some(Property::DuplicateEffect) => "effects can still happen twice".to_owned(),
        Some(Property::StaleDecision) => "a holder can still act on a stale read".to_owned(),
        Some(Property::FalseRejection) => "a valid holder's write can be rejected".to_owned(),
        Some(Property::WorkDone) => "the work can stop forever".to_owned(),
        _ => format!("`{}` is tolerated", row.id),
    }
}

fn why_it_passes(check: &CheckResult, row: &PropertyResult) -> Option<String> {
    let id = row.id;
    if row.plan.accepted.contains(&id) {
        let names = Vec::from_iter(row.plan.accepted.iter().map(|it| it.name())).join(",");
        return Some(format!("The check passes because of `--accept {names}`."));
    }
    let reason = match row.status {
        Status::Good => return None,
        _ if row.is_harmless && is_harm(id) => "no update is lost".to_owned(),
        _ if row.is_harmless => format!("{id} does not damage the data here"),
        _ if row.plan.accepts(id) => {
            let accepted = tolerated(check)
                .into_iter()
                .filter(|other| row.plan.accepts(other.id));
            let names = accepted.map(|other| other.id.to_string()).collect();
            format!("the model accepts {}", joined(names, "and"))
        }
        _ => format!("the model does not require {id}"),
    };
    Some(format!(
        "The check passes because {reason}; `--property {id}` makes it fail."
    ))
}

/// Suggests stricter checks of a passing configuration: commands that require a tolerated property, or that add faults.
pub(crate) fn commands(check: &CheckResult, invocation: &Invocation) -> Vec<String> {
    let plan = &check.plan;
    let show = |row: &PropertyResult| invocation.recheck(&row.plan, row.id);
    let unnamed = tolerated(check).into_iter().filter(|_| !plan.asked_by_name);
    let mut commands = Vec::from_iter(unnamed.map(show));
    if untried(check).is_some() && can_try_faults(check) {
        commands.extend(
            has_pause_margin(check)
                .then(|| invocation.margin(plan, "pause", plan.named_properties())),
        );
        commands.extend(
            check
                .advice
                .fault_table
                .is_none()
                .then(|| invocation.try_faults(plan)),
        );
    }
    commands
}

/// Whether the command `margin` can find out how long a pause may last in real time. That command has no option `--accept`.
fn has_pause_margin(check: &CheckResult) -> bool {
    let (plan, program) = (&check.plan, &check.plan.model.program);
    let accepts =
        |file| Tunable::new(file, plan.variant.as_deref(), &plan.overrides, "pause").is_ok();
    program.timing.is_some()
        && !program.clients.is_empty()
        && plan.accepted.is_empty()
        && plan.file.as_deref().is_some_and(accepts)
}
