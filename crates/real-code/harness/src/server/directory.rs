//! A temporary directory that is removed even if this process is killed.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use tempfile::TempDir;

use crate::error::{Error, Result};

/// A shell script that removes the directory `$0` when its input ends, which happens when this process ends. It tries three times,
/// because a server that is stopping may still add files.
const CLEANUP: &str = r#"trap '' HUP INT TERM; read -r line; for attempt in 1 2 3; do rm -rf -- "$0" && break; sleep 1; done"#;

pub(crate) struct PrivateDirectory {
    directory: TempDir,
    cleanup: Child,
}

impl PrivateDirectory {
    pub(crate) fn create() -> Result<PrivateDirectory> {
        let directory = tempfile::Builder::new()
            .prefix("fencepost-")
            .permissions(Permissions::from_mode(0o700))
            .tempdir_in(std::path::absolute(std::env::temp_dir())?)
            .map_err(|error| {
                Error::new(format!("cannot create a directory; check TMPDIR: {error}"))
            })?;
        let cleanup = Command::new("/bin/sh")
            .args(["-c", CLEANUP])
            .arg(directory.path())
            .process_group(0)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .map_err(|error| Error::new(format!("cannot run /bin/sh: {error}")))?;
        Ok(PrivateDirectory { directory, cleanup })
    }

    pub(crate) fn path(&self) -> &Path {
        self.directory.path()
    }
}

impl Drop for PrivateDirectory {
    fn drop(&mut self) {
        // The `TempDir` removes the directory in this case, so the script is not needed. These calls fail only if the script has
        // already ended.
        let _ = self.cleanup.kill();
        let _ = self.cleanup.wait();
    }
}
