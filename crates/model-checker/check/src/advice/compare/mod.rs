//! Replays a counterexample's schedule with the checked fix, or in the variant of `--compare`, and says where its
//! outcome first differs. A replay is one execution: only a search proves anything.
//!
//! `actor` and `facts` describe a step in terms that both configurations share, and `rerun` executes the other one.
//! `replay` follows the `schedule` there, with a `detour` for further steps and a `surplus` of further facts.
//! `postponed` follows a step that has moved, and `wording` states the `difference`.
//!
//! A *schedule* is the order of a counterexample's steps, and a *trace* is an executed schedule. A *fact* is one outcome of a step.
//! A *row* is the result for one property. A *product* is a model combined with the *monitors* that detect violations. The
//! counterexample of a liveness property ends in a *loop*, which repeats forever.

mod actor;
mod detour;
mod difference;
mod facts;
mod narration;
mod other;
mod postponed;
mod replay;
mod rerun;
mod schedule;
mod surplus;
pub(crate) mod variant;
mod wording;

use fencepost_loader::Model;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{CheckId, CheckSet, PropertyId, PropertyInfo};
use fencepost_trace::Trace;

use crate::{CheckPlan, CheckResult, PropertyResult};
use difference::Kind;
use other::Other;

/// One schedule in two configurations. All texts are plain.
#[derive(Clone, Debug)]
pub struct Comparison {
    /// What selects the other configuration: "--fencing reads", "--variant fixed".
    pub options: String,
    /// Whether the other configuration is the checked fix, and not the variant of `--compare`.
    pub is_fix: bool,
    /// The schedule in the other configuration, as far as it can happen.
    pub trace: Trace,
    /// For each step of `trace`, the position of the step in the original trace that it stands for.
    pub origins: Vec<Option<usize>>,
    /// The position of the first differing or impossible step in the original trace.
    pub original_step: Option<usize>,
    /// The position of that differing step in `trace`, or `None` if the step cannot happen there.
    pub step: Option<usize>,
    /// What the replay shows.
    pub sentence: String,
    /// What the search of the other configuration says about the property.
    pub verdict: String,
}

impl Comparison {
    /// Replays `trace` in the other configuration. Returns `None` if the check has no `--compare`, and no checked fix that proves
    /// the row's property.
    pub fn of(check: &CheckResult, row: &PropertyResult, trace: &Trace) -> Option<Comparison> {
        Some(Comparison::with(Other::of(check, row)?, row.id, trace))
    }

    /// Does the same as `of`, for a caller that does not have the trace of the property's counterexample.
    pub fn of_row(check: &CheckResult, row: &PropertyResult) -> Option<Comparison> {
        let other = Other::of(check, row)?;
        Some(Comparison::with(other, row.id, &row.trace()?))
    }

    /// The schedule in a configuration that no search has checked. It has no `options` and no `verdict`.
    pub fn in_plan(plan: &CheckPlan, id: PropertyId, trace: &Trace) -> Comparison {
        let other = Other {
            plan,
            options: String::new(),
            is_fix: false,
            verdict: String::new(),
        };
        Comparison::with(other, id, trace)
    }

    fn with(other: Other, id: PropertyId, trace: &Trace) -> Comparison {
        let (model, product) = other.prepared(id, trace.program());
        let mut replayed = replay::replay(trace, &product);
        // The product monitors only this property, or nothing if the property does not apply to the other configuration.
        let key = product.asked.iter().next();
        let was_violated = violates(trace, CheckId::of(trace.program(), id));
        let is_violated = key.is_some_and(|it| violates(&replayed.trace, it));
        let has_changed = was_violated && key.is_some() && !is_violated;
        // A minor difference is reported only if the violation has gone and there is no other difference.
        let minor = replayed.minor_difference.filter(|_| has_changed);
        let difference = replayed.difference.or(minor);
        let name = id.name();
        let violated = PropertyInfo::new(trace.program(), id).word("violated");
        let has_loop = trace.loop_from.is_some();
        let clause = match &difference {
            Some(it) => wording::clause(trace, &replayed.trace, it),
            None if !replayed.is_complete => {
                "no step has a different outcome before the replay reaches its limit".to_owned()
            }
            None if has_changed => "all steps can still happen".to_owned(),
            None => "all steps can still happen with the same outcomes".to_owned(),
        };
        let link = if difference.is_some() { "but" } else { "and" };
        let ending = match difference.as_ref().map(|it| &it.kind) {
            _ if is_violated && has_loop => {
                format!(", {link} a loop still repeats in which {name} is {violated}")
            }
            _ if is_violated && was_violated => format!(", {link} {name} is still {violated}"),
            _ if is_violated => format!(", and {name} is {violated}"),
            _ if !has_changed => String::new(),
            Some(Kind::Exhausted | Kind::Reordered) => String::new(),
            Some(Kind::Impossible) if has_loop => ", so the loop cannot repeat".to_owned(),
            Some(_) if has_loop => ", and the loop does not repeat as before".to_owned(),
            Some(_) => String::new(),
            None if has_loop && replayed.trace.loop_from.is_none() => {
                ", but the loop does not return to its first state".to_owned()
            }
            None if has_loop => {
                format!(" and its loop repeats, but {name} is no longer {violated}")
            }
            None => format!(", but {name} is no longer {violated}"),
        };
        // A drawing shows any loop as a violation.
        replayed.trace.loop_from.take_if(|_| !is_violated);
        Comparison {
            sentence: format!("With `{}`, {clause}{ending}.", other.options),
            original_step: difference.as_ref().map(|it| it.original),
            step: difference.and_then(|it| it.kind.position()),
            options: other.options,
            is_fix: other.is_fix,
            verdict: other.verdict,
            origins: replayed.origins,
            trace: with_monitors_of(trace, replayed.trace, &model),
        }
    }
}

/// Monitors the replay for the original's other safety properties too, or its drawing would suggest that they hold.
fn with_monitors_of(original: &Trace, replay: Trace, model: &Model) -> Trace {
    let asked = original.model.asked;
    let others = asked.iter().filter(|it| !it.is_liveness());
    let others = others
        .map(|it| PropertyInfo::of(original.program(), it).id)
        .filter(|id| id.built_in().is_some() && model.why_inapplicable(*id).is_none())
        .map(|id| CheckId::of(&model.program, id));
    let checks = CheckSet::from_iter(others.chain(replay.model.asked.iter()));
    let product = Product::new(&model.program, checks);
    let events = Vec::from_iter(replay.steps.iter().map(|it| it.event.clone()));
    Trace::replay(&product, &events, replay.loop_from).unwrap_or(replay)
}

fn violates(trace: &Trace, check: CheckId) -> bool {
    if trace.loop_from.is_none() {
        let initially = trace.initial.node.violated.contains(check);
        return initially || trace.violation(check).is_some();
    }
    let events = trace.steps.iter().map(|it| it.event.clone()).collect();
    fencepost_oracle::witness(trace.program(), check, events, trace.loop_from).is_ok()
}
