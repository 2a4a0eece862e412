//! Lists the candidates for a fix that do not come from a variant of the model: the other values of
//! each rule, flag and choice.
//!
//! A *rule* is the parameter that says how the storage protects the data, such as `fencing`. A
//! *choice* is a parameter whose value is one of several words.

use fencepost_loader::origin::is_built_in;
use fencepost_loader::{Change, Described};

use crate::plan::check_plan::CheckPlan;

/// The other rules of the storage, except `off`.
pub(super) fn rules(plan: &CheckPlan) -> Vec<Change> {
    let mut changes = other_values(plan, |parameter| parameter.is_rule);
    changes.retain(|change| change.value.as_deref() != Some("off"));
    changes
}

/// The other values of flags and choices. The list is empty for a built-in model, because only its
/// variants say which values exist in the real system.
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
