//! How much memory the process uses, and how much the system has left for it.
//!
//! A failed allocation or the OOM killer would end the process. So a search asks [`can_allocate`] before it grows,
//! and other long work runs [`within`] a limit.

mod limit;
mod system;

pub use limit::{Exhausted, checkpoint, reserve, within};
pub use system::{available, can_allocate, resident};
