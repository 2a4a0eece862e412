//! A *node* is a real server process on the test's virtual clock: the data store, or one server of the lock service.
//!
//! Virtual time stands still until the test moves it, so a timer of the server fires only when the test ends that wait. To *settle* is
//! to wait until the server is *at rest* (quiescent), which means that it can do nothing more without input or time. The clock reaches the
//! server through a preloaded library, or through a tracer if the server is written in Go. The node's `service` has the code that is
//! specific to a kind of server. A server without such code is described by a *server file*, whose shell commands start and reset it.

mod commands;
mod replication;
mod waiting;

use std::net::{Ipv4Addr, TcpStream};
use std::os::unix::fs::MetadataExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, ExitStatus};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use fencepost_clock::quiescence::Tree;
use fencepost_clock::{self as clock, Clock, Mechanism, Process, ThreadFiles, Timer, quiescence};
use nix::unistd::{Pid, geteuid};

use self::commands::FileState;
use self::replication::Replica;
use super::codec::Session;
use super::service::{
    self, Answer, Commits, Environment, Keys, Profile, Service, Start, StoredState,
};
use super::socket::Peer;
use super::{Server, free_ports, tail};
use crate::error::{Error, Result, check_stop};
use crate::server_file::ServerFile;
use crate::server_kind::ServerKind;
use crate::time::Millis;

/// The index of the data store among the nodes. The lock servers follow it.
pub(crate) const STORE: usize = 0;
/// The first lock server, which alone can have replicas.
pub(crate) const PRIMARY: usize = STORE + 1;
/// A start is tried several times, because another process can take a free port before the server does.
const START_ATTEMPTS: usize = 3;
const PORT_IN_USE: &str = "already in use";
/// While a server starts, its timers end at multiples of this.
const START_RESOLUTION: Millis = 50;
/// A server that has not answered for this long may be asleep.
const STALL: Duration = Duration::from_secs(1);

pub(crate) struct Node {
    pub(crate) profile: Profile,
    pub(crate) service: Box<dyn Service>,
    /// The process of a server that is traced or has a file. It must end before its directory is removed.
    process: Option<Process>,
    server: Server,
    thread_files: ThreadFiles,
    clock: Clock,
    stop: Arc<AtomicBool>,
    /// The time of the server's clock at the start of the run. All other times here count from then.
    start: Millis,
    now: Millis,
    lease: Millis,
    /// The error that faults have given its wall clock.
    wall_offset: i64,
    /// How far earlier runs, restarts and failovers have put its monotonic clock ahead of its wall clock.
    lead: i64,
    file_state: FileState,
    replicas: Vec<Replica>,
    pub(crate) port: u16,
    /// The server's keys at the last [`Node::settle`].
    pub(crate) keys: Keys,
    /// The sessions with a request that it has not answered, oldest connection first.
    pub(crate) waiting: Vec<Session>,
    /// Whether the test has made waiting sessions continue in that order, in this run.
    pub(crate) has_ordered_waiters: bool,
    commits: Commits,
    next_timer: Option<Timer>,
}

/// Repeats a start that has lost one of its ports.
fn with_free_ports(mut start: impl FnMut() -> Result<()>) -> Result<()> {
    for _ in 1..START_ATTEMPTS {
        match start() {
            Err(Error::Failed(log)) if log.contains(PORT_IN_USE) => {}
            result => return result,
        }
    }
    start()
}

/// Waits until the tree of `root` is quiescent. `None` if it keeps running.
fn wait_for(
    root: Pid,
    process: Option<&Process>,
    files: &mut ThreadFiles,
    stop: &AtomicBool,
) -> Result<Option<Tree>> {
    quiescence::wait(root, files, || {
        check_stop(stop)?;
        Ok(process.map_or(Ok(false), Process::allow_preemption)?)
    })
}

impl Node {
    pub(crate) fn start(kind: ServerKind, lease: Millis, stop: &Arc<AtomicBool>) -> Result<Node> {
        let mut node = Node::new(kind, lease, stop, |it| {
            (Profile::of(kind).create)(it, lease)
        })?;
        match node.file() {
            Some(file) => node.start_empty(file)?,
            None => node.launch()?,
        }
        Ok(node)
    }

    fn new(
        kind: ServerKind,
        lease: Millis,
        stop: &Arc<AtomicBool>,
        create: impl FnOnce(&Server) -> Result<Box<dyn Service>>,
    ) -> Result<Node> {
        let profile = Profile::of(kind);
        let start = profile.start.duration();
        let signal = profile.stop_signal;
        let server = Server::new(signal, Arc::clone(stop))?;
        let page = server.write_file("server.clock", [0; clock::SIZE])?;
        let clock = Clock::open(page, server.write_file("clock.so", clock::LIBRARY)?, signal)?;
        clock.mark_as_server()?;
        Ok(Node {
            service: create(&server)?,
            profile,
            server,
            clock,
            stop: Arc::clone(stop),
            thread_files: ThreadFiles::default(),
            process: None,
            start,
            now: 0,
            lease,
            wall_offset: 0,
            lead: 0,
            file_state: FileState::default(),
            replicas: Vec::new(),
            port: 0,
            keys: Keys::new(),
            waiting: Vec::new(),
            has_ordered_waiters: false,
            commits: Commits::Immediate,
            next_timer: None,
        })
    }

    fn launch(&mut self) -> Result<()> {
        if self.profile.start == Start::Embedded {
            return with_free_ports(|| {
                [self.port] = free_ports()?;
                self.service.connect(&self.server, self.port)
            });
        }
        with_free_ports(|| self.launch_on_free_port())?;
        if self.process.is_none() && !self.clock.is_attached(self.process_id()?) {
            return Err(Error::new(
                "a server did not load the virtual clock; it must be linked with glibc, \
                 and TMPDIR must not be mounted with `noexec`",
            ));
        }
        let port = self.port;
        self.ask(|service, server| service.connect(server, port))?;
        self.settle()
    }

    /// Sends the harness's own requests. A server that sleeps before it responds, as PostgreSQL does on a contended spinlock or a full
    /// queue, would wait forever, because the clock stands still. A second thread therefore ends its sleeps after each `STALL`.
    fn ask<T>(
        &mut self,
        requests: impl FnOnce(&mut dyn Service, &Server) -> Result<T>,
    ) -> Result<T> {
        let (clock, can_sleep) = (&self.clock, self.profile.start == Start::Sleeping);
        std::thread::scope(|scope| {
            // Dropping the sender ends the thread.
            let (_sender, receiver) = mpsc::channel::<()>();
            if can_sleep {
                scope.spawn(move || {
                    while receiver.recv_timeout(STALL) == Err(RecvTimeoutError::Timeout)
                        && clock.end_waits().is_ok()
                    {}
                });
            }
            requests(self.service.as_mut(), &self.server)
        })
    }

    fn launch_on_free_port(&mut self) -> Result<()> {
        self.server.stop();
        self.process = None;
        self.clock.clear_timers()?;
        [self.port] = free_ports()?;
        let mut command = self.service.command(&self.server, self.port)?;
        if let Start::Traced(duration) = self.profile.start {
            return self.launch_traced(command, duration);
        }
        // Ctrl-C in a terminal must reach only the harness, which stops the servers.
        self.clock.attach(command.process_group(0));
        let Profile {
            name, ready, start, ..
        } = self.profile;
        self.server.start_with(command, ready, |server| match (start, server.id()) {
            (Start::Sleeping, _) => Ok(self.clock.end_waits()?),
            (Start::SingleThreaded, Some(id)) if self.clock.has_timer(id)? && !server.log().contains(ready) => {
                Err(Error::new(format!(
                    "this {name} server sleeps while it starts, so it cannot run in virtual time. Valkey 9.1 \
                     does that to calibrate the processor's clock; put Redis or Valkey 9.0 first on PATH"
                )))
            }
            _ => Ok(()),
        })
    }

    /// Starts the server `duration` in the past and then advances its clock, so that it is ready at the current time.
    fn launch_traced(&mut self, mut command: Command, duration: Millis) -> Result<()> {
        let name = self.profile.name;
        let mechanism = Mechanism::tracer(&format!("{name} is written in Go and must be traced"))?;
        let end = self.start + self.now;
        let mut elapsed = 0;
        self.clock.set(end - duration)?;
        self.server
            .configure(command.env("GOMAXPROCS", "1").env("GOGC", "400"))?;
        let program = command.get_program().display().to_string();
        let process = Process::spawn(command, &self.clock, mechanism);
        self.process =
            Some(process.map_err(|error| Error::new(format!("cannot run {program}: {error}")))?);
        self.wait()?;
        while elapsed < duration {
            elapsed += START_RESOLUTION;
            let now = end - duration + elapsed;
            self.clock.set(now)?;
            while self.clock.expire_if_due(self.next_timer, now)? {
                self.wait()?;
            }
        }
        // One process of a server can be ready although another has lost its port.
        let log = self.server.log();
        if log.contains(self.profile.ready) && !log.contains(PORT_IN_USE) {
            Ok(())
        } else {
            Err(self.server.start_failure())
        }
    }

    fn process_id(&self) -> Result<Pid> {
        let id = self.server.id().map(|it| Pid::from_raw(it.cast_signed()));
        let id = id.or(self.process.as_ref().map(Process::id));
        id.ok_or_else(|| Error::new("a server has stopped"))
    }

    pub(crate) fn version(&self) -> String {
        let version = match self.file().and_then(|it| it.version_after.as_ref()) {
            Some(marker) => self.server.logged_version(marker),
            None => (self.profile.version)(&self.server),
        };
        let replicas = match self.replicas.len() {
            0 => String::new(),
            1 => "with 1 replica".to_owned(),
            count => format!("with {count} replicas"),
        };
        format!("{} {version} {replicas}", self.profile.name)
            .trim_end()
            .to_owned()
    }

    pub(crate) fn file(&self) -> Option<&'static ServerFile> {
        match self.profile.start {
            Start::File(file) => Some(file),
            _ => None,
        }
    }

    pub(crate) fn client_settings(&self, port: u16, directory: &Path) -> Result<Environment> {
        match self.file() {
            Some(file) => Ok(service::file::client_settings(file, port)),
            None => self.service.client_settings(port, directory),
        }
    }

    /// An error with the server's last output.
    pub(crate) fn error(&self, what: &str) -> Error {
        let message = what.to_owned() + &tail(self.profile.name, &self.server.log());
        self.file()
            .map_or_else(|| Error::new(&message), |it| it.error(&message))
    }

    /// The time of its own clock.
    pub(crate) fn time(&self) -> Millis {
        self.start + self.now
    }

    /// The time of its wall clock, from the start of the run.
    pub(crate) fn wall_time(&self) -> i64 {
        self.now.cast_signed() + self.wall_offset
    }

    pub(crate) fn set_wall_offset(&mut self, offset: i64) -> Result<()> {
        self.wall_offset = offset;
        Ok(self.clock.set_wall_offset(offset - self.lead)?)
    }

    pub(crate) fn set_time(&mut self, now: Millis) -> Result<()> {
        self.now = now;
        self.replicas().try_for_each(|it| it.set_time(now))?;
        Ok(self.clock.set(self.start + now)?)
    }

    /// Prepares a run that starts at these times of the monotonic clock and the wall clock.
    pub(crate) fn reset(&mut self, start: Millis, wall_start: Millis) -> Result<()> {
        self.set_lag(false);
        (self.waiting, self.has_ordered_waiters) = (Vec::new(), false);
        self.replicas()
            .try_for_each(|it| it.reset(start, wall_start))?;
        (self.start, self.lead) = (start, (start - wall_start).cast_signed());
        self.set_time(0)?;
        self.set_wall_offset(0)?;
        self.wait()?;
        self.expire_due_timers()?;
        self.ask(|service, _| service.reset())?;
        if self.service.is_spoiled() {
            // The reset has left something behind, so the server restarts without its data.
            self.restart(false)?;
        }
        self.settle()
    }

    /// See [`Service::set_privileged`].
    pub(crate) fn set_privileged(&mut self, is_privileged: bool) -> Result<()> {
        if self.service.set_privileged(is_privileged)? {
            self.settle()
        } else {
            Ok(())
        }
    }

    /// Sends the query of a check, once the server has noticed that the last processes have gone.
    pub(crate) fn answer(&mut self, query: &str) -> Result<Answer> {
        self.settle()?;
        self.service.note_request(query.as_bytes());
        let answer = self.ask(|service, _| service.answer(query))?;
        self.settle().map(|()| answer)
    }

    /// `None` if the state of the server cannot be observed completely. That includes the state of any replica.
    pub(crate) fn stored_state(&mut self) -> Result<Option<StoredState>> {
        if !self.replicas.is_empty() || self.service.has_used_hidden_state() {
            return Ok(None);
        }
        if let Some(state) = self.service.unchanged_state() {
            return Ok(Some(state));
        }
        let state = self.ask(|service, _| service.stored_state())?;
        self.wait().map(|()| state)
    }

    /// Opens the proxy's connection for a client, whose user id `user` returns. Any user of the machine can reach the proxy, and a
    /// superuser of PostgreSQL can run programs. So only the test's user and the server's user get to the server's private socket.
    pub(crate) fn connect_as(&self, user: impl FnOnce() -> Option<u32>) -> Result<Peer> {
        let directory = self.server.directory();
        if let Some(name) = self.service.private_socket(self.port)
            && let Some(user) = user()
            && (user == geteuid().as_raw() || user == directory.metadata()?.uid())
        {
            return Peer::local(directory, &name);
        }
        Peer::new(TcpStream::connect((Ipv4Addr::LOCALHOST, self.port))?)
    }

    /// Makes `time` the new start of the run, from which all other times count.
    pub(crate) fn move_start(&mut self, time: Millis) -> Result<()> {
        self.replicas().try_for_each(|it| it.move_start(time))?;
        self.start += time;
        self.set_time(0)?;
        self.settle()
    }

    /// Kills the server and starts it again, in no virtual time.
    pub(crate) fn restart(&mut self, keeps_data: bool) -> Result<()> {
        if let Some(file) = self.file() {
            return self.restart_from_file(file, keeps_data);
        }
        if keeps_data {
            self.service.save()?;
        }
        let replicas = std::mem::take(&mut self.replicas);
        self.launch()?;
        if !keeps_data {
            self.ask(|service, _| service.reset())?;
        }
        if self.service.is_spoiled() {
            self.launch()?;
        }
        self.replicas = replicas;
        self.synchronise_replicas()
    }

    pub(crate) fn next_expiry(&self) -> Option<Millis> {
        self.keys
            .values()
            .flat_map(|it| [it.expires, it.entry_expires])
            .flatten()
            .min()
    }

    /// When the server's next timer is due, counted from the start of the run and rounded up to the server's resolution.
    pub(crate) fn next_timer(&self) -> Option<Millis> {
        // A server that waits until the time is later than its deadline would spin at the deadline itself.
        let (delay, resolution) = match self.file() {
            Some(file) => (1, file.timer_resolution),
            None => (0, self.service.timer_resolution()),
        };
        let deadline = self.next_timer?.deadline + delay;
        Some(
            deadline
                .saturating_sub(self.start)
                .next_multiple_of(resolution),
        )
    }

    /// Fires all timers that are due, and returns whether there were any.
    pub(crate) fn expire_due_timers(&mut self) -> Result<bool> {
        let mut has_expired = false;
        while self.next_timer().is_some_and(|it| it <= self.now)
            && self
                .unblock_in_order(|it| Ok(it.clock.expire_if_due(it.next_timer, it.time())?))?
        {
            has_expired = true;
            self.wait()?;
        }
        Ok(has_expired)
    }

    /// Waits until the server has handled all that it was sent and has written its replies, and reads its keys.
    pub(crate) fn settle(&mut self) -> Result<()> {
        self.wait()?;
        self.read_keys()
    }

    /// Reads the keys of a server that is at rest.
    pub(crate) fn read_keys(&mut self) -> Result<()> {
        self.complete_other_commits()?;
        self.replicate()?;
        self.keys = self.service.keys(self.now)?;
        if self.service.was_asked() {
            self.wait()?;
        }
        // Reading can delete the keys that have expired.
        self.replicate()
    }

    fn wait(&mut self) -> Result<()> {
        if !self.profile.has_timers {
            return Ok(());
        }
        let name = self.profile.name;
        match (self.wait_or_exit()?, self.file()) {
            (None, _) => Ok(()),
            (Some(status), Some(file)) => Err(self.error(&format!(
                "the server has stopped: {}",
                commands::failure(file, "start", status)
            ))),
            (Some(_), None) => Err(self.error(&format!("{name} has stopped"))),
        }
    }

    fn wait_or_exit(&mut self) -> Result<Option<ExitStatus>> {
        let (mut status, mut wait) = self.come_to_rest()?;
        if status.is_none() && clock::let_expired_wait_end(wait) {
            (status, wait) = self.come_to_rest()?;
        }
        if status.is_none() && self.file().is_some() {
            self.refuse_real_time(wait)?;
            self.refuse_own_connection()?;
        }
        Ok(status)
    }

    /// Waits until the server is at rest. Returns its exit status if it has ended. For a server with a server file, it also returns the
    /// name of any call in which the server waits in real time.
    fn come_to_rest(&mut self) -> Result<(Option<ExitStatus>, Option<&'static str>)> {
        let (root, process) = (self.process_id()?, self.process.as_ref());
        let tree = wait_for(root, process, &mut self.thread_files, &self.stop)?;
        let tree = tree.ok_or_else(|| self.error("the server never waits. Virtual time stands still while it runs, so a busy wait never ends"))?;
        let timers = self.clock.timers(&tree)?;
        let wait = self
            .file()
            .and_then(|_| self.clock.real_waits(&tree, &timers).next());
        let Some(process) = &mut self.process else {
            self.next_timer = timers.into_iter().min();
            return Ok((None, None));
        };
        self.next_timer = process.next_timer(&tree, &timers);
        Ok((process.try_wait()?, wait.map(|it| it.1)))
    }

    fn refuse_real_time(&self, wait: Option<&'static str>) -> Result<()> {
        let advice = match (&self.process, wait) {
            (Some(Process::Preloaded(_)), Some(_)) => "Set `trace = true`",
            _ => {
                "The virtual clock cannot simulate that call; turn off the server's feature \
                 that uses it"
            }
        };
        match wait.or(self.clock.real_timer()?) {
            Some(name) => Err(self.error(&format!(
                "the server waits in real time, with {name}. {advice}"
            ))),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod with_servers {
    use clap::ValueEnum;

    use super::*;

    #[test]
    #[ignore = "needs PostgreSQL"]
    fn a_server_that_sleeps_before_its_answer_is_woken() {
        let mut node = Node::start(ServerKind::Postgres, 10_000, &Arc::default()).unwrap();
        let delay = "echo 'post_auth_delay = 1' >> data/postgresql.conf";
        node.server.run_script(delay).unwrap();
        assert_eq!(node.restart(true), Ok(()));
    }

    #[test]
    #[ignore = "needs PostgreSQL"]
    fn an_unknown_user_needs_a_password() {
        use std::io::{Read, Write};

        let node = Node::start(ServerKind::Postgres, 10_000, &Arc::default()).unwrap();
        let listener = std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let _own = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let known = Peer::new(listener.accept().unwrap().0).unwrap();
        let trusted = node.connect_as(|| known.user()).unwrap();
        // The other end of a Unix socket has no known user.
        let untrusted = node.connect_as(|| trusted.user()).unwrap();
        for (peer, asks_for_password) in [(trusted, 0), (untrusted, 3)] {
            let (mut stream, mut reply) = (&peer.stream, [0; 9]);
            stream.set_nonblocking(false).unwrap();
            stream
                .write_all(b"\0\0\0\x17\0\x03\0\0user\0postgres\0\0")
                .unwrap();
            stream.read_exact(&mut reply).unwrap();
            assert_eq!((reply[0], reply[8]), (b'R', asks_for_password));
        }
    }

    /// The schedules of a test add up to hours of virtual time.
    #[test]
    #[ignore = "needs all built-in servers"]
    fn servers_keep_the_idle_connections_of_the_harness() {
        for kind in ServerKind::value_variants() {
            let mut node = Node::start(*kind, 10_000, &Arc::default()).unwrap();
            for hours in 1..=24 {
                let result = node.reset(hours * 3_600_000, hours * 3_600_000);
                assert!(result.is_ok(), "{kind:?} after {hours} h: {result:?}");
            }
        }
    }
}
