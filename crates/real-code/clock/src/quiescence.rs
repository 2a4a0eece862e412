//! Finds out from `/proc` when a process and its descendants can do nothing more without input.
//!
//! This state is called *quiescence*, and virtual time may advance only then. A *tree* is a process with its descendants, and a
//! *step* is their work from one quiescence to the next.
//!
//! No fixed wait is involved, so a loaded machine makes a run slower and does not change it.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::time::{Duration, Instant};

use nix::libc;
use nix::time::clock_getcpuclockid;
use nix::unistd::Pid;

use super::thread_files::ThreadFiles;

/// The processor time that one step may take. A worker's start is one step.
pub const PROCESSOR_LIMIT: Duration = Duration::from_secs(10);
/// The real time that one step may take.
pub const REAL_TIME_LIMIT: Duration = Duration::from_mins(2);
const SHORTEST_NAP: Duration = Duration::from_micros(50);
const LONGEST_NAP: Duration = Duration::from_millis(2);
/// How many times `wait` sleeps and checks a single running thread, before it reads the whole tree again.
const NAPS_PER_SCAN: usize = 30;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SystemCall {
    pub(super) number: libc::c_long,
    pub(super) arguments: [u64; 6],
}

impl SystemCall {
    fn parse(text: &str) -> Option<SystemCall> {
        let mut words = text.split_ascii_whitespace();
        let (number, mut arguments) = (words.next()?.parse().ok()?, [0; 6]);
        for argument in &mut arguments {
            *argument = u64::from_str_radix(words.next()?.strip_prefix("0x")?, 16).ok()?;
        }
        Some(SystemCall { number, arguments })
    }
}

/// A process and its descendants, at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tree {
    /// The root comes first.
    pub processes: Vec<Pid>,
    pub(super) threads: Vec<Pid>,
    /// What the threads are blocked in. Only [`wait`] fills this in.
    pub(super) calls: Vec<(Pid, SystemCall)>,
    processor_time: Duration,
}

impl Tree {
    /// Reads the tree of `root` from `/proc`.
    pub fn of(root: Pid) -> Tree {
        Tree::read(root, &mut ThreadFiles::default())
    }

    fn read(root: Pid, files: &mut ThreadFiles) -> Tree {
        let mut tree = Tree::default();
        let mut unvisited = vec![root];
        while let Some(process) = unvisited.pop() {
            tree.processes.push(process);
            tree.processor_time += processor_time(process);
            for entry in fs::read_dir(format!("/proc/{process}/task"))
                .into_iter()
                .flatten()
                .flatten()
            {
                for thread in ids(&entry.file_name().to_string_lossy()) {
                    tree.threads.push(thread);
                    unvisited.extend(ids(&files.read(thread, "children").unwrap_or_default()));
                }
            }
        }
        tree
    }

    fn running_thread(&mut self, files: &mut ThreadFiles) -> Option<Pid> {
        if let Some(thread) = self.threads.iter().find(|it| !is_asleep(**it, files)) {
            return Some(*thread);
        }
        // A thread is marked as asleep before it checks whether it must wait, and may be preempted in between. The kernel
        // names its system call only once it has left the run queue. Reading that needs the right to trace the thread.
        for &thread in &self.threads {
            match files.read(thread, "syscall") {
                Some(text) if text.starts_with("running") => return Some(thread),
                Some(text) => self
                    .calls
                    .extend(SystemCall::parse(&text).map(|it| (thread, it))),
                None if is_asleep(thread, files) => {}
                None => return Some(thread),
            }
        }
        None
    }

    /// Whether the tree lists every thread. The listing of a process's threads can skip a thread when another thread ends meanwhile.
    /// The skipped thread's timer would then be freed, and the thread would sleep forever. The directory `task` has two links, plus
    /// one link for each thread.
    fn is_complete(&self) -> bool {
        let directories =
            (self.processes.iter()).filter_map(|it| fs::metadata(format!("/proc/{it}/task")).ok());
        directories
            .map(|it| it.nlink().saturating_sub(2))
            .sum::<u64>()
            <= self.threads.len() as u64
    }

    /// Whether no thread has run since the tree was read. A thread that was seen asleep could have been woken by a second thread,
    /// before that second thread fell asleep too.
    fn has_not_run(&self) -> bool {
        let times = self.processes.iter().copied().map(processor_time);
        times.sum::<Duration>() == self.processor_time
    }
}

fn ids(text: &str) -> impl Iterator<Item = Pid> {
    let numbers = text.split_whitespace().filter_map(|it| it.parse().ok());
    numbers.map(Pid::from_raw)
}

pub(super) fn processor_time(process: Pid) -> Duration {
    let time = clock_getcpuclockid(process).and_then(nix::time::clock_gettime);
    time.map_or(Duration::ZERO, Duration::from)
}

/// The letter for a thread's state, unless the thread has vanished: `R` (running), `S` (sleeping), `T` (stopped), `t` (stopped by a
/// tracer) or `Z` (a zombie), among others.
fn state(thread: Pid, files: &mut ThreadFiles) -> Option<u8> {
    let status = files.read(thread, "stat")?;
    status.rsplit_once(") ")?.1.bytes().next()
}

/// A thread that has vanished is not asleep: its end may have woken another.
fn is_asleep(thread: Pid, files: &mut ThreadFiles) -> bool {
    match state(thread, files) {
        Some(b'S' | b'T') => true,
        // A parent learns that its child has ended only after the tracer has.
        Some(b'Z') => {
            status_field(thread, "TracerPid") == Some(0) || is_outlived_main_thread(thread)
        }
        _ => false,
    }
}

fn is_outlived_main_thread(thread: Pid) -> bool {
    status_field(thread, "Tgid") == Some(thread.as_raw())
        && status_field(thread, "Threads") > Some(1)
}

/// A number in a thread's `status` file.
pub(super) fn status_field(thread: Pid, name: &str) -> Option<i32> {
    let status = fs::read_to_string(format!("/proc/{thread}/status")).ok()?;
    let value = status
        .lines()
        .find_map(|it| it.strip_prefix(name)?.strip_prefix(':'));
    value?.trim().parse().ok()
}

/// Waits until the tree of `root` is quiescent. `None` if it keeps running.
///
/// `drain` reads what the processes have written, and returns whether that may have unblocked one. Its error ends the wait.
pub fn wait<E>(
    root: Pid,
    files: &mut ThreadFiles,

    mut drain: impl FnMut() -> Result<bool, E>,
) -> Result<Option<Tree>, E> {
    let (start, mut limit) = (Instant::now(), None);
    // Lets a process that was just woken run first, if it is on this core.
    std::thread::yield_now();
    loop {
        let mut tree = Tree::read(root, files);
        let running = tree.running_thread(files);
        let is_quiescent = running.is_none() && tree.is_complete() && tree.has_not_run();
        if !drain()? && is_quiescent {
            files.retain(&tree.threads);
            return Ok(Some(tree));
        }
        let limit = *limit.get_or_insert(tree.processor_time + PROCESSOR_LIMIT);
        if tree.processor_time > limit || start.elapsed() > REAL_TIME_LIMIT {
            return Ok(None);
        }
        // Watching one thread costs far less than reading the tree.
        for _ in 0..NAPS_PER_SCAN {
            std::thread::sleep((start.elapsed() / 4).clamp(SHORTEST_NAP, LONGEST_NAP));
            if !matches!(running.and_then(|it| state(it, files)), Some(b'R' | b't')) {
                break;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::process::{Command, Stdio};

    use super::*;

    #[test]
    fn a_tree_that_lacks_a_thread_is_incomplete() {
        let mut child = Command::new("cat").stdin(Stdio::piped()).spawn().unwrap();
        let mut tree = Tree::of(Pid::from_raw(child.id().cast_signed()));
        assert!(tree.is_complete());
        tree.threads.pop();
        assert!(!tree.is_complete());
        child.wait().unwrap();
    }
}
