//! What a person writes, as a tree whose nodes know their place, and the means to read it.
//!
//! Whatever is wrong becomes a [`SpecError`] that points at the mistake, says what is allowed there, and,
//! if it can, names the way out. Unknown keys are mistakes everywhere. Model files ([`fencepost_loader`]) and
//! schedules ([`fencepost::schedule`]) are both read with this.
//!
//! Reading order: `text` and `toml` (from text to a tree of `node`s), `fields` (keyed lookup that knows
//! what is allowed, from `keys`), `kind` (a file that is no model at all), `setting` (an override), `error`.

pub mod client;
mod error;
mod errors;
pub mod fields;
pub mod file_kind;
pub mod keys;
pub mod node;
pub mod overrides;
pub mod quantity;
pub mod read;
pub mod text;
pub mod toml;
pub mod wording;

pub use error::SpecError;
pub use errors::Errors;
pub use overrides::Override;
pub use quantity::{NUMERIC_KEYS, Quantity};
pub use text::{Location, SourceText, harmless};

/// The model that is meant when none is named.
pub const DEFAULT_MODEL: &str = "study-guide";
