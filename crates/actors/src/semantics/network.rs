//! The messages in flight between actors, with the hidden information that the built-in properties need about each message.
//!
//! A *link* holds the messages from one actor to another. The *ledger* is the part of a state that tracks the lock and the data. A
//! *lease* is one server's promise to one client, and a *grant* starts when a client's leases reach the quorum. A client is *under*
//! the newest grant that it has heard of, and a server's message *announces* a grant to it. The *basis* of a write is the value that
//! the writer last read or wrote, and the write *descends from* that value.

use std::hash::{Hash, Hasher};
use std::ops::Range;

use super::countdown::Countdown;
use super::value::Value;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Message {
    pub(crate) src: usize,
    pub(crate) dst: usize,
    pub(crate) msg: Value,
    /// The time within which the message arrives.
    pub(crate) latest: Countdown,
    /// Whether this entry stands for one or more equal messages. See `Machine::folds_resends`.
    pub(crate) is_repeated: bool,
    /// Whether the sender paused before the message left, so that it leaves only when the sender resumes.
    pub(crate) is_held: bool,
    pub(crate) context: Context,
}

impl Message {
    pub(crate) fn shares_link(&self, other: &Self) -> bool {
        (self.src, self.dst) == (other.src, other.dst)
    }
}

/// Messages are most of a state, so their small fields are hashed as one word.
impl Hash for Message {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let Message {
            src,
            dst,
            ref msg,
            latest,
            is_repeated,
            is_held,
            context,
        } = *self;
        let Context {
            under,
            announces,
            answer_is_outdated,
            basis_is_outdated,
            ends_basis,
            is_overtaken,
            predates_lease,
            predates_grant,
        } = context;
        let is_plain = under.is_none() && announces.is_none() && answer_is_outdated.is_none();
        let has_countdown = latest != Countdown::Never;
        let flags = [
            is_plain,
            has_countdown,
            is_repeated,
            basis_is_outdated,
            ends_basis,
            is_held,
            is_overtaken,
            predates_lease,
            predates_grant,
        ];
        let word = flags
            .into_iter()
            .fold(src << 8 | dst, |word, flag| word << 1 | usize::from(flag));
        hasher.write_u128(u128::from(msg.key()) << 64 | word as u128);
        if has_countdown {
            latest.hash(hasher);
        }
        if !is_plain {
            (under, announces, answer_is_outdated).hash(hasher);
        }
    }
}

/// A client's grant. The greater of two references is the more recent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct GrantRef {
    /// An index into the ledger's grants.
    pub(crate) index: usize,
    /// Whether the client has since got leases that it may take for a quorum, although they never ran at the same
    /// time. Its actions may then rest on those leases or on this grant, so they cannot be judged.
    pub(crate) is_ambiguous: bool,
}

/// What the ledger knows about a message. Actors cannot see it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Context {
    /// The grant that the sender was under.
    pub(crate) under: Option<GrantRef>,
    /// The recipient's grant, if the sender is one of its servers.
    pub(crate) announces: Option<GrantRef>,
    /// If this answers a read: whether the value has been replaced since.
    pub(crate) answer_is_outdated: Option<bool>,
    /// Whether a write by this message would replace a value that it does not descend from.
    pub(crate) basis_is_outdated: bool,
    /// Whether the sender read or crashed before its next message on this link. Later writes then do not descend
    /// from this one.
    pub(crate) ends_basis: bool,
    /// Whether the recipient has acted on a later message of this link.
    pub(crate) is_overtaken: bool,
    /// Whether it was sent before the request for its sender's lease on the recipient.
    pub(crate) predates_lease: bool,
    /// Whether it was in flight when an older lease on the recipient came to count for its sender's newest grant.
    /// If it requests a lease, the older one may be left over from an earlier attempt.
    pub(crate) predates_grant: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Network {
    /// The messages, sorted by link. Within a link they are in the order sent, unless `message_set` has discarded that order.
    pub(crate) messages: Vec<Message>,
}

impl Network {
    /// The indices of the messages from `src` to `dst`.
    pub(crate) fn link(&self, src: usize, dst: usize) -> Range<usize> {
        let before = |link| self.messages.partition_point(|it| (it.src, it.dst) < link);
        before((src, dst))..before((src, dst + 1))
    }

    pub(crate) fn links(&self) -> impl Iterator<Item = &[Message]> {
        self.messages.chunk_by(Message::shares_link)
    }

    /// Whether the message at index `later` was sent after the message at `other` on the same link. A resend is as old as its
    /// original.
    pub(crate) fn follows(&self, later: usize, other: usize) -> bool {
        other < later && self.messages[other].msg != self.messages[later].msg
    }

    pub(crate) fn send(&mut self, message: Message) {
        let end = self.link(message.src, message.dst).end;
        self.messages.insert(end, message);
    }

    /// Removes a repeated message that `next`, which is about to be sent, can stand for.
    pub(crate) fn remove_repeat_of(&mut self, next: &Message, order_matters: bool) {
        let link = self.link(next.src, next.dst);
        let candidates = if order_matters { 1 } else { link.len() };
        let equal = link.rev().take(candidates).find(|&index| {
            let earlier = &self.messages[index];
            earlier.is_repeated && earlier.msg == next.msg && earlier.context == next.context
        });
        if let Some(index) = equal {
            self.remove(index);
        }
    }

    /// Removes a message. Its `ends_basis` flag passes to the previous message of the link.
    pub(crate) fn remove(&mut self, index: usize) {
        let removed = self.messages.remove(index);
        if index > self.link(removed.src, removed.dst).start {
            self.messages[index - 1].context.ends_basis |= removed.context.ends_basis;
        }
    }

    pub(crate) fn held_by(&self, src: usize) -> impl Iterator<Item = &Message> {
        self.messages
            .iter()
            .filter(move |message| message.is_held && message.src == src)
    }

    pub(crate) fn send_held(&mut self, src: usize, latest: Countdown) {
        for message in &mut self.messages {
            if message.is_held && message.src == src {
                (message.is_held, message.latest) = (false, latest);
            }
        }
    }

    pub(crate) fn end_basis(&mut self, src: usize, dst: usize) {
        if let Some(last) = self.link(src, dst).next_back() {
            self.messages[last].context.ends_basis = true;
        }
    }
}
