//! Visits the states of one team, in the order of their number of faults.

use std::collections::{HashSet, VecDeque};
use std::hash::{Hash, Hasher};

use super::Violations;
use super::data::Terms;
use super::judge::Judge;
use super::moves::{Faults, Moves};
use super::state::State;
use super::team::Team;

pub(super) struct Search<'a> {
    team: &'a Team<'a>,
    faults: Faults,
    terms: Terms,
    judge: Judge<'a>,
    seen: HashSet<Box<[u8]>>,
    /// The states that are still to be visited. They all have the same number of faults.
    unvisited: Vec<State>,
    /// The visited states whose faults are still to be tried. The first has the fewest faults.
    before_faults: VecDeque<State>,
}

impl<'a> Search<'a> {
    pub(super) fn new(team: &'a Team<'a>, faults: Faults) -> Search<'a> {
        let mut terms = Terms::default();
        let mut search = Search {
            team,
            faults,
            judge: Judge::new(team, &mut terms),
            terms,
            seen: HashSet::new(),
            unvisited: Vec::new(),
            before_faults: VecDeque::new(),
        };
        search.add(vec![State::new(team)]);
        search
    }

    pub(super) fn is_complete(&self) -> bool {
        self.unvisited.is_empty() && self.before_faults.is_empty()
    }

    /// Visits up to `limit` more states, and returns their number.
    pub(super) fn visit(&mut self, limit: usize, violations: &mut Violations) -> usize {
        let mut visited = 0;
        while visited < limit {
            let mut moves = Moves {
                team: self.team,
                faults: self.faults,
                terms: &mut self.terms,
                violations,
            };
            let next = if let Some(state) = self.unvisited.pop() {
                visited += 1;
                let next = moves.free(&state);
                if moves.is_stuck(&state) {
                    violations.insert("stuck-lock");
                }
                if state.has_ended() {
                    self.judge.judge(&state, &mut self.terms, violations);
                }
                self.before_faults.push_back(state);
                next
            } else if let Some(state) = self.before_faults.pop_front() {
                moves.costly(&state)
            } else {
                break;
            };
            self.add(next);
        }
        visited
    }

    fn add(&mut self, states: Vec<State>) {
        let mut bytes = Bytes(Vec::with_capacity(256));
        for mut state in states {
            state.rank_counters(self.team.design);
            bytes.0.clear();
            state.hash(&mut bytes);
            if !self.seen.contains(bytes.0.as_slice()) {
                self.seen.insert(bytes.0.as_slice().into());
                self.unvisited.push(state);
            }
        }
    }
}

/// Collects everything that a derived `Hash` writes, which is an exact and compact copy of a state.
struct Bytes(Vec<u8>);

impl Hasher for Bytes {
    fn write(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    fn write_usize(&mut self, number: usize) {
        match u8::try_from(number) {
            Ok(small) if small < u8::MAX => self.0.push(small),
            _ => {
                self.0.push(u8::MAX);
                self.write(&number.to_le_bytes());
            }
        }
    }

    fn finish(&self) -> u64 {
        unreachable!("only the collected bytes are used")
    }
}
