//! A server on the virtual clock: the data store, or one node of the lock service.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::process::CommandExt;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use nix::unistd::Pid;

use super::clock::{self, Clock, Timer};
use super::{quiescence, resp, znodes};
use crate::error::{Error, Result};
use crate::options::ServerKind;
use crate::schedule::Millis;
use crate::server::postgres::Cluster;
use crate::server::{Server, free_ports, postgres, redis, zookeeper};

/// Lists the name, type, value, entries and time to live of each key in the given databases. SCAN, unlike KEYS, deletes the
/// keys that have expired.
const SNAPSHOT: &str = "
    local rows = {}
    for database in string.gmatch(ARGV[1], '%d+') do
        redis.call('SELECT', database)
        local prefix, cursor = database == '0' and '' or 'db' .. database .. ':', '0'
        repeat
            local page = redis.call('SCAN', cursor, 'COUNT', 1000)
            cursor = page[1]
            for _, key in ipairs(page[2]) do
                local kind, items, width, entries = redis.call('TYPE', key).ok, {}, 1, {}
                if kind == 'string' then items = {redis.call('GET', key)} end
                if kind == 'list' then items = redis.call('LRANGE', key, 0, -1) end
                local value = table.concat(items)
                if kind == 'set' then items = redis.call('SMEMBERS', key) end
                if kind == 'hash' then items, width = redis.call('HGETALL', key), 2 end
                if kind == 'zset' then items, width = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES'), 2 end
                for i = 1, #items, width do
                    entries[#entries + 1] = redis.sha1hex(table.concat(items, ' ', i, i + width - 1))
                end
                rows[#rows + 1] = {prefix .. key, kind, value, table.concat(entries), redis.call('PTTL', key)}
            end
        until cursor == '0'
    end
    return rows";

/// Workers log in under the usual name, but not as a superuser.
const POSTGRES_ROLE: &str = "postgres";
/// Another process can take a free port before the server does.
const START_ATTEMPTS: usize = 3;

/// A key of a Redis server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Key {
    pub(super) is_string: bool,
    /// Of a string, or the joined items of a list. Otherwise empty.
    pub(super) value: Vec<u8>,
    /// A string has one entry. Other types have one for each item, field with its value, or member with its score.
    pub(super) entries: Entries,
    /// The first time at which it is gone.
    pub(super) expires: Option<Millis>,
}

/// SHA-1 digests, in hexadecimal.
pub(super) type Entries = BTreeSet<[u8; 40]>;
pub(super) type Keys = BTreeMap<Vec<u8>, Key>;

enum Backend {
    Redis(Option<resp::Client>),
    Zookeeper { tick: Millis },
    Postgres(Cluster),
}

pub(super) struct Node {
    backend: Backend,
    server: Server,
    clock: Clock,
    stop: Arc<AtomicBool>,
    now: Millis,
    pub(super) port: u16,
    /// The databases of Redis that workers have selected.
    pub(super) databases: BTreeSet<u8>,
    /// As of the last [`Node::settle`]. Only Redis has keys, and only the others have timers.
    pub(super) keys: Keys,
    pub(super) next_timer: Option<Timer>,
}

/// ZooKeeper rounds the end of a session up to a multiple of this.
pub(super) fn tick(lease: Millis) -> Millis {
    lease / 10
}

impl Node {
    pub(super) fn start(kind: ServerKind, lease: Millis, stop: &Arc<AtomicBool>) -> Result<Node> {
        let signal = match kind {
            ServerKind::Redis => redis::STOP,
            ServerKind::Zookeeper => zookeeper::STOP,
            ServerKind::Postgres => postgres::STOP,
        };
        let server = Server::new(signal, Arc::clone(stop))?;
        let page = server.write_file("server.clock", [0; clock::SIZE])?;
        let clock = Clock::open(page, server.write_file("clock.so", clock::LIBRARY)?, signal)?;
        clock.mark_as_server()?;
        let backend = match kind {
            ServerKind::Redis => Backend::Redis(None),
            ServerKind::Zookeeper => Backend::Zookeeper { tick: tick(lease) },
            ServerKind::Postgres => {
                let cluster = Cluster::create(&server)?;
                cluster.trust(&server, POSTGRES_ROLE)?;
                Backend::Postgres(cluster)
            }
        };
        let mut node = Node {
            backend,
            server,
            clock,
            stop: Arc::clone(stop),
            now: 0,
            port: 0,
            databases: [0].into(),
            keys: Keys::new(),
            next_timer: None,
        };
        node.launch()?;
        node.sql(&format!("CREATE ROLE {POSTGRES_ROLE} LOGIN"))?;
        Ok(node)
    }

    fn launch(&mut self) -> Result<()> {
        let mut result = self.launch_on_free_port();
        for _ in 1..START_ATTEMPTS {
            if matches!(&result, Err(Error::Failed(log)) if log.contains("already in use")) {
                result = self.launch_on_free_port();
            }
        }
        result?;
        if !self.clock.is_attached(self.process()?) {
            return Err(Error::new(
                "a server did not load the virtual clock; it must be linked with glibc, \
                 and TMPDIR must not be mounted with `noexec`",
            ));
        }
        if let Backend::Redis(client) = &mut self.backend {
            *client = Some(resp::Client::connect(self.port)?);
        }
        self.settle()
    }

    fn launch_on_free_port(&mut self) -> Result<()> {
        self.server.stop();
        self.clock.clear_timers()?;
        [self.port] = free_ports()?;
        let (mut command, ready) = match &self.backend {
            Backend::Redis(_) => (redis::command(self.port)?, redis::READY),
            Backend::Zookeeper { tick } => (
                zookeeper::command(&self.server, self.port, *tick)?,
                zookeeper::READY,
            ),
            Backend::Postgres(cluster) => {
                let mut command = cluster.command(self.port);
                command.args(["-c", "autovacuum=off"]);
                (command, postgres::READY)
            }
        };
        // Ctrl-C in a terminal must reach only the harness, which stops the servers.
        self.clock.attach(command.process_group(0));
        // After a crash, PostgreSQL can sleep until its checkpointer has started, while the clock stands still.
        let is_postgres = matches!(self.backend, Backend::Postgres(_));
        self.server
            .start_with(command, ready, || match is_postgres {
                true => self.clock.end_waits(),
                false => Ok(()),
            })
    }

    fn process(&self) -> Result<Pid> {
        let id = self.server.id().map(|it| Pid::from_raw(it.cast_signed()));
        id.ok_or_else(|| Error::new("a server has stopped"))
    }

    fn redis(&mut self, words: &[&str]) -> Result<Vec<Vec<u8>>> {
        match &mut self.backend {
            Backend::Redis(Some(client)) => client.call(words),
            _ => Ok(Vec::new()),
        }
    }

    fn sql(&self, sql: &str) -> Result<()> {
        let Backend::Postgres(cluster) = &self.backend else {
            return Ok(());
        };
        let output = cluster.psql(self.port, sql).output().map_err(|error| {
            Error::new(format!(
                "cannot run `psql`: {error}; on Debian, install the package `postgresql-client`"
            ))
        })?;
        match output.status.success() {
            true => Ok(()),
            false => Err(Error::new(format!(
                "psql failed: {}",
                String::from_utf8_lossy(&output.stderr)
            ))),
        }
    }

    pub(super) fn speaks_resp(&self) -> bool {
        matches!(self.backend, Backend::Redis(_))
    }

    pub(super) fn version(&self) -> String {
        let (name, marker) = match self.backend {
            Backend::Redis(_) => ("Redis", "version="),
            Backend::Zookeeper { .. } => ("ZooKeeper", "zookeeper.version="),
            Backend::Postgres(_) => ("PostgreSQL", "starting PostgreSQL "),
        };
        format!("{name} {}", self.server.logged_version(marker))
    }

    pub(super) fn set_time(&mut self, now: Millis) -> Result<()> {
        self.now = now;
        self.clock.set(now)
    }

    /// Deletes all data, and what clients of earlier runs have left.
    pub(super) fn empty(&mut self) -> Result<()> {
        self.settle()?;
        match self.backend {
            Backend::Redis(_) => {
                self.redis(&["FLUSHALL"])?;
                self.redis(&["SCRIPT", "FLUSH"])?;
                self.redis(&["CONFIG", "SET", "notify-keyspace-events", ""])?;
                let _ = self.redis(&["FUNCTION", "FLUSH"]); // Redis 6 has no functions.
            }
            Backend::Zookeeper { .. } => znodes::delete_all(self.port)
                .map_err(|error| Error::new(format!("cannot empty ZooKeeper: {error}")))?,
            Backend::Postgres(_) => self.sql(&format!(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '{POSTGRES_ROLE}'; \
                 DROP OWNED BY {POSTGRES_ROLE}; GRANT ALL ON SCHEMA public TO {POSTGRES_ROLE}; \
                 GRANT ALL ON DATABASE postgres TO {POSTGRES_ROLE}"
            ))?,
        }
        self.settle()
    }

    /// Kills the server and starts it again, in no virtual time.
    pub(super) fn restart(&mut self, keeps_data: bool) -> Result<()> {
        if keeps_data {
            self.redis(&["SAVE"])?;
        }
        self.launch()?;
        let _ = std::fs::remove_file(self.server.directory().join("dump.rdb")); // Only Redis has one.
        if keeps_data { Ok(()) } else { self.empty() }
    }

    /// Starts to watch a key, by its name in [`Node::keys`], for writes. That includes those that change nothing.
    pub(super) fn watch(&mut self, key: &str) -> Result<()> {
        let mut databases = self.databases.iter();
        let prefixed = databases.find_map(|it| Some((*it, key.strip_prefix(&format!("db{it}:"))?)));
        let (database, key) = prefixed.filter(|it| it.0 != 0).unwrap_or((0, key));
        self.redis(&["SELECT", &database.to_string()])?;
        self.redis(&["WATCH", key]).map(drop)
    }

    /// Returns whether the watched key was written.
    pub(super) fn unwatch(&mut self) -> Result<bool> {
        self.redis(&["MULTI"])?;
        self.redis(&["PING"])?;
        Ok(self.redis(&["EXEC"])? != [b"PONG"])
    }

    pub(super) fn next_expiry(&self) -> Option<Millis> {
        self.keys.values().filter_map(|it| it.expires).min()
    }

    /// Returns whether a timer was due.
    pub(super) fn expire_due_timer(&self) -> Result<bool> {
        self.clock.expire_if_due(self.next_timer, self.now)
    }

    /// Waits until the server has handled all that it was sent, and has written its replies.
    pub(super) fn settle(&mut self) -> Result<()> {
        if !self.speaks_resp() {
            let tree = quiescence::wait(self.process()?, &self.stop, || Ok(false))?;
            let tree =
                tree.ok_or_else(|| Error::new(format!("{} never comes to rest", self.version())))?;
            self.next_timer = self.clock.timers(&tree.threads)?.into_iter().min();
            return Ok(());
        }
        // Redis handles the PING in the same turn of its event loop as the earlier input, or in a later one.
        self.redis(&["PING"])?;
        let rows = self.redis(&["EVAL", SNAPSHOT, "0", &format!("{:?}", self.databases)])?;
        let keys = rows
            .as_chunks()
            .0
            .iter()
            .map(|[name, kind, value, entries, time_to_live]| {
                let time_to_live = String::from_utf8_lossy(time_to_live).parse::<Millis>().ok();
                let key = Key {
                    is_string: kind == b"string",
                    value: value.clone(),
                    entries: entries.as_chunks().0.iter().copied().collect(),
                    expires: time_to_live.map(|it| self.now + it + 1),
                };
                (name.clone(), key)
            });
        self.keys = keys.collect();
        Ok(())
    }
}
