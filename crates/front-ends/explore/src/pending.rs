//! [`Pending`]: what is still missing from a result that is served before its check has ended.

use serde::Serialize;

/// The part of the check that is running. `page/reload.mjs` depends on the names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Pending {
    /// The result is a preview, which has only a first counterexample. The whole check may number the actions differently,
    /// so a preview has URLs of its own.
    Verdicts,
    /// The verdicts, the counterexamples and their links are final. The fix, the comparison and the table of faults may be missing.
    Advice,
    /// The result of jobs is complete, except for the faults that lose their named lock.
    Lock,
}

impl Pending {
    /// The HTML message for the menu, which says what is still missing. `page` is the URL of the
    /// page with the whole result.
    pub(super) fn notice(self, page: &str) -> String {
        let text = match self {
            Pending::Verdicts => &format!(
                "This preview has only the first counterexample that was found. \
                 <a href=\"{page}#/steps/0\">The whole result</a> has the other properties and the fix."
            ),
            Pending::Advice => {
                "The verdicts are final. Fencepost is still searching for advice, such as a fix, \
                 and this page will show the advice when it is ready."
            }
            Pending::Lock => {
                "The verdicts are final. Fencepost is still checking which faults lose the lock, \
                 and this page will show them when they are known."
            }
        };
        format!("<p class=\"pending\" role=\"status\">{text}</p>")
    }
}
