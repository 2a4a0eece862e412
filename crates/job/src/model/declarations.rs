//! The block `state` of the translation.

use indexmap::{IndexMap, IndexSet};

use super::code::flag;
use super::decisions::would_miss;
use super::locks::NOBODY;
use super::reads::{Fact, Remembered};
use super::variables::Variables;
use crate::harm::Harm;
use crate::operation::{Operation, is_per_piece};

impl Variables<'_> {
    /// The variables that only one harm reads, apart from each other.
    pub(super) fn private(&self) -> IndexMap<String, Harm> {
        let mut decisions = vec!["misses".to_owned()];
        decisions.extend(self.missed_jobs().map(|index| would_miss(index + 1)));
        decisions.extend(self.reads.rows(Fact::Seen).iter().map(|row| self.seen(row)));
        for row in self.reads.rows(Fact::Version) {
            decisions.extend([
                self.newest_version(row),
                self.read_version(row),
                self.upper_version(row),
            ]);
        }
        decisions.extend(
            self.derived_rows
                .iter()
                .map(|derived| self.source_version(*derived)),
        );
        let mut grants = Vec::new();
        for guarded in &self.guarded_rows {
            grants.extend([self.writer(*guarded), self.writing_piece(*guarded)]);
        }
        // A fence refuses steps by their tokens.
        for key in self
            .token_keys
            .iter()
            .filter(|_| self.fenced_rows.is_empty())
        {
            grants.extend([self.token(key), self.last_token(key)]);
        }
        let losses = self.places().flat_map(|place| self.losses(place));
        let decisions = decisions
            .into_iter()
            .map(|name| (name, Harm::StaleDecision));
        decisions
            .chain(grants.into_iter().map(|name| (name, Harm::StaleOverwrite)))
            .chain(losses.map(|name| (name, Harm::LostWork)))
            .collect()
    }

    pub(super) fn declarations(&self) -> Vec<String> {
        let mut lines = vec!["state".to_owned()];
        let mut declare = |about: &str, variables: Vec<String>| {
            let comment = (!variables.is_empty()).then(|| format!("# {about}"));
            lines.extend(
                comment
                    .into_iter()
                    .chain(variables)
                    .map(|line| format!("  {line}")),
            );
        };
        let only_if =
            |is_needed: bool, line: &str| Vec::from_iter(is_needed.then(|| line.to_owned()));
        let each_row = |rows: &IndexSet<&String>, line: &dyn Fn(&str) -> String| {
            Vec::from_iter(rows.iter().map(|row| line(row)))
        };
        let each_key = |keys: &IndexSet<&str>, line: &dyn Fn(&str) -> String| {
            Vec::from_iter(keys.iter().map(|key| line(key)))
        };
        let (jobs, steps) = (
            self.design.jobs.len(),
            self.places().map(|place| self.step(place)),
        );
        let steps = Vec::from_iter(steps).join(" or ");
        declare(
            "The step that each attempt takes next, and the number of its worker's job.",
            vec![
                format!("next: idle or failed or {steps} or finish per 1..2 * workers"),
                format!("job: 0..{jobs} per 1..2 * workers"),
            ],
        );
        declare(
            "The workers start in the order of their jobs, which loses no execution.",
            vec![
                "started: 0..workers".to_owned(),
                format!("last-job: 0..{jobs}"),
            ],
        );
        declare(
            "A piece of work has the number of the first worker that attempts it.",
            Vec::from_iter(
                [
                    "piece: 1..workers per 1..2 * workers",
                    "last-piece: 1..workers",
                ]
                .map(|line| only_if(self.has_pieces(), line))
                .concat(),
            ),
        );
        declare(
            "Whether each piece of work is recorded.",
            only_if(self.has_record(), "done: yes/no per 1..workers"),
        );
        declare(
            "The worker that has the lock, or 0. A higher number says that it has yet to expire.",
            each_key(&self.keys, &|key| {
                let highest = if self.design.shows_expiry(key) {
                    NOBODY
                } else {
                    "workers"
                };
                let index = if is_per_piece(key) {
                    " per 1..workers"
                } else {
                    ""
                };
                format!("{}: 0..{highest}{index}", self.holder(key))
            }),
        );
        declare(
            "The newest grant, that of each attempt, and a value below all of them.",
            [
                each_key(&self.token_keys, &|key| {
                    format!("{}: counter", self.last_token(key))
                }),
                each_key(&self.token_keys, &|key| {
                    format!("{}: counter per 1..2 * workers", self.token(key))
                }),
                each_key(&self.token_keys, &|key| {
                    format!("{}: counter", self.no_token(key))
                }),
            ]
            .concat(),
        );
        declare(
            "Whether the attempt has read the value that the row has now.",
            each_row(&self.reads.rows(Fact::Current), &|row| {
                format!("{}: yes/no per 1..2 * workers", self.current(row))
            }),
        );
        let unwritten = self.reads.rows(Fact::Unwritten);
        declare(
            "Whether nobody else has modified the row since the attempt's read, and whether anybody ever has.",
            [
                each_row(&unwritten, &|row| {
                    format!("{}: yes/no per 1..2 * workers", self.unwritten(row))
                }),
                each_row(&(&unwritten & &self.replicated_rows), &|row| {
                    format!("{}: yes/no", self.written(row))
                }),
            ]
            .concat(),
        );
        declare(
            "Whether the attempt's read shows the change of each other piece of work.",
            each_row(&self.reads.rows(Fact::Seen), &|row| {
                format!(
                    "{}: yes/no per 1..2 * workers per 1..workers",
                    self.seen(row)
                )
            }),
        );
        let would = self
            .missed_jobs()
            .map(|index| format!("{}: yes/no per 1..workers", would_miss(index + 1)));
        declare(
            "Whether a piece of work has acted without the change of another, or of one that is yet to start.",
            [
                only_if(
                    self.has_misses(),
                    "misses: yes/no per 1..workers per 1..workers",
                ),
                would.collect(),
            ]
            .concat(),
        );
        let versions = self.reads.rows(Fact::Version).into_iter().flat_map(|row| {
            let read = self
                .slots(Remembered {
                    fact: Fact::Version,
                    row,
                })
                .into_iter();
            let ends = [self.first_version(row), self.newest_version(row)]
                .map(|name| format!("{name}: counter"));
            ends.into_iter()
                .chain(read.map(|slot| format!("{}: counter per 1..2 * workers", slot.table)))
        });
        declare(
            "The first and the newest version of the row, and the one that each attempt has read.",
            versions.collect(),
        );
        let sources = self
            .derived_rows
            .iter()
            .map(|derived| self.source_version(*derived));
        declare(
            "The version of the second row that was read before the last write of the first.",
            sources.map(|name| format!("{name}: counter")).collect(),
        );
        declare(
            "Whether an attempt has read the row and changed it, and whether a piece of work was skipped for that.",
            [
                each_row(&self.pending_rows, &|row| {
                    format!("{}: yes/no", self.finished(row))
                }),
                only_if(
                    !self.pending_rows.is_empty(),
                    "found-finished: yes/no per 1..workers",
                ),
            ]
            .concat(),
        );
        declare(
            "Whether the row has an earlier value, which a replica can show.",
            each_row(&self.replicated_rows, &|row| {
                format!("{}: yes/no", self.changed(row))
            }),
        );
        declare(
            "The highest token that the row has seen.",
            each_row(&self.fenced_rows, &|row| {
                format!("{}: counter", self.fence(row))
            }),
        );
        let writers = self.guarded_rows.iter().flat_map(|guarded| {
            let piece = is_per_piece(guarded.key)
                .then(|| format!("{}: 1..workers", self.writing_piece(*guarded)));
            [format!("{}: counter", self.writer(*guarded))]
                .into_iter()
                .chain(piece)
        });
        declare(
            "The grant under which the row was last written.",
            writers.collect(),
        );
        let copies =
            Vec::from_iter(self.entries.iter().map(|rows| self.copy_of(rows))).join(" or ");
        declare(
            "The entry of the cache.",
            only_if(
                !copies.is_empty(),
                &format!("cache: absent or stale or {copies}"),
            ),
        );
        let effects = self
            .places()
            .filter(|place| place.has(Operation::is_effect));
        declare(
            "For the properties: the changes and calls that each piece of work has had.",
            effects
                .map(|place| format!("{}: yes/no per 1..workers", self.did(place)))
                .collect(),
        );
        let losses = self.places().flat_map(|place| self.losses(place));
        declare(
            "For the properties: the steps that a repeat has undone, or has left without their data.",
            losses
                .map(|name| format!("{name}: yes/no per 1..workers"))
                .collect(),
        );
        let flags = self.design.harms().filter_map(flag);
        declare(
            "For the properties: the harms that have happened.",
            flags.map(|name| format!("{name}: yes/no")).collect(),
        );
        lines
    }
}
