//! Starts and observes PostgreSQL. `pg_locks` shows which session has an advisory lock or a table lock. A lease in a row is not
//! observed.
//!
//! `fencepost test` runs either *workers*, which use a lock library, or an application with its own `setup` and checks. For workers, the
//! server lists its locks as *keys*, and can also be the *store*, whose table `data` the lock protects. One cluster serves many runs, so
//! `reset` drops what a run has created. If that leaves something behind, the cluster is *spoiled*, and the next start creates it anew.

use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::process::Command;

use bytes::BytesMut;
use fencepost_document::collections::IntoTree;
use postgres_protocol::message::backend::Message;
use postgres_protocol::message::frontend;

use super::postgres_state::{Rows, StateReader};
use super::{
    Answer, CommitPosition, Commits, Key, Keys, Profile, Replication, Service, SessionWait, Start,
    StoredState, connected,
};
use crate::error::{Error, Result};
use crate::findings::UndelayedCommit;
use crate::server::codec::Session;
use crate::server::codec::postgres::{self as codec, columns, error_text};
use crate::server::codec::sql::Sql;
use crate::server::codec::text::word;
use crate::server::postgres::{self, Cluster};
use crate::server::{Server, connect};
use crate::time::Millis;

pub(super) const PROFILE: Profile = Profile {
    name: "PostgreSQL",
    version: |it| it.logged_version("starting PostgreSQL "),
    // A replica accepts "read-only connections".
    ready: "ready to accept",
    stop_signal: postgres::STOP,
    has_timers: true,
    // After a crash, the server sleeps until its checkpointer has started.
    start: Start::Sleeping,
    create: |server, _| {
        let cluster = Cluster::with_superuser(server, SUPERUSER)?;
        cluster.trust_local_socket(server)?;
        Ok(Box::new(Postgres {
            cluster,
            stream: None,
            is_store: false,
            has_role: false,
            lists_locks: true,
            clean_state: Rows::new(),
            is_spoiled: false,
            state: StateReader::default(),
        }))
    },
    codec: || Box::<codec::Postgres>::default(),
};

/// Programs log in under the usual name. It is a superuser only for the `setup` and the checks of an application.
const ROLE: &str = "postgres";
/// The harness's own role, with a name that no `setup` wants.
const SUPERUSER: &str = "fencepost_harness";
/// The settings of the harness's own session. They override what `setup` sets for the database, or for all roles.
const SESSION: [(&str, &str); 7] = [
    ("user", SUPERUSER),
    ("database", "postgres"),
    ("default_transaction_read_only", "off"),
    ("search_path", "public"),
    ("statement_timeout", "0"),
    ("synchronous_commit", "local"),
    ("client_encoding", "UTF8"),
];
const STATISTICS: &str = "pg_stat_statements";

/// Shows whatever a superuser has left that dropping the objects of [`ROLE`] does not remove. Each object in a schema has a
/// row in `pg_depend`. The objects of `template1` cannot be seen from here, so any session there counts.
const STATE: &str = "
    SELECT (oid, datname, datdba, datacl, datconnlimit, datallowconn, datistemplate)::text FROM pg_database
    UNION ALL SELECT it::text FROM pg_authid it
    UNION ALL SELECT it::text FROM pg_auth_members it
    UNION ALL SELECT it::text FROM pg_db_role_setting it
    UNION ALL SELECT it::text FROM pg_namespace it WHERE nspname !~ '^pg_(toast_)?temp_'
    UNION ALL SELECT it::text FROM pg_tablespace it
    UNION ALL SELECT it::text FROM pg_shdescription it
    UNION ALL SELECT slot_name::text FROM pg_replication_slots
    UNION ALL SELECT (SELECT count(*) FROM pg_depend) || ' ' || (SELECT count(*) FROM pg_shdepend)
    UNION ALL SELECT datname::text FROM pg_stat_database it WHERE datname = 'template1' AND to_jsonb(it)->>'sessions' <> '0'
    ORDER BY 1";

/// Lists the name and the session of each lock. Locks that are shared or have no name, such as row locks, are named after their session.
const LOCKS: &str = "
    PREPARE locks AS SELECT CASE
        WHEN locktype = 'advisory' AND mode = 'ExclusiveLock' THEN 'advisory:' || CASE objsubid
            WHEN 1 THEN (classid::int8 << 32 | objid::int8)::text ELSE classid::int4 || ',' || objid::int4 END
        WHEN locktype = 'relation' AND mode IN ('ExclusiveLock', 'AccessExclusiveLock')
            THEN 'table:' || relation::regclass
        ELSE 'session:' || pid END, pid
    FROM pg_locks WHERE granted AND locktype <> 'virtualxid' AND pid <> pg_backend_pid()";

/// Lists the unlogged tables and sequences that are not empty. Unlike `pg_relation_size`, this never waits for a worker's lock.
const UNLOGGED: &str = "
    SELECT CASE relkind WHEN 'S' THEN 'sequence' ELSE 'table' END, relname FROM pg_class
    WHERE relpersistence = 'u' AND relkind IN ('r', 'S') AND (pg_stat_file(pg_relation_filepath(oid), true)).size > 0
    ORDER BY relname";

/// Creates the table `data`, with a trigger that logs each write. Reading the table would not be enough, because one commit can unblock
/// another in the same step, and a worker may lock the table itself.
const LOG: &str = "
    CREATE SCHEMA fencepost;
    CREATE TABLE fencepost.writes (id bigserial, value text, pid int DEFAULT pg_backend_pid());
    CREATE FUNCTION fencepost.log() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
        AS 'BEGIN INSERT INTO fencepost.writes (value) VALUES (NEW.value); RETURN NULL; END';
    CREATE TABLE data (value text NOT NULL, fence bigint NOT NULL DEFAULT 0);
    CREATE TRIGGER log AFTER INSERT OR UPDATE ON data FOR EACH ROW EXECUTE FUNCTION fencepost.log()";
const NEW_WRITES: &str =
    "WITH new AS (DELETE FROM fencepost.writes RETURNING *) SELECT value, pid FROM new ORDER BY id";

/// Commits are asynchronous unless a worker asks otherwise. No timeout ends a link, and little WAL is kept to be copied.
const REPLICATION: [&str; 7] = [
    "synchronous_commit = local",
    "synchronous_standby_names = 'ANY 1 (*)'",
    "wal_sender_timeout = 0",
    "wal_receiver_timeout = 0",
    "checkpoint_timeout = '1d'",
    "wal_recycle = off",
    "wal_init_zero = off",
];

/// The most that a commit without a logged change adds to the log: its own record, and the header of a page.
const BARE_COMMIT_BYTES: u32 = 80;

struct Postgres {
    cluster: Cluster,
    stream: Option<TcpStream>,
    is_store: bool,
    /// Whether the cluster already has the role under which programs log in.
    has_role: bool,
    /// Whether `keys` lists the locks. This is false exactly when an application is tested.
    lists_locks: bool,
    /// The [`STATE`] of a new cluster.
    clean_state: Rows,
    is_spoiled: bool,
    state: StateReader,
}

impl Postgres {
    fn query(&mut self, sql: &str) -> Result<Rows> {
        let mut request = BytesMut::new();
        frontend::query(sql, &mut request)?;
        self.send(&request)
            .map_err(|error| Error::new(format!("{error}, for {}", word(sql.as_bytes()))))
    }

    fn drop_objects(&mut self) -> Result<()> {
        self.query(&format!(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity \
                 WHERE backend_type = 'client backend' AND pid <> pg_backend_pid(); \
             DROP OWNED BY {ROLE}; ALTER ROLE {ROLE} NOSUPERUSER; ALTER ROLE {ROLE} RESET ALL; \
             GRANT ALL ON SCHEMA public TO {ROLE}; GRANT ALL ON DATABASE postgres TO {ROLE}"
        ))
        .map(drop)
    }

    /// Drops the objects of an application, and returns whether that has left the server as good as new.
    fn clean_up(&mut self) -> Result<bool> {
        // Statistics outlive their extension.
        let statistics = self.query(&format!(
            "SELECT 1 FROM pg_extension WHERE extname = '{STATISTICS}'"
        ))?;
        let file = self
            .query("SELECT pg_read_file('postgresql.auto.conf')")?
            .concat()
            .concat();
        let is_own = |line: &str| {
            let name = line.split(' ').next();
            line.starts_with('#') || REPLICATION.iter().any(|it| it.split(' ').next() == name)
        };
        if !statistics.is_empty() || !String::from_utf8_lossy(&file).lines().all(is_own) {
            return Ok(false);
        }
        self.drop_objects()?;
        Ok(self.query(STATE)? == self.clean_state)
    }

    fn is_replica(&mut self) -> Result<bool> {
        Ok(self.query("SELECT pg_is_in_recovery()")? == [[b"t"]])
    }

    fn send(&mut self, request: &[u8]) -> Result<Rows> {
        self.try_send(request)?.map_err(no_answer)
    }

    /// Sends a request. The inner error is the server's error message, and the outer error is a failure of the connection.
    fn try_send(&mut self, request: &[u8]) -> Result<Result<Rows, String>> {
        exchange(connected(&mut self.stream)?, request).map_err(no_answer)
    }
}

fn no_answer(cause: impl std::fmt::Display) -> Error {
    Error::new(format!("PostgreSQL did not answer: {cause}"))
}

fn exchange(stream: &mut TcpStream, request: &[u8]) -> io::Result<Result<Rows, String>> {
    stream.write_all(request)?;
    let (mut rows, mut reply, mut chunk) = (Rows::new(), BytesMut::new(), [0; 4096]);
    let mut error = None;
    loop {
        match Message::parse(&mut reply)? {
            Some(Message::ReadyForQuery(_) | Message::AuthenticationCleartextPassword) => {
                return Ok(error.map_or(Ok(rows), Err));
            }
            Some(Message::ErrorResponse(body)) => error = Some(error_text(&body)?),
            Some(Message::DataRow(row)) => {
                rows.push(
                    columns(&row)?
                        .iter()
                        .map(|it| it.unwrap_or_default().into())
                        .collect(),
                );
            }
            Some(_) => {}
            None => match stream.read(&mut chunk)? {
                0 => {
                    return Err(error.map_or(io::ErrorKind::UnexpectedEof.into(), io::Error::other));
                }
                length => reply.extend_from_slice(&chunk[..length]),
            },
        }
    }
}

impl Replication for Postgres {
    fn new_replica(&self) -> Box<dyn Service> {
        Box::new(Postgres {
            cluster: self.cluster.clone(),
            stream: None,
            is_store: false,
            has_role: true,
            lists_locks: self.lists_locks,
            clean_state: self.clean_state.clone(),
            is_spoiled: false,
            state: StateReader::default(),
        })
    }

    fn lead(&mut self) -> Result<()> {
        for setting in REPLICATION {
            self.query(&format!("ALTER SYSTEM SET {setting}"))?;
        }
        self.query("SELECT pg_reload_conf()")?;
        self.query("CHECKPOINT").map(drop)
    }

    /// All processes of the primary sleep, so a copy of its directory is consistent.
    fn follow(&mut self, server: &mut Server, primary: &Server, port: u16) -> Result<()> {
        server.stop();
        let source = primary.directory().join("data").display().to_string();
        let source = shlex::try_quote(&source).map_err(Error::new)?;
        let setting = format!(
            "primary_conninfo = 'host=127.0.0.1 port={port} user={SUPERUSER} password={} sslmode=disable gssencmode=disable'\n",
            self.cluster.password()
        );
        server.write_file("primary.conf", setting)?;
        server.run_script(&format!(
            "rm -rf data; cp -a {source} data; cd data; rm postmaster.pid; : >standby.signal; cat ../primary.conf >>postgresql.conf"
        ))
    }

    fn promote(&mut self) -> Result<bool> {
        Ok(self
            .query("SELECT pg_promote(false) WHERE pg_is_in_recovery()")?
            .is_empty())
    }

    fn streaming_replicas(&mut self) -> Result<usize> {
        Ok(self.query("SELECT pid FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum'")?.len())
    }
}

impl Service for Postgres {
    fn command(&mut self, server: &Server, port: u16) -> Result<Command> {
        if std::mem::take(&mut self.is_spoiled) {
            self.cluster.renew(server)?;
            self.cluster.trust_local_socket(server)?;
            self.has_role = false;
        }
        let mut command = self.cluster.command(port);
        command.args(["-c", "unix_socket_directories=.."]);
        if self.cluster.has_library(STATISTICS) {
            command.args(["-c", &format!("shared_preload_libraries={STATISTICS}")]);
        }
        // Background work would only add timers.
        for setting in [
            "autovacuum=off",
            "bgwriter_delay=10s",
            "wal_writer_delay=10s",
            "shared_buffers=8MB",
        ] {
            command.args(["-c", setting]);
        }
        Ok(command)
    }

    fn connect(&mut self, _: &Server, port: u16) -> Result<()> {
        self.stream = Some(connect(port)?);
        self.state.note_new_session();
        let mut request = BytesMut::new();
        frontend::startup_message(SESSION, &mut request)?;
        self.send(&request.split())?;
        frontend::password_message(self.cluster.password().as_bytes(), &mut request)?;
        self.send(&request)?;
        if !std::mem::replace(&mut self.has_role, true) {
            self.query(&format!("CREATE ROLE {ROLE} LOGIN"))?;
            self.drop_objects()?;
            self.clean_state = self.query(STATE)?;
        }
        self.query(LOCKS).map(drop)
    }

    fn replication(&mut self) -> Result<&mut dyn Replication> {
        Ok(self)
    }

    fn reset(&mut self) -> Result<()> {
        self.state.note_reset();
        if self.is_replica()? {
            return Ok(());
        }
        if self.lists_locks {
            self.drop_objects()?;
        } else {
            // Dropping the objects fails if the objects of other roles depend on them.
            self.is_spoiled = self.clean_up() != Ok(true);
        }
        if self.is_store {
            // The role does not get the TRIGGER privilege, by which a worker could make the superuser run its code.
            self.query(&format!(
                "DELETE FROM data; INSERT INTO data VALUES (''); DELETE FROM fencepost.writes; \
                 GRANT SELECT, INSERT, UPDATE, DELETE ON data TO {ROLE}"
            ))?;
        }
        Ok(())
    }

    /// The rollback also undoes what the query has set.
    fn answer(&mut self, query: &str) -> Result<Answer> {
        let mut request = BytesMut::new();
        frontend::query(&format!("BEGIN READ ONLY; {query}"), &mut request)?;
        let rows = self.try_send(&request)?;
        self.query("ROLLBACK")?;
        Ok(Answer {
            output: rows
                .map(|rows| Vec::from_iter(rows.iter().map(|it| it.join(&b'|'))).join(&b'\n')),
            targets: Sql::new(query.as_bytes()).tables(),
        })
    }

    /// Only the end of its session takes a lock away.
    fn delete(&mut self, _: &[u8], key: &Key) -> Result<()> {
        key.session.map_or(Ok(()), |it| {
            self.query(&format!("SELECT pg_terminate_backend({it})"))
                .map(drop)
        })
    }

    fn can_delay_commits(&self) -> bool {
        true
    }

    fn commit_position(&mut self) -> Result<CommitPosition> {
        let row = self
            .query("SELECT txid_current_snapshot(), pg_current_wal_insert_lsn()")?
            .concat();
        let [snapshot, log] = [0, 1].map(|it| String::from_utf8_lossy(&row[it]).into_owned());
        Ok(CommitPosition { snapshot, log })
    }

    /// A commit without a logged change never waits. For the commit of `NOTIFY` or of a temporary table, that does not hide any race.
    fn undelayed_commit(&mut self, since: &CommitPosition) -> Result<Option<UndelayedCommit>> {
        let (CommitPosition { snapshot, log }, end) = (since, self.commit_position()?.log);
        // There is one row for each transaction that has committed since then. It says whether the log has grown by a real change.
        let commits = self.query(&format!(
            "SELECT pg_wal_lsn_diff('{end}', '{log}') > {BARE_COMMIT_BYTES} \
             FROM generate_series(txid_snapshot_xmin('{snapshot}'), txid_snapshot_xmax(txid_current_snapshot()) - 1) id \
             WHERE NOT txid_visible_in_snapshot(id, '{snapshot}') AND txid_status(id) = 'committed'"
        ))?;
        Ok(match commits.first() {
            Some(is_logged) if *is_logged == [b"t"] => Some(UndelayedCommit::Asynchronous),
            Some(_) if !self.unlogged_state()?.is_empty() => Some(UndelayedCommit::Unlogged),
            _ => None,
        })
    }

    fn sessions(&mut self, wait: SessionWait) -> Result<Vec<Session>> {
        let event = match wait {
            SessionWait::Request => "ClientRead",
            SessionWait::Commit => "SyncRep",
        };
        let ids = self.query(&format!(
            "SELECT pid FROM pg_stat_get_activity(NULL) WHERE wait_event = '{event}' ORDER BY pid"
        ))?;
        let parse = |id: &Vec<u8>| String::from_utf8_lossy(id).parse().map_err(no_answer);
        ids.iter().flatten().map(parse).collect()
    }

    /// This cancels only the wait. The commit succeeds, with a warning that the codec removes.
    fn complete_commit(&mut self, session: Session) -> Result<()> {
        self.query(&format!("SELECT pg_cancel_backend({session})"))
            .map(drop)
    }

    /// A commit waits for a standby that does not exist. The server itself then holds it where a slow disk would.
    fn set_commits(&mut self, commits: Commits) -> Result<()> {
        let changes: &[_] = match commits {
            Commits::NewOnesWait => &["SET synchronous_standby_names = absent"],
            Commits::OneWaits(_) => &["SET synchronous_commit = local"],
            Commits::Immediate => &[
                "RESET synchronous_standby_names",
                "RESET synchronous_commit",
            ],
        };
        for change in changes {
            self.query(&format!("ALTER SYSTEM {change}"))?;
        }
        self.query("SELECT pg_reload_conf()").map(drop)
    }

    fn unlogged_state(&mut self) -> Result<Vec<String>> {
        let rows = self.query(UNLOGGED)?.into_iter();
        Ok(rows
            .map(|it| format!("the unlogged {} {}", word(&it[0]), word(&it[1])))
            .collect())
    }

    fn stored_state(&mut self) -> Result<Option<StoredState>> {
        let stream = connected(&mut self.stream)?;
        self.state.read(&mut |sql| {
            let mut request = BytesMut::new();
            frontend::query(sql, &mut request)?;
            Ok(exchange(stream, &request).map_err(no_answer)?.ok())
        })
    }

    fn unchanged_state(&self) -> Option<StoredState> {
        self.state.last.clone()
    }

    fn note_request(&mut self, request: &[u8]) {
        // Only the state of an application is compared.
        if !self.lists_locks {
            self.state.note_request(request);
        }
    }

    fn has_used_hidden_state(&self) -> bool {
        self.state.has_used_hidden_state
    }

    fn is_spoiled(&self) -> bool {
        self.is_spoiled
    }

    fn private_socket(&self, port: u16) -> Option<String> {
        Some(format!(".s.PGSQL.{port}"))
    }

    fn set_privileged(&mut self, is_privileged: bool) -> Result<bool> {
        let prefix = if is_privileged { "" } else { "NO" };
        self.query(&format!("ALTER ROLE {ROLE} {prefix}SUPERUSER"))
            .map(|_| true)
    }

    fn become_store(&mut self) -> Result<()> {
        self.is_store = true;
        self.query(LOG).map(drop)
    }

    fn data(&mut self, _: &Keys) -> Result<Vec<(Vec<u8>, Option<Session>)>> {
        // The columns are the value and the process id of the writer's session.
        let write = |row: Vec<Vec<u8>>| {
            (
                row[0].clone(),
                String::from_utf8_lossy(&row[1]).parse().ok(),
            )
        };
        Ok(self.query(NEW_WRITES)?.into_iter().map(write).collect())
    }

    fn ignore_keys(&mut self) {
        self.lists_locks = false;
    }

    fn was_asked(&self) -> bool {
        self.lists_locks
    }

    fn keys(&mut self, _: Millis) -> Result<Keys> {
        if !self.lists_locks {
            return Ok(Keys::new());
        }
        // The columns are the name of the lock and the process id of its session.
        let key = |row: Vec<Vec<u8>>| {
            let session = String::from_utf8_lossy(&row[1]).parse().ok();
            (
                row[0].clone(),
                Key {
                    session,
                    ..Key::default()
                },
            )
        };
        Ok(self.query("EXECUTE locks")?.into_iter().map(key).into_map())
    }
}
