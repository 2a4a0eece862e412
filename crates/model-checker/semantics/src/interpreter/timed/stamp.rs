//! `Stamp` is the value of an *instant*, such as `now` plus 10 s, in a program with real durations.
//!
//! The search does not store the time of a clock *reading*. It only needs the results of the comparisons that the code can make.
//! A *threshold* is a distance by which the code can test a later reading to exceed an earlier reading, and `instants.rs` keeps a
//! timer for each threshold. A *setting* is a clock after a certain number of jumps. *True time* is the time of a perfect clock.
//! *Normalisation* removes from a state what the search does not need, so that equivalent states become equal.

use fencepost_language::program::CodeId;
use fencepost_language::program::timing::Nanos;

/// A reading of a clock plus a constant.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Stamp {
    pub(super) reading: Reading,
    /// The clock that was read, as an index into the program's settings.
    pub(super) setting: u8,
    /// The constant that the code has added to the reading.
    pub(super) plus: Nanos,
    /// The true time since the reading. Normalisation forgets it.
    pub(super) age: Nanos,
    /// The reading minus the current true time, with the age measured at the clock's rate. Normalisation forgets this too.
    pub(super) lead: Nanos,
    /// Pairs of an earlier stored reading and its lowest threshold that this reading has not reached. An earlier reading does not
    /// have an entry if this reading has reached all of its thresholds.
    pub(super) earlier: Vec<(u16, u8)>,
}

/// What is known of the time at which a clock was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(super) enum Reading {
    /// The clock was read in the current event, by this code.
    Current(CodeId),
    /// The reading is so old that every clock has reached all of its thresholds.
    Past,
    /// Nothing is known, because the reading is never compared.
    Untracked,
    /// The clock was read in an earlier event. The number is the position among the stored readings, oldest first.
    Stored(u16),
}

impl Stamp {
    /// How far the instant is ahead of the current true time. A normalised state does not have this information.
    pub fn distance_from_now(&self) -> Nanos {
        self.lead + self.plus
    }
}
