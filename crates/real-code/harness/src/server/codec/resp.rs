//! The codec for Redis's protocol, RESP 2 and 3. It splits requests, describes them and their replies, and sends the harness's own
//! requests.
//!
//! To inject an error, the test's proxy replaces a command with a name that Redis does not know (`reject`), and then replaces the server's
//! complaint with a realistic error (`translate`). A transient error becomes `LOADING`, and a permanent error becomes `NOPERM`.

use std::io::{Read, Write};
use std::net::TcpStream;

use redis_protocol::resp2::types::{OwnedFrame as Frame, Resp2Frame};
use redis_protocol::resp3::types::OwnedFrame as Frame3;
use redis_protocol::{resp2, resp3};

use super::DENIED_NAME;
use super::resp_keys::{keys, queues};
use super::resp_timeout::timeout;
use super::text::{key, list, word};
use super::{
    Codec, DATA_KEY, Delivery, Effect, Message, Reply, UNKNOWN_NAME, mentions_unknown_name,
};
use crate::error::{Error, Result};
use crate::fault_kind::Rejection;

/// Commands that only prepare a connection. They get no faults, since a fault there is much like a fault at the next request.
pub(in crate::server) const SETUP: [&str; 9] = [
    "AUTH", "CLIENT", "COMMAND", "HELLO", "INFO", "QUIT", "READONLY", "SCRIPT", "SELECT",
];

/// The subcommands of the `SETUP` commands that concern other clients.
const ABOUT_OTHERS: [&str; 6] = ["FLUSH", "KILL", "LIST", "PAUSE", "UNBLOCK", "UNPAUSE"];

/// The commands that never get an injected error, in addition to `SETUP` and subscriptions. Except for PING, a real Redis executes
/// them even while it loads its data.
pub(in crate::server) const NEVER_REJECTED: [&str; 23] = [
    "ACL",
    "CONFIG",
    "DEBUG",
    "DISCARD",
    "ECHO",
    "EXEC",
    "LASTSAVE",
    "LATENCY",
    "MONITOR",
    "MULTI",
    "PING",
    "PUBLISH",
    "PUBSUB",
    "READWRITE",
    "REPLCONF",
    "RESET",
    "ROLE",
    "SHUTDOWN",
    "SLOWLOG",
    "SPUBLISH",
    "TIME",
    "UNWATCH",
    "WATCH",
];
/// The commands whose reply the server chooses at random.
const RANDOM: [&str; 5] = [
    "HRANDFIELD",
    "RANDOMKEY",
    "SPOP",
    "SRANDMEMBER",
    "ZRANDMEMBER",
];
const NO_PERMISSION: &[u8] = b"-NOPERM No permissions to access a key\r\n";
const LOADING: &[u8] = b"-LOADING Redis is loading the dataset in memory\r\n";

pub(crate) struct Resp;

impl Codec for Resp {
    fn requests(&mut self, bytes: &[u8]) -> Option<(Vec<Message>, usize)> {
        let (messages, parts): (_, Vec<_>) = commands(bytes)?.into_iter().unzip();
        Some((messages, parts.iter().map(|it| it.len()).sum()))
    }

    fn reject(&self, request: &[u8], rejection: Rejection) -> Delivery {
        let unknown = match rejection {
            Rejection::Transient => format!("{UNKNOWN_NAME}\r\n"),
            Rejection::Permanent => format!("{DENIED_NAME}\r\n"),
        };
        let commands = commands(request).into_iter().flatten();
        let parts = commands.flat_map(|(it, bytes)| {
            if it.can_be_rejected {
                unknown.as_bytes()
            } else {
                bytes
            }
        });
        Delivery::of_request(parts.copied().collect())
    }

    fn translate(&self, reply: Vec<u8>) -> Vec<u8> {
        let lines = reply.split_inclusive(|it| *it == b'\n');
        let is_rejection = |line: &[u8]| line.starts_with(b"-ERR") && mentions_unknown_name(line);
        let error = |line: &[u8]| {
            if String::from_utf8_lossy(line).contains(DENIED_NAME) {
                NO_PERMISSION
            } else {
                LOADING
            }
        };
        lines
            .map(|line| {
                if is_rejection(line) {
                    error(line)
                } else {
                    line
                }
            })
            .collect::<Vec<_>>()
            .concat()
    }

    fn replies(&mut self, bytes: &[u8]) -> Reply {
        let (text, answers) = replies_text(bytes);
        Reply {
            text,
            answers,
            is_error: matches!(bytes.first(), Some(b'-' | b'!')),
            first_error: first_error(bytes),
            asks_to_resend: bytes.starts_with(b"-NOSCRIPT"),
            ..Reply::default()
        }
    }
}

fn message(words: &[Vec<u8>]) -> Message {
    let text = |index: usize| String::from_utf8_lossy(words.get(index).map_or(&[], |it| it));
    let name = text(0).to_uppercase();
    let rest = words.get(1..).unwrap_or_default();
    let targets = keys(&name, rest);
    let arguments = rest.iter().map(|argument| {
        if targets.iter().any(|target| target.as_bytes() == argument) {
            key(argument)
        } else {
            word(argument)
        }
    });
    let is_setup = SETUP.contains(&name.as_str());
    Message {
        // The first argument is usually a key or a script.
        pattern: format!("{name} {}", text(1)),
        text: list(std::iter::once(word(name.as_bytes())).chain(arguments), " "),
        whole_text: None,
        timeout: timeout(&name, rest),
        // Every command counts as a possible write here. The server's count of changes later distinguishes reads from writes.
        effect: if name.ends_with("PUBLISH") {
            Effect::UncountedWrite
        } else {
            Effect::Write
        },
        targets,
        queues: queues(&name, rest),
        is_setup,
        concerns_others: is_setup && ABOUT_OTHERS.contains(&text(1).to_uppercase().as_str()),
        can_be_rejected: !is_setup
            && !NEVER_REJECTED.contains(&name.as_str())
            && !name.ends_with("SUBSCRIBE"),
        can_only_time_out: false,
        channels: match name.as_str() {
            "SUBSCRIBE" | "PSUBSCRIBE" | "SSUBSCRIBE" => {
                (1..words.len()).map(|it| text(it).into()).collect()
            }
            _ => Vec::new(),
        },
        has_random_reply: RANDOM.contains(&name.as_str()),
        reads_data: name != "WATCH" && words.iter().any(|it| it == DATA_KEY),
        name,
    }
}

/// The complete commands at the start of `bytes`, each with its own bytes. `None` if the bytes are not RESP.
fn commands(bytes: &[u8]) -> Option<Vec<(Message, &[u8])>> {
    let (mut commands, mut length) = (Vec::new(), 0);
    while let Some((words, size)) = next_command(&bytes[length..]).ok()? {
        commands.push((message(&words), &bytes[length..length + size]));
        length += size;
    }
    Some(commands)
}

/// The bytes of a request do not follow the protocol.
struct NotResp;

/// The words of a command, and its length in bytes.
type RawCommand = (Vec<Vec<u8>>, usize);

/// The first command, unless it is incomplete.
fn next_command(bytes: &[u8]) -> Result<Option<RawCommand>, NotResp> {
    match bytes.first() {
        None => Ok(None),
        Some(b'*') => match resp2::decode::decode(bytes) {
            Ok(command) => Ok(command.map(|(frame, size)| (strings(frame), size))),
            Err(_) => Err(NotResp),
        },
        Some(first) if first.is_ascii_alphabetic() => Ok(inline_command(bytes)),
        Some(_) => Err(NotResp),
    }
}

/// The texts of the Lua scripts that a request adds to the server's cache.
pub(crate) fn loaded_scripts(mut request: &[u8]) -> Vec<Vec<u8>> {
    let mut scripts = Vec::new();
    while let Ok(Some((words, size))) = next_command(request) {
        let name = words.first().map(|it| it.to_ascii_uppercase());
        scripts.extend(match name.as_deref() {
            Some(b"EVAL" | b"EVAL_RO") => words.into_iter().nth(1),
            Some(b"SCRIPT") => words.into_iter().nth(2),
            _ => None,
        });
        request = &request[size..];
    }
    scripts
}

fn inline_command(bytes: &[u8]) -> Option<RawCommand> {
    let end = bytes.iter().position(|byte| *byte == b'\n')?;
    let words = bytes[..end].split(u8::is_ascii_whitespace);
    Some((
        words.filter(|it| !it.is_empty()).map(Vec::from).collect(),
        end + 1,
    ))
}

fn strings(frame: Frame) -> Vec<Vec<u8>> {
    match frame {
        Frame::Array(items) => items.into_iter().flat_map(strings).collect(),
        Frame::BulkString(bytes) | Frame::SimpleString(bytes) => vec![bytes],
        Frame::Integer(number) => vec![number.to_string().into_bytes()],
        Frame::Null | Frame::Error(_) => vec![Vec::new()],
    }
}

/// The text of the replies in `bytes`, for a timeline, and the number of replies that are not pushed messages (which start with `>`).
fn replies_text(mut bytes: &[u8]) -> (String, usize) {
    let (mut replies, mut answers) = (Vec::new(), 0);
    while let Some(first) = bytes.first() {
        answers += usize::from(*first != b'>');
        let (text, size) = if let Ok(Some((frame, size))) = resp2::decode::decode(bytes) {
            (text(&frame), size)
        } else if let Ok(Some((frame, size))) = resp3::decode::complete::decode(bytes) {
            (text3(&frame), size)
        } else {
            (format!("{} bytes", bytes.len()), bytes.len())
        };
        replies.push(text);
        bytes = &bytes[size..];
    }
    (list(replies.into_iter(), "; "), answers)
}

/// The first error in `bytes`, which may be among the replies to a pipeline or a transaction.
fn first_error(mut bytes: &[u8]) -> Option<String> {
    loop {
        let end = bytes.iter().position(|it| *it == b'\r')?;
        let (kind, line) = bytes[..end].split_first()?;
        let line = String::from_utf8_lossy(line);
        // The body of a string with a length is skipped, with its line break, so that a value is never mistaken for an error.
        let body = match kind {
            b'-' => return Some(error_text(&line)),
            b'$' | b'=' | b'!' => line.parse().map_or(0, |it: usize| it.saturating_add(2)),
            _ => 0,
        };
        bytes = bytes.get(end + 2..)?.get(body..)?;
    }
}

fn text(frame: &Frame) -> String {
    match frame {
        Frame::SimpleString(bytes) | Frame::BulkString(bytes) => word(bytes),
        Frame::Error(message) => error_text(message),
        Frame::Integer(number) => number.to_string(),
        Frame::Array(items) => format!("[{}]", list(items.iter().map(text), ", ")),
        Frame::Null => "nil".to_owned(),
    }
}

fn text3(frame: &Frame3) -> String {
    let sorted = |mut items: Vec<String>| {
        items.sort();
        format!("{{{}}}", list(items.into_iter(), ", "))
    };
    match frame {
        Frame3::BlobString { data, .. }
        | Frame3::SimpleString { data, .. }
        | Frame3::BigNumber { data, .. }
        | Frame3::ChunkedString(data)
        | Frame3::VerbatimString { data, .. } => word(data),
        Frame3::BlobError { data, .. } => error_text(&String::from_utf8_lossy(data)),
        Frame3::SimpleError { data, .. } => error_text(data),
        Frame3::Boolean { data, .. } => data.to_string(),
        Frame3::Number { data, .. } => data.to_string(),
        Frame3::Double { data, .. } => data.to_string(),
        Frame3::Array { data, .. } | Frame3::Push { data, .. } => {
            format!("[{}]", list(data.iter().map(text3), ", "))
        }
        Frame3::Map { data, .. } => sorted(
            data.iter()
                .map(|(key, value)| format!("{}: {}", text3(key), text3(value)))
                .collect(),
        ),
        Frame3::Set { data, .. } => sorted(data.iter().map(text3).collect()),
        Frame3::Null | Frame3::Hello { .. } => "nil".to_owned(),
    }
}

fn error_text(message: &str) -> String {
    let sentence = message.split(". ").next().unwrap_or_default();
    format!("error {}", sentence.as_bytes().escape_ascii())
}

fn no_answer(command: &str, cause: &dyn std::fmt::Display) -> Error {
    Error::new(format!("Redis did not answer `{command}`: {cause}"))
}

/// The harness's own connection to a server.
pub(crate) struct Client(TcpStream);

impl Client {
    pub(crate) fn connect(port: u16) -> Result<Client> {
        crate::server::connect(port).map(Client)
    }

    /// Returns the strings and numbers of the reply, in order.
    pub(crate) fn call(&mut self, words: &[&str]) -> Result<Vec<Vec<u8>>> {
        self.try_call(words)?.map_err(|it| no_answer(words[0], &it))
    }

    /// Works like `call`, but returns the message of an error reply as the inner error.
    pub(crate) fn try_call(&mut self, words: &[&str]) -> Result<Result<Vec<Vec<u8>>, String>> {
        let failure = |cause: &dyn std::fmt::Display| no_answer(words[0], cause);
        let frame = Frame::Array(
            words
                .iter()
                .map(|it| Frame::BulkString(it.as_bytes().into()))
                .collect(),
        );
        let mut bytes = vec![0; frame.encode_len(false)];
        resp2::encode::encode(&mut bytes, &frame, false).map_err(|it| failure(&it))?;
        self.0.write_all(&bytes).map_err(|it| failure(&it))?;
        let (mut reply, mut chunk) = (Vec::new(), [0; 4096]);
        loop {
            match self.0.read(&mut chunk).map_err(|it| failure(&it))? {
                0 => return Err(failure(&"it closed the connection")),
                length => reply.extend_from_slice(&chunk[..length]),
            }
            match resp2::decode::decode(&reply).map_err(|it| failure(&it))? {
                Some((Frame::Error(message), _)) => return Ok(Err(message)),
                Some((frame, _)) => return Ok(Ok(strings(frame))),
                None => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_is_found_in_a_transaction_but_not_in_a_value() {
        let error = |bytes| Resp.replies(bytes).error().map(String::from);
        assert_eq!(error(b"+OK\r\n*2\r\n$-1\r\n-ERR no\r\n").unwrap(), "ERR no");
        assert_eq!(error(b"$7\r\n-ERR no\r\n"), None);
        assert_eq!(error(b"-NOSCRIPT\r\n"), None);
    }

    #[test]
    fn long_keys_stay_distinct() {
        let text = |job: &str| {
            let name = "tenant:".repeat(12) + job + ":lock";
            message(&["DEL".into(), name.into()]).text
        };
        assert_ne!(text("billing"), text("mailing"));
        assert!(text("billing").len() < 80);
    }

    #[test]
    fn a_rejected_transaction_keeps_its_frame() {
        let delivery = Resp.reject(b"MULTI\r\nDEL job\r\nEXEC\r\n", Rejection::Transient);
        assert_eq!(delivery.request, b"MULTI\r\nfencepost_rejected\r\nEXEC\r\n");
        let reply = Resp
            .translate("+OK\r\n-ERR unknown command 'fencepost_rejected'\r\n-EXECABORT\r\n".into());
        assert_eq!(reply, [b"+OK\r\n", LOADING, b"-EXECABORT\r\n"].concat());
    }

    #[test]
    fn an_incomplete_command_stays_in_the_buffer() {
        let (commands, length) = Resp
            .requests(b"*2\r\n$3\r\nget\r\n$1\r\nk\r\nPING\r\n*1\r\n$4\r\nEX")
            .unwrap();
        let texts: Vec<_> = commands.into_iter().map(|it| it.text).collect();
        assert_eq!(
            (texts, length),
            (vec!["GET k".to_owned(), "PING".to_owned()], 26)
        );
    }

    #[test]
    fn scripts_that_begin_alike_are_different_polls() {
        let pattern = |end: &str| message(&["EVAL".into(), ("x".repeat(99) + end).into()]).pattern;
        assert_ne!(pattern("set"), pattern("pexpire"));
    }

    #[test]
    fn a_tls_handshake_is_not_a_command() {
        assert!(commands(b"\x16\x03\x01").is_none());
    }

    #[test]
    fn replies_of_both_versions_are_worded() {
        assert_eq!(
            replies_text(b"+OK\r\n$-1\r\n*2\r\n:1\r\n$0\r\n\r\n"),
            ("OK; nil; [1, \"\"]".to_owned(), 3)
        );
        assert_eq!(
            replies_text(b"_\r\n#t\r\n%1\r\n+a\r\n,1.5\r\n>2\r\n+message\r\n_\r\n"),
            ("nil; true; {a: 1.5}; [message, nil]".to_owned(), 3)
        );
    }

    #[test]
    fn a_word_has_no_control_characters() {
        assert_eq!(word(b"\x1b[2J"), "\\x1b[2J");
        assert_eq!(word(b"return\n  1"), "\"return 1\"");
    }
}
