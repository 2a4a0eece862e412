//! Ghost state for the [guesses](fencepost_language::analysis::older_files) about a file before format 6. It only
//! raises cutoffs, and has no slots in a newer file.
//!
//! Like the [bases](super::basis), it has no branches, so it also yields its read and write sets and its Promela.

mod callbacks;
pub(super) mod cutoffs;
mod sections;

use fencepost_language::program::{ClientId, LockId, Program};

use super::basis::{Allocate, Store};
use super::{CheckSet, Property, Uses, Workers};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::Signal;
pub(super) use callbacks::Callbacks;
use sections::Sections;

/// The sections of jobs, and the releases of callbacks.
#[derive(Clone, Debug)]
pub struct OlderFiles {
    checks_overlap: bool,
    sections: Sections,
    /// The callbacks.
    pub callbacks: Callbacks,
}

impl OlderFiles {
    /// Allocates the slots that the asked properties need. They are all 0 initially.
    pub fn new(
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
        allocate: &mut Allocate<'_>,
    ) -> OlderFiles {
        OlderFiles {
            checks_overlap: asked.contains(Property::BeliefOverlap),
            sections: Sections::new(program, uses, asked, allocate),
            callbacks: Callbacks::new(program, uses, asked, allocate),
        }
    }

    /// Records an observation, after it has been checked.
    pub fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        self.sections.record(store, seen);
        self.callbacks.record(store, seen);
    }

    /// Records a signal. `believes` says whether a client holds.
    pub fn signal<S: Store + ?Sized>(
        &self,
        store: &mut S,
        signal: &Signal,
        workers: &Workers,
        believes: impl Fn(&S, ClientId, LockId) -> S::Term,
    ) {
        self.sections.signal(store, signal);
        self.callbacks
            .signal(store, signal, believes, |store, client, lock| {
                self.sections.is_open(store, workers, client, lock)
            });
    }
}
