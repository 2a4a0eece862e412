//! The steps of an execution of actors. A step is either the passing of time, which is counted in *ticks*, or a list of *moves*. A
//! move is one thing that happens to one actor. The list has several moves if servers are in *lockstep*, which means that they all
//! handle the same input in the same step.

use std::time::Duration;

use super::value::Value;
use crate::limit::Limit;

/// An execution. Its first step starts those actors that start at once.
pub(crate) type Path = Vec<Step>;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Step {
    /// So many ticks pass.
    Wait(u32),
    /// One move, or the matching moves of the actors in lockstep. An `Input::Hold` can follow.
    Moves(Vec<Move>),
}

/// What happens to one actor.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Move {
    pub(crate) actor: usize,
    pub(crate) input: Input,
    /// The index, in the settings, of the fault whose budget this move uses.
    pub(crate) fault: Option<usize>,
    pub(crate) crash: Option<CrashInHandler>,
}

/// A crash within a move.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct CrashInHandler {
    pub(crate) fault: usize,
    /// The index of the handler among those that the move runs.
    pub(crate) handler: usize,
    /// An index into that handler's `Reaction::crash_points`.
    pub(crate) point: usize,
    pub(crate) is_before_save: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Input {
    Start,
    Receive(Envelope),
    /// The actor receives a duplicate, and the message also stays in flight.
    ReceiveCopy(Envelope),
    Lose(Envelope),
    Timeout(Value),
    /// The actor makes the random choice with this key, and gets this value.
    Choose(String, Value),
    Pause(Limit<Duration>),
    /// A pause that keeps back what its actor has sent in the earlier moves of the step.
    Hold(Limit<Duration>),
    Resume,
    Crash,
    Restart,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Envelope {
    pub(crate) src: usize,
    /// The number of earlier messages in flight from the same sender to the same recipient.
    pub(crate) position: usize,
    pub(crate) msg: Value,
}

impl Step {
    /// Whether the actor pauses before the messages of this step leave.
    pub(crate) fn holds(&self, actor: usize) -> bool {
        self.moves()
            .iter()
            .any(|made| made.actor == actor && made.is_hold())
    }

    pub(crate) fn moves(&self) -> &[Move] {
        match self {
            Step::Wait(_) => &[],
            Step::Moves(moves) => moves,
        }
    }
}

impl Input {
    pub(crate) fn envelope(&self) -> Option<&Envelope> {
        match self {
            Input::Receive(sent) | Input::ReceiveCopy(sent) | Input::Lose(sent) => Some(sent),
            _ => None,
        }
    }
}

impl Move {
    pub(crate) fn new(actor: usize, input: Input) -> Self {
        Move {
            actor,
            input,
            crash: None,
            fault: None,
        }
    }

    pub(crate) fn is_hold(&self) -> bool {
        matches!(self.input, Input::Hold(_))
    }

    /// Whether the moves differ only in which of the `servers` takes part.
    pub(crate) fn matches(&self, other: &Move, servers: &[usize]) -> bool {
        let are_peers = |a, b| a != b && servers.contains(&a) && servers.contains(&b);
        match (&self.input, &other.input) {
            (Input::Start, Input::Start) => are_peers(self.actor, other.actor),
            (Input::Timeout(a), Input::Timeout(b)) => a == b && are_peers(self.actor, other.actor),
            (Input::Receive(a), Input::Receive(b)) => {
                let is_call = a.src == b.src && are_peers(self.actor, other.actor);
                let is_reply = self.actor == other.actor && are_peers(a.src, b.src);
                a.msg == b.msg && (is_call || is_reply)
            }
            _ => false,
        }
    }
}
