//! The paragraphs of the text report that say why a configuration fails and what to change.

use fencepost_language::document::duration;
use fencepost_semantics::property::{Property, PropertyId};
use indexmap::IndexSet;

use super::explain::Cause;
use super::faults::Fault;
use super::inequality::{PAUSE_KEY, Reason};
use super::remedy::{Attempt, Remedies};
use super::tolerate::Tolerance;
use super::{Margin, Verdict, first_failure};
use crate::check::{CheckResult, PropertyResult};

pub(super) enum Line {
    Prose(String),
    Answer(String),
}

pub(super) fn paragraphs(margin: &Margin) -> Vec<Vec<Line>> {
    let mut all = vec![explanation(margin)];
    all.extend(margin.data.as_deref().map(data));
    all.extend(margin.tolerance.iter().map(|it| tolerance(margin, it)));
    all.retain(|it| !it.is_empty());
    all
}

fn explanation(margin: &Margin) -> Vec<Line> {
    let mut lines = Vec::from_iter(margin.cause.iter().map(|it| faults(margin, it)));
    lines.extend(margin.reason.iter().flat_map(|it| reason(margin, it)));
    if let Some(cause) = &margin.cause {
        lines.extend(
            cause
                .remedies
                .iter()
                .flat_map(|it| cures(margin, cause, it)),
        );
    }
    lines
}

fn data(margin: &Margin) -> Vec<Line> {
    let names = Vec::from_iter(margin.plan.by_name.iter().map(|it| it.name())).join(", ");
    if margin.cut_off().is_some() {
        return vec![Line::Prose(format!(
            "The data alone may have a larger margin. That search was cut short; to complete it, use --property for each of: {names}."
        ))];
    }
    let mut lines = vec![
        Line::Prose(format!("For the data alone ({names}):")),
        Line::Answer(margin.summary()),
    ];
    lines.extend(explanation(margin));
    lines
}

fn harm(property: PropertyId) -> String {
    match property.built_in() {
        Some(Property::LostUpdate) => "an update is lost".to_owned(),
        _ => format!("{property} fails"),
    }
}

/// "a, b and c".
fn enumeration(parts: &[String]) -> String {
    match parts {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => parts.concat(),
    }
}

fn faults(margin: &Margin, cause: &Cause) -> Line {
    let key = &margin.plan.tunable;
    let place = match key.key == PAUSE_KEY && cause.value == 0 {
        true => "Even without a pause".to_owned(),
        false => format!("At {}", key.describe(cause.value)),
    };
    let (harm, faults) = (
        harm(cause.property),
        Vec::from_iter(cause.faults.iter().map(Fault::describe)),
    );
    Line::Prose(match faults.is_empty() {
        true => format!("{place}, {harm}, and it takes no fault at all."),
        false => format!("{place}, {harm} through {}.", enumeration(&faults)),
    })
}

fn reason(margin: &Margin, reason: &Reason) -> Vec<Line> {
    let inequality = match reason {
        Reason::Timing(inequality) => inequality,
        Reason::Order(property) => {
            let harm = harm((*property).into());
            return vec![Line::Prose(format!(
                "No duration matters: {harm} by the order of events."
            ))];
        }
    };
    let simplified = inequality.simplified(&margin.plan);
    let mut values = format!("Here that is {}", simplified.in_values);
    for term in inequality.terms.iter().filter(|it| it.unit > 1) {
        let (key, unit) = (
            term.key.as_deref().unwrap_or_default(),
            duration::format(term.unit),
        );
        values += &format!(", with {key} rounded down to a multiple of {unit}");
    }
    if let Some((name, parts)) = &simplified.allowance {
        values += &format!(". The {name} covers {}", enumeration(parts));
    }
    vec![
        Line::Prose(format!(
            "Near these settings, {} when",
            harm(inequality.property.into())
        )),
        Line::Answer(simplified.in_names),
        Line::Prose(values + "."),
    ]
}

fn cures(margin: &Margin, cause: &Cause, remedies: &Remedies) -> Vec<Line> {
    let mut lines = Vec::from_iter(remedies.proved().map(describe).map(Line::Answer));
    if !lines.is_empty() {
        lines.insert(0, Line::Prose("To prevent that, set one of:".to_owned()));
        return lines;
    }
    let value = margin.plan.tunable.describe(cause.value).replace(' ', "");
    lines.push(Line::Prose(match remedies.is_incomplete {
        true => format!("A short search proved no remedy; --tolerate {value} searches further."),
        false => "No setting or pair of settings was found that prevents it.".to_owned(),
    }));
    let undecided = remedies
        .attempts
        .iter()
        .find(|it| Verdict::of(&it.check) == Verdict::Unknown && it.check.error.is_none());
    let candidate =
        undecided.map(|it| Line::Prose(format!("Neither refuted nor proved: {}.", change(it))));
    lines.extend(candidate.or_else(|| any_pause(margin)));
    lines
}

fn tolerance(margin: &Margin, tolerance: &Tolerance) -> Vec<Line> {
    let (key, remedies) = (&margin.plan.tunable, &tolerance.remedies);
    let target = match key.key == PAUSE_KEY {
        true => format!("a pause of {}", key.describe(tolerance.value)),
        false => format!("{} = {}", key.key, key.describe(tolerance.value)),
    };
    let unchanged = outcome(&tolerance.unchanged);
    let has_proof = remedies.proved().next().is_some();
    let mut lines = vec![Line::Prose(match Verdict::reported(&tolerance.unchanged) {
        Verdict::Safe => format!("The configuration already tolerates {target} ({unchanged})."),
        _ if has_proof => format!("To tolerate {target}, set one of:"),
        _ if !remedies.forbidden.is_empty() => format!(
            "No setting within the system's limits was found that tolerates {target} ({unchanged})."
        ),
        _ if remedies.attempts.is_empty() => format!(
            "No setting was tried for {target} ({unchanged}), because no inequality gives a value for a parameter."
        ),
        _ => format!(
            "No setting or pair of settings was found that tolerates {target} ({unchanged})."
        ),
    })];
    lines.extend(remedies.proved().map(describe).map(Line::Answer));
    if let Some(check) = tolerance
        .checks()
        .find(|it| Verdict::reported(it) == Verdict::Safe)
    {
        let names = Vec::from_iter(check.rows().map(PropertyResult::name)).join(", ");
        lines.push(Line::Prose(format!(
            "Proved within the model's bounds, for: {names}."
        )));
    }
    let forbidden = remedies.forbidden.iter();
    lines.extend(
        forbidden.map(|(setting, limit)| Line::Prose(format!("{setting} would break {limit}."))),
    );
    let singles = remedies.attempts.iter().filter(|it| it.settings.len() < 2);
    let singles = Vec::from_iter(singles.map(describe)).join(", ");
    if !has_proof && !singles.is_empty() {
        lines.push(Line::Prose(format!("Tried without success: {singles}.")));
    }
    if !has_proof && remedies.is_incomplete {
        lines.push(Line::Prose(
            "The search ended with settings left to try.".to_owned(),
        ));
    }
    lines.extend(any_pause(margin));
    lines
}

fn any_pause(margin: &Margin) -> Option<Line> {
    let (variant, property) = margin.plan.variant_for_any_pause()?;
    let summary = variant.summary.as_ref().map(|it| format!(": {it}"));
    Some(Line::Prose(format!(
        "For pauses of any length, see --variant {}, which expects a proof of {}{}.",
        variant.name,
        property.name(),
        summary.unwrap_or_default()
    )))
}

fn change(attempt: &Attempt) -> String {
    match &attempt.variant {
        Some(name) => format!("--variant {name}"),
        None => enumeration(&attempt.settings),
    }
}

fn describe(attempt: &Attempt) -> String {
    format!("{} ({})", change(attempt), outcome(&attempt.check))
}

fn outcome(check: &CheckResult) -> String {
    match (Verdict::reported(check), first_failure(check)) {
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
