//! Decodes ZooKeeper's protocol, whose encoding is called Jute, so that the test's proxy can split requests and describe them.
//! The client crates cannot do this, because they keep their codecs private and keep a session alive in real time.
//!
//! Each message follows its length in four bytes. The first request and the first reply of a connection open the session. Every later
//! request starts with an id and the code of an operation, and its reply repeats that id. The numbers in this file are ZooKeeper's codes.

use std::collections::HashMap;

use fencepost_document::collections::OrderBy;

use super::text::{checksum, excerpt, list, without_identifiers, word};
use super::{Codec, Effect, Fields, Message, Reply, Session};

pub(crate) const DELETE: i32 = 2;
pub(crate) const GET_DATA: i32 = 4;
pub(crate) const GET_CHILDREN: i32 = 8;
pub(crate) const PING: i32 = 11;
/// The id of a message by which the server reports the event of a watch.
const NOTIFICATION_ID: i32 = -1;
const LONGEST_PATH: usize = 100;

/// The name of an operation, and whether its request starts with a path.
fn operation(code: i32) -> (&'static str, bool) {
    match code {
        1 | 15 | 19 | 21 => ("create", true),
        DELETE => ("delete", true),
        3 => ("exists", true),
        GET_DATA => ("getData", true),
        5 => ("setData", true),
        6 => ("getACL", true),
        7 => ("setACL", true),
        GET_CHILDREN | 12 => ("getChildren", true),
        9 => ("sync", true),
        PING => ("ping", false),
        14 | 22 => ("multi", false),
        17 => ("checkWatches", true),
        18 => ("removeWatches", true),
        100 | 102 => ("auth", false),
        101 | 105 => ("setWatches", false),
        103 => ("getEphemerals", true),
        106 => ("addWatch", true),
        -11 => ("closeSession", false),
        _ => ("another operation", false),
    }
}

fn error(code: i32) -> String {
    let name = match code {
        -101 => "NoNode",
        -103 => "BadVersion",
        -108 => "NoChildrenForEphemerals",
        -110 => "NodeExists",
        -111 => "NotEmpty",
        -112 => "SessionExpired",
        _ => return format!("error {code}"),
    };
    format!("error {name}")
}

#[derive(Default)]
pub(crate) struct Jute {
    has_connected: bool,
    /// Whether the connection began with a four-letter command such as `srvr`, which the server answers in plain text.
    is_command: bool,
    session: Option<Session>,
    /// The operations that await a reply, by their ids.
    pending: HashMap<i32, &'static str>,
}

impl Jute {
    fn request(&mut self, mut fields: Fields<'_>) -> Option<Message> {
        let (name, details) = if std::mem::replace(&mut self.has_connected, true) {
            let (id, (name, has_path)) = (fields.i32()?, operation(fields.i32()?));
            self.pending.insert(id, name);
            (
                name,
                if has_path {
                    arguments(name, fields)?
                } else {
                    String::new()
                },
            )
        } else {
            let (_version, _transaction) = (fields.i32()?, fields.i64()?);
            let (timeout, session) = (fields.i32()?, fields.i64()?);
            let name = if session == 0 { "connect" } else { "reconnect" };
            (name, format!(" with a timeout of {timeout} ms"))
        };
        Some(Message {
            name: name.to_owned(),
            pattern: format!("{name} {}", without_identifiers(&details)),
            text: format!("{name}{details}"),
            effect: Effect::read_if(
                name.starts_with("get")
                    || ["exists", "ping", "connect", "reconnect"].contains(&name),
            ),
            ..Message::default()
        })
    }

    fn reply(&mut self, mut fields: Fields<'_>) -> Option<String> {
        if self.session.is_none() {
            let (_version, timeout) = (fields.i32()?, fields.i32()?);
            self.session = Some(fields.i64()?);
            return Some(
                if timeout > 0 {
                    "OK"
                } else {
                    "the session has expired"
                }
                .to_owned(),
            );
        }
        let (id, _transaction, code) = (fields.i32()?, fields.i64()?, fields.i32()?);
        Some(match self.pending.remove(&id) {
            _ if code != 0 => error(code),
            _ if id == NOTIFICATION_ID => {
                let (event, _state) = (fields.i32()?, fields.i32()?);
                let event = match event {
                    1 => "NodeCreated",
                    2 => "NodeDeleted",
                    3 => "NodeDataChanged",
                    4 => "NodeChildrenChanged",
                    _ => "an event at",
                };
                format!("{event} {}", path(fields.sized()?))
            }
            Some("create") => path(fields.sized()?),
            Some("getData") => word(fields.sized()?),
            Some("getChildren") => {
                format!("[{}]", list(children(fields)?.into_iter().map(path), ", "))
            }
            _ => "OK".to_owned(),
        })
    }
}

/// A path, with an ellipsis for the random part that lock recipes put in a name.
fn path(bytes: &[u8]) -> String {
    let is_random = |it: &u8| it.is_ascii_hexdigit() || *it == b'-';
    let text = excerpt(bytes, LONGEST_PATH);
    let runs = text
        .as_bytes()
        .chunk_by(|a, b| is_random(a) == is_random(b));
    let shown: String = runs
        .map(|run| {
            // A UUID has 32 hexadecimal digits.
            if is_random(&run[0]) && run.len() >= 32 {
                "…".into()
            } else {
                String::from_utf8_lossy(run)
            }
        })
        .collect();
    // The ellipsis must not hide the part that distinguishes the nodes of a queue.
    match sequence_number(bytes) {
        _ if !shown.ends_with('…') => shown,
        Some(number) => shown + &String::from_utf8_lossy(number),
        None => shown + &checksum(bytes),
    }
}

/// The number that the server has appended to the name of a sequential node.
pub(crate) fn sequence_number(name: &[u8]) -> Option<&[u8; 10]> {
    name.last_chunk()
        .filter(|it| it.iter().all(u8::is_ascii_digit))
}

/// The names in a reply to `getChildren`. Sequential nodes are sorted by their numbers.
pub(crate) fn children(mut fields: Fields<'_>) -> Option<Vec<&[u8]>> {
    let mut names = (0..fields.i32()?)
        .map(|_| fields.sized())
        .collect::<Option<Vec<_>>>()?;
    names.order_by(|it| (sequence_number(it), *it));
    Some(names)
}

fn arguments(operation: &str, mut fields: Fields<'_>) -> Option<String> {
    let path = path(fields.sized()?);
    let mode = match operation {
        "create" => {
            let _data = fields.sized()?;
            for _ in 0..fields.i32()? {
                let (_permissions, _scheme, _id) =
                    (fields.i32()?, fields.sized()?, fields.sized()?);
            }
            match fields.i32()? {
                1 => " (ephemeral)",
                2 | 6 => " (sequential)",
                3 => " (ephemeral, sequential)",
                _ => "",
            }
        }
        // The only byte after the path is the flag that sets a watch.
        "exists" | "getData" | "getChildren" if fields.0 == [1] => " (watch)",
        _ => "",
    };
    Some(format!(" {path}{mode}"))
}

impl Codec for Jute {
    fn requests(&mut self, bytes: &[u8]) -> Option<(Vec<Message>, usize)> {
        if !self.has_connected && bytes.iter().take(4).all(u8::is_ascii_lowercase) {
            let Some(command) = bytes.get(..4) else {
                return Some((Vec::new(), 0));
            };
            self.is_command = true;
            return Some((vec![Message::named(&word(command))], bytes.len()));
        }
        // No message has 16 MiB, so its length starts with a zero.
        if bytes.first().is_some_and(|it| *it != 0) {
            return None;
        }
        let (mut rest, mut messages, mut length) = (Fields(bytes), Vec::new(), 0);
        while let Some(frame) = rest.sized() {
            messages.push(self.request(Fields(frame))?);
            length = bytes.len() - rest.0.len();
        }
        Some((messages, length))
    }

    fn replies(&mut self, bytes: &[u8]) -> Reply {
        if self.is_command {
            return Reply {
                text: word(bytes),
                ..Reply::default()
            };
        }
        let mut rest = Fields(bytes);
        let texts: Vec<_> = std::iter::from_fn(|| self.reply(Fields(rest.sized()?))).collect();
        Reply {
            text: list(texts.into_iter(), "; "),
            ..Reply::default()
        }
    }

    fn sessions(&self) -> &[Session] {
        self.session.as_slice()
    }
}

/// Prefixes the bytes with their length.
pub(crate) fn sized(bytes: &[u8]) -> Vec<u8> {
    let length = u32::try_from(bytes.len()).unwrap_or(u32::MAX);
    [&length.to_be_bytes(), bytes].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frame(numbers: &[i32], rest: &[u8]) -> Vec<u8> {
        let numbers: Vec<_> = numbers.iter().flat_map(|it| it.to_be_bytes()).collect();
        sized(&[&numbers, rest].concat())
    }

    #[test]
    fn a_session_and_its_operations_are_described() {
        let mut codec = Jute::default();
        let connect = frame(&[0, 0, 0, 2000, 0, 0], &[]);
        assert_eq!(codec.requests(&connect[..9]).unwrap().1, 0);
        assert_eq!(
            codec.requests(&connect).unwrap().0[0].text,
            "connect with a timeout of 2000 ms"
        );
        assert_eq!(codec.replies(&frame(&[0, 2000, 0, 77], &[])).text, "OK");
        assert_eq!(codec.sessions(), [77]);

        let name = format!("/job/{}_lock_0000000001", "a1".repeat(16));
        let read = frame(&[5, GET_DATA], &[sized(name.as_bytes()), vec![1]].concat());
        assert_eq!(
            codec.requests(&read).unwrap().0[0].text,
            "getData /job/…_lock_0000000001 (watch)"
        );
        assert_eq!(
            codec.replies(&frame(&[5, 0, 0, -101], &[])).text,
            "error NoNode"
        );
        assert!(codec.requests(b"*1\r\n$4\r\nPING\r\n").is_none());
    }

    #[test]
    fn shortened_nodes_stay_distinct() {
        let node = |id: &str, end| path(format!("lock-{}{end}", id.repeat(16)).as_bytes());
        assert_eq!(node("a1", "-0000000007"), "lock…0000000007");
        assert_ne!(node("a1", ""), node("b2", ""));
    }

    #[test]
    fn a_four_letter_command_opens_no_session() {
        let mut codec = Jute::default();
        assert_eq!(codec.requests(b"ru").unwrap().1, 0);
        let (messages, length) = codec.requests(b"ruok\n").unwrap();
        assert_eq!((&*messages[0].text, length), ("ruok", 5));
        assert_eq!(codec.replies(b"imok").text, "imok");
        assert!(codec.sessions().is_empty());
    }
}
