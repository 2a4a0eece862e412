//! What a check says about its lock, whatever the model file expects: "LOST UPDATES with 1 pause".
//!
//! A `row` is the result of one property. A *harm* is a violation that damages the data, such as a lost update. A *defect* is a verdict
//! that would fail a check of this configuration alone, even if the model file expects that verdict. A proof is *vacuous* if the
//! situation that its property is about never occurs. A *goal* is a property that asks whether a situation can be reached, so a proof
//! that the situation is unreachable is bad news.

use fencepost_check::plan::faults;
use fencepost_check::{CheckResult, PropertyResult};
use fencepost_document::wording::joined;
use fencepost_language::program::Program;
use fencepost_output::colour::Tone;
use fencepost_search::Verdict;

use crate::closing::harm;
use crate::closing::verdict::names_by;
use crate::storage;

/// How bad the verdicts of a check are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Severity {
    Sound,
    Undecided,
    Defect,
    Harm,
}

impl Severity {
    pub(crate) fn of(check: &CheckResult) -> Severity {
        if harm::unwanted(check).next().is_some() {
            Severity::Harm
        } else if check.properties().any(PropertyResult::is_defect) {
            Severity::Defect
        } else if check
            .properties()
            .any(|row| is_unknown(row) || row.is_vacuous_gap())
            || check.properties().all(|it| it.vacuity().is_some())
        {
            Severity::Undecided
        } else {
            Severity::Sound
        }
    }
}

/// The colour of "passed" or "as expected", which is never green over a defect.
pub fn tone_of_result(check: &CheckResult) -> Tone {
    let tone = Tone::from(check.conclusion());
    if Severity::of(check) >= Severity::Defect {
        tone.max(Tone::Caution)
    } else {
        tone
    }
}

/// A row in a table of variants. Its texts are not escaped.
pub struct VariantOutcome<'a> {
    pub tone: Tone,
    /// "LOST UPDATES with 1 pause", "safe without faults", "violates stuck-lock with 1 crash".
    pub text: String,
    /// The other verdicts that are not proofs, as in "also violated: stale-overwrite". The text may be empty.
    pub others: String,
    /// The variant's own summary, if this check has confirmed the verdicts that it was written for.
    pub summary: Option<&'a str>,
}

impl VariantOutcome<'_> {
    pub fn of(check: &CheckResult) -> VariantOutcome<'_> {
        let severity = Severity::of(check);
        let worst = worst_row(check);
        let text = match (harm::unwanted(check).next(), worst) {
            (Some((_, harm)), Some(row)) => harm.to_uppercase() + &trigger(row),
            (_, Some(row)) if row.info().is_goal() => format!("{} is {}", row.id, row.word()),
            (_, Some(row)) => format!("violates {}{}", row.id, trigger(row)),
            _ if check.model_error().is_some() => "model error".to_owned(),
            _ if check.properties().any(is_unknown) => "undecided".to_owned(),
            _ if check.properties().any(PropertyResult::is_vacuous_gap) => "no evidence".to_owned(),
            _ if severity == Severity::Undecided => "nothing was checked".to_owned(),
            _ => sound(check) + &survived(check),
        };
        let text = storage::table::reason(check).unwrap_or(text);
        let mut others = other_verdicts(check, worst);
        if severity != Severity::Sound && check.data_claim().rules_out_every_harm() {
            others.push(format!("the data is safe{}", survived(check)));
        }
        VariantOutcome {
            tone: match severity {
                Severity::Sound => Tone::Good,
                Severity::Undecided => Tone::Caution,
                Severity::Defect | Severity::Harm => Tone::Bad,
            },
            text,
            others: others.join("; "),
            summary: confirmed_summary(check),
        }
    }
}

/// [`VariantOutcome::summary`], without the replay that the other fields need.
pub(crate) fn confirmed_summary(check: &CheckResult) -> Option<&str> {
    let plan = &check.plan;
    let is_confirmed = plan.checks_expectations()
        && plan.overrides.is_empty()
        && !plan.asked_by_name
        && check.conclusion() == fencepost_check::Conclusion::Holds;
    plan.variant_summary.as_deref().filter(|_| is_confirmed)
}

/// Returns what a one-line result must add to [`VariantOutcome::text`]. The remarks name every verdict that is neither a proof nor a
/// further violation. If the model has pauses, they also say which harms cannot happen in spite of the defect.
pub(crate) fn remarks(check: &CheckResult) -> Vec<String> {
    let Some(worst) = worst_row(check) else {
        return other_verdicts(check, None);
    };
    let mut all = names_by(check, |row| {
        lack_of_proof(row).filter(|_| row.id != worst.id)
    });
    if check.plan.lacks_pauses() {
        return all;
    }
    let bounds = if check.bounds().is_empty() {
        ""
    } else {
        " within bounds"
    };
    if check.data_claim().rules_out_every_harm() {
        all.push(format!("data safe{bounds}"));
    } else if harm::loses_no_update(check) {
        all.push(format!("no lost update{bounds}"));
    } else if harm::has_no_stale_write(check) {
        all.push(format!("no write is stale{bounds}"));
    }
    all
}

fn is_unknown(row: &PropertyResult) -> bool {
    matches!(row.verdict, Verdict::Unknown(_))
}

/// The worst harm, or else the first defect.
pub(crate) fn worst_row(check: &CheckResult) -> Option<&PropertyResult> {
    let harm = harm::unwanted(check).next();
    let harm = harm.map(|(id, _)| &check.properties[&id]);
    harm.or_else(|| check.properties_by_weight().find(|it| it.is_defect()))
}

/// Words the outcome of a check without a defect. The plain word "safe" is used only for data, and only if every harm is ruled out.
fn sound(check: &CheckResult) -> String {
    if check.data_claim().rules_out_every_harm() {
        return "safe".to_owned();
    }
    if harm::found(check).next().is_some() {
        return "safe from lost updates".to_owned();
    }
    let mut rows = check.properties();
    let text = if rows.any(|it| matches!(it.verdict, Verdict::Violated(_))) {
        "no required property fails"
    } else {
        "no violation"
    };
    if check.plan.asked_by_name {
        let names = Vec::from_iter(check.properties().map(PropertyResult::name));
        format!("{text} (checked only {})", names.join(", "))
    } else if harm::ruled_out(check).is_empty() {
        text.to_owned()
    } else {
        format!("{text} (data partly checked)")
    }
}

/// " with pauses, within bounds": what the proofs cover.
fn survived(check: &CheckResult) -> String {
    let program = &check.plan.model.program;
    let faults = with(faults::on(program), program);
    if check.bounds().is_empty() {
        faults
    } else {
        faults + ", within bounds"
    }
}

/// " with 1 pause": the faults of the counterexample.
pub(crate) fn trigger(row: &PropertyResult) -> String {
    let (Some(trace), program) = (row.trace(), &row.model().program) else {
        return String::new();
    };
    let counted = Some(trace.faults()).filter(|it| it.total() > 0);
    let mut all = Vec::from_iter(counted.map(|it| it.to_string()));
    all.extend(faults::uncounted(program, &trace));
    if all.is_empty() {
        let services = program.services.keys();
        let mut delays = services.filter_map(|it| program.network.delay(it));
        if delays.any(|it| it.endless || it.least < it.most) {
            all.push("only message delays".to_owned());
        }
    }
    with(all, program)
}

fn with(faults: Vec<String>, program: &Program) -> String {
    match faults.is_empty() {
        false => format!(" with {}", joined(faults, "and")),
        true if faults::are_relevant(program) => " without faults".to_owned(),
        true => String::new(),
    }
}

fn other_verdicts(check: &CheckResult, worst: Option<&PropertyResult>) -> Vec<String> {
    names_by(check, |row| match row.verdict {
        _ if worst.is_some_and(|it| it.id == row.id) => None,
        Verdict::Violated(_) if worst.is_some() => Some("also violated"),
        Verdict::Violated(_) => Some("tolerated"),
        _ => lack_of_proof(row),
    })
}

/// Returns "unknown", "unreachable" or "vacuous" if one of these words describes the verdict.
fn lack_of_proof(row: &PropertyResult) -> Option<&'static str> {
    if is_unknown(row) || row.verdict.is_proof() && row.info().is_goal() {
        return Some(row.word());
    }
    row.vacuity().map(|_| "vacuous")
}
