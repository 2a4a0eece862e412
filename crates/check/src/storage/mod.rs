//! What is special about a check with `--storage`.

pub(crate) mod alone;
pub(crate) mod answer;
mod cells;
pub(crate) mod table;
