//! Observes the data and the files that a run has at one moment, so that it can be compared with other runs.
//!
//! A *digest* is a hash. A *node* is a server. A *lane* is the set of servers and processes that one thread of the test uses. The
//! *inputs* are the files outside the test that the application or its checks look at.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use fencepost_document::collections::OrderBy;

use super::environment::all_files;
use super::inputs::Inputs;
use crate::error::Result;
use crate::runner::lane::Lane;
use crate::runner::record::digest;

/// Larger files would take longer to read than to test.
const MOST_FILE_BYTES: u64 = 4 << 20;

pub(super) struct State {
    /// A digest of the files in `FENCEPOST_DIR` and `TMPDIR`.
    pub(super) files: u64,
    /// Each node, with a digest of its data if that can be observed completely.
    pub(super) servers: Vec<(usize, Option<u64>)>,
}

/// The versions of the servers' schemas before any copy has started.
pub(super) struct Schemas(Vec<Vec<u8>>);

impl Schemas {
    /// `None` if the data of some server cannot be observed.
    pub(super) fn read(lane: &mut Lane) -> Result<Option<Schemas>> {
        let mut versions = Vec::new();
        for node in lane.nodes.iter_mut() {
            let Some(state) = node.stored_state()? else {
                return Ok(None);
            };
            versions.push(state.schema_version);
        }
        Ok(Some(Schemas(versions)))
    }
}

impl State {
    /// `None` if the files cannot be observed completely, or if one of the `inputs` outside the test has changed.
    pub(super) fn observe(
        lane: &mut Lane,
        schemas: &Schemas,
        inputs: &Inputs,
    ) -> Result<Option<State>> {
        let Some(files) = files_digest(&all_files(lane)).filter(|_| inputs.are_unchanged()) else {
            return Ok(None);
        };
        let mut servers = Vec::new();
        for (node, version) in lane.nodes.hosts().zip(&schemas.0) {
            let state = lane.nodes[node].stored_state()?;
            let state = state.filter(|it| it.schema_version == *version);
            servers.push((node, state.map(|it| digest(it.contents))));
        }
        Ok(Some(State { files, servers }))
    }

    /// The digests of the data on these nodes. `None` if some of that data is unknown.
    pub(super) fn data(&self, includes: impl Fn(usize) -> bool) -> Option<Vec<u64>> {
        let servers = self.servers.iter().filter(|it| includes(it.0));
        servers.map(|it| it.1).collect()
    }
}

/// Covers the names, permissions and contents of the files, and their order by listing and by age. `None` if there are too
/// many bytes, or anything other than files and directories.
fn files_digest(root: &Path) -> Option<u64> {
    let (mut entries, mut hasher) = (Vec::new(), DefaultHasher::new());
    list_entries(root, &mut entries).ok()?;
    let mut files = Vec::new();
    for (path, metadata) in &entries {
        (path.strip_prefix(root).ok()?, metadata.mode()).hash(&mut hasher);
        if metadata.is_file() && metadata.nlink() == 1 {
            files.push((path, metadata));
        } else if !metadata.is_dir() {
            return None;
        }
    }
    if files.iter().map(|it| it.1.len()).sum::<u64>() > MOST_FILE_BYTES {
        return None;
    }
    files.order_by(|it| (it.1.mtime(), it.1.mtime_nsec()));
    for (path, _) in files {
        (path.strip_prefix(root).ok()?, fs::read(path).ok()?).hash(&mut hasher);
    }
    Some(hasher.finish())
}

fn list_entries(directory: &Path, entries: &mut Vec<(PathBuf, fs::Metadata)>) -> io::Result<()> {
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        let metadata = path.symlink_metadata()?;
        let is_directory = metadata.is_dir();
        entries.push((path.clone(), metadata));
        if is_directory {
            list_entries(&path, entries)?;
        }
    }
    Ok(())
}
