//! Prepares each run: empties the servers, and runs `setup` or replays a [`Recording`] of it.
//!
//! A replay is exact if `setup` would do the same again, and has no effect that the recording lacks. One traced run shows its
//! effects, and the files that it looks at. The servers' replies are compared in each replay.

use std::collections::BTreeSet;
use std::os::unix::fs::MetadataExt;
use std::path::{Component, Path};

use fencepost_clock::{FileUse, Mechanism};

use super::ApplicationTest;
use super::checks::{Finished, run_command, set_privileged};
use super::environment::{all_files, empty_directories};
use crate::error::{Error, Result};
use crate::runner::lane::{Lane, SECOND};
use crate::runner::recording::Recording;
use crate::runner::worker::program::Program;

/// Changes whenever a path does: for what is there, and for what a link there leads to. `None` for no file.
type Version = [Option<[i64; 4]>; 2];

/// The files outside the test that `setup` looks at, each as it was then.
pub(super) struct Inputs(Vec<(FileUse, Version)>);

fn version(file_use: &FileUse) -> Version {
    let (FileUse::Inspect(path) | FileUse::Read(path) | FileUse::Connect(path)) = file_use else {
        return Version::default();
    };
    [path.symlink_metadata(), path.metadata()].map(|file| {
        let file = file.ok()?;
        // The entries of a directory matter only if it is listed.
        let time = match file.is_dir() && !matches!(file_use, FileUse::Read(_)) {
            true => [0, 0],
            false => [file.ctime(), file.ctime_nsec()],
        };
        let [inode, mode] = [file.ino().cast_signed(), file.mode().into()];
        Some([inode, mode, time[0], time[1]])
    })
}

fn is_within(path: &Path, directory: &Path) -> bool {
    path.starts_with(directory) && !path.components().any(|it| it == Component::ParentDir)
}

/// Whether it names a device, or describes the machine or a process.
fn is_virtual(path: &Path) -> bool {
    let is_in = |directory: &str| is_within(path, directory.as_ref());
    is_in("/proc") || is_in("/sys") || is_in("/dev") && !is_in("/dev/shm")
}

/// Whether it leads on through a link of a process, such as `/proc/self/cwd/f` or `/dev/fd/3/f`. The trace lacks the target.
fn is_indirect(path: &Path) -> bool {
    let is_link = |it: &Path| {
        it.ends_with("cwd")
            || it.ends_with("root")
            || it.parent().is_some_and(|it| it.ends_with("fd"))
    };
    is_virtual(path) && path.ancestors().skip(1).any(is_link)
}

/// Whether what is written there is lost, is the command's output, or only keeps libuuid from repeating an identifier.
fn is_sink(path: &Path) -> bool {
    let devices = ["/dev/null", "/dev/stderr", "/dev/stdout", "/dev/tty"];
    // A conda environment has its own libuuid, with the file under its prefix.
    devices.iter().any(|device| path == Path::new(device))
        || path.ends_with("var/lib/libuuid/clock.txt")
}

impl Inputs {
    /// `None` if the command has an effect outside `own`, whose files are recorded.
    fn of(uses: BTreeSet<FileUse>, own: &Path, lane: &Path) -> Option<Inputs> {
        let mut inputs = Vec::new();
        for file_use in uses {
            let version = version(&file_use);
            match &file_use {
                FileUse::Write(path) if is_within(path, own) || is_sink(path) => {}
                // The file through which the command shares the virtual clock is in the lane's directory.
                FileUse::Write(path) if path.parent() == Some(lane) => {}
                FileUse::Inspect(path) | FileUse::Read(path) if !is_indirect(path) => {
                    if !is_within(path, lane) && !is_virtual(path) {
                        inputs.push((file_use, version));
                    }
                }
                // glibc looks for the name service's cache.
                FileUse::Connect(_) if version == [None; 2] => inputs.push((file_use, version)),
                _ => return None,
            }
        }
        Some(Inputs(inputs))
    }

    fn are_unchanged(&self) -> bool {
        self.0.iter().all(|(it, then)| version(it) == *then)
    }
}

impl ApplicationTest {
    /// The time is zero afterwards.
    pub(super) fn set_up(&self, lane: &mut Lane) -> Result<()> {
        self.empty_servers(lane)?;
        let Some(script) = &self.application.setup else {
            return Ok(());
        };
        let inputs = self.setup_inputs.as_ref().filter(|_| lane.can_replay);
        let is_repeatable = inputs.is_some_and(|it| it.are_unchanged());
        set_privileged(lane, true)?;
        let end = match &lane.recording {
            Some(recording) if is_repeatable => {
                if !recording.replay(&mut lane.nodes)? {
                    lane.can_replay = false;
                    return self.set_up(lane);
                }
                recording.end
            }
            _ => {
                let program = self.setup_program(lane, script)?;
                let Finished { at, calls, .. } = self.run_setup(lane, program)?;
                if is_repeatable {
                    lane.recording = Recording::new(calls, &all_files(lane), at);
                }
                at
            }
        };
        lane.move_start(end)?;
        set_privileged(lane, false)
    }

    /// Traces `setup`. `None` if it must run each time.
    pub(super) fn find_setup_inputs(&self, lane: &mut Lane) -> Result<Option<Inputs>> {
        // With a server file, each run has another date, which `setup` may write.
        let can_try = !lane.nodes.has_file() && Mechanism::can_trace();
        let Some(script) = self.application.setup.as_ref().filter(|_| can_try) else {
            return Ok(None);
        };
        self.empty_servers(lane)?;
        set_privileged(lane, true)?;
        let traced = Program {
            mechanism: Mechanism::Tracer,
            logs_files: true,
            ..self.setup_program(lane, script)?
        };
        match self.run_setup(lane, traced) {
            Ok(Finished { file_uses, .. }) => Ok(Inputs::of(
                file_uses,
                &all_files(lane),
                lane.directory.path(),
            )),
            Err(Error::Interrupted) => Err(Error::Interrupted),
            // It has run without the tracer before, and will do so again.
            Err(_) => Ok(None),
        }
    }

    fn setup_program(&self, lane: &Lane, script: &str) -> Result<Program> {
        self.command(lane, "`setup`".to_owned(), script)
    }

    fn empty_servers(&self, lane: &mut Lane) -> Result<()> {
        lane.provide_workers(self.options.most_workers(), |lane, it| self.copy(lane, it))?;
        empty_directories(lane)?;
        // An application may act on the time of day, so its runs all start at the same time. But the server of a file may
        // set its timers by the wall clock, which then must not go back.
        let gap = 2 * self.application.lease;
        match lane.nodes.has_file() {
            true => lane.reset(gap, 3600 * SECOND, None),
            false => lane.reset(gap, SECOND, Some(0)),
        }
    }

    fn run_setup(&self, lane: &mut Lane, program: Program) -> Result<Finished> {
        match run_command(self, lane, program, 0)? {
            finished @ Finished { code: 0, .. } => Ok(finished),
            Finished { code, output, .. } => Err(Error::new(format!(
                "`setup` exited with code {code}.{output}"
            ))),
        }
    }
}
