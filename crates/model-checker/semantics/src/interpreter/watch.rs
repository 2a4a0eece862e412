//! [`Watch`]: runs the built-in monitors on the observations and signals of one event.
//!
//! A *monitor* checks a property, and keeps its state in the numbers of `memory`. An *event* is one step of the model. Its
//! *observations* say what it did, such as a write, and its *signals* add detail. A *mark* is a bit that describes the step for
//! the liveness properties. A *cutoff* records that the search no longer covers every execution exactly, which prevents some
//! proofs. A *promise* is one server's lease to one client. If the program has real durations (`timing`), timers end the
//! promises.

use super::cutoff::{Cutoff, Cutoffs};
use super::signal::Signal;
use super::timed::promises::{end_promises, track_promises};
use super::timed::timer::Timer;
use super::{Observation, Value};
use crate::next_state::IDS_PER_POOL;
use crate::property::{CheckSet, Monitors};
use fencepost_language::program::timing::Timing;

/// The monitors and their state, while they follow one event.
pub struct Watch<'a> {
    monitors: &'a Monitors,
    cutoffs: &'a Cutoffs,
    timing: Option<&'a Timing>,
    memory: &'a mut [u16],
    timers: &'a mut Vec<Timer>,
    /// The liveness marks so far.
    pub marks: u32,
    /// The properties that have been violated so far.
    pub violated: CheckSet,
}

impl<'a> Watch<'a> {
    /// Starts to follow an event. `before` and `timers` are the timers before and after the event. The promises whose timers have
    /// run out are ended first.
    pub(super) fn begin(
        monitors: &'a Monitors,
        cutoffs: &'a Cutoffs,
        timing: Option<&'a Timing>,
        memory: &'a mut [u16],
        before: &[Timer],
        timers: &'a mut Vec<Timer>,
    ) -> Watch<'a> {
        end_promises(timers, before, monitors, memory);
        Watch {
            monitors,
            cutoffs,
            timing,
            memory,
            timers,
            marks: 0,
            violated: CheckSet::EMPTY,
        }
    }

    /// Follows a signal.
    pub fn signal(&mut self, signal: &Signal) {
        // The number of this job's id is beyond the size of its pool, so the job cannot be followed exactly.
        if let Signal::Job(Value::Id {
            number: IDS_PER_POOL..,
            ..
        }) = signal
        {
            self.cutoffs.note(Cutoff::Jobs);
        }
        if self.monitors.is_inexact(self.memory, signal) {
            self.cutoffs.note(Cutoff::ReplicaSnapshot);
        }
        let output = self.monitors.observe_signal(self.memory, signal);
        self.marks |= output.marks;
        self.violated = self.violated.union(output.violated);
        output.cutoffs().for_each(|it| self.cutoffs.note(it));
    }

    /// Follows an observation. `is_new` says whether [`Signal::NewGrant`] precedes the observation.
    pub fn observe(&mut self, seen: &Observation, is_new: bool) {
        let output = self.monitors.observe_with(self.memory, seen, is_new);
        self.marks |= output.marks;
        self.violated = self.violated.union(output.violated);
        if let Some(timing) = self.timing {
            track_promises(self.timers, timing, self.monitors, self.memory, seen);
        }
        if output.is_full {
            self.cutoffs.note(Cutoff::Jobs);
        }
    }
}
