//! What the comparisons of instants in a timed program need to know.
//!
//! An instant is a reading of a clock plus a constant. So a comparison asks whether a later reading exceeds an
//! earlier one by a *threshold*, and a program has finitely many of these.
//!
//! Suppose that code stores `t = now`, and later tests whether 10 s have passed since `t`. The search does not need
//! the value of `t`. It starts a timer of 10 s, and the test asks whether that timer still runs.
//!
//! A stored reading has one timer per threshold, clock and number of jumps. In the same way, `left of` has a shorter
//! timer for each constant that it is compared with. So readings add no constraint between two timers. A comparison
//! that the analysis has missed is an error. The oracle compares the readings' values instead, except on clocks that
//! drift.

use std::collections::BTreeMap;

use fencepost_document::duration::Nanos;

use super::clocks::Rate;
use super::{CodeId, Program};

/// The result of analysing the uses of `now` and `left of`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stamps {
    /// Whether any code has `now`.
    pub reads_clock: bool,
    /// The clocks whose readings are compared, in each setting. Those of one clock are adjacent, and start without jumps.
    pub settings: Vec<Setting>,
    /// All thresholds, in ascending order.
    pub thresholds: Vec<Nanos>,
    /// Each code whose readings are compared, with the thresholds that later readings are tested for.
    pub sources: BTreeMap<CodeId, Vec<u8>>,
    /// Whether two instants from earlier steps can be compared.
    pub compares_stored: bool,
    /// The durations that `left of` is tested to exceed, in descending order.
    pub remainders: Vec<Nanos>,
    /// How instants are compared.
    pub precision: Precision,
}

/// A clock after some of its jumps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Setting {
    /// An index into the modelled clocks; `None` for all that show true time.
    pub clock: Option<u8>,
    /// The number of forward jumps.
    pub ahead: u16,
    /// The number of backward jumps.
    pub back: u16,
}

/// How instants are compared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Precision {
    /// Clocks have their listed offsets, and jump the whole distance.
    #[default]
    Listed,
    /// Clocks behave as in `Listed`, but comparisons use the values of the instants instead of thresholds.
    Concrete,
    /// An over-approximation: each reading has any offset and any part of each jump.
    Ranges,
}

impl Program {
    /// The data for comparing instants. `None` if the model counts time in ticks instead of real durations.
    #[inline]
    pub fn stamps(&self) -> Option<&Stamps> {
        self.timing.as_ref().map(|it| &it.stamps)
    }

    /// Whether a modelled clock can run at another rate than true time.
    pub fn drifts(&self, clock: u8) -> bool {
        let phases = &self.adversary.clocks.all[usize::from(clock)].beats;
        phases.iter().any(|it| it.rate != Rate::TRUE)
    }

    /// The program with [`Precision::Ranges`]; `None` if that adds nothing.
    pub fn with_clock_ranges(&self) -> Option<Program> {
        let stamps = self.stamps()?;
        let mut clocks = self.adversary.clocks.all.iter();
        let has_range = stamps.settings.iter().any(|it| it.ahead + it.back > 0)
            || clocks.any(|it| it.apart.is_some());
        if !has_range {
            return None;
        }
        let mut program = self.clone();
        program.timing.as_mut()?.stamps.precision = Precision::Ranges;
        let clocks = program.adversary.clocks.all.iter_mut();
        for clock in clocks.filter(|it| it.apart.is_some()) {
            clock.ahead = vec![0];
        }
        Some(program)
    }
}
