//! Remembers how earlier runs have gone on from their [states](super::state).
//!
//! All lanes share this cache, so its contents depend on which lane is faster. No result does, because a record with an
//! appended [`Segment`] leads to the same verdict and the same further schedules as that of a whole run.
//!
//! A *state* is a hash of the data and the files at a moment when the application has no process. A run that reaches a known state can
//! append the rest of the earlier run, a *segment*, instead of executing it. The *record* is the log of everything that has happened in
//! a run. A *lane* is the set of servers and processes that one thread of the test uses. A *copy* is one running instance of the
//! application under test. A *check* is the user's query or command that examines the data after a run.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard};

use super::inputs::Inputs;
use super::state::State;
use crate::runner::lane::Lane;
use crate::runner::record::{Deviation, Mark, Record};
use crate::runner::segment::Segment;

/// Limits the memory of the cache.
const MOST_KEPT_REQUESTS: usize = 100_000;

/// How a passing run has gone on from one state.
#[derive(Clone)]
pub(super) struct Ending {
    pub(super) segment: Arc<Segment>,
    /// The position in the earlier run at which it had this state.
    pub(super) from: Mark,
    /// The copies that behave unusually at the end of the run and are known to recover, each with its number and its deviation.
    pub(super) recovering_copies: Vec<(usize, Deviation)>,
}

/// A process that has exited in the instant of its start, and has left all data and files as it found them.
pub(super) struct IdleProcess {
    pub(super) segment: Segment,
    /// How many of its requests have got a number.
    pub(super) requests: u32,
    /// The nodes that it has sent anything to.
    pub(super) nodes: BTreeSet<usize>,
    /// The hashes of the data on these nodes.
    pub(super) data: Vec<u64>,
}

#[derive(Default)]
struct Cache {
    endings: HashMap<u64, Ending>,
    /// The key is the hash of everything that a process depends on, apart from the data on the servers.
    idle_processes: HashMap<u64, Vec<Arc<IdleProcess>>>,
    kept_requests: usize,
}

#[derive(Default)]
pub(super) struct EarlierRuns {
    /// The files outside the test that the copies and the checks look at.
    pub(super) inputs: Inputs,
    cache: Mutex<Cache>,
}

impl EarlierRuns {
    pub(super) fn new(inputs: Inputs) -> EarlierRuns {
        EarlierRuns {
            inputs,
            cache: Mutex::default(),
        }
    }

    fn cache(&self) -> MutexGuard<'_, Cache> {
        self.cache.lock().expect("no holder panics")
    }

    /// Whether the last run of a lane, or its checks, may have used something that a state leaves out.
    pub(super) fn has_missed_state(&self, lane: &Lane) -> bool {
        let mut nodes = lane.nodes.iter();
        nodes.any(|it| it.service.has_used_hidden_state()) || !self.inputs.are_unchanged()
    }

    pub(super) fn ending(&self, state: u64) -> Option<Ending> {
        self.cache().endings.get(&state).cloned()
    }

    /// Remembers that the checks pass after each state of this record.
    pub(super) fn add_passing_run(&self, record: &Record) {
        // An ending does not keep these parts of a record.
        if !Segment::can_describe(record)
            || !record.open_requests.is_empty()
            || record.has_ordered_waiters
        {
            return;
        }
        let mut cache = self.cache();
        let is_new = |state: &u64| {
            let known = cache.endings.get(state);
            known.is_none_or(|it| it.recovering_copies.len() < record.recovering_copies.len())
        };
        // Each entry of `record.states` has the hash of a state and its position in the record.
        let states = Vec::from_iter(record.states.iter().filter(|it| is_new(&it.0)));
        if states.is_empty() || cache.kept_requests > MOST_KEPT_REQUESTS {
            return;
        }
        let segment = Arc::new(Segment::of(record, states[0].1));
        cache.kept_requests += segment.exchanges.len();
        for &(state, from) in states {
            let ending = Ending {
                segment: Arc::clone(&segment),
                from,
                recovering_copies: record.recovering_copies.clone(),
            };
            cache.endings.insert(state, ending);
        }
    }

    pub(super) fn idle_process(&self, start: u64, state: &State) -> Option<Arc<IdleProcess>> {
        let has_same_data = |process: &&Arc<IdleProcess>| {
            state.data(|it| process.nodes.contains(&it)).as_ref() == Some(&process.data)
        };
        let cache = self.cache();
        cache
            .idle_processes
            .get(&start)?
            .iter()
            .find(has_same_data)
            .cloned()
    }

    pub(super) fn add_idle_process(&self, start: u64, process: IdleProcess) {
        let mut cache = self.cache();
        if cache.kept_requests <= MOST_KEPT_REQUESTS {
            cache.kept_requests += process.segment.exchanges.len();
            cache
                .idle_processes
                .entry(start)
                .or_default()
                .push(process.into());
        }
    }
}
