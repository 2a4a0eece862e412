//! Text and timeline rows for clock faults: offset, drift and jumps.

use fencepost_language::clocks::{ClockOwner, Rate};
use fencepost_language::program::{ClientId, Program, ServiceId};
use fencepost_semantics::interpreter::Observation;

use super::timeline::cell::TextStyle;
use super::timeline::row::Row;
use super::{Frame, Step, Trace, phrase};

/// "A's clock", "the clock of lock 2".
pub(super) fn clock(program: &Program, number: u8) -> String {
    let clock = &program.adversary.clocks.all[usize::from(number)];
    match clock.of {
        ClockOwner::Node(_) => format!("{}'s clock", clock.name),
        ClockOwner::Server(..) | ClockOwner::Shared(_) => format!("the clock of {}", clock.name),
    }
}

/// The name and reading of each modelled clock.
pub(super) fn shown(program: &Program, now: &Frame) -> Vec<(String, String)> {
    let clocks = (0..).zip(&now.clocks);
    clocks
        .map(|(number, shown)| (clock(program, number), shown.to_string()))
        .collect()
}

/// The clocks that differ from true time somewhere in the trace.
pub(super) fn skewed(trace: &Trace) -> Vec<usize> {
    let differs = |clock: &usize| {
        let mut steps = trace.steps.iter();
        steps.any(|step| i128::from(step.after.clocks[*clock]) != i128::from(step.seen_at()))
    };
    let clocks = 0..trace.program().adversary.clocks.all.len();
    clocks.filter(differs).collect()
}

pub(super) fn jumps_at(program: &Program, step: &Step, service: ServiceId) -> bool {
    step.seen.iter().any(|seen| match seen {
        Observation::Jumped { clock, .. } => {
            match program.adversary.clocks.all[usize::from(*clock)].of {
                ClockOwner::Server(of, _) | ClockOwner::Shared(of) => of == service,
                ClockOwner::Node(_) => false,
            }
        }
        _ => false,
    })
}

/// Clock changes as phrases: "is 3 ahead", "jumps 2 back".
fn changes(seen: &[Observation]) -> Vec<(u8, String)> {
    let mut changes = Vec::new();
    for observation in seen {
        match observation {
            Observation::ClockSet { clock, rate, ahead } => {
                let runs = (*rate != Rate::TRUE).then(|| format!("runs at {rate}"));
                let is_off = (*ahead != 0).then(|| format!("is {}", off(*ahead)));
                changes.extend(is_off.into_iter().chain(runs).map(|text| (*clock, text)));
            }
            Observation::Jumped { clock, by } => {
                changes.push((*clock, format!("jumps {}", off(*by))));
            }
            _ => {}
        }
    }
    changes
}

fn off(by: i32) -> String {
    match by {
        0.. => format!("{by} ahead"),
        _ => format!("{} back", -by),
    }
}

pub(super) fn describe(program: &Program, seen: &[Observation]) -> String {
    if are_right(seen) {
        return "all clocks show true time".to_string();
    }
    let clocks = changes(seen).into_iter();
    let clocks = clocks.map(|(number, text)| format!("{} {text}", clock(program, number)));
    clocks.collect::<Vec<_>>().join(", ")
}

/// Whether no clock is offset, drifts or jumps in this event.
pub(super) fn are_right(seen: &[Observation]) -> bool {
    changes(seen).is_empty()
}

/// The row of a clock event. A jump is a fault; drift and offset are not.
pub(super) fn row(program: &Program, step: &Step) -> Row {
    let mut row = Row::of(program);
    let style = match step.faults {
        0 => TextStyle::Plain,
        _ => TextStyle::Refused,
    };
    let mut service = |service: ServiceId, text: String| {
        row.services[usize::from(service)].push(text, style);
    };
    let mut actions: Vec<(ClientId, String, TextStyle)> = Vec::new();
    for (number, text) in changes(&step.seen) {
        let clock = &program.adversary.clocks.all[usize::from(number)];
        match clock.of {
            ClockOwner::Node(node) => {
                let clients = (0..).zip(&program.clients);
                let here = clients.filter(|(_, client)| client.node == node);
                actions.extend(here.map(|(id, _)| (id, format!("its clock {text}"), style)));
            }
            ClockOwner::Server(of, _) if program.services[usize::from(of)].servers == 1 => {
                service(of, format!("its clock {text}"));
            }
            ClockOwner::Server(of, _) | ClockOwner::Shared(of) => {
                service(
                    of,
                    format!("the clock of {} {text}", phrase::plain(&clock.name)),
                );
            }
        }
    }
    row.actions = actions;
    row
}
