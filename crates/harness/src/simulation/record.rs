//! Everything that one run shows.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::process::ExitStatus;

use fencepost_audit::{Event, Nanos, Op};

use crate::findings::Step;
use crate::schedule::{Millis, Trigger, worker_name};

/// A request at which a further fault can be tried.
#[derive(Clone, Copy, Debug)]
pub(super) struct FaultPoint {
    pub(super) worker: usize,
    pub(super) request: u32,
    pub(super) is_data: bool,
    /// The digest of the steps before it.
    pub(super) prefix: u64,
}

/// What a worker has done so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Conduct {
    pub(super) holds: bool,
    pub(super) has_held: bool,
    pub(super) has_dropped: bool,
    pub(super) is_shared: bool,
    pub(super) has_token: bool,
    pub(super) has_written: bool,
    pub(super) has_renewed: bool,
    pub(super) released_before_drop: bool,
    /// The keys that a majority of the lock servers had when it first held.
    pub(super) keys_at_hold: Vec<Vec<u8>>,
    /// Since when it has held without a grant.
    pub(super) lapsed_since: Option<Millis>,
    /// The step at which it last stopped acting as holder.
    pub(super) drop_step: usize,
    pub(super) status: Option<ExitStatus>,
}

#[derive(Debug, Default)]
pub(super) struct Record {
    /// Since the start of the run.
    pub(super) now: Millis,
    pub(super) steps: Vec<Step>,
    pub(super) events: Vec<Event<'static>>,
    /// For each event, the number of steps up to it.
    pub(super) event_steps: Vec<usize>,
    pub(super) workers: [Conduct; 3],
    /// The step at which a lease first ended while its worker was running and had not dropped.
    pub(super) first_lapse: Option<usize>,
    /// The first renewal of another worker's key, and the number of steps up to it.
    pub(super) foreign_renewal: Option<(String, usize)>,
    /// For each read of the data, its worker and the number of steps up to it.
    pub(super) reads: Vec<(usize, usize)>,
    pub(super) points: Vec<FaultPoint>,
    /// The faults that were applied, as the points where that happened.
    pub(super) applied: Vec<FaultPoint>,
    /// The events that could have ended the last fault early.
    pub(super) triggers: BTreeSet<Trigger>,
    /// Whether a worker began to hold while another did.
    pub(super) has_overlap: bool,
    /// Whether a worker held without ever having had a grant, or another replaced the value of its key.
    pub(super) has_holder_without_key: bool,
    pub(super) is_cut_short: bool,
    hasher: DefaultHasher,
}

pub(super) fn nanos(time: Millis) -> Nanos {
    Nanos::try_from(time).map_or(Nanos::MAX, |it| it.saturating_mul(1_000_000))
}

impl Record {
    /// Adds a step that is not a request.
    pub(super) fn note(&mut self, worker: Option<usize>, text: impl Into<String>) {
        self.steps.push(Step {
            time: self.now,
            worker,
            text: text.into(),
            pattern: None,
        });
    }

    /// Adds a fact to the digest. It must not depend on tokens, ports or anything else that may be random.
    pub(super) fn digest_fact(&mut self, fact: impl Hash) {
        (self.now, fact).hash(&mut self.hasher);
    }

    pub(super) fn digest(&self) -> u64 {
        self.hasher.finish()
    }

    /// Adds an event to the history, at the latest step.
    pub(super) fn event(&mut self, op: Op, worker: usize) -> &mut Event<'static> {
        self.digest_fact((op.name(), worker));
        let index = self.events.len();
        self.event_steps.push(self.steps.len());
        self.events.push(Event {
            seq: Some(index as u64),
            ..Event::new(op, worker_name(worker), nanos(self.now))
        });
        &mut self.events[index]
    }
}
