//! Makes the processes of a clock look as if they ran in a container of their own.
//!
//! All containers number their processes alike, in the order in which the processes first ask for their ids. The numbers
//! start above the kernel's highest process id, and not at 1, so that a call which is not translated cannot reach a real process.
//!
//! Each container has its own host name. The name is a loopback address in hexadecimal, so glibc resolves it without DNS.
//!
//! `preload/container.c` and `tracer/container.rs` give these answers to the processes. Only the former also simulates the id of a
//! main thread, and the files with the host name.

use std::io::Result;
use std::net::Ipv4Addr;
use std::num::NonZeroU8;
use std::os::unix::fs::FileExt;

use crate::{CONTAINER, Clock, FIRST_PROCESS, PROCESSES, WORD};

/// The host name of the container with this number.
pub fn host_name(container: NonZeroU8) -> String {
    let address = Ipv4Addr::LOCALHOST.to_bits() + u32::from(container.get());
    format!("{address:#x}")
}

impl Clock {
    /// Puts its processes in the container with this number, or in none. Their numbering starts again.
    pub fn set_container(&self, container: Option<NonZeroU8>) -> Result<()> {
        self.write(CONTAINER, container.map_or(0, NonZeroU8::get).into())?;
        let offset = (FIRST_PROCESS * WORD) as u64;
        self.file.write_all_at(&[0; PROCESSES * WORD], offset)
    }
}
