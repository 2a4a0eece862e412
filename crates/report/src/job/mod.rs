//! The report on jobs, which speaks in the user's steps and never shows a name of their translation.

pub(crate) mod closing;
mod fix;
pub(crate) mod json;
mod lock;
pub(crate) mod table;
pub(crate) mod text;
pub mod timeline;
