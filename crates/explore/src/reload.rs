//! Replaces the model of a running server, and tells open pages about it.

use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use serde::Serialize;

use crate::Stateright;

/// The model that [`Server::serve_reloadable`](super::Server::serve_reloadable) shows. Clones share it.
#[derive(Clone, Debug)]
pub struct Reloadable(Arc<Mutex<(Stateright, Arc<Status>)>>);

/// What open pages poll. `page/reload.mjs` depends on the field names.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Status {
    /// Random, so that it also differs after a restart of the command.
    pub version: String,
    checking: bool,
    error: Option<String>,
    /// The name and URL fragment of each counterexample.
    counterexamples: Vec<(&'static str, String)>,
}

impl Status {
    fn of(stateright: &Stateright) -> Arc<Status> {
        let findings = stateright.content.findings.iter();
        Arc::new(Status {
            version: format!("{:016x}", RandomState::new().hash_one(())),
            checking: false,
            error: None,
            counterexamples: findings
                .filter_map(|it| Some((it.property, it.address.clone()?)))
                .collect(),
        })
    }
}

impl Reloadable {
    /// Starts with this model.
    #[must_use]
    pub fn new(stateright: Stateright) -> Reloadable {
        let status = Status::of(&stateright);
        Reloadable(Arc::new(Mutex::new((stateright, status))))
    }

    /// Tells open pages that a new version is being checked.
    pub fn begin_check(&self) {
        self.set_status(true, None);
    }

    /// Keeps the model, and shows on open pages why it was not replaced.
    pub fn show_error(&self, error: &str) {
        self.set_status(false, Some(error.to_string()));
    }

    /// Serves another model, and stops stateright's server and search of the previous one. Open pages reload.
    ///
    /// stateright can only be stopped by unwinding its threads, which calls the panic hook once.
    pub fn replace(&self, stateright: Stateright) {
        let status = Status::of(&stateright);
        let (previous, _) = std::mem::replace(&mut *self.lock(), (stateright, status));
        previous.stop();
    }

    pub(super) fn current(&self) -> (Stateright, Arc<Status>) {
        self.lock().clone()
    }

    fn set_status(&self, checking: bool, error: Option<String>) {
        let mut current = self.lock();
        let status = Arc::make_mut(&mut current.1);
        (status.checking, status.error) = (checking, error);
    }

    fn lock(&self) -> MutexGuard<'_, (Stateright, Arc<Status>)> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
