//! The codecs for a server that a server file describes, and whose API the harness does not know. One codec accepts any bytes, and the
//! other accepts any HTTP requests. A *codec* splits traffic into requests and describes them for timelines.

use fencepost_document::wording::truncated;

use super::http::{Api, Request};
use super::text::{LONGEST_SQL, without_identifiers};
use super::{Codec, Message, Reply};

const LONGEST_TEXT: usize = 100;
/// How many bytes at the start of a large message are searched for printable text.
const SEARCHED_BYTES: usize = 64 << 10;
/// Shorter runs of printable bytes are mostly parts of binary numbers.
const SHORTEST_RUN: usize = 3;
/// The length from which a run of printable bytes counts as text. Times and checksums hardly ever have so many in a row.
const LONG_RUN: usize = 8;

const SQL_VERBS: [&str; 7] = [
    "select", "insert", "update", "delete", "replace", "with", "create",
];

/// Extracts the runs of printable bytes that are too long to be there by chance.
pub(crate) fn long_runs(bytes: &[u8]) -> String {
    let runs = bytes.split(|it| !it.is_ascii_graphic() && *it != b' ');
    let runs = runs
        .map(<[u8]>::trim_ascii)
        .filter(|it| it.len() >= LONG_RUN);
    Vec::from_iter(runs.map(String::from_utf8_lossy)).join(" ")
}

/// The text within the bytes, as `strings` finds it in UTF-8.
fn printable(bytes: &[u8]) -> String {
    printable_within(bytes, LONGEST_TEXT)
}

fn printable_within(bytes: &[u8], longest: usize) -> String {
    let is_number = |run: &str| !run.is_empty() && run.bytes().all(|it| it.is_ascii_digit());
    let chunks = bytes[..bytes.len().min(SEARCHED_BYTES)].utf8_chunks();
    let runs = chunks.flat_map(|it| it.valid().split(char::is_control));
    let runs = runs.map(str::trim_ascii).filter(|it| {
        it.chars().count() >= SHORTEST_RUN || it.len() == bytes.trim_ascii().len() || is_number(it)
    });
    // Invisible characters, and those that reorder a line, are escaped.
    let shown = |it: char| {
        if it.is_ascii() {
            it.to_string()
        } else {
            it.escape_debug().to_string()
        }
    };
    let text = Vec::from_iter(runs).join(" ");
    let text: String = text.chars().take(longest + 1).map(shown).collect();
    if text.is_empty() && !bytes.is_empty() {
        format!("{} bytes", bytes.len())
    } else {
        truncated(&text, longest)
    }
}

/// The codec for an unknown binary protocol. Ids and times make the bytes of each poll differ, so repetitions are recognised by their
/// length.
pub(crate) struct Bytes;

impl Codec for Bytes {
    fn requests(&mut self, bytes: &[u8]) -> Option<(Vec<Message>, usize)> {
        let text = printable(bytes);
        let is_sql = SQL_VERBS.iter().any(|verb| {
            text.split_whitespace()
                .next()
                .is_some_and(|word| word.eq_ignore_ascii_case(verb))
        });
        let message = Message {
            pattern: bytes.len().to_string(),
            whole_text: is_sql.then(|| printable_within(bytes, LONGEST_SQL)),
            text,
            ..Message::default()
        };
        Some((vec![message], bytes.len()))
    }

    fn replies(&mut self, bytes: &[u8]) -> Reply {
        Reply {
            text: printable(bytes),
            pattern: Some(bytes.len().to_string()),
            ..Reply::default()
        }
    }
}

pub(crate) const HTTP: Api = Api {
    request,
    body: printable,
    error: "503 Service Unavailable\nRetry-After: 1\nContent-Type: application/json\n\n{}",
};

/// An API can name its operation in the path, the query, the body, or the header of AWS's JSON protocol.
fn request(request: &Request<'_>) -> Message {
    let target = request
        .header("x-amz-target")
        .and_then(|it| it.rsplit(|it| *it == b'.').next());
    let parts = [
        target.unwrap_or_default(),
        request.query.as_bytes(),
        &request.body,
    ];
    let parts = parts.into_iter().filter(|it| !it.is_empty());
    let content = parts.map(printable).collect::<Vec<_>>().join(" ");
    let mut message = request.message(&content);
    message.pattern += &without_identifiers(&content);
    message
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::codec::http::Http;

    #[test]
    fn a_timeline_shows_the_text_within_binary_messages() {
        assert_eq!(printable(b"!\0\0\x03SELECT 1\xfe\x1b\x010"), "SELECT 1 0");
        assert_eq!(printable(b"\x01\0"), "2 bytes");
        assert_eq!(printable(b"OK\r\n"), "OK");
        assert_eq!(long_runs(b"\x01k7$\0SELECT 1\xfe5"), "SELECT 1");
    }

    #[test]
    fn a_timeline_shows_text_in_any_script() {
        assert_eq!(
            printable("{\"name\": \"Zoë 李\"}".as_bytes()),
            "{\"name\": \"Zoë 李\"}"
        );
        assert_eq!(printable(b"\xff\x04Zo\xc3\xab\0"), "Zoë");
        assert_eq!(printable("a\u{202e}b".as_bytes()), r"a\u{202e}b");
    }

    #[test]
    fn http_requests_differ_by_their_query_but_not_by_their_ids() {
        let pattern = |query: &str| {
            let request = format!("PUT /job?{query} HTTP/1.1\r\n\r\n");
            Http::new(HTTP)
                .requests(request.as_bytes())
                .unwrap()
                .0
                .remove(0)
                .pattern
        };
        assert_eq!(pattern("acquire=1f"), pattern("acquire=e2"));
        assert_ne!(pattern("acquire=1f"), pattern("release=1f"));
    }
}
