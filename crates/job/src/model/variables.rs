//! [`Variables`]: the state that the jobs need, and its names.

use std::collections::BTreeSet;

use indexmap::IndexSet;

use super::names::Names;
use super::place::Place;
use super::reads::{Fact, Reads};
use crate::design::Design;
use crate::harm::Harm;
use crate::job::Position;
use crate::operation::{Operation, is_per_piece, with_key_name};

/// A row that is written blind after a key was taken.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct GuardedRow<'a> {
    pub row: &'a String,
    pub key: &'a str,
}

/// A row that is written blind after a read of `source`.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct DerivedRow<'a> {
    pub row: &'a String,
    pub source: &'a String,
}

pub(super) struct Variables<'a> {
    pub design: &'a Design,
    pub names: Names,
    pub keys: IndexSet<&'a str>,
    /// The keys whose grants need an order.
    pub token_keys: IndexSet<&'a str>,
    pub reads: Reads<'a>,
    /// The rows of which an old value from a replica makes a difference.
    pub replicated_rows: IndexSet<&'a String>,
    pub pending_rows: IndexSet<&'a String>,
    /// The rows that each `fill cache` copies.
    pub entries: IndexSet<BTreeSet<&'a String>>,
    pub derived_rows: IndexSet<DerivedRow<'a>>,
    /// The rows that compare tokens.
    pub fenced_rows: IndexSet<&'a String>,
    pub guarded_rows: IndexSet<GuardedRow<'a>>,
}

impl<'a> Variables<'a> {
    pub(super) fn of(design: &'a Design) -> Variables<'a> {
        let mut all = Variables {
            design,
            names: Names::default(),
            keys: design
                .operations()
                .filter_map(Operation::locked_key)
                .collect(),
            token_keys: IndexSet::new(),
            reads: Reads::of(design),
            replicated_rows: IndexSet::new(),
            pending_rows: design
                .operations()
                .flat_map(Operation::pending_rows)
                .collect(),
            entries: IndexSet::new(),
            derived_rows: IndexSet::new(),
            fenced_rows: IndexSet::new(),
            guarded_rows: IndexSet::new(),
        };
        for place in all.places() {
            all.replicated_rows.extend(all.replicated(place));
            place
                .positions()
                .for_each(|position| all.add(place, position));
        }
        all
    }

    fn add(&mut self, place: Place<'a>, position: Position) {
        let (job, operation) = (place.job, place.job.at(position));
        if *operation == Operation::FillCache {
            self.entries
                .insert(job.basis(position).into_iter().collect());
        }
        if operation.has_token() {
            self.fenced_rows.extend(operation.rows());
            self.token_keys.extend(job.granted_keys(position.step));
        }
        for row in job.overwritten_rows(position) {
            let sources = self
                .reads
                .asked_at(place, position)
                .filter(|asked| asked.fact == Fact::Version);
            self.derived_rows.extend(sources.map(|asked| DerivedRow {
                row,
                source: asked.row,
            }));
            for key in job.granted_keys(position.step) {
                self.guarded_rows.insert(GuardedRow { row, key });
                self.token_keys.insert(key);
            }
        }
    }

    pub(super) fn places(&self) -> impl Iterator<Item = Place<'a>> + use<'a> {
        let jobs = self.design.jobs.iter().enumerate();
        jobs.flat_map(|(index, job)| {
            (0..job.steps.len()).map(move |step| Place { job, index, step })
        })
    }

    pub(super) fn has_harm(&self, harm: Harm) -> bool {
        self.design.harms().any(|own| own == harm)
    }

    /// Without a test, nothing depends on the record.
    pub(super) fn has_record(&self) -> bool {
        self.design.operations().any(Operation::tests_record)
    }

    pub(super) fn can_be_late(&self, place: Place<'_>) -> bool {
        self.design.can_be_late(place.job, place.step)
    }

    pub(super) fn has_pieces(&self) -> bool {
        self.has_record()
            || self.has_harm(Harm::LostWork)
            || !self.pending_rows.is_empty()
            || self.keys.iter().any(|key| is_per_piece(key))
    }

    /// A name for the step that begins with `prefix`.
    pub(super) fn about_step(&self, prefix: &str, place: Place<'_>) -> String {
        let step = &place.job.steps[place.step];
        let phrase = format!("{prefix} {step}#{}.{}", place.index, place.step);
        self.names.of(&phrase)
    }

    /// The value of `next` before the step, which is `finish` after the last.
    pub(super) fn step(&self, place: Place<'_>) -> String {
        if place.step < place.job.steps.len() {
            self.about_step("", place)
        } else {
            "finish".to_owned()
        }
    }

    pub(super) fn did(&self, place: Place<'_>) -> String {
        self.about_step("did", place)
    }

    pub(super) fn holder(&self, key: &str) -> String {
        self.names.of(&with_key_name("holder", key))
    }

    pub(super) fn token(&self, key: &str) -> String {
        self.names.of(&with_key_name("token", key))
    }

    /// Each key has its own, because the checker ranks together the counters that meet.
    pub(super) fn no_token(&self, key: &str) -> String {
        self.names.of(&with_key_name("no token", key))
    }

    pub(super) fn last_token(&self, key: &str) -> String {
        self.names.of(&with_key_name("last token", key))
    }

    pub(super) fn current(&self, row: &str) -> String {
        self.names.of(&format!("current {row}"))
    }

    pub(super) fn changed(&self, row: &str) -> String {
        self.names.of(&format!("changed {row}"))
    }

    pub(super) fn fence(&self, row: &str) -> String {
        self.names.of(&format!("fence {row}"))
    }

    pub(super) fn unwritten(&self, row: &str) -> String {
        self.names.of(&format!("unwritten {row}"))
    }

    pub(super) fn written(&self, row: &str) -> String {
        self.names.of(&format!("ever written {row}"))
    }

    pub(super) fn seen(&self, row: &str) -> String {
        self.names.of(&format!("seen {row}"))
    }

    pub(super) fn finished(&self, row: &str) -> String {
        self.names.of(&format!("finished {row}"))
    }

    pub(super) fn first_version(&self, row: &str) -> String {
        self.names.of(&format!("first version {row}"))
    }

    pub(super) fn newest_version(&self, row: &str) -> String {
        self.names.of(&format!("newest version {row}"))
    }

    pub(super) fn read_version(&self, row: &str) -> String {
        self.names.of(&format!("version read {row}"))
    }

    /// An old value from a replica counts as the first version where it replaces a write, and as the newest where it is
    /// replaced. That covers each version in between.
    pub(super) fn upper_version(&self, row: &String) -> String {
        if self.replicated_rows.contains(row) {
            self.names.of(&format!("version at most {row}"))
        } else {
            self.read_version(row)
        }
    }

    pub(super) fn source_version(&self, derived: DerivedRow<'_>) -> String {
        self.names
            .of(&format!("source of {} {}", derived.row, derived.source))
    }

    pub(super) fn copy_of(&self, rows: &BTreeSet<&String>) -> String {
        let names = Vec::from_iter(rows.iter().map(|row| row.as_str()));
        self.names.of(&format!("copy of {}", names.join(" ")))
    }

    pub(super) fn writing_piece(&self, guarded: GuardedRow<'_>) -> String {
        self.names
            .of(&format!("writing piece {} {}", guarded.row, guarded.key))
    }

    pub(super) fn writer(&self, guarded: GuardedRow<'_>) -> String {
        let phrase = format!("writer {} {}", guarded.row, guarded.key);
        self.names.of(&phrase)
    }
}
