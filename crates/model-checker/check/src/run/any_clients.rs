//! Implements `--clients any`: extends the proofs of a check to any number of clients, or finds a number of clients that refutes them.
//!
//! *View abstraction* searches *views*, which keep the shared state and only a few of the clients. It can prove a property for every
//! number of clients from `views.from` on, and ordinary searches cover the smaller numbers. If it gives no proof, ordinary searches go
//! on to five clients in search of a counterexample. A *family* is the same model with each number of clients. A proof is *vacuous* if
//! the situation that its property is about never arises.

use std::sync::Arc;

use fencepost_search::meter::Purpose;
use fencepost_search::{Limit, Undecided, Verdict, views};
use fencepost_semantics::property::PropertyId;
use indexmap::{IndexMap, IndexSet};

use crate::place::place;
use crate::plan::check_plan::CheckPlan;
use crate::plan::clients::{AbstractionFailure, ClientFamily, ClientScope};
use crate::run::search::{Method, Query};
use crate::verdict::searched::{Answer, AnyClients, PropertyResult, Searched};

/// The most clients in a search for a counterexample, unless the configuration has more.
const MOST_CLIENTS: usize = 5;

/// Each client multiplies the states, so these searches have a limit even if the user has set none.
const MOST_STATES: usize = 3_000_000;
/// The same limit for a model with real durations, whose states are called zones.
const MOST_ZONES: usize = 300_000;

/// What is known about a property that is proved for the configured number of clients, and violated for none so far.
struct Open {
    /// Whether every proof so far is vacuous. More clients may reach what the property is about.
    is_vacuous: bool,
    /// `None` if the abstraction gave a proof.
    failure: Option<AbstractionFailure>,
    /// The numbers of clients for which an ordinary search has proved the property.
    proved: Vec<usize>,
    /// Whether searches with more clients are pointless.
    is_finished: bool,
    /// A number of clients for which there is no verdict, and the reason.
    stopped: Option<(usize, String)>,
    bounds: IndexSet<String>,
}

impl Open {
    /// Records a search without a verdict. Whatever stops a search with several clients also stops the searches with more clients.
    fn stop(&mut self, count: usize, why: String) {
        self.stopped = Some((count, why));
        self.is_finished = count > 1;
    }
}

/// Answers a query. The number is a limit on its states, for the case that the user has set no limit.
pub(crate) type Searcher<'a, E> = dyn FnMut(&Query, Option<usize>) -> Result<Answer, E> + 'a;

/// Gives every verdict of the check its [`ClientScope`].
pub(crate) fn extend<E>(
    check: &mut Searched,
    family: &Arc<ClientFamily>,
    search: &mut Searcher<'_, E>,
) -> Result<(), E> {
    let plan = Arc::clone(&check.plan);
    let configured = plan.model.program.clients.len();
    let same = plan.with_clients(family, configured).map(Arc::new);
    for row in check.properties.values_mut() {
        row.clients = Some(ClientScope::Exactly(configured));
        // Commands that repeat a counterexample need a number.
        if let Ok(same) = &same {
            row.plan = Arc::clone(same);
        }
    }
    // A goal is a state that should be reachable, so a proof that it is not reached is a failure. That failure stands whatever more
    // clients reach.
    let proofs = check
        .properties()
        .filter(|row| row.verdict.is_proof() && !row.info().is_goal());
    let asked = proofs.filter(|it| plan.asked_by_name || is_covered(it.id));
    let asked: Vec<_> = asked.map(|it| it.id).collect();
    if asked.is_empty() {
        return Ok(());
    }
    let mut all = AnyClients::default();
    let covered = asked.iter().copied().filter(|it| is_covered(*it));
    let query = Query {
        method: Method::Views(Arc::clone(family)),
        steps: plan.steps,
        ..Query::new(plan.model.clone(), covered.collect()).metered(&plan.meter, None)
    };
    let (scaled, reused) = family.with_reused_count(&plan.model).unzip();
    // If the parameter that sets the number of clients is also used for something else, the views prove nothing.
    if same.is_ok()
        && reused.is_none()
        && !query.properties.is_empty()
        && let Ok(answer) = search(&query, None)?
    {
        all.statistics = answer.found.statistics;
        all.limit = answer.found.limit();
        all.views = answer.views.unwrap_or_default();
    }
    let failure = match &same {
        Ok(_) => reused.unwrap_or_else(|| abstraction_failure(&plan, &all)),
        Err(error) => {
            let place = error.origin().zip(error.line_and_column());
            let place = place.map(|(file, (line, _))| format!("{file}:{line}"));
            AbstractionFailure::Unsupported("clients that are not identical".to_owned(), place)
        }
    };
    let open = asked.into_iter().map(|id| {
        let is_proved = id
            .built_in()
            .is_some_and(|property| all.views.proved.contains(property));
        let open = Open {
            is_vacuous: check.properties[&id].vacuity().is_some(),
            failure: match is_covered(id) {
                true if is_proved => None,
                true => Some(failure.clone()),
                false => Some(AbstractionFailure::Unsupported(
                    "this property".to_owned(),
                    None,
                )),
            },
            proved: vec![configured],
            is_finished: false,
            stopped: None,
            bounds: IndexSet::new(),
        };
        (id, open)
    });
    let mut open: IndexMap<_, _> = open.collect();

    let family = scaled.as_ref().unwrap_or(family);
    for count in (1..=MOST_CLIENTS.max(configured)).filter(|it| *it != configured && same.is_ok()) {
        search_with(count, check, family, &mut open, &mut all, search)?;
    }
    for (id, open) in open {
        check.properties[&id].plan = Arc::clone(&plan);
        conclude(&mut check.properties[&id], open, &mut all);
    }
    check.any_clients = Some(all);
    Ok(())
}

/// Whether the abstraction can prove the property.
fn is_covered(id: PropertyId) -> bool {
    id.built_in()
        .is_some_and(|it| views::PROPERTIES.contains(&it))
}

fn abstraction_failure(plan: &CheckPlan, all: &AnyClients) -> AbstractionFailure {
    match (&all.views.unsupported, all.limit) {
        (Some(it), _) => {
            let location = it.location.as_ref();
            let place = location.and_then(|(source, span)| {
                Some(place(plan.model.sources.get(usize::from(*source))?, span))
            });
            AbstractionFailure::Unsupported(it.construct.clone(), place)
        }
        (None, Some(limit)) => AbstractionFailure::Limit(limit),
        (None, None) => AbstractionFailure::Imprecise,
    }
}

/// An ordinary search with `count` clients, for the properties that need it. A violation replaces the property's result.
fn search_with<E>(
    count: usize,
    check: &mut Searched,
    family: &ClientFamily,
    open: &mut IndexMap<PropertyId, Open>,
    all: &mut AnyClients,
    search: &mut Searcher<'_, E>,
) -> Result<(), E> {
    let needs_it = |it: &Open| {
        (count < all.views.from || it.failure.is_some() || it.is_vacuous) && !it.is_finished
    };
    let asked = open.iter().filter(|(_, it)| needs_it(it));
    // Progress and user properties may need all the configured clients.
    let is_more = count > check.plan.model.program.clients.len();
    let asked: Vec<_> = asked
        .map(|(id, _)| *id)
        .filter(|id| is_more || is_covered(*id))
        .collect();
    if asked.is_empty() {
        return Ok(());
    }
    let plan = match check.plan.with_clients(family, count) {
        Ok(plan) => Arc::new(plan),
        Err(error) => {
            let why = format!("the model is invalid ({})", error.title());
            for id in &asked {
                open[id].stopped.get_or_insert((count, why.clone()));
            }
            return Ok(());
        }
    };
    let most = match plan.model.program.timing {
        Some(_) => MOST_ZONES,
        None => MOST_STATES,
    };
    let mut searches = Vec::new();
    for mut query in Query::all(&plan.model, &asked) {
        query.steps = plan.steps;
        query.hints.meter = plan.meter.part(Some(Purpose::Clients(count)));
        match search(&query, Some(most))? {
            Ok(answer) => {
                all.statistics = all.statistics.plus(answer.found.statistics);
                let limit = answer.found.limit();
                all.limit = all.limit.or(limit.filter(|it| *it != Limit::States(most)));
                searches.push(answer);
            }
            Err(error) => {
                let why = format!("the model has an error ({})", error.error.title());
                for id in &query.properties {
                    open[id].stop(count, why.clone());
                }
            }
        }
    }
    let result = Searched::new(&plan, searches);
    for (id, row) in result.properties {
        match &row.verdict {
            Verdict::Proved | Verdict::ProvedWithin(_) => {
                open[&id].proved.push(count);
                open[&id].bounds.extend(row.search.bounds());
                if open[&id].is_vacuous && row.vacuity().is_none() {
                    open[&id].is_vacuous = false;
                    check.properties[&id].search = row.search;
                }
            }
            Verdict::Unknown(why) => open[&id].stop(count, why.to_string()),
            Verdict::Violated(_) | Verdict::Reached(_) => {
                open.shift_remove(&id);
                let clients = Some(ClientScope::Exactly(count));
                check.properties[&id] = PropertyResult { clients, ..row };
            }
        }
    }
    Ok(())
}

/// Sets the final verdict of a property. A proof for any number of clients needs a proof by the abstraction, and an ordinary proof for
/// each number that is too small for the abstraction.
fn conclude(row: &mut PropertyResult, mut open: Open, all: &mut AnyClients) {
    open.bounds.extend(row.search.bounds());
    if !open.bounds.is_empty() {
        row.verdict = Verdict::ProvedWithin(open.bounds.iter().cloned().collect());
    }
    all.bounds.extend(open.bounds);
    row.status = row.decide();
    if open.failure.is_none() && (1..all.views.from).all(|count| open.proved.contains(&count)) {
        row.clients = Some(ClientScope::Any);
        return;
    }
    row.verdict = Verdict::Unknown(all.limit.map_or(Undecided::AnyClients, Undecided::Limit));
    row.status = row.decide();
    open.proved.sort_unstable();
    row.clients = Some(ClientScope::Undecided {
        proved: open.proved,
        abstraction: open
            .failure
            .unwrap_or(AbstractionFailure::Partial(all.views.from)),
        stopped: open.stopped,
    });
}
