//! Starts private servers on loopback ports, for `fencepost test` and `fencepost-replay`.
//!
//! A [`Server`] is a process with its own temporary directory and log. A `node` is such a server on the test's virtual clock. Each kind of
//! server, such as Redis, has a `service` that controls it, and a `codec` that decodes its protocol.

#[cfg(virtual_time)]
pub(crate) mod codec;
mod directory;
#[cfg(virtual_time)]
pub(crate) mod node;
#[cfg(virtual_time)]
pub(crate) mod nodes;
pub mod postgres;
pub mod redis;
#[cfg(virtual_time)]
pub(crate) mod reserved_port;
#[cfg(virtual_time)]
pub(crate) mod service;
#[cfg(virtual_time)]
pub(crate) mod socket;
#[cfg(virtual_time)]
mod socket_table;
#[cfg(test)]
#[cfg(virtual_time)]
mod with_servers;
pub mod zookeeper;

use std::fs::{self, File};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::os::unix::fs::chown;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use fencepost_document::wording::truncated;
pub use nix::sys::signal::Signal;
use nix::sys::signal::kill;
use nix::unistd::{Pid, Uid, User};

pub(crate) use self::directory::PrivateDirectory;
use crate::error::{Error, Result, check_stop};

const START_TIMEOUT: Duration = Duration::from_mins(2);
const REPLY_TIMEOUT: Duration = Duration::from_mins(1);
const SHOWN_LINES: usize = 20;
const SHOWN_WIDTH: usize = 400;
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// A server process in its own temporary directory. Dropping it stops the process and removes the directory.
pub struct Server {
    directory: PrivateDirectory,
    /// The user to run as, if we are root.
    user: Option<User>,
    process: Option<Child>,
    stop_signal: Signal,
    interrupt: Arc<AtomicBool>,
}

impl Server {
    /// Creates the directory. Setting `interrupt` ends a wait for the server to start.
    pub fn new(stop_signal: Signal, interrupt: Arc<AtomicBool>) -> Result<Server> {
        let server = Server {
            directory: PrivateDirectory::create()?,
            user: Uid::effective().is_root().then(nobody).transpose()?,
            process: None,
            stop_signal,
            interrupt,
        };
        server.give_to_server_user(server.directory.path())?;
        Ok(server)
    }

    fn give_to_server_user(&self, path: &Path) -> Result<()> {
        chown(path, self.user.as_ref().map(|user| user.uid.as_raw()), None).map_err(Error::new)
    }

    /// The server's working directory.
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// The process id, once the server has started.
    pub fn id(&self) -> Option<u32> {
        self.process.as_ref().map(Child::id)
    }

    pub(crate) fn write_file(&self, name: &str, content: impl AsRef<[u8]>) -> Result<PathBuf> {
        let path = self.directory.path().join(name);
        fs::write(&path, content)?;
        self.give_to_server_user(&path)?;
        Ok(path)
    }

    /// Runs a preparatory command to completion.
    fn prepare(&self, command: Command) -> Result<()> {
        if self.spawn(command)?.wait()?.success() {
            Ok(())
        } else {
            Err(self.start_failure())
        }
    }

    /// Changes the server's files, with its rights.
    pub(crate) fn run_script(&self, script: &str) -> Result<()> {
        let mut shell = Command::new("/bin/sh");
        shell.args(["-ec", script]).process_group(0);
        self.prepare(shell)
    }

    /// Starts the server and waits for `ready` in its log. Probing the port instead could reach another process.
    pub fn start(&mut self, command: Command, ready: &str) -> Result<()> {
        self.start_with(command, ready, |_| Ok(()))
    }

    /// Works like [`Server::start`], and calls `on_delay` after each second in which the server has not become ready.
    pub(crate) fn start_with(
        &mut self,
        command: Command,
        ready: &str,
        on_delay: impl Fn(&Server) -> Result<()>,
    ) -> Result<()> {
        self.stop();
        self.process = Some(self.spawn(command)?);
        let deadline = Instant::now() + START_TIMEOUT;
        let mut last_call = Instant::now();
        while !self.log().contains(ready) {
            if last_call.elapsed() > Duration::from_secs(1) {
                on_delay(self)?;
                last_call = Instant::now();
            }
            check_stop(&self.interrupt)?;
            let is_running = matches!(self.process.as_mut().map(Child::try_wait), Some(Ok(None)));
            if !is_running || Instant::now() > deadline {
                return Err(self.start_failure());
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// Stops the process and waits for it.
    pub fn stop(&mut self) {
        // The id of a process that was already reaped may have been reused.
        if let Some(mut process) = self.process.take()
            && let Ok(None) = process.try_wait()
        {
            let _ = kill(Pid::from_raw(process.id().cast_signed()), self.stop_signal);
            let _ = process.wait();
        }
    }

    /// The word that follows `marker` in the log.
    pub fn logged_version(&self, marker: &str) -> String {
        let log = self.log();
        let rest = log.split_once(marker).map(|(_, rest)| rest);
        let version = rest.and_then(|rest| rest.split([' ', ',', '-', '\n', '"', '\'']).next());
        version.unwrap_or("(unknown version)").to_owned()
    }

    /// Gives a command the server's user, directory and log.
    pub(crate) fn configure(&self, command: &mut Command) -> Result<()> {
        let log = File::create(self.directory.path().join("log"))?;
        if let Some(user) = &self.user {
            command.uid(user.uid.as_raw()).gid(user.gid.as_raw());
        }
        // Variables such as PGDATA and ETCD_* could point a server at the user's data.
        let variables: Vec<_> = command
            .get_envs()
            .filter_map(|(name, value)| Some((name.to_owned(), value?.to_owned())))
            .collect();
        command
            .env_clear()
            .envs(variables)
            .env("LC_ALL", "C")
            .current_dir(self.directory())
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log);
        Ok(())
    }

    fn spawn(&self, mut command: Command) -> Result<Child> {
        self.configure(&mut command)?;
        command.spawn().map_err(|error| {
            Error::new(format!(
                "cannot run {}: {error}",
                command.get_program().display()
            ))
        })
    }

    pub(crate) fn log(&self) -> String {
        match fs::read(self.directory.path().join("log")) {
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
            Err(error) => format!("cannot read the log: {error}"),
        }
    }

    pub(crate) fn start_failure(&self) -> Error {
        Error::new(format!("a server did not start. Its log:\n{}", self.log()))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.stop();
    }
}

/// The last lines of what `source` has printed, to end an error message.
pub(crate) fn tail(source: &str, output: &str) -> String {
    let lines: Vec<_> = output.lines().rev().take(SHOWN_LINES).collect();
    if lines.is_empty() {
        return format!("\n  There is no output of {source}.");
    }
    let lines = lines
        .iter()
        .rev()
        .map(|line| format!("\n  | {}", truncated(line, SHOWN_WIDTH)));
    format!(
        "\n  The last output of {source}:{}",
        lines.collect::<String>()
    )
}

fn nobody() -> Result<User> {
    let user = User::from_name("nobody").map_err(Error::new)?;
    user.ok_or_else(|| {
        Error::new("there is no user `nobody` for the servers; do not run this as root")
    })
}

/// A command whose arguments are separated by spaces.
pub fn command(program: &Path, arguments: &str) -> Command {
    let mut command = Command::new(program);
    command.args(arguments.split_whitespace());
    command
}

/// Finds a program on `PATH`, or else in `directories`.
pub fn find_program(name: &str, directories: &[PathBuf], package: &str) -> Result<PathBuf> {
    std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default())
        .chain(directories.iter().cloned())
        .filter_map(|directory| std::path::absolute(directory.join(name)).ok())
        .find(|path| path.is_file())
        .ok_or_else(|| {
            Error::new(format!(
                "`{name}` is not on PATH; on Debian, install the package `{package}`"
            ))
        })
}

/// Finds a program that Debian does not have.
pub(crate) fn find_conda_program(name: &str, package: &str) -> Result<PathBuf> {
    find_program(name, &[], package).map_err(|_| Error::new(format!("`{name}` is not on PATH; install it, for example as the package `{package}` of conda-forge")))
}

/// The harness's own connection to a server.
pub(crate) fn connect(port: u16) -> Result<TcpStream> {
    let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(REPLY_TIMEOUT))?;
    Ok(stream)
}

/// Distinct loopback ports that are free now.
pub fn free_ports<const N: usize>() -> Result<[u16; N]> {
    let (mut ports, mut listeners) = ([0; N], Vec::new());
    // All listeners stay open until the end, so that no port is chosen twice.
    for port in &mut ports {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        *port = listener.local_addr()?.port();
        listeners.push(listener);
    }
    Ok(ports)
}

/// Says how a process ended, in words that can follow its name, such as "exited with code 1".
pub(crate) fn ending(status: ExitStatus) -> String {
    match (status.code(), status.signal().map(Signal::try_from)) {
        (Some(code), _) => format!("exited with code {code}"),
        (None, Some(Ok(signal))) => format!("was killed by {signal}"),
        (None, _) => "was killed by a signal".to_owned(),
    }
}
