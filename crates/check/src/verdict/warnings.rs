//! [`Warning`]: everything that a check warns about. All reports and `--deny-warnings` read this list.

use crate::verdict::result::{CheckResult, PropertyResult};

/// Something that needs attention, and fails a check only if its plan denies warnings.
#[derive(Clone, Copy, Debug)]
pub enum Warning<'a> {
    /// About the parameters of the model, or an option.
    Code(&'a fencepost_loader::Warning),
    /// A `false-rejection` that needs no rival and no fault.
    LoneRefusal(&'a PropertyResult),
    /// An accepted harm of jobs that needs no fault.
    HarmWithoutFault(&'a PropertyResult),
}

impl<'a> Warning<'a> {
    /// The verdict that it is about.
    pub fn row(self) -> Option<&'a PropertyResult> {
        match self {
            Warning::Code(_) => None,
            Warning::LoneRefusal(row) | Warning::HarmWithoutFault(row) => Some(row),
        }
    }
}

impl CheckResult {
    /// Whether it has warnings, and the plan denies them.
    pub fn has_denied_warnings(&self) -> bool {
        self.plan.denies_warnings && self.warnings().next().is_some()
    }

    /// Those about the model first.
    pub fn warnings(&self) -> impl Iterator<Item = Warning<'_>> {
        let of_code = self.plan.model.warnings().iter().map(Warning::Code);
        let of_accepted = self.lone_refusal.as_deref().map(Warning::LoneRefusal);
        let without_fault = self
            .job_answer
            .iter()
            .flat_map(|answer| &answer.rows[0].violations);
        let of_jobs = without_fault.filter(|row| self.plan.accepts(row.id));
        of_code
            .chain(of_accepted)
            .chain(of_jobs.map(Warning::HarmWithoutFault))
    }

    /// Whether it fails, and its verdicts alone would not.
    pub fn fails_by_warnings(&self) -> bool {
        self.conclusion() != self.conclusion_without_warnings()
    }
}
