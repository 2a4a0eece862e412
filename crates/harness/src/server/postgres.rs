//! Creates and starts a PostgreSQL cluster.

use std::fs::File;
use std::io::Read;
use std::path::PathBuf;
use std::process::Command;

use super::{Server, Signal, command, find_program};
use crate::error::Result;

/// Stops the server immediately but, unlike SIGKILL, with its backends and shared memory.
pub const STOP: Signal = Signal::SIGQUIT;
/// What the server logs once it listens.
pub const READY: &str = "ready to accept connections";
/// The name of the superuser.
pub const SUPERUSER: &str = "admin";

/// A cluster in the directory of a [`Server`].
#[derive(Clone)]
pub struct Cluster {
    initdb: PathBuf,
    password: String,
}

impl Cluster {
    /// Runs `initdb`.
    pub fn create(server: &Server) -> Result<Cluster> {
        let versions = std::fs::read_dir("/usr/lib/postgresql")
            .into_iter()
            .flatten()
            .flatten();
        let mut directories: Vec<_> = versions.map(|it| it.path().join("bin")).collect();
        directories.sort_by(|a, b| b.cmp(a));
        // The other programs are beside the real one, and maybe not beside a link to it.
        let initdb = find_program("initdb", &directories, "postgresql")?.canonicalize()?;
        // A superuser can run programs, so other local users must not connect as one.
        let mut secret = [0; 16];
        File::open("/dev/urandom")?.read_exact(&mut secret)?;
        let password = format!("{:032x}", u128::from_ne_bytes(secret));
        server.write_file("password", &password)?;
        server.prepare(command(
            &initdb,
            &format!(
                "-D data -U {SUPERUSER} -A password --pwfile password --no-sync --no-locale -E UTF8"
            ),
        ))?;
        Ok(Cluster { initdb, password })
    }

    /// The superuser's password.
    pub fn password(&self) -> &str {
        &self.password
    }

    /// The command that starts the server.
    pub fn command(&self, port: u16) -> Command {
        command(
            &self.initdb.with_file_name("postgres"),
            &format!("-D data -h 127.0.0.1 -p {port} -F -c unix_socket_directories="),
        )
    }

    /// Lets `role` log in without a password, from the next start on.
    pub(crate) fn trust(&self, server: &Server, role: &str) -> Result<()> {
        let rules = format!(
            "host all {role} 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 password\n\
             host replication all 127.0.0.1/32 password\n"
        );
        server.write_file("data/pg_hba.conf", rules).map(drop)
    }
}
