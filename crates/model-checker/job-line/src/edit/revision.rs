//! [`Revision`]: the user's jobs with some edits, each of which can be taken back.
//!
//! An *edit* is a kind of small change that the search for a fix tries, and a *patch* is one edit in one place. An *outbox* is a table
//! of calls that still have to be made, and its *sender* is an added job that makes them. A *slot* is the position of a job or a
//! sender in a list that always has room for all senders.

use std::sync::Arc;

use indexmap::IndexSet;

use super::subject::Target;
use super::ties::{self, Tied};
use super::{Edit, locks, outbox, tidy};
use crate::job::{Job, Position};
use crate::rules;

#[derive(Clone, Debug)]
pub struct Revision {
    /// The edited jobs. They are valid, and every step is still under the locks that covered it.
    pub jobs: Vec<Job>,
    original: Arc<[Job]>,
    patches: Vec<Patch>,
    /// The user's jobs, and then the sender of each job's outbox. A job without an outbox has a sender without steps.
    slots: Vec<Job>,
}

/// One edit in one place.
#[derive(Clone, Debug)]
struct Patch {
    edit: Edit,
    slot: usize,
    /// `None` for an edit of the whole job.
    target: Option<Target>,
}

impl Revision {
    pub fn unchanged(jobs: &[Job]) -> Revision {
        Revision {
            jobs: jobs.to_vec(),
            original: jobs.into(),
            patches: Vec::new(),
            slots: outbox::with_empty_senders(jobs),
        }
    }

    pub fn edits(&self) -> IndexSet<Edit> {
        self.patches.iter().map(|patch| patch.edit).collect()
    }

    /// What the edits have put into one transaction or under one lock in the database, although the jobs do not say where it is.
    pub fn tied(&self) -> IndexSet<Tied> {
        ties::added(&self.original, &self.jobs)
    }

    /// Makes the edits in every place that accepts them. Returns `None` if there is no such place.
    pub fn with(&self, edits: &[Edit]) -> Option<Revision> {
        let everywhere = |add: fn(&mut Revision, Patch)| {
            let mut revision = self.clone();
            for &edit in edits {
                for slot in 0..self.slots.len() {
                    for target in targets(edit, &revision.slots[slot]) {
                        add(&mut revision, Patch { edit, slot, target });
                    }
                }
            }
            (revision.slots != self.slots).then_some(revision)
        };
        // Most edits are acceptable in every place, and one test of the result is then enough.
        everywhere(Revision::add)?.finished().or_else(|| {
            everywhere(|revision, patch| {
                let mut next = revision.clone();
                next.add(patch);
                if next.patches.len() > revision.patches.len()
                    && let Some(next) = next.finished()
                {
                    *revision = next;
                }
            })
        })
    }

    /// Replaces the edit `old` by the edit `new` in each place where `old` was made.
    pub fn replacing(&self, old: Edit, new: Edit) -> Option<Revision> {
        self.with_only(self.patches.iter().map(|patch| Patch {
            edit: if patch.edit == old { new } else { patch.edit },
            ..patch.clone()
        }))
    }

    /// Takes back all edits of one job, or one edit in one place, for as long as the result `passes`.
    pub fn minimised(mut self, mut passes: impl FnMut(&Revision) -> bool) -> Revision {
        let count = self.original.len();
        loop {
            let (before, mut index) = (self.patches.len(), 0);
            // An `index` below `count` takes back all patches of that job and its sender. A higher `index` takes back the single patch
            // at `index - count`.
            while index < count + self.patches.len() {
                let is_kept = |(own, patch): &(usize, &Patch)| {
                    patch.slot % count != index && count + own != index
                };
                let kept = Vec::from_iter(self.patches.iter().enumerate().filter(is_kept));
                let smaller = (kept.len() < self.patches.len())
                    .then(|| self.with_only(kept.into_iter().map(|(_, own)| own.clone())));
                match smaller.flatten().filter(&mut passes) {
                    Some(smaller) => self = smaller,
                    None => index += 1,
                }
            }
            if self.patches.len() == before {
                return self;
            }
        }
    }

    fn with_only(&self, patches: impl Iterator<Item = Patch>) -> Option<Revision> {
        let mut revision = Revision::unchanged(&self.original);
        patches.for_each(|patch| revision.add(patch));
        revision.finished()
    }

    /// Keeps the patch only if it changes something. It does not update the field `jobs`.
    fn add(&mut self, patch: Patch) {
        let position = match &patch.target {
            Some(target) => target.find(&self.slots[patch.slot]),
            None => Some(Position::start_of(0)),
        };
        let Some(position) = position else { return };
        let mut slots = self.slots.clone();
        (patch.edit).apply(&mut slots, patch.slot, position, &self.slots);
        if slots != self.slots {
            tidy(&mut slots);
            self.slots = slots;
            self.patches.push(patch);
        }
    }

    /// Updates the field `jobs`. Returns `None` if the jobs are not acceptable.
    fn finished(mut self) -> Option<Revision> {
        self.jobs = self.slots.clone();
        self.jobs.retain(|job| !job.steps.is_empty());
        let is_valid = rules::first_violation(&self.jobs).is_none();
        (is_valid && locks::still_cover(&self.original, &self.jobs)).then_some(self)
    }
}

fn targets(edit: Edit, job: &Job) -> Vec<Option<Target>> {
    if edit.is_of_job() && !job.steps.is_empty() {
        return vec![None];
    }
    let mut targets = Target::all_of(job, |operation| edit.can_affect(operation));
    // These edits put a step in front of the steps that they have moved before, or take it out of the job.
    if matches!(
        edit,
        Edit::JoinReads | Edit::CallLast | Edit::Outbox | Edit::OutboxBeforeCall
    ) {
        targets.reverse();
    }
    targets.into_iter().map(Some).collect()
}
