//! The statements for reads and changes of rows.
//!
//! A read from a replica shows the current value or the first. No value in between can do more harm than both of these.

use indexmap::IndexSet;

use super::code::{record, when};
use super::place::Place;
use super::reads::{Fact, Remembered};
use super::variables::Variables;
use crate::harm::Harm;
use crate::job::Position;
use crate::operation::is_per_piece;

/// A variable of an attempt, as `{table}[a]{index}`.
pub(super) struct Slot {
    pub table: String,
    /// `[other]` if it has an entry for each piece of work.
    index: &'static str,
    /// Its value if the attempt has no use for it.
    empty: String,
}

impl Slot {
    pub(super) fn new(table: String, empty: String) -> Slot {
        Slot {
            table,
            index: "",
            empty,
        }
    }

    fn assign(&self, attempt: &str, value: &str) -> Vec<String> {
        let statement = format!("{}[{attempt}]{} = {value}", self.table, self.index);
        if self.index.is_empty() {
            vec![statement]
        } else {
            vec![
                "for each other in 1..workers".to_owned(),
                format!("  {statement}"),
            ]
        }
    }

    pub(super) fn clear(&self) -> Vec<String> {
        self.assign("a", &self.empty)
    }

    pub(super) fn copy_to_late_request(&self) -> Vec<String> {
        self.assign("workers + a", &format!("{}[a]{}", self.table, self.index))
    }
}

impl<'a> Variables<'a> {
    /// The rows of which this step's read can show an earlier value, if that makes a difference.
    pub(super) fn replicated(&self, place: Place<'a>) -> IndexSet<&'a String> {
        let position = Position::start_of(place.step);
        let (read, needed) = (
            place.job.at(position),
            self.reads.needed_after(place, position),
        );
        let matters = |row: &&String| {
            read.pending_rows().contains(row) || needed.iter().any(|own| own.row == *row)
        };
        read.read_rows()
            .iter()
            .filter(|row| read.is_from_replica() && matters(row))
            .collect()
    }

    /// A version from a replica has two slots. See [`Variables::upper_version`].
    pub(super) fn slots(&self, Remembered { fact, row }: Remembered<'_>) -> Vec<Slot> {
        let flag = |table| Slot::new(table, "no".to_owned());
        match fact {
            Fact::Current => vec![flag(self.current(row))],
            Fact::Unwritten => vec![flag(self.unwritten(row))],
            Fact::Seen => vec![Slot {
                index: "[other]",
                ..flag(self.seen(row))
            }],
            Fact::Version => {
                let tables = IndexSet::from([self.read_version(row), self.upper_version(row)]);
                tables
                    .into_iter()
                    .map(|table| Slot::new(table, self.first_version(row)))
                    .collect()
            }
        }
    }

    /// Records the facts that are needed later, for a read of the row now. It shows the first value if `is_old`.
    pub(super) fn remember(
        &self,
        place: Place<'_>,
        position: Position,
        row: &String,
        is_old: Option<&str>,
    ) -> Vec<String> {
        let mut lines = Vec::new();
        let needed = self.reads.needed_after(place, position).into_iter();
        for remembered in needed.filter(|remembered| remembered.row == row) {
            let newest = self.newest_version(row);
            let values = match (remembered.fact, is_old) {
                (Fact::Current | Fact::Unwritten, None) => vec!["yes".to_owned()],
                (Fact::Current, Some(old)) => vec![format!("{old} is 0")],
                (Fact::Unwritten, Some(old)) => {
                    vec![format!("{old} is 0 or not {}", self.written(row))]
                }
                (Fact::Seen, None) => vec![self.has_changed(row)],
                (Fact::Seen, Some(old)) => {
                    vec![format!("{old} is 0 and {}", self.has_changed(row))]
                }
                (Fact::Version, None) => vec![newest; 2],
                (Fact::Version, Some(old)) => vec![
                    format!("{newest} if {old} is 0 else {}", self.first_version(row)),
                    newest,
                ],
            };
            let slots = self.slots(remembered).into_iter().zip(values);
            lines.extend(slots.flat_map(|(slot, value)| slot.assign("a", &value)));
        }
        lines
    }

    /// Clears the facts that this operation is the last to ask for, so that they tell no states apart.
    pub(super) fn forget(&self, place: Place<'_>, position: Position) -> Vec<String> {
        let needed = self.reads.needed_after(place, position);
        let unneeded = self
            .reads
            .asked_at(place, position)
            .filter(|remembered| !needed.contains(remembered));
        unneeded
            .flat_map(|remembered| self.slots(remembered))
            .flat_map(|slot| slot.clear())
            .collect()
    }

    /// The harms of one change of a row, and its effects.
    pub(super) fn change(&self, place: Place<'_>, position: Position, row: &String) -> Vec<String> {
        let (operation, mut lines) = (place.job.at(position), Vec::new());
        for asked in self
            .reads
            .asked_at(place, position)
            .filter(|asked| asked.row == row)
        {
            let is_fresh = match asked.fact {
                Fact::Current if !operation.compares() => self.current(row),
                Fact::Unwritten => self.unwritten(row),
                _ => continue,
            };
            lines.push(record(Harm::LostUpdate, &format!("not {is_fresh}[a]")));
        }
        lines.extend(self.outdate(place, position, row));
        if operation.is_write() {
            lines.extend(self.grant_order(place, position, row));
            lines.extend(self.read_order(place, position, row));
            lines.extend(self.remember(place, position, row, None));
        }
        if self.pending_rows.contains(row) && place.job.last_read(row, position).is_some() {
            lines.push(format!("{} = yes", self.finished(row)));
        }
        lines
    }

    /// Outdates the cache and the reads of others. The attempt's own read stays current if it was.
    fn outdate(&self, place: Place<'_>, position: Position, row: &String) -> Vec<String> {
        let (is_write, mut lines) = (place.job.at(position).is_write(), Vec::new());
        let is_remembered = |fact| self.reads.rows(fact).contains(row);
        let is_replicated = self.replicated_rows.contains(row);
        let mut flags = Vec::from_iter(is_remembered(Fact::Current).then(|| self.current(row)));
        if place.job.at(position).modifies() && is_remembered(Fact::Unwritten) {
            flags.push(self.unwritten(row));
            lines.extend(is_replicated.then(|| format!("{} = yes", self.written(row))));
        }
        for flag in flags {
            lines.push("for each reader in 1..2 * workers".to_owned());
            lines.push(format!("  {flag}[reader] = {flag}[reader] and reader is a"));
        }
        if is_remembered(Fact::Version) {
            let (own, newest) = (
                Remembered {
                    fact: Fact::Version,
                    row,
                },
                self.newest_version(row),
            );
            let is_kept = !is_write && self.reads.needed_after(place, position).contains(&own);
            let was_current = self.names.of(&format!("was current {row}"));
            lines.extend(
                is_kept
                    .then(|| format!("{was_current} = {}[a] is {newest}", self.read_version(row))),
            );
            lines.push(format!("raise {newest}"));
            for Slot { table, .. } in self.slots(own).iter().filter(|_| is_kept) {
                lines.push(format!(
                    "{table}[a] = {newest} if {was_current} else {table}[a]"
                ));
            }
        }
        lines.extend(is_replicated.then(|| format!("{} = yes", self.changed(row))));
        for rows in self.entries.iter().filter(|rows| rows.contains(&row)) {
            lines.extend(when(
                &format!("cache is {}", self.copy_of(rows)),
                "cache = stale",
            ));
        }
        lines
    }

    /// Compares the grant of a write with that of the write which it replaces.
    fn grant_order(&self, place: Place<'_>, position: Position, row: &String) -> Vec<String> {
        let mut lines = Vec::new();
        for guarded in self
            .guarded_rows
            .iter()
            .filter(|guarded| guarded.row == row)
        {
            let (token, writer) = (
                format!("{}[a]", self.token(guarded.key)),
                self.writer(*guarded),
            );
            let piece = is_per_piece(guarded.key).then(|| self.writing_piece(*guarded));
            if !place.job.overwritten_rows(position).is_empty()
                && place
                    .job
                    .granted_keys(place.step)
                    .any(|key| key == guarded.key)
            {
                let same_key = piece
                    .iter()
                    .map(|piece| format!(" and {piece} is piece[a]"));
                let is_older = format!("{token} < {writer}{}", String::from_iter(same_key));
                lines.push(record(Harm::StaleOverwrite, &is_older));
            }
            lines.push(format!("{writer} = {token}"));
            lines.extend(piece.map(|piece| format!("{piece} = piece[a]")));
        }
        lines
    }
}
