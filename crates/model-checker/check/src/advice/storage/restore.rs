//! Finds the user's options that break the lock, so that the fix can take them back.
//!
//! For example, if the lock is safe with its default settings but the user has changed one with
//! `--set`, the fix can be to restore the default. A *repair* is a change of the lock's settings
//! that the report already suggests. A *foreign release* happens when a client releases the lock of
//! another client.

use fencepost_loader::{Described, Override};
use fencepost_search::Verdict;
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::{Property, PropertyId};

use crate::advice::results::Restored;
use crate::plan::check_plan::CheckPlan;
use crate::run::session::Session;
use crate::table::storage::answer::Cell;
use crate::table::storage::cells;
use crate::verdict::searched::Searched;

/// A parameter as it would be without the user's option.
pub(super) struct Original {
    /// The parameter and its original value, in the form that `--set` takes.
    pub setting: String,
    is_number: bool,
}

/// Returns the original values of the parameters that the user has changed, and can change back in the real system.
pub(super) fn originals(plan: &CheckPlan) -> Vec<Original> {
    let original = |own: Described| {
        let (file, variant) = (plan.file.as_deref()?, plan.variant.as_deref());
        let mut others = plan.overrides.clone();
        others.retain(|option| option.key() != own.key);
        // The user must have set this parameter, and it must not be the storage's rule (`fencing`).
        (others.len() < plan.overrides.len() && !own.is_rule).then_some(())?;
        let mut all = file.described(variant, &others).into_iter();
        let known = all.find(|known| known.key == own.key)?;
        let settings = file.settings(variant, &others).ok()?;
        let changes = settings.changes_to(&file.settings(variant, &plan.overrides).ok()?);
        // The option must really change the value.
        changes.iter().find(|change| change.key == own.key)?;
        (settings.is_configurable(&known.key) || known.instruction().is_some()).then(|| Original {
            setting: format!("{}={}", known.key, known.value),
            is_number: known.choices.is_empty(),
        })
    };
    // Releasing the lock before the commit is also a choice that the user can take back.
    let early = plan.model.work.as_ref().filter(|work| work.unlocks_early);
    let unlock = early.map(|_| Original {
        setting: "unlock=after-commit".to_owned(),
        is_number: false,
    });
    let parameters = plan.described().into_iter().filter_map(original);
    parameters.chain(unlock).collect()
}

/// Returns the original values that make the check's violations disappear, unless the lock already
/// has a `repair` for them. The original value of a flag or a choice also counts if it prevents a
/// foreign release, which the report does not show otherwise.
pub(super) fn restored(
    check: &Searched,
    repair: &[Override],
    base: &CheckPlan,
    session: &mut Session,
) -> Vec<Restored> {
    let failures = check
        .properties()
        .filter(|row| row.status.is_failure() && matches!(row.verdict, Verdict::Violated(_)));
    let failures = Vec::from_iter(failures.map(|row| row.id));
    let release = [PropertyId::from(Property::ForeignRelease)];
    let has_release = base.model.why_inapplicable(release[0]).is_none();
    let restore = |original: Original| {
        let option = Override::parse(&original.setting).ok()?;
        (repair.iter().all(|known| known.key() != option.key())).then_some(())?;
        let plan = base
            .with_settings(base.file.as_deref()?, &[original.setting])
            .ok()?;
        // The last argument, 1, gives the search the whole limit of a cell in the table of faults.
        let mut cell = |plan: &CheckPlan, properties: &[PropertyId]| {
            cells::check(
                session,
                plan,
                properties,
                Purpose::Fault(option.argument()),
                1,
            )
        };
        let ends = if repair.is_empty() && cell(&plan, &failures).holds() {
            failures.clone()
        } else {
            let ends_release = !original.is_number
                && has_release
                && matches!(cell(base, &release), Cell::Violates(_))
                && cell(&plan, &release).holds();
            ends_release.then(|| release.to_vec())?
        };
        Some(Restored { option, ends })
    };
    if failures.is_empty() {
        return Vec::new();
    }
    originals(base).into_iter().filter_map(restore).collect()
}
