//! Loads model files: validates the TOML, applies variants and overrides, and resolves the code.
//!
//! A [`ModelFile`] is validated with all its variants, and independent errors are reported together
//! as located [`SpecError`]s. Selecting a variant gives a [`Model`].
//!
//! The long form (`long`) declares services and clients with code. The short form (`short`) lists a
//! lock, a resource and client steps. It is expanded to long-form text from the `library`, and that
//! text is loaded. A file that lists [`jobs`] has no model: it gives a [`JobSet`](jobs::JobSet) instead.

mod broken_limit;
mod builder;
mod client_count;
mod code;
mod code_files;
mod comments;
mod common_keys;
mod described;
mod directory;
pub mod draft;
mod escapes;
mod evaluate;
mod expectation;
mod expected_verdict;
mod faults;
mod fencing;
mod file_format;
mod form;
pub mod formatted;
mod ignored;
mod job_set;
pub mod jobs;
mod key;
mod keys;
mod library;
mod long;
mod meaning;
mod model;
mod model_file;
mod narrower_keys;
mod numbers;
mod omissions;
pub mod origin;
mod overrides;
mod pace;
mod pause_length;
mod properties;
mod remarks;
mod required;
pub mod schema;
mod settings;
mod shared_holds;
mod short;
mod storage;
pub mod template;
#[cfg(test)]
mod tests;
pub mod threads;
mod times;
mod tunable;
mod variant;
mod variant_kind;
mod warning;

use fencepost_document::SpecError;

pub use broken_limit::BrokenLimit;
pub use code::Source;
pub use code_files::code_files;
pub use common_keys::{CLIENT_COUNT, FENCING};
pub use described::Described;
pub use fencing::Fencing;
pub use file_format::CURRENT_FORMAT;
pub use ignored::IgnoredOption;
pub use library::library_code;
pub use model::Model;
pub use model::StorageWork;
pub use model_file::{ModelFile, parse_validated};
pub use narrower_keys::PartialOption;
pub use origin::path_of;
pub use properties::Properties;
pub use settings::{Change, Settings};
pub use short::Arrival;
pub use storage::option_order::{as_typed, in_applied_order};
pub use storage::single_fault::SingleFault;
pub use storage::tokens::TokenProof;
pub use storage::work::Stopping;
pub use storage::{HARMS, SERVICE as STORE, STORAGE, Storage, StorageFaults};
pub use tunable::Tunable;
pub use variant::Variant;
pub use variant_kind::VariantKind;
pub use warning::Warning;

pub use expectation::{Expectation, Expected};
pub use expected_verdict::{ExpectedVerdict, vacuous_word};
pub use fencepost_language::settings::{DEFAULT_MODEL, Override};

/// The first error, for callers that can report only one.
#[must_use]
pub fn first(errors: Vec<SpecError>) -> SpecError {
    let nothing = || SpecError::new("the model cannot be read");
    errors.into_iter().next().unwrap_or_else(nothing)
}
