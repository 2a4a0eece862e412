//! Step 4, [`Session::decide`]: the checks after the verdicts that can keep a check from passing.
//!
//! Whatever calls a configuration safe runs them: `check`, `margin`, `sweep`, a fix and a tried fault.

use crate::acceptance::examine_acceptance;
use crate::derived::limits;
use crate::plan::check_plan::{CheckPlan, Extent};
use crate::run::session::{SearchError, Session};
use crate::table::storage::progress::require_progress;
use crate::table::storage::table::decide_storage;
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

impl Session {
    /// Makes [`CheckResult::conclusion`] final. `max_states` limits the searches that have no limit of their own.
    ///
    /// # Errors
    /// If a search fails.
    pub fn decide(
        &mut self,
        check: &mut CheckResult,
        max_states: Option<usize>,
    ) -> Result<(), SearchError> {
        require_progress(check, max_states, self)?;
        let has_harmless = check.rows().any(|row| row.is_harmless);
        if check.plan.extent == Extent::Report || check.plan.denies_warnings || has_harmless {
            examine_acceptance(check, self)?;
        }
        decide_storage(check, max_states, self);
        Ok(())
    }

    /// Checks and decides one plan, for a caller that shows no table. The check of a row that fails stands in for the
    /// result, so that there is a counterexample. The result has a table only if nothing else says why it does not pass.
    ///
    /// # Errors
    /// If a search fails.
    pub fn check_and_decide(
        &mut self,
        plan: CheckPlan,
        max_states: Option<usize>,
    ) -> Result<CheckResult, SearchError> {
        let mut check = self.check_one(plan, max_states)?;
        self.decide(&mut check, max_states)?;
        let Some(table) = check.storage_answer.take() else {
            return Ok(check);
        };
        if let Some((row, harm)) = table.failure() {
            let plan = CheckPlan {
                properties: vec![harm],
                ..row.plan.clone()
            };
            let of_row = self.check_one(plan, max_states)?;
            if of_row.conclusion() == Conclusion::Fails {
                check.replace_by(of_row);
                return Ok(check);
            }
        }
        if table.conclusion() > check.conclusion() {
            check.storage_answer = Some(table);
        }
        Ok(check)
    }

    /// Decides a configuration that advice would call safe, from the verdicts of its derived check and within the limits of a
    /// cell. `None` if a search has failed.
    pub(crate) fn decide_derived(
        &mut self,
        verdicts: &CheckResult,
        mut plan: CheckPlan,
    ) -> Option<CheckResult> {
        // A rule that needs no lock has one proof for all rows, which is the same for every lock.
        plan.extent = (verdicts.without_lock).map_or(Extent::ExitCode, |_| Extent::ChosenFaults);
        let max_states = limits::of_cell(&plan, 1).states;
        let mut check = verdicts.judged_by(plan);
        self.decide(&mut check, Some(max_states)).ok()?;
        Some(check)
    }
}
