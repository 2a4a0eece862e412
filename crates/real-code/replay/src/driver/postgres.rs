//! Replays the requests of a model's execution on a real PostgreSQL server, with one advisory lock and one table.
//!
//! A waiter asks for the lock only when the model grants it, because a real wait queue would choose the next holder. The model's blocking
//! operation `take` therefore has two parts: `begin` runs when the client starts to wait, and `take` runs when it gets the lock.
//!
//! Each client has a connection with its own name for the lock, and may have a second connection for the data. With `pooled`, all clients
//! lock through one shared connection. The *admin* connection belongs to the replay itself.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use fencepost_harness::server::postgres::{Cluster, READY, STOP, SUPERUSER};
use fencepost_harness::server::{Server, free_ports};
use tokio::net::TcpStream;
use tokio_postgres::error::SqlState;
use tokio_postgres::{Client, NoTls, SimpleQueryMessage};

use super::runtime::block_on;
use super::{Config, Context, Driver, Mapping, REQUEST_TIMEOUT, Request, Snapshot, unmapped};
use crate::error::{Error, Result};
use crate::interrupt;
use crate::value::{Answer, Value};

pub(super) const MAPPING: Mapping = Mapping {
    service: "postgres",
    operations: &[
        "take",
        "nextval",
        "select",
        "update",
        "unlock",
        "disconnect",
    ],
    faults: &["end-session", "crash", "restart"],
    expiry: Some("end-idle-session"),
    owners: Some("lock"),
    start: Postgres::start,
};

const SCHEMA: &str = "CREATE SEQUENCE tokens; CREATE SEQUENCE versions; \
                      CREATE TABLE data AS SELECT '' AS value, 0 AS version, 0 AS token; \
                      CREATE VIEW newest AS SELECT * FROM data ORDER BY version DESC LIMIT 1";
const SESSION_ENDED: [SqlState; 3] = [
    SqlState::ADMIN_SHUTDOWN,
    SqlState::IDLE_SESSION_TIMEOUT,
    SqlState::IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
];
const HOLDERS: &str = "pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory'";
const ADMIN: &str = "the admin";
const POOL: &str = "the pool";

/// The cells of a result, or the reason why the server refused the statement.
type Reply = Result<Vec<String>, String>;

/// A PostgreSQL process, and named connections that open on first use.
struct Database {
    connections: BTreeMap<String, Client>,
    cluster: Cluster,
    port: u16,
    server: Server,
}

impl Database {
    fn create() -> Result<Database> {
        let server = Server::new(STOP, interrupt::FLAG.clone())?;
        let [port] = free_ports()?;
        let mut database = Database {
            connections: BTreeMap::new(),
            cluster: Cluster::create(&server)?,
            port,
            server,
        };
        database.start()?;
        database.admin(SCHEMA)?;
        Ok(database)
    }

    fn start(&mut self) -> Result<()> {
        self.connections.remove(ADMIN);
        Ok(self.server.start(self.cluster.command(self.port), READY)?)
    }

    async fn connect(&self, name: &str) -> Result<Client> {
        let stream = TcpStream::connect(("127.0.0.1", self.port))
            .await
            .map_err(Error::request)?;
        let mut config = tokio_postgres::Config::new();
        config
            .user(SUPERUSER)
            .password(self.cluster.password())
            .dbname("postgres")
            .application_name(name);
        let (client, connection) = config
            .connect_raw(stream, NoTls)
            .await
            .map_err(Error::request)?;
        tokio::spawn(connection);
        Ok(client)
    }

    fn query(&mut self, name: &str, sql: &str) -> Result<Reply> {
        if !self.connections.contains_key(name) {
            self.connections
                .insert(name.to_owned(), block_on(self.connect(name))?);
        }
        let error = match block_on(async { Ok(self.connections[name].simple_query(sql).await) })? {
            Ok(messages) => return Ok(Ok(messages.iter().flat_map(cells).collect())),
            Err(error) => error,
        };
        let message = error
            .as_db_error()
            .map_or(error.to_string(), |it| it.message().to_owned());
        match error.code() {
            Some(&SqlState::T_R_SERIALIZATION_FAILURE) => Ok(Err(message)),
            // A closed session is a refusal only if the server still runs.
            code if name != ADMIN && code.is_none_or(|it| SESSION_ENDED.contains(it)) => {
                self.admin("SELECT 1").and(Ok(Err(message)))
            }
            _ => Err(Error::request(message)),
        }
    }

    fn admin(&mut self, sql: &str) -> Result<Vec<String>> {
        self.query(ADMIN, sql)?.map_err(Error::request)
    }

    /// Runs and records a statement. A refused statement has no cells.
    fn send(&mut self, name: &str, sql: &str, context: &mut Context) -> Result<Vec<String>> {
        let reply = self.query(name, sql)?;
        let shown = reply
            .as_ref()
            .map_or_else(String::clone, |cells| format!("{cells:?}"));
        context.record(format!("{name}: {sql}"), shown);
        Ok(reply.unwrap_or_default())
    }

    fn is_open(&mut self, name: &str) -> Result<bool> {
        Ok(self.query(name, "")?.is_ok())
    }

    /// Replaces a connection that the server has closed.
    fn reconnect(&mut self, name: &str) -> Result<()> {
        if !self.is_open(name)? {
            self.connections.remove(name);
        }
        Ok(())
    }
}

struct Postgres {
    database: Database,
    /// How the table rejects stale writes: `off`, a fencing token on `writes`, a token on `reads` too, or a `row-version`.
    fence: &'static str,
    has_transaction_lock: bool,
    is_repeatable_read: bool,
    writes_in_lock_session: bool,
    shares_lock_session: bool,
    /// Whether a write inserts a new row, instead of updating the only row.
    inserts: bool,
    idle_timeout: Duration,
    /// The client that last locked through the shared session, until it unlocks. The server sees only the pool.
    borrower: Option<String>,
    /// The row's version and value when each client began to wait.
    before_lock: BTreeMap<String, Vec<String>>,
}

impl Postgres {
    fn start(config: &Config) -> Result<Box<dyn Driver>> {
        let locking = config.choice("locking", &["session", "transaction", "off"])?;
        let isolation = config.choice("isolation", &["read-committed", "repeatable-read"])?;
        let inserts = config.get("inserts")?;
        if inserts {
            config.choice("fence", &["off"])?;
        }
        Ok(Box::new(Postgres {
            inserts,
            idle_timeout: config.duration("idle-timeout")?,
            fence: config.choice("fence", &["off", "writes", "reads", "row-version"])?,
            has_transaction_lock: locking == "transaction",
            is_repeatable_read: isolation == "repeatable-read",
            writes_in_lock_session: config.get("same")? || locking == "transaction",
            shares_lock_session: config.get("pooled")? && locking == "session",
            borrower: None,
            before_lock: BTreeMap::new(),
            database: Database::create()?,
        }))
    }

    fn lock_session<'a>(&self, client: &'a str) -> &'a str {
        if self.shares_lock_session {
            POOL
        } else {
            client
        }
    }

    /// The name of the connection for the data. That is the lock's session if `uses_lock_session` is true, and otherwise the client's
    /// second connection.
    fn data_session(&mut self, client: &str, uses_lock_session: bool) -> Result<String> {
        if uses_lock_session {
            return Ok(self.lock_session(client).to_owned());
        }
        let name = format!("{client} (data)");
        self.database.reconnect(&name)?;
        Ok(name)
    }

    fn begin_transaction(&mut self, session: &str, context: &mut Context) -> Result<()> {
        let level = if self.is_repeatable_read {
            "REPEATABLE READ"
        } else {
            "READ COMMITTED"
        };
        self.database
            .send(session, &format!("BEGIN ISOLATION LEVEL {level}"), context)
            .map(drop)
    }

    /// The timeout applies only while the client holds the lock, because a waiter's session is idle here.
    fn set_idle_timeout(
        &mut self,
        client: &str,
        timeout: Duration,
        context: &mut Context,
    ) -> Result<()> {
        if !self.idle_timeout.is_zero() {
            let scope = if self.has_transaction_lock {
                "in_transaction_"
            } else {
                ""
            };
            let sql = format!("SET idle_{scope}session_timeout = {}", timeout.as_millis());
            self.database
                .send(self.lock_session(client), &sql, context)?;
        }
        Ok(())
    }

    fn nextval(&mut self, client: &str, context: &mut Context) -> Result<Answer> {
        let session = self.data_session(client, false)?;
        let cells = self
            .database
            .send(&session, "SELECT nextval('tokens')", context)?;
        Ok(Answer::results(vec![number(&cells.concat())?]))
    }

    fn take(&mut self, client: &str, context: &mut Context) -> Result<Answer> {
        let scope = if self.has_transaction_lock {
            "xact_"
        } else {
            ""
        };
        let sql = format!("SELECT nextval('tokens') WHERE pg_try_advisory_{scope}lock(1)");
        let cells = self
            .database
            .send(self.lock_session(client), &sql, context)?;
        let before = self.before_lock.remove(client);
        let ([token], Some([version, value])) = (&cells[..], before.as_deref()) else {
            return Ok(Answer::Refused);
        };
        self.borrower = Some(client.to_owned());
        self.set_idle_timeout(client, self.idle_timeout, context)?;
        Ok(Answer::Accepted {
            results: vec![number(token)?, number(version)?],
            // The transaction took its snapshot before it got the lock, so it sees the value from that time.
            data: (self.has_transaction_lock && self.is_repeatable_read).then(|| value.clone()),
        })
    }

    fn select(&mut self, request: &Request, context: &mut Context) -> Result<Answer> {
        // In the model, a read succeeds even after the lock's session has ended.
        let uses_lock_session = self.writes_in_lock_session
            && self.database.is_open(self.lock_session(&request.client))?;
        let session = &self.data_session(&request.client, uses_lock_session)?;
        if self.is_repeatable_read && uses_lock_session == self.writes_in_lock_session {
            self.begin_transaction(session, context)?;
        }
        let sql = match self.fence {
            "reads" => &format!(
                "UPDATE data SET token = {0} WHERE token <= {0} RETURNING version, value",
                request.token(0)?
            ),
            _ => "SELECT version, value FROM newest",
        };
        Ok(match &self.database.send(session, sql, context)?[..] {
            [version, value] => Answer::Accepted {
                results: vec![number(version)?],
                data: Some(value.clone()),
            },
            _ => Answer::Refused,
        })
    }

    fn update(&mut self, request: &Request, context: &mut Context) -> Result<Answer> {
        // The operation's argument 0 is the fencing token, and argument 1 is the version that the client has read.
        let fence = match self.fence {
            "writes" | "reads" => format!(", token = {0} WHERE token <= {0}", request.token(0)?),
            "row-version" => format!(" WHERE version = {}", request.token(1)?),
            _ => String::new(),
        };
        let value = literal(&request.payload);
        let sql = if self.inserts {
            format!("INSERT INTO data VALUES ({value}, nextval('versions'))")
        } else {
            format!("UPDATE data SET value = {value}, version = version + 1{fence}")
        } + " RETURNING version";
        let session = &self.data_session(&request.client, self.writes_in_lock_session)?;
        if self.has_transaction_lock {
            // Otherwise an error would release the lock before the model's ROLLBACK does.
            self.database.send(session, "SAVEPOINT write", context)?;
        }
        let is_written = !self.database.send(session, &sql, context)?.is_empty();
        let ends_transaction = if self.has_transaction_lock {
            is_written
        } else {
            self.is_repeatable_read
        };
        if ends_transaction {
            self.database.send(session, "COMMIT", context)?;
        }
        Ok(Answer::accepted_if(is_written))
    }

    fn unlock(&mut self, client: &str, context: &mut Context) -> Result<Answer> {
        let sql = if self.has_transaction_lock {
            "ROLLBACK"
        } else {
            "SELECT pg_advisory_unlock(1)"
        };
        self.database
            .send(self.lock_session(client), sql, context)?;
        self.set_idle_timeout(client, Duration::ZERO, context)?;
        self.borrower.take_if(|it| it == client);
        Ok(Answer::OK)
    }

    fn disconnect(&mut self, client: &str, context: &mut Context) -> Result<Answer> {
        let data_session = self.data_session(client, false)?;
        self.database
            .connections
            .retain(|name, _| name != client && *name != data_session);
        self.await_exit(&format!("application_name = {}", literal(client)))?;
        context.record(format!("{client}: close the connections"), "closed");
        Ok(Answer::OK)
    }

    /// Waits until no backend satisfies the condition.
    fn await_exit(&mut self, condition: &str) -> Result<()> {
        let sql = format!("SELECT pid FROM pg_stat_activity WHERE {condition}");
        if interrupt::poll(Instant::now() + REQUEST_TIMEOUT, || {
            Ok(self.database.admin(&sql)?.is_empty())
        })? {
            Ok(())
        } else {
            Err(Error::request("a closed session did not end"))
        }
    }
}

impl Driver for Postgres {
    fn version(&self) -> String {
        format!(
            "PostgreSQL {}",
            self.database.server.logged_version("starting PostgreSQL ")
        )
    }

    fn begin(&mut self, request: &Request, context: &mut Context) -> Result<()> {
        let session = self.lock_session(&request.client);
        self.database.reconnect(session)?;
        if self.has_transaction_lock {
            self.begin_transaction(session, context)?;
        }
        let row = self
            .database
            .send(session, "SELECT version, value FROM newest", context)?;
        self.before_lock.insert(request.client.clone(), row);
        Ok(())
    }

    fn call(&mut self, request: &Request, context: &mut Context) -> Result<Answer> {
        match request.operation.as_str() {
            "take" => self.take(&request.client, context),
            "nextval" => self.nextval(&request.client, context),
            "select" => self.select(request, context),
            "update" => self.update(request, context),
            "unlock" => self.unlock(&request.client, context),
            "disconnect" => self.disconnect(&request.client, context),
            other => Err(unmapped(other)),
        }
    }

    fn inject(&mut self, fault: &str, context: &mut Context) -> Result<()> {
        if fault == "end-session" {
            for pid in self.database.admin(&format!("SELECT pid FROM {HOLDERS}"))? {
                self.database.send(
                    ADMIN,
                    &format!("SELECT pg_terminate_backend({pid})"),
                    context,
                )?;
                self.await_exit(&format!("pid = {pid}"))?;
            }
            return Ok(());
        }
        self.database.server.stop();
        context.record("SIGQUIT", "down");
        if fault == "restart" {
            self.database.start()?;
            context.record("start postgres", "ready");
        }
        Ok(())
    }

    fn snapshot(&mut self) -> Result<Snapshot> {
        let sessions = self
            .database
            .admin(&format!("SELECT application_name FROM {HOLDERS}"))?;
        let owners = sessions.into_iter().filter_map(|name| {
            if name == POOL {
                self.borrower.clone()
            } else {
                Some(name)
            }
        });
        Ok(Snapshot {
            owners: owners.collect(),
            data: self.database.admin("SELECT value FROM newest")?.concat(),
        })
    }
}

fn cells(message: &SimpleQueryMessage) -> Vec<String> {
    let SimpleQueryMessage::Row(row) = message else {
        return Vec::new();
    };
    (0..row.len())
        .map(|column| row.get(column).unwrap_or("NULL").to_owned())
        .collect()
}

fn number(cell: &str) -> Result<Value> {
    cell.parse().map(Value::Number).map_err(Error::request)
}

fn literal(text: &str) -> String {
    format!("'{}'", text.replace('\'', "''"))
}
