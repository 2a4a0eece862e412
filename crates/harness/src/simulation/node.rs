//! A server on the virtual clock: the data store, or one node of the lock service.

use std::os::unix::process::CommandExt;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use nix::unistd::Pid;

use super::clock::{self, Clock, Timer};
use super::quiescence;
use super::service::{Keys, Profile, Service};
use super::thread_files::ThreadFiles;
use crate::error::{Error, Result};
use crate::options::ServerKind;
use crate::schedule::Millis;
use crate::server::{Server, free_ports};

/// The index of the data store among the nodes. The lock servers follow it.
pub(super) const STORE: usize = 0;
/// Another process can take a free port before the server does.
const START_ATTEMPTS: usize = 3;

pub(super) struct Node {
    pub(super) profile: Profile,
    pub(super) service: Box<dyn Service>,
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
            start: 0,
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
            if matches!(&result, Err(Error::Failed(log)) if log.contains("already in use")) {
                result = self.launch_on_free_port();
            }
        }
        result?;
        if !self.clock.is_attached(self.process()?) {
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
        self.clock.clear_timers()?;
        [self.port] = free_ports()?;
        let mut command = self.service.command(&self.server, self.port)?;
        // Ctrl-C in a terminal must reach only the harness, which stops the servers.
        self.clock.attach(command.process_group(0));
        self.server.start_with(command, self.profile.ready, || {
            match self.profile.sleeps_at_start {
                true => self.clock.end_waits(),
                false => Ok(()),
            }
        })
    }

    fn process(&self) -> Result<Pid> {
        let id = self.server.id().map(|it| Pid::from_raw(it.cast_signed()));
        id.ok_or_else(|| Error::new("a server has stopped"))
    }

    pub(super) fn version(&self) -> String {
        let version = self.server.logged_version(self.profile.version_marker);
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
        self.keys.values().filter_map(|it| it.expires).min()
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
        Ok(())
    }

    fn wait(&mut self) -> Result<()> {
        if self.profile.has_timers {
            let tree =
                quiescence::wait(self.process()?, &mut self.thread_files, &self.stop, || {
                    Ok(false)
                })?;
            let tree =
                tree.ok_or_else(|| Error::new(format!("{} never comes to rest", self.version())))?;
            self.next_timer = self.clock.timers(&tree.threads)?.into_iter().min();
        }
        Ok(())
    }
}
