//! Replaces the model of a running server, and tells open pages about it.

use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use serde_json::{Value, json};

use crate::Stateright;
use crate::configurations::{Checker, Configurations};
use crate::listing::Listing;

/// The model that [`Server::serve`](super::Server::serve) shows. Clones share it.
#[derive(Clone, Debug)]
pub struct Reloadable(Arc<Mutex<Version>>);

#[derive(Clone, Debug)]
pub(super) struct Version {
    pub configurations: Arc<Configurations>,
    /// Random, so that it also differs after a restart of the command.
    pub id: String,
    checking: bool,
    error: Option<String>,
}

impl Version {
    fn new(stateright: Stateright, checker: Option<Checker>) -> Version {
        Version {
            configurations: Configurations::new(stateright, checker),
            id: format!("{:016x}", RandomState::new().hash_one(())),
            checking: false,
            error: None,
        }
    }

    /// What the open pages of a configuration poll. `page/reload.mjs` describes the fields.
    pub(super) fn status(&self, listing: &Listing) -> Value {
        let counterexamples = listing
            .verdicts
            .iter()
            .filter_map(|own| Some((own.property, listing.address(own.property)?)));
        json!({
            "version": self.id,
            "checking": self.checking,
            "error": self.error,
            "configuration": listing.name,
            "counterexamples": Vec::from_iter(counterexamples),
        })
    }
}

impl Reloadable {
    /// Starts with this configuration, and lets pages open its fix and the model's variants.
    pub fn with_checker(stateright: Stateright, checker: Checker) -> Reloadable {
        Reloadable(Arc::new(Mutex::new(Version::new(
            stateright,
            Some(checker),
        ))))
    }

    /// Starts with this model.
    #[must_use]
    pub fn new(stateright: Stateright) -> Reloadable {
        Reloadable(Arc::new(Mutex::new(Version::new(stateright, None))))
    }

    /// Tells open pages that a new version is being checked.
    pub fn begin_check(&self) {
        self.set_status(true, None);
    }

    /// Keeps the model, and shows on open pages why it was not replaced.
    pub fn show_error(&self, error: &str) {
        self.set_status(false, Some(error.to_string()));
    }

    /// Serves another model, and stops stateright's search of the previous one. Open pages reload.
    pub fn replace(&self, stateright: Stateright) {
        let next = Version::new(stateright, self.lock().configurations.checker.clone());
        let previous = std::mem::replace(&mut *self.lock(), next);
        previous.configurations.first.stop();
    }

    pub(super) fn current(&self) -> Version {
        self.lock().clone()
    }

    fn set_status(&self, checking: bool, error: Option<String>) {
        let mut current = self.lock();
        (current.checking, current.error) = (checking, error);
    }

    fn lock(&self) -> MutexGuard<'_, Version> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
