//! Handles the system calls for the process ids and the host name of a [simulated container](crate::container).
//!
//! The *tracer* stops a thread (the *tracee*) at each of these calls, and returns an `Action`: let the call run, return a result
//! without running it, or replace it. The clock's shared file (the `page`) has `PROCESSES` slots from the index `FIRST_PROCESS` on.
//! Each slot has the real id of a process, or zero if it is free. The simulated id of a process is `FIRST_PROCESS_ID` plus the
//! number of its slot.

use std::io::Result;
use std::mem::offset_of;
use std::num::NonZeroU8;

use nix::libc;
use seccompiler::SeccompCmpOp;

use super::state::State;
use super::tracee::{Action, Call, Outcome, Tracee};
use crate::container::host_name;
use crate::filter::Rule;
use crate::{CONTAINER, Clock, FIRST_PROCESS, PROCESSES, word};

/// The first simulated id, which is above all real process ids. `preload/container.c` has the same value.
const FIRST_PROCESS_ID: u64 = 1 << 22;

/// The calls to intercept in a container. `raise` and Go's scheduler send signals to the id that `getpid` returns.
pub(super) fn rules() -> [Rule; 4] {
    // This test matches a call whose first argument, the target process, is a simulated id.
    let is_simulated = Some((0, SeccompCmpOp::Ge, FIRST_PROCESS_ID));
    [
        (libc::SYS_getpid, None),
        (libc::SYS_uname, None),
        (libc::SYS_kill, is_simulated.clone()),
        (libc::SYS_tgkill, is_simulated),
    ]
}

impl Clock {
    /// The number of the simulated container, or `None` if the processes do not run in a container.
    pub(super) fn container(&self) -> Result<Option<NonZeroU8>> {
        Ok(NonZeroU8::new(self.get(CONTAINER)?.to_le_bytes()[0]))
    }
}

impl State {
    /// Returns the simulated id of the caller, and gives the caller a slot at its first call. If all slots are taken, the caller
    /// gets its real id.
    pub(super) fn on_getpid(&self, tracee: Tracee) -> Outcome<Action> {
        let real = u64::from(tracee.process()?.as_raw().cast_unsigned());
        let page = self.clock.read()?;
        let is_own_or_free =
            |index: &usize| [real, 0].contains(&word(&page, FIRST_PROCESS + index));
        let Some(index) = (0..PROCESSES).find(is_own_or_free) else {
            return Ok(Action::Run);
        };
        self.clock.write(FIRST_PROCESS + index, real)?;
        Ok(Action::Answer(
            (FIRST_PROCESS_ID + index as u64).cast_signed(),
        ))
    }

    /// Replaces the simulated id in a call of `kill` or `tgkill` with the real id.
    pub(super) fn on_signal(&self, mut call: Call) -> Outcome<Action> {
        let is_target = |index: &usize| FIRST_PROCESS_ID + *index as u64 == call.arguments[0];
        let index = (0..PROCESSES).find(is_target);
        let real = index.map_or(Ok(0), |index| self.clock.get(FIRST_PROCESS + index))?;
        if real == 0 {
            return Ok(Action::Run);
        }
        call.arguments[0] = real;
        Ok(Action::Replace(call))
    }

    /// Replaces the host name in the result of `uname`.
    pub(super) fn rename_host(&self, tracee: Tracee, names: u64) -> Outcome<()> {
        let Some(container) = self.clock.container()? else {
            return Ok(());
        };
        let address = names + offset_of!(libc::utsname, nodename) as u64;
        tracee.write(address, (host_name(container) + "\0").as_bytes())
    }
}
