//! [`Column`]: the harms of one design after each fault, with a counterexample from its translation for each.

use std::collections::HashMap;

use fencepost_job::{Decision, Design, Fault, Harm};
use fencepost_loader::jobs::{self, only_fault};
use fencepost_loader::{SingleFault, origin};
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::PropertyId;

use super::answer::JobRow;
use super::assessor::Assessor;
use crate::derived::limits::StateLimit;
use crate::derived::{DerivedCheck, FAILED_SEARCH};
use crate::plan::check_plan::CheckPlan;
use crate::verdict::assessment::Assessment;
use crate::verdict::property_result::PropertyResult;

/// The states in which the translation must find the counterexample of a cell. Most take a few thousand.
const MAX_STATES: usize = 400_000;

/// Without reductions, it proves the cell too.
const MAX_STATES_WITHOUT_REDUCTIONS: usize = 6_000_000;

/// The setting that turns all other faults off.
pub(super) fn setting(faults: &[Fault]) -> String {
    format!("{}={}", SingleFault::KEY, only_fault(faults))
}

#[derive(Clone)]
enum Cell {
    Absent,
    Present(Box<PropertyResult>),
    Undecided,
}

impl Cell {
    fn of(row: &PropertyResult) -> Cell {
        match Assessment::of(row, false) {
            Assessment::Holds => Cell::Absent,
            Assessment::Violated => Cell::Present(Box::new(row.clone())),
            _ => Cell::Undecided,
        }
    }
}

struct Column<'a, 'b> {
    assessor: &'a mut Assessor<'b>,
    design: &'a Design,
    is_fix: bool,
    plans: HashMap<Design, Option<CheckPlan>>,
    cells: HashMap<(Vec<Fault>, Harm), Cell>,
}

/// The [rows](Design::rows) of the design, and one for all faults together. They have the harms on which the check has a verdict.
pub(crate) fn rows(assessor: &mut Assessor<'_>, design: &Design) -> Vec<JobRow> {
    let check = assessor.check;
    let is_fix = (check.plan.model.jobs.as_ref()).is_some_and(|own| own.design != *design);
    let verdicts = || {
        check
            .rows()
            .filter_map(|row| Some((Harm::named(row.name())?, row)))
    };
    let mut harms = Vec::from_iter(verdicts().map(|(harm, _)| harm));
    harms.sort();
    harms.retain(|harm| harm.why_inapplicable(&design.jobs).is_none());
    let known = verdicts()
        .filter(|_| !is_fix)
        .map(|(harm, row)| ((design.faults.clone(), harm), Cell::of(row)));
    let mut column = Column {
        assessor,
        design,
        is_fix,
        plans: HashMap::new(),
        cells: known.collect(),
    };
    let mut rows = Vec::from_iter(
        design
            .rows()
            .iter()
            .map(|faults| column.row(faults, &harms)),
    );
    if design.faults.len() > 1 {
        let mut together = column.row(&design.faults, &harms);
        // A limit can hide a harm here that a single fault has shown.
        for violation in rows.iter().flat_map(|row| &row.violations) {
            if !together.has(violation.name()) {
                together.violations.push(violation.clone());
            }
        }
        rows.push(together);
    }
    let purpose = column.purpose("each fault".to_owned());
    assessor.end_part(design, purpose);
    rows
}

impl Column<'_, '_> {
    /// More faults only add executions. So a harm without any fault is in every row, and one that all faults together
    /// cannot do is in none.
    fn row(&mut self, faults: &[Fault], harms: &[Harm]) -> JobRow {
        let mut row = JobRow {
            faults: faults.to_vec(),
            violations: Vec::new(),
            is_undecided: false,
        };
        for &harm in harms {
            let needs_only_these = |violation: &PropertyResult| {
                violation
                    .story()
                    .is_some_and(|story| story.faults.iter().all(|fault| faults.contains(fault)))
            };
            let cell = match self.cell(&self.design.faults, harm) {
                Cell::Absent => continue,
                Cell::Present(violation) if needs_only_these(&violation) => {
                    Cell::Present(violation)
                }
                _ => match self.cell(&[], harm) {
                    present @ Cell::Present(_) => present,
                    _ => self.cell(faults, harm),
                },
            };
            match cell {
                Cell::Absent => {}
                Cell::Present(violation) => row.violations.push(*violation),
                Cell::Undecided => row.is_undecided = true,
            }
        }
        row
    }

    fn cell(&mut self, faults: &[Fault], harm: Harm) -> Cell {
        let key = (faults.to_vec(), harm);
        if let Some(cell) = self.cells.get(&key) {
            return cell.clone();
        }
        let mut design = self.design.with_faults(faults);
        let cell = if self.assessor.session.budget.has_reductions {
            match self.assessor.decide(&design, harm) {
                Some(Decision::Absent) => Some(Cell::Absent),
                Some(Decision::Present { fewest_workers }) => {
                    design.workers = fewest_workers.max(2);
                    self.check(&design, harm)
                }
                None => None,
            }
        } else {
            self.check(&design, harm)
        };
        self.cells
            .entry(key)
            .or_insert(cell.unwrap_or(Cell::Undecided))
            .clone()
    }

    fn check(&mut self, design: &Design, harm: Harm) -> Option<Cell> {
        let (base, purpose) = (
            &self.assessor.check.plan,
            self.purpose(setting(&design.faults)),
        );
        let plan = self
            .plans
            .entry(design.clone())
            .or_insert_with(|| plan(base, design));
        let states = if self.assessor.session.budget.has_reductions {
            MAX_STATES
        } else {
            MAX_STATES_WITHOUT_REDUCTIONS
        };
        let check = self.assessor.session.check_derived(DerivedCheck {
            plan: CheckPlan {
                properties: vec![PropertyId::Named(harm.name())],
                ..plan.clone()?
            },
            decisive: Vec::new(),
            purpose,
            limit: &mut StateLimit {
                states,
                ..StateLimit::default()
            },
        });
        // In one process, a search of jobs fails only by a defect, such as a disagreement with their translation.
        let is_defect =
            matches!(check, Err(FAILED_SEARCH)) && self.assessor.session.cluster().is_none();
        assert!(
            !is_defect,
            "the search for {} has failed in {design:?}",
            harm.name()
        );
        check.ok()?.rows().next().map(Cell::of)
    }

    fn purpose(&self, faults: String) -> Purpose {
        if self.is_fix {
            Purpose::Fix
        } else {
            Purpose::Fault(faults)
        }
    }
}

/// `None` if the user's keys forbid the design.
pub(crate) fn plan(base: &CheckPlan, design: &Design) -> Option<CheckPlan> {
    let settings = jobs::options(design).map(|option| option.argument());
    match base.with_settings(base.file.as_deref()?, &settings) {
        Ok(plan) => Some(plan),
        // Lines that are accepted must have a valid translation.
        Err(error) if !error.origin().is_some_and(origin::is_expansion) => None,
        Err(error) => panic!(
            "the model of {settings:?} does not load: {}",
            error.render(false)
        ),
    }
}
