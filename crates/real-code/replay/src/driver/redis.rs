//! The driver that replays a model's lock operations on a real Redis server, which is either alone or one member of Redlock.
//!
//! A *tick* is the model's unit of time. The *transcript* is the printed list of requests and replies. A *fenced* lock also increments
//! a counter when it is acquired, and returns the counter as a fencing token.

use fencepost_harness::server::{self, Server, free_ports};
use redis::{Client, Connection, RedisError};

use super::{Config, Context, Driver, Mapping, REQUEST_TIMEOUT, Request, Snapshot, unmapped};
use crate::error::{Error, Result};
use crate::interrupt;
use crate::value::Answer;

pub(super) const SINGLE: Mapping = Mapping {
    service: "redis",
    operations: &["set", "set-incr", "delete"],
    faults: &[],
    expiry: None,
    owners: Some("owner"),
    // A single server has no faults, so its restart delay is 0.
    start: |config| Lock::start(config, config.get("compare")?, 0),
};

pub(super) const REDLOCK: Mapping = Mapping {
    faults: &["crash", "restart"],
    start: |config| {
        let restart_delay = if config.get("silent-restart")? {
            config.get::<u32>("ttl")? + config.get::<u32>("restart-margin")?
        } else {
            0
        };
        // Redlock always compares the owner's value before it deletes the key.
        Lock::start(config, true, restart_delay)
    },
    ..SINGLE
};

const SET_AND_INCR: Lua = Lua {
    name: "set-and-incr",
    source: "return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and redis.call('INCR', KEYS[2])",
};

const DELETE_IF_EQUAL: Lua = Lua {
    name: "delete-if-equal",
    source: "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])",
};

/// A Lua script that returns nil to reject a request. The transcript shows its name.
pub(super) struct Lua {
    pub(super) name: &'static str,
    pub(super) source: &'static str,
}

/// A Redis process without persistence.
pub(super) struct Redis {
    connection: Connection,
    server: Server,
}

impl Redis {
    pub(super) fn start() -> Result<Redis> {
        let [port] = free_ports()?;
        let mut server = Server::new(server::redis::STOP, interrupt::FLAG.clone())?;
        server.start(server::redis::command(port)?, server::redis::READY)?;
        let connection =
            Client::open(("127.0.0.1", port))?.get_connection_with_timeout(REQUEST_TIMEOUT)?;
        connection.set_read_timeout(Some(REQUEST_TIMEOUT))?;
        Ok(Redis { connection, server })
    }

    pub(super) fn version(&self) -> String {
        format!("Redis {}", self.server.logged_version("version="))
    }

    pub(super) fn query(&mut self, words: &[&str]) -> Result<Option<String>> {
        Ok(redis::Cmd::new().arg(words).query(&mut self.connection)?)
    }

    pub(super) fn send(&mut self, words: &[&str], context: &mut Context) -> Result<Option<String>> {
        self.send_as(&words.join(" "), words, context)
    }

    pub(super) fn eval(
        &mut self,
        script: &Lua,
        arguments: &[&str],
        context: &mut Context,
    ) -> Result<Option<String>> {
        let shown = format!("EVAL <{}> {}", script.name, arguments.join(" "));
        self.send_as(
            &shown,
            &[&["EVAL", script.source], arguments].concat(),
            context,
        )
    }

    fn send_as(
        &mut self,
        shown: &str,
        words: &[&str],
        context: &mut Context,
    ) -> Result<Option<String>> {
        let reply = self.query(words);
        context.record(
            shown,
            reply
                .as_ref()
                .map_or("(failed)", |it| it.as_deref().unwrap_or("nil")),
        );
        reply
    }
}

struct Lock {
    redis: Redis,
    ttl_ms: String,
    is_fenced: bool,
    compares_on_delete: bool,
    /// How many ticks the operator keeps a crashed server down.
    restart_delay: u32,
    /// The tick at which a stopped server starts again. It is `u32::MAX` after a crash without a restart.
    down_until: Option<u32>,
}

impl Lock {
    fn start(
        config: &Config,
        compares_on_delete: bool,
        restart_delay: u32,
    ) -> Result<Box<dyn Driver>> {
        Ok(Box::new(Lock {
            ttl_ms: config.duration("ttl")?.as_millis().to_string(),
            is_fenced: config.get("fenced")?,
            redis: Redis::start()?,
            compares_on_delete,
            restart_delay,
            down_until: None,
        }))
    }

    fn restart_if_due(&mut self, context: &mut Context) -> Result<()> {
        if self
            .down_until
            .take_if(|tick| *tick <= context.tick)
            .is_some()
        {
            self.redis = Redis::start()?;
            context.record("start redis-server", "ready");
        }
        Ok(())
    }

    fn execute(&mut self, request: &Request, context: &mut Context) -> Result<Answer> {
        let value = &format!("{}:{}", request.client, request.argument(0)?);
        let (redis, ttl) = (&mut self.redis, &self.ttl_ms);
        let reply = match request.operation.as_str() {
            "set" | "set-incr" if self.is_fenced => {
                return match redis.eval(
                    &SET_AND_INCR,
                    &["2", "lock", "counter", value, ttl],
                    context,
                )? {
                    Some(token) => token.parse().map(Answer::number).map_err(Error::request),
                    None => Ok(Answer::Refused),
                };
            }
            "set" => redis.send(&["SET", "lock", value, "NX", "PX", ttl], context)?,
            "delete" if self.compares_on_delete => {
                redis.eval(&DELETE_IF_EQUAL, &["1", "lock", value], context)?
            }
            "delete" => redis.send(&["DEL", "lock"], context)?,
            other => return Err(unmapped(other)),
        };
        Ok(Answer::accepted_if(reply.is_some()))
    }
}

impl Driver for Lock {
    fn version(&self) -> String {
        self.redis.version()
    }

    fn call(&mut self, request: &Request, context: &mut Context) -> Result<Answer> {
        self.restart_if_due(context)?;
        match self.execute(request, context) {
            // A failed request to a stopped server is the model's missing response.
            Err(Error::Inconclusive(_)) if self.down_until.is_some() => Ok(Answer::Silence),
            answer => answer,
        }
    }

    fn inject(&mut self, fault: &str, context: &mut Context) -> Result<()> {
        self.redis.server.stop();
        context.record("SIGKILL", "down");
        self.down_until = Some(match fault {
            "restart" => context.tick + self.restart_delay,
            _ => u32::MAX,
        });
        self.restart_if_due(context)
    }

    fn snapshot(&mut self) -> Result<Snapshot> {
        let mut snapshot = Snapshot::default();
        if self.down_until.is_none()
            && let Some(value) = self.redis.query(&["GET", "lock"])?
        {
            snapshot
                .owners
                .extend(value.rsplit_once(':').map(|(client, _)| client.to_owned()));
        }
        Ok(snapshot)
    }
}

impl From<RedisError> for Error {
    fn from(error: RedisError) -> Error {
        Error::request(error)
    }
}
