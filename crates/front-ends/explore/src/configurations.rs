//! Keeps the results that the `explore` server shows. The results of the command line's check are stored as they arrive, and a variant
//! or a fix is checked on its own thread when a page asks for it. Each result gets its own instance of stateright.
//!
//! A *configuration* is a model with one choice of variant and settings. A *mount* is the prefix of a URL that names a configuration,
//! such as `/variant=fenced/fix`. The default mount names the configuration of the command line. The check of that configuration has up
//! to three results: a *preview* from a short search, then the verdicts, and then the verdicts with *advice*, such as a fix.

use std::collections::HashMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Instant;
use std::{fmt, io, thread};

use fencepost_search::ProgressHandle;
use serde::Serialize;

use crate::Pending;
use crate::menu::Selection;
use crate::mount::Mount;
use crate::stateright::Stateright;

/// The stack size of a thread that runs a check. It equals the stack size of the main thread, which has run the first check.
const STACK_SIZE: usize = 8 << 20;
const PANICKED: &str = "The check has ended with an internal error. Run `fencepost check` to \
     see the details of the error, and please report them.";

/// What a page has asked for.
#[derive(Debug)]
pub struct CheckRequest {
    /// What to check.
    pub selection: Selection,
    /// Set once the result is no longer wanted.
    pub interrupt: Arc<AtomicBool>,
    /// The progress of the check, which the page shows.
    pub progress: Arc<ProgressHandle>,
}

/// Checks and serves a configuration, or returns the text of an error.
pub type Checker = Arc<dyn Fn(&CheckRequest) -> Result<Stateright, String> + Send + Sync>;

/// How far a check is. `page/check.mjs` depends on the names.
#[derive(Debug, Serialize)]
#[serde(tag = "stage", rename_all = "lowercase")]
pub(super) enum Progress {
    Checking {
        name: String,
        states: usize,
        seconds: u64,
        /// Whether the page can show a preview in the meantime.
        has_preview: bool,
    },
    Failed {
        error: String,
    },
    Ready,
}

/// A check that is running.
#[derive(Clone, Debug)]
pub(super) struct Running {
    pub name: String,
    pub progress: Arc<ProgressHandle>,
    pub begin: Instant,
}

/// The configurations of one version of a model.
pub(super) struct Configurations {
    /// The check of the command line.
    pub running: Running,
    preview: OnceLock<Stateright>,
    /// The result of that check, once it has its verdicts.
    first: Mutex<Option<Stateright>>,
    /// The function that checks other configurations, or `None` if the server has only one configuration.
    pub checker: Option<Checker>,
    others: Mutex<HashMap<Mount, Arc<Check>>>,
}

struct Check {
    request: CheckRequest,
    running: Running,
    result: OnceLock<Result<Stateright, String>>,
}

impl Running {
    pub(super) fn new(name: String, progress: Arc<ProgressHandle>) -> Running {
        let begin = Instant::now();
        Running {
            name,
            progress,
            begin,
        }
    }

    fn progress(&self, has_preview: bool) -> Progress {
        Progress::Checking {
            name: self.name.clone(),
            states: self.progress.states.load(Ordering::Relaxed),
            seconds: self.begin.elapsed().as_secs(),
            has_preview,
        }
    }
}

impl Configurations {
    pub(super) fn new(running: Running, checker: Option<Checker>) -> Arc<Configurations> {
        Arc::new(Configurations {
            running,
            preview: OnceLock::new(),
            first: Mutex::default(),
            checker,
            others: Mutex::default(),
        })
    }

    /// Takes the next result of the command line's check. The preview stays, so that its links keep working.
    pub(super) fn add(&self, result: Stateright) {
        if result.pending == Some(Pending::Verdicts) {
            self.preview.get_or_init(|| result);
            return;
        }
        let earlier = locked(&self.first).replace(result.clone());
        if let Some(earlier) = earlier {
            result.take_over_from(&earlier);
        }
    }

    /// The most complete result of the command line's check, and where it is served.
    pub(super) fn latest(&self) -> Option<(Mount, Stateright)> {
        let served = |mount| Some((self.get(&mount)?, mount));
        let (result, mount) = served(Mount::default()).or_else(|| served(Mount::preview()))?;
        Some((mount, result))
    }

    /// Returns the stateright instance of a mount, or `None` until the mount's check has verdicts.
    pub(super) fn get(&self, mount: &Mount) -> Option<Stateright> {
        if mount.is_preview {
            self.preview.get().cloned()
        } else if *mount == Mount::default() {
            locked(&self.first).clone()
        } else {
            self.others().get(mount)?.served().ok()
        }
    }

    /// Fails once stateright has failed on the command line's configuration.
    pub(super) fn health(&self) -> io::Result<()> {
        self.own_results().try_for_each(|result| result.health())
    }

    /// Ends stateright's searches of the command line's configuration.
    pub(super) fn stop(&self) {
        self.own_results().for_each(|result| result.stop());
    }

    fn own_results(&self) -> impl Iterator<Item = Stateright> {
        let mounts = [Mount::preview(), Mount::default()].into_iter();
        mounts.filter_map(|mount| self.get(&mount))
    }

    /// Returns the progress of the mount's check, and starts the next check that the mount needs unless that check is running. A mount
    /// such as `/variant=fenced/fix` needs a chain of checks, because the fix is known only from the variant's result.
    pub(super) fn check(&self, mount: &Mount) -> Progress {
        let Some(first) = self.get(&Mount::default()) else {
            let has_preview = *mount == Mount::default() && self.preview.get().is_some();
            return self.running.progress(has_preview);
        };
        let mut others = self.others();
        let served = mount.chain().try_fold(first, |previous, mount| {
            if !others.contains_key(&mount) {
                let selection = match (&mount.variant, mount.fixes) {
                    (Some(name), 0) => previous.listing.menu.variant(name),
                    // It is not yet known whether there is a fix.
                    _ if previous.pending == Some(Pending::Advice) => {
                        return Err(self.running.progress(false));
                    }
                    _ => previous.listing.menu.fix(),
                };
                let check = selection.and_then(|it| self.start(it));
                others.insert(mount.clone(), check.map_err(failed)?);
            }
            others[&mount].served()
        });
        served.err().unwrap_or(Progress::Ready)
    }

    /// Stops the running checks that the mount needs, and forgets the failed checks so that they can be started again.
    pub(super) fn cancel(&self, mount: &Mount) {
        self.others().retain(|own, check| {
            let stays = check.served().is_ok() || mount.chain().all(|it| it != *own);
            if !stays {
                check.interrupt();
            }
            stays
        });
    }

    fn start(&self, selection: Selection) -> Result<Arc<Check>, String> {
        let checker = self
            .checker
            .clone()
            .ok_or("This server has only one configuration.")?;
        let running = Running::new(selection.name.clone(), Arc::default());
        let check = Arc::new(Check {
            request: CheckRequest {
                selection,
                interrupt: Arc::default(),
                progress: Arc::clone(&running.progress),
            },
            running,
            result: OnceLock::new(),
        });
        let own = Arc::clone(&check);
        let run = move || {
            let result = catch_unwind(AssertUnwindSafe(|| checker(&own.request)));
            own.result
                .get_or_init(|| result.unwrap_or_else(|_| Err(PANICKED.to_owned())));
        };
        match thread::Builder::new().stack_size(STACK_SIZE).spawn(run) {
            Ok(_) => Ok(check),
            Err(error) => Err(format!("The check cannot start: {error}.")),
        }
    }

    fn others(&self) -> MutexGuard<'_, HashMap<Mount, Arc<Check>>> {
        locked(&self.others)
    }
}

impl Drop for Configurations {
    fn drop(&mut self) {
        self.others().values().for_each(|it| it.interrupt());
    }
}

impl fmt::Debug for Configurations {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.first.fmt(f)
    }
}

impl Check {
    /// Returns the result if it can be served, and otherwise the progress or the error to show instead.
    fn served(&self) -> Result<Stateright, Progress> {
        let result = (self.result.get()).ok_or_else(|| self.running.progress(false))?;
        let stateright = result.clone().map_err(failed)?;
        stateright.health().map_err(|it| failed(it.to_string()))?;
        Ok(stateright)
    }

    fn interrupt(&self) {
        self.request.interrupt.store(true, Ordering::Relaxed);
    }
}

impl Drop for Check {
    fn drop(&mut self) {
        if let Some(Ok(stateright)) = self.result.get() {
            stateright.stop();
        }
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn failed(error: String) -> Progress {
    Progress::Failed { error }
}
