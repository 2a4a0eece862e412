//! Counterexamples as schedule files that `fencepost run` executes.
//!
//! A *schedule* lists the steps and faults of one execution. A *stem* is a file's name without its
//! extension.

use std::path::{Component, Path, PathBuf};

use fencepost_schedule::{jobs, save};

use super::files::{File, resolved};
use crate::counterexample::file_names::stems;
use crate::counterexample::finding;
use crate::job::JobCase;
use crate::{Replayed, Results};

/// The extension of a schedule file.
pub const EXTENSION: &str = ".toml";

/// One file per counterexample, named after its property. The files are meant for `directory`, because a schedule
/// refers to its model by a relative path.
///
/// # Errors
/// If a counterexample is not an execution of its model, which is a bug in the checker.
pub fn files(results: Results<'_>, directory: &Path) -> Result<Vec<File>, String> {
    let (mut files, (job_stems, model_stems)) = (Vec::new(), stems(results));
    for (check, stems) in results.jobs.iter().zip(job_stems) {
        let plan = &check.plan;
        let name = model(plan.file.argument(), &plan.file.origin, directory);
        files.extend(JobCase::all(check).map(|case| File {
            name: format!("{}{EXTENSION}", stems[&case.story.harm]),
            content: jobs::text(
                &name,
                plan.variant.as_deref(),
                &plan.overrides,
                &fencepost_trace::capital(&case.story.title()),
                case.execution,
            ),
        }));
    }
    for (check, stems) in results.models.iter().zip(model_stems) {
        for case in check
            .properties()
            .filter_map(|row| Replayed::of(check, row))
        {
            let summary = fencepost_trace::capital(&finding::title(case.row, &case.trace));
            let plan = &case.row.plan;
            files.push(File {
                name: format!("{}{EXTENSION}", stems[&case.row.id]),
                content: save::text(
                    &plan.model,
                    &model(&plan.argument, &plan.origin, directory),
                    plan.variant.as_deref(),
                    &plan.overrides,
                    &summary,
                    &case.trace,
                )?,
            });
        }
    }
    Ok(files)
}

/// The name of a built-in model, or the path of a file as seen from the directory.
fn model(argument: &str, origin: &str, directory: &Path) -> String {
    if argument != origin {
        return argument.to_owned();
    }
    let (file, directory) = (resolved(Path::new(origin)), resolved(directory));
    let common = file
        .components()
        .zip(directory.components())
        .take_while(|(a, b)| a == b)
        .count();
    let up = directory
        .components()
        .skip(common)
        .map(|_| Component::ParentDir);
    let path: PathBuf = match common {
        // The two paths have at most the root in common, so the path stays absolute.
        ..=1 => file,
        // The file is inside the directory.
        _ if up.clone().next().is_none() => {
            Path::new(".").join(file.components().skip(common).collect::<PathBuf>())
        }
        _ => up.chain(file.components().skip(common)).collect(),
    };
    path.display().to_string()
}
