//! What a model file must still say before a check of it can pass.

use fencepost_check::CheckResult;
use fencepost_document::SpecError;
use fencepost_document::wording::counted;

/// The omissions of these checks. One that several variants share comes only once.
pub fn distinct(checks: &[CheckResult]) -> Vec<(&CheckResult, &SpecError)> {
    let mut all = Vec::<(&CheckResult, &SpecError)>::new();
    for check in checks {
        for omission in &check.plan().model.omissions {
            if all.iter().all(|(_, known)| *known != omission) {
                all.push((check, omission));
            }
        }
    }
    all
}

/// The diagnostics, each followed by an empty line.
pub(crate) fn text(checks: &[CheckResult], color: bool) -> String {
    let all = distinct(checks).into_iter();
    all.map(|(_, omission)| omission.render(color) + "\n\n")
        .collect()
}

/// "1 error in the model", for the first line of a report.
pub(crate) fn in_brief(check: &CheckResult) -> Option<String> {
    let count = check.plan().model.omissions.len();
    (count > 0).then(|| format!("{} in the model", counted(count, "error")))
}

/// The sentence of a closing block.
pub(crate) fn sentence(checks: &[CheckResult]) -> Option<String> {
    let all = distinct(checks);
    let (_, first) = all.first()?;
    let place = first.origin().zip(first.line_and_column());
    let place = place.map(|(file, (line, _))| format!(" at {file}:{line}"));
    let errors = match all.len() {
        1 => format!("the error{}", place.unwrap_or_default()),
        count => format!("{count} errors, the first{}", place.unwrap_or_default()),
    };
    Some(format!("The check cannot pass until you correct {errors}."))
}
