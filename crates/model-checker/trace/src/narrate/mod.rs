//! Turns one step of a trace into text: a row of the timeline and a one-line summary.
//!
//! A step is an event together with its *observations*, which are the interpreter's records of what the event did. A `position` is an
//! index into the steps. In a row, each client has a column that is called its *lane*, and each service has a *cell*.
//!
//! A stored *schedule* is a file that lists the steps of one execution for `fencepost run`. It selects a step of a thread by a prefix
//! of the text in the lane, and any other event by a prefix of its summary. Stored schedules must keep working, so append new
//! information to the end of these texts, or keep the former wording as an *alias*.

mod action;
mod aliases;
mod environment;
pub(crate) mod network;
pub(crate) mod refusal;
mod request;
mod rule;
mod service;
mod thread;

use fencepost_language::program::{ClientId, Machine, Program, ServiceId};
use fencepost_semantics::interpreter::{Event, Product, ProductState, TimeEvent};

use crate::calls::{self, Call};
use crate::timeline::cell::{NBSP, TextStyle};
use crate::timeline::row::Row;
use crate::{Frame, Step, Trace, phrase, time};
pub use aliases::former_wording;

/// The texts of one step.
#[derive(Default)]
pub(crate) struct Narration {
    pub row: Row,
    /// The parts of the one-line summary.
    summary: Vec<String>,
    /// Other wordings by which a schedule can select the step.
    aliases: Vec<String>,
    /// Whether a client tests its timer or asks whether it holds the lock.
    pub is_check: bool,
    /// Whether a message or notice is lost.
    pub has_loss: bool,
    /// Whether a rule or declared fault runs.
    is_rule: bool,
    /// The counters that are shown beside a protected value.
    counters: Vec<String>,
}

impl Narration {
    pub(crate) fn of(trace: &Trace, position: usize) -> Narration {
        Narration::by(trace, position, Narrator::event)
    }

    /// Narrates only the crashes, restarts, partitions and clock errors in a step, without their consequences.
    pub(crate) fn of_machines(trace: &Trace, position: usize) -> Narration {
        Narration::by(trace, position, |narrator, out| match narrator.step.event {
            Event::Crash(machine) => narrator.at_machine(out, machine, "crashes"),
            Event::Restart { machine, .. } => narrator.at_machine(out, machine, "restarts"),
            Event::Recover { machine, .. } => narrator.at_machine(out, machine, "comes back"),
            Event::Begin { .. } | Event::Jump { .. } => narrator.clocks(out),
            Event::Part { .. } | Event::Heal => narrator.environment(out),
            _ => {}
        })
    }

    fn by<'a>(
        trace: &'a Trace,
        position: usize,
        tell: fn(&Narrator<'a>, &mut Narration),
    ) -> Narration {
        fencepost_memory::checkpoint();
        let mut out = Narration {
            row: Row::at(trace, position),
            ..Narration::default()
        };
        let narrator = Narrator {
            trace,
            position,
            program: trace.program(),
            before: trace.before(position),
            step: &trace.steps[position],
            calls: calls::of_step(trace, position),
        };
        tell(&narrator, &mut out);
        out
    }

    fn summary(&self) -> String {
        self.summary.join("; ").replace(NBSP, " ")
    }

    /// The summary without its outcome: "A acquires", "lock: expire".
    pub(crate) fn gist(&self) -> String {
        let summary = self
            .summary
            .first()
            .map_or("", String::as_str)
            .replace(NBSP, " ");
        // The outcome follows a colon. The summary of a rule has an earlier colon, after the name of its service.
        let parts = summary.split(": ").take(if self.is_rule { 2 } else { 1 });
        parts.collect::<Vec<_>>().join(": ")
    }

    fn styled_cell(&mut self, service: ServiceId, text: String, style: TextStyle) {
        if !text.is_empty() {
            self.row.services[service].push(text, style);
        }
    }

    fn cell(&mut self, service: ServiceId, text: String) {
        self.styled_cell(service, text, TextStyle::Plain);
    }
}

/// The step at this position in one line, such as "A acquires: 5 of 5, token 2".
#[must_use]
pub fn describe_event(trace: &Trace, position: usize) -> String {
    Narration::of(trace, position).summary()
}

/// The summary of an event enabled in `node`, followed by its aliases. Empty if it raises a model error.
#[must_use]
pub fn event_wordings(model: &Product, node: &ProductState, event: &Event) -> Vec<String> {
    let Ok(trace) = Trace::replay_from(model, node.clone(), std::slice::from_ref(event), None)
    else {
        return Vec::new();
    };
    let narration = Narration::of(&trace, 0);
    let wordings = [vec![narration.summary()], narration.aliases].concat();
    aliases::with_former_wordings(trace.program(), wordings)
}

/// The lane text of the thread step `next` after `events`, followed by its aliases. Empty on a model error.
#[must_use]
pub fn step_wordings(model: &Product, events: &[Event], next: &Event) -> Vec<String> {
    let path = [events, std::slice::from_ref(next)].concat();
    let Ok(trace) =
        Trace::folded(std::slice::from_ref(model), &path, None).map(|mut traces| traces.remove(0))
    else {
        return Vec::new();
    };
    let Narration { row, aliases, .. } = Narration::of(&trace, trace.steps.len() - 1);
    let lane = row.actions.into_iter().map(|(_, text, _)| text);
    let wordings = lane.chain(aliases).map(|it| it.replace(NBSP, " "));
    aliases::with_former_wordings(trace.program(), wordings.collect())
}

/// The step that is being narrated, with the state before the step and the calls that the step makes or advances.
struct Narrator<'a> {
    trace: &'a Trace,
    position: usize,
    program: &'a Program,
    before: &'a Frame,
    step: &'a Step,
    calls: Vec<Call>,
}

impl Narrator<'_> {
    fn event(&self, out: &mut Narration) {
        let Narrator { program, step, .. } = *self;
        match step.event {
            Event::Act { thread, .. } => self.thread_step(out, thread),
            Event::Handle {
                client, handler, ..
            } => self.handler(out, client, handler),
            Event::Arrive { client, notice } => {
                let text = format!(
                    "the notice {} reaches {}",
                    self.notice(notice),
                    self.name(client)
                );
                out.row.act(client, &text, TextStyle::Plain);
                out.summary.push(text);
            }
            Event::Deliver { .. } | Event::Proceed { .. } => self.delivery(out),
            Event::Serve { .. } | Event::Fault { .. } => self.rule(out),
            Event::Crash(machine) => self.crash(out, machine, "crashes"),
            Event::Restart { machine, .. } => self.crash(out, machine, "restarts"),
            Event::Recover { machine, .. } => self.crash(out, machine, "comes back"),
            Event::Begin { .. } => self.begin(out),
            Event::Jump { .. } => self.clocks(out),
            Event::Time(TimeEvent::Expiry(timer)) => self.expiry(out, timer),
            Event::Time(TimeEvent::Repeat(time)) => out.summary.push(format!(
                "the last round repeats for {}",
                time::short(program, time)
            )),
            Event::Time(TimeEvent::Delay(time)) => {
                out.summary.push(time::passes(program, time.unsigned_abs()));
            }
            Event::Tick => out
                .summary
                .push(time::passes(program, step.seen_at() - step.tick)),
            Event::Pause(_) | Event::Resume(_) | Event::Part { .. } | Event::Heal => {}
        }
        self.variables(out);
        self.losses(out);
        self.environment(out);
        match step.event {
            Event::Act { .. } => self.lane_aliases(out),
            _ => self.summary_alias(out),
        }
    }

    fn name(&self, client: ClientId) -> String {
        phrase::name(self.program, client)
    }

    /// The client's name, followed by the name of the thread if the client has several threads.
    fn actor(&self, client: ClientId) -> String {
        match self.step.event {
            Event::Act { thread, .. } => phrase::thread(self.program, thread),
            _ => self.name(client),
        }
    }

    fn notice(&self, notice: u8) -> String {
        phrase::plain(&self.program.notices[usize::from(notice)].name)
    }

    /// Highlights the text of a fault.
    fn style(&self) -> TextStyle {
        TextStyle::refused_if(self.step.faults > 0)
    }

    /// Puts a text in the lanes of a node's clients, or in the column of a server's service.
    fn at_machine(&self, out: &mut Narration, machine: Machine, text: &str) {
        match machine {
            Machine::Node(node) => {
                for client in self.program.inhabitants(node) {
                    out.row.act(client, text, self.style());
                }
            }
            Machine::Server(service, server) => {
                let which = phrase::which(self.program, service, server);
                out.styled_cell(service, which + text, self.style());
            }
        }
    }
}

/// Groups values by key, in order of first appearance.
pub(crate) fn grouped<K: PartialEq, V>(pairs: impl Iterator<Item = (K, V)>) -> Vec<(K, Vec<V>)> {
    let mut groups: Vec<(K, Vec<V>)> = Vec::new();
    for (key, value) in pairs {
        match groups.iter_mut().find(|it| it.0 == key) {
            Some((_, values)) => values.push(value),
            None => groups.push((key, vec![value])),
        }
    }
    groups
}
