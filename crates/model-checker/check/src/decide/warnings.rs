//! [`Warning`]: everything that a check warns about. All reports and `--deny-warnings` read this list.

use super::decided::Decided;
use crate::verdict::searched::PropertyResult;

/// Something that needs attention, and fails a check only if its plan denies warnings.
#[derive(Clone, Copy, Debug)]
pub enum Warning<'a> {
    /// A warning about the parameters of the model, or about an option.
    Code(&'a fencepost_loader::Warning),
    /// A `false-rejection` that happens without a competing client and without a fault. This means
    /// that the storage rejects a write of the client that holds the lock.
    LoneRefusal(&'a PropertyResult),
}

impl<'a> Warning<'a> {
    /// The result of the property that the warning is about, if there is such a property.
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
