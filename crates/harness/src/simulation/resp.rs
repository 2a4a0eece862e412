//! Redis's protocol, RESP 2 and 3: splits requests, words them and their replies, and sends the harness's own.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::time::Duration;

use redis_protocol::resp2::types::{OwnedFrame as Frame, Resp2Frame};
use redis_protocol::resp3::types::OwnedFrame as Frame3;
use redis_protocol::{resp2, resp3};

use crate::error::{Error, Result};

const REPLY_TIMEOUT: Duration = Duration::from_secs(60);
/// Commands that only prepare a connection. A fault at one is much like a fault at the next request.
const SETUP: [&str; 9] = [
    "AUTH", "CLIENT", "COMMAND", "HELLO", "INFO", "QUIT", "READONLY", "SCRIPT", "SELECT",
];
const DATABASES: u8 = 16;
const LONGEST_WORD: usize = 36;
const MOST_WORDS: usize = 10;

/// A command's name and arguments.
#[derive(Debug)]
pub(super) struct Command(Vec<Vec<u8>>);

impl Command {
    pub(super) fn name(&self) -> String {
        let name = self.0.first().map(|it| String::from_utf8_lossy(it));
        name.unwrap_or_default().to_uppercase()
    }

    /// The name and the first argument, which is usually a key or a script.
    pub(super) fn subject(&self) -> String {
        self.name() + &self.0.get(1).map(|it| word(it)).unwrap_or_default()
    }

    pub(super) fn is_setup(&self) -> bool {
        SETUP.contains(&self.name().as_str())
    }

    pub(super) fn selected_database(&self) -> Option<u8> {
        let number = self.0.get(1).filter(|_| self.name() == "SELECT")?;
        String::from_utf8_lossy(number)
            .parse()
            .ok()
            .filter(|it| *it < DATABASES)
    }

    pub(super) fn reads(&self, key: &[u8]) -> bool {
        self.name() != "WATCH" && self.0.iter().any(|it| it == key)
    }

    pub(super) fn text(&self) -> String {
        let arguments = self.0.iter().skip(1).map(|it| word(it));
        list(
            std::iter::once(word(self.name().as_bytes())).chain(arguments),
            " ",
        )
    }
}

/// The complete commands at the start of `bytes`, and their length. `None` if the bytes are not RESP.
pub(super) fn commands(bytes: &[u8]) -> Option<(Vec<Command>, usize)> {
    let (mut commands, mut length) = (Vec::new(), 0);
    while let Some(first) = bytes.get(length) {
        let rest = &bytes[length..];
        let command = match first {
            b'*' => resp2::decode::decode(rest)
                .ok()?
                .map(|(frame, size)| (strings(frame), size)),
            _ if first.is_ascii_alphabetic() => inline_command(rest),
            _ => return None,
        };
        let Some((words, size)) = command else { break };
        commands.push(Command(words));
        length += size;
    }
    Some((commands, length))
}

fn inline_command(bytes: &[u8]) -> Option<(Vec<Vec<u8>>, usize)> {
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

/// The replies in `bytes`, for a timeline.
pub(super) fn replies_text(mut bytes: &[u8]) -> String {
    let mut replies = Vec::new();
    while !bytes.is_empty() {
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
    list(replies.into_iter(), "; ")
}

pub(super) fn is_error(reply: &[u8]) -> bool {
    matches!(reply.first(), Some(b'-' | b'!'))
}

pub(super) fn is_unknown_script(reply: &[u8]) -> bool {
    reply.starts_with(b"-NOSCRIPT")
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

/// Printable ASCII on one line. A long word is cut, and ends with an ellipsis.
pub(super) fn word(bytes: &[u8]) -> String {
    let parts: Vec<_> = bytes
        .split(u8::is_ascii_whitespace)
        .filter(|it| !it.is_empty())
        .collect();
    let mut text = parts
        .join(&b' ')
        .escape_ascii()
        .to_string()
        .replace("\\'", "'");
    if text.len() > LONGEST_WORD {
        let is_hash = bytes.iter().all(u8::is_ascii_hexdigit);
        text.truncate(if is_hash { 8 } else { LONGEST_WORD });
        text.push('…');
    }
    if parts.len() == 1 {
        text
    } else {
        format!("\"{text}\"")
    }
}

pub(super) fn list(mut items: impl Iterator<Item = String>, separator: &str) -> String {
    let mut shown: Vec<_> = items.by_ref().take(MOST_WORDS).collect();
    shown.extend(items.next().map(|_| "…".to_owned()));
    shown.join(separator)
}

/// The harness's own connection to a server.
pub(super) struct Client(TcpStream);

impl Client {
    pub(super) fn connect(port: u16) -> Result<Client> {
        let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(REPLY_TIMEOUT))?;
        Ok(Client(stream))
    }

    /// Returns the strings and numbers of the reply, in order.
    pub(super) fn call(&mut self, words: &[&str]) -> Result<Vec<Vec<u8>>> {
        let failure = |cause: &dyn std::fmt::Display| {
            Error::new(format!("Redis did not answer `{}`: {cause}", words[0]))
        };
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
                Some((Frame::Error(message), _)) => return Err(failure(&message)),
                Some((frame, _)) => return Ok(strings(frame)),
                None => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_incomplete_command_stays_in_the_buffer() {
        let (commands, length) =
            commands(b"*2\r\n$3\r\nget\r\n$1\r\nk\r\nPING\r\n*1\r\n$4\r\nEX").unwrap();
        let texts: Vec<_> = commands.iter().map(Command::text).collect();
        assert_eq!(
            (texts, length),
            (vec!["GET k".to_owned(), "PING".to_owned()], 26)
        );
    }

    #[test]
    fn a_tls_handshake_is_not_a_command() {
        assert!(commands(b"\x16\x03\x01").is_none());
    }

    #[test]
    fn replies_of_both_versions_are_worded() {
        assert_eq!(
            replies_text(b"+OK\r\n$-1\r\n*2\r\n:1\r\n$0\r\n\r\n"),
            "OK; nil; [1, \"\"]"
        );
        assert_eq!(
            replies_text(b"_\r\n#t\r\n%1\r\n+a\r\n,1.5\r\n>2\r\n+message\r\n_\r\n"),
            "nil; true; {a: 1.5}; [message, nil]"
        );
    }

    #[test]
    fn a_word_has_no_control_characters() {
        assert_eq!(word(b"\x1b[2J"), "\\x1b[2J");
        assert_eq!(word(b"return\n  1"), "\"return 1\"");
    }
}
