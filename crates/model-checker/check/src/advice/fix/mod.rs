//! Searches for settings that fix a violation. Variants only supply candidates: each is checked in the user's own
//! configuration.
//!
//! `candidates` and `switches` say what to try, `assessor` checks it,
//! `effect` compares the verdicts, and `selection` chooses. If nothing helps, `margin` names a duration to vary.
//! The catalogue's pages run no search, and use `expected` alone.
//!
//! A *variant* is a named set of settings in a model file, with the verdicts that it expects. A *harm* is a violation that damages
//! data or repeats an effect. A *note* is a finding that does not fail a check. *Progress* means that the clients' work still
//! finishes. A *goal* is the list of violations that a fix should prevent, and a *meter* counts the work of searches.

mod assessor;
mod candidates;
mod effect;
mod expected;
mod margin;
mod pause;
mod selection;
mod switches;

use fencepost_loader::Override;
use fencepost_search::Verdict;
use fencepost_search::meter::Meter;
use fencepost_semantics::property::{Property, PropertyId};

use crate::advice::results::FixAdvice;
use crate::derived::limits;

use crate::decide::decided::Decided;
use crate::run::session::Session;
use crate::verdict::searched::{PropertyResult, is_harm};
use crate::verdict::status::{Conclusion, Status};
use assessor::Assessor;
use candidates::{Configuration, VariantSettings};
use selection::Selection;

pub(crate) use candidates::DESCRIPTIONS;
pub use candidates::promising_variants;
pub use expected::{Fix, Verdicts};

/// The fix of one configuration.
pub fn of_model(check: &Decided, session: &mut Session) -> FixAdvice {
    of_configuration(check, &[], &check.plan.meter, session)
}

/// The fix of each variant of one model, from a short search. The list is empty unless all variants are as expected.
pub fn of_variants(variants: &[&Decided], session: &mut Session) -> Vec<FixAdvice> {
    if variants
        .iter()
        .any(|variant| variant.conclusion() != Conclusion::Holds)
    {
        return Vec::new();
    }
    for variant in variants {
        session.remember(variant);
    }
    let known = VariantSettings::new();
    let mut assessor = Assessor::new(session, limits::OF_VARIANT_FIXES);
    let of_variant = |(violated, variant): (_, &&Decided)| {
        assessor.meter = variant.plan.meter.clone();
        advice(variant, violated, &[], &known, &mut assessor)
    };
    expected(variants)
        .into_iter()
        .zip(variants)
        .map(of_variant)
        .collect()
}

/// Searches for the fix of one configuration. In a check with `--storage` whose lock is broken without any fault, `repair` has the
/// options that fix the lock.
pub(crate) fn of_configuration(
    check: &Decided,
    repair: &[Override],
    meter: &Meter,
    session: &mut Session,
) -> FixAdvice {
    let (violated, mut limit) = (reported(check), limits::of_fix(check));
    // If the lock needs a repair, the search for progress decides whether the fix includes that repair.
    if violated.iter().any(|id| is_harm(*id)) && repair.is_empty() {
        limit.for_progress = limits::of_progress_with_rule(&check.plan);
    }
    let mut assessor = Assessor::new(session, limit);
    assessor.meter = meter.clone();
    advice(
        check,
        violated,
        repair,
        &VariantSettings::new(),
        &mut assessor,
    )
}

fn violations(check: &Decided, is_meant: impl Fn(&PropertyResult) -> bool) -> Vec<PropertyId> {
    let violated = check
        .properties()
        .filter(|it| matches!(it.verdict, Verdict::Violated(_)) && is_meant(it));
    violated.map(|it| it.id).collect()
}

/// Returns the violations that fail the check. If the check does not fail, returns the violations that it tolerates.
fn reported(check: &Decided) -> Vec<PropertyId> {
    let status = match check.conclusion() {
        Conclusion::Fails => Status::Violated,
        _ => Status::Finding,
    };
    violations(check, |row| row.status == status)
}

/// Returns the violations to fix in each variant. These are its harms, or, if no variant has a harm, its other violations except
/// notes.
fn expected(variants: &[&Decided]) -> Vec<Vec<PropertyId>> {
    let has_harm = |check: &&Decided| !violations(check, |it| is_harm(it.id)).is_empty();
    let has_harm = variants.iter().any(has_harm);
    let is_meant = |row: &PropertyResult| {
        if has_harm {
            is_harm(row.id)
        } else {
            row.status == Status::Good && !row.plan.model.is_note(row.id) && !row.is_accepted()
        }
    };
    variants.iter().map(|it| violations(it, is_meant)).collect()
}

fn advice(
    check: &Decided,
    violated: Vec<PropertyId>,
    repair: &[Override],
    known: &VariantSettings,
    assessor: &mut Assessor,
) -> FixAdvice {
    let Some(file) = check.plan.file.as_deref().filter(|_| !violated.is_empty()) else {
        return FixAdvice::default();
    };
    let mut selection = Selection::default();
    for goal in [violated.clone()]
        .into_iter()
        .chain(without_stale_writes(&violated))
    {
        if selection.is_open()
            && let Some(own) = Configuration::of(check, file, &goal, known)
        {
            selection.search(&own, repair, assessor);
        }
    }
    match selection.best {
        Some(fix) => FixAdvice {
            checked: Some(fix),
            violated,
            ..FixAdvice::default()
        },
        None => FixAdvice {
            checked: None,
            unchecked: selection.unchecked,
            margin_key: margin::key(check, violated[0]),
            violated,
        },
    }
}

/// The second-best goal. A conditional write cannot keep the holders in order, but it loses no update.
fn without_stale_writes(violated: &[PropertyId]) -> Option<Vec<PropertyId>> {
    let [stale, lost] = [Property::StaleOverwrite, Property::LostUpdate].map(PropertyId::from);
    let rest = violated.iter().copied().filter(|it| *it != stale);
    (violated.contains(&stale) && violated.contains(&lost)).then(|| rest.collect())
}
