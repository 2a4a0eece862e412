//! Measures child processes from outside, on Linux.

use std::io::{self, Read, Seek};
use std::process::{Command, ExitStatus};
use std::time::{Duration, Instant};

/// The cost and the result of some commands.
pub struct Measured {
    /// Elapsed time.
    pub seconds: f64,
    /// The largest peak of resident memory among the processes.
    pub bytes: usize,
    pub statuses: Vec<ExitStatus>,
    /// The standard output of all.
    pub output: String,
}

/// Runs commands side by side until all have ended, and samples their memory.
pub fn measure(commands: &mut [Command]) -> io::Result<Measured> {
    let (mut file, begin) = (tempfile::tempfile()?, Instant::now());
    let mut children = Vec::new();
    for command in commands {
        children.push((command.stdout(file.try_clone()?).spawn()?, 0, None));
    }
    while children.iter().any(|it| it.2.is_none()) {
        // Adds at most 1% to the time.
        std::thread::sleep(Duration::from_millis(5).min(begin.elapsed() / 100));
        for (child, peak, status) in children.iter_mut().filter(|it| it.2.is_none()) {
            *peak = peak_bytes(child.id()).unwrap_or(*peak);
            *status = child.try_wait()?;
        }
    }
    let (seconds, mut output) = (begin.elapsed().as_secs_f64(), String::new());
    file.rewind()?;
    file.read_to_string(&mut output)?;
    Ok(Measured {
        seconds,
        bytes: children.iter().map(|it| it.1).max().unwrap_or(0),
        statuses: children.iter().filter_map(|it| it.2).collect(),
        output,
    })
}

/// Runs a command, and returns the user and system time of its whole process tree, with its output.
///
/// This process adopts the descendants whose parents were killed, which `time` would miss. It must have no other children.
#[cfg(target_os = "linux")]
pub fn processor_seconds(command: &mut Command) -> io::Result<(f64, String)> {
    use nix::sys::resource::{UsageWho, getrusage};
    use nix::sys::time::TimeValLike;

    let used = || {
        let usage = getrusage(UsageWho::RUSAGE_CHILDREN)?;
        io::Result::Ok((usage.user_time() + usage.system_time()).num_milliseconds() as f64 / 1e3)
    };
    nix::sys::prctl::set_child_subreaper(true)?;
    let (mut file, before) = (tempfile::tempfile()?, used()?);
    drop(command.stdout(file.try_clone()?).spawn()?);
    while nix::sys::wait::wait() != Err(nix::errno::Errno::ECHILD) {}
    file.rewind()?;
    Ok((used()? - before, io::read_to_string(file)?))
}

/// Needs Linux.
#[cfg(not(target_os = "linux"))]
pub fn processor_seconds(_: &mut Command) -> io::Result<(f64, String)> {
    Err(io::ErrorKind::Unsupported.into())
}

/// The peak resident size of a process so far. `None` once it has ended.
fn peak_bytes(process: u32) -> Option<usize> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let line = status.lines().find_map(|it| it.strip_prefix("VmHWM:"))?;
    Some(1024 * line.trim_end_matches("kB").trim().parse::<usize>().ok()?)
}

/// The TCP ports on which a process listens over IPv4.
#[cfg(target_os = "linux")]
pub fn listening_ports(id: u32) -> io::Result<Vec<u16>> {
    const LISTENS: &str = "0A";
    let descriptors = std::fs::read_dir(format!("/proc/{id}/fd"))?.flatten();
    let open = Vec::from_iter(descriptors.flat_map(|entry| entry.path().read_link()));
    let port = |line: &str| {
        let [_, address, _, LISTENS, _, _, _, _, _, inode, ..] =
            Vec::from_iter(line.split_whitespace())[..]
        else {
            return None;
        };
        let port = u16::from_str_radix(address.split_once(':')?.1, 16).ok()?;
        open.contains(&format!("socket:[{inode}]").into())
            .then_some(port)
    };
    let sockets = std::fs::read_to_string(format!("/proc/{id}/net/tcp"))?;
    Ok(sockets.lines().filter_map(port).collect())
}
