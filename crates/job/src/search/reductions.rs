//! [`Reductions`]: what a search may leave out. `docs/internals/soundness.md` has the arguments.

use super::access::{Accesses, Keys, Rows};
use super::goal::Goal;
use crate::design::{Design, Fault};

/// Only tests turn one off.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reductions {
    /// An attempt forgets what no later step needs.
    pub forgets: bool,
    /// A step without an instruction or a condition is only a place to fail, which the next step is too.
    pub merges_steps: bool,
    /// A key that can be lost at any time keeps nobody out.
    pub frees_keys: bool,
    /// A late request that would be refused or skipped now will always be, so it arrives at once.
    pub drops_futile_requests: bool,
    /// Workers with the same job are alike.
    pub sorts_workers: bool,
    /// Pieces of work that share nothing are searched one by one.
    pub separates_pieces: bool,
    /// A proof is first tried with fewer conditions that can keep an attempt from a step.
    pub omits_conditions: bool,
}

impl Reductions {
    pub const ALL: Reductions = Reductions {
        forgets: true,
        merges_steps: true,
        frees_keys: true,
        drops_futile_requests: true,
        sorts_workers: true,
        separates_pieces: true,
        omits_conditions: true,
    };
}

/// What can keep an attempt from a step.
#[derive(Clone, Copy)]
pub(super) struct Conditions {
    /// The keys that have a holder.
    pub keys: Keys,
    /// The rows that compare versions and tokens.
    pub rows: Rows,
    pub has_record: bool,
}

impl Conditions {
    /// The last are exact. The others only add executions, because an attempt that would be refused can lose its answer instead.
    pub(super) fn all(
        design: &Design,
        accesses: &Accesses,
        goal: Goal,
        reductions: Reductions,
    ) -> Vec<Conditions> {
        let needs_holders = goal == Goal::Deadlock;
        let frees_keys =
            reductions.frees_keys && !needs_holders && design.faults.contains(&Fault::LostLock);
        let exact = Conditions {
            keys: if frees_keys {
                accesses.tested_keys
            } else {
                Keys::MAX
            },
            rows: Rows::MAX,
            has_record: true,
        };
        if !reductions.omits_conditions || !design.faults.contains(&Fault::LostAnswer) {
            return vec![exact];
        }
        let of_goal = Conditions {
            rows: goal.rows(accesses),
            has_record: goal.needs_record(),
            ..exact
        };
        // A message that is skipped at a key is never attempted again, unlike one that fails.
        let fewest = Conditions {
            keys: if needs_holders {
                Keys::MAX
            } else {
                accesses.expiring_keys
            },
            rows: 0,
            ..of_goal
        };
        vec![fewest, of_goal, exact]
    }
}
