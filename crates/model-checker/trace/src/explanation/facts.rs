//! Chooses the facts that fit into an explanation, and puts them in order.
//!
//! An explanation is the paragraph that states the cause of a counterexample. A *fact* is a candidate sentence for it, with a rank.

use std::collections::BTreeMap;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::ServiceId;

use crate::phrase::capital;

/// How much a fact explains. The most important rank comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// How the lock was lost, a fault, or where a thread waits for ever.
    Cause,
    /// Why a client or server went on.
    Reason,
    /// What a check has read, or where a value came from.
    Background,
}

/// A topic that an explanation always mentions, however little room it has: a kind of fault, or a decisive step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Subject {
    Pause,
    /// A crash of a server of this service, or of a client if there is no service.
    Crash(Option<ServiceId>),
    Restart(Option<ServiceId>),
    Partition,
    LostRequest,
    LostAnswer,
    Duplicate,
    Delay,
    ClockJump,
    ClockSkew,
    /// A `fault` block.
    Declared(ServiceId, u8),
    LostLock,
    LongWork,
    /// The restart of a timer that outlasts the lock.
    TimerRestart,
    SameToken,
    SplitVote,
    Deadlock,
    /// A write by a client that has not obtained the lock.
    NoGrant,
    /// The assignment that violates a user property.
    HarmfulWrite,
}

/// A statement that is true of the trace, whichever other facts are chosen.
pub(super) struct Fact {
    rank: Rank,
    /// The step that gives the fact its place in the paragraph.
    position: usize,
    /// A sentence without its full stop.
    text: String,
    subject: Option<Subject>,
    /// Whether the fact is about a read or write of the protected data, and not about the lock.
    is_access: bool,
    /// The steps whose times the fact names. Unless the fact is essential, it is left out if the timeline does not show these steps.
    times: Vec<usize>,
}

impl Fact {
    pub(super) fn new(rank: Rank, position: usize, text: String) -> Fact {
        Fact {
            rank,
            position,
            text,
            subject: None,
            is_access: false,
            times: Vec::new(),
        }
    }

    pub(super) fn about(self, subject: Option<Subject>) -> Fact {
        Fact { subject, ..self }
    }

    pub(super) fn of_access(self, is_access: bool) -> Fact {
        Fact { is_access, ..self }
    }

    pub(super) fn naming_times(self, steps: impl IntoIterator<Item = usize>) -> Fact {
        Fact {
            times: steps.into_iter().collect(),
            ..self
        }
    }

    pub(super) fn times(&self) -> impl Iterator<Item = usize> {
        self.times.iter().copied()
    }

    /// Whether an explanation would be incomplete without this fact.
    pub(super) fn is_essential(&self) -> bool {
        self.subject.is_some() || self.rank == Rank::Cause
    }

    pub(super) fn is_about(&self, subject: Subject) -> bool {
        self.subject == Some(subject)
    }
}

pub(super) struct Paragraph {
    pub whole: String,
    /// The sentences of the paragraph up to the first sentence about a read or write.
    pub before_access: String,
}

/// Chooses the highest-ranked fact about each subject, and then the best other facts that fit into `room` characters. The
/// highest-ranked fact of all is always included. Each sentence is followed by a space.
pub(super) fn paragraph(facts: &[Fact], mut room: usize) -> Paragraph {
    let mut by_rank: Vec<_> = facts.iter().enumerate().collect();
    by_rank.order_by(|(_, it)| it.rank);
    let (mut chosen, mut named) = (BTreeMap::new(), Vec::new());
    for (index, fact) in by_rank {
        let sentence = format!("{}. ", sentence_case(&fact.text));
        let length = sentence.chars().count();
        let is_needed = chosen.is_empty() || fact.subject.is_some_and(|it| !named.contains(&it));
        named.extend(fact.subject);
        if (is_needed || length <= room) && chosen.values().all(|(_, other)| *other != sentence) {
            room = room.saturating_sub(length);
            chosen.insert((fact.position, index), (fact, sentence));
        }
    }
    let early = chosen.values().take_while(|(fact, _)| !fact.is_access);
    Paragraph {
        before_access: early.map(|(_, sentence)| sentence.as_str()).collect(),
        whole: chosen.into_values().map(|(_, sentence)| sentence).collect(),
    }
}

/// Capitalises an article or the "server" of "server 2", but no name from the model.
fn sentence_case(text: &str) -> String {
    let number = text.strip_prefix("server ");
    if text.starts_with("the ") || number.is_some_and(|rest| rest.starts_with(char::is_numeric)) {
        capital(text)
    } else {
        text.to_owned()
    }
}
