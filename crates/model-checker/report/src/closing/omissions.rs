//! Reports the *omissions* of an incomplete model: what its file must still state before a check of
//! it can pass. An omission does not stop the search.

use fencepost_check::{CheckPlan, CheckResult};
use fencepost_document::SpecError;
use fencepost_document::wording::counted;
use fencepost_output::annotation::Place;

use crate::Results;

/// The omissions of these checks, each with the place of its variant. An omission that several variants share comes only once.
pub fn distinct(results: Results<'_>) -> Vec<(Place<'_>, &SpecError)> {
    let models = results
        .models
        .iter()
        .map(|check| (variant_place(&check.plan), &check.plan.model.omissions));
    let jobs = results
        .jobs
        .iter()
        .map(|check| (check.plan.place(), &check.plan.jobs.omissions));
    let mut all = Vec::<(Place<'_>, &SpecError)>::new();
    for (place, omissions) in jobs.chain(models) {
        for omission in omissions {
            if all.iter().all(|(_, known)| *known != omission) {
                all.push((place, omission));
            }
        }
    }
    all
}

/// The file, the line and the column of the plan's variant.
pub(crate) fn variant_place(plan: &CheckPlan) -> Place<'_> {
    (&plan.origin, plan.line, plan.column)
}

/// Renders each omission as an error message, followed by an empty line.
pub(crate) fn text(results: Results<'_>, color: bool) -> String {
    let all = distinct(results).into_iter();
    all.map(|(_, omission)| omission.render(color) + "\n\n")
        .collect()
}

/// "1 error in the model", for the first line of a report.
pub(crate) fn in_brief(check: &CheckResult) -> Option<String> {
    let count = check.plan.model.omissions.len();
    (count > 0).then(|| format!("{} in the model", counted(count, "error")))
}

/// The sentence about the omissions in the block that ends a report.
pub(crate) fn sentence(results: Results<'_>) -> Option<String> {
    let all = distinct(results);
    let (_, first) = all.first()?;
    let place = first.origin().zip(first.line_and_column());
    let place = place.map(|(file, (line, _))| format!(" at {file}:{line}"));
    let errors = match all.len() {
        1 => format!("the error{}", place.unwrap_or_default()),
        count => format!("{count} errors, the first{}", place.unwrap_or_default()),
    };
    Some(format!("The check cannot pass until you correct {errors}."))
}
