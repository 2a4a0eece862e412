//! Verdicts for people and for machines.

mod advice;
mod assumptions;
mod case;
pub mod catalogue;
mod command;
pub mod door;
pub mod files;
mod finding;
mod form;
pub mod github;
pub mod html;
pub mod human;
pub mod json;
pub mod junit;
mod look;
pub(crate) mod paint;
mod remedies;
pub mod schedule;
mod stems;
mod untaken;
mod verdict;
mod warning;

pub(crate) use advice::advice;
pub use case::Case;
pub use command::Invocation;
pub use form::Form;
pub use look::WIDTH;
pub(crate) use look::{ruled, wrapped};
pub(crate) use paint::Paint;
