//! [`Site`]: the web server of `explore`, which runs on its own thread during the check. This file
//! also prints the server's URLs in the terminal.

use std::cell::Cell;
use std::io;
use std::net::SocketAddr;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Once};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use fencepost_explore::{Address, Checker, Pending, Reloadable, Server, Stateright};
use fencepost_report::ReportOptions;
use fencepost_report::counterexample::address::stateright_start;
use fencepost_report::formats::links;
use fencepost_search::ProgressHandle;
use tempfile::TempDir;

use super::CliError;
use super::invocation::invocation;
use super::output::{emit_report, emit_stderr};

/// How long to wait for a first result before the address is printed anyway. Most errors in a model
/// end the command within this time, before it has opened a browser.
const PATIENCE: Duration = Duration::from_millis(400);

/// What else happens when the address is printed.
#[derive(Clone, Copy)]
pub(super) struct Announcement {
    pub opens_browser: bool,
    /// Whether the link to each counterexample is printed with the verdicts.
    pub has_links: bool,
}

/// A running server.
pub(super) struct Site {
    pub model: Reloadable,
    /// The progress of the check, which the pages show until the check has a result.
    pub progress: Arc<ProgressHandle>,
    announcer: Arc<Announcer>,
    /// Whether the running check has shown a result.
    has_shown: Cell<bool>,
    /// Whether the running check has shown all verdicts, instead of only a preview.
    has_verdicts: Cell<bool>,
    serving: JoinHandle<io::Result<()>>,
    /// The empty working directory, which is deleted when the site is dropped.
    _directory: TempDir,
}

struct Announcer {
    addr: SocketAddr,
    announcement: Announcement,
    first_time: Once,
}

impl Site {
    /// Serves the configuration with this name until `quit` is set, and sets `quit` if the server
    /// fails. It changes the working directory of the process to an empty directory.
    pub(super) fn start(
        address: &Address,
        name: String,
        checker: Checker,
        announcement: Announcement,
        quit: &Arc<AtomicBool>,
    ) -> Result<Site, CliError> {
        let server = Server::listen(address).map_err(CliError::invalid)?;
        let directory = enter_empty_directory()?;
        let (addr, progress) = (server.addr(), Arc::<ProgressHandle>::default());
        if !addr.ip().is_loopback() {
            emit_stderr(&format!(
                "note: {addr} can be reached from other machines, so anybody who can connect to \
                 it can read this model"
            ));
        }
        let model = Reloadable::checking(name, Arc::clone(&progress), checker);
        let (served, quit) = (model.clone(), Arc::clone(quit));
        let serving = thread::Builder::new().spawn(move || {
            let result = catch_unwind(AssertUnwindSafe(|| server.serve(&served, &quit)));
            quit.store(true, Ordering::Relaxed);
            result.unwrap_or_else(|panic| resume_unwind(panic))
        });
        let announcer = Arc::new(Announcer {
            addr,
            announcement,
            first_time: Once::new(),
        });
        let waiting = Arc::downgrade(&announcer);
        // This thread prints the address after `PATIENCE`. If the thread cannot be started, the
        // first result prints the address.
        let _ = thread::Builder::new().spawn(move || {
            thread::sleep(PATIENCE);
            waiting.upgrade().map(|announcer| announcer.once(None))
        });
        Ok(Site {
            model,
            progress,
            announcer,
            has_shown: Cell::new(false),
            has_verdicts: Cell::new(false),
            serving: serving.map_err(CliError::internal)?,
            _directory: directory,
        })
    }

    /// Tells open pages that a saved model is being checked.
    pub(super) fn begin_check(&self) {
        self.model.begin_check();
        self.has_shown.set(false);
        self.has_verdicts.set(false);
    }

    /// Whether the running check has shown a result.
    pub(super) fn has_shown(&self) -> bool {
        self.has_shown.get()
    }

    /// Serves a result. The first result of each check prints the address. The first result that
    /// has all verdicts also prints the links to the counterexamples, if these links are wanted.
    pub(super) fn show(&self, result: Stateright, pending: Option<Pending>) {
        let is_reload = !self.has_shown.replace(true) && self.model.has_result();
        let has_new_links = pending != Some(Pending::Verdicts) && !self.has_verdicts.replace(true);
        let result = result.with_pending(pending);
        self.model.show(result.clone());
        let announcer = &self.announcer;
        let links = (has_new_links && announcer.announcement.has_links).then_some(&result);
        // `once` prints only the first time. After that, print again for new links or for a
        // reloaded model.
        if !announcer.once(links) && (links.is_some() || is_reload) {
            announcer.print(links);
        }
    }

    /// Waits until the server has stopped.
    pub(super) fn finish(self) -> Result<(), CliError> {
        let served = self.serving.join();
        (served.unwrap_or_else(|panic| resume_unwind(panic))).map_err(CliError::internal)
    }
}

impl Announcer {
    /// Prints the address and opens the browser. Returns false if that has happened before.
    fn once(&self, links: Option<&Stateright>) -> bool {
        let mut is_first = false;
        self.first_time.call_once(|| {
            is_first = true;
            self.print(links);
            if self.announcement.opens_browser {
                open_page(self.addr);
            }
        });
        is_first
    }

    fn print(&self, links: Option<&Stateright>) {
        let mut options = ReportOptions::plain(invocation());
        options.invocation.explorer = self.addr;
        let text = match links {
            Some(result) => links::links(&result.paths(), &options),
            None => links::start(&options),
        };
        // Keep serving even if standard output is closed.
        let _ = emit_report(|| text.as_str().into());
    }
}

/// Leaves the user's directory, where stateright would serve files from `./ui` in place of its page.
fn enter_empty_directory() -> Result<TempDir, CliError> {
    tempfile::tempdir()
        .and_then(|directory| std::env::set_current_dir(&directory).map(|()| directory))
        .map_err(|error| {
            CliError::invalid(format!(
                "cannot create a temporary directory: {error}; set TMPDIR to a writable directory"
            ))
        })
}

/// Uses a thread because some browsers block the caller. Failure is not fatal: the URL is already printed.
fn open_page(addr: SocketAddr) {
    thread::spawn(move || {
        if let Err(error) = open::that(stateright_start(addr)) {
            emit_stderr(&format!("note: no browser could be opened: {error}"));
        }
    });
}
