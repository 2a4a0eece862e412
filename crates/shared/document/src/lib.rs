//! TOML documents with source locations: the lowest layer, which reads every kind of file that users write.
//!
//! [`read`] decodes a file, [`toml`](mod@crate::toml) parses its [`text`] into a tree of [`node`]s, and [`fields`] reads that.
//! Invalid input becomes a located [`SpecError`]. Unknown keys are always errors.

pub mod characters;
pub mod collections;
pub mod duration;
pub mod encoding;
mod error;
mod errors;
pub mod fields;
pub mod fraction;
pub mod help;
pub mod keys;
pub mod node;
pub mod read;
pub mod text;
pub mod toml;
mod toml_tokens;
pub mod wording;

pub use error::SpecError;
pub use errors::Errors;
pub use text::{Location, SourceText, harmless};
