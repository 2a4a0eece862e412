//! The cycles that violate a liveness property.
//!
//! A *liveness* property says that something good eventually happens, so its counterexample ends in a cycle (a *loop*) that can
//! repeat forever. The search recognises such a cycle by two kinds of bits: *facts* describe a state, and *marks* describe a
//! transition. All numbers in this file are masks of those bits.

use super::CheckId;

/// Describes the loops that violate a liveness property. Such a loop is reachable and does not contain a fault. `with`, `without`
/// and `never` restrict the states and transitions that it may use. `each` and `fair` say what it must contain, which is known as
/// a generalised Büchi condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AcceptanceCondition {
    /// The property that such a loop violates.
    pub property: CheckId,
    /// Facts that all states of the loop have.
    pub with: u64,
    /// Facts that no state of the loop has.
    pub without: u64,
    /// Marks that no transition of the loop has.
    pub never: u32,
    /// For each mask in this list, at least one transition of the loop has one of the mask's marks.
    pub each: Vec<u32>,
    /// The fairness conditions, as pairs of marks and facts. For each pair, some transition of the loop has one of the marks, or
    /// some state has one of the facts.
    pub fair: Vec<(u32, u64)>,
}

impl AcceptanceCondition {
    /// Whether the condition depends on facts of states, and not only on marks.
    #[must_use]
    #[inline]
    pub fn needs_facts(&self) -> bool {
        let fair = self.fair.iter().any(|(_, facts)| *facts != 0);
        self.with | self.without != 0 || fair
    }
}
