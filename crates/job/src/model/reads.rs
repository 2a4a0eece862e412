//! [`Reads`]: what an attempt must remember of its last read of each row.
//!
//! No harm depends on a value, so an attempt keeps only the facts that a later step of its job asks for.

use indexmap::IndexSet;

use super::place::Place;
use crate::design::Design;
use crate::job::{Job, Position, rivals};

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Fact {
    /// Whether nobody else has changed the row since.
    Current,
    /// Whether nobody else has written, incremented or decremented it since.
    Unwritten,
    /// For each other piece of work, whether the read shows its change.
    Seen,
    /// The version that was read, as a counter.
    Version,
}

/// A fact about one row.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Remembered<'a> {
    pub fact: Fact,
    pub row: &'a String,
}

/// An operation that asks for a fact.
struct Use<'a> {
    remembered: Remembered<'a>,
    job: usize,
    position: Position,
    read: Position,
}

pub(super) struct Reads<'a> {
    uses: Vec<Use<'a>>,
}

impl<'a> Reads<'a> {
    pub(super) fn of(design: &'a Design) -> Reads<'a> {
        let mut uses = Vec::new();
        for (index, job) in design.jobs.iter().enumerate() {
            for position in job.positions() {
                for fact in [Fact::Current, Fact::Unwritten, Fact::Seen, Fact::Version] {
                    uses.extend(
                        asked_rows(design, job, position, fact)
                            .into_iter()
                            .filter_map(|row| {
                                Some(Use {
                                    remembered: Remembered { fact, row },
                                    job: index,
                                    position,
                                    read: job.last_read(row, position)?,
                                })
                            }),
                    );
                }
            }
        }
        Reads { uses }
    }

    pub(super) fn all(&self) -> IndexSet<Remembered<'a>> {
        self.uses.iter().map(|own| own.remembered).collect()
    }

    /// The rows of which some attempt remembers this fact.
    pub(super) fn rows(&self, fact: Fact) -> IndexSet<&'a String> {
        let those = self
            .all()
            .into_iter()
            .filter(|remembered| remembered.fact == fact);
        those.map(|remembered| remembered.row).collect()
    }

    /// What the operation itself asks for.
    pub(super) fn asked_at(
        &self,
        place: Place<'_>,
        position: Position,
    ) -> impl Iterator<Item = Remembered<'a>> {
        let those = self
            .uses
            .iter()
            .filter(move |own| own.job == place.index && own.position == position);
        those.map(|own| own.remembered)
    }

    /// What a later operation asks of the reads up to this position.
    pub(super) fn needed_after(
        &self,
        place: Place<'_>,
        position: Position,
    ) -> IndexSet<Remembered<'a>> {
        let is_needed = |own: &&Use<'_>| {
            own.job == place.index && own.read <= position && position < own.position
        };
        self.uses
            .iter()
            .filter(is_needed)
            .map(|own| own.remembered)
            .collect()
    }
}

fn asked_rows<'a>(
    design: &'a Design,
    job: &'a Job,
    position: Position,
    fact: Fact,
) -> IndexSet<&'a String> {
    let mut rows = match fact {
        Fact::Current => job.basis(position),
        Fact::Unwritten => job.deleted_after_read(position),
        Fact::Seen | Fact::Version => job.acted_on(position),
    };
    rows.retain(|row| match fact {
        Fact::Current => true,
        Fact::Unwritten => design
            .operations()
            .any(|operation| operation.modifies() && operation.changed_rows().contains(row)),
        Fact::Seen => rivals(&design.jobs, job, row).next().is_some(),
        Fact::Version => {
            !job.overwritten_rows(position).is_empty()
                && design.jobs.iter().any(|other| other.changes(row))
        }
    });
    rows
}
