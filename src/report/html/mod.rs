//! The HTML report, which `page` assembles. The Explorer's pages use its `overview` and `panels` too.

mod block;
mod case;
mod code;
pub(crate) mod figure;
pub mod findings;
mod moves;
pub(crate) mod overview;
pub(crate) mod page;
pub(crate) mod panels;
pub(crate) mod parts;
mod released;
mod verdicts;

pub use page::render;
pub use released::page;
