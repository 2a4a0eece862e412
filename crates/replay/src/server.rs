//! A server process in its own temporary directory. Dropping it stops the process and removes the directory.

use std::fs::{self, File, Permissions};
use std::net::{Ipv4Addr, TcpListener};
use std::os::unix::fs::{PermissionsExt, chown};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, Uid, User};
use tempfile::TempDir;

use crate::error::{Error, Result};
use crate::interrupt;

const START_TIMEOUT: Duration = Duration::from_secs(120);

pub(crate) struct Server {
    directory: TempDir,
    /// The user to run as, if we are root.
    user: Option<User>,
    process: Option<Child>,
    stop_signal: Signal,
}

impl Server {
    pub(crate) fn new(stop_signal: Signal) -> Result<Server> {
        let directory = tempfile::Builder::new()
            .prefix("fencepost-replay-")
            .permissions(Permissions::from_mode(0o700))
            .tempdir()
            .map_err(|error| {
                Error::setup(format!("cannot create a directory; check TMPDIR: {error}"))
            })?;
        let server = Server {
            directory,
            user: Uid::effective().is_root().then(nobody).transpose()?,
            process: None,
            stop_signal,
        };
        server.give_to_server_user(server.directory.path())?;
        Ok(server)
    }

    fn give_to_server_user(&self, path: &Path) -> Result<()> {
        chown(path, self.user.as_ref().map(|user| user.uid.as_raw()), None).map_err(Error::setup)
    }

    pub(crate) fn write_file(&self, name: &str, content: &str) -> Result<()> {
        let path = self.directory.path().join(name);
        fs::write(&path, content).map_err(Error::setup)?;
        self.give_to_server_user(&path)
    }

    /// Runs a preparatory command to completion.
    pub(crate) fn prepare(&self, command: Command) -> Result<()> {
        match self.spawn(command)?.wait().map_err(Error::setup)?.success() {
            true => Ok(()),
            false => Err(self.start_failure()),
        }
    }

    /// Starts the server and waits for `ready` in its log. Probing the port instead could reach another process.
    pub(crate) fn start(&mut self, command: Command, ready: &str) -> Result<()> {
        self.stop();
        self.process = Some(self.spawn(command)?);
        let is_ready = interrupt::poll(Instant::now() + START_TIMEOUT, || {
            match self.process.as_mut().map(Child::try_wait) {
                Some(Ok(None)) => Ok(self.log().contains(ready)),
                _ => Err(self.start_failure()),
            }
        })?;
        is_ready.then_some(()).ok_or_else(|| self.start_failure())
    }

    pub(crate) fn stop(&mut self) {
        // The id of a process that was already reaped may have been reused.
        if let Some(mut process) = self.process.take()
            && let Ok(None) = process.try_wait()
        {
            let _ = kill(Pid::from_raw(process.id().cast_signed()), self.stop_signal);
            let _ = process.wait();
        }
    }

    /// The word that follows `marker` in the log.
    pub(crate) fn logged_version(&self, marker: &str) -> String {
        let log = self.log();
        let rest = log.split_once(marker).map(|(_, rest)| rest);
        let version = rest.and_then(|rest| rest.split([' ', ',', '-', '\n']).next());
        version.unwrap_or("(unknown version)").to_owned()
    }

    fn spawn(&self, mut command: Command) -> Result<Child> {
        let log = File::create(self.directory.path().join("log")).map_err(Error::setup)?;
        if let Some(user) = &self.user {
            command.uid(user.uid.as_raw()).gid(user.gid.as_raw());
        }
        // Variables such as PGDATA and ETCD_* could point a server at the user's data.
        command
            .env_clear()
            .env("LC_ALL", "C")
            .current_dir(&self.directory)
            .stdin(Stdio::null())
            .stdout(log.try_clone().map_err(Error::setup)?)
            .stderr(log)
            .spawn()
            .map_err(|error| {
                Error::setup(format!(
                    "cannot run {}: {error}",
                    command.get_program().display()
                ))
            })
    }

    fn log(&self) -> String {
        match fs::read(self.directory.path().join("log")) {
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
            Err(error) => format!("cannot read the log: {error}"),
        }
    }

    fn start_failure(&self) -> Error {
        Error::setup(format!("a server did not start. Its log:\n{}", self.log()))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.stop();
    }
}

fn nobody() -> Result<User> {
    let user = User::from_name("nobody").map_err(Error::setup)?;
    user.ok_or_else(|| {
        Error::setup("there is no user `nobody` for the servers; do not run this as root")
    })
}

/// A command whose arguments are separated by spaces.
pub(crate) fn command(program: &Path, arguments: &str) -> Command {
    let mut command = Command::new(program);
    command.args(arguments.split_whitespace());
    command
}

/// Finds a program on `PATH`, or else in `directories`.
pub(crate) fn find_program(name: &str, directories: &[PathBuf], package: &str) -> Result<PathBuf> {
    std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default())
        .chain(directories.iter().cloned())
        .filter_map(|directory| std::path::absolute(directory.join(name)).ok())
        .find(|path| path.is_file())
        .ok_or_else(|| {
            Error::setup(format!(
                "`{name}` is not on PATH; on Debian, install the package `{package}`"
            ))
        })
}

/// Distinct loopback ports that are free now.
pub(crate) fn free_ports<const N: usize>() -> Result<[u16; N]> {
    let (mut ports, mut listeners) = ([0; N], Vec::new());
    for port in &mut ports {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).map_err(Error::setup)?;
        *port = listener.local_addr().map_err(Error::setup)?.port();
        listeners.push(listener);
    }
    Ok(ports)
}
