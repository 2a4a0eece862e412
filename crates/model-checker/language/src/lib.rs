//! The front end of the modelling language.
//!
//! [`settings`] reads the values of a model file, and [`syntax`] parses and formats the code in it.
//! [`mod@resolve`] checks that code against the declarations of the model file and lowers it to a [`program`].
//! [`analysis`] answers questions about a program, and [`transform`] changes it.

pub mod analysis;
pub mod failed_calls;
pub mod program;
pub mod resolve;
pub mod settings;
pub mod syntax;
pub mod transform;

pub use resolve::resolve;
pub use syntax::format::format;
pub use syntax::parse::formula::{parse_binder, parse_condition};
pub use syntax::parse::parse;
