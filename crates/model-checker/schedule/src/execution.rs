//! An executed schedule, with queries on its violations, grants, reads and writes.
//!
//! A *monitor* watches the events of an execution and reports when a property is violated. A `Product` is a model together with its
//! monitors. A *grant* is one period in which the lock service has given the lock to a client.
//!
//! A saved counterexample can end in a *loop*, which is a list of events that repeats forever and begins at the index `loop_from`.
//! Only a loop can violate a liveness property, which requires that something eventually happens.

use std::sync::Arc;

use fencepost_language::program::{ClientId, ThreadId};
use fencepost_loader::Model;
use fencepost_semantics::interpreter::{Event, Observation, Product};
use fencepost_semantics::property::{CheckId, CheckSet, Property, PropertyId, PropertyInfo};
use fencepost_trace::{LeaseInterval, Step, Trace};

use crate::{Obstacle, Plan, execute};

/// One monitored execution of a model.
#[derive(Clone, Debug)]
pub struct Execution {
    /// The model in which the schedule ran.
    pub model: Model,
    /// The monitored properties.
    pub asked: CheckSet,
    /// The executed path, in which long waits are [folded](Trace::folded).
    pub trace: Trace,
    /// Further executions of the same path: one for each user property, for `leaked-lock` and for `starvation`.
    pub others: Vec<Execution>,
}

impl Execution {
    /// Executes the plan, monitoring all applicable safety properties.
    ///
    /// # Errors
    /// If the model does not allow the plan, or the run does not terminate.
    pub fn of(model: Model, plan: &Plan) -> Result<Execution, Obstacle> {
        let events = execute(&model, plan)?;
        Execution::of_events(model, &events, None)
    }

    /// Runs the monitors over events that are known to be enabled. With a loop, the liveness properties are monitored too.
    pub(super) fn of_events(
        model: Model,
        events: &[Event],
        loop_from: Option<usize>,
    ) -> Result<Execution, Obstacle> {
        let asked = applicable(&model, Property::ALL, loop_from.is_some());
        let others = with_other_properties(&model, loop_from.is_some());
        let mut execution = Execution::replay(model, asked, others, events, loop_from)?;
        // By default, `unlocked-write` fails a run only for a blind write without a grant. The `strict` model reports only such
        // writes. If it has a violation too, the property becomes required.
        let unlocked = Property::UnlockedWrite;
        if execution.violations().contains(unlocked)
            && let Some(strict) = execution.model.forbidding_writes_without_grant()
            && Execution::replay(strict, asked, Vec::new(), events, loop_from)?
                .violations()
                .contains(unlocked)
        {
            let all = Property::ALL.map(PropertyId::from).into_iter();
            let required = all.filter(|id| execution.model.requires(*id) || *id == unlocked.into());
            let required = Vec::from_iter(required);
            execution.model = execution.model.requiring(&required);
        }
        Ok(execution)
    }

    /// Whether the run violates neither a deciding built-in property nor a user property.
    #[must_use]
    pub fn passed(&self) -> bool {
        let mut all = self.others.iter().chain([self]);
        all.all(|execution| execution.deciding_violations().is_empty())
    }

    /// Executes the plan, monitoring the applicable safety properties among `properties`.
    ///
    /// # Errors
    /// As [`Execution::of`].
    pub fn watched(
        model: Model,
        plan: &Plan,
        properties: impl IntoIterator<Item = Property>,
    ) -> Result<Execution, Obstacle> {
        let events = execute(&model, plan)?;
        let asked = applicable(&model, properties, false);
        Execution::replay(model, asked, Vec::new(), &events, None)
    }

    /// Replays the events in `model` with the monitors of `asked`, and in each of the `others` with the monitor of its selected
    /// property.
    fn replay(
        model: Model,
        asked: CheckSet,
        others: Vec<Model>,
        events: &[Event],
        loop_from: Option<usize>,
    ) -> Result<Execution, Obstacle> {
        let others = others
            .into_iter()
            .map(|other| (CheckSet::selected_in(&other.program), other));
        let monitored = Vec::from_iter([(asked, model.clone())].into_iter().chain(others));
        let products = Vec::from_iter(monitored.iter().map(|(asked, model)| {
            // A search may forget ended grants, because it can start again if it turns out to need a grant. This replay keeps them.
            let kept = model.program.with_kept_grants().map(Arc::new);
            Product::new(kept.as_ref().unwrap_or(&model.program), *asked)
        }));
        let traces = Trace::folded(&products, events, loop_from)
            .map_err(|error| Obstacle::of_model(&model, events, &error))?;
        let mut executions = monitored
            .into_iter()
            .zip(traces)
            .map(|((asked, model), trace)| Execution {
                model,
                asked,
                trace,
                others: Vec::new(),
            });
        let first = executions
            .next()
            .expect("the built-in properties are monitored");
        Ok(Execution {
            others: executions.collect(),
            ..first
        })
    }

    /// The violated properties that the model requires, and that therefore fail the run. [`Execution::passed`] also covers user
    /// properties.
    #[must_use]
    pub fn deciding_violations(&self) -> CheckSet {
        self.violations().filter(|check| {
            let property = self.info(check);
            self.model.requires(property.id) && !property.is_goal()
        })
    }

    /// The properties that the run violated, including the properties that are not required.
    #[must_use]
    pub fn violations(&self) -> CheckSet {
        let steps = self.trace.steps.iter();
        let in_loop = self
            .asked
            .filter(|check| self.violating_loop(check).is_some());
        steps.fold(
            in_loop.union(self.trace.initial.node.violated),
            |all, step| all.union(step.violated),
        )
    }

    /// The tick at which the loop starts, if it is fair and violates a liveness property.
    fn violating_loop(&self, property: CheckId) -> Option<u64> {
        let from = self.trace.loop_from.filter(|_| property.is_liveness())?;
        let events = self.trace.steps.iter().map(|it| it.event.clone());
        fencepost_oracle::witness(&self.model.program, property, events.collect(), Some(from))
            .ok()?;
        Some(self.trace.steps[from].tick)
    }

    /// The ticks in which the run violated the property, in order.
    #[must_use]
    pub fn violated_at(&self, property: impl Into<CheckId>) -> Vec<u64> {
        let property = property.into();
        let steps = self.trace.steps.iter();
        let initially = self
            .trace
            .initial
            .node
            .violated
            .contains(property)
            .then_some(0);
        let later = steps.filter(|step| step.violated.contains(property));
        initially
            .into_iter()
            .chain(later.map(Step::seen_at))
            .chain(self.violating_loop(property))
            .collect()
    }

    /// The first protected value at the end, in quotes.
    #[must_use]
    pub fn value(&self) -> String {
        let value = self
            .trace
            .steps
            .last()
            .and_then(|step| step.after.values.first());
        self.trace.show(value.map_or(&[][..], |value| value))
    }

    /// The tick of the first observation that `wanted` accepts, or `None` if there was no such observation.
    #[must_use]
    pub fn first(&self, wanted: impl Fn(&Observation) -> bool) -> Option<u64> {
        let mut steps = self.trace.steps.iter();
        steps
            .find(|step| step.seen.iter().any(&wanted))
            .map(Step::seen_at)
    }

    /// The tick in which the client asked for the lock for the first time.
    #[must_use]
    pub fn asked_at(&self, client: ClientId) -> Option<u64> {
        self.first(|seen| matches!(seen, Observation::Wanted(who, _) if *who == client))
    }

    /// The tick in which the client was granted the lock for the first time.
    #[must_use]
    pub fn acquired_at(&self, client: ClientId) -> Option<u64> {
        self.trace
            .grants()
            .find(|grant| grant.client == client)
            .map(|grant| grant.tick)
    }

    /// The tick of the client's first accepted read.
    #[must_use]
    pub fn read_at(&self, client: ClientId) -> Option<u64> {
        let of = |thread: ThreadId| self.model.program.threads[thread].client;
        self.first(|seen| matches!(seen, Observation::Read(thread, _) if of(*thread) == client))
    }

    /// The ticks of the client's writes, in order, each with whether it was accepted.
    #[must_use]
    pub fn writes(&self, client: ClientId) -> Vec<(u64, bool)> {
        let of = |thread: ThreadId| self.model.program.threads[thread].client;
        let of_step = |step: &Step| {
            step.seen.iter().find_map(|seen| match seen {
                Observation::Wrote { thread, .. } if of(*thread) == client => {
                    Some((step.tick, true))
                }
                Observation::WriteRefused(thread, _) if of(*thread) == client => {
                    Some((step.tick, false))
                }
                _ => None,
            })
        };
        self.trace.steps.iter().filter_map(of_step).collect()
    }

    /// The tick of the client's first write, and whether it was accepted.
    #[must_use]
    pub fn wrote_at(&self, client: ClientId) -> Option<(u64, bool)> {
        self.writes(client).first().copied()
    }

    /// The ticks from the client's first request to its first grant, or to the end of the run if it never got the lock.
    #[must_use]
    pub fn waited(&self, client: ClientId) -> Option<u64> {
        let asked = self.asked_at(client)?;
        let end = self
            .acquired_at(client)
            .unwrap_or(self.trace.last_tick() + 1);
        Some(end - asked)
    }

    /// How many times the client was denied the lock.
    #[must_use]
    pub fn denials(&self, client: ClientId) -> usize {
        let is_denial = |step: &&Step| {
            let asks =
                |seen: &Observation| matches!(seen, Observation::Wanted(who, _) if *who == client);
            step.seen.iter().any(asks) && step.began.iter().all(|grant| grant.client != client)
        };
        self.trace.steps.iter().filter(is_denial).count()
    }

    /// The token of the client's first grant.
    #[must_use]
    pub fn token(&self, client: ClientId) -> Option<u16> {
        self.trace
            .grants()
            .find(|grant| grant.client == client)?
            .token
    }

    /// The client's first lease on any server. Servers agree if every request reaches all of them.
    #[must_use]
    pub fn lease(&self, client: ClientId) -> Option<&LeaseInterval> {
        self.trace
            .leases
            .iter()
            .find(|lease| lease.client == client)
    }

    /// The client of this name.
    #[must_use]
    pub fn client(&self, name: &str) -> Option<ClientId> {
        let mut ids = self.model.client_ids();
        ids.find(|client| self.model.client_name(*client) == name)
    }

    /// Requires only these properties.
    #[must_use]
    pub fn requiring(self, properties: &[PropertyId]) -> Execution {
        let others = self.others.into_iter();
        Execution {
            model: self.model.requiring(properties),
            others: others.map(|other| other.requiring(properties)).collect(),
            ..self
        }
    }

    /// The name and wording of a member of [`Execution::asked`].
    #[must_use]
    pub fn info(&self, property: CheckId) -> PropertyInfo<'_> {
        PropertyInfo::of(&self.model.program, property)
    }
}

/// Returns one copy of the model for each property that needs a monitor of its own, with that property selected. Only a loop can
/// violate a liveness property, so those properties are left out without a loop.
fn with_other_properties(model: &Model, has_loop: bool) -> Vec<Model> {
    let program = &model.program;
    let leaks = Some(PropertyId::LEAKED_LOCK)
        .filter(|id| id.is_leak(program) && id.not_asked(program).is_none());
    let starvation = Some(PropertyId::Starvation).filter(|id| id.not_asked(program).is_none());
    PropertyId::stated_in(program)
        .into_iter()
        .chain(leaks)
        .chain(starvation)
        .filter(|id| has_loop || !id.is_liveness(program))
        .filter_map(|id| model.select(id))
        .collect()
}

fn applicable(
    model: &Model,
    properties: impl IntoIterator<Item = Property>,
    has_loop: bool,
) -> CheckSet {
    let applies =
        |it: &Property| (has_loop || !it.is_about_loops()) && model.not_asked(*it).is_none();
    properties.into_iter().filter(applies).collect()
}
