//! Runs the shell commands of a *server file*, which describes a server that has no built-in support. The commands run on the virtual
//! clock, and under the guard that limits their connections.
//!
//! `prepare` creates the data directory, of which a clean copy is kept in `prepared`. `start` runs the server. `reset` and `setup` run as
//! its clients, to remove the data of the last run and to create what the next run needs. A parameter named `key` is one of these names.
//!
//! A command can need time while the run's clock stands still. The server's own clock then moves ahead alone, by a change of `start`.

use std::ffi::OsString;
use std::fs::{self, File};
use std::net::TcpListener;
use std::process::{Command, ExitStatus, Stdio};

use fencepost_clock::quiescence::{self, Tree};
use fencepost_clock::{self as clock, Clock, Mechanism, Process, ThreadFiles};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Uid;

use super::{Node, START_RESOLUTION, wait_for, with_free_ports};
use crate::error::Result;
use crate::server::service::file::client_settings;
use crate::server::service::set_variables;
use crate::server::socket::listen;
use crate::server::{PrivateDirectory, connect, ending, free_ports, tail};
use crate::server_file::{SavesData, ServerFile};
use crate::time::Millis;

/// The virtual time that a command may take.
const TIME_LIMIT: Millis = 60_000;
const WITHIN_LIMIT: &str = "within 60 s of virtual time";
/// The exit codes by which a shell says that it cannot run a program.
const CANNOT_RUN: [Option<i32>; 2] = [Some(126), Some(127)];

#[derive(Default)]
pub(super) struct FileState {
    /// The proxy's port for all clients, if the file asks for one.
    shared_listener: Option<TcpListener>,
    /// The ports that the commands get as `PORT2` to `PORT4`.
    spare_ports: [u16; 3],
    /// How long the last start took.
    start_duration: Millis,
    /// Whether a run has used the data.
    is_used: bool,
}

/// Says how a command has ended, and what to do about that.
pub(super) fn failure(file: &ServerFile, key: &str, status: ExitStatus) -> String {
    let mut text = format!("`{key}` {}", ending(status));
    if CANNOT_RUN.contains(&status.code()) {
        text += ", because a program is not on PATH or cannot be run";
        text.extend(file.install.iter().map(|it| format!(". {it}")));
        if Uid::effective().is_root() && ["prepare", "start"].contains(&key) {
            text += ". The server runs as `nobody`, who must be able to read its programs";
        }
    } else if status.success() {
        text += ". The server must keep running, in the foreground";
    }
    text
}

/// `PATH` for commands that run in another directory. Debian puts servers in `/usr/sbin`, which is not on most users' `PATH`.
fn server_path() -> OsString {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let directories = std::env::split_paths(&path).filter_map(|it| std::path::absolute(it).ok());
    std::env::join_paths(directories.chain(["/usr/sbin".into()])).unwrap_or(path)
}

/// Chooses how the virtual clock reaches a script's programs: through the preloaded library, or through the tracer.
fn mechanism(file: &ServerFile, script: &str) -> Result<Mechanism> {
    let directory = file.directory()?.display().to_string();
    let expand = |word: &str| word.replace("$FILE_DIR", &directory);
    if !file.trace && !Mechanism::must_trace(script, &server_path(), expand) {
        return Ok(Mechanism::Library);
    }
    Mechanism::tracer("its programs must be traced").map_err(|it| file.error(&it.to_string()))
}

impl Node {
    /// A port of the proxy for one more client.
    pub(crate) fn new_listener(&self) -> Result<TcpListener> {
        match &self.file_state.shared_listener {
            Some(listener) => Ok(listener.try_clone()?),
            None => listen(),
        }
    }

    /// A connection to the shared port belongs to the client that has just run, so the server must open none.
    pub(super) fn refuse_own_connection(&self) -> Result<()> {
        match self.file_state.shared_listener.as_ref().map(TcpListener::accept) {
            Some(Ok(_)) => Err(self.error(
                "the server has connected to $SHARED_PORT, which is only for clients. Let it reach itself at $PORT to $PORT4",
            )),
            _ => Ok(()),
        }
    }

    /// Removes what the last run has left on the server of a file.
    pub(crate) fn clean(&mut self) -> Result<()> {
        let Some(file) = self.file() else {
            return Ok(());
        };
        if !std::mem::replace(&mut self.file_state.is_used, true) {
            return Ok(());
        }
        // Each run starts at a whole second, so that periodic timers have the same phase in each run.
        self.set_time(self.time().next_multiple_of(1000) - self.start)?;
        if file.reset.is_none() {
            self.lead = 0;
            self.set_wall_offset(0)?;
            return self.start_empty(file);
        }
        self.run_client(file, "reset", file.reset.as_deref())?;
        self.run_client(file, "setup", file.setup.as_deref())
    }

    /// Starts the server in a copy of the prepared directory.
    pub(super) fn start_empty(&mut self, file: &ServerFile) -> Result<()> {
        // The port is 0 until `prepare` has run for the first time.
        let mut is_prepared = self.port != 0;
        with_free_ports(|| {
            self.process = None;
            // A configuration file may name the ports, so new ones need another `prepare`.
            if std::mem::take(&mut is_prepared) {
                self.server.run_script("rm -rf data; cp -a prepared data")?;
            } else {
                self.prepare(file)?;
            }
            self.start_server(file)
        })?;
        self.run_client(file, "setup", file.setup.as_deref())
    }

    /// Starts the server again, so far in the past that it is ready about now. Its wall clock is then corrected.
    pub(super) fn restart_from_file(&mut self, file: &ServerFile, keeps_data: bool) -> Result<()> {
        let start = self.start;
        // Requests take no virtual time, so the server may not yet have done work that it postponed with a timeout of zero.
        let next_instant = self.time() + 1;
        while keeps_data && self.end_next_wait(next_instant)? {
            self.wait()?;
        }
        if keeps_data && file.saves_data == SavesData::OnExit {
            // The first process is the shell, whose end would kill the server. It gets the signal only if it is the only process.
            let processes = Tree::of(self.process_id()?).processes;
            for process in &processes[usize::from(processes.len() > 1)..] {
                let _ = kill(*process, Signal::SIGTERM); // It may have ended.
            }
            self.await_exit("the server did not exit after SIGTERM")?;
        }
        self.process = None;
        self.start = start.saturating_sub(self.file_state.start_duration);
        self.set_time(self.now)?;
        if keeps_data {
            self.start_server(file)?;
        } else {
            self.start_empty(file)?;
        }
        self.lead += self.start.cast_signed() - start.cast_signed();
        self.set_wall_offset(self.wall_offset)
    }

    fn prepare(&mut self, file: &ServerFile) -> Result<()> {
        let [port, spare_ports @ ..] = free_ports::<4>()?;
        (self.port, self.file_state.spare_ports) = (port, spare_ports);
        if file.has_shared_port && self.file_state.shared_listener.is_none() {
            self.file_state.shared_listener = Some(listen()?);
        }
        self.server.run_script("rm -rf data prepared; mkdir data")?;
        if let Some(script) = &file.prepare {
            self.spawn(file, "prepare", script)?;
            let status = self.await_exit("`prepare` did not end")?;
            if !status.success() {
                return Err(self.error(&failure(file, "prepare", status)));
            }
            self.process = None;
        }
        self.server.run_script("cp -a data prepared")
    }

    fn start_server(&mut self, file: &ServerFile) -> Result<()> {
        let began = self.time();
        self.spawn(file, "start", &file.start)?;
        loop {
            self.wait()?;
            let has_printed = self.server.log().contains(&file.ready);
            if has_printed && connect(self.port).is_ok() {
                self.file_state.start_duration = self.time() - began;
                return self.wait();
            }
            if !self.end_next_wait(began + TIME_LIMIT)? {
                return Err(self.error(&if has_printed { format!("the server did not listen on 127.0.0.1 at $PORT ({}) {WITHIN_LIMIT}", self.port) } else { format!(
                    "the server did not print `{}` {WITHIN_LIMIT}. Correct `ready`, or leave it out to wait only for $PORT",
                    file.ready
                ) }));
            }
        }
    }

    fn shell(&mut self, file: &ServerFile, key: &str, script: &str) -> Result<Command> {
        let mut command = self.service.command(&self.server, self.port)?;
        command
            .args([script, key])
            .envs(
                ["PORT2", "PORT3", "PORT4"]
                    .into_iter()
                    .zip(self.file_state.spare_ports.map(|it| it.to_string())),
            )
            .env("LEASE_MS", self.lease.to_string())
            .env("FILE_DIR", file.directory()?)
            .env("PATH", server_path())
            .envs([
                ("GOMAXPROCS", "1"),
                ("GOGC", "400"),
                ("UV_USE_IO_URING", "0"),
                ("PYTHONUNBUFFERED", "1"),
            ]);
        if let Some(listener) = &self.file_state.shared_listener {
            command.env("SHARED_PORT", listener.local_addr()?.port().to_string());
        }
        Ok(command)
    }

    /// Runs a command as the server's user, in its directory.
    fn spawn(&mut self, file: &ServerFile, key: &str, script: &str) -> Result<()> {
        let (mut command, directory) = (
            self.shell(file, key, script)?,
            self.server.directory().join("data"),
        );
        self.server.configure(&mut command)?;
        command
            .env("HOME", &directory)
            .env("TMPDIR", &directory)
            .current_dir(&directory);
        self.clock.clear_timers()?;
        let process = Process::spawn(command, &self.clock, mechanism(file, script)?);
        self.process =
            Some(process.map_err(|error| file.error(&format!("cannot run `{key}`: {error}")))?);
        Ok(())
    }

    fn await_exit(&mut self, complaint: &str) -> Result<ExitStatus> {
        let limit = self.time() + TIME_LIMIT;
        loop {
            if let Some(status) = self.wait_or_exit()? {
                return Ok(status);
            } else if !self.end_next_wait(limit)? {
                return Err(self.error(&format!("{complaint} {WITHIN_LIMIT}")));
            }
        }
    }

    /// Moves the clock to the server's next timer, and fires that timer. Returns false if no timer is due by `limit`.
    fn end_next_wait(&mut self, limit: Millis) -> Result<bool> {
        let Some(timer) = self.next_timer.filter(|it| it.deadline <= limit) else {
            return Ok(false);
        };
        self.move_past(timer.deadline)?;
        Ok(self.clock.expire_if_due(Some(timer), self.time())?)
    }

    fn move_past(&mut self, deadline: Millis) -> Result<()> {
        if let Some(wait) = deadline.checked_sub(self.time()) {
            self.start += (wait + 1).next_multiple_of(START_RESOLUTION);
        }
        self.set_time(self.now)
    }

    /// Runs a command like a worker: as the user, with a clock of its own, and confined to the server's ports.
    fn run_client(&mut self, file: &ServerFile, key: &str, script: Option<&str>) -> Result<()> {
        let Some(script) = script else { return Ok(()) };
        let directory = PrivateDirectory::create()?;
        let [page, library, log] =
            ["client.clock", "clock.so", "log"].map(|it| directory.path().join(it));
        fs::write(&page, [0; clock::SIZE])?;
        fs::write(&library, clock::LIBRARY)?;
        let clock = Clock::open(page, library, Signal::SIGKILL)?;
        clock.allow_ports(&[&[self.port][..], &self.file_state.spare_ports].concat())?;
        clock.set(self.time())?;
        let (mut command, output) = (self.shell(file, key, script)?, File::create(&log)?);
        set_variables(&mut command, &client_settings(file, self.port));
        command
            .current_dir(file.directory()?)
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output);
        self.wait()?;
        let client = Process::spawn(command, &clock, mechanism(file, script)?);
        let client = client.map_err(|error| file.error(&format!("cannot run `{key}`: {error}")))?;
        let mut problem = match self.serve(client, &clock)? {
            Some(status) if status.success() => return self.wait(),
            Some(status) => failure(file, key, status),
            None => format!("`{key}` did not end {WITHIN_LIMIT}"),
        };
        problem.extend(clock.refused_port().map(|it| {
            format!(". It tried to connect to port {it}, but may use only $PORT to $PORT4")
        }));
        let output = tail(
            &format!("`{key}`"),
            &String::from_utf8_lossy(&fs::read(log)?),
        );
        Err(self.error(&(problem + &output)))
    }

    /// Lets the server and a client run until the client exits. `None` if it does not.
    fn serve(&mut self, mut client: Process, clock: &Clock) -> Result<Option<ExitStatus>> {
        let (limit, mut files, mut last) = (self.time() + TIME_LIMIT, ThreadFiles::default(), None);
        let began = std::time::Instant::now();
        while began.elapsed() < quiescence::REAL_TIME_LIMIT {
            self.wait()?;
            let Some(tree) = wait_for(client.id(), Some(&client), &mut files, &self.stop)? else {
                break;
            };
            if let Some(status) = client.try_wait()? {
                return Ok(Some(status));
            }
            // No proxy separates the two, so both are idle only if the client has not run during the wait for the server.
            if last.replace(tree.clone()).as_ref() != Some(&tree) {
                continue;
            }
            let timer = client.next_timer(&tree, &clock.timers(&tree)?);
            let deadline = timer
                .into_iter()
                .chain(self.next_timer)
                .map(|it| it.deadline)
                .min();
            let Some(deadline) = deadline.filter(|it| *it <= limit) else {
                break;
            };
            self.move_past(deadline)?;
            clock.set(self.time())?;
            if !self.clock.expire_if_due(self.next_timer, deadline)? {
                clock.expire_if_due(timer, deadline)?;
            }
        }
        Ok(None)
    }
}
