//! A lock that is named beside jobs, as in `check LOCK --job …` or by the key `lock` of their file.
//!
//! The jobs are searched under an *ideal lock*, which has no protocol and can simply be lost at any time. The named lock is checked
//! separately, to learn which faults make a worker lose it.

use std::path::Path;

use fencepost_document::SpecError;
use fencepost_document::wording::quoted;
use fencepost_job_line::{Design, Job, Operation};
use fencepost_loader::{ModelFile, Override, STORAGE, Storage, jobs};

use crate::plan::error::RequestError;

/// A file, and the options that concern it.
pub(super) struct Part {
    pub file: ModelFile,
    pub variant: Option<String>,
    pub set: Vec<Override>,
}

pub(super) struct Split {
    pub jobs: Part,
    /// The configuration of the named lock. Its options begin with the storage whose table is used.
    pub lock: Part,
}

/// Splits a configuration into its jobs and its named lock. Returns `None` unless it has both.
pub(super) fn split(
    file: &ModelFile,
    variant: Option<&str>,
    set: &[Override],
) -> Result<Option<Split>, RequestError> {
    let part = |file: ModelFile, variant: Option<&str>, set| Part {
        file,
        variant: variant.map(String::from),
        set,
    };
    let (of_jobs, of_lock): (Vec<_>, Vec<_>) = set
        .iter()
        .cloned()
        .partition(|option| jobs::is_key(option.key()));
    let (jobs, mut lock) = if let Some(named) = file.named_lock()? {
        let model = fencepost_schedule::read_model(&named.model, Path::new(&file.origin).parent())?;
        (
            part(file.clone(), variant, of_jobs),
            part(model, named.variant, [named.set, of_lock].concat()),
        )
    } else if !file.has_jobs() && of_jobs.iter().any(|option| option.key() == jobs::JOBS) {
        (
            part(ModelFile::ideal_lock()?, None, of_jobs),
            part(file.clone(), variant, of_lock),
        )
    } else {
        return Ok(None);
    };
    check_lock(&lock)?;
    lock.set
        .insert(0, Override::new(STORAGE, Storage::Sql.name()));
    Ok(Some(Split { jobs, lock }))
}

fn check_lock(Part { file, set, .. }: &Part) -> Result<(), SpecError> {
    if !file.takes_storage() {
        let title = format!("{} cannot be used with `--job`", quoted(&file.name));
        return Err(SpecError::new(title).in_file(&file.origin).help([
            "leave out the lock's name, or name a lock that accepts `--storage`; `fencepost \
             models` lists these locks",
        ]));
    }
    if let Some(option) = set
        .iter()
        .find(|option| option.key().starts_with("resource."))
    {
        let title = "this option does not apply to jobs, because a job's steps already say what it writes \
             and how the write is checked";
        return Err(
            SpecError::at(&option.entry().key_place, title, "").help(["leave this option out"])
        );
    }
    Ok(())
}

/// Rejects jobs that do not take a lock, and jobs that use `with token`. The ideal lock's tokens always increase, but the named lock's
/// tokens may not.
pub(super) fn check_jobs(lock: &ModelFile, design: &Design) -> Result<(), SpecError> {
    let (title, help) = if design.operations().any(Operation::has_token) {
        (
            "`with token` cannot be checked with a named lock: jobs assume that tokens always \
             increase, and the tokens of a real lock may not"
                .to_owned(),
            format!(
                "leave the lock's name out, and check its tokens with `fencepost check {} --storage sql --fencing reads`",
                lock.argument()
            ),
        )
    } else if !design.jobs.iter().any(Job::takes_lock) {
        (
            format!(
                "no job takes a lock, so {} would not be used",
                quoted(&lock.name)
            ),
            "add `lock` and `unlock`, or leave the lock's name out".to_owned(),
        )
    } else {
        return Ok(());
    };
    Err(SpecError::new(title).help([help]))
}
