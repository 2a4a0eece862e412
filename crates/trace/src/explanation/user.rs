//! Explains the violation of a user property, or the path to a goal, with the values that its condition read.

use fencepost_semantics::interpreter::Evidence;
use fencepost_semantics::property::CheckId;

use crate::slice::{Criteria, Slice};
use crate::{Trace, time};

impl Trace {
    /// What decided the user property that the trace monitors, if anything did.
    #[must_use]
    pub fn evidence(&self) -> Option<Evidence> {
        CheckId::selected_in(self.program()).filter(|it| it.is_user())?;
        let choices =
            self.steps.iter().enumerate().map(|(position, step)| {
                self.model.choice(&self.before(position).node, &step.event)
            });
        Evidence::of(
            &self.model.world.program,
            &choices.collect::<Option<Vec<_>>>()?,
        )
    }
}

/// The slice, then when and how the condition was decided.
pub(super) fn explain(trace: &Trace, evidence: &Evidence) -> String {
    let after = |steps: usize| match steps.checked_sub(1) {
        Some(last) => time::instant(trace.program(), trace.steps[last].seen_at()),
        None => "the start".to_owned(),
    };
    let criteria = Criteria::of_condition(trace, evidence);
    let length = criteria.length;
    let narrative =
        super::narrative(trace, &Slice::from(trace, criteria)) + &super::blocked_threads(trace);
    let when = match evidence.since {
        Some(steps) => format!("From {}", after(steps)),
        None => format!("At {}", after(length)),
    };
    let values: Vec<_> = evidence
        .values
        .iter()
        .map(|(name, value)| format!("{name} = {value}"))
        .collect();
    match values.is_empty() {
        true => format!("{narrative}{when}, {}.", evidence.sentence),
        false => format!(
            "{narrative}{when}, {}: {}.",
            evidence.sentence,
            values.join(", ")
        ),
    }
}
