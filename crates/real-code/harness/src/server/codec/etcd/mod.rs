//! Decodes etcd's API, as gRPC or through its JSON gateway. Both use the same port.
//!
//! A *codec* splits the traffic of one connection into messages, and describes them for timelines. The *pattern* of a request is the
//! part of its text that it shares with its repetitions.

mod gateway;
pub(crate) mod messages;

use std::collections::HashMap;

use fencepost_document::collections::OrderBy;

use self::messages::{
    Change, Changes, Comparison, Count, KeyValue, Lease, LeaseNumber, Operation, Put, Range,
    RangeResponse, Transaction, Watch,
};
use super::grpc::{self, Event, PREFACE, Reader, Stream};
use super::http::Http;
use super::text::{self, list, without_identifiers, word};
use super::{Codec, DATA_KEY, Delivery, Effect, Message, Reply};
use crate::fault_kind::Rejection;

#[derive(Default)]
pub(crate) struct Etcd {
    /// The codec for the JSON gateway. It is set once the connection turns out not to begin with the preface of HTTP/2.
    gateway: Option<Http>,
    /// Whether the preface of HTTP/2 has been read.
    has_started: bool,
    requests: Reader,
    replies: Reader,
    /// The bytes of replies that do not yet form a whole frame.
    incomplete: Vec<u8>,
    /// Whether some replies could not be decoded.
    has_skipped: bool,
    /// The gRPC method that each stream of HTTP/2 has called.
    methods: HashMap<Stream, String>,
}

/// Decodes a message. A message that cannot be read is shown as an empty message, and the server decides what to do with it.
fn decode<T: prost::Message + Default>(bytes: &[u8]) -> T {
    T::decode(bytes).unwrap_or_default()
}

fn range(range: &Range) -> String {
    text::key(&range.key) + if range.end.is_empty() { "" } else { "*" }
}

fn put(put: &Put) -> String {
    let lease = if put.lease == 0 { "" } else { " with a lease" };
    format!("{} {}{lease}", text::key(&put.key), word(&put.value))
}

fn comparison(it: &Comparison) -> String {
    // These numbers are the values of etcd's enumerations, which `Comparison` lists.
    let (target, value) = match it.target {
        0 => ("version", it.version.to_string()),
        1 => ("create", it.created.to_string()),
        2 => ("mod", it.modified.to_string()),
        3 => ("value", word(&it.value)),
        _ => ("lease", format!("{:x}", it.lease)),
    };
    let operator = match it.operator {
        0 => "=",
        1 => ">",
        2 => "<",
        _ => "!=",
    };
    format!("{target}({}) {operator} {value}", text::key(&it.key))
}

fn operation(operation: &Operation) -> String {
    match (&operation.get, &operation.put, &operation.delete) {
        (Some(it), ..) => format!("get {}", range(it)),
        (_, Some(it), _) => format!("put {}", put(it)),
        (.., Some(it)) => format!("delete {}", range(it)),
        _ => "txn".to_owned(),
    }
}

fn transaction(it: &Transaction) -> String {
    let parts = [
        ("if", list(it.conditions.iter().map(comparison), " and ")),
        ("then", list(it.then.iter().map(operation), ", ")),
        ("else", list(it.otherwise.iter().map(operation), ", ")),
    ];
    list(
        parts
            .iter()
            .filter(|it| !it.1.is_empty())
            .map(|(keyword, text)| format!("{keyword} {text}")),
        " ",
    )
}

fn request(method: &str, bytes: &[u8]) -> Message {
    let arguments = match method {
        "Range" | "DeleteRange" => range(&decode(bytes)),
        "Put" => put(&decode(bytes)),
        "Txn" => transaction(&decode(bytes)),
        "LeaseGrant" => format!("{} s", decode::<LeaseNumber>(bytes).value),
        "LeaseKeepAlive" | "LeaseRevoke" | "LeaseTimeToLive" => {
            format!("{:x}", decode::<LeaseNumber>(bytes).value)
        }
        "Watch" => decode::<Watch>(bytes)
            .create
            .as_ref()
            .map(range)
            .unwrap_or_default(),
        _ => String::new(),
    };
    let text = format!("{method} {arguments}").trim_end().to_owned();
    Message {
        name: method.to_owned(),
        pattern: without_identifiers(&text),
        // Whether Go's client cancels a watch before it closes the stream depends on a tie in `select`.
        is_setup: text == "Watch",
        effect: Effect::read_if(
            ["Range", "Watch", "LeaseKeepAlive", "LeaseTimeToLive"].contains(&method),
        ),
        can_be_rejected: method != "Watch",
        reads_data: arguments
            .split([' ', ','])
            .any(|it| it.as_bytes() == DATA_KEY),
        text,
        ..Message::default()
    }
}

fn reply(method: &str, bytes: &[u8]) -> Option<String> {
    let item = |it: &KeyValue| format!("{}: {}", text::key(&it.key), word(&it.value));
    let change = |it: Change| {
        format!(
            "{} {}",
            if it.is_deletion { "DELETE" } else { "PUT" },
            text::key(&it.item.unwrap_or_default().key)
        )
    };
    Some(match method {
        "Range" => format!(
            "[{}]",
            list(decode::<RangeResponse>(bytes).items.iter().map(item), ", ")
        ),
        "Txn" => (decode::<Count>(bytes).value != 0).to_string(),
        "DeleteRange" if decode::<Count>(bytes).value == 0 => "not found".to_owned(),
        "LeaseGrant" | "LeaseKeepAlive" | "LeaseTimeToLive" => match decode(bytes) {
            Lease {
                id,
                seconds: seconds @ 1..,
            } => format!("{id:x} has {seconds} s"),
            _ => "no time left".to_owned(),
        },
        "Watch" => match decode::<Changes>(bytes) {
            it if it.is_cancelled => return None,
            it if it.changes.is_empty() => "OK".to_owned(),
            it => list(it.changes.into_iter().map(change), ", "),
        },
        _ => "OK".to_owned(),
    })
}

impl Codec for Etcd {
    fn requests(&mut self, bytes: &[u8]) -> Option<(Vec<Message>, usize)> {
        let preface = if self.has_started { &[] } else { PREFACE };
        if self.gateway.is_some() || bytes.iter().zip(preface).any(|it| it.0 != it.1) {
            return self
                .gateway
                .get_or_insert_with(|| Http::new(gateway::API))
                .requests(bytes);
        }
        let mut messages = Vec::new();
        let Some(frames) = bytes.strip_prefix(preface) else {
            return Some((messages, 0));
        };
        self.has_started = true;
        let (events, length) = self.requests.read(frames)?;
        for (stream, event) in events {
            match event {
                Event::Call(method) => _ = self.methods.insert(stream, method),
                Event::Message(bytes) => messages.push(request(self.methods.get(&stream)?, &bytes)),
                Event::Failure(_) => {}
            }
        }
        // Streams are independent, and threads may have written them in any order.
        messages.retain(|it| !it.is_setup);
        messages.sort_by(|a, b| a.name.cmp(&b.name));
        Some((messages, preface.len() + length))
    }

    fn reject(&self, request: &[u8], rejection: Rejection) -> Delivery {
        let error = match rejection {
            Rejection::Transient => (grpc::UNAVAILABLE, "etcdserver: request timed out"),
            Rejection::Permanent => (grpc::PERMISSION_DENIED, "etcdserver: permission denied"),
        };
        let is_chosen = |stream| self.methods.get(&stream).is_some_and(|it| it != "Watch");
        match &self.gateway {
            Some(gateway) => gateway.reject(request, rejection),
            None => grpc::reject(request, error, is_chosen, &self.replies),
        }
    }

    fn has_skipped(&self) -> bool {
        self.has_skipped
    }

    fn interim_reply(&mut self) -> &'static [u8] {
        self.gateway.as_mut().map_or(&[], Http::interim_reply)
    }

    fn replies(&mut self, bytes: &[u8]) -> Reply {
        if let Some(gateway) = &mut self.gateway {
            return gateway.replies(bytes);
        }
        self.incomplete.extend(bytes);
        let decoded = self.replies.read(&self.incomplete);
        self.has_skipped |= decoded.is_none();
        let (mut events, length) = decoded.unwrap_or((Vec::new(), self.incomplete.len()));
        self.incomplete.drain(..length);
        events.order_by(|it| self.methods.get(&it.0));
        let texts = events.iter().filter_map(|(stream, event)| match event {
            Event::Message(bytes) => reply(self.methods.get(stream)?, bytes),
            Event::Failure(text) => Some(format!("error {text}")),
            Event::Call(_) => None,
        });
        let text = list(texts, "; ");
        Reply {
            rolls_back: false,
            answers: 0,
            is_in_transaction: false,
            changes_nothing: false,
            pattern: Some(without_identifiers(&text)),
            text,
            is_error: events.iter().any(|it| matches!(it.1, Event::Failure(_))),
            first_error: None,
            asks_to_resend: false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::codec::grpc::call_frames;

    #[test]
    fn a_transaction_and_its_outcome_are_described() {
        let message = b"\x0a\x09\x10\x01\x1a\x03job\x28\x07\x12\x0b\x12\x09\x0a\x04data\x12\x01A";
        let bytes = [PREFACE, &call_frames(1, "/etcdserverpb.KV/Txn", message)].concat();
        let mut codec = Etcd::default();
        assert_eq!(codec.requests(&bytes[..5]).unwrap().1, 0);
        assert_eq!(
            codec.requests(&bytes).unwrap().0[0].text,
            "Txn if create(job) = 7 then put data A"
        );
        assert_eq!(
            codec.replies(&call_frames(1, "/", b"\x10\x01")).text,
            "true"
        );
    }

    #[test]
    fn the_gateway_shares_the_port() {
        let bytes =
            b"POST /v3/kv/range HTTP/1.1\r\nContent-Length: 18\r\n\r\n{\"key\":\"ZGF0YQ==\"}";
        let (messages, _) = Etcd::default().requests(bytes).unwrap();
        assert_eq!(
            (&*messages[0].text, messages[0].reads_data),
            ("POST /v3/kv/range data", true)
        );
        assert!(Etcd::default().requests(b"\x16\x03\x01").is_none());
    }
}
