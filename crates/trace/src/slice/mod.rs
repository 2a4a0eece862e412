//! The dynamic backward slice of a counterexample: the steps on which its violation depends.
//!
//! `criteria` selects the steps to start from, and `dependences` relates each step to the others.

mod criteria;
mod dependences;

use std::collections::BTreeSet;

use fencepost_semantics::interpreter::journal::Location;
use fencepost_semantics::property::Property;

use crate::changes;
use crate::episodes::MIN_REPEATS;
use crate::timeline::cell::assignment;
use crate::{Trace, explanation};
pub(crate) use criteria::Criteria;
use dependences::{Dependences, Kind};

pub(crate) struct Slice {
    /// All its steps.
    pub steps: BTreeSet<usize>,
    /// Those without the steps that only lead a thread to the next.
    pub causes: BTreeSet<usize>,
    /// Those that the witness names.
    pub witness: BTreeSet<usize>,
    /// The stores whose value another of its steps reads.
    stores: Vec<(usize, Location)>,
}

impl Slice {
    /// `None` if the trace is not confirmed to violate the property.
    pub(crate) fn of(trace: &Trace, property: Property) -> Option<Slice> {
        let criteria = match trace.evidence() {
            Some(evidence) => Criteria::of_condition(trace, &evidence),
            None => {
                let witness = explanation::witness(trace, property).ok()?;
                Criteria::of_witness(trace, property, &witness)
            }
        };
        Some(Slice::from(trace, criteria))
    }

    pub(crate) fn from(trace: &Trace, criteria: Criteria) -> Slice {
        let dependences = Dependences::of(trace, criteria.length);
        let mut causes = &criteria.witness | &criteria.context;
        let mut stores = Vec::new();
        for location in &criteria.variables {
            causes.extend(dependences.sources(location).map(|it| it.0));
            stores.extend(dependences.sources(location));
        }
        let mut steps = BTreeSet::new();
        let mut todo: Vec<_> = causes.union(&criteria.waiting).copied().collect();
        while let Some(position) = todo.pop() {
            if !steps.insert(position) {
                continue;
            }
            for (other, kind) in &dependences.edges[position] {
                todo.push(*other);
                match kind {
                    Kind::Control => {}
                    Kind::Event => causes.extend([*other]),
                    Kind::Data(location) => {
                        causes.insert(*other);
                        stores.push((*other, location.clone()));
                    }
                }
            }
        }
        causes.extend(steps.intersection(&dependences.readers));
        stores.sort_by_key(|it| it.0);
        Slice {
            steps,
            causes,
            witness: criteria.witness,
            stores,
        }
    }

    /// The steps that get a row. Of similar steps before the loop, such as heartbeats, these are the first and the
    /// last. A timed trace counts the others in its episodes.
    pub(crate) fn shown(&self, trace: &Trace) -> BTreeSet<usize> {
        let mut shown = self.steps.clone();
        let can_fold = |it: &usize| {
            let step = &trace.steps[*it];
            trace.program().timing.is_none()
                && trace.loop_from.is_none_or(|from| *it < from)
                && !self.witness.contains(it)
                && !step.lines.is_empty()
                && step.faults == 0
                && step.began.is_empty()
        };
        for class in trace.similar(self.steps.iter().copied().filter(can_fold)) {
            if class.len() >= MIN_REPEATS {
                for position in &class[1..class.len() - 1] {
                    shown.remove(position);
                }
            }
        }
        shown
    }

    /// What a step assigns to a client's variables for a later step of the slice: "retried = yes". The results of
    /// calls are shown with the calls.
    pub(crate) fn assignments(&self, trace: &Trace, position: usize) -> Vec<String> {
        let own = &self.stores[self.stores.partition_point(|it| it.0 < position)..];
        let own = &own[..own.partition_point(|it| it.0 == position)];
        if own.is_empty() {
            return Vec::new();
        }
        let stores = changes::stores(trace, position).into_iter();
        stores
            .filter(|store| !store.is_result && own.iter().any(|it| it.1.overlaps(&store.location)))
            .map(|it| assignment(&it.name, &it.value))
            .collect()
    }
}
