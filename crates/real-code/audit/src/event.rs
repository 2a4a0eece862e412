//! An event is one line of a history, which is the log that `audit` checks. It describes a call to the lock service or to the data
//! store, or a change in a client's role.

use std::borrow::Cow;

use serde::Serialize;

use crate::time::{self, Nanos};

/// What a client did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Op {
    /// Asked for the lock.
    Acquire,
    /// Began to act as holder.
    Hold,
    /// Asked to extend its lease.
    Renew,
    /// Read the protected data.
    Read,
    /// Wrote the protected data.
    Write,
    /// Stopped acting as holder.
    Drop,
    /// Learned that it has lost the lock.
    Lost,
    /// Asked to release the lock.
    Release,
}

impl Op {
    pub(crate) const ALL: [Op; 8] = [
        Op::Acquire,
        Op::Renew,
        Op::Release,
        Op::Lost,
        Op::Hold,
        Op::Drop,
        Op::Read,
        Op::Write,
    ];

    /// The value of `op`.
    pub fn name(self) -> &'static str {
        match self {
            Op::Acquire => "acquire",
            Op::Hold => "hold",
            Op::Renew => "renew",
            Op::Read => "read",
            Op::Write => "write",
            Op::Drop => "drop",
            Op::Lost => "lost",
            Op::Release => "release",
        }
    }

    /// Whether the operation is a call to a server, which has an interval and a result.
    pub fn is_call(self) -> bool {
        !matches!(self, Op::Hold | Op::Drop | Op::Lost)
    }

    pub(crate) fn accesses_data(self) -> bool {
        matches!(self, Op::Read | Op::Write)
    }
}

/// The result of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// The call took effect at one instant between its start and its end.
    Ok,
    /// The call had no effect.
    Refused,
    /// The call may take effect at any time after its start, or never.
    Unknown,
}

impl Outcome {
    pub(crate) const ALL: [Outcome; 3] = [Outcome::Ok, Outcome::Refused, Outcome::Unknown];

    /// The value of `result`.
    pub fn name(self) -> &'static str {
        match self {
            Outcome::Ok => "ok",
            Outcome::Refused => "refused",
            Outcome::Unknown => "unknown",
        }
    }
}

/// One call, or one change of a client's belief. Serialises to a line of the JSON Lines format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct Event<'a> {
    /// What the client did.
    pub op: Op,
    /// The result of a call.
    pub result: Outcome,
    /// The owner of the lock: one lifetime of one process.
    pub client: Cow<'a, str>,
    /// Whose clock gave the times. By default, each client has its own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<Cow<'a, str>>,
    /// The lock, if there are several.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lock: Option<Cow<'a, str>>,
    /// The key that is read or written, if a lock guards several.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub data: Option<Cow<'a, str>>,
    /// The time just before the call.
    #[serde(serialize_with = "time::serialize")]
    pub start: Nanos,
    /// The time just after the call. Without it, the result is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(serialize_with = "time::serialize_option")]
    pub end: Option<Nanos>,
    /// The lease that an acquisition or renewal is guaranteed, or [`FOREVER`](crate::FOREVER).
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(serialize_with = "time::serialize_option")]
    pub ttl: Option<Nanos>,
    /// The fencing token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<u64>,
    /// The unique version that is read or written.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<Cow<'a, str>>,
    /// The version that a write was computed from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub based_on: Option<Cow<'a, str>>,
    /// The client whose grant a release ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<Cow<'a, str>>,
    /// The store's order of writes, or of grants. If all events have different ones, it also orders those of one instant.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
}

impl<'a> Event<'a> {
    /// A successful event that takes no time, without optional fields.
    pub fn new(op: Op, client: impl Into<Cow<'a, str>>, at: Nanos) -> Event<'a> {
        Event {
            op,
            result: Outcome::Ok,
            client: client.into(),
            host: None,
            lock: None,
            data: None,
            start: at,
            end: Some(at),
            ttl: None,
            token: None,
            version: None,
            based_on: None,
            owner: None,
            seq: None,
        }
    }
}
