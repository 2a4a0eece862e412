//! The protocols of the servers, as far as the proxy needs them: to split requests, and to describe them and their replies.
//!
//! `fencepost test` puts a proxy between the programs under test and their servers, and each connection has a `Codec` for its protocol.
//! Requests get numbers, by which a schedule says where a fault happens. The descriptions appear in *timelines*, which list the steps of
//! a run. A *pattern* is a description without the values that differ between repetitions, such as tokens and times.

pub(crate) mod etcd;
pub(crate) mod generic;
pub(crate) mod grpc;
pub(crate) mod http;
pub(crate) mod jute;
pub(crate) mod kubernetes;
pub(crate) mod opaque;
pub(crate) mod postgres;
pub(crate) mod resp;
pub(crate) mod resp_keys;
mod resp_timeout;
pub(crate) mod sql;
pub(crate) mod text;

use crate::fault_kind::Rejection;
use crate::time::Millis;

/// The key of the store that workers read and write.
pub(crate) const DATA_KEY: &[u8] = b"data";

/// The server's name for a client's session.
pub(crate) type Session = i64;

/// What a message can do to the data. A pipeline has the greatest effect among its messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Effect {
    /// The message only prepares a statement or a session, or ends a session.
    Preparation,
    /// The message reads, or only keeps a session or a lease alive.
    Read,
    /// The message commits or rolls back the writes before it, if there are any.
    TransactionEnd,
    #[default]
    Write,
    /// The message reaches other clients or changes data, although the server may not count it as a write.
    UncountedWrite,
}

impl Effect {
    fn read_if(is_read: bool) -> Effect {
        if is_read { Effect::Read } else { Effect::Write }
    }
}

/// When a command that waits for other clients gives up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Timeout {
    After(Millis),
    Never,
}

/// One command, statement or operation.
#[derive(Debug, Default)]
pub(crate) struct Message {
    /// The part of the message that no token or time changes, such as the name of a command.
    pub(crate) name: String,
    /// The text that the message shares with its repetitions, such as further polls.
    pub(crate) pattern: String,
    pub(crate) text: String,
    /// The whole text of an SQL statement, for timelines. The field `text` then has only the start of the statement.
    pub(crate) whole_text: Option<String>,
    pub(crate) effect: Effect,
    /// The keys or tables that the message names, as far as they are known. No verdict depends on them.
    pub(crate) targets: Vec<String>,
    /// The keys that the message polls, if it can poll several.
    pub(crate) queues: Vec<String>,
    /// The timeout, if the message is a blocking command of Redis.
    pub(crate) timeout: Option<Timeout>,
    /// Whether the message only prepares a connection, and so gets neither a number nor a fault.
    pub(crate) is_setup: bool,
    /// Whether the message inspects or affects other clients. Timelines then show it even without a number.
    pub(crate) concerns_others: bool,
    /// Whether the message looks like a read of the data. This decides only which end of a fault has the name `-until-read`.
    pub(crate) reads_data: bool,
    /// Whether a real server may answer it with the error that [`Codec::reject`] gives.
    pub(crate) can_be_rejected: bool,
    /// Whether the only error for this message is a statement timeout, because the statement cannot conflict with another statement.
    pub(crate) can_only_time_out: bool,
    /// The channels whose notifications it asks for, for as long as its connection lasts.
    pub(crate) channels: Vec<String>,
    /// Whether the server chooses its reply at random, which no seed controls.
    pub(crate) has_random_reply: bool,
}

impl Message {
    /// A message without arguments.
    fn named(name: &str) -> Message {
        Message {
            name: name.to_owned(),
            pattern: name.to_owned(),
            text: name.to_owned(),
            ..Message::default()
        }
    }
}

/// What a server has sent on one connection in one step.
#[derive(Debug, Default)]
pub(crate) struct Reply {
    /// The description of the reply. It is empty if the reply only maintains the connection.
    pub(crate) text: String,
    /// What the reply shares with its repetitions, if that is not the text without its counters.
    pub(crate) pattern: Option<String>,
    /// How many commands it answers. Only the codec of Redis counts them.
    pub(crate) answers: usize,
    pub(crate) is_error: bool,
    /// The first error, if the text can have other answers around it.
    pub(crate) first_error: Option<String>,
    /// Whether the reply shows that the request has written nothing.
    pub(crate) changes_nothing: bool,
    /// Whether the request's last statement has rolled a transaction back.
    pub(crate) rolls_back: bool,
    pub(crate) is_in_transaction: bool,
    /// Whether the client will send the request again in a longer form.
    pub(crate) asks_to_resend: bool,
}

/// What has become of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Completion {
    Done,
    /// The request has failed, or matched no row.
    Refused,
    RolledBack,
}

impl Reply {
    /// What has become of the request, or `None` if this reply does not respond to a request.
    pub(crate) fn completion(&self) -> Option<Completion> {
        let completion = if self.rolls_back {
            Completion::RolledBack
        } else if self.is_error || self.changes_nothing {
            Completion::Refused
        } else {
            Completion::Done
        };
        (!self.text.is_empty()).then_some(completion)
    }

    /// The server's error message, if the server has rejected the request or a part of it.
    pub(crate) fn error(&self) -> Option<&str> {
        self.any_error().filter(|_| !self.asks_to_resend)
    }

    /// The server's error message, even if the error only asks the client to send the request again.
    pub(crate) fn any_error(&self) -> Option<&str> {
        let whole = self.is_error.then_some(&self.text);
        let text = self.first_error.as_ref().or(whole)?;
        Some(
            // The descriptions of several replies are joined with `; `, and the description of an error starts with `error `.
            text.split_once("error ")
                .filter(|it| it.0.is_empty() || it.0.ends_with("; "))
                .map_or(text, |it| it.1),
        )
    }
}

/// What the proxy sends for a request. Either part may be empty.
#[derive(Debug, Default)]
pub(crate) struct Delivery {
    /// The bytes for the server.
    pub(crate) request: Vec<u8>,
    /// The bytes for the client, which follow the server's own reply.
    pub(crate) reply: Vec<u8>,
}

impl Delivery {
    pub(crate) fn of_request(request: Vec<u8>) -> Delivery {
        Delivery {
            request,
            reply: Vec::new(),
        }
    }

    pub(crate) fn of_reply(reply: Vec<u8>) -> Delivery {
        Delivery {
            request: Vec::new(),
            reply,
        }
    }
}

/// A name that no server knows. To inject an error, a codec puts this name in a request, and later replaces the server's complaint
/// with a realistic error. The request really fails on the server, which aborts a transaction as any error does.
const UNKNOWN_NAME: &str = "fencepost_rejected";

/// The name that replaces `UNKNOWN_NAME` for a [permanent](Rejection::Permanent) error.
const DENIED_NAME: &str = "fencepost_rejected_denied";

fn mentions_unknown_name(bytes: &[u8]) -> bool {
    bytes
        .windows(UNKNOWN_NAME.len())
        .any(|it| it == UNKNOWN_NAME.as_bytes())
}

/// Follows both directions of one connection.
pub(crate) trait Codec {
    /// The complete messages at the start of `bytes`, and their length. `None` if it cannot decode them.
    fn requests(&mut self, bytes: &[u8]) -> Option<(Vec<Message>, usize)>;

    fn replies(&mut self, bytes: &[u8]) -> Reply;

    /// Returns what the proxy must send so that a decoded request fails. By default, the request is forwarded unchanged.
    fn reject(&self, request: &[u8], _: Rejection) -> Delivery {
        Delivery::of_request(request.into())
    }

    /// Replaces the server's errors about [`UNKNOWN_NAME`] with those of [`Codec::reject`], and hides other traces of the test.
    fn translate(&self, reply: Vec<u8>) -> Vec<u8> {
        reply
    }

    /// A request after which the session's commits can be delayed, whatever it has set. `None` if the client could notice it.
    fn allow_commit_delay(&self) -> Option<Vec<u8>> {
        None
    }

    /// A reply without the identifiers that differ each time that the same data is created.
    fn stable_part(&self, reply: &[u8]) -> Vec<u8> {
        reply.into()
    }

    /// Whether the codec has passed over bytes that it could not decode.
    fn has_skipped(&self) -> bool {
        false
    }

    /// What the client waits for before it completes a request.
    fn interim_reply(&mut self) -> &'static [u8] {
        &[]
    }

    /// The sessions that the server has given to this connection.
    fn sessions(&self) -> &[Session] {
        &[]
    }
}

/// Reads big-endian fields from the start of a message. Each method returns `None` at its end.
#[derive(Clone, Copy)]
pub(crate) struct Fields<'a>(pub(crate) &'a [u8]);

impl<'a> Fields<'a> {
    pub(crate) fn take(&mut self, length: usize) -> Option<&'a [u8]> {
        self.0.split_off(..length)
    }

    pub(crate) fn u16(&mut self) -> Option<u16> {
        self.take(2)?.try_into().ok().map(u16::from_be_bytes)
    }

    pub(crate) fn i32(&mut self) -> Option<i32> {
        self.take(4)?.try_into().ok().map(i32::from_be_bytes)
    }

    pub(crate) fn i64(&mut self) -> Option<i64> {
        self.take(8)?.try_into().ok().map(i64::from_be_bytes)
    }

    /// Reads a 32-bit length and then that many bytes. A negative length stands for null, which is read as empty.
    pub(crate) fn sized(&mut self) -> Option<&'a [u8]> {
        let length = usize::try_from(self.i32()?).unwrap_or(0);
        self.take(length)
    }

    /// Reads a string that ends with a zero byte, and returns it without that byte.
    pub(crate) fn terminated(&mut self) -> Option<&'a [u8]> {
        let length = self.0.iter().position(|it| *it == 0)?;
        self.take(length + 1).map(|it| &it[..length])
    }
}
