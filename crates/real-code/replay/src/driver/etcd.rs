//! Replays the requests of a model's execution on a real etcd server with a single member. The requests are those of the Mutex and the
//! Session of etcd's client library, and are sent through the JSON gateway.
//!
//! A client's *session* is a lease and the key `lock/LEASE` that is attached to it. The client with the oldest key under `lock/` holds the
//! lock. The model counts time in *ticks*. Each method returns an `Answer`, which the replay compares with the model's response, and
//! `context.record` adds a line to the transcript.

use std::collections::BTreeMap;

use data_encoding::BASE64;
use fencepost_harness::server::{Server, Signal, command, find_program, free_ports};
use serde_json::{Value as Json, json};
use ureq::Agent;

use super::{Config, Context, Driver, Mapping, REQUEST_TIMEOUT, Request, Snapshot, unmapped};
use crate::error::{Error, Result};
use crate::interrupt;
use crate::value::{Answer, Value};

pub(super) const MAPPING: Mapping = Mapping {
    service: "etcd",
    operations: &[
        "grant-lease",
        "keep-alive",
        "try-acquire",
        "wait-deletes",
        "get-key",
        "delete-key",
        "get",
        "txn",
    ],
    faults: &[],
    expiry: Some("revoke-lease"),
    owners: Some("keys"),
    start: Etcd::start,
};

/// The gRPC status for an unknown lease.
const NOT_FOUND: i64 = 5;

struct Etcd {
    agent: Agent,
    url: String,
    version: String,
    /// The length of a lease in the model's ticks. `ttl_seconds` is the same length in real time.
    ttl_ticks: i64,
    ttl_seconds: i64,
    sessions: BTreeMap<String, Session>,
    last_lease: i64,
    _server: Server,
}

#[derive(Clone)]
struct Session {
    lease: i64,
    key: String,
    /// The create revision of the key; -1 before it exists.
    revision: i64,
}

impl Etcd {
    fn start(config: &Config) -> Result<Box<dyn Driver>> {
        config.choice("reads", &["linearizable"])?;
        let ttl = config.duration("ttl")?;
        if ttl.subsec_nanos() != 0 {
            return Err(Error::setup(format!(
                "etcd leases last whole seconds, not {ttl:?}; change --tick-ms"
            )));
        }
        let program = find_program("etcd", &[], "etcd-server")?;
        let [url, peer] = free_ports()?.map(|port| format!("http://127.0.0.1:{port}"));
        // The short election timeout allows one-second leases.
        let arguments = format!(
            "--name replay --data-dir data --unsafe-no-fsync --heartbeat-interval 10 --election-timeout 100 \
             --listen-client-urls {url} --advertise-client-urls {url} \
             --listen-peer-urls {peer} --initial-advertise-peer-urls {peer} --initial-cluster replay={peer}"
        );
        let mut server = Server::new(Signal::SIGKILL, interrupt::FLAG.clone())?;
        server.start(
            command(&program, &arguments),
            "ready to serve client requests",
        )?;
        let agent = Agent::config_builder()
            .proxy(None)
            .http_status_as_error(false)
            .timeout_global(Some(REQUEST_TIMEOUT));
        let mut etcd = Etcd {
            agent: agent.build().into(),
            url,
            version: String::new(),
            ttl_ticks: config.get("ttl")?,
            ttl_seconds: ttl.as_secs().cast_signed(),
            sessions: BTreeMap::new(),
            last_lease: 0,
            _server: server,
        };
        let status = etcd.post("maintenance/status", &json!({}))?;
        etcd.version = format!(
            "etcd {}",
            status["version"].as_str().unwrap_or("(unknown version)")
        );
        Ok(Box::new(etcd))
    }

    /// Sends a request. The error for an unknown lease is returned as a normal response, and any other error fails the replay.
    fn post(&self, method: &str, body: &Json) -> Result<Json> {
        let response = self
            .agent
            .post(format!("{}/v3/{method}", self.url))
            .send(body.to_string());
        let text = response
            .and_then(|it| it.into_body().read_to_string())
            .map_err(Error::request)?;
        let reply: Json = serde_json::from_str(&text).map_err(Error::request)?;
        let is_error = reply.get("error").or(reply.get("code")).is_some();
        if is_error && reply["code"] != NOT_FOUND {
            Err(Error::request(text))
        } else {
            Ok(reply)
        }
    }

    fn range(&self, request: &Json) -> Result<Vec<String>> {
        values(&self.post("kv/range", request)?)
    }

    fn get(&self, key: &str) -> Result<Option<String>> {
        Ok(self.range(&json!({"key": encode(key)}))?.pop())
    }

    fn read(&self, key: &str, context: &mut Context) -> Result<Option<String>> {
        let value = self.get(key)?;
        context.record(format!("Range {key}"), value.as_deref().unwrap_or("no key"));
        Ok(value)
    }

    fn session(&self, client: &str) -> Result<Session> {
        let session = self.sessions.get(client).cloned();
        session.ok_or_else(|| {
            Error::setup(format!(
                "{client} uses its lease before calling `grant-lease`"
            ))
        })
    }

    fn grant_lease(&mut self, client: &str, context: &mut Context) -> Result<Answer> {
        // The model's client opens no session while its previous key exists.
        if let Some(old) = self.sessions.get(client)
            && self.read(&old.key, context)?.is_some()
        {
            return Ok(Answer::Refused);
        }
        self.last_lease += 1;
        let (lease, ttl) = (self.last_lease, self.ttl_seconds);
        let granted =
            integer(&self.post("lease/grant", &json!({"ID": lease, "TTL": ttl}))?["TTL"])?;
        context.record(
            format!("LeaseGrant {lease} TTL {ttl}"),
            format!("TTL {granted}"),
        );
        if granted != ttl {
            return Err(Error::Inconclusive(format!(
                "etcd granted {granted} s instead of {ttl} s"
            )));
        }
        self.sessions.insert(
            client.to_owned(),
            Session {
                lease,
                key: format!("lock/{lease}"),
                revision: -1,
            },
        );
        Ok(Answer::OK)
    }

    fn keep_alive(&self, lease: i64, context: &mut Context) -> Result<Answer> {
        let ttl = integer(&self.post("lease/keepalive", &json!({"ID": lease}))?["result"]["TTL"])?;
        context.record(format!("LeaseKeepAlive {lease}"), format!("TTL {ttl}"));
        Ok(Answer::number(ttl * self.ttl_ticks / self.ttl_seconds))
    }

    fn try_acquire(&mut self, client: &str, context: &mut Context) -> Result<Answer> {
        let Session { lease, key, .. } = self.session(client)?;
        // The transaction puts the key only if its create revision is 0, which means that the key does not exist.
        let put = json!({"key": encode(&key), "value": encode(client), "lease": lease});
        let steps = json!([{"request_put": put}, {"request_range": queue()}]);
        let reply = self.post(
            "kv/txn",
            &json!({"compare": [created_at(&key, 0)], "success": steps}),
        )?;
        let shown = format!("Txn if absent: Put {key} {client}, Range lock/");
        if reply["succeeded"] != true {
            context.record(shown, reply["message"].as_str().unwrap_or("failed"));
            return Ok(Answer::Refused);
        }
        let revision = integer(&reply["header"]["revision"])?;
        let owners = values(&reply["responses"][1]["response_range"])?;
        context.record(
            shown,
            format!("revision {revision}, [{}]", owners.join(", ")),
        );
        self.sessions.insert(
            client.to_owned(),
            Session {
                lease,
                key,
                revision,
            },
        );
        let oldest = owners.into_iter().next().map_or(Value::None, Value::Text);
        Ok(Answer::results(vec![Value::Number(revision), oldest]))
    }

    fn has_no_older_key(&self, revision: i64, context: &mut Context) -> Result<Answer> {
        let mut request = queue();
        request["max_create_revision"] = json!(revision - 1);
        let older = self.range(&request)?;
        context.record(
            format!("Range lock/ created before {revision}"),
            format!("[{}]", older.join(", ")),
        );
        Ok(Answer::accepted_if(older.is_empty()))
    }

    fn unlock_and_close(&self, session: &Session, context: &mut Context) -> Result<Answer> {
        let reply = self.post("kv/deleterange", &json!({"key": encode(&session.key)}))?;
        context.record(
            format!("DeleteRange {}", session.key),
            integer(&reply["deleted"])?,
        );
        let reply = self.post("lease/revoke", &json!({"ID": session.lease}))?;
        context.record(
            format!("LeaseRevoke {}", session.lease),
            reply["message"].as_str().unwrap_or("ok"),
        );
        Ok(Answer::OK)
    }

    fn put_if_owner(
        &self,
        session: &Session,
        value: &str,
        context: &mut Context,
    ) -> Result<Answer> {
        let Session { key, revision, .. } = session;
        let put = json!({"request_put": {"key": encode("data"), "value": encode(value)}});
        let reply = self.post(
            "kv/txn",
            &json!({"compare": [created_at(key, *revision)], "success": [put]}),
        )?;
        let succeeded = reply["succeeded"] == true;
        context.record(
            format!("Txn if {key} created at {revision}: Put data {value}"),
            succeeded,
        );
        Ok(Answer::accepted_if(succeeded))
    }
}

impl Driver for Etcd {
    fn version(&self) -> String {
        self.version.clone()
    }

    fn call(&mut self, request: &Request, context: &mut Context) -> Result<Answer> {
        let session = self.session(&request.client);
        match request.operation.as_str() {
            "grant-lease" => self.grant_lease(&request.client, context),
            "keep-alive" => self.keep_alive(session?.lease, context),
            "try-acquire" => self.try_acquire(&request.client, context),
            // The operation's first argument is the create revision of the client's key.
            "wait-deletes" => self.has_no_older_key(request.token(0)?, context),
            "get-key" => Ok(Answer::accepted_if(
                self.read(&session?.key, context)?.is_some(),
            )),
            "delete-key" => self.unlock_and_close(&session?, context),
            "get" => Ok(Answer::data(
                self.read("data", context)?.unwrap_or_default(),
            )),
            "txn" => self.put_if_owner(&session?, &request.payload, context),
            other => Err(unmapped(other)),
        }
    }

    fn snapshot(&mut self) -> Result<Snapshot> {
        Ok(Snapshot {
            owners: self.range(&queue())?,
            data: self.get("data")?.unwrap_or_default(),
        })
    }

    fn has_expired(&mut self, client: &str) -> Result<bool> {
        let session = self.session(client)?;
        let reply = self.post("lease/timetolive", &json!({"ID": session.lease}))?;
        Ok(integer(&reply["grantedTTL"])? == 0 && self.get(&session.key)?.is_none())
    }
}

/// A request for the lock's keys, oldest first. The character `0` follows `/`, so the range covers the prefix `lock/`.
fn queue() -> Json {
    json!({"key": encode("lock/"), "range_end": encode("lock0"), "sort_target": "CREATE", "sort_order": "ASCEND"})
}

fn created_at(key: &str, revision: i64) -> Json {
    json!({"key": encode(key), "target": "CREATE", "result": "EQUAL", "create_revision": revision})
}

fn encode(text: &str) -> String {
    BASE64.encode(text.as_bytes())
}

/// The gateway writes 64-bit integers as strings, and omits zeros.
fn integer(field: &Json) -> Result<i64> {
    field
        .as_str()
        .map_or(Ok(0), str::parse)
        .map_err(Error::request)
}

fn values(range: &Json) -> Result<Vec<String>> {
    let decode = |pair: &Json| {
        let bytes = BASE64.decode(pair["value"].as_str().unwrap_or_default().as_bytes());
        String::from_utf8(bytes.map_err(Error::request)?).map_err(Error::request)
    };
    range["kvs"]
        .as_array()
        .into_iter()
        .flatten()
        .map(decode)
        .collect()
}
