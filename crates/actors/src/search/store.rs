//! The set of states that a search of actors has visited.
//!
//! A state consists of a *world* (the actors, messages and timers), the number of faults that are left, and a *zone* (a set of clock
//! values). A state *covers* another state of the same world if it has at least as many faults left and its zone includes the
//! other's zone. The covered state then need not be searched. To *join* two zones is to replace them with one zone that contains
//! both. The search's `Precision` decides when that happens.

use std::collections::HashMap;
use std::iter;
use std::sync::Arc;

use fencepost_dbm::Zone;
use foldhash::fast::FixedState;

use super::precision::Precision;
use crate::semantics::value::hash;
use crate::semantics::world::{FaultsLeft, World};

/// Identifies a world, apart from its faults left and the evidence of its last step.
pub(super) fn key(world: &World) -> u64 {
    let World {
        actors,
        timers,
        choices,
        network,
        deferred,
        is_beyond_boundary,
        watchdogs,
        ledger,
        failure,
        faults_left: _,
    } = world;
    debug_assert!(ledger.evidence.is_empty());
    hash(&(
        actors,
        timers,
        choices,
        network,
        deferred,
        watchdogs,
        ledger,
        failure,
        is_beyond_boundary,
    ))
}

/// What a replay needs to find a state among the successors of its parent.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Fingerprint {
    pub(super) world: u64,
    pub(super) zone: u64,
}

impl Fingerprint {
    pub(super) fn new(world: &World, zone: &Zone) -> Self {
        Fingerprint {
            world: hash(world),
            zone: hash(zone),
        }
    }
}

#[derive(Default)]
pub(super) struct Store {
    /// The numbers of each world's states that have not been replaced.
    worlds: HashMap<u64, smallvec::SmallVec<usize, 2>, FixedState>,
    states: Vec<Stored>,
    /// Whether any zones have been joined. A joined zone can contain clock values that no execution reaches.
    pub(super) has_joined: bool,
}

struct Stored {
    parent: Option<usize>,
    /// The first state with the same world and faults.
    first: usize,
    fingerprint: Fingerprint,
    faults_left: FaultsLeft,
    /// `None` once a later state covers this one.
    zone: Option<Arc<Zone>>,
}

impl Stored {
    fn zone(&self) -> &Zone {
        self.zone
            .as_ref()
            .expect("a listed state has not been replaced")
    }
}

fn allows_all(more: &FaultsLeft, fewer: &FaultsLeft) -> bool {
    more.iter()
        .zip(fewer)
        .all(|(more, fewer)| more.is_at_least(*fewer))
}

impl Store {
    pub(super) fn worlds(&self) -> usize {
        self.worlds.len()
    }

    /// Whether a stored state covers the given state. Returns `None` if the world is new.
    pub(super) fn covers(&self, key: u64, world: &World, zone: &Zone) -> Option<bool> {
        let mut known = self
            .worlds
            .get(&key)?
            .iter()
            .rev()
            .map(|number| &self.states[*number]);
        Some(known.any(|old| {
            allows_all(&old.faults_left, &world.faults_left) && old.zone().includes(zone)
        }))
    }

    /// Returns the state's number, and the zone from which the search goes on.
    pub(super) fn insert(
        &mut self,
        precision: Precision,
        parent: Option<usize>,
        key: u64,
        world: &World,
        exact: Arc<Zone>,
    ) -> (usize, Arc<Zone>) {
        let known = self.worlds.entry(key).or_default();
        let number = self.states.len();
        let (mut zone, mut first) = (exact.clone(), number);
        for old in known.iter().map(|number| &self.states[*number]) {
            if old.faults_left != world.faults_left {
                continue;
            }
            first = old.first;
            if precision.joins(world, &zone, old.zone()) && !zone.includes(old.zone()) {
                Arc::make_mut(&mut zone).join(old.zone());
                self.has_joined = true;
            }
        }
        known.retain(|number| {
            let old = &mut self.states[*number];
            if allows_all(&world.faults_left, &old.faults_left) && zone.includes(old.zone()) {
                old.zone = None;
            }
            old.zone.is_some()
        });
        known.push(number);
        self.states.push(Stored {
            parent,
            first,
            fingerprint: Fingerprint::new(world, &exact),
            faults_left: world.faults_left.clone(),
            zone: Some(zone.clone()),
        });
        (number, if precision.can_miss() { exact } else { zone })
    }

    pub(super) fn is_replaced(&self, number: usize) -> bool {
        self.states[number].zone.is_none()
    }

    /// Returns two paths from an initial state to `last`. The first path goes through the state in which each world was first
    /// reached, and is shorter. The second path follows the real parents, and can always be replayed unless zones were joined.
    pub(super) fn trails(&self, last: Option<usize>) -> [Vec<Fingerprint>; 2] {
        [true, false].map(|takes_first| {
            let state = |number: usize| {
                let own = &self.states[number];
                if takes_first {
                    &self.states[own.first]
                } else {
                    own
                }
            };
            let states = iter::successors(last.map(state), |child| child.parent.map(state));
            let mut trail = Vec::from_iter(states.map(|state| state.fingerprint));
            trail.reverse();
            trail
        })
    }
}
