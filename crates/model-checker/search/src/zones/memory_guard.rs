//! Cancels a search of zones at the memory limit.
//!
//! A model with real durations is searched as a *timed automaton*. Its nodes are *locations*, which
//! are states without the ages of their timers, and its *edges* are the steps between them. A
//! *zone* is a set of possible ages of the timers. The search does not track its allocations, so
//! this file estimates how much more memory it may soon need. `cancel::reserve` cancels the search
//! if that much is not available.

use std::time::Duration;

use web_time::Instant;

/// The number of new locations and zones between two checks of the memory limit.
const MEMORY_INTERVAL: usize = 256;

/// The least time between two such checks, each of which reads several files.
const MEMORY_PERIOD: Duration = Duration::from_millis(20);

/// The bytes for what a search allocates between two checks, and for its cancellation and report.
const HEADROOM: usize = 4 << 20;

/// The tables that double when they are full take about this much for each location.
const BYTES_PER_LOCATION: usize = 256;

/// The algorithms for shortest paths and strongly connected components take about this much for
/// each location and each edge.
const BYTES_PER_ELEMENT: usize = 64;

pub(super) struct MemoryGuard {
    /// The locations and zones that have been made.
    growth: usize,
    next_check: Instant,
}

impl MemoryGuard {
    pub(super) fn new() -> MemoryGuard {
        MemoryGuard {
            growth: 0,
            next_check: Instant::now(),
        }
    }

    /// Counts a new location or zone of an automaton with this many locations.
    pub(super) fn note_growth(&mut self, locations: usize) {
        self.growth += 1;
        if self.growth.is_multiple_of(MEMORY_INTERVAL) && Instant::now() >= self.next_check {
            self.next_check = Instant::now() + MEMORY_PERIOD;
            crate::cancel::reserve(HEADROOM + BYTES_PER_LOCATION * locations);
        }
    }
}

/// Cancels the search unless there is room for a graph algorithm on this many locations and edges.
/// A small graph is not checked, because it fits in the headroom.
pub(super) fn reserve_for_graph(elements: usize) {
    let bytes = BYTES_PER_ELEMENT * elements;
    if bytes > HEADROOM / 4 {
        crate::cancel::reserve(HEADROOM + bytes);
    }
}
