//! The HTML report. `page` assembles it from the other modules.

mod case;
mod moves;
pub(crate) mod page;
mod parts;
mod released;
mod verdicts;

pub(crate) use parts::configuration_name;
pub use released::page;
