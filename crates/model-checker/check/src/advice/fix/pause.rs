//! Checks whether a fix still protects the data if a client pauses once, when the user's
//! configuration does not allow pauses.
//!
//! In this file, the *harms* are the properties about damaged data or repeated effects. A *blind
//! write* is a write that does not depend on an earlier read.

use fencepost_loader::Override;
use fencepost_semantics::property::Property;
use fencepost_semantics::property::has_blind_write;

use super::assessor::Assessor;
use super::is_harm;
use crate::advice::results::CheckedFix;
use crate::plan::check_plan::CheckPlan;
use crate::plan::request::Request;
use crate::verdict::assessment::Assessment;

const ONE_PAUSE: &str = r#"adversary.pauses={count=1,length="any"}"#;

/// Returns whether the harms that the fix has ruled out are still ruled out with one pause of any
/// length. Returns `None` if this was not tried or not decided. `own` is the check that has failed.
pub(super) fn assess(
    fix: &CheckedFix,
    own: &CheckPlan,
    assessor: &mut Assessor,
) -> Option<Assessment> {
    let (plan, file) = (&fix.candidate.plan, own.file.as_deref()?);
    let mut harms = Vec::from_iter(fix.effect.proved.iter().copied().filter(|id| is_harm(*id)));
    // `stale-overwrite` is checked beside `lost-update` only if there is a blind write, which
    // `lost-update` does not cover.
    if harms.contains(&Property::LostUpdate.into()) && !has_blind_write(&plan.model.program) {
        harms.retain(|id| *id != Property::StaleOverwrite.into());
    }
    if harms.is_empty() || own.checks_expectations() || !plan.lacks_pauses() {
        return None;
    }
    let overrides = [&plan.overrides[..], &[Override::parse(ONE_PAUSE).ok()?]].concat();
    let variant = plan.variant.as_deref();
    let mut paused = Request::new(file, &overrides, &harms).plan(variant).ok()?;
    paused.settings = file.settings(variant, &overrides).ok()?;
    assessor.begin_pauses();
    let results = assessor.check(&paused, harms.clone());
    if results.violated().next().is_some() {
        return Some(Assessment::Violated);
    }
    harms
        .iter()
        .all(|id| results.get(*id) == Assessment::Holds)
        .then_some(Assessment::Holds)
}
