//! What the verdicts assume and cover.

pub(crate) mod assumptions;
pub mod clients;
pub(crate) mod coverage;
pub mod pace;
pub(crate) mod reach;
pub mod searches;
pub(crate) mod semantic_rules;
pub(crate) mod work_assumptions;
