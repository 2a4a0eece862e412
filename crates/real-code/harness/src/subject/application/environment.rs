//! The processes of an application: their commands, their directories, and the variables by which they find their servers.
//!
//! A *copy* is one running instance of the application under test. A *check* is the user's query or command that examines the data
//! after a run. A *lane* is the set of servers and processes that one thread of the test uses. A *node* is a server. The *guard*
//! rejects connections to addresses outside the test. The *tracer* runs a process under ptrace. With `--fork`, a *fork server* imports
//! a Python program once for all runs.

use std::ffi::OsString;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;

use fencepost_clock::Mechanism;
use fencepost_document::wording::for_a_shell;

use super::ApplicationTest;
use crate::application::Application;
use crate::error::Result;
use crate::names::worker_name;
use crate::runner::lane::Lane;
use crate::runner::worker::FORK_SERVER;
use crate::runner::worker::program::Program;
use crate::server::node::PRIMARY;
use crate::server::reserved_port::ReservedPort;
use crate::server::service::{Environment, replace_variables};
use crate::server_file::{Protocol, with_port};
use crate::server_kind::ServerKind;

const HOST: &str = "127.0.0.1";
pub(super) const PORT_ADVICE: &str =
    "Only the servers in `[servers]` can be reached, at the addresses in their variables.";
/// The directory that all processes share. Each copy also has its own directory.
const SHARED: &str = "shared";
/// The directory of `setup` and the checks.
const COMMANDS: &str = "commands";

/// The parent of the shared directory, the commands' directory and the copies' directories.
pub(super) fn all_files(lane: &Lane) -> PathBuf {
    lane.directory.path().join("files")
}

fn files(lane: &Lane, owner: &str) -> PathBuf {
    all_files(lane).join(owner)
}

pub(super) fn empty_directories(lane: &Lane) -> Result<()> {
    let copies = (0..lane.workers.len()).map(worker_name);
    for directory in copies.chain([SHARED, COMMANDS]).map(|it| files(lane, it)) {
        if directory.exists() || directory.is_symlink() {
            fs::remove_dir_all(&directory)?;
        }
        fs::create_dir_all(directory)?;
    }
    Ok(())
}

/// Lets the processes of `lane` see the shared files of `owner`, until the directories of `lane` are emptied.
pub(super) fn share_files(lane: &Lane, owner: &Lane) -> Result<()> {
    fs::remove_dir_all(files(lane, SHARED))?;
    Ok(symlink(files(owner, SHARED), files(lane, SHARED))?)
}

impl ApplicationTest {
    /// Returns a copy of this test whose processes run under the tracer, so that their clocks log the files that they use.
    pub(super) fn traced(&self) -> ApplicationTest {
        ApplicationTest {
            logs_files: true,
            ..self.clone()
        }
    }

    pub(super) fn copy(&self, lane: &Lane, copy: usize) -> Result<Program> {
        let mut program = self.shell(lane, copy, worker_name(copy), &self.application.run)?;
        if let Some(command) = self.options.forked_command() {
            let words = command.words(&lane.directory.path().join(FORK_SERVER), for_a_shell);
            let command = words.join(" ");
            program.words =
                shell_words(&format!("exec env {}", command.trim_start_matches("exec ")));
            program.environment.push(self.import_setting(lane));
            program.is_forked = true;
        }
        Ok(program)
    }

    /// The set-up command or a check, which has the ports of copy A.
    pub(super) fn command(&self, lane: &Lane, title: String, script: &str) -> Result<Program> {
        Ok(Program {
            title,
            id: "S",
            ..self.shell(lane, 0, COMMANDS, script)?
        })
    }

    fn shell(&self, lane: &Lane, copy: usize, owner: &str, script: &str) -> Result<Program> {
        let (name, ports) = (worker_name(copy), lane.ports(copy)?);
        let mut environment = lane.nodes.client_settings(&ports, lane.directory.path())?;
        let own_port = ReservedPort::new()?;
        let mut own = variables(self.application, lane, &ports, name, owner);
        own.push(("PORT".into(), Some(own_port.number.to_string().into())));
        // A variable that a server sets in its own way, such as KUBECONFIG, keeps that value.
        own.retain(|(name, _)| !environment.iter().any(|it| it.0 == *name && it.1.is_some()));
        environment.extend(own);
        Ok(Program {
            title: format!("copy {name}"),
            id: name,
            seed: self.options.seed,
            words: shell_words(script),
            directory: Some(self.application.directory.clone()),
            environment,
            mechanism: if self.logs_files {
                Mechanism::Tracer
            } else {
                Mechanism::for_script(script, &self.application.directory)?
            },
            is_forked: false,
            logs_files: self.logs_files,
            ports,
            port_advice: PORT_ADVICE,
            _own_port: Some(own_port),
        })
    }
}

fn shell_words(script: &str) -> Vec<OsString> {
    ["/bin/sh", "-euc", script, "sh"].map(OsString::from).into()
}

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

/// The environment variables for a process that reaches the nodes at `ports`, and whose temporary directory is that of `owner`.
fn variables(
    application: &Application,
    lane: &Lane,
    ports: &[u16],
    copy: &str,
    owner: &str,
) -> Environment {
    // Without PGHOST, `psql` would use the Unix socket of the machine's own server, which the guard does not see.
    let mut variables = replace_variables("PG", &[("PGHOST", HOST), ("PGSSLMODE", "disable")]);
    let mut set = |name: &str, value: &dyn ToString| {
        variables.push((name.into(), Some(value.to_string().into())));
    };
    set("FENCEPOST_NAME", &copy);
    set("HOSTNAME", &format!("copy-{}", copy.to_lowercase()));
    set("FENCEPOST_DIR", &files(lane, SHARED).display());
    set("TMPDIR", &files(lane, owner).display());
    // The first server of a kind comes last, and so decides the variables that several would set.
    for (index, server) in application.servers.iter().enumerate().rev() {
        let (node, prefix) = (PRIMARY + index, server.prefix());
        set(&server.variable, &url(server.kind, ports[node]));
        set(&format!("{prefix}_HOST"), &HOST);
        set(&format!("{prefix}_PORT"), &ports[node]);
        if let Some(log) = lane.nodes[node].service.request_log() {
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
