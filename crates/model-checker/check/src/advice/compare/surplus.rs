//! A [`Surplus`] holds the outcomes that a replay has produced, but that the original counterexample has not had yet.
//!
//! The counterexample (the *schedule*) is replayed in another configuration, such as a fix. A *fact* is one outcome of a step, and
//! the *wanted* step is the step of the schedule that the replay is trying to repeat. A *hold* is a period in which a client
//! believes that it holds the lock.
//!
//! A surplus fact may just come early, or be harmless. It counts as a difference only if it explains why another fact is missing.

use super::difference::{Difference, Kind};
use super::facts::{self, Fact, Topic};
use super::rerun::Move;

struct Entry {
    fact: Fact,
    /// The client whose step produced the fact.
    by: Option<String>,
    /// The difference to report if this fact turns out to matter.
    source: Difference,
}

#[derive(Default)]
pub(super) struct Surplus(Vec<Entry>);

impl Surplus {
    /// Records the facts of `step` that are not among the `expected` facts.
    pub(super) fn add(&mut self, step: &Move, expected: &[Fact], source: &Difference) {
        for fact in facts::missing(&step.facts, expected) {
            // A client that believes again that it holds the lock has only lost some time.
            let lapse = self.0.iter().rposition(|it| {
                (&fact.topic, &it.fact.topic) == (&Topic::Hold, &Topic::HoldEnd)
                    && it.fact.client == fact.client
            });
            match lapse {
                Some(index) => drop(self.0.remove(index)),
                None => self.0.push(Entry {
                    fact,
                    by: step.actor.client.clone(),
                    source: source.clone(),
                }),
            }
        }
    }

    pub(super) fn has_all(&self, facts: &[Fact]) -> bool {
        facts
            .iter()
            .all(|fact| self.0.iter().any(|it| it.fact == *fact))
    }

    /// Removes these facts from the surplus, and returns the facts that were not in it.
    pub(super) fn settle(&mut self, facts: &[Fact]) -> Vec<Fact> {
        let mut lacking = Vec::new();
        for fact in facts {
            match self.0.iter().rposition(|it| it.fact == *fact) {
                Some(index) => drop(self.0.remove(index)),
                None => lacking.push(fact.clone()),
            }
        }
        lacking
    }

    /// Whether the passing of time has made something essential happen out of its turn.
    pub(super) fn is_out_of_order(&self) -> bool {
        let is_early =
            |it: &Entry| it.fact.is_essential() && matches!(it.source.kind, Kind::Added(_));
        self.0.iter().any(is_early)
    }

    /// Returns the first step that produced a fact that `is_meant` selects.
    pub(super) fn first(&self, is_meant: impl Fn(&Fact) -> bool) -> Option<Difference> {
        let entry = self.0.iter().find(|it| is_meant(&it.fact))?;
        Some(entry.source.clone())
    }

    /// The step in which the client of a wanted step has stopped believing that it holds the lock.
    pub(super) fn lost_hold(&self, wanted: &Move) -> Option<Difference> {
        self.first(|it| it.topic == Topic::HoldEnd && it.client == wanted.actor.client)
    }

    /// Returns the earlier step that explains why the facts in `lacking` are missing from a wanted step. If the step itself has an
    /// unexpected rejection among its `actual` facts, only a lost hold is a better explanation.
    pub(super) fn cause(
        &self,
        wanted: &Move,
        lacking: &[Fact],
        actual: &[Fact],
    ) -> Option<Difference> {
        let is_involved = |client: &Option<String>| {
            client.is_some()
                && (wanted.actor.client == *client || lacking.iter().any(|it| it.client == *client))
        };
        let first = |is_meant: fn(&Fact) -> bool| {
            let mut related = self
                .0
                .iter()
                .filter(|it| is_involved(&it.fact.client) || is_involved(&it.by));
            Some(related.find(|it| is_meant(&it.fact))?.source.clone())
        };
        let speaks_for_itself = facts::missing(actual, &wanted.facts)
            .iter()
            .any(Fact::is_refusal);
        self.lost_hold(wanted).or_else(|| {
            if speaks_for_itself {
                None
            } else {
                first(Fact::is_major).or_else(|| first(Fact::is_refusal))
            }
        })
    }
}
