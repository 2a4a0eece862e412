//! The levels of loop acceleration, which `loops` applies.

use fencepost_language::program::ThreadId;
use smallvec::SmallVec;

/// Which loops are accelerated. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Loops {
    None,
    WithoutWaits,
    WithoutFaults,
    All,
}

/// For one location, whether a thread is in a busy loop of a level.
pub(super) type LoopCache = SmallVec<[(ThreadId, Loops, bool); 5]>;
