//! What the clocks of a moment show, as far as they can differ from true time.

use fencepost_language::program::{Bound, Program};

/// The clocks of a moment.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ClocksState {
    /// Each of them.
    pub all: Vec<ClockState>,
    /// For each rule about jumps how many more there may be.
    pub jumps_left: Vec<Bound>,
}

/// A clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ClockState {
    /// Which of its beats comes next.
    pub beat: u8,
    /// How many ticks it is ahead of true time, as far as somebody reads it.
    pub ahead: i32,
}

impl ClocksState {
    pub(super) fn initial(program: &Program) -> ClocksState {
        let clocks = &program.adversary.clocks;
        ClocksState {
            all: vec![ClockState { beat: 0, ahead: 0 }; clocks.all.len()],
            jumps_left: clocks.jumps.iter().map(|rule| rule.times).collect(),
        }
    }
}
