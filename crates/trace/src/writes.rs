//! Every write that reached a protected value: whose it was, under which grant, and what became of it.

use fencepost_language::program::{DataId, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::property::PropertySet;

use super::phrase::{self, interval};
use super::{LeaseInterval, Trace, refusal};

/// A write that reached a protected value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Write {
    /// When it arrived.
    pub tick: u64,
    /// Whose it is.
    pub client: String,
    /// The token of the grant that the client works under, if it works under one that has one.
    pub token: Option<u16>,
    /// The lease of that grant, and whether it was over when the write arrived.
    pub lease: String,
    /// What the client had in memory.
    pub read: String,
    /// What was written.
    pub wrote: String,
    /// What was there before.
    pub before: String,
    /// Why it was refused, or `None` if it was accepted.
    pub refused: Option<String>,
    /// The properties that it violates.
    pub violated: PropertySet,
}

impl Trace {
    /// Every write that reached a protected value, in the order in which they did.
    pub fn writes(&self) -> Vec<Write> {
        let of_step = |position: usize| {
            let mut seen = self.steps[position].seen.iter();
            seen.find_map(move |seen| self.write(position, seen))
        };
        (0..self.steps.len()).filter_map(of_step).collect()
    }

    fn write(&self, position: usize, seen: &Observation) -> Option<Write> {
        let (thread, data, refused) = match seen {
            Observation::Wrote { thread, data, .. } => (*thread, *data, None),
            Observation::WriteRefused(thread, data) => (
                *thread,
                *data,
                Some(refusal::of_data(self, position, *data)),
            ),
            _ => return None,
        };
        Some(self.written_down(position, thread, data, refused))
    }

    fn written_down(
        &self,
        position: usize,
        thread: ThreadId,
        data: DataId,
        refused: Option<String>,
    ) -> Write {
        let step = &self.steps[position];
        let client = self.client_of(thread);
        let wrote = match refused {
            None => step.after.values[usize::from(data)].clone(),
            Some(_) => self.written(position, thread, data),
        };
        Write {
            tick: step.tick,
            client: phrase::name(self.program(), client),
            token: self
                .grant_behind(thread, position)
                .and_then(|grant| grant.token),
            lease: self.lease_at(thread, position),
            read: self
                .memory_before(position, thread, data)
                .map_or("nothing".to_string(), |value| self.show(value)),
            wrote: self.show(&wrote),
            before: self.show(self.value_before(position, data)),
            refused,
            violated: step.violated,
        }
    }

    /// "[0, 10), over since 10": the lease that the client works under in the step at this position.
    fn lease_at(&self, thread: ThreadId, position: usize) -> String {
        let Some(grant) = self.grant_behind(thread, position) else {
            return "none".to_string();
        };
        let leases = self.leases_of(grant);
        let Some(lease) = leases.iter().max_by_key(|lease| lease.promised) else {
            return "none".to_string();
        };
        let tick = self.steps[position].tick;
        format!(
            "{}, {}",
            interval(lease.start, lease.promised),
            state(lease, tick)
        )
    }
}

fn state(lease: &LeaseInterval, tick: u64) -> String {
    match lease.end {
        Some(end) if end <= tick => format!("over since {end}"),
        _ => "live".to_string(),
    }
}
