//! Explains the violation of a user property, or the path to a goal, with the values that its condition read.

use fencepost_semantics::interpreter::Evidence;
use fencepost_semantics::property::carrier;

use crate::Trace;

impl Trace {
    /// What decided the user property that the trace monitors, if anything did.
    #[must_use]
    pub fn evidence(&self) -> Option<Evidence> {
        carrier::of_user_property(self.program())?;
        let choices = self.steps.iter().enumerate().map(|(position, step)| {
            let enabled = self.model.events(&self.before(position).node);
            enabled.iter().position(|it| *it == step.event)
        });
        Evidence::of(
            &self.model.world.program,
            &choices.collect::<Option<Vec<_>>>()?,
        )
    }
}

/// When and how the condition was decided.
pub(super) fn conclusion(trace: &Trace, evidence: &Evidence) -> String {
    let after = |steps: usize| match steps.checked_sub(1) {
        Some(last) => format!("tick {}", trace.steps[last].seen_at()),
        None => "the start".to_owned(),
    };
    let deciding = (0..trace.steps.len()).find(|it| !trace.before(*it).node.violated.is_empty());
    let when = match evidence.since {
        Some(steps) => format!("From {}", after(steps)),
        None => format!("At {}", after(deciding.unwrap_or(trace.steps.len()))),
    };
    let values: Vec<_> = evidence
        .values
        .iter()
        .map(|(name, value)| format!("{name} = {value}"))
        .collect();
    match values.is_empty() {
        true => format!("{when}, {}.", evidence.sentence),
        false => format!("{when}, {}: {}.", evidence.sentence, values.join(", ")),
    }
}
