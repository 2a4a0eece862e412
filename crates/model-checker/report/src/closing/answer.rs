//! Builds the opening of the report on a model's variants, which says what breaks the lock and what repairs it. A *variant* is a
//! named set of settings in a model file. A *trigger* is the set of faults that leads to a violation, such as "with 1 pause".
//!
//! All of it follows from the verdicts of this run. A variant's `kind` only decides which variant is named first.

use fencepost_check::{CheckResult, Conclusion};
use fencepost_document::wording::{for_a_shell, joined};
use fencepost_loader::VariantKind;
use fencepost_output::colour::Tone;
use indexmap::IndexMap;

use crate::closing::outcome::{Severity, VariantOutcome, trigger, worst_row};
use crate::hints::fix;
use crate::tables::variant_table::name;

/// The opening of the report on a model's variants. Its texts are not escaped.
pub struct Answer {
    pub tone: Tone,
    /// The first line, such as "LOST UPDATES with 1 pause (variant as-documented)".
    pub headline: String,
    /// A sentence about the other faults that break the lock.
    pub(crate) other_triggers: Option<String>,
    /// Sentences about the fix.
    pub(crate) repair: Vec<String>,
    /// The worst variant of the headline.
    pub(crate) variant: Option<String>,
}

impl Answer {
    /// Builds the opening. `variants` must belong to one model, and must not be empty. If the variants with the worst result
    /// include the system as it ships, the headline names that variant. Otherwise it names the first variant, and then a worse
    /// variant if there is one.
    pub fn of(variants: &[&CheckResult]) -> Answer {
        Answer::new(variants, true)
    }

    /// Builds the opening, and leaves out the fix unless `with_fix` is set. With several models, only an HTML report asks for
    /// fixes, and asking for that report must not change any other report.
    pub(crate) fn new(variants: &[&CheckResult], with_fix: bool) -> Answer {
        let mut variants = variants.to_vec();
        variants.sort_by_key(|it| it.plan.variant_kind().unwrap_or(VariantKind::Configurable));
        let severities = variants.iter().map(|it| Severity::of(it));
        let severity = severities.fold(Severity::Sound, Ord::max);
        let first = variants[0];
        variants.retain(|it| Severity::of(it) == severity);
        let worst = variants[0];
        let clause = |it| {
            format!(
                "{} (variant {})",
                VariantOutcome::of(it).text,
                qualified_name(it)
            )
        };
        let is_shipped = worst.plan.variant_kind() == Some(VariantKind::AsShipped);
        Answer {
            tone: VariantOutcome::of(worst).tone,
            headline: if is_shipped || Severity::of(first) == severity {
                clause(worst)
            } else {
                format!("{}; {}", clause(first), clause(worst))
            },
            variant: worst.plan.variant.clone(),
            other_triggers: other_triggers(&variants),
            repair: if with_fix {
                repair(&variants)
            } else {
                Vec::new()
            },
        }
    }

    /// The sentences after the headline.
    pub fn details(&self) -> impl Iterator<Item = &String> {
        self.other_triggers.iter().chain(&self.repair)
    }
}

/// Whether the text report on the variants of one model has a checked fix in its answer.
pub(crate) fn begins_with_fix(variants: &[&CheckResult]) -> bool {
    let worst = variants.iter().map(|variant| Severity::of(variant)).max();
    let has_fix = |variant: &&CheckResult| {
        Some(Severity::of(variant)) == worst && variant.advice.fix.checked.is_some()
    };
    let is_expected = |variant: &&CheckResult| variant.conclusion() == Conclusion::Holds;
    variants.iter().all(is_expected) && variants.iter().any(has_fix)
}

/// The name of a variant, followed by its kind if no current release of the real system can run the variant.
fn qualified_name(variant: &CheckResult) -> String {
    match variant.plan.variant_kind().filter(|it| !it.is_available()) {
        Some(kind) => format!("{}, {}", name(variant), kind.word()),
        None => name(variant),
    }
}

/// "Other variants break with 1 clock jump (clock-jump).", with one variant for each further set of faults.
fn other_triggers(broken: &[&CheckResult]) -> Option<String> {
    let mut triggers = IndexMap::new();
    for variant in broken {
        triggers
            .entry(trigger(worst_row(variant)?))
            .or_insert(variant);
    }
    let others = triggers.iter().skip(1).filter(|it| !it.0.is_empty());
    let others = Vec::from_iter(
        others.map(|(faults, it)| format!("{} ({})", faults.trim_start(), qualified_name(it))),
    );
    (!others.is_empty()).then(|| format!("Other variants break {}.", joined(others, "and")))
}

/// Describes the fix of the first variant. If the first variant does not have a fix, describes the fix of the next variant that has
/// one.
fn repair(broken: &[&CheckResult]) -> Vec<String> {
    let first = broken[0];
    let missing = fix::is_missing(first).then(|| {
        let name = name(first);
        format!(
            "A short search found no fix for {name}; use `--variant {}` to search further.",
            for_a_shell(&name)
        )
    });
    let fixed = broken
        .iter()
        .find_map(|it| Some(format!("Fix for {}: {}", name(it), fix::in_brief(it)?)));
    missing.into_iter().chain(fixed).collect()
}
