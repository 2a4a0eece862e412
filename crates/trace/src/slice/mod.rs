//! The dynamic backward slice of a counterexample: the steps on which its violation depends.
//!
//! `criteria` selects the steps to start from, and `dependences` relates each step to the others. `guards` adds
//! the assignments that can keep a step from happening.

mod criteria;
mod dependences;
mod guards;

use std::collections::BTreeSet;

use fencepost_semantics::interpreter::journal::{Location, Scope};
use fencepost_semantics::property::Property;

use crate::changes;
use crate::episodes::MIN_REPEATS;
use crate::timeline::cell::assignment;
use crate::timeline::row::Row;
use crate::witness::witness;
use crate::{Trace, phrase};
pub(crate) use criteria::Criteria;
use dependences::{Dependences, Kind};
use guards::Guards;
pub(crate) use guards::awaited;

pub(crate) struct Slice {
    /// All its steps.
    pub steps: BTreeSet<usize>,
    /// Those without the steps that only lead a thread to the next.
    pub causes: BTreeSet<usize>,
    /// Those that the witness names.
    pub witness: BTreeSet<usize>,
    /// The stores whose value another of its steps reads.
    stores: Vec<(usize, Location)>,
    guards: Guards,
}

impl Slice {
    /// `None` if the trace is not confirmed to violate the property.
    pub(crate) fn of(trace: &Trace, property: Property) -> Option<Slice> {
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
        let mut causes = &criteria.witness | &criteria.context;
        let guards = Guards::of(trace, criteria.length);
        causes.extend(guards.stores.iter().map(|it| it.0));
        causes.extend(&guards.tests);
        let mut stores = guards.stores.clone();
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
            guards,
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
    /// calls, and arguments with the name and value of the variable, are in the step's `row` already.
    pub(crate) fn assignments(&self, trace: &Trace, row: &Row) -> Vec<String> {
        let position = row.position;
        let is_argument = |text: &str| {
            let ends = [')', ','].map(|end| format!("{text}{end}"));
            let mut actions = row.actions.iter();
            actions.any(|it| ends.iter().any(|end| it.1.contains(end)))
        };
        let own = &self.stores[self.stores.partition_point(|it| it.0 < position)..];
        let own = &own[..own.partition_point(|it| it.0 == position)];
        if own.is_empty() {
            return Vec::new();
        }
        let stores = changes::stores(trace, position).into_iter();
        stores
            .filter(|store| !store.is_result && own.iter().any(|it| it.1.overlaps(&store.location)))
            .map(|it| assignment(&it.name, &it.value))
            .filter(|it| !is_argument(it))
            .collect()
    }

    /// What a step changes at services for a later guard or test, as clauses: "lock sets pinned = yes".
    pub(crate) fn guarded_changes(&self, trace: &Trace, position: usize) -> Vec<String> {
        let stores = self.guards.stores.iter().filter(|it| it.0 == position);
        let stores: Vec<_> = stores
            .map(|it| (it.1.scope, usize::from(it.1.variable)))
            .collect();
        let clause = |service| {
            let mut texts = Vec::new();
            for it in changes::of_service(trace, position, service) {
                let text = assignment(&it.name, &it.value);
                if stores.contains(&(Scope::State(it.owner), it.variable)) && !texts.contains(&text)
                {
                    texts.push(text);
                }
            }
            let name = phrase::service(trace.program(), service);
            (!texts.is_empty()).then(|| format!("{name} sets {}", texts.join(", ")))
        };
        let services = (0..).take(trace.program().services.len());
        services.filter_map(clause).collect()
    }

    /// Whether a step has no effect after it tests a variable that has changed.
    pub(crate) fn is_test(&self, position: usize) -> bool {
        self.guards.tests.contains(&position)
    }
}
