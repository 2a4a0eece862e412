//! The settings that model files, schedules and the command line share, such as [`overrides`].

pub mod amount;
pub mod client;
pub mod file_kind;
pub mod overrides;
pub mod quantity;
pub mod range;

pub use overrides::Override;
pub use quantity::{NUMERIC_KEYS, Quantity};

/// The model used when none is named.
pub const DEFAULT_MODEL: &str = "study-guide";
