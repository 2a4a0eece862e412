//! The sentences of the text report of `margin` that say why a configuration fails and what to change.
//!
//! A *margin* is the range of values of one setting, the *key*, in which a model is safe. A *remedy* is a change of other settings that
//! removes a violation, and an *attempt* is one checked candidate for a remedy. The *tolerance* is the result of `--tolerate`, which
//! asks how to make one given value of the key safe. The margin of the *data* counts only the properties about stored data, such as
//! `lost-update`. The *closing block* is the summary at the end of the report.

use fencepost_check::{CheckResult, PropertyResult};
use fencepost_document::duration;
use fencepost_document::wording::{joined, listed};
use fencepost_semantics::property::{Property, PropertyId};
use indexmap::IndexSet;

use super::explain::Cause;
use super::faults::Fault;
use super::inequality::{PAUSE_KEY, Reason};
use super::remedy::{Attempt, Remedies};
use super::tolerate::Tolerance;
use super::verdict::{Probe, Verdict, is_optional_violation};
use super::{Margin, first_failure};

#[derive(Default)]
pub(super) struct Advice {
    /// The sentences that follow the margin itself in the result of the closing block.
    pub(super) answers: Vec<String>,
    pub(super) cause: Vec<String>,
    /// The remedies to recommend. Only remedies that are proved safe are listed here.
    pub(super) fix: Vec<String>,
    /// All other sentences, which are printed above the closing block.
    pub(super) remarks: Vec<String>,
}

impl Advice {
    pub(super) fn of(margin: &Margin) -> Advice {
        let mut advice = Advice::default();
        advice
            .cause
            .extend(margin.cause.iter().map(|it| faults(margin, it)));
        advice
            .cause
            .extend(margin.reason.iter().flat_map(|it| reason(margin, it)));
        if let Some(cause) = &margin.cause
            && let Some(remedies) = &cause.remedies
        {
            advice.add_fixes(margin, remedies, "To prevent that");
            if advice.fix.is_empty() {
                advice.remarks = no_remedy(margin, cause, remedies);
            }
        }
        if let Some(data) = &margin.data {
            advice.add_data(data);
        }
        if let Some(tolerance) = &margin.tolerance {
            advice.add_tolerance(margin, tolerance);
        }
        advice
    }

    fn add_data(&mut self, data: &Margin) {
        let names = Vec::from_iter(data.plan.by_name.iter().map(|it| it.name()));
        if data.cut_off().is_some() {
            self.remarks.push(format!(
                "The margin may be larger if only the data has to be safe. A limit stopped that \
                 search; to complete it, use --property {}.",
                names.join(",")
            ));
            return;
        }
        self.answers.push(format!(
            "For the data alone ({}): {}.",
            names.join(", "),
            data.summary()
        ));
        let own = Advice::of(data);
        let lines = [own.cause, own.fix, own.remarks].concat();
        self.remarks.extend(
            (!lines.is_empty()).then(|| format!("For the data alone:\n{}", lines.join("\n"))),
        );
    }

    fn add_fixes(&mut self, margin: &Margin, remedies: &Remedies, purpose: &str) {
        let (settings, others): (Vec<_>, Vec<_>) = remedies
            .proved()
            .partition(|it| margin.plan.not_configurable(it).is_empty());
        if !settings.is_empty() {
            let choices = Vec::from_iter(settings.iter().copied().map(describe)).join(", ");
            let verb = if settings.len() == 1 {
                "use"
            } else {
                "use one of:"
            };
            self.fix.push(format!("{purpose}, {verb} {choices}."));
        }
        for attempt in others {
            let keys = listed(margin.plan.not_configurable(attempt), "or");
            self.fix.push(format!(
                "{} needs a change to the code, because the real system does not have the setting \
                 {keys}.",
                describe(attempt)
            ));
        }
    }

    fn add_tolerance(&mut self, margin: &Margin, tolerance: &Tolerance) {
        let (key, remedies) = (&margin.plan.tunable, &tolerance.remedies);
        let target = if key.key == PAUSE_KEY {
            format!("a pause of {}", key.describe(tolerance.value))
        } else {
            format!("{} = {}", key.key, key.describe(tolerance.value))
        };
        let unchanged = outcome(&tolerance.unchanged);
        self.answers.push(match Verdict::of(&tolerance.unchanged) {
            Verdict::Safe => format!("The configuration already tolerates {target} ({unchanged})."),
            _ if remedies.proved().next().is_some() => format!("Tolerating {target} needs a change."),
            _ if !remedies.forbidden.is_empty() => format!(
                "No setting within the system's limits was found that tolerates {target} ({unchanged})."
            ),
            _ if remedies.attempts.is_empty() => format!(
                "No setting was tried for {target} ({unchanged}), because there is no inequality \
                 from which to compute a parameter's value."
            ),
            _ => format!(
                "No setting or pair of settings was found that tolerates {target} ({unchanged})."
            ),
        });
        self.add_fixes(margin, remedies, &format!("To tolerate {target}"));
        self.remarks.extend(tolerance_remarks(margin, tolerance));
    }
}

pub(super) fn harm(property: PropertyId) -> String {
    match property.built_in() {
        Some(Property::LostUpdate) => "an update is lost".to_owned(),
        _ => format!("{property} fails"),
    }
}

fn faults(margin: &Margin, cause: &Cause) -> String {
    let key = &margin.plan.tunable;
    let place = if key.key == PAUSE_KEY && cause.value == 0 {
        "Even without a pause".to_owned()
    } else {
        format!("At {}", key.describe(cause.value))
    };
    let (harm, faults) = (
        harm(cause.property),
        Vec::from_iter(cause.faults.iter().map(Fault::describe)),
    );
    if faults.is_empty() {
        format!("{place}, {harm} even without any fault.")
    } else {
        format!("{place}, {harm} through {}.", joined(faults, "and"))
    }
}

fn reason(margin: &Margin, reason: &Reason) -> Vec<String> {
    let inequality = match reason {
        Reason::Timing(inequality) => inequality,
        Reason::Order(property) => {
            let harm = harm((*property).into());
            return vec![format!(
                "The durations do not matter: {harm} because of the order of events alone."
            )];
        }
    };
    let simplified = inequality.simplified(&margin.plan);
    let mut values = format!("With the current values, that is {}", simplified.in_values);
    for term in inequality.terms.iter().filter(|it| it.unit > 1) {
        let (key, unit) = (
            term.key.as_deref().unwrap_or_default(),
            duration::format(term.unit),
        );
        values += &format!(", with {key} rounded down to a multiple of {unit}");
    }
    if let Some((name, parts)) = simplified.allowance {
        values += &format!(". The {name} covers {}", joined(parts, "and"));
    }
    vec![
        format!(
            "Near these settings, {} when",
            harm(inequality.property.into())
        ),
        simplified.in_names,
        values + ".",
    ]
}

fn no_remedy(margin: &Margin, cause: &Cause, remedies: &Remedies) -> Vec<String> {
    let mut lines = Vec::new();
    let value = margin.plan.tunable.describe(cause.value).replace(' ', "");
    lines.push(if remedies.is_incomplete {
        format!("A short search did not find a fix; use --tolerate {value} to search further.")
    } else {
        "No setting or pair of settings was found that prevents it.".to_owned()
    });
    let undecided = remedies
        .attempts
        .iter()
        .find(|it| Probe::of(&it.check) == Probe::Unknown && it.check.model_error().is_none());
    let candidate = undecided.map(|it| {
        format!(
            "This change may help, but its check did not reach a verdict: {}.",
            change(it)
        )
    });
    lines.extend(candidate.or_else(|| any_pause(margin)));
    lines
}

fn tolerance_remarks(margin: &Margin, tolerance: &Tolerance) -> Vec<String> {
    let remedies = &tolerance.remedies;
    let has_proof = remedies.proved().next().is_some();
    let mut lines = Vec::new();
    if let Some(check) = tolerance
        .checks()
        .find(|it| Verdict::of(it) == Verdict::Safe)
    {
        let counted = check.properties().filter(|row| !is_optional_violation(row));
        let names = Vec::from_iter(counted.map(PropertyResult::name));
        if names != margin.properties() {
            lines.push(format!("--tolerate has checked: {}.", names.join(", ")));
        }
    }
    let forbidden = remedies.forbidden.iter();
    lines.extend(forbidden.map(|(setting, limit)| format!("{setting} would break {limit}.")));
    let singles = remedies.attempts.iter().filter(|it| it.settings.len() < 2);
    let singles = Vec::from_iter(singles.map(describe)).join(", ");
    if !has_proof && !singles.is_empty() {
        lines.push(format!("Tried without success: {singles}."));
    }
    if !has_proof && remedies.is_incomplete {
        lines.push("The search ended before it had tried all settings.".to_owned());
    }
    lines.extend(any_pause(margin));
    lines
}

/// Points to a variant of the model that is expected to be safe with pauses of any length, if there is such a variant.
fn any_pause(margin: &Margin) -> Option<String> {
    let (variant, property) = margin.plan.variant_for_any_pause()?;
    let summary = variant.summary.as_ref().map(|it| format!(": {it}"));
    Some(format!(
        "For pauses of any length, see --variant {}, which is expected to rule out {}{}.",
        variant.name,
        property.name(),
        summary.unwrap_or_default()
    ))
}

fn change(attempt: &Attempt) -> String {
    match &attempt.variant {
        Some(name) => format!("--variant {name}"),
        None => joined(attempt.settings.clone(), "and"),
    }
}

fn describe(attempt: &Attempt) -> String {
    format!("{} ({})", change(attempt), outcome(&attempt.check))
}

fn outcome(check: &CheckResult) -> String {
    match (Verdict::of(check), first_failure(check)) {
        _ if check.model_error().is_some() => "a model error; `check --set` shows it".to_owned(),
        (_, Some(row)) => format!("{} fails", row.name()),
        (Verdict::Safe, _) => {
            let bounds = check
                .searches
                .iter()
                .flat_map(|it| it.found.all_bounds(&[]));
            let bounds: IndexSet<_> = bounds.collect();
            bounds.iter().fold("proved safe".to_owned(), |text, it| {
                format!("{text}; bound: {it}")
            })
        }
        (verdict, _) => verdict.word().to_owned(),
    }
}
