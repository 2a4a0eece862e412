//! Models for the tests that save a file while a command watches it.

use std::path::Path;

use fencepost_loader::Fencing;

use crate::common::{short_form, workers};

pub(crate) const LOCK_CODE: &str = "\
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller

operation release
  owner = nobody
";

/// A model whose service is in `code/service.lock`, with this label on the client's first step.
pub(crate) fn with_code_file(label: &str) -> String {
    format!(
        "format = 9\nname = 'saved'\n[service.lock]\nfile = 'code/service.lock'\n\
         [client.worker]\ncopies = 2\ncode = '''\n\
         {label}: want\n  retry lock.acquire\n  hold\ndone: drop\n  lock.release\n'''\n"
    )
}

/// [`LOCK_CODE`] that grants the lock while it is held.
pub(crate) fn unsafe_lock_code() -> String {
    LOCK_CODE.replace("  refuse unless owner is nobody\n", "")
}

/// A model whose search takes far longer than a test may.
pub(crate) fn endless() -> String {
    let lock = "servers = 5\nttl = 1000";
    short_form(lock, &workers(4, ""), Fencing::Reads, r#""any""#)
}

/// Saves as many editors do: writes another file, and renames it.
pub(crate) fn save(directory: impl AsRef<Path>, name: &str, text: &str) {
    let file = directory.as_ref().join(name);
    std::fs::create_dir_all(file.parent().unwrap()).unwrap();
    let temporary = file.with_extension("new");
    std::fs::write(&temporary, text).unwrap();
    std::fs::rename(temporary, file).unwrap();
}

/// A directory with a correct `model.toml` and its code file.
pub(crate) fn project() -> tempfile::TempDir {
    let directory = tempfile::tempdir().unwrap();
    save(&directory, "model.toml", &with_code_file("first"));
    save(&directory, "code/service.lock", LOCK_CODE);
    directory
}
