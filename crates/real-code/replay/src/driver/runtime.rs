//! Lets the drivers, which send the requests of a replay synchronously, use client libraries that need a Tokio runtime.

use std::sync::LazyLock;

use tokio::runtime::{Builder, Handle};

use super::REQUEST_TIMEOUT;
use crate::error::{Error, Result};

/// The runtime runs on a thread of its own, so that it also serves the connections between two requests.
static RUNTIME: LazyLock<std::io::Result<Handle>> = LazyLock::new(|| {
    let runtime = Builder::new_current_thread().enable_all().build()?;
    let handle = runtime.handle().clone();
    std::thread::Builder::new().spawn(move || runtime.block_on(std::future::pending::<()>()))?;
    Ok(handle)
});

/// Waits for the result of a request, and fails if that takes longer than `REQUEST_TIMEOUT`.
pub(super) fn block_on<T>(request: impl Future<Output = Result<T>>) -> Result<T> {
    let runtime = RUNTIME.as_ref().map_err(Error::setup)?;
    runtime.block_on(async {
        tokio::time::timeout(REQUEST_TIMEOUT, request)
            .await
            .map_err(Error::request)?
    })
}
