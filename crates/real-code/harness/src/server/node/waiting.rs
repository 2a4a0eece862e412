//! Orders the requests that wait inside PostgreSQL, which has a process for each session.
//!
//! A commit wakes all sessions that wait for its rows, and the kernel would decide which of them gets the row next. To make runs
//! repeatable, the harness stops the waiting processes with a signal, and lets them continue one at a time.
//!
//! Two races remain. A single waiter can race with the request that wakes it, and two waiters can race if a third waiter wakes them.
//!
//! A process is *at rest* when it can do nothing more until it gets input or the virtual clock moves. `Node::wait` waits for that.

use fencepost_clock::Process;
use fencepost_clock::quiescence::Tree;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::Node;
use crate::error::Result;
use crate::server::codec::Session;
use crate::server::service::{Commits, SessionWait};

/// One request can commit many times, as a procedure may.
const MOST_COMMITS: usize = 10_000;

/// A process that does not run until this is dropped.
struct Stopped(Pid);

impl Stopped {
    /// `None` if the process has ended.
    fn new(process: Pid) -> Option<Stopped> {
        kill(process, Signal::SIGSTOP).ok()?;
        Some(Stopped(process))
    }
}

impl Drop for Stopped {
    fn drop(&mut self) {
        // This fails only if the process has been killed.
        let _ = kill(self.0, Signal::SIGCONT);
    }
}

impl Node {
    /// Whether the server can delay a commit now. The delay uses the settings of replication, and only one commit can wait at a time.
    pub(crate) fn can_delay_commit(&self) -> bool {
        self.service.can_delay_commits() && self.replicas.is_empty() && !self.delays_commits()
    }

    pub(crate) fn delays_commits(&self) -> bool {
        self.commits != Commits::Immediate
    }

    pub(crate) fn set_commits(&mut self, commits: Commits) -> Result<()> {
        self.commits = commits;
        self.unblock_in_order(|it| it.ask(|service, _| service.set_commits(commits)))?;
        self.wait()
    }

    /// The sessions that wait for what `wait` names. The server must be at rest.
    pub(crate) fn sessions(&mut self, wait: SessionWait) -> Result<Vec<Session>> {
        let sessions = self.ask(|service, _| service.sessions(wait))?;
        self.wait().map(|()| sessions)
    }

    /// Completes every waiting commit except the commit that a fault delays. This is needed because the setting that exempts the other
    /// commits does not reach a session that has its own setting, or whose statement had already begun.
    pub(super) fn complete_other_commits(&mut self) -> Result<()> {
        let Commits::OneWaits(delayed) = self.commits else {
            return Ok(());
        };
        for _ in 0..MOST_COMMITS {
            let mut sessions = self.sessions(SessionWait::Commit)?.into_iter();
            let Some(session) = sessions.find(|it| Some(*it) != delayed) else {
                return Ok(());
            };
            self.unblock_in_order(|it| it.ask(|service, _| service.complete_commit(session)))?;
            self.wait()?;
        }
        Err(self.error(&format!("one request commits more than {MOST_COMMITS} times while another commit is delayed. Give the program less data")))
    }

    /// Takes a step that may unblock [waiting sessions](Node::waiting). They continue one at a time, each once the server is at rest.
    /// The caller must wait for the last session.
    pub(crate) fn unblock_in_order<T>(
        &mut self,
        step: impl FnOnce(&mut Node) -> Result<T>,
    ) -> Result<T> {
        let stopped = self.stop_waiting_sessions()?;
        self.has_ordered_waiters |= !stopped.is_empty();
        let result = step(self)?;
        for session in stopped {
            self.wait()?;
            drop(session);
        }
        Ok(result)
    }

    fn stop_waiting_sessions(&self) -> Result<Vec<Stopped>> {
        // The harness never waits for a server without timers, and the tracer would mistake SIGSTOP for its own signal.
        if self.waiting.len() < 2
            || !self.profile.has_timers
            || matches!(self.process, Some(Process::Traced(_)))
        {
            return Ok(Vec::new());
        }
        // On servers other than PostgreSQL, the number of a session is not a process id.
        let processes = Tree::of(self.process_id()?).processes;
        let ids = self.waiting.iter().filter_map(|it| (*it).try_into().ok());
        let sessions = ids.map(Pid::from_raw).filter(|it| processes.contains(it));
        Ok(sessions.filter_map(Stopped::new).collect())
    }
}
