//! The state of an execution.

use super::data::{Attempt, Data};
use super::design::Design;
use super::team::Team;

#[derive(Clone, Copy, Hash, PartialEq)]
pub(super) enum Phase {
    /// The attempt is before the step with this index, or after its last step.
    Before(usize),
    Ended {
        has_succeeded: bool,
    },
}

#[derive(Clone, Hash)]
pub(super) struct Worker {
    pub phase: Phase,
    pub attempt: Attempt,
    /// The step of a late request, and what its attempt knew when it sent the request.
    pub late: Option<(usize, Attempt)>,
}

#[derive(Clone, Copy, Hash)]
pub(super) struct Holder {
    pub unit: usize,
    /// The worker, or `None` if the key has outlived the attempt and can expire.
    pub worker: Option<usize>,
}

#[derive(Clone, Copy, Default, Hash)]
pub(super) struct Key {
    pub last_grant: usize,
    pub holder: Option<Holder>,
}

impl Key {
    pub(super) fn worker(&self) -> Option<usize> {
        self.holder?.worker
    }
}

#[derive(Clone, Hash)]
pub(super) struct State {
    pub data: Data,
    pub keys: Vec<Key>,
    pub workers: Vec<Worker>,
}

impl State {
    pub(super) fn new(team: &Team) -> State {
        let worker = Worker {
            phase: Phase::Before(0),
            attempt: Attempt::new(team.design),
            late: None,
        };
        State {
            data: Data::new(team.design, team.units.len()),
            keys: vec![Key::default(); team.design.key_count],
            workers: vec![worker; team.workers.len()],
        }
    }

    pub(super) fn has_ended(&self) -> bool {
        let has_ended =
            |worker: &Worker| matches!(worker.phase, Phase::Ended { .. }) && worker.late.is_none();
        self.workers.iter().all(has_ended)
    }

    /// Replaces versions and grants by their ranks. They are only ever compared, so this changes
    /// no result, but it makes the state space of many jobs finite.
    pub(super) fn rank_counters(&mut self, design: &Design) {
        for (row, uses) in design.rows.iter().enumerate() {
            // The history keeps the old versions of a row that is read from a replica.
            if !uses.is_read_from_replica {
                rank(|visit| self.each_version(row, visit));
            }
        }
        for key in 0..self.keys.len() {
            rank(|visit| self.each_grant(key, visit));
        }
    }

    fn attempts(&mut self) -> impl Iterator<Item = &mut Attempt> {
        self.workers.iter_mut().flat_map(|worker| {
            let late = worker.late.as_mut().map(|(_, attempt)| attempt);
            late.into_iter().chain([&mut worker.attempt])
        })
    }

    fn each_version(&mut self, row: usize, visit: &mut dyn FnMut(&mut usize)) {
        visit(&mut self.data.rows[row].content.version);
        visit(&mut self.data.rows[row].polled_version);
        for attempt in self.attempts() {
            if let Some(Some(read)) = attempt.reads.get_mut(row) {
                visit(&mut read.version);
            }
        }
        let writes = self
            .data
            .rows
            .iter_mut()
            .filter_map(|row| row.last_write.as_mut());
        for versions in writes
            .map(|write| &mut write.versions)
            .chain([&mut self.data.cache])
        {
            if let Some(Some(version)) = versions.get_mut(row) {
                visit(version);
            }
        }
    }

    fn each_grant(&mut self, key: usize, visit: &mut dyn FnMut(&mut usize)) {
        visit(&mut self.keys[key].last_grant);
        for attempt in self.attempts() {
            if let Some(Some(grant)) = attempt.grants.get_mut(key) {
                visit(grant);
            }
        }
        for row in &mut self.data.rows {
            if let Some(grant) = row
                .last_write
                .as_mut()
                .and_then(|write| write.grants[key].as_mut())
            {
                visit(grant);
            }
            if let Some((_, grant)) = row.token.as_mut().filter(|token| token.0 == key) {
                visit(grant);
            }
        }
    }
}

/// Replaces each number that `each` visits by the count of the distinct smaller numbers.
fn rank(mut each: impl FnMut(&mut dyn FnMut(&mut usize))) {
    // The numbers were ranks one step earlier, so they are small enough for a set of bits.
    let mut present = 0_u128;
    each(&mut |number| present |= 1 << *number);
    if present & (present + 1) != 0 {
        each(&mut |number| *number = (present & ((1 << *number) - 1)).count_ones() as usize);
    }
}
