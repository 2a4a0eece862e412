//! The variables by which an application and its commands find their servers.

use std::path::Path;

use crate::application::Application;
use crate::server_file::{Protocol, with_port};
use crate::server_kind::ServerKind;
use crate::simulation::node::PRIMARY;
use crate::simulation::nodes::Nodes;
use crate::simulation::service::{Environment, replace_variables};

const HOST: &str = "127.0.0.1";

fn url(kind: ServerKind, port: u16) -> String {
    let protocol = match kind {
        ServerKind::File(file) => match &file.url {
            Some(url) => return with_port(url, port),
            None => file.protocol,
        },
        ServerKind::Redis => Protocol::Redis,
        ServerKind::Postgres => Protocol::Postgres,
        ServerKind::Zookeeper => Protocol::Zookeeper,
        ServerKind::Etcd | ServerKind::S3 | ServerKind::Kubernetes | ServerKind::Recorder => {
            Protocol::Http
        }
    };
    match protocol {
        Protocol::Redis => format!("redis://{HOST}:{port}"),
        Protocol::Postgres => format!("postgresql://postgres@{HOST}:{port}/postgres"),
        Protocol::Http | Protocol::Etcd => format!("http://{HOST}:{port}"),
        Protocol::Zookeeper | Protocol::Opaque => format!("{HOST}:{port}"),
    }
}

/// For a process that reaches the nodes at `ports`. `shared` is the directory of all processes, and `own` is its own.
pub(in crate::simulation) fn of(
    application: &Application,
    nodes: &Nodes,
    ports: &[u16],
    shared: &Path,
    own: &Path,
) -> Environment {
    // Without PGHOST, `psql` would use the Unix socket of the machine's own server, which the guard does not see.
    let mut variables = replace_variables("PG", &[("PGHOST", HOST), ("PGSSLMODE", "disable")]);
    let mut set = |name: &str, value: &dyn ToString| {
        variables.push((name.into(), Some(value.to_string().into())));
    };
    set("FENCEPOST_DIR", &shared.display());
    set("TMPDIR", &own.display());
    // The first server of a kind comes last, and so decides the variables that several would set.
    for (index, server) in application.servers.iter().enumerate().rev() {
        let (node, prefix) = (PRIMARY + index, server.prefix());
        set(&server.variable, &url(server.kind, ports[node]));
        set(&format!("{prefix}_HOST"), &HOST);
        set(&format!("{prefix}_PORT"), &ports[node]);
        if let Some(log) = nodes[node].service.request_log() {
            set(&format!("{prefix}_REQUESTS"), &log.display());
        }
        if server.kind == ServerKind::Postgres {
            set("PGPORT", &ports[node]);
            set("PGUSER", &"postgres");
            set("PGDATABASE", &"postgres");
        }
    }
    variables
}
