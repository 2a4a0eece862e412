//! How the repeat of a step can lose what an earlier attempt at the same piece of work has done.

use crate::job::{Job, Position};
use crate::operation::Operation;

/// A read that finds nothing once its piece of work has taken the step `delete`.
pub(crate) struct EmptyRead<'a> {
    pub row: &'a String,
    pub delete: usize,
    /// The last call or change of the job, which comes after the delete and may need the row.
    pub last_effect: usize,
}

impl Job {
    /// The later steps whose change the operation takes back if it is repeated after them.
    pub(crate) fn undone_steps(&self, position: Position) -> impl Iterator<Item = usize> {
        let own = self.at(position);
        let undoes = move |later: &Operation| {
            let mut rows = later.changed_rows().iter();
            if own.is_idempotent() {
                own.is_delete() != later.is_delete()
                    && rows.any(|row| own.changed_rows().contains(row))
            } else {
                rows.any(|row| self.blind_rows(position).any(|blind| blind == row))
            }
        };
        (position.step + 1..self.steps.len())
            .filter(move |step| self.trigger.retries() && self.steps[*step].has(undoes))
    }

    pub(crate) fn empty_reads(&self, position: Position) -> impl Iterator<Item = EmptyRead<'_>> {
        let last_effect = self
            .steps
            .iter()
            .rposition(|step| step.has(Operation::is_effect));
        self.at(position).read_rows().iter().filter_map(move |row| {
            let deletes = |later: &Position| {
                self.at(*later).is_delete() && self.at(*later).changed_rows().contains(row)
            };
            let delete = self
                .positions()
                .filter(|later| *later > position)
                .find(deletes)?
                .step;
            let last_effect =
                last_effect.filter(|last| self.trigger.retries() && *last > delete)?;
            Some(EmptyRead {
                row,
                delete,
                last_effect,
            })
        })
    }
}
