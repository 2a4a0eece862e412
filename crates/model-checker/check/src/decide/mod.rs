//! Step 4, [`Session::decide`]: runs the checks after the verdicts that can keep a check from passing.
//!
//! Only its result has an exit code, so `check`, `margin`, `sweep`, a fix and a tried fault cannot leave these checks out.
//!
//! There are three further checks. The first asks whether the clients' work can finish without any fault (*progress*). If that is
//! not proved, its verdicts are shown instead of the user's, and are called the *stand-in*. The second looks for serious cases
//! behind accepted violations (`acceptance`). The third fills the *table* of a check with `--storage`, which has one row for each
//! single fault. A plan's `Extent` says how much of that table the caller needs.

pub(crate) mod acceptance;
pub(crate) mod data;
pub(crate) mod decided;
#[cfg(test)]
mod tests;
pub(crate) mod warnings;

use std::sync::Arc;

use crate::derived::limits;
use crate::plan::check_plan::{CheckPlan, Extent};
use crate::run::session::{SearchError, Session};
use crate::table::storage::answer::{EarlyTable, StorageTable};
use crate::table::storage::progress::{self, Progress};
use crate::table::storage::table;
use crate::verdict::searched::Searched;
use crate::verdict::status::Conclusion;
use decided::{Decided, Table};

impl Session {
    /// Runs the further checks of these verdicts. `max_states` limits the searches that have no limit of their own.
    ///
    /// # Errors
    /// If a search fails.
    pub fn decide(
        &mut self,
        mut asked: Searched,
        max_states: Option<usize>,
    ) -> Result<Decided, SearchError> {
        let mut stand_in = None;
        match progress::without_faults(&asked, max_states, self)? {
            Progress::Sufficient => {}
            Progress::NotProved(verdicts) => stand_in = Some(*verdicts),
            Progress::InvalidModel(error) => {
                Arc::make_mut(&mut asked.plan).model.omissions.push(error);
            }
        }
        let early_table = asked.early_table.clone();
        let shown = stand_in.as_mut().unwrap_or(&mut asked);
        let acceptance = acceptance::examine(shown, self)?;
        if let Some(refusal) = &acceptance.lone_refusal {
            shown.withdraw_tolerance(refusal.id);
        }
        let table = self.table(shown, early_table.as_deref(), max_states);
        Ok(Decided::new(asked, stand_in, acceptance, table))
    }

    fn table(
        &mut self,
        check: &Searched,
        early: Option<&EarlyTable>,
        max_states: Option<usize>,
    ) -> Table {
        if !table::is_needed(check, self) {
            return Table::None;
        }
        self.remember(check);
        match (check.worst_status(), check.plan.extent) {
            (Conclusion::Fails, Extent::Report) => Table::Advisory,
            (Conclusion::Fails, _) => Table::None,
            _ => Table::Deciding(table::filled(check, early, max_states, self)),
        }
    }

    /// Checks and decides one plan, for a caller that shows no table. If a row of the table fails, its verdicts are shown, so
    /// that there is a counterexample. The result keeps its table only if nothing else explains why it does not pass.
    ///
    /// # Errors
    /// If a search fails.
    pub fn check_and_decide(
        &mut self,
        plan: CheckPlan,
        max_states: Option<usize>,
    ) -> Result<Decided, SearchError> {
        let verdicts = self.check_one(plan, max_states)?;
        let check = self.decide(verdicts, max_states)?;
        if let Some((row, harm)) = check.deciding_table().and_then(StorageTable::failure) {
            let plan = CheckPlan {
                properties: vec![harm],
                ..row.plan.clone()
            };
            let of_row = self.check_one(plan, max_states)?;
            if of_row.worst_status() == Conclusion::Fails {
                return Ok(check.showing(of_row));
            }
        }
        Ok(check.without_needless_table())
    }

    /// Decides a configuration that advice would call safe, from the verdicts of its derived check and within the limits of a
    /// cell. `None` if a search has failed.
    pub(crate) fn decide_derived(
        &mut self,
        verdicts: &Searched,
        mut plan: CheckPlan,
    ) -> Option<Decided> {
        // A rule that needs no lock has one proof for all rows, which is the same for every lock.
        plan.extent = (verdicts.without_lock).map_or(Extent::ExitCode, |_| Extent::ChosenFaults);
        let max_states = limits::of_cell(&plan, 1).states;
        self.decide(verdicts.judged_by(plan), Some(max_states)).ok()
    }
}
