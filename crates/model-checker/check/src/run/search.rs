//! A `Query` asks for the verdicts on some properties of a model, and a [`Search`] is its answer.
//!
//! The *driver*, in the crate `search`, explores the states. The *oracle* is a second, independent definition of each property, and it
//! must confirm every counterexample by replaying it. Its *witness* says why the execution violates the property. Callers name a
//! property by its [`PropertyId`], whereas the driver uses a `CheckId`, the property's key within one search. In a cluster,
//! `on_process_0` runs a closure in the first process and gives the result to all processes.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use fencepost_language::analysis::constants::Access;
use fencepost_loader::Model;
use fencepost_oracle::Witness;
use fencepost_search::meter::{Meter, Purpose};
use fencepost_search::parallel::cluster::{ClusterSession, on_process_0};
use fencepost_search::views::ViewFindings;
use fencepost_search::{
    Cause, Checked, Counterexample, Engine, Failure, Findings, Hints, Limits, Steps, Stop, Task,
    Undecided, Until, Verdict, driver,
};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{CheckId, CheckSet, Level, Property, PropertyId, PropertyInfo};
use fencepost_trace::Trace;
use web_time::Instant;

use crate::plan::clients::ClientFamily;

/// Properties that can be searched together: either built-in properties, or a single other property.
#[derive(Clone, Debug)]
pub struct Query {
    /// The model, specialised for the property unless that is built in.
    pub model: Model,
    /// The properties.
    pub properties: Vec<PropertyId>,
    pub(crate) method: Method,
    pub(crate) hints: Hints,
    /// Whether the search also allows steps that take less than a tick.
    pub(crate) steps: Steps,
}

/// How a [`Query`] is answered.
#[derive(Clone, Debug)]
pub(crate) enum Method {
    /// The driver searches the model with the engine that was asked for.
    Ordinary,
    /// The driver searches as for `Ordinary`, but a large search may end at its first violation and leave out the other properties.
    Refuting(Hints),
    /// View abstraction searches for a proof for any number of clients.
    Views(Arc<ClientFamily>),
}

impl Query {
    /// One query for the built-in properties, then one for each other property that the model has. Without any
    /// property there is one empty query.
    pub(crate) fn all(model: &Model, properties: &[PropertyId]) -> Vec<Query> {
        let (built_in, others): (Vec<_>, Vec<_>) = properties
            .iter()
            .partition(|it| Query::is_in_first(model, properties, **it));
        let first = (!built_in.is_empty() || others.is_empty())
            .then(|| Query::new(model.clone(), built_in));
        let others = others
            .into_iter()
            .filter_map(|id: PropertyId| Some(Query::new(model.select(id)?, vec![id])));
        first.into_iter().chain(others).collect()
    }

    /// The key of a property in this search.
    pub(crate) fn check(&self, id: PropertyId) -> CheckId {
        CheckId::of(&self.model.program, id)
    }

    /// Decides the properties, as far as the limits allow.
    ///
    /// # Errors
    /// On a model error or an internal error, such as a counterexample that the oracle does not confirm.
    pub fn search(&self, engine: &dyn Engine, limits: &Limits) -> Result<Search, Failure> {
        let limits = &limits.begun();
        match &self.method {
            Method::Ordinary | Method::Refuting(_) => self.search_states(engine, limits),
            Method::Views(family) => self.search_views(family, engine, limits),
        }
    }

    /// Searches for a proof for any number of clients. The proofs are in `Search::views`, and the findings have only the size of the
    /// search and its limit.
    fn search_views(
        &self,
        family: &ClientFamily,
        engine: &dyn Engine,
        limits: &Limits,
    ) -> Result<Search, Failure> {
        let begin = Instant::now();
        let views = on_process_0(engine.cluster(), || {
            family.prove(self.checks(), self.steps, limits, &self.hints.meter)
        })??;
        let mut findings = Findings::default();
        findings.statistics.states = usize::try_from(views.views).unwrap_or(usize::MAX);
        findings.statistics.time = begin.elapsed();
        findings.stop = views.limit.map_or(Stop::Complete, Stop::Limit);
        Ok(Search {
            views: Some(views),
            ..Search::new(self.clone(), findings)
        })
    }

    fn search_states(&self, engine: &dyn Engine, limits: &Limits) -> Result<Search, Failure> {
        let (mut hints, mut until) = (self.hints.clone(), Until::AllViolated);
        if let (Method::Refuting(own), Some(_)) = (&self.method, &self.model.program.timing) {
            hints = Hints {
                meter: hints.meter,
                ..own.clone()
            };
            until = Until::AnyViolated;
        }
        let checked = driver::check_with(
            engine,
            &self.keyed_task(),
            self.steps,
            until,
            &hints,
            limits,
        )?;
        let mut search = self.confirmed(checked, engine.cluster(), limits)?;
        let is_refuted = search.found.limit().is_none() && !search.found.violations.is_empty();
        if until == Until::AnyViolated && is_refuted {
            let open = search.found.open();
            search
                .query
                .properties
                .retain(|it| !open.contains(self.check(*it)));
        }
        Ok(search)
    }

    /// Has the oracle confirm each counterexample of the driver's result, including the counterexamples of its earlier searches.
    pub(crate) fn confirmed(
        &self,
        checked: Checked,
        cluster: Option<&ClusterSession>,
        limits: &Limits,
    ) -> Result<Search, Failure> {
        let Checked {
            mut program,
            mut findings,
            earlier,
        } = checked;
        let confirm = |property: CheckId, found: &Counterexample| {
            let Counterexample { choices, loop_from } = found;
            let confirmed = fencepost_oracle::confirm(&program, property, choices, *loop_from);
            confirmed.map_err(|why| Failure {
                cause: Cause::Internal,
                message: format!(
                    "concrete replay does not confirm the counterexample to `{}`: {why}",
                    property.id(&program)
                ),
                choices: choices.clone(),
            })
        };
        // A timeout can drop a counterexample, and all processes must then agree on that.
        let findings = on_process_0(cluster, || {
            fencepost_search::confirm_in_time(&mut findings, limits, confirm).map(|()| findings)
        })??;
        if program.keyed_classes().next().is_some() {
            Arc::make_mut(&mut program).remove_counter_keys();
        }
        let mut query = self.clone();
        (query.model.program, query.hints) = (program, Hints::default());
        query.hints.meter = self.hints.meter.clone();
        // The counterexamples of earlier searches are confirmed without a limit, so that they are never dropped. The last search may
        // have a proof within smaller bounds.
        let earlier = earlier.into_iter().map(|it| {
            self.confirmed(it, cluster, &Limits::default())
                .map(Arc::new)
        });
        Ok(Search {
            earlier: earlier.collect::<Result<_, _>>()?,
            ..Search::new(query, findings)
        })
    }

    pub fn new(model: Model, properties: Vec<PropertyId>) -> Self {
        Query {
            model,
            properties,
            method: Method::Ordinary,
            hints: Hints::default(),
            steps: Steps::AsGiven,
        }
    }

    /// Returns this query with `meter` as the meter that lists its searches.
    pub fn metered(self, meter: &Meter, purpose: Option<Purpose>) -> Query {
        let mut query = self;
        query.hints.meter = meter.part(purpose);
        query
    }

    pub fn checks(&self) -> CheckSet {
        self.properties.iter().map(|it| self.check(*it)).collect()
    }

    /// What to ask of the driver.
    pub fn keyed_task(&self) -> Task {
        Task {
            program: Arc::clone(&self.model.program),
            asked: self.checks(),
        }
    }

    /// Whether the property `id`, one of `properties`, shares the first query with the built-in properties.
    pub fn is_in_first(model: &Model, properties: &[PropertyId], id: PropertyId) -> bool {
        id.built_in().is_some()
            || id.is_leak(&model.program) && properties.contains(&Property::StuckLock.into())
    }
}

/// The answer to a [`Query`].
#[derive(Debug)]
pub struct Search {
    /// The query, with the program in which the counterexamples replay.
    pub query: Query,
    /// What the driver established.
    pub found: Findings,
    /// See [`Checked::earlier`].
    pub earlier: Vec<Arc<Search>>,
    /// The answer to [`Method::Views`].
    pub(crate) views: Option<ViewFindings>,
    pub(crate) witnesses: OnceLock<BTreeMap<CheckId, Witness>>,
    /// See [`Search::unrun_write`].
    pub(crate) unrun_writes: OnceLock<Vec<Access>>,
}

impl Search {
    pub fn new(query: Query, findings: Findings) -> Search {
        Search {
            query,

            found: findings,
            earlier: Vec::new(),
            views: None,
            witnesses: OnceLock::new(),
            unrun_writes: OnceLock::new(),
        }
    }

    pub(crate) fn info(&self, id: PropertyId) -> PropertyInfo<'_> {
        PropertyInfo::new(&self.query.model.program, id)
    }

    /// The event that never happens, if that would make a proof of the property vacuous.
    pub(crate) fn vacuity(&self, id: PropertyId) -> Option<&'static str> {
        match self.query.check(id) {
            check if check.is_user() => self.found.selected_vacuity(&self.query.model.program),
            check => self.found.vacuity(check),
        }
    }

    /// The properties, each once and in report order.
    pub fn properties(&self) -> impl Iterator<Item = PropertyId> {
        let program = &self.query.model.program;
        self.query.checks().iter().map(|it| it.id(program))
    }

    pub fn verdict(&self, id: PropertyId) -> Verdict {
        let findings = self.earlier_with(id).map_or(&self.found, |it| &it.found);
        match findings.verdict(self.query.check(id), &self.query.model.bounds()) {
            Verdict::Violated(Some(path)) | Verdict::Reached(path)
                if self.info(id).has_examples() =>
            {
                Verdict::Reached(path)
            }
            Verdict::Reached(path) => Verdict::Violated(Some(path)),
            verdict => verdict,
        }
    }

    /// The bounds within which the proofs hold.
    pub fn bounds(&self) -> Vec<String> {
        self.found.all_bounds(&self.query.model.bounds())
    }

    /// The earlier search that has the counterexample to a property, if the last search does not have it.
    pub fn earlier_with(&self, id: PropertyId) -> Option<&Arc<Search>> {
        let property = self.query.check(id);
        let mut earlier = self.earlier.iter();
        earlier.find(|it| it.found.violations.contains_key(&property))
    }

    /// The oracle's witness for a counterexample of this search. Only the first call replays the counterexamples.
    pub fn witness(&self, id: PropertyId) -> Option<&Witness> {
        let replay = |(&check, found): (&CheckId, &Counterexample)| {
            let events = self.trace(found).steps.into_iter().map(|it| it.event);
            let program = &self.query.model.program;
            let witness =
                fencepost_oracle::witness(program, check, events.collect(), found.loop_from);
            Some((check, witness.ok()?))
        };
        let all = || self.found.violations.iter().filter_map(replay).collect();
        self.witnesses.get_or_init(all).get(&self.query.check(id))
    }

    /// Replays one of the counterexamples.
    pub fn trace(&self, found: &Counterexample) -> Trace {
        Trace::of_choices(&self.product(), &found.choices, found.loop_from)
    }

    /// The model with the monitors of the properties.
    pub fn product(&self) -> Product {
        Product::new(&self.query.model.program, self.query.checks())
    }

    /// What prevents a proof of the property, apart from a limit.
    pub fn obstacle(&self, id: PropertyId) -> Option<Undecided> {
        self.found.obstacle(self.query.check(id))
    }
}

/// Whether the property is about getting the lock or getting work done.
pub fn is_progress(id: PropertyId) -> bool {
    id == PropertyId::Starvation
        || id
            .built_in()
            .is_some_and(|it| it.level() == Level::Progress)
}
