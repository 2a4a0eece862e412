//! The dynamic backward slice of a counterexample: the steps on which its violation depends.
//!
//! `criteria` selects the steps to start from, and `dependences` relates each step to the others. `guards` adds
//! the assignments that can keep a step from happening, and `races` adds the assignments that come too late for a read.
//!
//! Steps are identified by their *position*, which is their index in the trace. A *store* is a write to a variable, given as the
//! pair of the writing step's position and the variable's location.

mod criteria;
mod dependences;
mod guards;
mod races;

use std::collections::{BTreeSet, VecDeque};

use fencepost_document::collections::OrderBy;
use fencepost_semantics::interpreter::journal::Location;
use fencepost_semantics::property::CheckId;

use crate::Trace;
use crate::changes;
use crate::losses::MIN_REPEATS;
use crate::timeline::cell::assignment;
use crate::timeline::row::Row;
use crate::witness::witness;
pub(crate) use criteria::Criteria;
use dependences::{Dependences, Kind};
use guards::Guards;
pub(crate) use guards::{awaited, is_plain};
pub(crate) use races::Race;

pub(crate) struct Slice {
    /// All steps of the slice.
    pub steps: BTreeSet<usize>,
    /// The steps that the witness, which is the oracle's evidence for the violation, names.
    pub witness: BTreeSet<usize>,
    /// The stores whose value another step of the slice reads, sorted by position.
    stores: Vec<(usize, Location)>,
    /// The stores that are read, starting with those nearest to the witness.
    pub origins: Vec<(usize, Location)>,
    /// The races that the steps of the slice lose, in the order of the writes.
    pub races: Vec<Race>,
    /// The number of steps up to the violation.
    pub length: usize,
}

impl Slice {
    /// Computes the slice of a counterexample. Returns `None` if the trace is not confirmed to violate the property.
    pub(crate) fn of(trace: &Trace, property: CheckId) -> Option<Slice> {
        let criteria = match trace.evidence() {
            Some(evidence) => Criteria::of_condition(trace, &evidence),
            None => {
                let witness = witness(trace, property).ok()?;
                Criteria::of_witness(trace, property, &witness)
            }
        };
        Some(Slice::from(trace, criteria))
    }

    pub(crate) fn from(trace: &Trace, criteria: Criteria) -> Slice {
        let dependences = Dependences::of(trace, criteria.length);
        let guards = Guards::of(trace, criteria.length);
        let read = criteria.variables.iter();
        let mut stores: Vec<_> = read.flat_map(|it| dependences.sources(it)).collect();
        let mut steps = BTreeSet::new();
        // Follow the witness before the context, so that `origins` begins with the stores that are nearest to the violation.
        let first = criteria.witness.iter().rev().copied();
        let first = first.chain(stores.iter().map(|it| it.0)).collect();
        stores.extend(follow(&dependences, first, &mut steps));
        stores.extend(guards.stores.iter().rev().cloned());

        let context = criteria.context.union(&guards.tests).copied();
        let context = context.chain(guards.stores.iter().map(|it| it.0)).collect();
        stores.extend(follow(&dependences, context, &mut steps));
        let origins = stores.clone();

        let mut races = races::of(trace, criteria.length);
        races.retain(|it| steps.contains(&it.read));
        let late = races.iter().map(|it| it.write).collect();
        stores.extend(follow(&dependences, late, &mut steps));
        stores.extend(races.iter().map(|it| (it.write, it.location.clone())));
        stores.order_by(|it| it.0);

        // A wait can be too short or too long, so the waits of these steps belong to the slice as well.
        let waits = steps.iter().filter_map(|it| dependences.waits.get(it));
        steps.extend(waits.copied().collect::<Vec<_>>());
        Slice {
            steps,
            witness: criteria.witness,
            stores,
            origins,
            races,
            length: criteria.length,
        }
    }

    /// Returns the steps that get a row in the timeline. Of similar steps before the loop, such as heartbeats, only the first and
    /// the last get a row. A trace with real durations is not thinned here, because its episodes count the repeated steps.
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

    /// Whether a later step of the slice reads what this step writes to a location, or is too early to read it.
    pub(crate) fn needs(&self, position: usize, location: &Location) -> bool {
        self.stores_of(position)
            .iter()
            .any(|it| it.1.overlaps(location))
    }

    /// Adds a step, and its write to a location.
    pub(crate) fn add_store(&mut self, position: usize, location: Location) {
        self.steps.insert(position);
        let at = self.stores.partition_point(|it| it.0 < position);
        self.stores.insert(at, (position, location));
    }

    fn stores_of(&self, position: usize) -> &[(usize, Location)] {
        let from = &self.stores[self.stores.partition_point(|it| it.0 < position)..];
        &from[..from.partition_point(|it| it.0 == position)]
    }

    /// What a step assigns to a client's variables for a later step of the slice: "retried = yes". The results of
    /// calls, and arguments with the name and value of the variable, are in the step's `row` already.
    pub(crate) fn assignments(&self, trace: &Trace, row: &Row) -> Vec<String> {
        let position = row.position;
        let is_argument = |text: &str| {
            let ends = [')', ','].map(|end| format!("{text}{end}"));
            let mut actions = row.actions.iter();
            actions.any(|it| ends.iter().any(|end| it.1.contains(end)))
        };
        if self.stores_of(position).is_empty() {
            return Vec::new();
        }
        let stores = changes::stores(trace, position).into_iter();
        stores
            .filter(|store| !store.is_result && self.needs(position, &store.location))
            .map(|it| assignment(&it.name, &it.value))
            .filter(|it| !is_argument(it))
            .collect()
    }
}

/// Adds the steps in `todo` and all that they depend on. Returns the stores that these read, breadth first.
fn follow(
    dependences: &Dependences<'_>,
    mut todo: VecDeque<usize>,
    steps: &mut BTreeSet<usize>,
) -> Vec<(usize, Location)> {
    let mut stores = Vec::new();
    while let Some(position) = todo.pop_front() {
        if !steps.insert(position) {
            continue;
        }
        for (other, kind) in &dependences.edges[position] {
            todo.push_back(*other);
            if let Kind::Data(location) = kind {
                stores.push((*other, location.clone()));
            }
        }
    }
    stores
}
