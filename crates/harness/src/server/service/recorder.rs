//! An HTTP server that answers 200, and writes each request to a file. It runs inside the harness.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Write;
use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::json;

use super::{Keys, Profile, Service, Start, connected};
use crate::error::{Error, Result};
use crate::schedule::Millis;
use crate::server::codec::generic::HTTP;
use crate::server::codec::http::{Api, Http, Request};
use crate::server::codec::{Effect, Message};
use crate::server::socket::Peer;
use crate::server::{Server, Signal};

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
    /// Each with the start of its next request.
    clients: Vec<(Peer, Vec<u8>)>,
}

/// Without `Host`, whose port differs between copies, equal requests have equal lines.
fn log_line(request: &Request<'_>) -> String {
    let headers = request
        .headers
        .iter()
        .map(|it| (it.name.to_lowercase(), String::from_utf8_lossy(it.value)));
    let headers = BTreeMap::from_iter(headers.filter(|(name, _)| name != "host"));
    let line = json!({
        "body": String::from_utf8_lossy(&request.body),
        "headers": headers,
        "method": request.method,
        "path": request.path,
        "query": request.query,
    });
    format!("{line}\n")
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
        client.send(reply.as_bytes())?;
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

    fn request_log(&self) -> Option<&Path> {
        Some(&self.log)
    }
}
