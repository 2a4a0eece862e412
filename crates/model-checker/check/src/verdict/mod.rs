//! Step 3: gives each verdict its status. The result is a [`Searched`](searched::Searched), which has no exit code yet.

pub(crate) mod assessment;

pub(crate) mod harmless;
pub(crate) mod passing;
pub(crate) mod property_result;
pub(crate) mod runtime_error;
pub(crate) mod searched;
pub(crate) mod status;
pub(crate) mod unrun_writes;
pub mod verdict_words;
