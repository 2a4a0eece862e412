//! The messages in flight.

use std::ops::Range;

use super::value::Value;
use crate::limit::Limit;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Message {
    pub(crate) src: usize,
    pub(crate) dst: usize,
    pub(crate) msg: Value,
    /// The ticks within which it arrives.
    pub(crate) deadline: Limit<u32>,
    pub(crate) context: Context,
}

/// What the ledger knows about a message. Actors cannot see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Context {
    /// The grant that the sender was under.
    pub(crate) under: Option<usize>,
    /// The recipient's grant, if the sender is one of its servers.
    pub(crate) announces: Option<usize>,
    /// If this answers a read: whether the value has been replaced since.
    pub(crate) answer_is_outdated: Option<bool>,
    /// Whether a write by this message would replace a value that it does not descend from.
    pub(crate) basis_is_outdated: bool,
    /// Whether the sender read or crashed before its next message on this link. Later writes then do not descend
    /// from this one.
    pub(crate) ends_basis: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Network {
    /// Sorted by link, and then in the order sent.
    pub(crate) messages: Vec<Message>,
}

impl Network {
    /// The indices of the messages from `src` to `dst`.
    pub(crate) fn link(&self, src: usize, dst: usize) -> Range<usize> {
        let before = |link| self.messages.partition_point(|it| (it.src, it.dst) < link);
        before((src, dst))..before((src, dst + 1))
    }

    pub(crate) fn links(&self) -> impl Iterator<Item = &[Message]> {
        self.messages
            .chunk_by(|a, b| (a.src, a.dst) == (b.src, b.dst))
    }

    pub(crate) fn send(&mut self, message: Message) {
        let end = self.link(message.src, message.dst).end;
        self.messages.insert(end, message);
    }

    pub(crate) fn remove(&mut self, index: usize) {
        let removed = self.messages.remove(index);
        if index > self.link(removed.src, removed.dst).start {
            self.messages[index - 1].context.ends_basis |= removed.context.ends_basis;
        }
    }

    pub(crate) fn end_basis(&mut self, src: usize, dst: usize) {
        if let Some(last) = self.link(src, dst).next_back() {
            self.messages[last].context.ends_basis = true;
        }
    }
}
