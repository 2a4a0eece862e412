//! The durations of a *timed* program, which is a program that sets `time.step` and runs in continuous time.
//!
//! Other programs count time in whole *ticks*. Wherever such a program has a number of ticks, a timed program has an index into
//! [`Timing::durations`], which is stored in the same type, `Ticks`.

pub use fencepost_document::duration::{MAX_DURATION, Nanos};
use fencepost_document::wording::counted;

use crate::program::precision::Precision;
use crate::program::stamps::Stamps;
use crate::program::{Program, Ticks, Type};

/// The highest index of a duration.
pub const MAX_DURATIONS: Ticks = 200;

/// The longest time that a step can take, and the table of the program's durations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timing {
    /// The longest time that a ready thread takes for its next step. It is always positive.
    pub step: Nanos,
    /// The distinct durations of the program. The first is 0.
    pub durations: Vec<Nanos>,
    /// The longest duration that the model states. Durations that result from arithmetic on variables do not count.
    pub longest_stated: Nanos,
    /// What the program compares its instants with. An *instant* is a stored reading of a clock.
    pub stamps: Stamps,
    /// How the report of an execution rounds times. If this is `None`, times are printed exactly. The search does not read this
    /// field.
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

/// The key that sets the longest time of a step. The resolver receives the value as a parameter with this name.
pub const STEP_KEY: &str = "time.step";

impl Type {
    /// Whether the values of this type are indexes into [`Timing::durations`].
    pub fn is_duration(&self) -> bool {
        matches!(self, Type::Duration { .. })
    }
}

impl Program {
    /// Formats a time of this program for a message, as in `3 ticks` or `30 s`.
    pub fn describe_time(&self, time: Ticks) -> String {
        match &self.timing {
            Some(timing) => fencepost_document::duration::format(timing.duration(time)),
            None => counted(time, "tick"),
        }
    }
}
