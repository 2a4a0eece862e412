//! The cycles that violate a liveness property.

use super::CheckId;

/// A liveness violation: a reachable fault-free cycle within a restricted subgraph that meets a
/// generalised Büchi condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AcceptanceCondition {
    /// The property that it violates.
    pub property: CheckId,
    /// Facts that all states of the loop have.
    pub with: u64,
    /// Facts that none of them has.
    pub without: u64,
    /// Marks that no transition of the loop has.
    pub never: u32,
    /// For each of these, at least one transition of the loop has one of the marks.
    pub each: Vec<u32>,
    /// Fairness: for each pair, some transition has one of the marks or some state has one of the
    /// facts.
    pub fair: Vec<(u32, u64)>,
}

impl AcceptanceCondition {
    /// Whether it depends on facts of states.
    #[must_use]
    #[inline]
    pub fn needs_facts(&self) -> bool {
        let fair = self.fair.iter().any(|(_, facts)| *facts != 0);
        self.with | self.without != 0 || fair
    }
}
