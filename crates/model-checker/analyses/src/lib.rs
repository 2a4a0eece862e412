//! The commands that answer a question by running many checks.

pub mod margin;
pub mod study;
pub mod sweep;
