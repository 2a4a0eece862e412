//! TOML documents with source locations, used to read model files and schedules.
//!
//! [`toml`] parses [`text`] into a tree of [`node`]s, [`overrides`] parses changes to it, and
//! [`fields`] reads it. Invalid input becomes a located [`SpecError`]. Unknown keys are always errors.

pub mod amount;
pub mod characters;
pub mod client;
pub mod duration;
pub mod encoding;
mod error;
mod errors;
pub mod fields;
pub mod file_kind;
pub mod fraction;
pub mod keys;
pub mod node;
pub mod overrides;
pub mod quantity;
pub mod read;
pub mod text;
pub mod toml;
mod toml_tokens;
pub mod wording;

pub use error::SpecError;
pub use errors::Errors;
pub use overrides::Override;
pub use quantity::{NUMERIC_KEYS, Quantity};
pub use text::{Location, SourceText, harmless};

/// The model used when none is named.
pub const DEFAULT_MODEL: &str = "study-guide";
