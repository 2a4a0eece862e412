//! The marks and arrows of a diagram, placed by actor and moment rather than in pixels.
//!
//! The diagram is a sequence diagram in which time runs downwards. An *actor* is a client, a thread or a server, and has a vertical
//! *lifeline*. A *mark* is a symbol on a lifeline, and an *arrow* is a message between two lifelines. A *moment* is a row of the
//! diagram or the gap above a row. A *folded* row stands for several steps.
//!
//! A request passes through *stages*: it is sent, it is executed or lost, and its reply is delivered or lost.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{ClientId, IdRange, ServiceId};
use fencepost_semantics::interpreter::{Event, Observation, Response};

use super::elements::{Actor, Fate, Symbol};
use super::rows::{Moment, Rows};
use super::tokens::{self, Access};
use crate::calls::{self, Stage, Tracked};
use crate::rule::Rule;
use crate::{Trace, state_messages};

/// A request or reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Arrow {
    pub from: (Actor, Moment),
    pub to: (Actor, Moment),
    /// The client on whose behalf it is sent.
    pub client: ClientId,
    pub is_reply: bool,
    pub fate: Fate,
}

#[derive(Default)]
pub(super) struct Figures {
    /// The symbol at each actor and row.
    pub marks: BTreeMap<(Actor, usize), Symbol>,
    pub arrows: BTreeSet<Arrow>,
    /// For each row and service, the text that is added about the fencing token of a read or write.
    pub tokens: BTreeMap<(usize, ServiceId), String>,
    /// The sender of each request, by its number.
    callers: BTreeMap<usize, Actor>,
}

impl Figures {
    pub(super) fn of(rows: &Rows<'_>) -> Figures {
        let mut figures = Figures::default();
        for index in 0..rows.all.len() {
            figures.add_row(rows, index);
        }
        let calls = calls::tracked(rows.trace);
        for (call, access) in calls.iter().zip(tokens::accesses(rows.trace, &calls)) {
            let caller = figures.callers.entry(call.id);
            caller.or_insert_with(|| sender(rows.trace, call));
            figures.add_call(rows, call, access);
        }
        figures.add_in_flight(rows, &calls);
        figures
    }

    /// Puts a symbol on the lifeline of each actor. If a place already has a symbol, the greater of the two is kept.
    fn mark(&mut self, actors: impl IntoIterator<Item = Actor>, row: usize, symbol: Symbol) {
        for actor in actors {
            let known = self.marks.entry((actor, row)).or_insert(symbol);
            *known = symbol.max(*known);
        }
    }

    /// Marks the steps of clients, and what happens to a machine without a call.
    fn add_row(&mut self, rows: &Rows<'_>, index: usize) {
        let (program, row) = (rows.trace.program(), &rows.all[index]);
        self.mark(acting(rows, index), index, Symbol::Step);
        if rows.is_folded(index) {
            return;
        }
        let step = &rows.trace.steps[row.position];
        let symbol = match step.faults {
            0 => Symbol::Step,
            _ => Symbol::Fault,
        };
        if let Some(rule) = Rule::of(program, &step.event) {
            self.mark(Actor::of_rule(program, &rule), index, symbol);
        }
        match step.event {
            Event::Crash(machine) | Event::Restart { machine, .. } => {
                self.mark(Actor::on(program, machine), index, Symbol::Crash);
            }
            Event::Recover { machine, .. } => {
                self.mark(Actor::on(program, machine), index, Symbol::Step);
            }
            _ => {}
        }
        for seen in &step.seen {
            let actors = match *seen {
                Observation::CutOff(machine) | Observation::Rejoined(machine) => {
                    Actor::on(program, machine)
                }
                Observation::Jumped { clock, .. } => Actor::of_clock(program, clock),
                _ => continue,
            };
            self.mark(actors, index, symbol);
        }
    }

    /// Draws the message that ends with this stage of a call, and marks its execution.
    fn add_call(&mut self, rows: &Rows<'_>, tracked: &Tracked, access: Option<Access>) {
        let (call, program) = (&tracked.call, rows.trace.program());
        let row = rows.index(tracked.position);
        // The steps in a run of repeated message losses are not drawn individually.
        let Some(row) = row.filter(|_| !rows.losses.covers(tracked.position)) else {
            return;
        };
        // `previous` has the position and the kind of the request's previous stage, which is where the message starts.
        let sent = rows.index(tracked.previous.map_or(tracked.position, |it| it.0));
        let is_dropped = call.is_lost(program, rows.trace.before(tracked.position));
        let (is_reply, fate) = match call.stage {
            Stage::Sent => return,
            Stage::Executed(_) if !is_dropped => (false, Fate::Arrives),
            Stage::Executed(_) | Stage::RequestLost => (false, Fate::Lost),
            Stage::ReplyDelivered => (true, Fate::Arrives),
            Stage::ReplyLost => (true, Fate::Lost),
        };
        if let (Stage::Executed(response), Fate::Arrives) = (call.stage, fate) {
            let symbol = match (response, access.map(|it| (it.is_write, it.token))) {
                (Response::No, _) => Symbol::Refused,
                (_, Some((true, token))) => Symbol::Write(token),
                (_, Some((false, Some(token)))) => Symbol::Read(token),
                _ => Symbol::Step,
            };
            if let Some(text) = access
                .and_then(Access::text)
                .filter(|_| !rows.is_folded(row))
            {
                self.tokens.insert((row, call.service), text);
            }
            self.mark([Actor::Server(call.service, call.server)], row, symbol);
        }
        // A blocked operation resumes without a message.
        if is_reply || tracked.previous.is_none_or(|it| it.1 == Stage::Sent) {
            let end = match call.stage {
                Stage::ReplyDelivered if !rows.all[row].is_repetition => {
                    reply_end(rows, tracked, self.callers[&tracked.id])
                }
                _ => Moment::at(row),
            };
            let start = sent.map_or(Moment::above(0), Moment::at);
            self.add_arrow(rows.trace, tracked, (start, end), is_reply, fate);
        }
    }

    /// Draws each message that is still in flight at the end of the trace, starting from the latest call that can have sent it.
    fn add_in_flight(&mut self, rows: &Rows<'_>, calls: &[Tracked]) {
        let (trace, program) = (rows.trace, rows.trace.program());
        let latest = calls.iter().map(|it| (it.id, it)).into_map();
        let mut open: Vec<_> = latest.into_values().collect();
        for message in state_messages::in_flight(program, trace.before(trace.steps.len())) {
            let is_origin = |it: &&Tracked| {
                let (call, link) = (&it.call, &message.link);
                let is_at_stage = match call.stage {
                    Stage::Sent => !message.is_reply(),
                    Stage::Executed(_) => message.is_reply(),
                    _ => false,
                };
                is_at_stage
                    && program.sent_by(call.thread) == link.from
                    && (call.service, call.server) == (link.service, link.server)
                    && call.operation == message.message.operation
            };
            let Some(origin) = open.iter().rposition(is_origin).map(|it| open.remove(it)) else {
                continue;
            };
            let start = rows.index(origin.position);
            let moments = (start.map_or(Moment::above(0), Moment::at), rows.end());
            self.add_arrow(trace, origin, moments, message.is_reply(), Fate::InFlight);
        }
    }

    fn add_arrow(
        &mut self,
        trace: &Trace,
        Tracked { call, id, .. }: &Tracked,
        (start, end): (Moment, Moment),
        is_reply: bool,
        fate: Fate,
    ) {
        let (client, caller) = (trace.client_of(call.thread), self.callers[id]);
        let callee = Actor::Server(call.service, call.server);
        let (from, to) = if is_reply {
            (callee, caller)
        } else {
            (caller, callee)
        };
        self.arrows.insert(Arrow {
            from: (from, start),
            to: (to, end),
            client,
            is_reply,
            fate,
        });
    }
}

/// Who sends a new request. A handler has the id of a thread, but runs on the lifeline of its client.
fn sender(trace: &Trace, Tracked { call, position, .. }: &Tracked) -> Actor {
    let program = trace.program();
    match (
        program.sent_by(call.thread).server,
        trace.steps[*position].thread(),
    ) {
        (Some((service, server)), _) => Actor::Server(service, server),
        (None, Some(thread)) => Actor::thread(program, thread),
        (None, None) => Actor::Client(program.client_of(call.thread)),
    }
}

/// The threads that step, pause or resume in a row, and the other clients that have a text in it.
fn acting(rows: &Rows<'_>, index: usize) -> Vec<Actor> {
    let (trace, program, row) = (rows.trace, rows.trace.program(), &rows.all[index]);
    let end = rows
        .all
        .get(index + 1)
        .map_or(trace.steps.len(), |it| it.position);
    let mut threads = BTreeSet::new();
    for position in (row.position..end).filter(|it| !rows.losses.covers(*it)) {
        match trace.steps[position].event {
            Event::Act { thread, .. } => threads.extend([thread]),
            Event::Pause(it) | Event::Resume(it) => threads.extend(program.threads_paused_by(it)),
            _ => {}
        }
    }
    let mut actors = Vec::new();
    for &(client, ..) in &row.actions {
        let IdRange { start, end } = program.clients[client].threads;
        let mut own = threads.range(start..end).peekable();
        actors.extend(own.peek().is_none().then_some(Actor::Client(client)));
        actors.extend(own.map(|it| Actor::thread(program, *it)));
    }
    actors
}

/// The arrival of a reply has no row. It is drawn at the caller's next step in that tick, or else
/// above the next row.
fn reply_end(rows: &Rows<'_>, reply: &Tracked, caller: Actor) -> Moment {
    let tick = rows.trace.steps[reply.position].tick;
    let next = rows.index(reply.position).map_or(0, |it| it + 1);
    let mut same_tick = (next..rows.all.len()).take_while(|it| rows.all[*it].tick == tick);
    same_tick
        .find(|it| acting(rows, *it).contains(&caller))
        .map_or(Moment::above(next), Moment::at)
}
