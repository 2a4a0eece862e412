//! Manages the process of a *worker*, which is a program under test: starts it on the virtual clock, waits for it, reads its output,
//! and kills it. A copy of an application runs as a worker too, and so do its set-up command and its checks.
//!
//! The virtual clock reaches the process through a preloaded library or through a tracer, which is its *mechanism*. Time stands still
//! while the process runs. To *settle* is to wait until the process is *at rest* (quiescent), which means that it can do nothing more
//! without input or time. With `--fork`, a *fork server* imports a Python program once and then forks a new process for each run.

pub(crate) mod program;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::fs;
use std::io::{self, PipeReader, Read, Write};
use std::num::NonZeroU8;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use fencepost_clock::quiescence::{self, PROCESSOR_LIMIT, REAL_TIME_LIMIT, Tree};
use fencepost_clock::{self as clock, BusyWait, Clock, Mechanism, Process, ThreadFiles, Timer};
use fencepost_document::wording::truncated;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::sys::signal::Signal;
use nix::unistd::Pid;

use self::program::Program;
use super::commands::Commands;
use crate::error::{Error, Result, check_stop};
use crate::runtime;
use crate::runtime::Setting;
use crate::server::ending;

pub(crate) const FORK_SERVER: &str = "fork_server.py";
const LIBRARY: &str = "clock.so";

/// The most bytes that a worker may print in one run.
const OUTPUT_LIMIT: usize = 4 << 20;
/// A write to a pipe blocks only if the pipe holds at least this much.
const PIPE_PAGE: usize = 4096;
pub(crate) const SHOWN_LINES: usize = 20;
const SHOWN_WIDTH: usize = 200;

/// Writes the files that workers load.
pub(crate) fn install(directory: &Path) -> Result<()> {
    fs::write(directory.join(LIBRARY), clock::LIBRARY)?;
    let fork_server = include_str!("../../preload/fork_server.py");
    fs::write(directory.join(FORK_SERVER), fork_server)?;
    for setting in runtime::settings() {
        if let Setting::Load { file, text, .. } = setting {
            fs::write(directory.join(file), text)?;
        }
    }
    Ok(())
}

/// A running command, and our ends of its standard streams.
struct Running {
    child: Process,
    stdout: PipeReader,
    stderr: PipeReader,
    /// The connection to the process, if it is a fork server. A newline starts a run, and the server replies with the run's exit status.
    control: Option<UnixStream>,
}

pub(crate) struct Worker {
    program: Program,
    stop: Arc<AtomicBool>,
    /// How often the worker has started before in this run.
    pub(crate) restarts: u32,
    directory: PathBuf,
    pub(crate) clock: Clock,
    pub(crate) commands: Commands,
    /// Whether the worker's clock will equal the clocks of the other workers after its next start. They usually differ by nanoseconds.
    pub(crate) has_common_clock: bool,
    /// The number of the simulated container for its next start.
    pub(crate) container: Option<NonZeroU8>,
    process: Option<Running>,
    thread_files: ThreadFiles,
    variables: Vec<(&'static str, String)>,
    /// Standard output and standard error of this run, as they arrived.
    output: Vec<u8>,
    /// The standard output that `take_lines` has not returned yet.
    unread: Vec<u8>,
    /// How much of the output has been searched for errors.
    searched: usize,
    /// The last line of standard error in this run, without single words and stack frames after it.
    last_logged: Option<String>,
    pub(crate) status: Option<ExitStatus>,
    pub(crate) next_timer: Option<Timer>,
    pub(crate) last_timer: Option<Timer>,
    /// Whether each step checks that the worker has loaded the preloaded library.
    pub(super) is_examined: bool,
    /// Whether the worker has kept running when it should have come to rest.
    pub(crate) is_busy: bool,
    /// The first line of the error that has ended the run, if that error is the worker's own and not a server's.
    pub(crate) breach: Option<String>,
}

impl Worker {
    pub(crate) fn new(
        program: Program,
        directory: &Path,
        stop: &Arc<AtomicBool>,
    ) -> Result<Worker> {
        let page = directory.join(format!("{}.clock", program.id));
        fs::write(&page, [0; clock::SIZE])?;
        let mut clock = Clock::open(page, directory.join(LIBRARY), Signal::SIGKILL)?;
        if program.logs_files {
            clock.log_files();
        }
        clock.allow_ports(&program.ports)?;
        Ok(Worker {
            stop: Arc::clone(stop),
            restarts: 0,
            directory: directory.to_owned(),
            clock,
            has_common_clock: false,
            container: None,
            commands: Commands::create(directory.join(format!("{}.commands", program.id)))?,
            program,
            process: None,
            thread_files: ThreadFiles::default(),
            variables: Vec::new(),
            output: Vec::new(),
            unread: Vec::new(),
            searched: 0,
            last_logged: None,
            status: None,
            next_timer: None,
            last_timer: None,
            is_examined: false,
            is_busy: false,
            breach: None,
        })
    }

    fn seed_clock(&self, seed: u32) -> Result<()> {
        self.clock.seed(seed)?;
        self.clock.set_container(self.container)?;
        if self.has_common_clock {
            self.clock.remove_lead()?;
        }
        Ok(())
    }

    fn spawn(&self, seed: u32) -> io::Result<Running> {
        let ((stdout, stdout_writer), (stderr, stderr_writer)) = (io::pipe()?, io::pipe()?);
        for reader in [&stdout, &stderr] {
            fcntl(reader, FcntlArg::F_SETFL(OFlag::O_NONBLOCK))?;
        }
        let (control, stdin) = if self.program.is_forked {
            let (ours, theirs) = UnixStream::pair()?;
            ours.set_nonblocking(true)?;
            (Some(ours), OwnedFd::from(theirs).into())
        } else {
            (None, Stdio::null())
        };
        let mut command = self.program.command(&self.variables, seed, &self.directory);
        command
            .stdin(stdin)
            .stdout(stdout_writer)
            .stderr(stderr_writer);
        let child = Process::spawn(command, &self.clock, self.program.mechanism)?;
        Ok(Running {
            child,
            stdout,
            stderr,
            control,
        })
    }

    /// Starts a run, with `variables` added to the environment. The clock must be set first.
    pub(crate) fn start(&mut self, mut variables: Vec<(&'static str, String)>) -> Result<()> {
        variables.extend(
            self.container
                .map(|number| ("HOSTNAME", clock::host_name(number))),
        );
        // A fork server's imports may have read the environment, the host name or the process id.
        if self.variables != variables {
            (self.process, self.variables) = (None, variables);
        }
        (self.status, self.next_timer) = (None, None);
        self.output.clear();
        self.unread.clear();
        self.searched = 0;
        (self.last_logged, self.breach) = (None, None);
        self.commands.clear();
        self.clock.clear_timers()?;
        let seed = self.program.seed(self.restarts);
        self.seed_clock(seed)?;
        if self.process.is_none() {
            self.process = Some(self.spawn(seed).map_err(|error| {
                let program = self.program.words[0].display();
                Error::new(format!("cannot run `{program}`: {error}"))
            })?);
            if self.program.is_forked {
                // Each run gets the same random numbers, whatever the imports have used.
                self.settle()?;
                self.seed_clock(seed)?;
            }
        }
        if let Some(control) = self.process.as_mut().and_then(|it| it.control.as_mut()) {
            control.write_all(b"\n")?;
        }
        Ok(())
    }

    /// Waits until the worker can do nothing more without input or time.
    pub(crate) fn settle(&mut self) -> Result<()> {
        self.come_to_rest().map_err(|error| self.blame(error))
    }

    /// Marks an error as this worker's, and not a server's.
    pub(crate) fn blame(&mut self, error: Error) -> Error {
        if let Error::Failed(message) = &error {
            self.breach = message.lines().next().map(str::to_owned);
        }
        error
    }

    fn come_to_rest(&mut self) -> Result<()> {
        let mut wait = self.settle_or_find_real_wait()?;
        if clock::let_expired_wait_end(wait) {
            wait = self.settle_or_find_real_wait()?;
        }
        wait.map_or(Ok(()), |name| {
            let advice = self.program.mechanism.advice();
            Err(self.ignores_clock(&format!("it waits in real time, in {name}. {advice}")))
        })
    }

    /// Waits until the worker is at rest, and reads its timers. Returns the name of a call in which it waits in real time, if any.
    fn settle_or_find_real_wait(&mut self) -> Result<Option<&'static str>> {
        let Some(tree) = self.wait()? else {
            return Ok(None);
        };
        let timers = self.clock.timers(&tree)?;
        self.last_timer = timers.iter().copied().max();
        if self.status.is_some() {
            return Ok(None);
        }
        self.next_timer = self
            .process
            .as_ref()
            .and_then(|it| it.child.next_timer(&tree, &timers));
        self.examine(&tree, &timers)
    }

    /// Waits for quiescence. `None` if the worker had already ended.
    fn wait(&mut self) -> Result<Option<Tree>> {
        let (Some(process), None) = (&self.process, self.status) else {
            return Ok(None);
        };
        let root = process.child.id();
        let mut files = std::mem::take(&mut self.thread_files);
        let tree = quiescence::wait(root, &mut files, || -> Result<bool> {
            check_stop(&self.stop)?;
            let has_woken = self
                .process
                .as_ref()
                .map_or(Ok(false), |it| it.child.allow_preemption())?;
            Ok(self.read_output()? || has_woken)
        })?;
        self.thread_files = files;
        let Some(tree) = tree else {
            self.is_busy = true;
            let culprit = self.clock.busy_wait(root)?.as_ref().map(describe);
            return Err(self.error(&format!(
                "kept running for {} s of processor time, or {} s in all. Virtual time stands still while a \
                 worker runs, so a busy wait never ends; sleep instead{}",
                PROCESSOR_LIMIT.as_secs(),
                REAL_TIME_LIMIT.as_secs(),
culprit.unwrap_or_default()
            )));
        };
        self.read_status()?;
        Ok(Some(tree))
    }

    fn ignores_clock(&self, reason: &str) -> Error {
        self.error(&format!("ignores the virtual clock: {reason}"))
    }

    /// Returns the name of a wait in real time, and fails if anything else in the worker depends on real time.
    fn examine(&self, tree: &Tree, timers: &[Timer]) -> Result<Option<&'static str>> {
        let refuse = |reason: &str| Err(self.ignores_clock(reason));
        if let Some(name) = self.clock.real_timer()? {
            return refuse(&format!(
                "it sets a timer with {name}, which is not simulated. Use a sleep or a wait with a timeout instead"
            ));
        }
        let lacks_library =
            |id: Pid| self.program.mechanism == Mechanism::Library && !self.clock.is_attached(id);
        // A launcher, such as `uv run`, only waits for its child.
        let is_launcher = |id: Pid| lacks_library(id) && Tree::of(id).processes.len() > 1;
        if self.is_examined
            && tree
                .processes
                .iter()
                .any(|it| lacks_library(*it) && !is_launcher(*it))
        {
            let advice = self.program.mechanism.advice();
            return refuse(&format!("it did not load the preloaded library. {advice}"));
        }
        // Each item is a process id and the name of the call in which that process waits.
        let mut waits = self.clock.real_waits(tree, timers);
        Ok(waits.find(|it| !is_launcher(it.0)).map(|it| it.1))
    }

    /// Reads what the worker has printed. Returns whether a pipe may have been full, in which case the worker may have been blocked.
    fn read_output(&mut self) -> Result<bool> {
        let Some(process) = &mut self.process else {
            return Ok(false);
        };
        // Each read ends with `WouldBlock` or with the end of the pipe, and keeps what came before.
        let start = self.output.len();
        let _ = (&process.stdout)
            .take(OUTPUT_LIMIT as u64)
            .read_to_end(&mut self.output);
        self.unread.extend_from_slice(&self.output[start..]);
        let logged = self.output.len();
        let _ = (&process.stderr)
            .take(OUTPUT_LIMIT as u64)
            .read_to_end(&mut self.output);
        for line in String::from_utf8_lossy(&self.output[logged..])
            .lines()
            .map(str::trim)
        {
            let is_sentence = line.contains(' ') && !line.starts_with("at ");
            if is_sentence || self.last_logged.is_none() && !line.is_empty() {
                self.last_logged = Some(shortened(line));
            }
        }
        if self.output.len() > OUTPUT_LIMIT {
            Err(self.error(&format!(
                "printed more than {} MiB in one run",
                OUTPUT_LIMIT >> 20
            )))
        } else {
            Ok(self.output.len() - start >= PIPE_PAGE)
        }
    }

    fn read_status(&mut self) -> Result<()> {
        let Some(process) = &mut self.process else {
            return Ok(());
        };
        if let Some(status) = process.child.try_wait()? {
            self.process = None;
            self.status = Some(status);
            if self.program.is_forked {
                return Err(self.error(&format!("{} before it could be forked", ending(status))));
            }
        } else if let Some(control) = &mut process.control {
            let mut line = Vec::new();
            let _ = control.read_to_end(&mut line); // Ends with `WouldBlock`.
            let status = String::from_utf8_lossy(&line).trim().parse().ok();
            self.status = status.map(ExitStatus::from_raw);
        }
        self.next_timer = self.next_timer.filter(|_| self.status.is_none());
        Ok(())
    }

    /// The complete lines of standard output since the last call.
    pub(crate) fn take_lines(&mut self) -> Vec<String> {
        let end = match self.status {
            Some(_) => self.unread.len(),
            None => self
                .unread
                .iter()
                .rposition(|it| *it == b'\n')
                .map_or(0, |it| it + 1),
        };
        let bytes: Vec<_> = self.unread.drain(..end).collect();
        String::from_utf8_lossy(&bytes)
            .lines()
            .map(str::to_owned)
            .collect()
    }

    pub(super) fn is_running(&self) -> bool {
        self.status.is_none() && self.process.is_some()
    }

    pub(crate) fn kill(&mut self) -> Result<()> {
        self.is_busy = false;
        while self.is_running() {
            match &self.process {
                Some(process) if process.control.is_some() => {
                    process.child.kill_descendants();
                    self.wait()?;
                }
                _ => {
                    (self.process, self.next_timer) = (None, None);
                    self.status = Some(ExitStatus::from_raw(Signal::SIGKILL as i32));
                }
            }
        }
        Ok(())
    }

    /// Standard output and standard error of this run.
    pub(crate) fn output(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.output)
    }

    /// The standard output that [`Worker::take_lines`] has not taken.
    pub(crate) fn stdout(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.unread)
    }

    /// Keeps only the end of the worker's output, so that a long run stays within `OUTPUT_LIMIT`.
    pub(crate) fn forget_old_output(&mut self) {
        for output in [&mut self.output, &mut self.unread] {
            output.drain(..output.len().saturating_sub(OUTPUT_LIMIT / 4));
        }
        self.searched = self.output.len();
    }

    /// The last line of the output that names an error or a panic.
    pub(crate) fn last_error(&self) -> Option<String> {
        last_error(&self.output())
    }

    /// The last line since the previous call that names an error, or else the last line with the log level of an error.
    /// The pairs of words are tried in their order, and the first pair that matches any line decides.
    pub(crate) fn take_error(&mut self) -> Option<String> {
        let start = std::mem::replace(&mut self.searched, self.output.len());
        let output = String::from_utf8_lossy(&self.output[start..]);
        let with = |words: [&str; 2]| {
            last_line_with(&output, |line| words.iter().any(|it| line.contains(it)))
        };
        [
            ["Error:", "panic:"],
            ["Exception", "error:"],
            ["Error", "FATAL"],
            ["ERROR", "error"],
        ]
        .into_iter()
        .find_map(with)
    }

    /// If the worker has printed on standard error, the line that most likely says why.
    pub(crate) fn logged_error(&self) -> Option<String> {
        let last = self.last_logged.clone()?;
        Some(self.last_error().unwrap_or(last))
    }

    /// An error that says what the worker did, with the end of its output.
    pub(crate) fn error(&self, what: &str) -> Error {
        let mut message = format!("{} {what}", self.program.title);
        if let Some(port) = self.clock.refused_port() {
            let advice = self.program.port_advice;
            message +=
                &format!("\n  It tried to connect to port {port}, and was refused. {advice}");
        }
        Error::Failed(message + &self.output_tail())
    }

    /// The end of its output, to end an error message.
    pub(crate) fn output_tail(&self) -> String {
        let (output, mut message) = (self.output(), String::new());
        if self.program.mechanism == Mechanism::Library
            && output.to_lowercase().contains("operation not permitted")
        {
            message += &format!(
                "\n  A connection that bypasses the preloaded library is not permitted. {}.",
                self.program.mechanism.advice()
            );
        }
        let lines = self.last_lines(SHOWN_LINES + 1);
        message += match lines.len() {
            0 => "\n  It printed nothing.",
            1..=SHOWN_LINES => "\n  Its output:",
            _ => "\n  The end of its output:",
        };
        let shown = &lines[lines.len().saturating_sub(SHOWN_LINES)..];
        shown
            .iter()
            .fold(message, |text, line| text + "\n  | " + line)
    }

    pub(crate) fn last_lines(&self, most: usize) -> Vec<String> {
        let mut lines = Vec::from_iter(self.output().lines().rev().take(most).map(shortened));
        lines.reverse();
        lines
    }
}

/// The line of an error message that says which process is in a busy wait, and which calls it repeats.
fn describe(wait: &BusyWait) -> String {
    let words = wait.command.iter().map(|it| match it.rsplit_once('/') {
        Some((_, name)) if it.starts_with('/') => name,
        _ => it,
    });
    let command = shortened(&Vec::from_iter(words.filter(|it| *it != FORK_SERVER)).join(" "));
    let activity = if wait.calls.is_empty() {
        "runs without waiting or reading the clock".to_owned()
    } else {
        format!("keeps calling `{}`", wait.calls.join("` and `"))
    };
    format!("\n  The process `{command}` {activity}.")
}

fn last_error(output: &str) -> Option<String> {
    const RUST_PANIC: &str = " panicked at ";
    // Rust prints the message below the place of a panic.
    let lines = output.lines().flat_map(|line| {
        let is_continued = line.contains(RUST_PANIC) && line.ends_with(':');
        // The place is left out, because the path of a crate's source would leave no room for the message.
        if is_continued {
            ["panic: ", ""]
        } else {
            [line, "\n"]
        }
    });
    let output = String::from_iter(lines);
    // The stack frames after a panic can have any name.
    let panic = last_line_with(&output, |line| {
        line.contains(RUST_PANIC)
            || line.starts_with("panic: ")
            || line.starts_with("fatal error: ")
    });
    panic.or_else(|| {
        last_line_with(&output, |line| {
            line.contains("Error") || line.contains("Exception") || line.starts_with("ERROR:  ")
        })
    })
}

/// The last wanted line of the output. Stack frames do not count, and neither do the `fencepost` lines by which a worker reports to
/// the test.
fn last_line_with(output: &str, is_wanted: impl Fn(&str) -> bool) -> Option<String> {
    let mut lines = output
        .lines()
        .map(str::trim)
        .filter(|it| !it.starts_with("fencepost ") && !it.starts_with("at "));
    lines.rfind(|it| is_wanted(it)).map(shortened)
}

/// A line of a worker's output, as plain text for a report.
pub(crate) fn shortened(line: &str) -> String {
    truncated(&line.replace(char::is_control, " "), SHOWN_WIDTH)
}
