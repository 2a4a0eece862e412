//! `check LOCK --job …`: the jobs are searched under the ideal lock, and the named one only says which faults lose it.

use fencepost_document::SpecError;
use fencepost_document::wording::quoted;
use fencepost_job::{Job, Operation};
use fencepost_loader::{Model, ModelFile, Override, STORAGE, Storage, jobs};

/// The options of a command that names both.
pub(super) struct Split {
    pub of_jobs: Vec<Override>,
    /// They begin with the storage whose table is used.
    pub of_lock: Vec<Override>,
}

/// `None` unless the options have jobs and the file has none.
pub(super) fn split(file: &ModelFile, set: &[Override]) -> Result<Option<Split>, SpecError> {
    if file.has_jobs() || set.iter().all(|option| option.key() != jobs::JOBS) {
        return Ok(None);
    }
    if !file.takes_storage() {
        let title = format!("{} is no lock that a job can run under", quoted(&file.name));
        return Err(SpecError::new(title).in_file(&file.origin).help([
            "leave it out, or name a lock that takes `--storage`; `fencepost models` lists them",
        ]));
    }
    let (of_jobs, mut of_lock): (Vec<_>, Vec<_>) = set
        .iter()
        .cloned()
        .partition(|option| jobs::is_key(option.key()));
    if let Some(option) = of_lock
        .iter()
        .find(|option| option.key().starts_with("resource."))
    {
        let title = "a job says itself what it writes, and with which rule";
        return Err(
            SpecError::at(&option.entry().key_place, title, "").help(["leave this option out"])
        );
    }
    of_lock.insert(0, Override::new(STORAGE, Storage::Sql.name()));
    Ok(Some(Split { of_jobs, of_lock }))
}

/// Rejects the jobs about which the ideal lock says nothing, or something else than the named one.
pub(super) fn check_jobs(lock: &ModelFile, model: &Model) -> Result<(), SpecError> {
    let Some(design) = model.jobs.as_ref().map(|translation| &translation.design) else {
        return Ok(());
    };
    let (title, help) = if design.operations().any(Operation::has_token) {
        (
            "`with token` is checked only for the ideal lock, since the tokens of a real one may not increase".to_owned(),
            format!("leave the lock's name out, and check its tokens with `fencepost check {} --storage sql --fencing reads`", lock.argument()),
        )
    } else if !design.jobs.iter().any(Job::takes_lock) {
        (
            format!(
                "no job takes a lock, so {} plays no part",
                quoted(&lock.name)
            ),
            "add `lock` and `unlock`, or leave the lock's name out".to_owned(),
        )
    } else {
        return Ok(());
    };
    Err(SpecError::new(title).help([help]))
}
