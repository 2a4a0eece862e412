//! Copies of the time inside traced Go programs, which read it far too often to be stopped for that.
//!
//! A forked child would keep a stale copy. Go forks only to start another program, so only Go gets one.

#![cfg_attr(
    not(target_arch = "x86_64"),
    allow(dead_code, reason = "there is no tracer")
)]

use std::fs::File;
use std::io::Result;
use std::os::unix::fs::FileExt;
use std::sync::MutexGuard;

use nix::unistd::Pid;

use super::{Clock, LEAD, MONOTONIC_ORIGIN, NOW, REALTIME_ORIGIN, WALL_OFFSET};

/// Built from `preload/vdso.c`. Empty if the linker could not.
const IMAGE: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/vdso.so"));
/// Where `preload/vdso.ld` puts the variables, after everything else.
const STATE: usize = 2048;

pub(super) struct Vdso {
    process: Pid,
    /// Writing it fails once the program has ended or been replaced.
    memory: File,
    address: u64,
    suspended_until: i64,
}

impl Clock {
    fn vdsos(&self) -> MutexGuard<'_, Vec<Vdso>> {
        self.vdsos.lock().expect("no holder panics")
    }

    /// Overwrites the process's own copy of the vDSO. Returns false if that is not possible here.
    pub(super) fn install_vdso(&self, process: Pid, address: u64) -> Result<bool> {
        let memory = File::options()
            .write(true)
            .open(format!("/proc/{process}/mem"));
        match (memory, IMAGE.get(..STATE)) {
            (Ok(memory), Some(image)) if memory.write_all_at(image, address).is_ok() => {
                self.vdsos().push(Vdso {
                    process,
                    memory,
                    address,
                    suspended_until: 0,
                });
                self.update_vdsos().map(|()| true)
            }
            _ => Ok(false),
        }
    }

    /// Makes the process ask the tracer for the time, until the clock shows these nanoseconds.
    pub(super) fn suspend_vdso(&self, process: Pid, until: i64) -> Result<()> {
        for vdso in self.vdsos().iter_mut().filter(|it| it.process == process) {
            vdso.suspended_until = vdso.suspended_until.max(until);
        }
        self.update_vdsos()
    }

    pub(super) fn update_vdsos(&self) -> Result<()> {
        let mut vdsos = self.vdsos();
        if vdsos.is_empty() {
            return Ok(());
        }
        let now = self.get(NOW)?.cast_signed();
        let shown = now + self.get(LEAD)?.cast_signed();
        let wall = REALTIME_ORIGIN + self.get(WALL_OFFSET)?.cast_signed() + shown;
        vdsos.retain(|it| {
            let state = [
                wall,
                MONOTONIC_ORIGIN + shown,
                (now < it.suspended_until).into(),
            ]
            .map(i64::to_le_bytes);
            it.memory
                .write_all_at(state.as_flattened(), it.address + STATE as u64)
                .is_ok()
        });
        Ok(())
    }
}
