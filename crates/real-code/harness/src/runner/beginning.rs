//! Words the start of a fault or of a change of order, for a timeline and for a sentence.
//!
//! A *change of order* is not a failure: it only lets other workers' requests overtake a request. A *worker* is a process under test.
//! In the texts, `#3` is the worker's third request.

use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::names::worker_name;
use crate::server::codec::text::shortened_request;

/// The text of a fault ends with its request, which can be long.
const LONGEST_SENTENCE: usize = 110;

/// The description of a fault. The variant says how it is joined to the name of its worker.
#[derive(Debug)]
enum Phrase {
    /// As in "pauses".
    Predicate(String),
    /// As in "wall clock jumps".
    Possession(String),
    /// As in "the connection breaks".
    Clause(String),
}

#[derive(Debug)]
pub(crate) struct Beginning {
    fault: Fault,
    phrase: Phrase,
    /// Whether a fault takes effect. This is false for a change of order.
    is_fault: bool,
    /// The text of the request, unless a separate step of the timeline shows it.
    pub(super) request: Option<String>,
}

impl Beginning {
    /// Describes a fault. `is_total` says whether a partition or a reset affects all of the worker's connections to the lock servers.
    pub(super) fn of(fault: Fault, server: &str, is_total: bool) -> Beginning {
        use Phrase::{Clause, Possession, Predicate};
        let number = fault.request;
        let phrase = match fault.kind {
            Kind::Reset if let Some(connection) = fault.connection => Possession(format!(
                "connection {connection} to the lock servers breaks alone at #{number}"
            )),
            Kind::Reset if !is_total => Possession(format!("other connections break at #{number}")),
            Kind::Partition if !is_total => {
                Predicate(format!("is cut off from {server} at #{number}"))
            }
            Kind::Pause => Predicate(format!("pauses before sending #{number}")),
            Kind::PauseReply => Predicate(format!("pauses after sending #{number}")),
            Kind::Slow | Kind::Delay => Clause(format!("#{number} is delayed")),
            Kind::DelayReply => Clause(format!("the reply to #{number} is delayed")),
            Kind::LoseRequest => Clause(format!("the connection breaks before #{number} arrives")),
            Kind::LoseReply => Clause(format!(
                "the connection breaks before the reply to #{number} arrives"
            )),
            Kind::Reset => Possession(format!(
                "connections to the lock servers break at #{number}"
            )),
            Kind::Partition => Predicate(format!("is cut off from the lock servers at #{number}")),
            Kind::Isolate => Predicate(format!(
                "is cut off from the lock servers at #{number}, for ever"
            )),
            Kind::Crash => Predicate(format!("crashes before sending #{number}")),
            Kind::Restart => Clause(format!("{server} restarts with its data at #{number}")),
            Kind::RestartEmpty => {
                Clause(format!("{server} restarts without its data at #{number}"))
            }
            Kind::Refuse => Clause(format!(
                "{server} refuses its connections from #{number} on"
            )),
            Kind::ClockAhead => Possession("wall clock is 1.5 leases ahead".to_owned()),
            Kind::ClockBehind => Possession("wall clock is 1.5 leases behind".to_owned()),
            Kind::ClockJump => {
                Possession(format!("wall clock jumps 1.5 leases forward at #{number}"))
            }
            Kind::ClockJumpBack => {
                Possession(format!("wall clock jumps 1.5 leases back at #{number}"))
            }
            Kind::ServerClockAhead => Clause(format!("{server}'s wall clock is 1.5 leases ahead")),
            Kind::ServerClockBehind => {
                Clause(format!("{server}'s wall clock is 1.5 leases behind"))
            }
            Kind::ServerClockJump => Clause(format!(
                "{server}'s wall clock jumps 1.5 leases forward at #{number}"
            )),
            Kind::ServerClockJumpBack => Clause(format!(
                "{server}'s wall clock jumps 1.5 leases back at #{number}"
            )),
            Kind::ErrorReply => {
                Clause(format!("{server} rejects #{number} with a transient error"))
            }
            Kind::WorkError => Possession(format!("work fails with an error at #{number}")),
            Kind::Cancel => Predicate(format!(
                "is told to cancel its acquisition after sending #{number}"
            )),
            Kind::Shutdown => Predicate(format!("is told to shut down after sending #{number}")),
            Kind::DeleteKey => Possession(format!("key is deleted from outside at #{number}")),
            Kind::Failover | Kind::Demote => Clause(format!("{server} fails over at #{number}")),
            Kind::LagFailover | Kind::LagDemote => {
                Clause(format!("a replica receives nothing from #{number} on"))
            }
            Kind::Outage => Clause(format!(
                "{server} refuses the connections of all copies from #{number} on"
            )),
            Kind::DelayCommit => Clause(format!("the commit of #{number} is delayed")),
            Kind::Overlap => Clause(format!(
                "#{number} has run, but is overtaken before its commit"
            )),
            Kind::Yield => Predicate(format!("is overtaken at #{number}")),
        };
        Beginning {
            fault,
            phrase,
            is_fault: !fault.kind.is_order(),
            request: None,
        }
    }

    pub(super) fn without_commit(fault: Fault) -> Beginning {
        let text = format!("#{} has no commit that the test can delay", fault.request);
        Beginning {
            fault,
            phrase: Phrase::Clause(text),
            is_fault: false,
            request: None,
        }
    }

    pub(super) fn worker(&self) -> usize {
        self.fault.worker
    }

    /// The text of the step in a timeline, which shows it beside the name of its worker.
    pub(super) fn row(&self) -> String {
        let label = if self.is_fault { "FAULT: " } else { "" };
        let request = self
            .request
            .as_ref()
            .map(|text| format!(" ({text})"))
            .unwrap_or_default();
        match &self.phrase {
            Phrase::Possession(text) => format!("{label}its {text}{request}"),
            Phrase::Predicate(text) | Phrase::Clause(text) => format!("{label}{text}{request}"),
        }
    }

    /// A full sentence that names the worker. Returns `None` unless a fault takes effect.
    pub(crate) fn sentence(&self) -> Option<String> {
        let name = worker_name(self.fault.worker);
        let with_request = |text: &String| match &self.request {
            Some(request) => {
                shortened_request(&format!("{text} ({request}"), LONGEST_SENTENCE) + ")"
            }
            None => text.clone(),
        };
        self.is_fault.then(|| match &self.phrase {
            Phrase::Predicate(text) => format!("{name} {}.", with_request(text)),
            Phrase::Possession(text) => format!("{name}'s {}.", with_request(text)),
            Phrase::Clause(text) => format!("For {name}, {}.", with_request(text)),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_names_the_worker_of_a_fault() {
        for (kind, sentence) in [
            (Kind::Crash, Some("B crashes before sending #3.")),
            (Kind::Reset, Some("B's other connections break at #3.")),
            (Kind::Failover, Some("For B, is fails over at #3.")),
            (Kind::Yield, None),
        ] {
            // The name of a server has no bearing on the grammar.
            let beginning = Beginning::of(Fault::new(1, 3, kind), "is", false);
            assert_eq!(beginning.sentence().as_deref(), sentence);
        }
    }
}
