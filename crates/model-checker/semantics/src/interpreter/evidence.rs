//! Replays a path to say why it violates a user property, or reaches a goal.
//!
//! A *user property* is a property that the model states itself. It is an assertion, an invariant, a *goal* (a condition that
//! should be reachable) or a *response* (after a trigger, a condition must become true). A property has an *instance* for each
//! value of its parameters, and an instance of a response is *pending* from its trigger until its condition is true.

use std::sync::Arc;

use fencepost_language::syntax::ast::Span;

use fencepost_language::program::properties::PropertyKind;
use fencepost_language::program::{CodeId, Pc, Program};

use super::event::Event;
use super::product::{Product, ProductState};
use super::signal::Signal;
use super::user_monitor::UserMonitor;
use crate::property::{CheckId, CheckSet};

/// The condition that decided a user property on one path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evidence {
    /// What happened, without a full stop.
    pub sentence: String,
    /// The names and values that the condition read.
    pub values: Vec<(String, String)>,
    /// The index of the condition's source text.
    pub source: u16,
    /// The condition's span in its source text.
    pub span: Span,
    /// For a response, the number of steps after which it became pending.
    pub since: Option<usize>,
}

impl Evidence {
    /// The evidence for the first violation of the selected property on a path. For a response without
    /// a deadline, the path must be a counterexample.
    #[must_use]
    pub fn of<'a>(
        program: &Arc<Program>,
        events: impl IntoIterator<Item = &'a Event>,
    ) -> Option<Evidence> {
        let check = CheckId::selected_in(program).filter(|it| it.is_user())?;
        let product = Product::new(program, CheckSet::from_iter([check]));
        let mut nodes = vec![product.initial()];
        for folded in events {
            let mut node = nodes.last()?.clone();
            if !node.violated.is_empty() {
                break;
            }
            for event in folded.unfolded(program) {
                product.choice(&node, &event)?;
                let next = product
                    .step_for_people(&node, &event, &mut Vec::new())
                    .ok()?
                    .node;
                if !next.violated.is_empty() && program.selected_property().is_none() {
                    return of_assertion(&product, &node, &event);
                }
                node = next;
            }
            nodes.push(node);
        }
        if nodes.last()?.violated.is_empty() && !check.is_liveness() {
            return None;
        }
        of_condition(&product, &nodes)
    }

    fn at(
        program: &Program,
        (code, pc): (CodeId, Pc),
        sentence: String,
        values: Vec<(String, String)>,
    ) -> Evidence {
        let code = &program.codes[code];
        Evidence {
            sentence,
            values,
            source: code.source,
            span: code.spans[usize::from(pc)].clone(),
            since: None,
        }
    }
}

fn of_assertion(product: &Product, node: &ProductState, event: &Event) -> Option<Evidence> {
    let program = &product.world.program;
    let (_, signals) = product
        .world
        .execute(
            &node.state,
            event,
            &product.highest(node),
            &mut 0,
            &mut Vec::new(),
        )
        .ok()?;
    signals.into_iter().find_map(|(_, signal)| {
        let Signal::AssertionFailed(code, pc, values) = signal else {
            return None;
        };
        let sentence = format!("an `assert` in `{}` fails", program.codes[code].name);
        Some(Evidence::at(program, (code, pc), sentence, values))
    })
}

fn of_condition(product: &Product, mut nodes: &[ProductState]) -> Option<Evidence> {
    let program = &product.world.program;
    let monitor = UserMonitor::of(program)?;
    let (property, condition) = (monitor.property, &monitor.property.condition);
    if let PropertyKind::Response(Some(_)) = property.kind {
        nodes = nodes.split_last()?.1; // The last tick is already too late.
    }
    // Chooses the instance that has been pending longest. The status of an instance is 0 while it is not pending.
    let since = |instance: usize| {
        nodes
            .iter()
            .rposition(|it| product.user_memory(it)[instance] == 0)
            .map_or(0, |it| it + 1)
    };
    let instance = (0..property.instances.len())
        .min_by_key(|it| since(*it))
        .filter(|it| since(*it) < nodes.len())?;
    let last = nodes.last()?;
    let ghost = |it: &_| monitor.ghost(product.user_memory(last), it);
    let mut values = Vec::from_iter(property.instances[instance].binding.clone());
    values.extend(
        last.state
            .with_probes(program, condition, &ghost, |run, frame| {
                run.readings(frame, &condition.exprs[instance])
            }),
    );
    let text = &condition.text;
    let (sentence, since) = match (property.kind, &property.trigger) {
        (PropertyKind::Response(within), Some(trigger)) => {
            let duration = within.map_or("ever".to_owned(), |it| {
                format!("more than {}", program.describe_time(it))
            });
            (
                format!(
                    "after `{}`, `{text}` stays false for {duration}",
                    trigger.text
                ),
                Some(since(instance)),
            )
        }
        (PropertyKind::Reachable, _) => (format!("`{text}` is true"), None),
        _ => (format!("`{text}` is false"), None),
    };
    Some(Evidence {
        since,
        ..Evidence::at(program, (condition.code, 0), sentence, values)
    })
}
