//! An HTTP server that answers 200, and writes each request to a file. It runs inside the harness.
//!
//! It stands in for an external service, such as a mail API, that an application under test calls. The user's checks read the file
//! after a run, for example to count the calls.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::Command;

use base64::prelude::{BASE64_STANDARD, Engine};
use flate2::read::{MultiGzDecoder, ZlibDecoder};
use serde_json::json;

use super::{Keys, Profile, Service, Start, StoredState, connected};
use crate::error::{Error, Result};
use crate::server::codec::generic::HTTP;
use crate::server::codec::http::{Api, Http, Request};
use crate::server::codec::{Effect, Message};
use crate::server::socket::Peer;
use crate::server::{Server, Signal};
use crate::time::Millis;

pub(super) const PROFILE: Profile = Profile {
    name: "the HTTP recorder",
    version: |_| String::new(),
    ready: "",
    stop_signal: Signal::SIGKILL,
    has_timers: false,
    start: Start::Embedded,
    create: |server, _| {
        Ok(Box::new(Recorder {
            log: server.write_file("requests.jsonl", "")?,
            listener: None,
            clients: Vec::new(),
        }))
    },
    codec: || Box::new(Http::new(API)),
};

/// A check can count any request, so a GET is a write too.
const API: Api = Api {
    request: |it| Message {
        effect: Effect::Write,
        can_be_rejected: false,
        ..(HTTP.request)(it)
    },
    body: |_| String::new(),
    ..HTTP
};

struct Recorder {
    log: PathBuf,
    listener: Option<TcpListener>,
    /// Each client's socket, with the bytes of its next request that have arrived so far.
    clients: Vec<(Peer, Vec<u8>)>,
}

/// A byte that is not part of UTF-8 becomes `\xNN`, so that different values stay different.
fn text(bytes: &[u8]) -> String {
    let chunks = bytes.utf8_chunks();
    chunks
        .map(|it| format!("{}{}", it.valid(), it.invalid().escape_ascii()))
        .collect()
}

/// `None` unless the body is compressed as its header says.
fn decompressed(request: &Request<'_>) -> Option<Vec<u8>> {
    let (sent, mut body) = (&request.body[..], Vec::new());
    let result = match &request.header("content-encoding")?.to_ascii_lowercase()[..] {
        b"gzip" | b"x-gzip" => MultiGzDecoder::new(sent).read_to_end(&mut body),
        b"deflate" => ZlibDecoder::new(sent).read_to_end(&mut body),
        _ => return None,
    };
    result.ok().map(|_| body)
}

/// Formats a request as one line of JSON. `Host` is left out, because its port differs between the instances of the application, and
/// equal requests must have equal lines.
fn log_line(request: &Request<'_>) -> String {
    let mut headers = BTreeMap::<_, String>::new();
    for header in &request.headers {
        let value = text(header.value);
        let entry = headers.entry(header.name.to_lowercase());
        entry
            .and_modify(|it| *it = format!("{it}, {value}"))
            .or_insert(value);
    }
    headers.remove("host");
    let body = text(decompressed(request).as_ref().unwrap_or(&request.body));
    // The fields are inserted in alphabetical order.
    let mut line = serde_json::Map::new();
    let is_exact = body.as_bytes() == request.body;
    line.insert("body".into(), body.into());
    if !is_exact {
        line.insert(
            "body_base64".into(),
            BASE64_STANDARD.encode(&request.body).into(),
        );
    }
    line.insert("headers".into(), json!(headers));
    for (name, value) in [
        ("method", request.method),
        ("path", request.path),
        ("query", request.query),
    ] {
        line.insert(name.into(), value.into());
    }
    format!("{}\n", serde_json::Value::Object(line))
}

/// Answers the complete requests of one client.
fn serve(client: &mut Peer, unread: &mut Vec<u8>, log: &Path) -> Result<()> {
    unread.extend(client.receive());
    let not_http = |_| {
        Error::new(
            "the `http` server got a request that is not plain HTTP/1.1; turn off TLS and HTTP/2",
        )
    };
    while let Some(request) = Request::parse(unread).map_err(not_http)?
        && let Some(rest) = request.rest
    {
        File::options()
            .append(true)
            .open(log)?
            .write_all(log_line(&request).as_bytes())?;
        let connection = if request.is_last() {
            "close"
        } else {
            "keep-alive"
        };
        let body = if request.method == "HEAD" { "" } else { "{}" };
        let reply = format!(
            "HTTP/1.1 200 OK\r\nConnection: {connection}\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{body}"
        );
        client.send(reply.as_bytes());
        client.has_closed |= request.is_last();
        *unread = rest.to_vec();
    }
    Ok(())
}

impl Service for Recorder {
    fn command(&mut self, _: &Server, _: u16) -> Result<Command> {
        Err(Error::new("the HTTP recorder has no process"))
    }

    fn connect(&mut self, _: &Server, port: u16) -> Result<()> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        Ok(self.listener.insert(listener).set_nonblocking(true)?)
    }

    fn reset(&mut self) -> Result<()> {
        self.clients.clear();
        Ok(fs::write(&self.log, "")?)
    }

    /// The recorder has no keys and no thread of its own. It serves its clients here, whenever the harness looks at its state.
    fn keys(&mut self, _: Millis) -> Result<Keys> {
        while let Ok((stream, _)) = connected(&mut self.listener)?.accept() {
            self.clients.push((Peer::new(stream)?, Vec::new()));
        }
        for (client, unread) in &mut self.clients {
            serve(client, unread, &self.log)?;
        }
        self.clients.retain(|(client, _)| !client.has_closed);
        Ok(Keys::new())
    }

    fn stored_state(&mut self) -> Result<Option<StoredState>> {
        Ok(Some(StoredState {
            contents: vec![fs::read(&self.log)?],
            ..StoredState::default()
        }))
    }

    fn request_log(&self) -> Option<&Path> {
        Some(&self.log)
    }
}

#[cfg(test)]
mod tests {
    use flate2::Compression;
    use flate2::read::GzEncoder;
    use serde_json::Value;

    use super::*;

    fn record(headers: &[u8], body: &[u8]) -> Value {
        let start = format!(
            "POST /a?b HTTP/1.1\r\nHost: c\r\nContent-Length: {}\r\n",
            body.len()
        );
        let bytes = [start.as_bytes(), headers, b"\r\n", body].concat();
        serde_json::from_str(&log_line(&Request::parse(&bytes).unwrap().unwrap())).unwrap()
    }

    #[test]
    fn text_is_recorded_as_it_is() {
        let headers = json!({"content-length": "4"});
        let line = json!({"body": "Zoë", "headers": headers, "method": "POST", "path": "/a", "query": "b"});
        assert_eq!(record(b"", "Zoë".as_bytes()), line);
    }

    #[test]
    fn no_byte_or_header_is_lost() {
        let line = record(b"X-To: a\r\nx-to: \xeb\r\n", b"a\xff\xfe");
        assert_eq!(line["headers"]["x-to"], r"a, \xeb");
        assert_eq!(line["body"], r"a\xff\xfe");
        assert_eq!(line["body_base64"], "Yf/+");
    }

    #[test]
    fn a_trailer_is_a_header() {
        let line = record(
            b"Transfer-Encoding: chunked\r\n",
            b"1\r\na\r\n0\r\nX-Sum: 7\r\n\r\n",
        );
        assert_eq!(line["body"], "a");
        assert_eq!(line["headers"]["x-sum"], "7");
    }

    #[test]
    fn a_compressed_body_is_readable() {
        let mut sent = Vec::new();
        GzEncoder::new(&b"invoice"[..], Compression::fast())
            .read_to_end(&mut sent)
            .unwrap();
        let line = record(b"Content-Encoding: gzip\r\n", &sent);
        assert_eq!(line["body"], "invoice");
        assert_eq!(line["body_base64"], BASE64_STANDARD.encode(sent));
        assert_eq!(
            record(b"Content-Encoding: gzip\r\n", b"plain")["body"],
            "plain"
        );
    }
}
