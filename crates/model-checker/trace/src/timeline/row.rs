//! The contents of one timeline row, independent of the output format.
//!
//! A row shows one step, or a span of time that is *folded* into a single row. It has a column (a *lane*) for each client, and a
//! cell for each service. A *position* is the index of a step in the trace.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Machine, Program, ServiceId, ThreadId, TiVec};

use super::cell::{Cell, TextStyle};
use crate::narrate::network::Delivery;
use crate::{Frame, Trace};

#[derive(Clone, Debug, Default)]
pub(crate) struct Row {
    /// The position of the row's first step.
    pub position: usize,
    /// The first tick of the row.
    pub tick: u64,
    /// The length of the idle time that is folded into the row.
    pub folded: Option<u64>,
    /// Whether the row stands for repeated steps, which take the time `folded`.
    pub is_repetition: bool,
    /// Whether the row stands for the step at `position`, and not for a span of time.
    pub is_step: bool,
    /// Whether a client sends a message that arrives later.
    pub is_send: bool,
    /// Whether the row shows only a denied request for a lock.
    pub is_poll: bool,
    /// Whether the row shows a violation.
    pub is_marked: bool,
    /// The service that is called or acts.
    pub service: Option<ServiceId>,
    /// At most one text per client.
    pub actions: Vec<(ClientId, String, TextStyle)>,
    /// The thread's name at the start of a client's text, for each text that begins with such a name.
    pub threads: BTreeMap<ClientId, ThreadPrefix>,
    /// Who holds the locks throughout an idle row.
    pub holders: Vec<String>,
    pub paused: Vec<ClientId>,
    /// The clients whose text begins with their own pause, and so needs no further sign of it.
    pub pausing: Vec<ClientId>,
    /// Clients that have crashed and not recovered.
    pub down: Vec<ClientId>,
    pub delivery: Option<Delivery>,
    /// One cell per service.
    pub services: TiVec<ServiceId, Cell>,
}

/// The "renewal: " of "renewal: extends".
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ThreadPrefix {
    pub thread: ThreadId,
    /// The length of the prefix, in bytes.
    pub len: usize,
}

impl Row {
    pub(crate) fn new(program: &Program, position: usize, tick: u64, now: &Frame) -> Row {
        let clients = || program.clients.keys();
        let node = |client: ClientId| Machine::Node(program.clients[client].node);
        Row {
            position,
            tick,
            paused: clients().filter(|it| now.is_paused(program, *it)).collect(),
            down: clients()
                .filter(|it| !now.node.state.is_up(node(*it)))
                .collect(),
            services: vec![Cell::default(); program.services.len()].into(),
            ..Row::default()
        }
    }

    /// The row of a step, without text.
    pub(crate) fn at(trace: &Trace, position: usize) -> Row {
        let step = &trace.steps[position];
        Row {
            is_step: true,
            ..Row::new(trace.program(), position, step.seen_at(), &step.after)
        }
    }

    /// Appends to a client's lane.
    pub(crate) fn act(&mut self, client: ClientId, text: &str, style: TextStyle) {
        match self.actions.iter_mut().find(|it| it.0 == client) {
            Some((_, earlier, _)) => *earlier += &format!("; {text}"),
            None => self.actions.push((client, text.to_string(), style)),
        }
    }

    /// Like [`Row::act`], for a text that announces a pause of the whole client.
    pub(crate) fn announce_pause(&mut self, client: ClientId, text: &str, style: TextStyle) {
        if self.actions.iter().all(|(actor, ..)| *actor != client) {
            self.pausing.push(client);
        }
        self.act(client, text, style);
    }

    /// Whether the lane of a client has the sign of a pause. A lane without words has only signs.
    pub(crate) fn has_pause_sign(&self, client: ClientId, has_words: bool) -> bool {
        self.paused.contains(&client) && !(has_words && self.pausing.contains(&client))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.actions.is_empty() && self.services.iter().all(|it| it.0.is_empty())
    }
}
