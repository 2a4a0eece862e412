//! The codec for HTTP/1.1. `httparse` reads the heads and chunks, and an [`Api`] describes the bodies for timelines.
//!
//! A *codec* lets the test's proxy split the bytes of a connection into requests, describe them, and make them fail. The *head* of a
//! message is its first line and its headers. A *pattern* is a description without the values that differ between repetitions.

use std::collections::VecDeque;
use std::io::Write;

use flate2::write::GzDecoder;
use httparse::{EMPTY_HEADER, Header, Status};
use serde_json::Value;

use super::text::{excerpt, list, without_identifiers, word};
use super::{Codec, Delivery, Effect, Message, Reply};
use crate::fault_kind::Rejection;

const MOST_HEADERS: usize = 100;
const LONGEST_PATH: usize = 80;
const LONGEST_ERROR: usize = 60;

/// How the end of a body is found.
#[derive(Clone, Copy)]
enum Framing {
    Length(usize),
    Chunked,
}

fn header<'a>(headers: &[Header<'a>], name: &str) -> Option<&'a [u8]> {
    headers
        .iter()
        .find(|it| it.name.eq_ignore_ascii_case(name))
        .map(|it| it.value)
}

impl Framing {
    fn of(headers: &[Header<'_>]) -> Framing {
        let length = || {
            str::from_utf8(header(headers, "content-length")?)
                .ok()?
                .parse()
                .ok()
        };
        match header(headers, "transfer-encoding") {
            Some(_) => Framing::Chunked,
            None => Framing::Length(length().unwrap_or(0)),
        }
    }

    /// Takes the chunks that have arrived, and says whether the body is complete.
    fn take(self, rest: &mut &[u8]) -> (Vec<u8>, bool) {
        if let Framing::Length(length) = self {
            return rest
                .split_off(..length)
                .map_or((Vec::new(), false), |it| (it.into(), true));
        }
        let mut body = Vec::new();
        while let Some((chunk, after)) = chunk(rest) {
            *rest = after;
            if chunk.is_empty() {
                return (body, true);
            }
            body.extend(chunk);
        }
        (body, false)
    }
}

fn complete<T, E>(result: Result<Status<T>, E>) -> Option<T> {
    match result {
        Ok(Status::Complete(value)) => Some(value),
        _ => None,
    }
}

/// The content of the next chunk, and the bytes after it. `None` if the chunk is incomplete or malformed.
fn chunk(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (start, length) = complete(httparse::parse_chunk_size(bytes))?;
    let (chunk, rest) = bytes[start..].split_at_checked(length.try_into().ok()?)?;
    // The end of a line, which after the last chunk may follow trailers.
    let (end, _) = complete(httparse::parse_headers(
        rest,
        &mut [EMPTY_HEADER; MOST_HEADERS],
    ))?;
    Some((chunk, &rest[end..]))
}

/// The headers that follow the last chunk of a body.
fn trailers(mut bytes: &[u8]) -> Option<Vec<Header<'_>>> {
    while let ([_, ..], rest) = chunk(bytes)? {
        bytes = rest;
    }
    let (start, _) = complete(httparse::parse_chunk_size(bytes))?;
    let mut headers = [EMPTY_HEADER; MOST_HEADERS];
    complete(httparse::parse_headers(&bytes[start..], &mut headers)).map(|it| it.1.into())
}

pub(crate) struct Request<'a> {
    pub(crate) method: &'a str,
    pub(crate) path: &'a str,
    pub(crate) query: &'a str,
    minor_version: Option<u8>,
    pub(crate) headers: Vec<Header<'a>>,
    pub(crate) body: Vec<u8>,
    /// The bytes after the request, or `None` while its body is incomplete.
    pub(crate) rest: Option<&'a [u8]>,
}

impl<'a> Request<'a> {
    /// `None` until the head is complete.
    pub(crate) fn parse(bytes: &'a [u8]) -> Result<Option<Request<'a>>, httparse::Error> {
        let mut headers = [EMPTY_HEADER; MOST_HEADERS];
        let mut head = httparse::Request::new(&mut headers);
        let Status::Complete(length) = head.parse(bytes)? else {
            return Ok(None);
        };
        let (target, mut rest) = (head.path.unwrap_or_default(), &bytes[length..]);
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let (framing, mut headers) = (Framing::of(head.headers), head.headers.to_vec());
        if let Framing::Chunked = framing {
            headers.extend(trailers(rest).unwrap_or_default());
        }
        let (body, is_complete) = framing.take(&mut rest);
        Ok(Some(Request {
            method: head.method.unwrap_or_default(),
            path,
            query,
            minor_version: head.version,
            headers,
            body,
            rest: is_complete.then_some(rest),
        }))
    }

    pub(crate) fn header(&self, name: &str) -> Option<&'a [u8]> {
        header(&self.headers, name)
    }

    /// Whether the server should close the connection after its response.
    pub(crate) fn is_last(&self) -> bool {
        let connection = self.header("connection");
        connection.map_or(self.minor_version == Some(0), |it| {
            it.eq_ignore_ascii_case(b"close")
        })
    }

    /// Describes the request by its method, path and conditions, followed by `content`.
    pub(crate) fn message(&self, content: &str) -> Message {
        let mut name = format!("{} {}", self.method, without_identifiers(self.path));
        let mut text = format!(
            "{} {}",
            self.method,
            excerpt(self.path.as_bytes(), LONGEST_PATH)
        );
        for condition in ["If-Match", "If-None-Match"] {
            if let Some(tag) = self.header(condition) {
                name += condition;
                let tag: Vec<_> = tag
                    .iter()
                    .copied()
                    .filter(|it| *it != b'"')
                    .take(8)
                    .collect();
                text += &format!(" ({condition}: {})", word(&tag));
            }
        }
        Message {
            pattern: name.clone(),
            name,
            text: format!("{text} {content}").trim_end().to_owned(),
            effect: Effect::read_if(["GET", "HEAD"].contains(&self.method)),
            can_be_rejected: true,
            ..Message::default()
        }
    }
}

/// A response, or the next chunks of one.
pub(crate) struct Response {
    pub(crate) status: u16,
    pub(crate) tag: Vec<u8>,
    pub(crate) body: Vec<u8>,
    pub(crate) is_complete: bool,
}

/// Splits what a server sends on one connection.
#[derive(Default)]
pub(crate) struct Responses {
    pub(crate) unread: Vec<u8>,
    /// Whether each unanswered request is a HEAD, whose response has no body whatever its headers say.
    heads: VecDeque<bool>,
    /// The status, entity tag and framing of the response whose body is arriving.
    current: Option<(u16, Vec<u8>, Framing)>,
    /// Decompresses that body.
    gzip: Option<GzDecoder<Vec<u8>>>,
}

impl Iterator for Responses {
    type Item = Response;

    fn next(&mut self) -> Option<Response> {
        while self.current.is_none() {
            let mut headers = [EMPTY_HEADER; MOST_HEADERS];
            let mut head = httparse::Response::new(&mut headers);
            let length = complete(head.parse(&self.unread))?;
            // An interim response, such as `100 Continue`, is skipped.
            if let Some(status @ 200..) = head.code {
                let is_empty = self.heads.pop_front() == Some(true) || [204, 304].contains(&status);
                let framing = if is_empty {
                    Framing::Length(0)
                } else {
                    Framing::of(head.headers)
                };
                let is_gzip = header(head.headers, "content-encoding") == Some(b"gzip");
                self.gzip = is_gzip.then(|| GzDecoder::new(Vec::new()));
                self.current = Some((
                    status,
                    header(head.headers, "etag").unwrap_or_default().into(),
                    framing,
                ));
            }
            self.unread.drain(..length);
        }
        let ((status, tag, framing), mut rest) = (self.current.clone()?, &self.unread[..]);
        let (mut body, is_complete) = framing.take(&mut rest);
        if let Some(gzip) = &mut self.gzip
            && gzip.write_all(&body).and_then(|()| gzip.flush()).is_ok()
        {
            body = std::mem::take(gzip.get_mut());
        }
        self.unread = rest.into();
        self.current.take_if(|_| is_complete);
        (is_complete || !body.is_empty()).then_some(Response {
            status,
            tag,
            body,
            is_complete,
        })
    }
}

/// Describes the requests of one kind of server, and the bodies of its successful responses.
#[derive(Clone, Copy)]
pub(crate) struct Api {
    pub(crate) request: fn(&Request<'_>) -> Message,
    pub(crate) body: fn(&[u8]) -> String,
    /// The server's transient error response: the status line and the headers, an empty line, and the body.
    pub(crate) error: &'static str,
}

/// The name of an error in the formats of AWS and Kubernetes, or else its message.
fn error_text(body: &[u8]) -> String {
    let (text, json) = (
        String::from_utf8_lossy(body),
        serde_json::from_slice::<Value>(body).unwrap_or_default(),
    );
    let name = (json["__type"].as_str().and_then(|it| it.rsplit('#').next()))
        .or_else(|| {
            ["reason", "message", "error"]
                .iter()
                .find_map(|it| json[it].as_str())
        })
        .or_else(|| text.split_once("<Code>")?.1.split('<').next());
    // The status says enough about an error in the Protobuf of Kubernetes.
    if body.starts_with(b"k8s\0") {
        return String::new();
    }
    excerpt(name.map_or(body, str::as_bytes), LONGEST_ERROR)
}

pub(crate) struct Http {
    api: Api,
    responses: Responses,
    /// Whether the incomplete request has `Expect`, and whether that has been answered.
    expects: bool,
    has_continued: bool,
}

impl Http {
    pub(crate) fn new(api: Api) -> Http {
        Http {
            api,
            responses: Responses::default(),
            expects: false,
            has_continued: false,
        }
    }
}

impl Codec for Http {
    fn requests(&mut self, bytes: &[u8]) -> Option<(Vec<Message>, usize)> {
        let (mut messages, mut rest) = (Vec::new(), bytes);
        while let Some(request) = Request::parse(rest).ok()? {
            let Some(after) = request.rest else {
                self.expects = request.header("expect").is_some();
                break;
            };
            (rest, self.expects, self.has_continued) = (after, false, false);
            self.responses.heads.push_back(request.method == "HEAD");
            messages.push((self.api.request)(&request));
        }
        Some((messages, bytes.len() - rest.len()))
    }

    fn reject(&self, mut request: &[u8], rejection: Rejection) -> Delivery {
        let error = match rejection {
            Rejection::Transient => self.api.error,
            Rejection::Permanent => "403 Forbidden",
        };
        let (head, body) = error.split_once("\n\n").unwrap_or((error.trim_end(), ""));
        let (head, mut reply) = (head.replace('\n', "\r\n"), String::new());
        while let Ok(Some(Request {
            method,
            rest: Some(rest),
            ..
        })) = Request::parse(request)
        {
            reply += &format!(
                "HTTP/1.1 {head}\r\nContent-Length: {}\r\n\r\n{}",
                body.len(),
                if method == "HEAD" { "" } else { body }
            );
            request = rest;
        }
        Delivery::of_reply(reply.into())
    }

    /// The proxy itself answers `Expect: 100-continue`. The server gets only whole requests, so that a fault cannot stop it in the
    /// middle of a request.
    fn interim_reply(&mut self) -> &'static [u8] {
        if self.expects && !std::mem::replace(&mut self.has_continued, true) {
            b"HTTP/1.1 100 Continue\r\n\r\n"
        } else {
            &[]
        }
    }

    fn replies(&mut self, bytes: &[u8]) -> Reply {
        self.responses.unread.extend(bytes);
        let (mut texts, mut pattern, mut is_error) = (Vec::new(), String::new(), false);
        for Response { status, body, .. } in &mut self.responses {
            let content = match status {
                _ if body.is_empty() => String::new(),
                ..300 => (self.api.body)(&body),
                _ => error_text(&body),
            };
            texts.push(format!("{status} {content}").trim_end().to_owned());
            pattern += &format!("{status} {}", without_identifiers(&content));
            // A 404 is not an error here, because learning that there is no data yet is a successful read.
            is_error |= status >= 400 && status != 404;
        }
        Reply {
            // A single response with a 4xx status shows that the request has not written anything.
            changes_nothing: matches!(&texts[..], [only] if only.starts_with('4')),
            text: list(texts.into_iter(), "; "),
            pattern: Some(pattern),
            is_error,
            ..Reply::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn codec() -> Http {
        Http::new(Api {
            request: |it| it.message(&word(&it.body)),
            body: word,
            error: "503 Busy\nRetry-After: 1\n\nlater",
        })
    }

    #[test]
    fn each_rejected_request_gets_a_response() {
        let (mut codec, bytes) = (codec(), b"HEAD / HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\n\r\n");
        codec.requests(bytes);
        let delivery = codec.reject(bytes, Rejection::Transient);
        assert!(delivery.request.is_empty());
        assert_eq!(codec.replies(&delivery.reply).text, "503; 503 later");
    }

    #[test]
    fn a_request_waits_for_its_body_and_is_told_once_to_continue() {
        let head = "PUT /b/k?x HTTP/1.1\r\nExpect: 100-continue\r\nIf-Match: \"ab\"\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nA\r\n";
        let mut codec = codec();
        for is_first in [true, false] {
            assert_eq!(codec.requests(head.as_bytes()).unwrap().1, 0);
            assert_eq!(codec.interim_reply().is_empty(), !is_first);
        }
        let whole = format!("{head}1\r\nB\r\n0\r\nsum: 1\r\n\r\nGE");
        let (messages, length) = codec.requests(whole.as_bytes()).unwrap();
        assert_eq!(
            (&*messages[0].text, length),
            ("PUT /b/k (If-Match: ab) AB", whole.len() - 2)
        );
    }

    #[test]
    fn responses_without_a_body_and_streams_are_split() {
        let mut codec = codec();
        codec.requests(b"HEAD / HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\n\r\n");
        let first = b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 404 No\r\nContent-Length: 9\r\n\r\n";
        assert_eq!(codec.replies(first).text, "404");
        assert_eq!(
            codec
                .replies(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nx")
                .text,
            ""
        );
        assert_eq!(codec.replies(b"y\r\n").text, "200 xy");
    }

    #[test]
    fn a_compressed_body_is_shown_as_text() {
        let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
        gzip.write_all(b"true").unwrap();
        let body = gzip.finish().unwrap();
        let head = format!(
            "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: {}\r\n\r\n",
            body.len()
        );
        let response = [head.as_bytes(), &body].concat();
        assert_eq!(
            codec().replies(&response.repeat(2)).text,
            "200 true; 200 true"
        );
    }

    #[test]
    fn an_error_is_shown_by_its_name() {
        for body in [
            r#"{"__type":"com.amazonaws#Busy","message":"a"}"#,
            r#"{"message":"a","reason":"Busy"}"#,
            "<Error><Code>Busy</Code></Error>",
            "Busy\n",
        ] {
            assert_eq!(error_text(body.as_bytes()), "Busy");
        }
    }

    #[test]
    fn tls_and_resp_are_not_decoded() {
        assert!(codec().requests(b"\x16\x03\x01").is_none());
        assert!(codec().requests(b"*1\r\n$4\r\nPING\r\n").is_none());
    }
}
