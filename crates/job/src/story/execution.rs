//! What one operation does to a [`History`], and its words in the timeline.

use fencepost_document::wording::listed;

use super::history::{Attempt, Effect, History, the_lock, value};
use super::line::{Cell, Line, LineKind, Thing};
use crate::design::worker_name;
use crate::job::Position;
use crate::operation::Operation;

impl<'a> History<'a> {
    /// Adds the cells of the operation, and returns it as a verb phrase.
    pub(super) fn execute(
        &mut self,
        attempt: &mut Attempt<'a>,
        position: Position,
        old_rows: &[&String],
        line: &mut Line,
    ) -> String {
        let (job, mut cell) = (attempt.job, |thing, text: &str| {
            line.put(Cell::new(thing, text));
        });
        let mut earlier = self.effects.iter();
        let is_repeat = earlier
            .any(|effect| effect.attempt.piece == attempt.piece && effect.position == position);
        self.effects
            .extend(job.at(position).is_effect().then(|| Effect {
                attempt: attempt.clone(),
                position,
                versions: self.versions.clone(),
                is_repeat,
            }));
        match job.at(position) {
            Operation::Lock { key, .. } => {
                let key = &attempt.key(key);
                self.grants += 1;
                self.holders.insert(key.clone(), attempt.worker);
                attempt.grants.insert(key.clone(), self.grants);
                cell(
                    Thing::Lock(key.clone()),
                    &format!("held by {}", worker_name(attempt.worker)),
                );
                line.kind = LineKind::Lock;
                format!("takes {}", the_lock(key))
            }
            Operation::Unlock { key, .. } => {
                let key = &attempt.key(key);
                self.holders
                    .retain(|other, holder| other != key || *holder != attempt.worker);
                let holder = self.holders.get(key.as_str());
                let state = holder.map_or("free".to_owned(), |holder| {
                    format!("held by {}", worker_name(*holder))
                });
                cell(Thing::Lock(key.clone()), &state);
                line.kind = LineKind::Unlock;
                format!("releases {}", the_lock(key))
            }
            Operation::Read { rows, .. } => {
                if self.empty_read.is_none() {
                    self.empty_read = self.finding_of_read(attempt, position);
                }
                for row in rows {
                    let (newest, is_old) = (self.version(row), old_rows.contains(&row));
                    let seen = if is_old { 0 } else { newest };
                    attempt.reads.insert(row, seen);
                    let note = if is_old {
                        format!(", not {}", value(newest))
                    } else {
                        String::new()
                    };
                    cell(Thing::Row(row.clone()), &(value(seen) + &note));
                }
                self.has_old_read |= !old_rows.is_empty();
                match old_rows {
                    [] => format!("reads {}", listed(rows, "and")),
                    [old, ..] => format!("reads an old value of `{old}` from the replica"),
                }
            }
            Operation::Write { rows, .. } => {
                for row in rows {
                    let version = self.version(row) + 1;
                    self.versions.insert(row, version);
                    let basis = attempt
                        .reads
                        .get_mut(row)
                        .map(|read| format!(" from {}", value(std::mem::replace(read, version))));
                    cell(
                        Thing::Row(row.clone()),
                        &(value(version) + &basis.unwrap_or_default()),
                    );
                }
                format!("writes {}", listed(rows, "and"))
            }
            Operation::Change { verb, rows } => {
                for row in rows {
                    let version = self.version(row) + 1;
                    self.versions.insert(row, version);
                    if let Some(read) = attempt
                        .reads
                        .get_mut(row)
                        .filter(|read| **read + 1 == version)
                    {
                        *read = version;
                    }
                    cell(Thing::Row(row.clone()), &value(version));
                }
                format!("{verb}s {}", listed(rows, "and"))
            }
            operation @ (Operation::SkipIfDone | Operation::MarkDone | Operation::Claim) => {
                self.done
                    .extend(operation.sets_record().then_some(attempt.piece));
                let state = if self.done.contains(&attempt.piece) {
                    "done"
                } else {
                    "not done"
                };
                cell(Thing::Record(attempt.piece), state);
                match operation {
                    Operation::SkipIfDone => "passes `skip if done`",
                    Operation::MarkDone => "marks the work as done",
                    _ => "claims the work",
                }
                .to_owned()
            }
            Operation::Call {
                verb,
                receiver,
                with_key,
            } => {
                let repeat = if *with_key { "ignored" } else { "sent again" };
                let state = if is_repeat { repeat } else { "sent" };
                cell(Thing::Receiver(receiver.clone()), state);
                let verb = if *verb == "call" {
                    "calls"
                } else {
                    "publishes"
                };
                format!("{verb} {receiver}")
            }
            Operation::FillCache => {
                self.cache.clone_from(&attempt.reads);
                let versions =
                    Vec::from_iter(job.basis(position).iter().map(|row| value(self.cache[row])));
                cell(Thing::Cache, &versions.join(", "));
                "fills the cache".to_owned()
            }
            Operation::DeleteCache => {
                self.cache.clear();
                cell(Thing::Cache, "empty");
                "deletes the entry".to_owned()
            }
        }
    }
}
