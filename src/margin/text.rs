//! The text report of `margin`.

use fencepost_language::document::duration;
use fencepost_language::document::wording::counted;
use fencepost_semantics::property::Property;
use fencepost_trace::escape::printable;
use indexmap::IndexSet;

use super::inequality::{PAUSE_KEY, Reason};
use super::remedy::{Attempt, Remedies};
use super::{Margin, Verdict};
use crate::check::{CheckResult, PropertyResult};
use crate::report::formats::text::models;
use crate::report::{Paint, ReportOptions, ruled, warning, wrapped};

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
    let remedies = margin.remedies.iter().map(|it| remedies(margin, it));
    for lines in margin.reason.iter().map(reason).chain(remedies) {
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
    // The check that is shown prints its own warnings.
    let rows = shown.iter().flat_map(|it| it.1).flat_map(CheckResult::rows);
    let repeated: Vec<_> = rows.filter_map(warning::of_row).collect();
    for message in margin.warnings().iter().filter(|it| !repeated.contains(it)) {
        let message = printable(&format!("warning: at some values, {message}"));
        text += &(paint.note(&wrapped(&message, "", "  ")) + "\n");
    }
    if let Some((place, checks)) = shown {
        let heading = ruled(&format!("The check {place}"));
        text += &format!("\n{heading}\n\n{}", models(checks, options, false));
    }
    text
}

enum Line {
    Prose(String),
    Answer(String),
}

fn reason(reason: &Reason) -> Vec<Line> {
    let harm = |property: Property| match property {
        Property::LostUpdate => "an update is lost".to_owned(),
        _ => format!("{} is violated", property.name()),
    };
    let inequality = match reason {
        Reason::Timing(inequality) => inequality,
        Reason::Order(property) => {
            let harm = harm(*property);
            let text = format!(
                "No duration matters: in the schedule below, {harm} by the order of events."
            );
            return vec![Line::Prose(text)];
        }
    };
    let mut values = format!("Here that is {}", inequality.in_values());
    for term in inequality.terms.iter().filter(|it| it.unit > 1) {
        let (key, unit) = (
            term.key.as_deref().unwrap_or_default(),
            duration::format(term.unit),
        );
        values += &format!(", with {key} rounded down to a multiple of {unit}");
    }
    vec![
        Line::Prose(format!(
            "In the schedule below, {} when",
            harm(inequality.property)
        )),
        Line::Answer(inequality.to_string()),
        Line::Prose(values + ". Other schedules can fail where this is false."),
    ]
}

fn remedies(margin: &Margin, remedies: &Remedies) -> Vec<Line> {
    let key = &margin.plan.tunable;
    let target = match key.key == PAUSE_KEY {
        true => format!("a pause of {}", key.describe(remedies.value)),
        false => format!("{} = {}", key.key, key.describe(remedies.value)),
    };
    let (proved, others): (Vec<_>, Vec<_>) =
        remedies.attempts.iter().partition(|it| it.is_proved());
    let unchanged = outcome(&remedies.unchanged);
    let mut lines = vec![Line::Prose(match Verdict::reported(&remedies.unchanged) {
        Verdict::Safe => format!("The configuration already tolerates {target} ({unchanged})."),
        _ if remedies.attempts.is_empty() => format!(
            "No setting was tried for {target} ({unchanged}), because no inequality gives a value for a parameter."
        ),
        _ if proved.is_empty() => {
            format!("No single setting was found that tolerates {target} ({unchanged}).")
        }
        _ => format!("To tolerate {target}, set one of:"),
    })];
    let describe = |it: &&Attempt| format!("{} ({})", it.setting(), outcome(&it.check));
    lines.extend(proved.iter().map(describe).map(Line::Answer));
    if let Some(check) = remedies
        .checks()
        .find(|it| Verdict::reported(it) == Verdict::Safe)
    {
        let names = Vec::from_iter(check.rows().map(PropertyResult::name)).join(", ");
        lines.push(Line::Prose(format!(
            "Proved within the model's bounds, for: {names}."
        )));
    }
    if !others.is_empty() {
        let others = Vec::from_iter(others.iter().map(describe)).join(", ");
        lines.push(Line::Prose(format!("Tried without success: {others}.")));
    }
    if let Some((variant, property)) = margin.variant_for_any_pause() {
        let summary = variant.summary.as_ref().map(|it| format!(": {it}"));
        lines.push(Line::Prose(format!(
            "For pauses of any length, see --variant {}, which expects a proof of {}{}.",
            variant.name,
            property.name(),
            summary.unwrap_or_default()
        )));
    }
    lines
}

fn outcome(check: &CheckResult) -> String {
    let failure = check.rows_by_weight().find(|it| it.status.is_failure());
    match (Verdict::reported(check), failure) {
        _ if check.error.is_some() => "a model error; `check --set` shows it".to_owned(),
        (_, Some(row)) => format!("{} fails", row.name()),
        (Verdict::Safe, _) => {
            let bounds = check
                .searches
                .iter()
                .flat_map(|it| it.found.all_bounds(&[]));
            let bounds: IndexSet<_> = bounds.collect();
            bounds.iter().fold("proved".to_owned(), |text, it| {
                format!("{text}; bound: {it}")
            })
        }
        (verdict, _) => verdict.word().to_owned(),
    }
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
