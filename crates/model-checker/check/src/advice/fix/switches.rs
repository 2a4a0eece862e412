//! Candidates for a fix that need no variant: the other values of each rule, flag and choice.

use fencepost_loader::origin::is_built_in;
use fencepost_loader::{Change, Described};

use crate::plan::check_plan::CheckPlan;

/// The rules of the storage.
pub(super) fn rules(plan: &CheckPlan) -> Vec<Change> {
    let mut changes = other_values(plan, |parameter| parameter.is_rule);
    changes.retain(|change| change.value.as_deref() != Some("off"));
    changes
}

/// A model of the catalogue has none, because only its variants say which exist in the real system.
pub(super) fn flags_and_choices(plan: &CheckPlan) -> Vec<Change> {
    other_values(plan, |parameter| {
        !parameter.is_rule && !is_built_in(&plan.origin)
    })
}

fn other_values(plan: &CheckPlan, is_meant: impl Fn(&Described) -> bool) -> Vec<Change> {
    let mut changes = Vec::new();
    if plan.checks_expectations() {
        return changes;
    }
    for Described {
        key,
        value,
        choices,
        ..
    } in plan.described().into_iter().filter(is_meant)
    {
        let others = choices.into_iter().filter(|choice| *choice != value);
        changes.extend(others.map(|choice| Change {
            key: key.clone(),
            value: Some(choice),
        }));
    }
    changes
}
