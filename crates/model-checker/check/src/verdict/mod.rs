//! Step 3: gives each verdict its status. The result is a [`Searched`](searched::Searched), which has no exit code yet.
//!
//! A *verdict* is what the search found, such as proved or violated. Its *status* says what that
//! means for the check. The crate's documentation lists all five steps of a check.

pub(crate) mod assessment;

pub(crate) mod harmless;
pub(crate) mod passing;
pub(crate) mod property_result;
pub(crate) mod runtime_error;
pub(crate) mod searched;
pub(crate) mod status;
pub(crate) mod unrun_writes;
pub mod verdict_words;
