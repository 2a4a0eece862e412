//! The commands that answer a question by running many checks.
//!
//! `margin` finds the value of a setting at which a lock stops being safe, `sweep` checks a model
//! for every combination of one or two settings, and `study` checks the claims of the study guide,
//! the essay on which the default model is based.

pub mod margin;
pub mod study;
pub mod sweep;
