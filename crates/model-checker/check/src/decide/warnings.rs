//! [`Warning`]: everything that a check warns about. All reports and `--deny-warnings` read this list.

use super::decided::Decided;
use crate::verdict::searched::PropertyResult;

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

impl Decided {
    /// The warnings about the model come first.
    pub fn warnings(&self) -> impl Iterator<Item = Warning<'_>> {
        let of_code = self.plan.model.warnings().iter().map(Warning::Code);
        of_code.chain(self.lone_refusal().map(Warning::LoneRefusal))
    }
}
