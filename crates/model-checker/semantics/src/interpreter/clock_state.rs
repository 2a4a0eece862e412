//! The state of the clocks that can deviate from *true time*, the time of a perfect clock, which is counted in *ticks*.
//!
//! A clock that *drifts* runs fast or slow. It follows a repeating *drift cycle*, whose phases say how far the clock moves in
//! each tick. A clock can also *jump*, as often as the model's jump rules allow.

use fencepost_language::program::{Bound, Program};

/// The state of all clocks.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct ClocksState {
    /// One entry per clock.
    pub all: Vec<ClockState>,
    /// For each jump rule, how many more jumps it allows.
    pub jumps_left: Vec<Bound>,
}

/// The state of one clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ClockState {
    /// The clock's next phase in the drift cycle.
    pub beat: u8,
    /// The clock's offset from true time, in ticks. It is tracked only if the model reads the clock.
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
