//! The page around the code: model files and overrides, read, checked, and turned into programs.
//!
//! A [`ModelFile`] is parsed and checked as a whole, its variants included. Whatever is wrong becomes
//! a [`SpecError`] that points at the mistake, in the page as in the code, says
//! what is allowed there, and, if it can, names the way out. A mistake hides no other.
//!
//! There are two forms. The long one (`long`) has services and clients with code. The short one
//! (`short`) has a lock, a resource and clients that are lists of steps; it stands for a long one that
//! is made of the pieces of the `library`, and it is that text which is read.
//!
//! Reading order: `model_file`, `model`, `long`, `short`, `setting`, `variant`, `expectation`.

mod code;
mod evaluate;
mod expectation;
mod faults;
mod fencing;
mod file_format;
mod form;
pub mod formatted;
mod keys;
mod library;
mod long;
mod model;
mod model_file;
mod numbers;
pub mod origin;
mod overrides;
mod properties;
pub mod schema;
mod settings;
mod short;
pub mod template;
#[cfg(test)]
mod tests;
mod variant;

pub use code::Source;
pub use fencing::Fencing;
pub use file_format::FileFormat;
pub use model::Model;
pub use model_file::ModelFile;
pub use origin::path_of;
pub use settings::{Change, Settings};
pub use short::Arrival;
pub use variant::Variant;

pub use expectation::{Expected, ExpectedVerdict};
pub use fencepost_language::document::{DEFAULT_MODEL, Override, SpecError};

/// The first of several mistakes, for who can tell of one only.
#[must_use]
pub fn first(mistakes: Vec<SpecError>) -> SpecError {
    let nothing = || SpecError::new("the model cannot be read");
    mistakes.into_iter().next().unwrap_or_else(nothing)
}
