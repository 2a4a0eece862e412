//! `check --save-expect`: writes the verdicts into the model files, and reports what changed.
//!
//! An *expectation* is the verdict that a variant's `expect` table states for a property. A
//! `Recording` is a model file that has been read for editing. A result is *left* if it does not
//! pass and cannot be saved, for example because it is unknown. The `Block` is the summary at the
//! end of the output.

use std::fmt::Write as _;

use fencepost_check::expectations::{Change, Recording, Update, Verdicts};
use fencepost_check::job::{JobCheck, JobVerdict};
use fencepost_check::{Conclusion, PropertyResult, Status};
use fencepost_document::SpecError;
use fencepost_document::read;
use fencepost_document::wording::{counted, for_a_shell};
use fencepost_output::block::{Block, Field};
use fencepost_report::closing::{omissions, verdict, warning};
use fencepost_report::{Results, job};
use fencepost_search::Verdict;
use fencepost_trace::escape::printable;

use super::errors::{spec_error, spec_errors};
use super::invocation::invocation;
use super::output::{emit_report, painted};
use super::watch::is_on_disk;
use super::{CliError, write};
use crate::LoadError;
use crate::resolve::Input;

/// Loads a model that can be written back.
pub(super) fn open(input: Input) -> Result<Recording, LoadError> {
    let (origin, help) = match input {
        Input::File(path) if is_on_disk(&path) => {
            let origin = path.display().to_string();
            return Recording::read(&path).map_err(|errors| LoadError { origin, errors });
        }
        Input::File(path) => (path.display().to_string(), "name a regular file".to_owned()),
        Input::BuiltIn(file) => {
            let name = for_a_shell(file.argument());
            let help = format!(
                "name your own file, or copy this built-in model: fencepost models {name} > \
                 my-lock.toml"
            );
            (file.origin.clone(), help)
        }
    };
    let error = SpecError::new("--save-expect cannot write to this model");
    let errors = vec![error.in_file(&origin).help([help])];
    Err(LoadError { origin, errors })
}

/// Saves the verdicts, and returns the conclusion that a check of the updated files would have.
/// After an error, no file has changed.
pub(super) fn save(recordings: &[Recording], results: Results<'_>) -> Result<Conclusion, CliError> {
    let checks = results.models;
    if let Some(error) = checks.iter().find_map(|check| check.model_error()) {
        let message = error.render(false) + "\n\nNothing was saved.";
        return Err(CliError::InvalidInput(message));
    }
    if let Some((_, omission)) = omissions::distinct(results).first() {
        let message = omission.render(false) + "\n\nNothing was saved.";
        return Err(CliError::InvalidInput(message));
    }
    if results.was_interrupted() {
        let block = Block::new(Conclusion::Unknown, "Interrupted. Nothing was saved.");
        emit_report(|| painted(|it| block.text(it.color, true)))?;
        return Ok(Conclusion::Unknown);
    }
    let (mut updates, mut text) = (Vec::new(), String::new());
    let of_jobs = results.jobs.iter().filter_map(Verdicts::of_jobs);
    let verdicts =
        Vec::from_iter(of_jobs.chain(checks.iter().filter_map(|check| Verdicts::of_model(check))));
    for model in verdicts.chunk_by(|one, next| one.origin == next.origin) {
        let origin = model[0].origin;
        let Some(recording) = recordings.iter().find(|it| it.file.origin == origin) else {
            continue;
        };
        let Some(update) = recording.update(model).map_err(not_saved)? else {
            continue;
        };
        write::check_editable(&recording.path)?;
        read::check_length(&recording.path, &update.content).map_err(spec_error)?;
        if !recording.is_current() {
            return Err(CliError::invalid(format!(
                "{} changed during the check, so nothing was saved; run the command again",
                printable(origin)
            )));
        }
        text += &described(origin, &update);
        updates.push((recording, update));
    }
    let files = updates
        .iter()
        .map(|(it, update)| (it.path.clone(), &update.content));
    write::replace(&Vec::from_iter(files))?;
    let count = updates.iter().map(|(_, it)| it.changes.len()).sum();
    let block = block(results, count, updates.len());
    emit_report(|| {
        painted(|options| {
            let warnings = warning::about_code(&Vec::from_iter(checks), options);
            format!("{text}{warnings}{}", block.text(options.color, true))
        })
    })?;
    Ok(block.conclusion)
}

fn not_saved(errors: Vec<SpecError>) -> CliError {
    let note = "the file would still have this error with the new results, so nothing was saved";
    spec_errors(errors.into_iter().map(|it| it.note(note)).collect())
}

/// Lists the changed expectations of one file, by variant.
fn described(origin: &str, update: &Update) -> String {
    let mut text = printable(origin) + "\n";
    if let Some(name) = update.new_variant {
        let _ = writeln!(text, "  added the variant `{name}`");
    }
    let widths = update.changes.iter().map(|it| it.property.chars().count());
    let width = widths.fold(0, usize::max);
    for changes in update
        .changes
        .chunk_by(|one, next| one.variant == next.variant)
    {
        let _ = writeln!(text, "  variant {}", printable(&changes[0].variant));
        for Change {
            property, old, new, ..
        } in changes
        {
            let change = match (old, new) {
                (Some(old), Some(new)) => format!("{old} -> {new}"),
                (None, Some(new)) => format!("{new} (new)"),
                (_, None) => "removed: it does not apply to this variant".to_owned(),
            };
            text += &(printable(&format!("    {property:width$}  {change}")) + "\n");
        }
    }
    text + "\n"
}

/// The results of a check of jobs that do not pass and cannot be saved. Each is the name of the
/// configuration, the conclusion and the reason.
fn left_of_jobs(check: &JobCheck) -> Vec<(String, Conclusion, String)> {
    let is_recorded = |verdict: &JobVerdict<'_>| {
        verdict.status != Status::Unknown && Verdicts::of_jobs(check).is_some()
    };
    let left = check.verdicts().into_iter().filter(|verdict| {
        verdict.status.conclusion() != Conclusion::Holds && !is_recorded(verdict)
    });
    let left = left.map(|verdict| {
        (
            verdict.status.conclusion(),
            job::verdicts::sentence(check, &verdict),
        )
    });
    let empty =
        job::verdicts::empty_check(check).map(|message| (Conclusion::Unknown, message.to_owned()));
    left.chain(empty)
        .map(|(conclusion, why)| (check.plan.configuration_name(), conclusion, why))
        .collect()
}

/// Builds the summary. `changes` is the number of changed expectations, and `files` is the number
/// of changed files.
fn block(results: Results<'_>, changes: usize, files: usize) -> Block {
    let checks = results.models;
    let rows = || checks.iter().flat_map(|check| check.properties());
    // A verdict cannot be saved if it is unknown, or if it is for the file's own settings, which
    // are checked beside the variants and do not have an `expect` table.
    let is_left = |row: &&PropertyResult| {
        row.status.conclusion() != Conclusion::Holds
            && (row.word_to_expect().is_none() || row.plan.is_beside_variants())
    };
    let empty = checks.iter().filter_map(|it| {
        Some((
            it.plan.configuration_name(),
            Conclusion::Unknown,
            it.empty_check()?.to_owned(),
        ))
    });
    let unknown = rows().filter(is_left);
    let unknown = unknown.map(|it| {
        (
            it.plan.configuration_name(),
            it.status.conclusion(),
            verdict::sentence(it),
        )
    });
    // Each item is the name of a configuration, its conclusion and the reason. The worst of these
    // conclusions is the conclusion of the command.
    let left = Vec::from_iter(
        results
            .jobs
            .iter()
            .flat_map(left_of_jobs)
            .chain(empty)
            .chain(unknown),
    );
    let conclusion = left.iter().map(|it| it.1).fold(Conclusion::Holds, Ord::max);
    let result = match changes {
        0 => "No expectation changed.".to_owned(),
        _ => format!(
            "Changed {} in {}.",
            counted(changes, "expectation"),
            counted(files, "file")
        ),
    };
    let mut block = Block::new(conclusion, result);
    if conclusion == Conclusion::Holds && changes > 0 {
        block.label = "SAVED";
    }
    block.add(
        Field::Cause,
        left.iter()
            .map(|(name, _, why)| format!("Not recorded for {name}: {why}.")),
    );
    let is_new_violation = |it: &&PropertyResult| {
        it.status.is_failure() && !is_left(it) && matches!(it.verdict, Verdict::Violated(_))
    };
    let violation = checks
        .iter()
        .flat_map(|check| check.properties_by_weight())
        .find(is_new_violation);
    let mut of_jobs = results
        .jobs
        .iter()
        .filter(|check| Verdicts::of_jobs(check).is_some());
    let of_jobs = of_jobs.find_map(|check| {
        Some(invocation().of_jobs("check", &check.plan, check.failures().first()?.harm.into()))
    });
    if let Some(command) = violation
        .map(|row| invocation().recheck(&row.plan, row.id))
        .or(of_jobs)
    {
        block.add(
            Field::Warning,
            [
                "The file now expects a violation. Read its counterexample before you commit \
                 the file."
                    .to_owned(),
            ],
        );
        block.next.push(command);
    }
    block
}
