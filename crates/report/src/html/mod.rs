//! The HTML report, which `page` assembles. The Explorer's pages use its `overview` and `panels` too.

mod block;
mod case;
mod code;
pub mod figure;
pub mod findings;
mod moves;
pub mod overview;
pub mod page;
pub mod panels;
pub mod parts;
mod verdicts;

pub use page::render;
