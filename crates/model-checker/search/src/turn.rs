//! [`Turn`]: how far a search may run before it is suspended, so that another search can run.
//!
//! The *frontier* of a search is the states that it has found but not yet expanded, so its size estimates the remaining work. The
//! search of a model with real durations counts *zones*, which are sets of states that differ only in the ages of their timers.

use std::any::Any;
use std::fmt;
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};

use crate::threads::lock;

/// How far an unfinished search has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Size {
    /// The number of states or zones that the search has found.
    pub states: usize,
    /// The number of states or zones that wait to be expanded.
    pub frontier: usize,
}

impl Size {
    pub(crate) fn of(states: u64, expanded: u64) -> Size {
        let count = |count| usize::try_from(count).unwrap_or(usize::MAX);
        Size {
            states: count(states),
            frontier: count(states.saturating_sub(expanded)),
        }
    }
}

/// A search gets `least` states. It goes on up to `most`, as long as its frontier is no larger than `frontier`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Turn {
    least: usize,
    most: usize,
    frontier: usize,
}

impl Turn {
    pub(crate) const fn of(states: usize) -> Turn {
        Turn {
            least: states,
            most: states,
            frontier: 0,
        }
    }

    /// The turn of a search that may replace the suspended search `rival`. It gets a quarter as many states as the rival has. It
    /// gets more, up to four times as many, only while its frontier is no larger than the rival's, so that it is likely to end
    /// first.
    pub(crate) fn against(rival: Size) -> Turn {
        Turn {
            least: rival.states / 4,
            most: rival.states.saturating_mul(4),
            frontier: rival.frontier,
        }
    }

    pub(crate) fn at_least(self, states: usize) -> Turn {
        Turn {
            least: self.least.max(states),
            ..self
        }
    }

    pub(crate) fn at_most(self, states: usize) -> Turn {
        Turn {
            least: self.least.min(states),
            most: self.most.min(states),
            ..self
        }
    }

    pub(crate) fn is_over(self, own: Size) -> bool {
        own.states > self.least && (own.states > self.most || own.frontier > self.frontier)
    }
}

/// A place where an engine can leave its work, to continue from it in a later pass. Reusing the work does not change the findings.
#[derive(Clone, Default)]
pub struct Continuation(Arc<Mutex<Option<Box<dyn Any + Send>>>>);

impl Continuation {
    pub(crate) fn keep<T: Any + Send>(&self, search: T) {
        *lock(&self.0) = Some(Box::new(search));
    }

    pub(crate) fn take<T: Any>(&self) -> Option<T> {
        lock(&self.0).take()?.downcast().ok().map(|search| *search)
    }
}

impl fmt::Debug for Continuation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Continuation")
    }
}
