//! Turns SIGINT, SIGTERM and SIGHUP into an error, so that destructors stop the servers.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use crate::error::{Error, Result};

const POLL_INTERVAL: Duration = Duration::from_millis(10);

pub(crate) static FLAG: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);

pub(crate) fn install_handler() -> Result<()> {
    ctrlc::set_handler(|| FLAG.store(true, Ordering::Relaxed)).map_err(Error::setup)
}

pub(crate) fn check() -> Result<()> {
    if FLAG.load(Ordering::Relaxed) {
        Err(Error::Interrupted)
    } else {
        Ok(())
    }
}

/// Polls a condition. Returns false if it is still false at the deadline.
pub(crate) fn poll(deadline: Instant, mut condition: impl FnMut() -> Result<bool>) -> Result<bool> {
    loop {
        check()?;
        if condition()? {
            return Ok(true);
        }
        match deadline.checked_duration_since(Instant::now()) {
            Some(left) => std::thread::sleep(left.min(POLL_INTERVAL)),
            None => return Ok(false),
        }
    }
}

pub(crate) fn sleep_until(deadline: Instant) -> Result<()> {
    poll(deadline, || Ok(false)).map(drop)
}
