//! Warns that a violation that the user has accepted can damage values that no other property
//! checks.
//!
//! A *blind write* does not depend on an earlier read, so `lost-update` does not apply to it. Only
//! `stale-overwrite` detects that an earlier holder's blind write replaces a later holder's value.

use fencepost_check::{BlindWrite, CheckResult};
use fencepost_document::wording::quoted;

/// Returns one sentence for each blind write that an accepted `stale-overwrite` can affect, or
/// `None` if there is no such write.
pub(crate) fn blind_values(check: &CheckResult) -> Option<String> {
    let sentence = |write: &BlindWrite| {
        let name = &check.plan.model.program.data[write.values[0]].name;
        let (field, _index) = name.split_once('[').unwrap_or((name, ""));
        format!(
            "The accepted stale-overwrite {} affect {}, which is written without being read \
             first{}, so lost-update does not check that value.",
            if write.is_certain { "can" } else { "may" },
            quoted(field),
            if write.is_unconditional {
                " and whose writes are never rejected"
            } else {
                ""
            }
        )
    };
    let all = Vec::from_iter(check.blind_writes().iter().map(sentence));
    (!all.is_empty()).then(|| all.join(" "))
}
