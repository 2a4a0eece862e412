//! The sentences of a report that say what its verdicts assume and what they cover, such as the
//! faults, the bounds and the number of clients.

pub(crate) mod assumptions;
pub mod clients;
pub(crate) mod coverage;
pub mod pace;
pub(crate) mod reach;
pub mod searches;
pub(crate) mod semantic_rules;
pub(crate) mod work_assumptions;
