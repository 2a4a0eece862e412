//! Checks a variant or a fix when a page asks for it. Each gets its own instance of stateright.

use std::collections::HashMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Instant;
use std::{fmt, thread};

use fencepost_search::ProgressHandle;
use serde::Serialize;

use crate::menu::Selection;
use crate::mount::Mount;
use crate::stateright::Stateright;

/// That of the main thread, which has run the first check.
const STACK_SIZE: usize = 8 << 20;
const PANICKED: &str = "The check has ended with an internal error. `fencepost check` prints its details; please report them.";

/// What a page has asked for.
#[derive(Debug)]
pub struct CheckRequest {
    /// What to check.
    pub selection: Selection,
    /// Set once the result is no longer wanted.
    pub interrupt: Arc<AtomicBool>,
    /// The page shows it.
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
    },
    Failed {
        error: String,
    },
    Ready,
}

/// The configurations of one version of a model.
pub(super) struct Configurations {
    /// That of the command line.
    pub first: Stateright,
    /// `None` if there are no others.
    pub checker: Option<Checker>,
    others: Mutex<HashMap<Mount, Arc<Check>>>,
}

struct Check {
    request: CheckRequest,
    begin: Instant,
    result: OnceLock<Result<Stateright, String>>,
}

impl Configurations {
    pub(super) fn new(first: Stateright, checker: Option<Checker>) -> Arc<Configurations> {
        let others = Mutex::default();
        Arc::new(Configurations {
            first,
            checker,
            others,
        })
    }

    /// `None` until its check has ended.
    pub(super) fn get(&self, mount: &Mount) -> Option<Stateright> {
        match *mount == Mount::default() {
            true => Some(self.first.clone()),
            false => self.others().get(mount)?.served().ok(),
        }
    }

    /// Starts the next check that the configuration needs, unless it is running.
    pub(super) fn check(&self, mount: &Mount) -> Progress {
        let mut others = self.others();
        let served = mount
            .chain()
            .try_fold(self.first.clone(), |previous, mount| {
                if !others.contains_key(&mount) {
                    let selection = match (&mount.variant, mount.fixes) {
                        (Some(name), 0) => previous.listing.menu.variant(name),
                        _ => previous.listing.menu.fix(),
                    };
                    let check = selection.and_then(|it| self.start(it));
                    others.insert(mount.clone(), check.map_err(failed)?);
                }
                others[&mount].served()
            });
        served.err().unwrap_or(Progress::Ready)
    }

    /// Stops such a check, or forgets that it has failed.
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
        let check = Arc::new(Check {
            request: CheckRequest {
                selection,
                interrupt: Arc::default(),
                progress: Arc::default(),
            },
            begin: Instant::now(),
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
        self.others.lock().unwrap_or_else(PoisonError::into_inner)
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
    fn served(&self) -> Result<Stateright, Progress> {
        let result = self.result.get().ok_or_else(|| Progress::Checking {
            name: self.request.selection.name.clone(),
            states: self.request.progress.states.load(Ordering::Relaxed),
            seconds: self.begin.elapsed().as_secs(),
        })?;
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

fn failed(error: String) -> Progress {
    Progress::Failed { error }
}
