//! Decodes PostgreSQL's protocol for the test's proxy: splits requests, describes them and their replies, and makes statements fail.
//! `postgres-protocol` parses what the server sends, but it has no parser for the other direction.
//!
//! After the start-up message, each message has a one-letter *tag*, a length and a body. These tags occur here:
//!
//! - From the client: `Q` simple query, `P` parse, `B` bind, `E` execute, `C` close, `S` sync, and `X` terminate.
//! - From the server: `Z` ready for a query, `K` the backend's key, `T` the description of rows, `E` error, `N` notice, and `v` the offer
//!   of an older protocol version.
//!
//! To inject an error, `reject` replaces a statement with the execution of a name that does not exist, so that the server really aborts
//! the transaction. `translate` then replaces the server's complaint with a realistic error.

use std::collections::HashMap;
use std::io;

use bytes::BytesMut;
use fallible_iterator::FallibleIterator;
use postgres_protocol::message::backend::{DataRowBody, ErrorResponseBody, Message as Backend};

use super::sql::{Risk, Sql, names_snapshot_isolation};
use super::text::{LONGEST_SQL, excerpt, list, without_identifiers, word};
use super::{
    Codec, DATA_KEY, DENIED_NAME, Delivery, Effect, Fields, Message, Reply, Session, UNKNOWN_NAME,
    mentions_unknown_name, opaque,
};
use crate::fault_kind::Rejection;

const LONGEST_STATEMENT: usize = 120;
/// The code that a request to cancel a query has in place of the protocol version.
const CANCEL_REQUEST: i32 = 80_877_102;
/// The codes of the requests for TLS and for GSSAPI encryption.
const ENCRYPTION_REQUESTS: [i32; 2] = [80_877_103, 80_877_104];
/// Follows [`UNKNOWN_NAME`] if the error is to be a serialization failure.
const CONFLICT: &str = "_conflict";
// The bodies of error messages. Each field starts with a letter: `S` and `V` for the severity, `C` the SQLSTATE, and `M` the text.
const SERIALIZATION_FAILURE: &str =
    "SERROR\0VERROR\0C40001\0Mcould not serialize access due to concurrent update\0\0";
const NO_PRIVILEGE: &str = "SERROR\0VERROR\0C42501\0Mpermission denied\0\0";
const QUERY_CANCELED: &str =
    "SERROR\0VERROR\0C57014\0Mcanceling statement due to statement timeout\0\0";
/// The field that names the source of the warning which a commit gets when the test ends its wait for a standby.
const STANDBY_WAIT: &str = "\0RSyncRepWaitForLSN\0";

#[derive(Default)]
pub(crate) struct Postgres {
    has_started: bool,
    /// Whether the client has named an isolation level at which a write can fail to serialize.
    uses_snapshots: bool,
    /// The process id of the backend.
    session: Option<Session>,
    /// Prepared statements, by name.
    statements: HashMap<Vec<u8>, Vec<u8>>,
    /// Whether the server has begun to execute something since it was last ready for a query.
    is_executing: bool,
    incomplete: BytesMut,
    has_skipped: bool,
}

/// Builds a message. Its 32-bit length includes the four bytes of the length itself.
fn encode(tag: u8, body: &(impl AsRef<[u8]> + ?Sized)) -> Vec<u8> {
    let body = body.as_ref();
    [&[tag], &(body.len() + 4).to_be_bytes()[4..], body].concat()
}

/// Describes a parameter. No text starts with a zero byte, but a small integer in the binary format does.
fn value(bytes: &[u8]) -> String {
    match bytes {
        [0, _] | [0, _, _, _] | [0, 0, 0, _, _, _, _, _] => bytes
            .iter()
            .fold(0, |sum: u64, it| sum << 8 | u64::from(*it))
            .to_string(),
        _ => word(bytes),
    }
}

/// Describes a statement. `verb` is empty if the statement is executed, and `prepare` with a space if it is only prepared.
fn statement(verb: &str, sql: &Sql<'_>, parameters: &[&[u8]]) -> Message {
    let pattern = format!("{verb}{}", without_identifiers(&sql.code()));
    // On one line, a comment would swallow the statement.
    let source = sql.without_comments();
    let values = match parameters {
        [] => String::new(),
        _ => format!(
            " with {}",
            list(parameters.iter().map(|it| value(it)), ", ")
        ),
    };
    let text = |longest| {
        format!(
            "{verb}{}{values}",
            excerpt(&source, longest).replace("\\\"", "\"")
        )
    };
    let (effect, risk) = match verb {
        "" => (sql.effect(), sql.risk()),
        _ => (Effect::Preparation, Risk::None),
    };
    Message {
        text: text(LONGEST_STATEMENT),
        whole_text: Some(text(LONGEST_SQL)),
        effect,
        targets: sql.tables(),
        can_be_rejected: risk != Risk::None,
        can_only_time_out: risk == Risk::Timeout,
        channels: sql.channels().filter(|_| verb.is_empty()).collect(),
        reads_data: verb.is_empty()
            && pattern
                .split(' ')
                .any(|it| it.as_bytes().eq_ignore_ascii_case(DATA_KEY)),
        ..Message::named(&pattern)
    }
}

impl Postgres {
    /// The next complete message, with its tag. The messages before the start of the session have no tag.
    fn frame<'a>(&self, rest: &mut Fields<'a>) -> Option<(Option<u8>, Fields<'a>)> {
        let tag = rest.take(self.has_started.into())?.first().copied();
        let length = usize::try_from(rest.i32()?).ok()?.checked_sub(4)?;
        Some((tag, Fields(rest.take(length)?)))
    }

    /// A copy of `bytes` in which `replacement` has replaced some messages.
    fn replace(
        &self,
        mut bytes: &[u8],
        mut replacement: impl FnMut(Option<u8>, Fields<'_>) -> Option<Vec<u8>>,
    ) -> Vec<u8> {
        let (mut rest, mut copy) = (Fields(bytes), Vec::new());
        while let Some((tag, fields)) = self.frame(&mut rest) {
            copy.extend(
                replacement(tag, fields)
                    .unwrap_or_else(|| bytes[..bytes.len() - rest.0.len()].into()),
            );
            bytes = rest.0;
        }
        copy.extend(bytes);
        copy
    }

    fn execution(&mut self, source: &[u8], parameters: &[&[u8]]) -> Message {
        let sql = Sql::new(source);
        self.uses_snapshots |= sql.sets_snapshot_isolation();
        statement("", &sql, parameters)
    }

    /// Describes a message of the client. Returns `None` for the messages that only accompany a statement.
    fn request(&mut self, tag: Option<u8>, mut fields: Fields<'_>) -> Option<Message> {
        let named = |name, effect| Message {
            effect,
            ..Message::named(name)
        };
        Some(match tag {
            None => match fields.i32()? {
                CANCEL_REQUEST => Message::named("cancel"),
                code if ENCRYPTION_REQUESTS.contains(&code) => {
                    named("ask for encryption", Effect::Preparation)
                }
                _ => {
                    self.has_started = true;
                    self.uses_snapshots =
                        names_snapshot_isolation(&String::from_utf8_lossy(fields.0));
                    named("connect", Effect::Read)
                }
            },
            Some(b'Q') => self.execution(fields.terminated()?, &[]),
            Some(b'P') => {
                let (name, sql) = (fields.terminated()?, fields.terminated()?);
                self.statements.insert(name.into(), sql.into());
                statement("prepare ", &Sql::new(sql), &[])
            }
            Some(b'B') => {
                let (_portal, name, formats) =
                    (fields.terminated()?, fields.terminated()?, fields.u16()?);
                fields.take(usize::from(formats) * 2)?;
                let parameters: Option<Vec<_>> =
                    (0..fields.u16()?).map(|_| fields.sized()).collect();
                // An SQL statement can have prepared it too.
                let unknown = || [b"EXECUTE ", name].concat();
                let source = self.statements.get(name).cloned().unwrap_or_else(unknown);
                self.execution(&source, &parameters?)
            }
            Some(b'X') => named("disconnect", Effect::Preparation),
            Some(_) => return None,
        })
    }

    /// Removes the server's next complete message from the buffer.
    fn take_reply(&mut self) -> Option<BytesMut> {
        let mut rest = Fields(&self.incomplete);
        self.frame(&mut rest)?;
        let length = self.incomplete.len() - rest.0.len();
        Some(self.incomplete.split_to(length))
    }

    fn reply(&mut self, reply: &mut Reply) -> io::Result<Vec<String>> {
        let (mut texts, mut rows, mut has_rows) = (Vec::new(), Vec::new(), false);
        while let Some(mut frame) = self.take_reply() {
            match frame[0] {
                b'Z' => self.is_executing = false,
                // The completion of Bind, and the start of COPY.
                b'2' | b'G' | b'H' | b'W' => self.is_executing = true,
                _ => {}
            }
            // The parser knows only protocol 3.0, so it can read neither the longer key of 3.2 nor the offer of an older version.
            match &frame[..] {
                [b'K', _, _, _, _, body @ ..] => {
                    self.session = Fields(body).i32().map(Session::from);
                    continue;
                }
                [b'v', ..] => continue,
                _ => {}
            }
            let Ok(Some(message)) = Backend::parse(&mut frame) else {
                self.has_skipped = true;
                continue;
            };
            match message {
                Backend::DataRow(body) => {
                    has_rows = true;
                    let columns = columns(&body)?.into_iter();
                    rows.push(list(
                        columns.map(|it| it.map_or("NULL".to_owned(), word)),
                        " | ",
                    ));
                }
                Backend::CommandComplete(body) if rows.is_empty() => {
                    reply.rolls_back = body.tag()? == "ROLLBACK";
                    texts.push(body.tag()?.to_owned());
                }
                Backend::CommandComplete(_) | Backend::PortalSuspended => {
                    texts.push(list(rows.drain(..), ", "));
                }
                Backend::ReadyForQuery(body) => reply.is_in_transaction = body.status() != b'I',
                Backend::NotificationResponse(body) => {
                    texts.push(format!("NOTIFY {}", word(body.channel()?.as_bytes())));
                }
                Backend::ErrorResponse(body) => {
                    reply.is_error = true;
                    texts.push(format!("error {}", error_text(&body)?));
                }
                _ => {}
            }
        }
        let is_harmless = |it: &String| {
            ["BEGIN", "UPDATE 0", "DELETE 0", "INSERT 0 0"].contains(&it.as_str())
                || it.starts_with("error ")
        };
        // A write that waits for a lock has not answered yet.
        reply.changes_nothing = !has_rows
            && texts.iter().all(is_harmless)
            && texts.last().is_some_and(|it| it != "BEGIN");
        Ok(texts)
    }
}

pub(crate) fn columns(row: &DataRowBody) -> io::Result<Vec<Option<&[u8]>>> {
    row.ranges()
        .map(|range| Ok(range.map(|it| &row.buffer()[it])))
        .collect()
}

pub(crate) fn error_text(error: &ErrorResponseBody) -> io::Result<String> {
    let message = error.fields().find(|it| Ok(it.type_() == b'M'))?;
    Ok(message
        .map(|it| excerpt(it.value_bytes(), LONGEST_STATEMENT))
        .unwrap_or_default())
}

impl Codec for Postgres {
    fn requests(&mut self, bytes: &[u8]) -> Option<(Vec<Message>, usize)> {
        // The first message is short, so its length starts with a zero.
        if !self.has_started && bytes.first().is_some_and(|it| *it != 0) {
            return None;
        }
        let (mut rest, mut messages, mut length) = (Fields(bytes), Vec::new(), 0);
        while let Some((tag, fields)) = self.frame(&mut rest) {
            messages.extend(self.request(tag, fields));
            length = bytes.len() - rest.0.len();
        }
        if messages.is_empty() && length > 0 {
            messages.push(Message::named("continue"));
        }
        Some((messages, length))
    }

    fn replies(&mut self, bytes: &[u8]) -> Reply {
        let mut reply = Reply::default();
        if !self.has_started {
            // Before the session starts, the server only declines requests for encryption.
            reply.text = "no".to_owned();
            return reply;
        }
        self.incomplete.extend_from_slice(bytes);
        reply.text = match self.reply(&mut reply) {
            Ok(texts) if texts.is_empty() => "OK".to_owned(),
            Ok(texts) => list(texts.into_iter(), "; "),
            Err(_) => {
                self.has_skipped = true;
                opaque::describe(bytes)
            }
        };
        reply
    }

    /// Leaves out the backend's process id, and the descriptions of rows, which have the OIDs of their tables.
    fn stable_part(&self, reply: &[u8]) -> Vec<u8> {
        let started = Postgres {
            has_started: true,
            ..Postgres::default()
        };
        started.replace(reply, |tag, _| matches!(tag?, b'K' | b'T').then(Vec::new))
    }

    /// Makes the request fail. If the request has several statements and some of them can conflict, those statements fail.
    fn reject(&self, request: &[u8], rejection: Rejection) -> Delivery {
        let decoder = || Postgres {
            has_started: true,
            statements: self.statements.clone(),
            ..Postgres::default()
        };
        let messages = decoder().requests(request).unwrap_or_default().0;
        let can_conflict = messages
            .iter()
            .any(|it| it.can_be_rejected && !it.can_only_time_out);
        let name = match rejection {
            Rejection::Permanent => DENIED_NAME.to_owned(),
            Rejection::Transient if can_conflict && self.uses_snapshots => {
                format!("{UNKNOWN_NAME}{CONFLICT}")
            }
            Rejection::Transient => UNKNOWN_NAME.to_owned(),
        };
        let (mut decoder, mut is_rejected) = (decoder(), false);
        Delivery::of_request(self.replace(request, |tag, mut fields| {
            if let Some(message) = decoder.request(tag, fields) {
                // If any statement can conflict, only such statements fail. Otherwise the statements that can time out fail.
                is_rejected = message.can_be_rejected && message.can_only_time_out != can_conflict;
            }
            match tag.filter(|_| is_rejected)? {
                b'Q' => {
                    let before = Sql::new(fields.terminated()?).before_risk();
                    Some(encode(
                        b'Q',
                        &[before, b"EXECUTE ", name.as_bytes(), b"\0"].concat(),
                    ))
                }
                // The name of a portal, and no limit on its rows.
                b'E' => Some(encode(b'E', &format!("{name}\0\0\0\0\0"))),
                _ => None,
            }
        }))
    }

    fn translate(&self, reply: Vec<u8>) -> Vec<u8> {
        self.replace(&reply, |tag, fields| {
            if tag == Some(b'N') && String::from_utf8_lossy(fields.0).contains(STANDBY_WAIT) {
                return Some(Vec::new());
            }
            (tag == Some(b'E') && mentions_unknown_name(fields.0)).then(|| {
                let error = match String::from_utf8_lossy(fields.0) {
                    text if text.contains(DENIED_NAME) => NO_PRIVILEGE,
                    text if text.contains(CONFLICT) => SERIALIZATION_FAILURE,
                    _ => QUERY_CANCELED,
                };
                encode(b'E', error)
            })
        })
    }

    /// This uses a named statement, because a simple query would drop the client's unnamed statement. Nothing is sent during an
    /// execution, because the final Sync message would commit that execution.
    fn allow_commit_delay(&self) -> Option<Vec<u8>> {
        let messages = [
            (b'P', "fencepost_set\0SET synchronous_commit = on\0\0\0"),
            (b'B', "fencepost_set\0fencepost_set\0\0\0\0\0\0\0"),
            (b'E', "fencepost_set\0\0\0\0\0"),
            (b'C', "Pfencepost_set\0"),
            (b'C', "Sfencepost_set\0"),
            (b'S', ""),
        ];
        (!self.is_executing).then(|| messages.map(|(tag, body)| encode(tag, body)).concat())
    }

    fn has_skipped(&self) -> bool {
        self.has_skipped
    }

    fn sessions(&self) -> &[Session] {
        self.session.as_slice()
    }
}

#[cfg(test)]
mod tests {
    use postgres_protocol::message::frontend;

    use super::*;

    #[test]
    fn only_the_statement_that_changes_rows_is_rejected() {
        let execute = |sql: &str, portal: &str| {
            [
                encode(b'P', &format!("\0{sql}\0\0\0")),
                encode(b'B', "\0\0\0\0\0\0\0\0"),
                encode(b'E', &format!("{portal}\0\0\0\0\0")),
            ]
            .concat()
        };
        let request = |portal| [execute("BEGIN", ""), execute("DELETE FROM job", portal)].concat();
        let codec = Postgres {
            has_started: true,
            ..Postgres::default()
        };
        assert_eq!(
            codec.reject(&request(""), Rejection::Transient).request,
            request(UNKNOWN_NAME)
        );
        assert_eq!(
            codec
                .reject(
                    &encode(b'Q', "BEGIN; CALL debit(); COMMIT\0"),
                    Rejection::Transient
                )
                .request,
            encode(b'Q', &format!("BEGIN;EXECUTE {UNKNOWN_NAME}\0"))
        );
    }

    #[test]
    fn a_serialization_failure_needs_its_isolation_level() {
        let snapshot = "BEGIN ISOLATION LEVEL REPEATABLE READ\0";
        for (begin, statement, error) in [
            (
                "BEGIN -- isolation: not serializable\0",
                "DELETE FROM job\0",
                QUERY_CANCELED,
            ),
            (snapshot, "SELECT * FROM job\0", QUERY_CANCELED),
            (snapshot, "DELETE FROM job\0", SERIALIZATION_FAILURE),
        ] {
            let mut codec = Postgres {
                has_started: true,
                ..Postgres::default()
            };
            codec.requests(&encode(b'Q', begin));
            let sent = codec
                .reject(&encode(b'Q', statement), Rejection::Transient)
                .request;
            let complaint = encode(b'E', &sent[5..]);
            assert_eq!(codec.translate(complaint), encode(b'E', error));
        }
    }

    #[test]
    fn a_client_does_not_notice_how_commits_are_delayed() {
        let mut codec = Postgres {
            has_started: true,
            ..Postgres::default()
        };
        for (tag, body, can_set) in [(b'1', "", true), (b'2', "", false), (b'Z', "I", true)] {
            codec.replies(&encode(tag, body));
            assert_eq!(codec.allow_commit_delay().is_some(), can_set);
        }
        let [ours, theirs] = ["SyncRepWaitForLSN", "exec_stmt_raise"]
            .map(|it| encode(b'N', &format!("SWARNING\0R{it}\0\0")));
        assert_eq!(codec.translate([ours, theirs.clone()].concat()), theirs);
    }

    #[test]
    fn statements_and_rows_are_described() {
        let (mut codec, mut bytes) = (Postgres::default(), BytesMut::new());
        frontend::startup_message([("user", "postgres")], &mut bytes).unwrap();
        frontend::query("select take('x', 1)", &mut bytes).unwrap();
        frontend::query("select take('y', 2)", &mut bytes).unwrap();
        frontend::parse("s", "select free($1)", [], &mut bytes).unwrap();
        bytes.extend_from_slice(b"B\0\0\0\x12\0s\0\0\0\0\x01\0\0\0\x017\0\0Q\0");
        let (messages, length) = codec.requests(&bytes).unwrap();
        assert_eq!(length, bytes.len() - 2);
        assert_eq!(messages[1].pattern, messages[2].pattern);
        assert_eq!(messages[4].text, "\"select free($1)\" with 7");

        codec.replies(b"K\0\0\0\x0c\0\0\0\x2a\0\0\0\0");
        assert_eq!(codec.sessions(), [42]);
        let reply =
            codec.replies(b"D\0\0\0\x0b\0\x01\0\0\0\x01tC\0\0\0\x0dSELECT 1\0C\0\0\0\x0bCOMMIT\0");
        assert_eq!(reply.text, "t; COMMIT");
    }

    #[test]
    fn the_session_is_seen_in_newer_protocols() {
        let key = [&b"K\0\0\0\x28\0\0\0\x2a"[..], &[7; 32]].concat();
        let (negotiation, unknown) = (b"v\0\0\0\x0c\0\x03\0\x02\0\0\0\0", b"?\0\0\0\x04");
        for (first, has_skipped) in [(&negotiation[..], false), (unknown, true)] {
            let mut codec = Postgres::default();
            codec.requests(b"\0\0\0\x09\0\x03\0\x02\0").unwrap();
            assert_eq!(codec.replies(&[first, &key].concat()).text, "OK");
            assert_eq!(codec.sessions(), [42]);
            assert_eq!(codec.has_skipped(), has_skipped);
        }
    }
}
