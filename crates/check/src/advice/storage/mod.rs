//! What is special about a check with `--storage`. The first column of its table decides the check with the verdicts; the rest
//! is advice.

pub(crate) mod answer;
mod cells;
mod configured;
pub(crate) mod lost_lock;
pub(crate) mod progress;
pub(crate) mod remedies;
mod restore;
pub(crate) mod table;
