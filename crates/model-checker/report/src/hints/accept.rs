//! Words what an accepted violation does to the values that no other property checks.

use fencepost_check::{BlindWrite, CheckResult};
use fencepost_document::wording::quoted;

/// The values that an accepted `stale-overwrite` can hit, and that `lost-update` does not check.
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
