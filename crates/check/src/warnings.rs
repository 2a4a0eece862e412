//! [`Warning`]: everything that a check warns about. All reports and `--deny-warnings` read this list.

use crate::result::{CheckResult, CheckResultExt, PropertyResult};
use crate::status::{Conclusion, StatusExt};

/// Something that needs attention, and fails a check only if its plan denies warnings.
#[derive(Clone, Copy, Debug)]
pub enum Warning<'a> {
    /// About the code or the parameters of the model.
    Code(&'a fencepost_loader::Warning),
    /// A vacuous proof that the variant does not expect to be vacuous.
    Vacuous(&'a PropertyResult),
    /// An accepted `false-rejection` that needs no rival and no fault.
    LoneRefusal(&'a PropertyResult),
}

impl<'a> Warning<'a> {
    /// The verdict that it is about.
    pub fn row(self) -> Option<&'a PropertyResult> {
        match self {
            Warning::Code(_) => None,
            Warning::Vacuous(row) | Warning::LoneRefusal(row) => Some(row),
        }
    }
}

#[easy_ext::ext(Warnings)]
pub impl CheckResult {
    /// Whether it has warnings, and the plan denies them.
    fn has_denied_warnings(&self) -> bool {
        self.plan.denies_warnings && self.warnings().next().is_some()
    }

    /// Those about the code first. A vacuous proof that fails the check anyway has none.
    fn warnings(&self) -> impl Iterator<Item = Warning<'_>> {
        let is_empty = self.empty_check().is_some();
        let of_rows = self.rows().filter_map(move |row| {
            let is_reported = is_empty || row.status.conclusion() != Conclusion::Holds;
            let is_intended = self.plan.expected_vacuous.contains(&row.id);
            (row.vacuity().is_some() && !is_reported && !is_intended)
                .then_some(Warning::Vacuous(row))
        });
        let of_code = self.plan.model.warnings().iter().map(Warning::Code);
        let of_accepted = self.lone_refusal().map(Warning::LoneRefusal);
        of_code.chain(of_rows).chain(of_accepted)
    }

    /// Whether it fails, and its verdicts alone would not.
    fn fails_by_warnings(&self) -> bool {
        self.conclusion() != self.conclusion_of_verdicts()
    }
}
