//! Prepares each run: empties the servers, and runs `setup` or replays a [`Recording`] of it.
//!
//! A replay is exact if `setup` would do the same again, and has no effect that the recording lacks. One traced run shows its
//! effects, and the files that it looks at. The servers' replies are compared in each replay.

use fencepost_clock::Mechanism;

use super::ApplicationTest;
use super::checks::{Finished, run_command, set_privileged};
use super::environment::{all_files, empty_directories};
use super::inputs::Inputs;
use crate::error::{Error, Result};
use crate::runner::lane::{Lane, SECOND};
use crate::runner::recording::Recording;
use crate::runner::worker::program::Program;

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
        let traced = self.traced().setup_program(lane, script)?;
        match self.run_setup(lane, traced) {
            Ok(Finished { file_uses, .. }) => Ok(Inputs::of(file_uses, lane)),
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
        if lane.nodes.has_file() {
            lane.reset(gap, 3600 * SECOND, None)
        } else {
            lane.reset(gap, SECOND, Some(0))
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
