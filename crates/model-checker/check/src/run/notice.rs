//! A [`Notice`] is a progress notification that a terminal can show before a check has its results.
//!
//! The *driver* runs the searches. The *oracle* is a second, independent definition of each
//! property, which confirms a counterexample before it is shown.

use std::sync::{Arc, Mutex, PoisonError};

use fencepost_language::program::Program;
use fencepost_search::{Checked, Counterexample, Findings, Limits, Observer};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, CheckSet};
use fencepost_semantics::static_cutoffs::known_in_advance;

use crate::plan::check_plan::CheckPlan;
use crate::run::search::Query;
use crate::verdict::searched::{PropertyResult, Searched};
use crate::verdict::status::Status;

/// An event that is reported while a check is running. A notice does not influence any verdict.
#[derive(Clone, Copy)]
pub enum Notice<'a> {
    /// A required property has a confirmed counterexample.
    Violation(&'a PropertyResult),
    /// `--try-faults` begins to try a fault. `number` counts from 1 up to `count`.
    Fault {
        name: &'a str,
        number: usize,
        count: usize,
    },
}

pub(crate) type Notify = fn(Notice<'_>);

/// Returns an observer of the search that calls `notify` once for each required property of the
/// query, when the oracle has confirmed its violation.
pub(crate) fn observer(plan: &Arc<CheckPlan>, query: &Query, notify: Notify) -> Observer {
    let (plan, query, seen) = (Arc::clone(plan), query.clone(), Mutex::new(CheckSet::EMPTY));
    let notify = move |program: &Arc<Program>, check: CheckId, found: &Counterexample| {
        let (id, mut seen) = (
            check.id(program),
            seen.lock().unwrap_or_else(PoisonError::into_inner),
        );
        // The driver discards a path that was found as if `now` did not drift, so such a path must
        // not be announced.
        let is_void = || known_in_advance(program, CheckSet::EMPTY).contains(&Cutoff::ClockDrift);
        if seen.contains(check) || !plan.requires(id) || plan.may_tolerate(id) || is_void() {
            return;
        }
        seen.insert(check);
        let checked = Checked {
            program: Arc::clone(program),
            findings: Findings {
                violations: [(check, found.clone())].into(),
                ..Findings::default()
            },
            earlier: Vec::new(),
        };
        if let Ok(search) = query.confirmed(checked, None, &Limits::default())
            && let Some(row) = Searched::new(&plan, vec![search]).properties.get(&id)
            && row.status == Status::Violated
        {
            notify(Notice::Violation(row));
        }
    };
    Observer {
        notify: Arc::new(notify),
    }
}
