//! The text report of `margin`.

use fencepost_language::document::wording::counted;
use fencepost_loader::broken_limits;
use fencepost_trace::escape::printable;
use indexmap::IndexSet;

use super::advice::{self, Line};
use super::tolerate::Tolerance;
use super::{Margin, Verdict, limit_warning};
use crate::check::CheckResult;
use crate::report::formats::text::models;
use crate::report::{Paint, ReportOptions, brief, ruled, warning, wrapped};

/// Renders the result, how far it can be trusted, and the check at the edge.
#[must_use]
pub fn text(margin: &Margin, options: &ReportOptions) -> String {
    let (plan, paint) = (
        &margin.plan,
        Paint {
            color: options.color,
        },
    );
    let variant = plan
        .variant
        .map(|name| format!(", variant {name}"))
        .unwrap_or_default();
    let title = format!(
        "Margin of {} in {}{variant}:",
        plan.tunable.key, plan.file.name
    );
    let mut text = format!(
        "{}\n{}\n\n",
        wrapped(&printable(&title), "", ""),
        paint.strong(&wrapped(&margin.summary(), "  ", "  "))
    );
    for lines in advice::paragraphs(margin) {
        for line in lines {
            text += &match line {
                Line::Prose(it) => wrapped(&printable(&it), "", "  "),
                Line::Answer(it) => paint.strong(&wrapped(&printable(&it), "  ", "    ")),
            };
            text.push('\n');
        }
        text.push('\n');
    }
    text.extend(
        notes(margin)
            .iter()
            .map(|note| wrapped(note, "", "  ") + "\n"),
    );
    let shown = match margin.unexplained_check() {
        Some(check) => Some(("as configured".to_owned(), std::slice::from_ref(check))),
        None => margin
            .shown()
            .map(|(value, checks)| (format!("at {}", plan.tunable.describe(value)), checks)),
    };
    // An older file gets the whole report, which explains why its properties are required.
    let violated = margin.shown_check().filter(|it| {
        Verdict::of(it) == Verdict::Violated && !it.plan.model.format.predates_require()
    });
    // The check that is shown prints its own warnings, or those about limits if it is violated.
    let in_full = margin.shown_check().filter(|_| violated.is_none());
    let rows = in_full.into_iter().flat_map(CheckResult::rows);
    let limits = margin
        .shown_check()
        .into_iter()
        .flat_map(|it| broken_limits(&it.plan.model));
    let repeated: Vec<_> = rows
        .filter_map(warning::of_row)
        .chain(limits.map(limit_warning))
        .collect();
    for message in margin.warnings().iter().filter(|it| !repeated.contains(it)) {
        let message = printable(&format!("warning: at some values, {message}"));
        text += &(paint.note(&wrapped(&message, "", "  ")) + "\n");
    }
    if let Some((place, checks)) = shown {
        let heading = ruled(&format!("The check {place}"));
        text += &format!("\n{heading}\n");
        if let Some(check) = violated {
            text.extend(has_proof(margin).then(|| brief::conditions(check)));
            text += &brief::violation(check, options);
        } else {
            text += &format!("\n{}", models(checks, options, false));
        }
    }
    text
}

/// Whether the report calls any value or setting safe.
fn has_proof(margin: &Margin) -> bool {
    let remedies = margin
        .cause
        .iter()
        .flat_map(|it| &it.remedies)
        .flat_map(|it| &it.attempts);
    let further = margin
        .tolerance
        .iter()
        .flat_map(Tolerance::checks)
        .chain(remedies.map(|it| &it.check));
    margin
        .all_checks()
        .chain(further)
        .any(|it| Verdict::of(it) == Verdict::Safe)
        || margin.data.as_deref().is_some_and(has_proof)
}

fn notes(margin: &Margin) -> Vec<String> {
    let key = &margin.plan.tunable;
    let list = |values: Vec<i64>| {
        values
            .into_iter()
            .map(|it| key.describe(it))
            .collect::<Vec<_>>()
            .join(", ")
    };
    let valid = margin
        .points
        .iter()
        .filter(|(_, it)| **it != Verdict::Invalid);
    let checked: Vec<i64> = valid.map(|(value, _)| *value).collect();
    let vacuous: Vec<i64> = checked
        .iter()
        .copied()
        .filter(|it| margin.is_vacuous(*it))
        .collect();
    let mut notes = vec![
        format!(
            "Checked {} at a resolution of {}, for: {}.",
            counted(checked.len(), "value"),
            key.describe(margin.range.resolution),
            margin.properties().join(", ")
        ),
        match margin.plan.is_monotone {
            true => "Monotone by construction: a larger bound only adds executions.".to_string(),
            false => format!(
                "Not known to be monotone: the result holds only at the checked values: {}.",
                list(checked)
            ),
        },
    ];
    if margin.as_configured.is_some() {
        let note =
            "The configuration as it stands is none of these values, and was checked separately.";
        notes.push(note.to_owned());
    }
    if margin
        .all_checks()
        .any(|it| !it.plan.model.rounded().is_empty())
    {
        notes.push("Some checked values are rounded; `check --set` shows how.".to_string());
    }
    let proofs = margin
        .all_checks()
        .chain(margin.data.iter().flat_map(|it| it.all_checks()))
        .filter(|it| Verdict::of(it) == Verdict::Safe);
    let searches = proofs.flat_map(|it| &it.searches);
    let bounds: IndexSet<_> = searches.flat_map(|it| it.found.all_bounds(&[])).collect();
    if !bounds.is_empty() {
        let bounds = printable(&Vec::from_iter(bounds).join(", "));
        notes.push(format!(
            "Some proofs hold only within a bound of the search: {bounds}."
        ));
    }
    if !vacuous.is_empty() {
        notes.push(format!("The proofs are vacuous at {}.", list(vacuous)));
    }
    if margin.values(Verdict::Invalid).next().is_some() {
        notes.push("The model rejects the invalid values; `check --set` shows why.".to_string());
    }
    if let Some(limit) = margin.cut_off() {
        notes.push(format!("STOPPED by {limit}: the result is incomplete."));
    } else if margin.points.values().all(|it| *it == Verdict::Safe)
        && margin.points.contains_key(&margin.range.to)
    {
        notes.push(format!(
            "The search ends at {}; --to extends it.",
            key.describe(margin.range.to)
        ));
    }
    notes
}
