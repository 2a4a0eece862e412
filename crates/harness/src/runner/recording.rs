//! What a command has sent to the servers and left in a directory, so that a lane can repeat it without the command.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs::{self, FileTimes, Metadata};
use std::path::{Path, PathBuf};

use nix::unistd::geteuid;

use crate::error::Result;
use crate::schedule::Millis;
use crate::server::nodes::Nodes;
use crate::server::socket::Peer;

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

struct File {
    path: PathBuf,
    /// `None` for a directory.
    content: Option<Vec<u8>>,
    metadata: Metadata,
}

pub(crate) struct Recording {
    calls: Vec<Call>,
    /// Each directory comes before its files.
    files: Vec<File>,
    pub(crate) end: Millis,
}

/// Returns false if the directory has anything but files and directories that can be read.
fn collect_files(directory: &Path, files: &mut Vec<File>) -> std::io::Result<bool> {
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        let metadata = path.symlink_metadata()?;
        let content = metadata.is_file().then(|| fs::read(&path)).transpose()?;
        files.push(File {
            path: path.clone(),
            content,
            metadata: metadata.clone(),
        });
        if !(metadata.is_file() || metadata.is_dir() && collect_files(&path, files)?) {
            return Ok(false);
        }
    }
    Ok(true)
}

impl Recording {
    /// `None` if the files could not be restored.
    pub(crate) fn new(calls: Vec<Call>, directory: &Path, end: Millis) -> Option<Recording> {
        let mut files = Vec::new();
        let is_whole = collect_files(directory, &mut files).unwrap_or(false);
        is_whole.then_some(Recording { calls, files, end })
    }

    /// Sends the requests to empty servers, at their times, and writes the files. Returns false as soon as a reply differs,
    /// because the command might then have gone on differently.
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
        self.write_files().map(|()| true)
    }

    fn write_files(&self) -> Result<()> {
        for File { path, content, .. } in &self.files {
            match content {
                Some(content) => fs::write(path, content)?,
                None => fs::create_dir_all(path)?,
            }
        }
        // A program may take its files oldest first.
        for File { path, metadata, .. } in self.files.iter().rev() {
            let times = FileTimes::new().set_accessed(metadata.accessed()?);
            let file = fs::File::open(path)?;
            file.set_times(times.set_modified(metadata.modified()?))?;
            file.set_permissions(metadata.permissions())?;
        }
        Ok(())
    }
}

/// Closes all but the `open` connections. Returns false if one has a message that answers no request.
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
