//! [`Other`]: the configuration in which a schedule is replayed, and what its search has found.
//!
//! A report replays the steps of a counterexample (its *schedule*) in the variant that `--compare` names, or else with the fix. A
//! *row* is the result for one property. A *product* is a model combined with the *monitors* that detect violations. A model's
//! *pace* is either *lockstep*, with one step per thread and tick, or allows faster steps.

use std::sync::Arc;

use fencepost_document::wording::{counted, for_a_shell};
use fencepost_language::program::Program;
use fencepost_loader::Model;
use fencepost_search::Verdict;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{CheckSet, PropertyId};

use crate::verdict::verdict_words;
use crate::{CheckPlan, CheckResult, PropertyResult, Query, Searched};

pub(super) struct Other<'a> {
    pub plan: &'a CheckPlan,
    /// The command-line options that select this configuration.
    pub options: String,
    pub is_fix: bool,
    /// A sentence that gives the property's verdict in this configuration.
    pub verdict: String,
}

impl<'a> Other<'a> {
    pub(super) fn of(check: &'a CheckResult, row: &PropertyResult) -> Option<Other<'a>> {
        if let Some(compared) = &check.advice.compared {
            let variant = compared.plan.variant.as_deref()?;
            let options = format!("--variant {}", for_a_shell(variant));
            return Some(Other {
                plan: &compared.plan,
                verdict: verdict(compared, row.id, &options),
                options,
                is_fix: false,
            });
        }
        let fix = check.advice.fix.checked.as_ref();
        let fix = fix.filter(|it| it.effect.proved.contains(&row.id))?;
        let options = fix.candidate.arguments();
        Some(Other {
            plan: &fix.candidate.plan,
            verdict: proof(row, &options, &fix.effect.bounds),
            options,
            is_fix: true,
        })
    }

    /// The model with the same pace, as many clients and as much room for messages as `original`, and its product with the monitor of the
    /// property, if that applies.
    pub(super) fn prepared(&self, id: PropertyId, original: &Program) -> (Model, Product) {
        let mut model = self.plan.model_for(original.clients.len());
        if original.mode.has_fast_steps {
            model = model.without_lockstep();
        }
        let mut checks = CheckSet::default();
        if model.why_inapplicable(id).is_none()
            && let Some(query) = Query::all(&model, &[id]).pop()
        {
            (checks, model) = (query.checks(), query.model);
        }
        model = model.with_links_like(original);
        // A search may forget grants, because it can start again if one was needed.
        if let Some(kept) = model.program.with_kept_grants() {
            model.program = Arc::new(kept);
        }
        let product = Product::new(&model.program, checks);
        (model, product)
    }
}

fn proof(row: &PropertyResult, options: &str, bounds: &[String]) -> String {
    let claim = verdict_words::claim(row.id, &row.model().program);
    match bounds {
        [] => format!("A search proves that {claim} with `{options}`."),
        _ => format!(
            "A search proves that {claim} with `{options}`, within bounds ({}).",
            bounds.join("; ")
        ),
    }
}

fn verdict(check: &Searched, id: PropertyId, options: &str) -> String {
    if let Some(error) = &check.error {
        let title = error.error.title();
        return format!("The search with `{options}` ends in a model error: {title}.");
    }
    let Some(row) = check.properties.get(&id) else {
        return match check.plan.model.why_inapplicable(id) {
            Some(why) => format!("With `{options}`, {id} does not apply: {why}."),
            None => format!("No search has checked {id} with `{options}`."),
        };
    };
    let mut bounds = check.bounds();
    bounds.extend(row.only_proved_for().map(|it| counted(it, "client")));
    match (&row.verdict, row.vacuity()) {
        (Verdict::Unknown(why), _) => {
            format!("A search could not decide {id} with `{options}`: {why}.")
        }
        (_, Some(vacuity)) => format!("The check of {id} with `{options}` is vacuous: {vacuity}."),
        (verdict, _) if verdict.is_proof() && !row.info().is_goal() => proof(row, options, &bounds),
        _ => format!(
            "A search finds that {id} is {} with `{options}`.",
            row.word()
        ),
    }
}
