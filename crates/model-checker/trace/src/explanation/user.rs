//! Explains the violation of a user property, or the path to a goal, with the values that its condition read.
//!
//! A *user property* is a condition that the model file states, or its `assert` statements. A *goal* is a user property that asks
//! whether a state can be reached. The `Evidence` has the place of the condition in the source, and the values that decided it.
//! The *slice* is the part of the counterexample on which the violation depends.

use fencepost_semantics::interpreter::Evidence;

use super::context::Context;
use crate::Trace;

impl Trace {
    /// What decided the user property that the trace monitors, if anything did.
    #[must_use]
    pub fn evidence(&self) -> Option<Evidence> {
        let events = self.steps.iter().map(|step| &step.event);
        Evidence::of(&self.model.world.program, events)
    }
}

/// The last sentence of the explanation, which says when and how the condition was decided.
pub(super) fn conclusion(context: &Context<'_>, evidence: &Evidence) -> String {
    // The time after this many steps.
    let after = |steps: usize| match steps.checked_sub(1) {
        Some(last) => context.time(last),
        None => "the start".to_owned(),
    };
    let when = match evidence.since {
        Some(steps) => format!("From {}", after(steps)),
        None => format!("At {}", after(context.slice.length)),
    };
    // If no named property is selected, the evidence is a failed `assert`, which the sentence quotes.
    let assertion = context
        .quote_span(evidence.source, &evidence.span)
        .filter(|_| context.program.selected_property().is_none());
    let sentence = match assertion.zip(context.slice.length.checked_sub(1)) {
        Some((assertion, last)) => {
            // Whether the `assert` is in an operation that the last step executes on a server.
            let is_in_operation = context.executed(last).iter().any(|it| {
                let code = &context.program.codes[it.call.callee(context.program).code];
                code.source == evidence.source && code.spans.contains(&evidence.span)
            });
            let who = if is_in_operation {
                context.actor(last)
            } else {
                context.initiator(last)
            };
            format!("{who} fails {assertion}")
        }
        None => evidence.sentence.clone(),
    };
    let values: Vec<_> = evidence
        .values
        .iter()
        .map(|(name, value)| format!("{name} = {value}"))
        .collect();
    if values.is_empty() {
        format!("{when}, {sentence}.")
    } else {
        format!("{when}, {sentence}: {}.", values.join(", "))
    }
}
