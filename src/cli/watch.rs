//! Watches model files and their code files, for `check --watch` and `explore`.
//!
//! An event of the file system only prompts a comparison of the files with their last snapshot. So it does not matter
//! how an editor saves, or what else is written to the same directory.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::time::{Duration, Instant, SystemTime};
use std::{fs, thread};

use fencepost_check::Conclusion;
use fencepost_document::collections::IntoTree;
use fencepost_document::read;
use fencepost_loader::Override;
use notify::{Event, RecommendedWatcher, RecursiveMode, Watcher};

use super::errors::spec_errors;
use super::output::emit_stderr;
use super::{CliError, CliResult, ctrl_c};
use crate::resolve::paths;

/// How long the files must stay the same before a save counts as complete.
const SETTLE_TIME: Duration = Duration::from_millis(100);
/// How often the watching thread looks for an event or Ctrl-C.
const WAKE_INTERVAL: Duration = Duration::from_millis(25);
/// How often the files are compared without an event. Network file systems and missing directories send none.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Runs `check` now and after each save. Ctrl-C returns the exit code of the last check.
pub(super) fn repeat(
    models: &[String],
    is_recursive: bool,
    overrides: Vec<Override>,
    check: impl Fn(&Revision) -> CliResult,
) -> CliResult {
    if !models.iter().any(|it| is_on_disk(Path::new(it))) {
        for model in models {
            crate::resolve(model).map_err(spec_errors)?;
        }
        return Err(CliError::invalid(
            "--watch needs a model file or directory\n\nA built-in model or a pipe cannot be \
             edited. To create a model file, run `fencepost new my-lock`.",
        ));
    }
    let mut code = Conclusion::Unknown.exit_code();
    for revision in Watch::start(models, is_recursive, overrides) {
        revision.announce();
        code = check(&revision).unwrap_or_else(CliError::report);
        if !revision.interrupt.load(Ordering::Relaxed) {
            emit_stderr("\nWatching for changes. Press Ctrl-C to stop.");
        }
    }
    Ok(code)
}

/// Whether the path is a regular file or a directory, which can be read repeatedly.
pub(super) fn is_on_disk(path: &Path) -> bool {
    // On macOS, reading a descriptor's path advances the descriptor.
    let is_descriptor = path.starts_with("/dev/fd") || path.starts_with("/dev/stdin");
    !is_descriptor && (path.is_file() || path.is_dir())
}

/// The watched files between two saves.
#[derive(Clone, Default)]
pub(super) struct Revision {
    /// Set by the next save and by Ctrl-C.
    pub(super) interrupt: Arc<AtomicBool>,
    outdated: Arc<AtomicBool>,
    /// The files that differ from the previous revision.
    changed: Vec<String>,
}

impl Revision {
    /// Whether a file has been saved since.
    pub(super) fn is_outdated(&self) -> bool {
        self.outdated.load(Ordering::SeqCst)
    }

    /// Says why the model is checked again.
    pub(super) fn announce(&self) {
        let files = match &self.changed[..] {
            [] => return,
            [file] => file.clone(),
            files => format!("{} files", files.len()),
        };
        emit_stderr(&format!("\n== {files} changed; checking again"));
    }
}

/// Yields the current revision, then waits for each later one. It ends at Ctrl-C.
pub(super) struct Watch {
    revisions: Receiver<Revision>,
    /// Set by Ctrl-C.
    pub(super) quit: Arc<AtomicBool>,
}

impl Watch {
    /// Starts watching the MODEL arguments, and handling Ctrl-C.
    pub(super) fn start(models: &[String], is_recursive: bool, overrides: Vec<Override>) -> Watch {
        let quit = ctrl_c::register(None);
        let base = std::env::current_dir().unwrap_or_default();
        let inputs = Inputs {
            models: models.iter().map(|it| base.join(it)).collect(),
            base,
            is_recursive,
            overrides,
            quit: Arc::clone(&quit),
        };
        // Without a buffer, all saves during a slow step make one revision.
        let (sender, revisions) = mpsc::sync_channel(0);
        thread::spawn(move || inputs.follow(&sender));
        Watch { revisions, quit }
    }
}

impl Iterator for Watch {
    type Item = Revision;

    fn next(&mut self) -> Option<Revision> {
        self.revisions.recv().ok()
    }
}

/// The modification time and text of each input file, as far as it can be read.
type Snapshot = BTreeMap<PathBuf, (Option<SystemTime>, Option<String>)>;

/// The state of the watching thread.
struct Inputs {
    /// The working directory at the start. `explore` leaves it, so all paths are absolute.
    base: PathBuf,
    models: Vec<PathBuf>,
    is_recursive: bool,
    overrides: Vec<Override>,
    quit: Arc<AtomicBool>,
}

impl Inputs {
    fn follow(&self, revisions: &SyncSender<Revision>) -> Option<()> {
        let (mut snapshot, mut revision) = (self.snapshot(), Revision::default());
        loop {
            revisions.send(revision.clone()).ok()?;
            let next = self.wait_for_change(&snapshot);
            revision.outdated.store(next.is_some(), Ordering::SeqCst);
            revision.interrupt.store(true, Ordering::SeqCst);
            let next = self.settled(next?)?;
            revision = Revision {
                changed: self.changed(&snapshot, &next),
                ..Revision::default()
            };
            snapshot = next;
        }
    }

    fn snapshot(&self) -> Snapshot {
        let models = self
            .models
            .iter()
            .flat_map(|it| paths(it, self.is_recursive));
        let files = models.filter(|it| is_on_disk(it)).flat_map(|model| {
            let code = fencepost_loader::code_files(&model, &self.overrides);
            code.into_iter().chain([model])
        });
        let entry = |file: PathBuf| {
            let modified = fs::metadata(&file).and_then(|it| it.modified()).ok();
            let text = read::text(&file, "the file").ok();
            (file, (modified, text))
        };
        files.filter(|it| is_on_disk(it)).map(entry).collect()
    }

    /// `None` at Ctrl-C.
    fn wait_for_change(&self, snapshot: &Snapshot) -> Option<Snapshot> {
        // Starts as set, for a save before the subscription.
        let has_event = Arc::new(AtomicBool::new(true));
        let _watcher = subscribe(&self.directories(snapshot), Arc::clone(&has_event));
        let mut compared = Instant::now();
        while !self.quit.load(Ordering::Relaxed) {
            if has_event.swap(false, Ordering::Relaxed) || compared.elapsed() > POLL_INTERVAL {
                let next = self.snapshot();
                if next != *snapshot {
                    return Some(next);
                }
                compared = Instant::now();
            }
            thread::sleep(WAKE_INTERVAL);
        }
        None
    }

    /// Waits until the files stop changing. `None` at Ctrl-C.
    fn settled(&self, mut snapshot: Snapshot) -> Option<Snapshot> {
        loop {
            thread::sleep(SETTLE_TIME);
            if self.quit.load(Ordering::Relaxed) {
                return None;
            }
            let previous = std::mem::replace(&mut snapshot, self.snapshot());
            if previous == snapshot {
                return Some(snapshot);
            }
        }
    }

    /// A watch on a file would end when an editor renames another over it, so its directory is watched.
    fn directories(&self, snapshot: &Snapshot) -> BTreeSet<PathBuf> {
        let files = snapshot.keys().filter_map(|it| it.canonicalize().ok());
        let parents = files.filter_map(|it| it.parent().map(Path::to_path_buf));
        let arguments = self.models.iter().filter(|it| it.is_dir());
        parents.chain(arguments.cloned()).into_set()
    }

    /// The edited files, or else those that came or went. An edit of a model also changes which code files it names.
    fn changed(&self, old: &Snapshot, new: &Snapshot) -> Vec<String> {
        let files = old.keys().chain(new.keys()).into_set();
        let (edited, others): (Vec<_>, Vec<_>) = files
            .into_iter()
            .filter(|it| old.get(*it) != new.get(*it))
            .partition(|it| old.contains_key(*it) && new.contains_key(*it));
        let changed = if edited.is_empty() { others } else { edited };
        let relative = changed.iter().map(|it| it.trim_prefix(&self.base));
        relative.map(|it| it.display().to_string()).collect()
    }
}

/// Sets `has_event` at each write in the directories, until the result is dropped. After a failure, polling remains.
fn subscribe(
    directories: &BTreeSet<PathBuf>,
    has_event: Arc<AtomicBool>,
) -> Option<RecommendedWatcher> {
    if directories.is_empty() {
        return None;
    }
    let handler = move |event: notify::Result<Event>| {
        // Taking a snapshot causes access events.
        if !event.is_ok_and(|it| it.kind.is_access()) {
            has_event.store(true, Ordering::Relaxed);
        }
    };
    let mut watcher = notify::recommended_watcher(handler).ok()?;
    for directory in directories {
        let _ = watcher.watch(directory, RecursiveMode::NonRecursive);
    }
    Some(watcher)
}
