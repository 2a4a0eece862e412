//! stateright's Explorer, for a server that checks its requests.
//!
//! stateright's own server shows its model to any request, and has no hook for a check. So it is never given a model:
//! it only supplies the files of its [`page`]. [`Routes`] answers that page from stateright's on-demand checker, and
//! [`AllowedHosts`] decides which requests get an answer. The caller brings the transport.

mod hosts;
mod page;
mod refusal;
mod routes;

pub use hosts::AllowedHosts;
pub use page::{File, Page, page};
pub use refusal::Refusal;
pub use routes::{MAX_PATH, Routes, Step, check_length, within_memory};
