//! [`Warning`]: everything that a check warns about. All reports and `--deny-warnings` read this list.

use crate::verdict::result::{CheckResult, PropertyResult};

/// Something that needs attention, and fails a check only if its plan denies warnings.
#[derive(Clone, Copy, Debug)]
pub enum Warning<'a> {
    /// About the parameters of the model, or an option.
    Code(&'a fencepost_loader::Warning),
    /// A `false-rejection` that needs no rival and no fault.
    LoneRefusal(&'a PropertyResult),
}

impl<'a> Warning<'a> {
    /// The verdict that it is about.
    pub fn row(self) -> Option<&'a PropertyResult> {
        match self {
            Warning::Code(_) => None,
            Warning::LoneRefusal(row) => Some(row),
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
        of_code.chain(of_accepted)
    }

    /// Whether it fails, and its verdicts alone would not.
    pub fn fails_by_warnings(&self) -> bool {
        self.conclusion() != self.conclusion_without_warnings()
    }
}
