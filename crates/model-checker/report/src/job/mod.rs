//! The reports on jobs. Their HTML is in [`html::jobs`](crate::html::jobs).
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.

mod advice;
mod case;
pub(crate) mod closing;
pub(crate) mod drawing;
mod export;
mod fix;
pub(crate) mod github;
pub(crate) mod json;
pub(crate) mod junit;
pub(crate) mod lines;
mod lock;
pub(crate) mod markdown;
mod needs;
pub mod run;
pub(crate) mod scope;
pub(crate) mod summary;
pub(crate) mod table;
pub(crate) mod text;
mod timeline;
pub(crate) mod variants;
pub mod verdicts;
pub(crate) mod warning;

pub use case::JobCase;
