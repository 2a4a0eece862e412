//! The warning in the first line of a check that passes only because its file has an older format.

use fencepost_check::prelude::*;
use fencepost_check::{CheckResult, PropertyResult, Waiver};
use fencepost_language::failed_calls::timeout_in_handler;
use indexmap::{IndexMap, IndexSet};

pub(super) const LOST_CALLS: &str = "if a lost call can fail early or late";
pub(super) const REFUSALS: &str = "if all refused calls count";
pub(super) const EACH_VALUE: &str = "if each value is judged by itself";

/// The format that enforces the newer rule.
pub(super) fn format_for(row: &PropertyResult) -> u16 {
    if row.waiver == Some(Waiver::EachValue) {
        9
    } else {
        8
    }
}

/// The verdict with the newer rule: "VIOLATED with faster steps".
pub(super) fn label(row: &PropertyResult) -> Option<String> {
    if row.relies_on_reset() {
        return Some("relies on the reset of locals".to_owned());
    }
    let rule = match row.waiver? {
        Waiver::Lockstep => "with faster steps",
        Waiver::LostCalls => LOST_CALLS,
        Waiver::Refusals => REFUSALS,
        Waiver::EachValue => EACH_VALUE,
        _ => return None,
    };
    Some(format!("{} {rule}", row.word().to_uppercase()))
}

/// Each rule with its properties, and the edit that enforces them.
pub(super) fn summary(checks: &[&CheckResult]) -> Option<String> {
    let mut groups = IndexMap::<String, IndexSet<&str>>::new();
    for check in checks {
        let model = &check.plan().model;
        let required = model.listed_requirements().iter();
        let unchecked = required
            .filter(|id| model.why_inapplicable(**id).is_some())
            .map(|id| ("required but NOT CHECKED".to_owned(), id.name()));
        let changed = check
            .rows_by_weight()
            .filter_map(|row| Some((label(row)?, row.name())));
        let timeout = timeout_in_handler(&model.program)
            .map(|_| ("NOT CHECKED".to_owned(), "the timeout of a handler's call"));
        for (label, name) in changed.chain(unchecked).chain(timeout) {
            groups.entry(label).or_default().insert(name);
        }
    }
    let rules = groups
        .into_iter()
        .map(|(label, names)| format!("{label}: {}; ", Vec::from_iter(names).join(", ")));
    let rules = String::from_iter(rules);
    let format = checks
        .iter()
        .flat_map(|check| check.rows())
        .map(format_for)
        .fold(8, u16::max);
    (!rules.is_empty()).then(|| format!("{rules}`format = {format}` enforces this"))
}
