//! [`Assessor`]: whether some design has some harm. It loads each design once, and searches for each harm once.

use std::collections::HashMap;

use fencepost_job::{Design, Fault, Harm, Job};
use fencepost_loader::jobs::{self, NO_FAULT};
use fencepost_loader::{CLIENT_COUNT, SingleFault, origin};
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::PropertyId;

use super::answer::{Finding, Findings, JobRow};
use crate::derived::DerivedCheck;
use crate::derived::limits::StateLimit;
use crate::plan::check_plan::CheckPlan;
use crate::run::session::Session;

/// The states of all searches for the table, and again of those for the fix. They take a few seconds.
const MAX_STATES: usize = 6_000_000;

/// The setting that turns all other faults off.
pub(super) fn only_fault(faults: &[Fault]) -> String {
    let words = Vec::from_iter(faults.iter().map(|fault| fault.word())).join(",");
    let value = if words.is_empty() { NO_FAULT } else { &words };
    format!("{}={value}", SingleFault::KEY)
}

pub(crate) struct Assessor<'a> {
    base: &'a CheckPlan,
    session: &'a mut Session,
    plans: HashMap<Design, CheckPlan>,
    pub findings: Findings,
    limit: StateLimit,
}

impl<'a> Assessor<'a> {
    pub(crate) fn new(
        base: &'a CheckPlan,
        findings: Findings,
        session: &'a mut Session,
    ) -> Assessor<'a> {
        Assessor {
            base,
            session,
            plans: HashMap::new(),
            findings,
            limit: StateLimit {
                states: MAX_STATES,
                is_total: true,
                ..StateLimit::default()
            },
        }
    }

    pub(crate) fn renew_limit(&mut self) {
        self.limit.states = MAX_STATES;
    }

    pub(crate) fn assess(&mut self, design: &Design, harm: Harm) -> Finding {
        if harm.why_inapplicable(&design.jobs).is_some() {
            return Finding::Absent;
        }
        let key = (design.clone(), harm);
        if let Some(finding) = self.findings.get(&key) {
            return finding.clone();
        }
        // A further worker need not start, so a harm with fewer is found far sooner.
        let fewer = (design.workers > 2).then(|| Design {
            workers: 2,
            ..design.clone()
        });
        let finding = match fewer.map(|fewer| self.assess(&fewer, harm)) {
            Some(present @ Finding::Present(_)) => present,
            _ => self.search(design, harm).unwrap_or(Finding::Undecided),
        };
        self.findings.insert(key, finding.clone());
        finding
    }

    fn search(&mut self, design: &Design, harm: Harm) -> Option<Finding> {
        let base = self.base;
        let only = only_fault(&design.faults);
        if !self.plans.contains_key(design) {
            let lines = Vec::from_iter(design.jobs.iter().map(Job::to_string));
            let settings = [
                jobs::option(&lines).argument(),
                format!("{CLIENT_COUNT}={}", design.workers),
                only.clone(),
            ];
            let plan = match base.with_settings(base.file.as_deref()?, &settings) {
                Ok(plan) => plan,
                // The user's lines and keys can forbid an edit. But lines that are accepted must have a valid translation.
                Err(error) if !error.origin().is_some_and(origin::is_expansion) => return None,
                Err(error) => panic!(
                    "the model of {lines:?} does not load: {}",
                    error.render(false)
                ),
            };
            self.plans.insert(design.clone(), plan);
        }
        let is_own = (base.model.jobs.as_ref()).is_some_and(|own| own.design.jobs == design.jobs);
        let check = self.session.check_derived(DerivedCheck {
            plan: CheckPlan {
                properties: vec![PropertyId::Named(harm.name())],
                ..self.plans[design].clone()
            },
            decisive: Vec::new(),
            purpose: if is_own {
                Purpose::Fault(only)
            } else {
                Purpose::Fix
            },
            limit: &mut self.limit,
        });
        check.ok()?.rows().next().map(Finding::of)
    }

    /// The [rows](Design::rows) of the design, and one for all faults together.
    ///
    /// More faults only add executions. So a harm without any fault is in every row, and one that all faults together
    /// cannot do is in none.
    pub(crate) fn table(&mut self, design: &Design, harms: &[Harm]) -> Vec<JobRow> {
        let with = |faults: &[_]| Design {
            faults: faults.to_vec(),
            ..design.clone()
        };
        let mut row = |faults: &[_]| {
            let mut row = JobRow {
                faults: faults.to_vec(),
                violations: Vec::new(),
                is_undecided: false,
            };
            for &harm in harms {
                if matches!(self.assess(design, harm), Finding::Absent) {
                    continue;
                }
                let finding = match self.assess(&with(&[]), harm) {
                    present @ Finding::Present(_) => present,
                    _ => self.assess(&with(faults), harm),
                };
                match finding {
                    Finding::Absent => {}
                    Finding::Present(violation) => row.violations.push(*violation),
                    Finding::Undecided => row.is_undecided = true,
                }
            }
            row
        };
        let mut rows = Vec::from_iter(design.rows().iter().map(|faults| row(faults)));
        if design.faults.len() > 1 {
            let mut together = row(&design.faults);
            // A limit can hide a harm here that a single fault has shown.
            for violation in rows.iter().flat_map(|row| &row.violations) {
                if !together.has(violation.name()) {
                    together.violations.push(violation.clone());
                }
            }
            rows.push(together);
        }
        rows
    }
}
