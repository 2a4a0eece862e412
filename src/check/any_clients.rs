//! Extends the proofs of a check to any number of clients, or finds a number of clients that refutes them.
//!
//! The view abstraction proves a property from some number of clients on, and ordinary searches cover the numbers
//! below. Where it gives no proof, they go on to five clients in search of a counterexample.

use std::sync::Arc;

use fencepost_search::views;
use fencepost_search::{Limit, Undecided, Verdict};
use fencepost_semantics::property::PropertyId;
use indexmap::{IndexMap, IndexSet};

use super::clients::{AbstractionFailure, ClientFamily, ClientScope};
use super::place::place;
use super::plan::CheckPlan;
use super::result::{Answer, AnyClients, CheckResult, PropertyResult};
use super::search::{Method, Query};

/// The most clients in a search for a counterexample, unless the configuration has more.
const MOST_CLIENTS: usize = 5;

/// Each client multiplies the states, so these searches have a limit even if the user has set none.
const MOST_STATES: usize = 3_000_000;
const MOST_ZONES: usize = 300_000;

/// What is known about a property that is proved for the configured number of clients, and violated for none so far.
struct Open {
    /// The numbers of clients that need an ordinary search are below this.
    end: usize,
    /// Whether every proof so far is vacuous. More clients may reach what the property is about.
    is_vacuous: bool,
    /// `None` if the abstraction gave a proof.
    failure: Option<AbstractionFailure>,
    proved: Vec<usize>,
    stopped: Option<(usize, String)>,
    bounds: IndexSet<String>,
}

/// Answers a query. The number is a limit on its states, for the case that the user has set no limit.
pub(super) type Searcher<'a, E> = dyn FnMut(&Query, Option<usize>) -> Result<Answer, E> + 'a;

/// Gives every verdict of the check its [`ClientScope`].
pub(super) fn extend<E>(
    check: &mut CheckResult,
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
    let in_scope = |id: PropertyId| {
        id.built_in()
            .is_some_and(|it| views::PROPERTIES.contains(&it))
    };
    for row in check.properties.values_mut() {
        if plan.asked_by_name
            && !plan.checks_expectations()
            && !in_scope(row.id)
            && row.verdict.is_proof()
        {
            row.verdict = Verdict::Unknown(Undecided::AnyClients);
            row.status = row.plan.status(row.id, &row.verdict, None);
            row.clients = Some(ClientScope::Undecided {
                proved: vec![configured],
                abstraction: AbstractionFailure::Unsupported("this property".to_owned(), None),
                stopped: None,
            });
        }
    }
    let asked = check
        .rows()
        .filter(|it| in_scope(it.id) && it.verdict.is_proof());
    let asked: Vec<_> = asked.map(|it| it.id).collect();
    if asked.is_empty() {
        return Ok(());
    }
    let mut all = AnyClients::default();
    let query = Query {
        method: Method::Views(Arc::clone(family)),
        ..Query::new(plan.model.clone(), asked.clone())
    };
    let reused = family.reused_count(&plan.model);
    let is_uniform = same.is_ok() && reused.is_none();
    if is_uniform && let Ok(found) = search(&query, None)? {
        all.statistics = found.findings.statistics;
        all.limit = found.findings.limit();
        all.views = found.views.unwrap_or_default();
    }
    let failure = match same {
        Ok(_) => reused.unwrap_or_else(|| abstraction_failure(&plan, &all)),
        Err(error) => {
            let place = error.origin().zip(error.line_and_column());
            let place = place.map(|(file, (line, _))| format!("{file}:{line}"));
            AbstractionFailure::Unsupported("clients that are not identical".to_owned(), place)
        }
    };
    let end = MOST_CLIENTS.max(configured) + 1;
    let open = asked.into_iter().map(|id| {
        let is_proved = all.views.proved.contains(query.carrier(id));
        let bounds = all.views.bounds.iter().map(ToString::to_string);
        let open = Open {
            end: match is_proved {
                true => all.views.from,
                false => end,
            },
            is_vacuous: check.properties[&id].vacuity().is_some(),
            failure: (!is_proved).then(|| failure.clone()),
            proved: vec![configured],
            stopped: None,
            bounds: bounds.collect(),
        };
        (id, open)
    });
    let mut open: IndexMap<_, _> = open.collect();

    for count in (1..end).filter(|it| *it != configured && is_uniform) {
        search_with(count, check, family, &mut open, &mut all, search)?;
    }
    for (id, open) in open {
        conclude(&mut check.properties[&id], open, &mut all);
    }
    check.any_clients = Some(all);
    Ok(())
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
    check: &mut CheckResult,
    family: &ClientFamily,
    open: &mut IndexMap<PropertyId, Open>,
    all: &mut AnyClients,
    search: &mut Searcher<'_, E>,
) -> Result<(), E> {
    // A search that was too large for fewer clients is too large for more.
    let needs_it = |it: &Open| {
        (count < it.end || it.is_vacuous) && it.stopped.as_ref().is_none_or(|it| it.0 == 1)
    };
    let asked = open.iter().filter(|(_, it)| needs_it(it));
    let asked: Vec<_> = asked.map(|(id, _)| *id).collect();
    if asked.is_empty() {
        return Ok(());
    }
    let mut stop = |id: &PropertyId, why: String| {
        open[id].stopped.get_or_insert((count, why));
    };
    let plan = match check.plan.with_clients(family, count) {
        Ok(plan) => Arc::new(plan),
        Err(error) => {
            let why = format!("the model is invalid ({})", error.title());
            asked.iter().for_each(|id| stop(id, why.clone()));
            return Ok(());
        }
    };
    let query = Query {
        method: Method::Local,
        ..Query::new(plan.model.clone(), asked.clone())
    };
    let most = match plan.model.program.timing {
        Some(_) => MOST_ZONES,
        None => MOST_STATES,
    };
    let found = match search(&query, Some(most))? {
        Ok(found) => found,
        Err(error) => {
            let why = format!("the model has an error ({})", error.error.title());
            asked.iter().for_each(|id| stop(id, why.clone()));
            return Ok(());
        }
    };
    all.statistics = all.statistics.plus(found.findings.statistics);
    let limit = found.findings.limit();
    all.limit = all.limit.or(limit.filter(|it| *it != Limit::States(most)));
    let result = CheckResult::new(&plan, vec![found]);
    all.searches
        .extend(result.searches.into_iter().map(|it| (count, it)));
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
            Verdict::Unknown(why) => {
                open[&id].stopped.get_or_insert((count, why.to_string()));
            }
            Verdict::Violated(_) | Verdict::Reached(_) => {
                open.shift_remove(&id);
                let clients = Some(ClientScope::Exactly(count));
                check.properties[&id] = PropertyResult { clients, ..row };
            }
        }
    }
    Ok(())
}

/// A proof for any number needs the abstraction's, and an ordinary one for each smaller number.
fn conclude(row: &mut PropertyResult, mut open: Open, all: &mut AnyClients) {
    if open.failure.is_none() && (1..open.end).all(|it| open.proved.contains(&it)) {
        open.bounds.extend(row.search.bounds());
        if !open.bounds.is_empty() {
            row.verdict = Verdict::ProvedWithin(open.bounds.iter().cloned().collect());
        }
        all.bounds.extend(open.bounds);
        row.clients = Some(ClientScope::Any);
    } else {
        row.verdict = Verdict::Unknown(all.limit.map_or(Undecided::AnyClients, Undecided::Limit));
        open.proved.sort_unstable();
        all.bounds.extend(open.bounds);
        row.clients = Some(ClientScope::Undecided {
            proved: open.proved,
            abstraction: open
                .failure
                .unwrap_or(AbstractionFailure::Partial(open.end)),
            stopped: open.stopped,
        });
    }
    row.status = row.plan.status(row.id, &row.verdict, None);
}
