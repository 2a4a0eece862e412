//! The types with which a user says what the actors' messages mean for the lock. The user supplies a *mapping*: a function that
//! receives each `Observation` (a message or a timeout), and returns the `Event`s that it stands for, such as "this server grants a
//! lease".
//!
//! A *lease* is one server's promise to one client. A *grant* starts when a client has leases from a quorum of the servers. A client
//! is *under* the newest grant that it has heard of, and *at work* while it is in its critical section. A *resource* is an actor
//! that stores the protected data.

use std::time::Duration;

use stateright::actor::{Actor, Id};

use crate::limit::Limit;

/// Something that an actor does, for [`System::events`](crate::System::events).
///
/// A step shows its message or timeout first, and then each message that it sends.
#[non_exhaustive]
pub enum Observation<'a, A: Actor> {
    /// `dst` receives a message.
    #[non_exhaustive]
    Received {
        /// The sender.
        src: Id,
        /// The recipient.
        dst: Id,
        /// The message.
        msg: &'a A::Msg,
        /// The recipient's state before the step.
        state: &'a A::State,
    },
    /// A timer fires.
    #[non_exhaustive]
    Timeout {
        /// The actor that set the timer.
        id: Id,
        /// The timer.
        timer: &'a A::Timer,
        /// The actor's state before the step.
        state: &'a A::State,
    },
    /// `src` sends a message.
    #[non_exhaustive]
    Sent {
        /// The sender.
        src: Id,
        /// The recipient.
        dst: Id,
        /// The message.
        msg: &'a A::Msg,
        /// The sender's state after the step.
        state: &'a A::State,
    },
}

impl<A: Actor> Clone for Observation<'_, A> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<A: Actor> Copy for Observation<'_, A> {}

/// What an [`Observation`] means for the lock or its data. The built-in properties are defined over these events.
///
/// The first argument of each constructor is the actor that takes the step. Any other actor there is an error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Event {
    /// The actor that takes the step.
    pub(crate) actor: usize,
    pub(crate) client: usize,
    pub(crate) kind: Kind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Grant(Limit<Duration>),
    Renew(Limit<Duration>),
    Release,
    Token(u64),
    StartWork,
    EndWork,
    /// A read, with the version of the value if the user tracks versions.
    Read(Option<u64>),
    Write(Option<Versions>),
    BlindWrite,
}

impl Kind {
    pub(crate) fn is_lease(self) -> bool {
        matches!(self, Kind::Grant(_) | Kind::Renew(_))
    }

    pub(crate) fn is_work(self) -> bool {
        matches!(self, Kind::StartWork | Kind::EndWork)
    }

    pub(crate) fn is_write(self) -> bool {
        matches!(self, Kind::Write(_) | Kind::BlindWrite)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Versions {
    /// The version from which the client computed the new value.
    pub(crate) basis: u64,
    pub(crate) new: u64,
}

impl Event {
    /// `server` gives `client` a lease, which lasts for `lease` in true time or until its [release](Self::release).
    ///
    /// Neither a crash nor a fast timer ends the lease. A *grant* starts when the client's leases reach the
    /// [quorum](crate::System::quorum). The client is *under* it from the next message of one of those servers
    /// that it does not ignore.
    pub fn grant(server: Id, client: Id, lease: impl Into<Limit<Duration>>) -> Self {
        Self::new(server, client, Kind::Grant(lease.into()))
    }

    /// `server` lets the lease of `client` run for `lease` from now.
    ///
    /// This continues the client's grant even after an expiry or a crash, unless another grant came between.
    pub fn renew(server: Id, client: Id, lease: impl Into<Limit<Duration>>) -> Self {
        Self::new(server, client, Kind::Renew(lease.into()))
    }

    /// `server` ends the lease of `client`, if it has one. A lease with a duration expires without this event.
    ///
    /// For a request, `client` is its sender, even if the server frees another client's lock: that client still relies
    /// on its lease. A release does not end a lease that was requested after it was sent.
    pub fn release(server: Id, client: Id) -> Self {
        Self::new(server, client, Kind::Release)
    }

    /// `client` takes `token` as the fencing token of the grant that it is under.
    ///
    /// The token must be higher than those of earlier grants. A client may keep its own, unless another client's grant
    /// came between.
    pub fn token(client: Id, token: u64) -> Self {
        Self::new(client, client, Kind::Token(token))
    }

    /// `client` starts to act as the holder of the lock, unless it already does.
    ///
    /// It is at work until its [`end_work`](Self::end_work) or its crash, even while it is paused or has no lease.
    /// Two clients at work violate `belief-overlap`.
    pub fn start_work(client: Id) -> Self {
        Self::new(client, client, Kind::StartWork)
    }

    /// `client` stops acting as the holder, if it does. At a [deadline](crate::System::deadlines), this takes effect
    /// even during a pause.
    pub fn end_work(client: Id) -> Self {
        Self::new(client, client, Kind::EndWork)
    }

    /// `resource` sends its value to `client`. The read counts when it arrives, unless the client ignores it.
    pub fn read(resource: Id, client: Id) -> Self {
        Self::new(resource, client, Kind::Read(None))
    }

    /// `resource` accepts the write that it is receiving from `client`.
    ///
    /// The write is judged by the client's grant, and by what it had last read or written, when it sent the message.
    pub fn write(resource: Id, client: Id) -> Self {
        Self::new(resource, client, Kind::Write(None))
    }

    /// Like [`write`](Self::write), for a value that depends on no earlier read. It never loses an update.
    pub fn blind_write(resource: Id, client: Id) -> Self {
        Self::new(resource, client, Kind::BlindWrite)
    }

    /// Like [`read`](Self::read), for a value with this version.
    pub fn versioned_read(resource: Id, client: Id, version: u64) -> Self {
        Self::new(resource, client, Kind::Read(Some(version)))
    }

    /// Like [`write`](Self::write), for a value that the client has computed from version `basis`.
    ///
    /// It is a `lost-update` unless `basis` is the current version. Take `basis` from what the
    /// client has sent. The value gets the version `new`, which must be higher.
    pub fn versioned_write(resource: Id, client: Id, basis: u64, new: u64) -> Self {
        Self::new(resource, client, Kind::Write(Some(Versions { basis, new })))
    }

    fn new(actor: Id, client: Id, kind: Kind) -> Self {
        Event {
            actor: actor.into(),
            client: client.into(),
            kind,
        }
    }
}
