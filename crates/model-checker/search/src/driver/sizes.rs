//! [`Sizes`] has the numbers of states at which the driver changes its strategy. They are tuning
//! choices, and do not change any verdict.
//!
//! The driver can search other versions of a model. A *narrow* version has fewer executions and can
//! only find violations, and a *wide* version has more executions and can only prove properties. A
//! *probe* is a short search for a violation. A *shortcut* tries a proof in a wide version first.
//! An *alternative* is a very wide version, for which a large search is suspended. A *turn* is the
//! number of states that a search gets before another search may run. A *monitor* is the state that
//! is added to the model to detect the violations of a property.
//!
//! A model with real durations is searched in *rounds*, which store *zones* in place of states. A
//! *suspect* is a possible violation that still has to be confirmed. The *slice* is a copy of the
//! model without its timers.

/// The sizes at which a search changes its plan. They count states or zones, so every choice is deterministic.
///
/// They change only the time that a check takes. `tests/engines/sizes.rs` compares the results for other values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sizes {
    /// A search with more states may be split into one search for each monitor. The other sizes for
    /// models in ticks are fractions or multiples of this size, so it must be at least 256.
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
    /// Each turn of a shortcut is this many times as large as the previous turn.
    pub(super) const GROWTH: usize = 32;

    /// A large search is split if the model without monitors has at most this many states.
    pub(super) fn small_model(self) -> usize {
        self.large / 4
    }

    /// The number of states for the probe that runs before a shortcut.
    pub(super) fn probe(self) -> usize {
        self.large / 32
    }

    /// A proof without pauses can be as small as a probe, so its probe gets only this much per property.
    pub(super) fn probe_per_property(self) -> usize {
        self.probe() / 8
    }

    /// A proof with fewer states than this continues after an [urgent](crate::Pass::urgent)
    /// violation.
    pub(super) fn cheap_proof(self) -> usize {
        self.large / 2
    }

    /// The number of states at which a search is first suspended, so that its
    /// [alternatives](super::alternatives) can run.
    pub(super) fn first_suspension(self) -> usize {
        self.large / 8
    }

    /// With a duration of this many ticks, a large proof is tried in real time.
    pub(super) fn long_duration(self) -> usize {
        self.large >> 14
    }

    /// The number of states at which the search of a model with such a long duration is first
    /// suspended.
    pub(super) fn before_zones(self) -> usize {
        self.first_suspension() / 8
    }

    /// The number of zones that are worth searching in order to save about this many states. `None`
    /// if the states are too few.
    pub(super) fn zones_against(self, states: usize) -> Option<usize> {
        (states >= self.first_suspension())
            .then(|| states.saturating_mul(1024) / self.first_suspension())
    }

    /// A proof of liveness with more states than this waits for a probe that looks for a loop.
    pub(super) fn before_loops(self) -> usize {
        self.large / 2
    }

    /// The size of a shortcut's first turn. After each turn, the narrowest version of the model
    /// gets a quarter as many states.
    pub(super) fn first_turn(self) -> usize {
        8 * self.large
    }

    /// The suspects of a round are first probed at this many zones. Later probes follow soon after a property gets its
    /// first suspect, and whenever the number has doubled.
    pub(crate) fn first_zone_probe(self) -> usize {
        self.many_zones / 8
    }
}
