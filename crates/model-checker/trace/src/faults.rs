//! Counts the faults of a trace by kind and formats them as a phrase.
//!
//! A *trace* is a replayed counterexample. Each of its steps has an *event*, such as a crash, and *observations*, which say what
//! happened during the event. The phrase is, for example, "1 pause and 2 lost messages".

use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};

use fencepost_document::wording::counted;
use fencepost_semantics::interpreter::{Event, Observation};

use super::escape::printable;
use super::phrase::listed;
use super::{Step, Trace};

/// The faults of a trace, by kind.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Faults {
    /// Pauses that began.
    pub pauses: u64,
    /// Calls that reached only some of their servers.
    pub partial_attempts: u64,
    /// Other calls that lost a request or reply.
    pub lost_messages: u64,
    /// Duplicated requests.
    pub doubled_requests: u64,
    /// Crashes.
    pub crashes: u64,
    /// Immediate restarts.
    pub restarts: u64,
    /// Partitions of the network.
    pub partitions: u64,
    /// Clocks that jumped.
    pub jumps: u64,
    /// Faults that the model declares, by name.
    pub declared: BTreeMap<String, u64>,
}

impl Trace {
    /// The faults of this trace. It displays as a phrase: "1 pause", "no fault".
    #[must_use]
    pub fn faults(&self) -> Faults {
        let mut faults = Faults::default();
        for step in self.steps.iter().filter(|step| step.faults > 0) {
            self.count_fault(step, &mut faults);
            // Only losses can add further faults to a step.
            faults.lost_messages += u64::from(step.faults - 1);
        }
        faults
    }

    /// Counts the first fault of a step that has at least one fault.
    fn count_fault(&self, step: &Step, faults: &mut Faults) {
        match step.event {
            Event::Pause(_) => faults.pauses += 1,
            Event::Crash(_) => faults.crashes += 1,
            Event::Restart { .. } => faults.restarts += 1,
            Event::Part { .. } => faults.partitions += 1,
            Event::Jump { .. } => faults.jumps += 1,
            Event::Fault {
                instance: ref it, ..
            } => {
                let service = &self.program().services[it.service];
                let name = service.faults[usize::from(it.number)].name.clone();
                *faults.declared.entry(name).or_default() += 1;
            }
            _ if step.observes(is_duplicated) => faults.doubled_requests += 1,
            _ if is_partial(step) => faults.partial_attempts += 1,
            _ => faults.lost_messages += 1,
        }
    }
}

/// Whether some requests of the step reach their servers while other requests are lost.
fn is_partial(step: &Step) -> bool {
    // `answer: false` means that the request was lost, and not its response.
    let is_lost = |seen: &Observation| matches!(seen, Observation::Lost { answer: false, .. });
    let arrived = |seen: &Observation| matches!(seen, Observation::Called { .. });
    step.observes(is_lost) && step.observes(arrived)
}

fn is_duplicated(seen: &Observation) -> bool {
    matches!(seen, Observation::Doubled { .. })
}

impl Faults {
    /// The total number of faults.
    #[must_use]
    pub fn total(&self) -> u64 {
        self.pauses
            + self.partial_attempts
            + self.lost_messages
            + self.doubled_requests
            + self.crashes
            + self.restarts
            + self.partitions
            + self.jumps
            + self.declared.values().sum::<u64>()
    }
}

impl Display for Faults {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let some = |count: u64, noun| (count > 0).then(|| counted(count, noun));
        let built_in = [
            some(self.pauses, "pause"),
            some(self.partial_attempts, "attempt").map(|it| it + " that reached only some servers"),
            some(self.lost_messages, "lost message"),
            some(self.doubled_requests, "duplicated request"),
            // The plural of "crash" is not formed with a plain "s".
            match self.crashes {
                crashes @ 2.. => Some(format!("{crashes} crashes")),
                crashes => some(crashes, "crash"),
            },
            some(self.restarts, "restart"),
            some(self.partitions, "partition"),
            some(self.jumps, "clock jump"),
        ];
        let mut kinds: Vec<_> = built_in.into_iter().flatten().collect();
        for (name, count) in &self.declared {
            let name = printable(&name.replace('-', " "));
            kinds.push(format!("{} ({name})", counted(count, "fault")));
        }
        if kinds.is_empty() {
            kinds.push("no fault".to_string());
        }
        f.write_str(&listed(&kinds))
    }
}
