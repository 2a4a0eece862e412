//! How text reaches a terminal or a CI log. `audit` and `test` use these too.

pub mod annotation;
pub mod block;
pub mod colour;
pub(crate) mod command;
pub(crate) mod options;
pub mod sanitise;
pub mod terminal;
pub mod test_suite;
