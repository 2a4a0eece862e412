//! A server on the virtual clock: the data store, or one node of the lock service.

use std::os::unix::process::CommandExt;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use nix::unistd::Pid;

use super::clock::{self, Clock, Mechanism, Process, Timer};
use super::quiescence;
use super::service::{Keys, Profile, Service, Start};
use super::thread_files::ThreadFiles;
use crate::error::{Error, Result};
use crate::options::ServerKind;
use crate::schedule::Millis;
use crate::server::{Server, free_ports};

/// The index of the data store among the nodes. The lock servers follow it.
pub(super) const STORE: usize = 0;
/// Another process can take a free port before the server does.
const START_ATTEMPTS: usize = 3;
const PORT_IN_USE: &str = "already in use";
/// While a server starts, its timers end at multiples of this.
const START_RESOLUTION: Millis = 50;

pub(super) struct Node {
    pub(super) profile: Profile,
    pub(super) service: Box<dyn Service>,
    /// The process of a traced server, which must end before its directory is removed.
    traced: Option<Process>,
    server: Server,
    thread_files: ThreadFiles,
    pub(super) clock: Clock,
    stop: Arc<AtomicBool>,
    /// The time of its clock at the start of the run. All other times here count from then.
    start: Millis,
    now: Millis,
    pub(super) port: u16,
    /// As of the last [`Node::settle`].
    pub(super) keys: Keys,
    next_timer: Option<Timer>,
}

impl Node {
    pub(super) fn start(kind: ServerKind, lease: Millis, stop: &Arc<AtomicBool>) -> Result<Node> {
        let profile = Profile::of(kind);
        let start = profile.start.duration();
        let signal = profile.stop_signal;
        let server = Server::new(signal, Arc::clone(stop))?;
        let page = server.write_file("server.clock", [0; clock::SIZE])?;
        let clock = Clock::open(page, server.write_file("clock.so", clock::LIBRARY)?, signal)?;
        clock.mark_as_server()?;
        let mut node = Node {
            service: (profile.create)(&server, lease)?,
            profile,
            server,
            clock,
            stop: Arc::clone(stop),
            thread_files: ThreadFiles::default(),
            traced: None,
            start,
            now: 0,
            port: 0,
            keys: Keys::new(),
            next_timer: None,
        };
        node.launch()?;
        Ok(node)
    }

    fn launch(&mut self) -> Result<()> {
        let mut result = self.launch_on_free_port();
        for _ in 1..START_ATTEMPTS {
            if matches!(&result, Err(Error::Failed(log)) if log.contains(PORT_IN_USE)) {
                result = self.launch_on_free_port();
            }
        }
        result?;
        if self.traced.is_none() && !self.clock.is_attached(self.process()?) {
            return Err(Error::new(
                "a server did not load the virtual clock; it must be linked with glibc, \
                 and TMPDIR must not be mounted with `noexec`",
            ));
        }
        self.service.connect(&self.server, self.port)?;
        self.settle()
    }

    fn launch_on_free_port(&mut self) -> Result<()> {
        self.server.stop();
        self.traced = None;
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
            (Start::Sleeping, _) => self.clock.end_waits(),
            (Start::SingleThreaded, Some(id)) if self.clock.has_timer(id)? && !server.log().contains(ready) => {
                Err(Error::new(format!(
                    "this {name} server sleeps while it starts, so it cannot run in virtual time. Valkey 9.1 \
                     does that to calibrate the processor's clock; put Redis or Valkey 9.0 first on PATH"
                )))
            }
            _ => Ok(()),
        })
    }

    /// Starts the server that much in the past, so that it is ready now.
    fn launch_traced(&mut self, mut command: Command, duration: Millis) -> Result<()> {
        let mechanism = Mechanism::for_go_server(self.profile.name)?;
        let end = self.start + self.now;
        let mut elapsed = 0;
        self.clock.set(end - duration)?;
        self.server
            .configure(command.env("GOMAXPROCS", "1").env("GOGC", "400"))?;
        let program = command.get_program().display().to_string();
        let process = Process::spawn(command, &self.clock, mechanism);
        self.traced =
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
        match log.contains(self.profile.ready) && !log.contains(PORT_IN_USE) {
            true => Ok(()),
            false => Err(self.server.start_failure()),
        }
    }

    fn process(&self) -> Result<Pid> {
        let id = self.server.id().map(|it| Pid::from_raw(it.cast_signed()));
        let id = id.or(self.traced.as_ref().map(Process::id));
        id.ok_or_else(|| Error::new("a server has stopped"))
    }

    pub(super) fn version(&self) -> String {
        let version = (self.profile.version)(&self.server);
        format!("{} {version}", self.profile.name)
    }

    pub(super) fn set_time(&mut self, now: Millis) -> Result<()> {
        self.now = now;
        self.clock.set(self.start + now)
    }

    /// Prepares a run that starts at this time of the clock.
    pub(super) fn reset(&mut self, start: Millis) -> Result<()> {
        self.start = start;
        self.set_time(0)?;
        self.clock.set_wall_offset(0)?;
        self.wait()?;
        self.expire_due_timers()?;
        self.service.reset()?;
        self.settle()
    }

    /// Kills the server and starts it again, in no virtual time.
    pub(super) fn restart(&mut self, keeps_data: bool) -> Result<()> {
        if keeps_data {
            self.service.save()?;
        }
        self.launch()?;
        if keeps_data {
            Ok(())
        } else {
            self.service.reset()
        }
    }

    pub(super) fn next_expiry(&self) -> Option<Millis> {
        self.keys
            .values()
            .flat_map(|it| [it.expires, it.entry_expires])
            .flatten()
            .min()
    }

    pub(super) fn next_timer(&self) -> Option<Millis> {
        self.next_timer.map(|it| {
            it.deadline
                .saturating_sub(self.start)
                .next_multiple_of(self.service.timer_resolution())
        })
    }

    /// Returns whether a timer was due.
    pub(super) fn expire_due_timers(&mut self) -> Result<bool> {
        let mut has_expired = false;
        while self.next_timer().is_some_and(|it| it <= self.now)
            && self
                .clock
                .expire_if_due(self.next_timer, self.start + self.now)?
        {
            has_expired = true;
            self.wait()?;
        }
        Ok(has_expired)
    }

    /// Waits until the server has handled all that it was sent and has written its replies, and reads its keys.
    pub(super) fn settle(&mut self) -> Result<()> {
        self.wait()?;
        self.read_keys()
    }

    /// Reads the keys of a server that is at rest.
    pub(super) fn read_keys(&mut self) -> Result<()> {
        self.keys = self.service.keys(self.now)?;
        if self.service.has_changed_timers() {
            self.wait()?;
        }
        Ok(())
    }

    fn wait(&mut self) -> Result<()> {
        if !self.profile.has_timers {
            return Ok(());
        }
        let name = self.profile.name;
        let tree = quiescence::wait(self.process()?, &mut self.thread_files, &self.stop, || {
            self.traced
                .as_ref()
                .map_or(Ok(false), Process::allow_preemption)
        })?;
        let tree = tree.ok_or_else(|| Error::new(format!("{name} never comes to rest")))?;
        let timers = self.clock.timers(&tree.threads)?;
        let Some(process) = &mut self.traced else {
            self.next_timer = timers.into_iter().min();
            return Ok(());
        };
        self.next_timer = process.next_timer(&tree, &timers);
        match process.try_wait()? {
            None => Ok(()),
            Some(_) => Err(Error::new(format!(
                "{name} has stopped. Its log:\n{}",
                self.server.log()
            ))),
        }
    }
}
