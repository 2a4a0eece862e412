//! What decides a check with `--storage` besides its verdicts: each single fault, and progress without any.

pub(crate) mod alone;
pub(crate) mod answer;
pub(crate) mod cells;
pub(crate) mod configured;
pub(crate) mod progress;
pub(crate) mod proof;
pub(crate) mod table;
