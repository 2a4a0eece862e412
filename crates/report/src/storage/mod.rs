//! The report of a check with `--storage`, for a user who has not seen the model.

pub(crate) mod assumptions;
pub(crate) mod closing;
pub(crate) mod table;
