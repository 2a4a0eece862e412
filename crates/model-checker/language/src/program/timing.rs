//! The durations of a timed program: one that sets `time.step` and runs in continuous time.
//!
//! Wherever a tick program has a number of ticks, a timed program has an index into [`Timing::durations`].

pub use fencepost_document::duration::{MAX_DURATION, Nanos};
use fencepost_document::wording::counted;

use crate::program::precision::Precision;
use crate::program::stamps::Stamps;
use crate::program::{Program, Ticks, Type};

/// The highest index of a duration.
pub const MAX_DURATIONS: Ticks = 200;

/// The step bound and the duration table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timing {
    /// The longest time that a ready thread takes for its next step. Positive.
    pub step: Nanos,
    /// The distinct durations of the program. The first is 0.
    pub durations: Vec<Nanos>,
    /// The longest of them that the model states, without the results of arithmetic on variables.
    pub longest_stated: Nanos,
    /// What its instants are compared with.
    pub stamps: Stamps,
    /// How the texts about a trace round its times. Without it they are exact. No search reads it.
    pub precision: Option<Precision>,
}

impl Timing {
    /// A timing with these durations, of which only the first is 0.
    pub fn new(step: Nanos, durations: Vec<Nanos>) -> Timing {
        Timing {
            step,
            longest_stated: durations.iter().copied().max().unwrap_or(0),
            durations,
            stamps: Stamps::default(),
            precision: None,
        }
    }

    /// The duration at an index.
    #[inline]
    pub fn duration(&self, index: Ticks) -> Nanos {
        self.durations[usize::from(index)]
    }
}

/// The key of the step bound. The resolver receives it as a parameter of this name.
pub const STEP_KEY: &str = "time.step";

impl Type {
    /// Whether its values are indexes into [`Timing::durations`].
    pub fn is_duration(&self) -> bool {
        matches!(self, Type::Duration { .. })
    }
}

impl Program {
    /// One of its times in words: `3 ticks` or `30 s`.
    pub fn describe_time(&self, time: Ticks) -> String {
        match &self.timing {
            Some(timing) => fencepost_document::duration::format(timing.duration(time)),
            None => counted(time, "tick"),
        }
    }
}
