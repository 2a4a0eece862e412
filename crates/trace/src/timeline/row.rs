//! What stands in one row of the table.

use fencepost_language::program::{ClientId, Program};

use super::cell::{Cell, Look};
use crate::delivery::Arrival;

/// What stands in one row.
#[derive(Clone, Debug, Default)]
pub(crate) struct Row {
    /// The position of its step; for a stretch of ticks that of the first one.
    pub position: usize,
    /// The tick in which it happens; for a stretch of ticks the first one.
    pub tick: u64,
    /// How many ticks are folded into the row, if it is not a single one.
    pub folded: Option<u64>,
    /// Whether a write is applied in it.
    pub is_write: bool,
    /// What clients do.
    pub deeds: Vec<(ClientId, String, Look)>,
    /// Clients that are paused.
    pub asleep: Vec<ClientId>,
    /// Clients that have crashed and not come back.
    pub down: Vec<ClientId>,
    /// The message that arrives, if one does.
    pub arrival: Option<Arrival>,
    /// What each service does or says.
    pub services: Vec<Cell>,
}

impl Row {
    /// A row in which nothing stands.
    pub(crate) fn of(program: &Program) -> Row {
        Row {
            services: vec![Cell::default(); program.services.len()],
            ..Row::default()
        }
    }
}
