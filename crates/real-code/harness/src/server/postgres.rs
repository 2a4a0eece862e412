//! Creates and starts a private PostgreSQL *cluster*, which is PostgreSQL's term for one data directory with its databases.

use std::fs::File;
use std::io::Read;
use std::path::PathBuf;
use std::process::Command;

use super::{Server, Signal, command, find_program};
use crate::error::Result;

/// The signal that stops the server immediately. Unlike SIGKILL, it also stops the server's backend processes and frees its shared
/// memory.
pub const STOP: Signal = Signal::SIGQUIT;
/// What the server logs once it listens.
pub const READY: &str = "ready to accept connections";
/// The name of the superuser.
pub const SUPERUSER: &str = "admin";

/// A cluster in the directory of a [`Server`].
#[derive(Clone)]
pub struct Cluster {
    initdb: PathBuf,
    superuser: &'static str,
    password: String,
}

impl Cluster {
    /// Runs `initdb`.
    pub fn create(server: &Server) -> Result<Cluster> {
        Cluster::with_superuser(server, SUPERUSER)
    }

    pub(crate) fn with_superuser(server: &Server, superuser: &'static str) -> Result<Cluster> {
        let versions = std::fs::read_dir("/usr/lib/postgresql")
            .into_iter()
            .flatten()
            .flatten();
        let mut directories: Vec<_> = versions.map(|it| it.path().join("bin")).collect();
        // Debian has a directory for each version. Sort them in descending order, to prefer a newer version.
        directories.sort_by(|a, b| b.cmp(a));
        // PostgreSQL's other programs are beside the real `initdb`, and maybe not beside a link to it.
        let initdb = find_program("initdb", &directories, "postgresql")?.canonicalize()?;
        // A superuser can run programs, so other local users must not be able to connect as the superuser.
        let mut secret = [0; 16];
        File::open("/dev/urandom")?.read_exact(&mut secret)?;
        let password = format!("{:032x}", u128::from_ne_bytes(secret));
        let cluster = Cluster {
            initdb,
            superuser,
            password,
        };
        cluster.initialise(server, "data")?;
        Ok(cluster)
    }

    fn initialise(&self, server: &Server, directory: &str) -> Result<()> {
        server.write_file("password", &self.password)?;
        let arguments = format!(
            "-D {directory} -U {} -A password --pwfile password --no-sync --no-locale -E UTF8",
            self.superuser
        );
        server.prepare(command(&self.initdb, &arguments))
    }

    /// Replaces the data of a stopped server with the data of a new cluster. `initdb` runs only once for that, and its result is
    /// kept in the directory `new`.
    pub(crate) fn renew(&self, server: &Server) -> Result<()> {
        if !server.directory().join("new").exists() {
            self.initialise(server, "new")?;
        }
        server.run_script("rm -rf data; cp -a new data")
    }

    /// Whether this library is installed, as far as the usual layouts show.
    pub(crate) fn has_library(&self, name: &str) -> bool {
        let mut directories = ["lib", "lib64", "lib/postgresql", "lib64/pgsql"].into_iter();
        directories.any(|it| {
            self.initdb
                .with_file_name(format!("../{it}/{name}.so"))
                .exists()
        })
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

    /// From the next start on, lets all roles but the first superuser log in without a password through a Unix socket.
    pub(crate) fn trust_local_socket(&self, server: &Server) -> Result<()> {
        let rules = format!(
            "local all {} password\nlocal all all trust\nhost all all 127.0.0.1/32 password\n\
             host replication all 127.0.0.1/32 password\n",
            self.superuser
        );
        server.write_file("data/pg_hba.conf", rules).map(drop)
    }
}
