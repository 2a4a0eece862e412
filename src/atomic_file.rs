//! Atomic file output: writes a temporary file beside the destination, then renames it.
//!
//! A file is first *staged*, which writes the temporary file, and then *committed*, which renames
//! it. A replaced file keeps its Unix permissions, and a symbolic link to it remains a link. A
//! [stream](is_stream) is written directly.

use std::ffi::OsStr;
use std::fs::{self, File, Metadata};
use std::io::{self, Seek, Write};
use std::path::{Path, PathBuf};

use same_file::Handle;
use tempfile::NamedTempFile;

const PREFIX: &str = ".fencepost-";

/// Linux follows at most this many symbolic links in a path.
const MAX_LINKS: usize = 40;

/// New content that is on disk, but not yet in place. Dropping it leaves the destination unchanged.
#[must_use]
pub(crate) struct Staged {
    file: NamedTempFile,
    destination: PathBuf,
    /// The old file, if a rename would change its owner or leave its hard links with the old
    /// content, and if the file is writable. `commit` then overwrites this file instead of
    /// renaming.
    in_place: Option<File>,
}

impl Staged {
    /// Puts the content in place as a new file. Fails if the destination exists.
    pub(crate) fn create(self) -> io::Result<()> {
        self.file.persist_noclobber(self.destination)?;
        Ok(())
    }

    /// Puts the content in place, and replaces any existing file.
    pub(crate) fn commit(mut self) -> io::Result<()> {
        let Some(mut old) = self.in_place else {
            self.file.persist(self.destination)?;
            return Ok(());
        };
        self.file.rewind()?;
        let copied = io::copy(&mut self.file, &mut old).and_then(|length| old.set_len(length));
        // A failure may have damaged the old file, so keep the temporary file and tell the user
        // where it is.
        copied.and_then(|()| old.sync_all()).or_else(|error| {
            let (_, path) = self.file.keep()?;
            Err(io::Error::other(format!(
                "{error}; its new content is in {}",
                path.display()
            )))
        })
    }
}

/// Whether this is the name of a temporary file of this module. A process that is killed leaves its
/// temporary files behind.
pub(crate) fn is_temporary(name: &OsStr) -> bool {
    name.to_string_lossy().starts_with(PREFIX)
}

/// Whether the path is a pipe, a device or an open descriptor, which cannot be replaced or emptied.
///
/// A descriptor such as `/dev/stdout` can lead to a regular file, which belongs to the shell that has opened it.
pub(crate) fn is_stream(path: &Path) -> bool {
    let target = |link: &PathBuf| Some(directory_of(link).join(fs::read_link(link).ok()?));
    let links = std::iter::successors(Some(path.to_path_buf()), target);
    let is_descriptor = |name: PathBuf| {
        let roots = ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"];
        roots.iter().any(|root| name.starts_with(root))
    };
    fs::metadata(path).is_ok_and(|file| !file.is_file() && !file.is_dir())
        || links.take(MAX_LINKS).any(is_descriptor)
}

/// Checks that a file can be staged. It does not open a pipe, because closing that would end its reader's input.
pub(crate) fn probe(path: &Path) -> io::Result<()> {
    create_beside(path).map(drop)
}

/// Writes the content to a temporary file. Returns `None` for a stream, which gets the content
/// immediately.
pub(crate) fn stage(path: &Path, content: &[u8]) -> io::Result<Option<Staged>> {
    let Some(mut staged) = create_beside(path)? else {
        return write_to_stream(path, content).map(|()| None);
    };
    staged.file.write_all(content)?;
    staged.file.as_file().sync_all()?;
    Ok(Some(staged))
}

pub(crate) fn directory_of(file: &Path) -> &Path {
    match file.parent() {
        Some(directory) if directory != Path::new("") => directory,
        _ => Path::new("."),
    }
}

fn write_to_stream(path: &Path, content: &[u8]) -> io::Result<()> {
    let mut stream = Handle::from_file(File::options().append(true).open(path)?)?;
    // Opening a redirected descriptor again gives it a second file offset, and later output would overwrite this content.
    let mut standard = [Handle::stdout(), Handle::stderr()].into_iter().flatten();
    if let Some(same) = standard.find(|handle| *handle == stream) {
        stream = same;
    }
    stream.as_file_mut().write_all(content)
}

/// Creates an empty temporary file in the directory of the destination. Returns `None` for a
/// stream.
fn create_beside(path: &Path) -> io::Result<Option<Staged>> {
    if is_stream(path) {
        return Ok(None);
    }
    let destination = fs::canonicalize(path).unwrap_or_else(|_| path.to_path_buf());
    let old = match fs::metadata(&destination) {
        Ok(old) if old.is_dir() => return Err(io::ErrorKind::IsADirectory.into()),
        Ok(old) => Some(old),
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        Err(error) => return Err(error),
    };
    let mut builder = tempfile::Builder::new();
    builder.prefix(PREFIX);
    // A temporary file is private, but a new file gets what the umask allows.
    #[cfg(unix)]
    if old.is_none() {
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
    }
    let file = builder.tempfile_in(directory_of(&destination))?;
    let in_place = old
        .filter(|it| !take_over(it, file.as_file()))
        .and_then(|_| File::options().write(true).open(&destination).ok());
    Ok(Some(Staged {
        file,
        destination,
        in_place,
    }))
}

/// Copies the owner and the permissions of the old file, and returns whether the new file can
/// replace the old file by a rename. That needs the same owner, and an old file without other hard
/// links.
///
/// Some file systems do not have owners or modes. If a step fails, the new file is never more
/// accessible than the old file.
#[cfg(unix)]
fn take_over(old: &Metadata, new: &File) -> bool {
    use std::os::unix::fs::{MetadataExt, PermissionsExt, fchown};

    const GROUP: u32 = 0o070;
    let mut mode = old.mode() & 0o777;
    if fchown(new, None, Some(old.gid())).is_err() {
        // The new file keeps a different group, which gets no more rights than all other users
        // have. The shift moves their bits to the position of the group's bits.
        mode &= !GROUP | (mode << 3);
    }
    let _ = new.set_permissions(PermissionsExt::from_mode(mode));
    // Only root can give a file away.
    let _ = fchown(new, Some(old.uid()), None);
    old.nlink() <= 1 && new.metadata().is_ok_and(|it| it.uid() == old.uid())
}

/// The file inherits the access rights of its directory.
#[cfg(not(unix))]
fn take_over(_: &Metadata, _: &File) -> bool {
    true
}
