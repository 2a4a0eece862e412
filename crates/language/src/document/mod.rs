//! [`fencepost_document`], and what only model files and schedules need besides, such as [`overrides`].

pub mod amount;
pub mod client;
pub mod file_kind;
pub mod keys;
pub mod overrides;
pub mod quantity;

pub use fencepost_document::{
    Errors, Location, SourceText, SpecError, characters, duration, encoding, fields, fraction,
    harmless, help, node, read, suggested_changes, text, toml, wording,
};
pub use overrides::Override;
pub use quantity::{NUMERIC_KEYS, Quantity};

/// The model used when none is named.
pub const DEFAULT_MODEL: &str = "study-guide";
