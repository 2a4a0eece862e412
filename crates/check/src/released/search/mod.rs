//! The released search API, as adapters around [`fencepost_search`].

mod engine;
mod functions;
mod results;

pub use engine::{Engine, Fast, adapted};
pub(crate) use functions::in_one_program;
pub use functions::{explore, walk, walks};
pub use results::{Outcome, Verdict, inner_verdict};
