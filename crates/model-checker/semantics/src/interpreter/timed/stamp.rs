//! The value of an instant in a timed program.

use fencepost_language::program::CodeId;
use fencepost_language::program::timing::Nanos;

/// A reading of a clock plus a constant.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Stamp {
    pub(super) reading: Reading,
    /// The clock that was read, as an index into the program's settings.
    pub(super) setting: u8,
    pub(super) plus: Nanos,
    /// The true time since the reading. Normalisation forgets it.
    pub(super) age: Nanos,
    /// The reading minus the current true time, with the age measured at the clock's rate. Likewise forgotten.
    pub(super) lead: Nanos,
    /// Earlier readings, each with its lowest threshold that this reading has not reached, if there is one.
    pub(super) earlier: Vec<(u16, u8)>,
}

/// What is known of the time at which a clock was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(super) enum Reading {
    /// In the current event, by this code.
    Current(CodeId),
    /// Every clock has reached all its thresholds.
    Past,
    /// Nothing, because it is never compared.
    Untracked,
    /// The position among the stored readings, oldest first.
    Stored(u16),
}

impl Stamp {
    /// How far it is ahead of true time. Normalised states do not know that.
    pub fn distance_from_now(&self) -> Nanos {
        self.lead + self.plus
    }
}
