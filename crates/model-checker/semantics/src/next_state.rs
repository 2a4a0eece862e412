//! The partitioned next-state interface between models and search engines, after LTSmin's PINS.
//!
//! A state is a vector with one small integer per [`Slot`]. Transitions are partitioned into
//! [`Group`]s with declared read and write sets: a group behaves identically in all states that
//! agree on its read set. The tick is partitioned into [`TickPart`]s over disjoint slots.
//!
//! The *tick* is the transition that advances time, and an *urgency condition* keeps it from happening. To *normalise* a state is
//! to renumber its counters and ids, so that equivalent states become equal. For liveness, *facts* are bits that describe a state
//! and *marks* are bits that describe a transition. An *acceptance condition* says which facts and marks make a cycle a violation.

pub use crate::property::acceptance::AcceptanceCondition;
use crate::property::{CheckId, CheckSet};
pub use crate::slots::{IDS_PER_POOL, Owner, Slot, SlotSet, SlotType, Slots, TickPart};
use fencepost_language::program::{ClassId, ClientId, ServiceId};

/// A transition group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// The group's display name, such as `A: acquire` or `A pauses`.
    pub label: String,
    /// The slots that the group's guard and effect depend on.
    pub reads: SlotSet,
    /// The slots that the group may change, before normalisation.
    pub writes: SlotSet,
    /// Guard conjuncts of the form slot = value. The first slot belongs to the group's owner.
    pub needs: Vec<(u16, u16)>,
}

/// The cost and marks of a transition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct TransitionLabel {
    /// The number of faults that the transition costs.
    pub faults: u8,
    /// The transition's liveness marks (see [`crate::property::marks`]).
    pub marks: u32,
}

/// A model as the search engines see it.
///
/// Transitions are ordered by group, then as [`NextState::fire`] visits them, with the tick last. A
/// transition's index is its *choice*; the interpreter lists its events in the same order.
pub trait NextState: Send + Sync + std::fmt::Debug {
    /// The slots.
    fn slots(&self) -> &[Slot];
    /// The groups, in the order in which a state lists its transitions.
    fn groups(&self) -> &[Group];
    /// A slot that is not zero wherever a group is enabled. Like [`Group::needs`], it saves looking at the group.
    fn needs_nonzero(&self, _: usize) -> Option<u16> {
        None
    }
    /// Values of the slot of [`NextState::needs_nonzero`] at which the group is disabled.
    fn disabling_values(&self, _: usize) -> &[u16] {
        &[0]
    }
    /// The parts of the tick.
    fn parts(&self) -> &[TickPart];
    /// The read set of [`NextState::can_tick`].
    fn tick_reads(&self) -> &SlotSet;
    /// The normalised initial state.
    fn initial(&self) -> Vec<u16>;
    /// Visits each transition of a group with its successor, before normalisation.
    ///
    /// # Errors
    /// On a run-time error in the model.
    fn fire(
        &self,
        group: usize,
        state: &Slots,
        visit: &mut dyn FnMut(TransitionLabel, &Slots),
    ) -> Result<(), String>;
    /// Whether the tick is enabled: nothing urgent is left.
    fn can_tick(&self, state: &Slots) -> bool;
    /// The read sets of the urgency conditions, which can be cached separately. If there are any,
    /// the tick is enabled exactly when none [holds](NextState::is_urgent).
    fn urgency_reads(&self) -> &[SlotSet] {
        &[]
    }
    /// Whether an urgency condition holds.
    fn is_urgent(&self, index: usize, state: &Slots) -> bool {
        let _ = index;
        !self.can_tick(state)
    }
    /// Indices of the urgency conditions that can recur without a tick. Time can only stop in a cycle of states
    /// in each of which one of them holds. If there are none, engines do not look for stopped time.
    fn recurring_urgencies(&self) -> Vec<usize> {
        Vec::new()
    }
    /// Whether a bound removes a fault-free transition from this state.
    fn is_cut(&self, _: &Slots) -> bool {
        false
    }
    /// Applies the tick to one part.
    fn tick(&self, part: usize, state: &mut Slots);
    /// The label of the tick.
    fn tick_kind(&self) -> TransitionLabel;
    /// What to check, and how a violation shows.
    fn checks(&self) -> &Checks;
    /// The slot with a bit for each of [`Checks::safety`] that the last transition violated. It is cleared before each
    /// transition. `None` without safety properties.
    fn violated(&self) -> Option<u16>;
    /// The liveness facts of a state, one bit each.
    fn facts(&self, state: &Slots) -> u64;
    /// Every slot that [`NextState::facts`] depends on.
    fn fact_reads(&self) -> SlotSet {
        (0..).take(self.slots().len()).collect()
    }
    /// The classes of symmetric clients, each with at least two.
    fn like_clients(&self) -> &[Vec<ClientId>];
    /// The services whose servers are symmetric.
    fn like_servers(&self) -> &[ServiceId];
    /// The slots that are computed from others and not stored, in dependency order.
    fn derived(&self) -> &[u16];
    /// Computes the derived slots.
    fn derive(&self, state: &mut Slots);
    /// Slot ranges that must be sorted again after normalisation.
    fn lists(&self) -> &[std::ops::Range<u16>] {
        &[]
    }

    /// The distance between the keys of a counter class. The values of a [`SlotType::Rank`] slot, counted from its
    /// offset, are normalised separately in each block of this length.
    fn key_stride(&self, _: ClassId) -> u16 {
        u16::MAX
    }

    /// Called during normalisation with the number of live ids in a pool, which the model may
    /// limit.
    fn note_live_ids(&self, _: usize) {}

    /// A description of the model that is identical in every process of a search.
    fn subject(&self) -> String {
        String::new()
    }
    /// The speculative assumptions that have failed, one bit each. If any has, the results are
    /// invalid and the model must be rebuilt without it.
    fn failed_assumptions(&self) -> u64 {
        0
    }
    /// Merges another process's failed assumptions.
    fn merge_failed_assumptions(&self, _: u64) {}
    /// The coverage so far, in a format private to the model.
    fn encoded_coverage(&self) -> Vec<u8> {
        Vec::new()
    }
    /// Merges another process's coverage.
    fn merge_coverage(&self, _: &[u8]) {}
}

/// The properties of a [`NextState`] model.
#[derive(Clone, Debug)]
pub struct Checks {
    /// All properties that are checked.
    pub asked: CheckSet,
    /// The safety properties, in the order of the bits of [`NextState::violated`].
    pub safety: Vec<CheckId>,
    /// The acceptance conditions of the liveness properties.
    pub acceptance: Vec<AcceptanceCondition>,
    /// For the properties whose conditions distinguish between clients, weaker conditions that do not. A cycle that meets one of
    /// the original conditions also meets one of these weaker conditions.
    pub relaxed: Vec<AcceptanceCondition>,
}
