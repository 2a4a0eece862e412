//! Searches for settings that fix a violation. Variants only supply candidates: each is checked in the user's own
//! configuration.
//!
//! `candidates` and `switches` say what to try, `trials` checks it within a count of states,
//! `effect` compares the verdicts, and `selection` chooses.
//! `margin` adds durations as candidates. The catalogue's pages run no search, and use `expected` alone.

mod assessor;
mod candidates;
mod effect;
mod expected;
mod pause;
mod selection;
mod switches;
mod trials;

use fencepost_loader::{Model, Tunable, storage_of};
use fencepost_search::Verdict;
use fencepost_semantics::property::{Property, PropertyId};

use crate::advice::Advice;
use crate::options::WantedFixes;
use crate::plan::CheckPlanExt;
use crate::result::{CheckResult, CheckResultExt, PropertyResult};
use crate::session::Session;
use crate::status::{Conclusion, Status, Waiver};
use assessor::{Assessor, weight};
use candidates::{Configuration, VariantSettings};
use selection::Selection;

pub(crate) use candidates::DESCRIPTIONS;
pub use candidates::promising_variants;
pub use expected::{Fix, Verdicts};
pub use trials::{Effort, Searcher, Trials};

/// The searches for a fix get a multiple of the states of the check itself, within these limits. The variants of a model
/// share the lower one.
const MIN_STATES: usize = 100_000;
const MAX_STATES: usize = 1_200_000;
/// A check of named properties stops at their counterexamples, so its size says little about that of a proof.
const MIN_STATES_AFTER_NAMED: usize = 500_000;
/// After a larger check, the maximum would take long, and would rarely be enough for a proof of all properties.
const MAX_ZONES_OF_CHECK: usize = 25_000;
/// With `--storage`, most rules are proved without the lock, and only progress is left.
const STATES_WITH_STORAGE: usize = 200_000;
/// For each search with faster steps. It follows only one that has finished within the limits above.
const MAX_STATES_WITH_FAST_STEPS: usize = 6_000_000;

/// Gives the checks of one model their [`Advice`].
pub fn advise(
    checks: &mut [CheckResult],
    wanted: WantedFixes,
    is_only_model: bool,
    session: &mut Session,
) {
    let of_variants = match wanted {
        WantedFixes::None => return,
        WantedFixes::OfConfiguration => false,
        WantedFixes::OfOneModel => is_only_model,
        WantedFixes::All => true,
    };
    let (violations, states) = match &*checks {
        [check] if !check.plan.checks_expectations() => {
            (vec![reported(check)], allowed_states(check))
        }
        all if of_variants && all.iter().all(is_as_expected) => (expected(all), MIN_STATES),
        _ => return,
    };
    let effort = Effort {
        checks: usize::MAX,
        // A fix takes nothing that a later verdict may need.
        states: if session.budget.is_reserved() {
            0
        } else {
            states
        },
    };
    let mut search = |plan, states: usize| {
        session.check_repeatably(
            plan,
            &|_, spent| states.saturating_sub(spent),
            Some(MAX_STATES_WITH_FAST_STEPS),
        )
    };
    let mut assessor = Assessor::new(checks, Trials::new(&mut search, effort));
    let (all, known) = (checks.iter().zip(violations), VariantSettings::new());
    let all =
        Vec::from_iter(all.map(|(check, violated)| advice(check, violated, &known, &mut assessor)));
    for (check, advice) in checks.iter_mut().zip(all) {
        check.advice = advice;
    }
}

/// A fence adds tokens to the state, so a fixed model is often several times as large.
fn allowed_states(check: &CheckResult) -> usize {
    if storage_of(&check.plan.model).is_some() {
        return STATES_WITH_STORAGE;
    }
    let states = check.statistics().states;
    let factor = match check.plan.model.program.timing {
        Some(_) if states > MAX_ZONES_OF_CHECK => return MIN_STATES,
        Some(_) => 5,
        None => 10,
    };
    let allowed = states.saturating_mul(factor * weight(&check.plan));
    let least = match check.plan.model.program.timing {
        _ if !check.plan.asked_by_name => MIN_STATES,
        Some(_) => MIN_STATES_AFTER_NAMED,
        None => MAX_STATES,
    };
    allowed.clamp(least, MAX_STATES)
}

fn is_as_expected(check: &CheckResult) -> bool {
    check.plan.checks_expectations() && check.conclusion() == Conclusion::Holds
}

fn is_harm(id: PropertyId) -> bool {
    id.built_in().is_some_and(|it| Model::HARM.contains(&it))
}

fn violations(check: &CheckResult, is_meant: impl Fn(&PropertyResult) -> bool) -> Vec<PropertyId> {
    let violated = check
        .rows()
        .filter(|it| matches!(it.verdict, Verdict::Violated(_)) && is_meant(it));
    violated.map(|it| it.id).collect()
}

/// The violations that fail the check, or else those that it tolerates.
fn reported(check: &CheckResult) -> Vec<PropertyId> {
    let status = match check.conclusion() {
        Conclusion::Fails => Status::Violated,
        _ => Status::Finding,
    };
    violations(check, |it| {
        it.status == status || it.waiver.is_some_and(Waiver::is_changed_meaning)
    })
}

/// The harms of each variant. If none has any, its other violations, except notes.
fn expected(variants: &[CheckResult]) -> Vec<Vec<PropertyId>> {
    let has_harm = |check| !violations(check, |it| is_harm(it.id)).is_empty();
    let has_harm = variants.iter().any(has_harm);
    let is_meant = |row: &PropertyResult| match has_harm {
        true => is_harm(row.id),
        false => {
            row.status == Status::Good
                && !row.plan.model.is_note(row.id)
                && !row.plan.accepts(row.id)
        }
    };
    variants.iter().map(|it| violations(it, is_meant)).collect()
}

fn advice(
    check: &CheckResult,
    violated: Vec<PropertyId>,
    known: &VariantSettings,
    assessor: &mut Assessor,
) -> Advice {
    let Some(file) = check.plan.file.as_deref().filter(|_| !violated.is_empty()) else {
        return Advice::default();
    };
    assessor.meter = check.plan.meter.clone();
    let mut selection = Selection::default();
    for goal in [violated.clone()]
        .into_iter()
        .chain(without_stale_writes(&violated))
    {
        if selection.is_open()
            && let Some(own) = Configuration::of(check, file, &goal, known)
        {
            selection.search(&own, assessor);
        }
    }
    match selection.best {
        Some(fix) => Advice {
            fix: Some(fix),
            violated,
            ..Advice::default()
        },
        None => Advice {
            fix: None,
            unchecked: selection.unchecked,
            margin_key: margin_key(check, violated[0]),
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

/// The pause if the counterexample has one, or else the system's longest duration.
fn margin_key(check: &CheckResult, violated: PropertyId) -> Option<String> {
    let row = &check.properties[&violated];
    let (plan, file) = (&row.plan, check.plan.file.as_ref()?);
    if row.status != Status::Violated || plan.model.program.timing.is_none() {
        return None;
    }
    let (variant, overrides) = (plan.variant.as_deref(), &plan.overrides);
    let valid = |key: &str| {
        let tunable = Tunable::new(file, variant, overrides, key);
        tunable.is_ok().then(|| key.to_owned())
    };
    let longest = || {
        let settings = file.settings(variant, overrides).ok()?;
        let durations = Tunable::durations(file, variant, overrides).ok()?;
        let of_system = durations
            .into_iter()
            .filter(|it| candidates::is_of_system(&it.key, &settings));
        Some(of_system.max_by_key(|it| it.configured)?.key)
    };
    let pause = valid("pause").filter(|_| !plan.model.program.clients.is_empty());
    match row.trace()?.faults().pauses {
        0 => longest().or(pause),
        _ => pause.or_else(longest),
    }
}
