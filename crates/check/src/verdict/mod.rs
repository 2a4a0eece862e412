//! Step 3: gives each verdict its status, and the check its conclusion.

pub(crate) mod assessment;
pub(crate) mod data;
pub(crate) mod harmless;
pub(crate) mod passing;
pub(crate) mod property_result;
pub(crate) mod result;
pub(crate) mod runtime_error;
pub(crate) mod status;
pub(crate) mod unrun_writes;
pub mod verdict_words;
pub(crate) mod warnings;
