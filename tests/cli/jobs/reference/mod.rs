//! A second checker of `docs/reference/jobs.md`, which shares only the parser with the product.
//!
//! It has real version numbers and tokens, any earlier version from a replica, an expiry for every key and an error at every
//! step. Its states therefore have no bound, and it visits those with the fewest faults and restarts first.

mod plan;
mod state;
mod steps;
mod workers;

use std::collections::BTreeSet;

use fencepost_job::{Fault, Job};

use state::{State, States};
use workers::Moves;

pub(super) type Harms<'a> = BTreeSet<&'a str>;

/// The most faults and restarts in one execution. A job that restarts for ever would otherwise overflow its versions.
const MAX_SETBACKS: usize = 8;

pub(super) struct Search {
    teams: Vec<Vec<plan::Plan>>,
    faults: Vec<Fault>,
    harms: Harms<'static>,
    seen: States,
    setbacks: usize,
    /// The states of this round, which all take `setbacks` faults and restarts.
    round: Vec<State>,
    /// The states of the round before, whose faults and restarts are yet to be tried.
    sources: Vec<State>,
}

impl Search {
    /// Visits every state that takes no fault and no restart.
    pub(super) fn new(jobs: &[Job], workers: usize, faults: &[Fault]) -> Search {
        let mut search = Search {
            teams: plan::teams(jobs, workers, faults.contains(&Fault::Redelivery)),
            faults: faults.to_vec(),
            harms: Harms::new(),
            seen: States::default(),
            setbacks: 0,
            round: Vec::new(),
            sources: Vec::new(),
        };
        search.visit(Vec::from_iter((0..search.teams.len()).map(State::first)));
        search
    }

    /// The harms so far. Each is real, but more states may show more of them.
    pub(super) fn harms(&self) -> &Harms<'static> {
        &self.harms
    }

    /// Goes on until it has visited this many states, or all.
    pub(super) fn extend_to(&mut self, states: usize) {
        while self.seen.len() < states {
            if self.sources.is_empty() {
                if self.round.is_empty() || self.setbacks == MAX_SETBACKS {
                    return;
                }
                self.sources = std::mem::take(&mut self.round);
                self.setbacks += 1;
            }
            // A scattered order spreads an unfinished round over all teams and steps.
            let index = self.seen.len() * 7919 % self.sources.len();
            let source = self.sources.swap_remove(index);
            let next = self.moves(&source).setbacks();
            self.visit(next);
        }
    }

    fn visit(&mut self, mut open: Vec<State>) {
        while let Some(state) = open.pop() {
            if self.seen.insert(state) {
                let mut moves = self.moves(&state);
                moves.judge();
                open.extend(moves.progress());
                self.round.push(state);
            }
        }
    }

    fn moves<'a>(&'a mut self, state: &'a State) -> Moves<'a> {
        Moves {
            state,
            team: &self.teams[state.team],
            faults: &self.faults,
            harms: &mut self.harms,
        }
    }
}
