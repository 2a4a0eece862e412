//! What is special about a check with `--storage`.

pub(crate) mod answer;
mod cells;
mod configured;
mod restore;
pub(crate) mod table;
