//! Finds the timer variables that matter for a violation, and the periods in which they run, for diagrams and timelines.
//!
//! A timer *decides* if a relevant step reads it, or if it *outlasts* the lock: it is still running when its client loses the lock
//! but continues to believe that it holds the lock. The *slice* is the set of steps on which the violation depends. A *position* is
//! the index of a step, and a step's *journal* lists the variables that the step reads and writes.

use std::collections::BTreeSet;
use std::ops::Range;

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{ClientId, Instruction, Program};
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};
use fencepost_semantics::interpreter::{Event, Observation, Value};

use crate::{Frame, Trace, changes, time, variables};

/// How many periods are kept for a timer that ends again and again. The last periods are kept.
const MAX_PERIODS: usize = 2;

/// The time from the start of a timer to its end. Restarting a running timer continues its period.
pub(crate) struct Period {
    pub timer: Location,
    /// The steps after which the timer is running.
    pub steps: Range<usize>,
    /// The step that last starts it.
    pub started: usize,
    /// The steps that start it while it runs, each with the time that it then has left.
    restarts: Vec<(usize, u64)>,
    /// The time that it has left after its last start.
    pub length: u64,
    /// When that time is over; `None` if it counts the ticks of a clock that may drift.
    pub due: Option<u64>,
    /// The step in which its client loses the lock, but goes on acting as holder.
    pub outlasts: Option<usize>,
    /// Whether the state still has the timer.
    is_open: bool,
    decides: bool,
}

impl Period {
    /// The client that has the timer to itself.
    fn client(&self, program: &Program) -> Option<ClientId> {
        match self.timer.scope {
            Scope::Thread(thread) => Some(program.client_of(thread)),
            Scope::State(VariableOwner::Client(client)) => Some(client),
            Scope::State(VariableOwner::Node(node)) => {
                let mut clients = program.inhabitants(node);
                clients.next().filter(|_| clients.next().is_none())
            }
            _ => None,
        }
    }

    /// Updates the period for the step at `position`, which has these journal entries.
    fn advance(&mut self, trace: &Trace, position: usize, journal: &[Entry]) {
        let (program, step) = (trace.program(), &trace.steps[position]);
        if left(program, &step.after, &self.timer).is_none() {
            let is_stopped = journal.iter().any(
                |it| matches!(it, Entry::Store { location, .. } if location.overlaps(&self.timer)),
            );
            // The state also drops a running timer that no code will read again.
            let is_dropped =
                !is_stopped && matches!(step.event, Event::Act { .. } | Event::Handle { .. });
            self.steps.end = match self.due.filter(|_| is_dropped) {
                Some(due) => trace.steps.partition_point(|it| it.seen_at() < due),
                None => position,
            };
            self.is_open = false;
        } else if let Some(client) = self.client(program)
            && let Some(lock) = trace.lost_lock(position, client)
            && step.after.believes[usize::from(client)][usize::from(lock)]
        {
            (self.outlasts, self.decides) = (Some(position), true);
        }
    }
}

/// Returns the periods of the timers that a step of the `slice` reads, or that outlast their client's lock. Without a slice, the
/// relevant steps are the steps in which a client gains, loses or checks a lock.
pub(crate) fn deciding(trace: &Trace, slice: Option<&BTreeSet<usize>>) -> Vec<Period> {
    let program = trace.program();
    let mut periods: Vec<Period> = Vec::new();
    let mut lines = program.codes.iter().flat_map(|it| &it.lines);
    if !lines.any(|it| matches!(it, Instruction::StartTimer(..))) {
        return periods;
    }
    for (position, step) in trace.steps.iter().enumerate() {
        let counts = slice.map_or_else(
            || concerns_lock(trace, position),
            |it| it.contains(&position),
        );
        let journal = if step.event.duration() == 0 && !step.is_silent() {
            trace.journal(position)
        } else {
            Vec::new()
        };
        for entry in &journal {
            match entry {
                Entry::Load(location) if counts => {
                    if let Some(period) = periods.iter_mut().rfind(|it| it.timer == *location) {
                        period.decides = true;
                    }
                }
                Entry::Store {
                    location,
                    new: Value::Timer(countdown @ 1..),
                    ..
                } if variables::is_declared(changes::declaration(program, location)) => {
                    start(&mut periods, trace, position, location, *countdown);
                }
                _ => {}
            }
        }
        for period in periods.iter_mut().filter(|it| it.is_open) {
            period.advance(trace, position, &journal);
        }
    }
    let mut last: Vec<Period> = Vec::new();
    for period in periods.into_iter().rev().filter(|it| it.decides) {
        if last.iter().filter(|it| it.timer == period.timer).count() < MAX_PERIODS {
            last.push(period);
        }
    }
    last.reverse();
    last
}

/// A step that extends a running timer.
pub(crate) struct Restart {
    pub position: usize,
    pub timer: Location,
    /// The time that the timer then has left.
    pub length: u64,
    /// Whether the timer is not extended again.
    pub is_last: bool,
}

/// Returns the restarts of the timers that outlast their client's lock. No step reads the timer of a `hold while`, so a slice does
/// not contain these restarts.
pub(crate) fn outlasting_restarts(trace: &Trace) -> Vec<Restart> {
    // The reports of a storage do not name any variable of the lock's model.
    if trace.program().storage.is_some() {
        return Vec::new();
    }
    let mut restarts = Vec::new();
    // With an empty slice, only the timers that outlast the lock are returned.
    for period in deciding(trace, Some(&BTreeSet::new())) {
        restarts.extend(period.restarts.iter().map(|&(position, length)| Restart {
            position,
            timer: period.timer.clone(),
            length,
            is_last: position == period.started,
        }));
    }
    restarts
}

fn start(
    periods: &mut Vec<Period>,
    trace: &Trace,
    position: usize,
    timer: &Location,
    countdown: u16,
) {
    let (program, step) = (trace.program(), &trace.steps[position]);
    let length = left(program, &step.after, timer)
        .unwrap_or_else(|| time::left(program, trace.before(position), countdown));
    let is_true_time = program.timing.is_some() || program.adversary.clocks.all.is_empty();
    let due = is_true_time.then(|| step.seen_at() + length);
    match periods.iter_mut().rfind(|it| it.timer == *timer) {
        Some(it) if it.is_open || it.steps.end > position => {
            it.restarts.push((position, length));
            (it.started, it.length, it.due) = (position, length, due);
            (it.steps.end, it.is_open) = (trace.steps.len(), true);
        }
        _ => periods.push(Period {
            timer: timer.clone(),
            steps: position..trace.steps.len(),
            started: position,
            restarts: Vec::new(),
            length,
            due,
            outlasts: None,
            is_open: true,
            decides: false,
        }),
    }
}

/// The time that a timer has left, if it runs.
pub(crate) fn left(program: &Program, now: &Frame, timer: &Location) -> Option<u64> {
    match changes::content(program, now, timer)? {
        (_, Value::Timer(left @ 1..)) => Some(time::left(program, now, *left)),
        _ => None,
    }
}

/// Whether a step changes who has a lease or acts as holder, or a holder tests a timer in it.
fn concerns_lock(trace: &Trace, position: usize) -> bool {
    let (before, step) = (trace.before(position), &trace.steps[position]);
    before.holders != step.after.holders
        || before.believes != step.after.believes
        || step.observes(|seen| match *seen {
            Observation::Held { .. } => true,
            Observation::LookedAtTimer(thread, _) => {
                before.believes[usize::from(trace.client_of(thread))].contains(&true)
            }
            _ => false,
        })
}
