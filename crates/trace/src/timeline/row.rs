//! The contents of one timeline row, independent of the output format.

use fencepost_language::program::{ClientId, Program};

use super::cell::{Cell, TextStyle};
use crate::delivery::Delivery;

#[derive(Clone, Debug, Default)]
pub(crate) struct Row {
    /// The position of its (first) step.
    pub position: usize,
    /// Its (first) tick.
    pub tick: u64,
    /// The number of ticks folded into it.
    pub folded: Option<u64>,
    /// Whether a write is accepted in it.
    pub is_write: bool,
    pub actions: Vec<(ClientId, String, TextStyle)>,
    pub paused: Vec<ClientId>,
    /// Clients that have crashed and not recovered.
    pub down: Vec<ClientId>,
    pub delivery: Option<Delivery>,
    /// One cell per service.
    pub services: Vec<Cell>,
}

impl Row {
    pub(crate) fn of(program: &Program) -> Row {
        Row {
            services: vec![Cell::default(); program.services.len()],
            ..Row::default()
        }
    }
}
