//! A second checker for jobs, with which the tests compare the product's search.
//!
//! It is written from `docs/reference/jobs.md` and `docs/reference/job-rule.md` alone, and shares
//! no code with the product. It keeps real symbolic values and tries every interleaving, so its
//! state space is often infinite. Every violation that it reports has an execution, but the
//! absence of a violation is proved only if the search is complete.

mod data;
mod design;
mod judge;
mod moves;
mod parse;
mod search;
mod state;
mod team;

use std::collections::BTreeSet;

use moves::Faults;
use search::Search;

/// The names of violated properties.
type Violations = BTreeSet<&'static str>;

/// The result of [`check`].
#[derive(Debug)]
pub(crate) struct Verdict {
    pub violations: BTreeSet<&'static str>,
    /// Whether every state of every team was visited.
    pub is_complete: bool,
}

/// Searches every number of workers from 1 to `workers`, and visits up to `max_states` in all.
///
/// `jobs` are valid lines in their standard spelling, separated by ` | `. `faults` are the words
/// of `only-fault`.
pub(crate) fn check(jobs: &str, workers: usize, faults: &[&str], max_states: usize) -> Verdict {
    let design = parse::design(jobs, workers);
    let faults = Faults::named(faults);
    let teams = team::all(&design, workers, faults.redelivery);
    let mut unfinished: Vec<Search> = teams.iter().map(|team| Search::new(team, faults)).collect();
    let mut violations = Violations::new();
    let mut states_left = max_states;
    // The teams take turns, so that a large team cannot use up the limit of the others.
    while !unfinished.is_empty() && states_left > 0 {
        let turn = (states_left / unfinished.len()).clamp(1, 256);
        unfinished.retain_mut(|search| {
            states_left -= search.visit(turn.min(states_left), &mut violations);
            !search.is_complete()
        });
    }
    Verdict {
        violations,
        is_complete: unfinished.is_empty(),
    }
}
