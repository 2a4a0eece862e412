//! The HTML report, which `page` assembles. The Explorer's pages use its `header`, `verdicts` and `panels` too.
//!
//! The *Explorer* is the web interface that `fencepost explore` serves.

mod case;
mod code;
pub mod figure;
pub mod findings;
mod harm_table;
pub mod header;
pub mod jobs;
mod moves;
pub mod overview;
pub mod page;
pub mod panels;
pub mod parts;
mod severity;
mod tried_faults;
pub mod verdicts;

pub use page::render;
pub use severity::notes;
