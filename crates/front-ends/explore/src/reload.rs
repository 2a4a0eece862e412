//! Replaces the model of a running server, and tells open pages about it.
//!
//! A `Version` is one loaded text of the model, with its checked *configurations*: the command line's, its fix and its variants. A
//! *mount* is the URL prefix of a configuration. A `Stateright` is one result of a check, ready to be served. Pages poll the
//! version's id, and reload when it changes.

use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fencepost_search::ProgressHandle;
use serde_json::{Value, json};

use crate::Stateright;
use crate::configurations::{Checker, Configurations, Running};
use crate::mount::Mount;

/// The model that [`Server::serve`](super::Server::serve) shows. Clones share it.
#[derive(Clone, Debug)]
pub struct Reloadable(Arc<Mutex<Version>>);

#[derive(Clone, Debug)]
pub(super) struct Version {
    pub configurations: Arc<Configurations>,
    /// Random, so that it also differs after a restart of the command.
    pub id: String,
    /// The check of a later version, until it has a result.
    next: Option<Running>,
    pub error: Option<String>,
}

impl Version {
    fn new(running: Running, checker: Option<Checker>) -> Version {
        Version {
            configurations: Configurations::new(running, checker),
            id: format!("{:016x}", RandomState::new().hash_one(())),
            next: None,
            error: None,
        }
    }

    /// Returns the status that the open pages of this result poll. `page/reload.mjs` describes the fields.
    pub(super) fn status(&self, mount: &Mount, result: &Stateright) -> Value {
        let listing = &result.listing;
        let counterexamples = listing
            .verdicts
            .iter()
            .filter_map(|own| Some((own.property, listing.address(own.property)?)));
        json!({
            "version": self.id,
            "checking": self.next.is_some(),
            "error": self.error,
            "pending": result.pending,
            "mount": mount.to_string(),
            "configuration": listing.name,
            "counterexamples": Vec::from_iter(counterexamples),
        })
    }
}

impl Reloadable {
    /// Starts without a result, while the configuration with this name is being checked. With the `checker`, pages can open its
    /// fix and the model's variants.
    pub fn checking(name: String, progress: Arc<ProgressHandle>, checker: Checker) -> Reloadable {
        let version = Version::new(Running::new(name, progress), Some(checker));
        Reloadable(Arc::new(Mutex::new(version)))
    }

    /// Starts with this model.
    #[must_use]
    pub fn new(stateright: Stateright) -> Reloadable {
        let running = Running::new(stateright.listing.name.clone(), Arc::default());
        let version = Version::new(running, None);
        version.configurations.add(stateright);
        Reloadable(Arc::new(Mutex::new(version)))
    }

    /// Tells open pages that a new version is being checked.
    pub fn begin_check(&self) {
        let mut current = self.lock();
        let Running { name, progress, .. } = current.configurations.running.clone();
        (current.next, current.error) = (Some(Running::new(name, progress)), None);
    }

    /// Keeps the model, and shows on open pages why it was not replaced.
    pub fn show_error(&self, error: &str) {
        let mut current = self.lock();
        (current.next, current.error) = (None, Some(error.to_string()));
    }

    /// Serves the next result of the running check, and open pages reload. The first result after [`Reloadable::begin_check`]
    /// replaces the previous version, and stops stateright's search of that version.
    pub fn show(&self, result: Stateright) {
        let mut current = self.lock();
        let previous = current.next.take().map(|running| {
            let checker = current.configurations.checker.clone();
            std::mem::replace(&mut *current, Version::new(running, checker))
        });
        current.configurations.add(result);
        drop(current);
        if let Some(previous) = previous {
            previous.configurations.stop();
        }
    }

    /// Whether the pages have shown any result, of this version or an earlier one.
    #[must_use]
    pub fn has_result(&self) -> bool {
        self.lock().configurations.latest().is_some()
    }

    pub(super) fn current(&self) -> Version {
        self.lock().clone()
    }

    fn lock(&self) -> MutexGuard<'_, Version> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
