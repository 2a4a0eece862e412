//! What a command has sent to the servers and left in a directory, so that a lane can repeat it without the command.
//!
//! The command is an application's `setup`, which prepares the data before each run. A *lane* is the set of servers and processes that
//! one thread of the test uses. A *node* is a server. To *settle* a node is to wait until it can do nothing more without input or time.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs::{self, FileTimes, Metadata};
use std::io;
use std::path::{Path, PathBuf};

use nix::unistd::geteuid;

use crate::error::Result;
use crate::server::nodes::Nodes;
use crate::server::socket::Peer;
use crate::time::Millis;

/// A request and its reply.
#[derive(Debug)]
pub(crate) struct Call {
    pub(crate) time: Millis,
    pub(crate) node: usize,
    pub(crate) connection: usize,
    /// The connections that had not been closed.
    pub(crate) open: Vec<usize>,
    pub(crate) request: Vec<u8>,
    /// `None` if the request only prepares its connection.
    pub(crate) reply: Option<Vec<u8>>,
}

/// The entries of a directory in the order in which the system lists them, each with whether it is a directory.
type Listing = Vec<(PathBuf, bool)>;

enum Content {
    Bytes(Vec<u8>),
    Directory(Listing),
}

struct File {
    path: PathBuf,
    content: Content,
    metadata: Metadata,
}

pub(crate) struct Recording {
    calls: Vec<Call>,
    /// Each directory comes before its files.
    files: Vec<File>,
    pub(crate) end: Millis,
}

fn listing(directory: &Path) -> io::Result<Listing> {
    let describe = |it: fs::DirEntry| Ok((it.path(), it.file_type()?.is_dir()));
    fs::read_dir(directory)?.map(|it| describe(it?)).collect()
}

/// Returns false if the directory has anything but files and directories that can be read.
fn collect_files(directory: &Path, files: &mut Vec<File>) -> io::Result<bool> {
    for (path, is_directory) in listing(directory)? {
        let metadata = path.symlink_metadata()?;
        let content = match is_directory {
            true => Content::Directory(listing(&path)?),
            false if metadata.is_file() => Content::Bytes(fs::read(&path)?),
            false => return Ok(false),
        };
        files.push(File {
            path: path.clone(),
            content,
            metadata,
        });
        if is_directory && !collect_files(&path, files)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Creates a directory with empty entries, and returns whether it lists them in this order. Some file systems list the
/// oldest first, and others the newest.
fn create_directory(directory: &Path, entries: &Listing) -> io::Result<bool> {
    fs::create_dir_all(directory)?;
    for order in [
        Vec::from_iter(entries),
        Vec::from_iter(entries.iter().rev()),
    ] {
        for (path, is_directory) in listing(directory)? {
            if is_directory {
                fs::remove_dir_all(path)?;
            } else {
                fs::remove_file(path)?;
            }
        }
        for (path, is_directory) in order {
            match is_directory {
                true => fs::create_dir(path)?,
                false => fs::write(path, [])?,
            }
        }
        if listing(directory)? == *entries {
            return Ok(true);
        }
    }
    Ok(false)
}

impl Recording {
    /// Records the files in `directory` together with the calls. Returns `None` if a replay could not restore the files.
    pub(crate) fn new(calls: Vec<Call>, directory: &Path, end: Millis) -> Option<Recording> {
        let mut files = Vec::new();
        let is_whole = collect_files(directory, &mut files).unwrap_or(false);
        is_whole.then_some(Recording { calls, files, end })
    }

    /// Sends the requests to empty servers, at their times, and writes the files. Returns false as soon as a reply differs,
    /// because the command might then have gone on differently, and if a directory is listed in another order.
    pub(crate) fn replay(&self, nodes: &mut Nodes) -> Result<bool> {
        let (mut connections, mut now) = (BTreeMap::new(), 0);
        for call in &self.calls {
            if !close(nodes, &mut connections, &call.open)? {
                return Ok(false);
            }
            nodes.advance(&mut now, call.time)?;
            let node = &mut nodes[call.node];
            let (peer, _) = match connections.entry(call.connection) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => {
                    let peer = node.connect_as(|| Some(geteuid().as_raw()))?;
                    node.settle()?;
                    entry.insert((peer, call.node))
                }
            };
            peer.send(&call.request);
            node.settle()?;
            while peer.transfer()? {
                node.settle()?;
            }
            let (codec, reply) = ((node.profile.codec)(), peer.receive());
            let differs = |it: &Vec<u8>| codec.stable_part(it) != codec.stable_part(&reply);
            if call.reply.as_ref().is_some_and(differs) {
                return Ok(false);
            }
        }
        if !close(nodes, &mut connections, &[])? {
            return Ok(false);
        }
        nodes.advance(&mut now, self.end)?;
        self.write_files()
    }

    fn write_files(&self) -> Result<bool> {
        for File { path, content, .. } in &self.files {
            match content {
                Content::Bytes(bytes) => fs::write(path, bytes)?,
                Content::Directory(entries) if create_directory(path, entries)? => {}
                Content::Directory(_) => return Ok(false),
            }
        }
        // A program may take its files oldest first.
        for File { path, metadata, .. } in self.files.iter().rev() {
            let times = FileTimes::new().set_accessed(metadata.accessed()?);
            let file = fs::File::open(path)?;
            file.set_times(times.set_modified(metadata.modified()?))?;
            file.set_permissions(metadata.permissions())?;
        }
        Ok(true)
    }
}

/// Closes all connections except the `open` ones. Returns false if one of them has received a message that answers no request.
/// `connections` has the socket and the node of each connection, by its id.
fn close(
    nodes: &mut Nodes,
    connections: &mut BTreeMap<usize, (Peer, usize)>,
    open: &[usize],
) -> Result<bool> {
    let closed = Vec::from_iter(connections.keys().copied().filter(|it| !open.contains(it)));
    for (mut peer, node) in closed.iter().filter_map(|it| connections.remove(it)) {
        if !peer.receive().is_empty() {
            return Ok(false);
        }
        drop(peer);
        nodes[node].settle()?;
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn restored_directories_are_listed_in_the_same_order() {
        // The order of tmpfs depends on that of creation.
        let root = tempfile::tempdir_in("/dev/shm").unwrap();
        let directories = ["shared", "shared/inner"].map(|it| root.path().join(it));
        for directory in &directories {
            fs::create_dir(directory).unwrap();
            for name in ["pears", "apples", "plums"] {
                fs::write(directory.join(name), name).unwrap();
            }
        }
        let listings = || directories.each_ref().map(|it| listing(it).unwrap());
        let (before, recording) = (listings(), Recording::new(Vec::new(), root.path(), 0));
        fs::remove_dir_all(&directories[0]).unwrap();
        assert_eq!(recording.unwrap().write_files(), Ok(true));
        assert_eq!(listings(), before);
        assert_eq!(fs::read(directories[1].join("plums")).unwrap(), b"plums");
    }
}
