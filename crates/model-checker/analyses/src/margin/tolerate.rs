//! Implements `margin --tolerate`, which looks for settings that make one given value safe, for
//! example a pause of 30 seconds.
//!
//! The *key* is the setting that `margin` varies, and the *target* is the value that the user wants
//! the key to have. A *remedy* is a change of other settings with which the check of the target
//! passes.

use fencepost_check::{CheckPlan, CheckResult};
use fencepost_search::Hints;

use super::inequality::Reason;
use super::remedy::{Goal, Remedies};
use super::trials::Trials;
use super::{Margin, Target, effort};

/// The answer to a [`Target`].
#[derive(Debug)]
pub(super) struct Tolerance {
    pub(super) value: i64,
    /// The check of that value with the other settings as they are.
    pub(super) unchanged: CheckResult,
    pub(super) remedies: Remedies,
}

impl Tolerance {
    pub(super) fn checks(&self) -> impl Iterator<Item = &CheckResult> {
        std::iter::once(&self.unchanged).chain(self.remedies.attempts.iter().map(|it| &it.check))
    }
}

impl Margin<'_> {
    /// Looks for settings, within the model's limits, with which the target is safe. The reports then list them.
    ///
    /// # Errors
    /// The first error of `search`, which checks one configuration.
    pub fn tolerate<E>(
        &mut self,
        target: Target,
        mut search: impl FnMut(CheckPlan) -> Result<CheckResult, E>,
    ) -> Result<(), E> {
        let (plan, value) = (&self.plan, target.value);
        let mut search = |plan: CheckPlan| search(plan.metered(&self.meter, None));
        let unchanged = search(target.check.refuting(Hints::default()))?;
        // If a timing inequality explains the violation, the values at which its two sides become
        // equal are the likely remedies.
        let likely = match (&self.reason, super::first_failure(&unchanged)) {
            (Some(Reason::Timing(it)), Some(_)) => {
                it.with_value(&plan.tunable.key, value).thresholds()
            }
            _ => Vec::new(),
        };
        // The second argument is a limit on states, which `--tolerate` does not have.
        let mut search = |plan, _| search(plan);
        let remedies = plan.remedies(
            &unchanged,
            likely,
            Goal::Tolerate,
            &mut Trials::new(&mut search, effort::TOLERATE),
        )?;
        self.tolerance = Some(Tolerance {
            value,
            unchanged,
            remedies,
        });
        Ok(())
    }
}
