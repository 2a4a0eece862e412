//! [`Sizes`]: where a search changes its plan.

/// The sizes at which a search changes its plan. They count states or zones, so every choice is deterministic.
///
/// They change only the time that a check takes. `tests/engines/sizes.rs` compares the results for other values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sizes {
    /// A search with more states may be split by monitor. The other sizes in ticks follow from it, so it is at least 256.
    pub large: usize,
    /// From this many zones on, a round looks ahead for violations, and tries the slice.
    pub many_zones: usize,
}

impl Default for Sizes {
    fn default() -> Sizes {
        Sizes {
            large: if cfg!(test) { 1 << 8 } else { 1 << 19 },
            many_zones: 8_000,
        }
    }
}

impl Sizes {
    /// The ratio of one turn of a shortcut to the last.
    pub(super) const GROWTH: usize = 32;

    /// A large search is split if the model without monitors has at most this many states.
    pub(super) fn small_model(self) -> usize {
        self.large / 4
    }

    /// A probe before a shortcut.
    pub(super) fn probe(self) -> usize {
        self.large / 32
    }

    /// A proof without pauses can be as small as a probe, so its probe gets only this much per property.
    pub(super) fn probe_per_property(self) -> usize {
        self.probe() / 8
    }

    /// A smaller proof goes on after an [urgent](crate::Pass::urgent) violation.
    pub(super) fn cheap_proof(self) -> usize {
        self.large / 2
    }

    /// A search is first suspended here, for its [alternatives](super::alternatives).
    pub(super) fn first_suspension(self) -> usize {
        self.large / 8
    }

    /// With a duration of this many ticks, a large proof is tried in real time.
    pub(super) fn long_duration(self) -> usize {
        self.large >> 14
    }

    /// The search of such a model is first suspended here.
    pub(super) fn before_zones(self) -> usize {
        self.first_suspension() / 8
    }

    /// The zones that are worth trying to save about this many states. `None` if those are too few.
    pub(super) fn zones_against(self, states: usize) -> Option<usize> {
        (states >= self.first_suspension())
            .then(|| states.saturating_mul(1024) / self.first_suspension())
    }

    /// A larger proof of progress waits for a probe that looks for a loop.
    pub(super) fn before_loops(self) -> usize {
        self.large / 2
    }

    /// The first turn of a shortcut. After each, the narrowest program gets a quarter as much.
    pub(super) fn first_turn(self) -> usize {
        8 * self.large
    }

    /// The suspects of a round are first probed at this many zones. Later probes follow soon after a property gets its
    /// first suspect, and whenever the number has doubled.
    pub(crate) fn first_zone_probe(self) -> usize {
        self.many_zones / 8
    }
}
