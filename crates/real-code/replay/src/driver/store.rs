//! The driver for the store of the value that the lock protects. The store is a separate Redis server, which can compare fencing
//! tokens.
//!
//! A replay executes a path of a model on real servers. A *driver* turns the model's operations into real requests, and its
//! `Mapping` lists the operations and faults that it supports.

use super::redis::{Lua, Redis};
use super::{Context, Driver, Mapping, Request, Snapshot, unmapped};
use crate::error::Result;
use crate::value::Answer;

/// The mapping for models that turn fencing on with the boolean parameter `fenced`.
pub(super) const BY_FLAG: Mapping = Mapping {
    service: "store",
    operations: &["read", "write", "write-fenced"],
    faults: &[],
    expiry: None,
    owners: None,
    start: |config| Store::start(config.get("fenced")?),
};

/// The mapping for models that choose a token with the parameter `fence`. Any value other than `off` turns fencing on.
pub(super) const BY_FENCE: Mapping = Mapping {
    start: |config| Store::start(config.get::<String>("fence")? != "off"),
    ..BY_FLAG
};

/// Stores a value and its token, unless the token is lower than the stored token. The two keys are for the value and the token, and
/// the two arguments are the new value and the new token.
const SET_UNLESS_STALE: Lua = Lua {
    name: "set-unless-stale",
    source: "return tonumber(ARGV[2]) >= tonumber(redis.call('GET', KEYS[2]) or 0) \
             and redis.call('MSET', KEYS[1], ARGV[1], KEYS[2], ARGV[2])",
};

struct Store {
    redis: Redis,
    is_fenced: bool,
}

impl Store {
    fn start(is_fenced: bool) -> Result<Box<dyn Driver>> {
        Ok(Box::new(Store {
            redis: Redis::start()?,
            is_fenced,
        }))
    }
}

impl Driver for Store {
    fn version(&self) -> String {
        self.redis.version()
    }

    fn call(&mut self, request: &Request, context: &mut Context) -> Result<Answer> {
        let reply = match request.operation.as_str() {
            "read" => {
                let value = self.redis.send(&["GET", "data"], context)?;
                return Ok(Answer::data(value.unwrap_or_default()));
            }
            "write" | "write-fenced" if self.is_fenced => {
                // The token is the operation's first argument. The "2" below tells `EVAL` the number of keys.
                let token = request.token(0)?.to_string();
                self.redis.eval(
                    &SET_UNLESS_STALE,
                    &["2", "data", "token", &request.payload, &token],
                    context,
                )?
            }
            "write" => self
                .redis
                .send(&["SET", "data", &request.payload], context)?,
            other => return Err(unmapped(other)),
        };
        Ok(Answer::accepted_if(reply.is_some()))
    }

    fn snapshot(&mut self) -> Result<Snapshot> {
        Ok(Snapshot {
            owners: Vec::new(),
            data: self.redis.query(&["GET", "data"])?.unwrap_or_default(),
        })
    }
}
