//! Replays the requests of a model's execution on a real standalone ZooKeeper server. The requests are those of ZooKeeper's lock recipe:
//! each client creates an ephemeral sequential node under `/lock`, and the client with the lowest number holds the lock.
//!
//! A connected client pings by itself, and any request renews its session. To renew a session only when the model
//! does, a client connects just for `create` and `ping`. All other requests use one long-lived session.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_harness::server::zookeeper::{LONGEST_SESSION, READY, STOP, command};
use fencepost_harness::server::{Server, free_ports};
use zookeeper_client::{self as zk, Acls, Client, CreateMode, SessionInfo};

use super::runtime::block_on;
use super::{Config, Context, Driver, Mapping, Request, Snapshot, unmapped};
use crate::error::{Error, Result};
use crate::interrupt;
use crate::value::Answer;

pub(super) const MAPPING: Mapping = Mapping {
    service: "zk",
    operations: &[
        "create",
        "get-children",
        "delete",
        "ping",
        "get-data",
        "set-data",
    ],
    faults: &[],
    expiry: Some("expire-session"),
    owners: Some("nodes"),
    start: ZooKeeper::start,
};

/// ZooKeeper's own `tickTime`, which is not the tick of the model.
const TICK_MS: u64 = 20;

struct ZooKeeper {
    shared: Client,
    address: String,
    timeout: Duration,
    /// Whether the fencing token is the node's sequence number. Otherwise it is the node's `czxid`.
    uses_sequence_as_token: bool,
    /// Each client's latest session, and the path of its node.
    sessions: BTreeMap<String, (SessionInfo, String)>,
    server: Server,
}

struct Node {
    client: String,
    path: String,
    sequence: i64,
    /// The id of the transaction that created the node.
    czxid: i64,
}

impl ZooKeeper {
    fn start(config: &Config) -> Result<Box<dyn Driver>> {
        let timeout = config.duration("session")?;
        let fence = config.choice("fence", &["off", "czxid", "sequence", "multi"])?;
        let [port] = free_ports()?;
        let mut server = Server::new(STOP, interrupt::FLAG.clone())?;
        server.start(command(&server, port, TICK_MS)?, READY)?;
        let address = format!("127.0.0.1:{port}");
        let shared = block_on(async {
            let shared = Client::connector()
                .with_session_timeout(LONGEST_SESSION)
                .connect(&address)
                .await?;
            create_persistent(&shared, "/lock").await?;
            create_persistent(&shared, "/data").await?;
            Ok(shared)
        })?;
        Ok(Box::new(ZooKeeper {
            shared,
            address,
            timeout,
            uses_sequence_as_token: fence == "sequence",
            sessions: BTreeMap::new(),
            server,
        }))
    }

    /// Connects without closing the session afterwards.
    fn connector(&self) -> zk::Connector {
        Client::connector()
            .with_session_timeout(self.timeout)
            .with_detached()
    }

    fn session(&self, client: &str) -> Result<&(SessionInfo, String)> {
        self.sessions
            .get(client)
            .ok_or_else(|| Error::setup(format!("{client} uses its node before calling `create`")))
    }

    /// The lock's nodes, in order of their sequence numbers.
    async fn queue(&self) -> Result<Vec<Node>> {
        let mut nodes = Vec::new();
        for name in self.shared.list_children("/lock").await? {
            let path = format!("/lock/{name}");
            if let Some(stat) = self.shared.check_stat(&path).await?
                && let Some((client, sequence)) = name.rsplit_once('-')
            {
                let sequence = sequence.parse().map_err(Error::request)?;
                nodes.push(Node {
                    client: client.to_owned(),
                    path,
                    sequence,
                    czxid: stat.czxid,
                });
            }
        }
        nodes.sort_by_key(|node| node.sequence);
        Ok(nodes)
    }

    async fn create(&mut self, client: &str, context: &mut Context) -> Result<Answer> {
        let queue = self.queue().await?;
        if let Some(node) = queue.iter().find(|node| node.client == client) {
            context.record("getChildren /lock", format!("includes {}", node.path));
            return self.ping(client, context).await;
        }
        if self.uses_sequence_as_token && queue.is_empty() {
            // The server would take up to a minute to remove an empty container.
            self.shared.delete("/lock", None).await?;
            create_persistent(&self.shared, "/lock").await?;
            context.record("delete and create /lock", "ok");
        }
        let connection = self.connector().connect(&self.address).await?;
        let (asked, granted) = (self.timeout, connection.session_timeout());
        context.record("open a session", format!("timeout {granted:?}"));
        if granted != asked {
            return Err(Error::Inconclusive(format!(
                "ZooKeeper granted {granted:?} instead of {asked:?}"
            )));
        }
        let prefix = format!("/lock/{client}-");
        let options = CreateMode::EphemeralSequential.with_acls(Acls::anyone_all());
        let (stat, sequence) = connection.create(&prefix, &[], &options).await?;
        context.record(
            format!("create -e -s {prefix}"),
            format!("{sequence}, czxid {}", stat.czxid),
        );
        self.sessions.insert(
            client.to_owned(),
            (connection.into_session(), format!("{prefix}{sequence}")),
        );
        Ok(Answer::OK)
    }

    async fn ping(&self, client: &str, context: &mut Context) -> Result<Answer> {
        let connector = self
            .connector()
            .with_session(self.session(client)?.0.clone());
        let reply = connector.connect(&self.address).await;
        answer(
            "reconnect and ping",
            reply,
            &zk::Error::SessionExpired,
            context,
        )
    }

    async fn get_children(&self, client: &str, context: &mut Context) -> Result<Answer> {
        let queue = self.queue().await?;
        let names: Vec<_> = queue
            .iter()
            .map(|node| node.path.trim_start_matches("/lock/"))
            .collect();
        context.record("getChildren /lock", format!("[{}]", names.join(", ")));
        Ok(match queue.first().filter(|node| node.client == client) {
            Some(node) if self.uses_sequence_as_token => Answer::number(node.sequence),
            Some(node) => Answer::number(node.czxid),
            None => Answer::Refused,
        })
    }

    /// The recipe treats a node that is already gone as deleted.
    async fn delete(&self, client: &str, context: &mut Context) -> Result<Answer> {
        let (_, path) = self.session(client)?;
        let reply = self.shared.delete(path, None).await;
        answer(
            &format!("delete {path}"),
            reply,
            &zk::Error::NoNode,
            context,
        )
        .and(Ok(Answer::OK))
    }

    async fn set_data(&self, request: &Request, context: &mut Context) -> Result<Answer> {
        let (_, path) = self.session(&request.client)?;
        let mut multi = self.shared.new_multi_writer();
        // The client's node is never changed, so this checks only that it still exists.
        multi.add_check_version(path, 0)?;
        multi.add_set_data("/data", request.payload.as_bytes(), None)?;
        let reply = multi.commit().await.map_err(zk::Error::from);
        answer(
            &format!("multi: check {path}, setData /data {}", request.payload),
            reply,
            &zk::Error::NoNode,
            context,
        )
    }

    async fn data(&self) -> Result<String> {
        String::from_utf8(self.shared.get_data("/data").await?.0).map_err(Error::request)
    }
}

impl Driver for ZooKeeper {
    fn version(&self) -> String {
        format!(
            "ZooKeeper {}",
            self.server.logged_version("zookeeper.version=")
        )
    }

    fn call(&mut self, request: &Request, context: &mut Context) -> Result<Answer> {
        match request.operation.as_str() {
            "create" => block_on(self.create(&request.client, context)),
            "ping" => block_on(self.ping(&request.client, context)),
            "get-children" => block_on(self.get_children(&request.client, context)),
            "delete" => block_on(self.delete(&request.client, context)),
            "set-data" => block_on(self.set_data(request, context)),
            "get-data" => {
                let data = block_on(self.data())?;
                context.record("getData /data", format!("'{data}'"));
                Ok(Answer::data(data))
            }
            other => Err(unmapped(other)),
        }
    }

    fn snapshot(&mut self) -> Result<Snapshot> {
        let owners = block_on(self.queue())?.into_iter().map(|node| node.client);
        Ok(Snapshot {
            owners: owners.collect(),
            data: block_on(self.data())?,
        })
    }
}

async fn create_persistent(client: &Client, path: &str) -> Result<()> {
    client
        .create(
            path,
            &[],
            &CreateMode::Persistent.with_acls(Acls::anyone_all()),
        )
        .await?;
    Ok(())
}

/// Records a reply. The error `refusal` means that the server has rejected the request, and any other error fails the replay.
fn answer<T>(
    request: &str,
    reply: Result<T, zk::Error>,
    refusal: &zk::Error,
    context: &mut Context,
) -> Result<Answer> {
    context.record(
        request,
        reply
            .as_ref()
            .map_or_else(ToString::to_string, |_| "ok".to_owned()),
    );
    match reply {
        Err(error) if error != *refusal => Err(error.into()),
        reply => Ok(Answer::accepted_if(reply.is_ok())),
    }
}

impl From<zk::Error> for Error {
    fn from(error: zk::Error) -> Error {
        Error::request(error)
    }
}
