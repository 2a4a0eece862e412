//! The methods of [`Monitors`] and [`Product`] that only earlier releases call.

use fencepost_language::program::{DataId, ThreadId};

use super::acceptance::AcceptanceCondition;
use super::layout::Footprint;
use super::{Monitors, Property, carrier};
use crate::interpreter::Product;
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Agent, Signal};

impl Product {
    /// [`Product::acceptance`], with carriers.
    #[must_use]
    pub fn loops(&self) -> Vec<AcceptanceCondition<Property>> {
        carrier::loops(&self.acceptance())
    }
}

impl Monitors {
    /// [`Monitors::acceptance`], with carriers.
    #[must_use]
    pub fn loops(&self) -> Vec<AcceptanceCondition<Property>> {
        carrier::loops(&self.acceptance())
    }

    /// [`Monitors::relaxed_acceptance`], with carriers.
    #[must_use]
    pub fn relaxed_loops(&self) -> Vec<AcceptanceCondition<Property>> {
        carrier::loops(&self.relaxed_acceptance())
    }

    /// Records a signal in `memory`.
    pub fn signal(&self, memory: &mut [u16], signal: &Signal) {
        self.observe_signal(memory, signal);
    }

    /// The slots that a thread's read of a value can read and write.
    pub fn signal_slots(&self, thread: ThreadId, data: DataId) -> Vec<u16> {
        let mut footprint = Footprint::default();
        let read = Observation::Read(thread, data);
        self.ghost.bases.add_footprint(&read, &mut footprint);
        footprint.reads.extend(&footprint.writes);
        footprint.finish().reads
    }

    /// The liveness marks of the end of a call.
    pub fn call_marks(&self, memory: &[u16], caller: Agent, is_positive: bool) -> u32 {
        self.observe_signal(&mut memory.to_vec(), &Signal::Answered(caller, is_positive))
            .marks
    }

    /// The read set of [`Monitors::call_marks`]; `None` if the end of the call means nothing to the monitors.
    pub fn call_reads(&self, caller: Agent, is_positive: bool) -> Option<Vec<u16>> {
        Some(
            self.signal_footprint(&Signal::Answered(caller, is_positive))?
                .reads,
        )
    }
}
