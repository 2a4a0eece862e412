//! Starts, resets and observes a Redis or Valkey server for `fencepost test`. A key belongs to the worker whose request wrote it.
//!
//! The harness reads the keys with a Lua script, the *snapshot*. A key outside database 0 is named with a prefix, as in `db3:job`.
//! An *entry* is the value of a string or one item of a collection, and the snapshot gives its SHA-1 hash. For an application, as opposed
//! to the workers of a lock library, only the expiry of keys matters, so the snapshot leaves out the values.

use std::collections::BTreeSet;
use std::process::Command;

use fencepost_document::collections::IntoTree;

use super::{
    Answer, Key, Keys, Profile, Replication, Service, Start, StoredState, connected, redis_state,
};
use crate::error::Result;
use crate::server::codec::resp::{Client, Resp, loaded_scripts};
use crate::server::codec::resp_keys;
use crate::server::{Server, redis};
use crate::time::Millis;

pub(super) const PROFILE: Profile = Profile {
    name: "Redis",
    version: |it| {
        if it.log().contains("Valkey version=") {
            format!("(Valkey) {}", it.logged_version("version="))
        } else {
            it.logged_version("version=")
        }
    },
    ready: redis::READY,
    stop_signal: redis::STOP,
    has_timers: false,
    start: Start::SingleThreaded,
    create: |_, _| Ok(Box::<Redis>::default()),
    codec: || Box::new(Resp),
};

/// Lists the name, type, value, entries and time to live of each key, and the shortest time to live of its fields.
/// SCAN, unlike KEYS, deletes the keys that have expired, and HRANDFIELD does so for fields. HPTTL needs Redis 7.4.
///
/// With the argument `times`, the script lists only the keys that have an expiry, and no values. The further arguments name the keys
/// that had an expiry last time. If the server counts no other such keys, no other key is read.
const SNAPSHOT: &str = "
    local function times_to_live(key, kind, items)
        local whole, fields = redis.call('PTTL', key), {}
        if kind ~= 'hash' then return whole, -1 end
        for i = 1, #items, 2 do
            local time = redis.pcall('HPTTL', key, 'FIELDS', 1, items[i])[1]
            if time and time ~= -1 then fields[#fields + 1] = math.max(time, 0) end
        end
        table.sort(fields)
        if #fields == #items / 2 and (whole < 0 or fields[#fields] < whole) then whole = fields[#fields] end
        return whole, fields[1] or -1
    end
    local function keyspace(database)
        return string.match(redis.call('INFO', 'keyspace'), 'db' .. database .. ':(%S*)') or 'expires=0'
    end
    local function names(database, prefix)
        local keys, cursor, is_all = {}, '0', ARGV[1] ~= 'times'
        for i = 2, #ARGV do
            local key = string.sub(ARGV[i], #prefix + 1)
            if prefix .. key == ARGV[i] and redis.call('PTTL', key) >= 0 then keys[#keys + 1] = key end
        end
        if not is_all then
            local counts = keyspace(database)
            is_all = string.find(counts, 'subexpiry=[1-9]') or string.find(counts, 'volatile_items=[1-9]')
            if not is_all and #keys == tonumber(string.match(counts, 'expires=(%d+)')) then return keys end
        end
        keys = {}
        repeat
            local page = redis.call('SCAN', cursor, 'COUNT', 1000)
            cursor = page[1]
            for _, key in ipairs(page[2]) do
                if is_all or redis.call('PTTL', key) >= 0 then keys[#keys + 1] = key end
            end
        until cursor == '0'
        return keys
    end
    local rows = {}
    for database in string.gmatch(redis.call('INFO', 'keyspace'), 'db(%d+):') do
        redis.call('SELECT', database)
        local prefix = database == '0' and '' or 'db' .. database .. ':'
        for _, key in ipairs(names(database, prefix)) do
            local kind, items, width, entries = redis.call('TYPE', key).ok, {}, 1, {}
            if ARGV[1] == 'times' and kind ~= 'hash' then kind = 'unread' end
            if kind == 'string' then items = {redis.call('GET', key)} end
            if kind == 'list' then items = redis.call('LRANGE', key, 0, -1) end
            if kind == 'set' then items = redis.call('SMEMBERS', key) end
            if kind == 'hash' then redis.pcall('HRANDFIELD', key) end
            if kind == 'hash' then items, width = redis.call('HGETALL', key), 2 end
            if kind == 'zset' then items, width = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES'), 2 end
            local shown = ARGV[1] == 'times' and {} or items
            for i = 1, #shown, width do
                entries[#entries + 1] = redis.sha1hex(table.concat(items, ' ', i, i + width - 1))
            end
            if kind ~= 'hash' or #items > 0 then
                rows[#rows + 1] =
                    {prefix .. key, kind, table.concat(shown), table.concat(entries), times_to_live(key, kind, items)}
            end
        end
    end
    return rows";

const SHA1_DIGITS: usize = 40;
const DATABASES: u8 = 16;

/// The request for an acknowledgement that `WAIT` makes a primary send to its replicas.
const GET_ACK: &[u8] = b"*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n";
/// Without heartbeats and timeouts, a link does not depend on the time between runs.
const REPLICATION: [[&str; 2]; 3] = [
    ["repl-diskless-sync", "no"],
    ["repl-ping-replica-period", "2000000000"],
    ["repl-timeout", "2000000000"],
];

#[derive(Default)]
struct Redis {
    client: Option<Client>,
    /// The port of its primary, if it is a replica.
    primary: Option<u16>,
    ignores_values: bool,
    /// The keys of the last snapshot, if values are ignored.
    expiring: BTreeSet<String>,
    /// The scripts that clients have loaded since the last start or reset. No command lists them.
    scripts: BTreeSet<Vec<u8>>,
    has_used_hidden_state: bool,
}

impl Redis {
    fn call(&mut self, words: &[&str]) -> Result<Vec<Vec<u8>>> {
        connected(&mut self.client)?.call(words)
    }

    fn configure_replication(&mut self) -> Result<()> {
        REPLICATION
            .iter()
            .try_for_each(|[name, value]| self.call(&["CONFIG", "SET", name, value]).map(drop))
    }

    fn replicate_from(&mut self, port: u16) -> Result<()> {
        self.configure_replication()?;
        self.call(&["REPLICAOF", "127.0.0.1", &port.to_string()])
            .map(drop)
    }

    /// Runs a command on a key, whose name may start with its database.
    fn call_on(&mut self, command: &str, key: &[u8]) -> Result<()> {
        let key = String::from_utf8_lossy(key);
        let prefixed = key.strip_prefix("db").and_then(|it| it.split_once(':'));
        let prefixed = prefixed.filter(|it| matches!(it.0.parse(), Ok(1..DATABASES)));
        let (database, key) = prefixed.unwrap_or(("0", &key));
        self.call(&["SELECT", database])?;
        self.call(&[command, key]).map(drop)
    }
}

impl Replication for Redis {
    fn new_replica(&self) -> Box<dyn Service> {
        Box::new(Redis {
            ignores_values: self.ignores_values,
            ..Redis::default()
        })
    }

    fn lead(&mut self) -> Result<()> {
        self.configure_replication()
    }

    fn follow(&mut self, server: &mut Server, _: &Server, port: u16) -> Result<()> {
        self.primary = Some(port);
        server.id().map_or(Ok(()), |_| self.replicate_from(port))
    }

    fn promote(&mut self) -> Result<bool> {
        self.primary = None;
        self.call(&["REPLICAOF", "NO", "ONE"]).map(|_| true)
    }

    /// A replica is listed as online before it has loaded the data, but it acknowledges an offset only afterwards.
    fn streaming_replicas(&mut self) -> Result<usize> {
        let info = self.call(&["INFO", "replication"])?.concat();
        let info = String::from_utf8_lossy(&info);
        // This message is replicated, so it gives the replicas an offset above zero to acknowledge.
        if info.contains("master_repl_offset:0") {
            self.call(&["PUBLISH", "fencepost", ""])?;
        }
        Ok(info
            .lines()
            .filter(|it| it.contains("state=online") && !it.contains("offset=0,"))
            .count())
    }

    /// Sends three PINGs. Redis can answer the first before it handles other input of the same turn of its event loop, and the second
    /// before it has sent the effects of that input.
    fn handle_input(&mut self) -> Result<()> {
        (0..3).try_for_each(|_| self.call(&["PING"]).map(drop))
    }

    fn has_write(&self, stream: &[u8]) -> bool {
        stream != GET_ACK
    }
}

impl Service for Redis {
    fn command(&mut self, _: &Server, port: u16) -> Result<Command> {
        redis::command(port)
    }

    fn connect(&mut self, server: &Server, port: u16) -> Result<()> {
        let _ = std::fs::remove_file(server.directory().join("dump.rdb")); // Only `save` leaves one.
        self.client = Some(Client::connect(port)?);
        self.scripts.clear();
        // Keeps the snapshot from resetting the idle time of keys. It needs Redis 7.2.
        let _ = self.call(&["CLIENT", "NO-TOUCH", "ON"]);
        self.primary.map_or(Ok(()), |it| self.replicate_from(it))
    }

    fn reset(&mut self) -> Result<()> {
        if self.primary.is_none() {
            self.call(&["FLUSHALL"])?;
        }
        self.call(&["SCRIPT", "FLUSH"])?;
        self.scripts.clear();
        self.has_used_hidden_state = false;
        self.call(&["CONFIG", "SET", "notify-keyspace-events", ""])?;
        let _ = self.call(&["FUNCTION", "FLUSH"]); // Redis 6 has no functions.
        Ok(())
    }

    fn replication(&mut self) -> Result<&mut dyn Replication> {
        Ok(self)
    }

    /// The query runs in a script, where no command can block or subscribe.
    fn answer(&mut self, query: &str) -> Result<Answer> {
        let words = shlex::split(query).unwrap_or_default();
        let script = ["EVAL", "return redis.pcall(unpack(ARGV))", "0"];
        let command = Vec::from_iter(script.into_iter().chain(words.iter().map(String::as_str)));
        self.call(&["SELECT", "0"])?;
        let lines = connected(&mut self.client)?.try_call(&command)?;
        let arguments = Vec::from_iter(words.iter().skip(1).map(|it| it.clone().into_bytes()));
        let name = words.first().map(|it| it.to_uppercase());
        Ok(Answer {
            output: lines.map(|it| it.join(&b'\n')),
            targets: resp_keys::keys(&name.unwrap_or_default(), &arguments),
        })
    }

    fn ignore_keys(&mut self) {
        self.ignores_values = true;
    }

    fn write_count(&mut self) -> Result<Option<u64>> {
        let info = self.call(&["INFO", "persistence"])?.concat();
        let info = String::from_utf8_lossy(&info);
        Ok(info.lines().find_map(|it| {
            it.strip_prefix("rdb_changes_since_last_save:")?
                .parse()
                .ok()
        }))
    }

    fn stored_state(&mut self) -> Result<Option<StoredState>> {
        let keys = redis_state::keys(connected(&mut self.client)?)?;
        Ok(keys.map(|mut contents| {
            contents.extend(self.scripts.iter().cloned());
            StoredState {
                contents,
                ..StoredState::default()
            }
        }))
    }

    fn note_request(&mut self, request: &[u8]) {
        // Only the state of an application is compared.
        if self.ignores_values {
            self.scripts.extend(loaded_scripts(request));
            self.has_used_hidden_state |= redis_state::uses_hidden_state(request);
        }
    }

    fn has_used_hidden_state(&self) -> bool {
        self.has_used_hidden_state
    }

    fn save(&mut self) -> Result<()> {
        self.call(&["SAVE"]).map(drop)
    }

    fn keys(&mut self, now: Millis) -> Result<Keys> {
        // Redis handles the PING in the same turn of its event loop as the earlier input, or in a later one.
        self.call(&["PING"])?;
        let detail = if self.ignores_values {
            "times"
        } else {
            "values"
        };
        let known = std::mem::take(&mut self.expiring);
        let script = ["EVAL", SNAPSHOT, "0", detail].into_iter();
        let rows = self.call(&Vec::from_iter(
            script.chain(known.iter().map(String::as_str)),
        ))?;
        // The reply is a flat list, with the six values of the snapshot for each key.
        let rows = rows.as_chunks::<6>().0;
        if self.ignores_values {
            self.expiring
                .extend(rows.iter().map(|it| String::from_utf8_lossy(&it[0]).into()));
        }
        // The snapshot can expire keys. Redis may answer it before it notifies other clients, but does both in one turn.
        self.call(&["PING"])?;
        let expiry = |time_to_live: &[u8]| {
            let time_to_live = String::from_utf8_lossy(time_to_live).parse::<Millis>();
            // A negative number means no expiry, and does not parse. The key is first gone one millisecond after its time to live.
            time_to_live.ok().map(|it| now + it + 1)
        };
        let key = |[name, kind, value, entries, key_time, field_time]: &[Vec<u8>; 6]| {
            let key = Key {
                is_collection: kind != b"string",
                value: value.clone(),
                entries: entries.chunks(SHA1_DIGITS).map(Vec::from).into_set(),
                expires: expiry(key_time),
                entry_expires: expiry(field_time),
                ..Key::default()
            };
            (name.clone(), key)
        };
        Ok(rows.iter().map(key).into_map())
    }

    fn delete(&mut self, name: &[u8], _: &Key) -> Result<()> {
        self.call_on("DEL", name)
    }

    fn watch(&mut self, key: &[u8]) -> Result<()> {
        self.call_on("WATCH", key)
    }

    /// The transaction is aborted, and so does not return PONG, exactly if the watched key was written.
    fn unwatch(&mut self) -> Result<bool> {
        self.call(&["MULTI"])?;
        self.call(&["PING"])?;
        Ok(self.call(&["EXEC"])? != [b"PONG"])
    }
}
