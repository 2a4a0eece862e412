//! The HTML report. `page` assembles it from the other modules.

mod case;
pub mod findings;
mod moves;
pub(crate) mod page;
mod parts;
mod released;
mod verdicts;

pub use page::render;
pub use released::page;
