//! The further checks that decide whether a check with `--storage` passes, besides its own
//! verdicts: what each single fault does to the data, and whether the clients finish their work
//! when there is no fault.

pub(crate) mod alone;
pub(crate) mod answer;
pub(crate) mod cells;
pub(crate) mod configured;
pub(crate) mod progress;
pub(crate) mod proof;
pub(crate) mod table;
