//! Real deadlines for the model's leases, timers and timeouts.
//!
//! A *tick* is the model's unit of time. A step of a replay is *late* if one of these timers may have run out in real time while it
//! still runs in the model. A late step proves nothing about the model.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use fencepost_language::program::{Instruction, Machine, Program, Ticks, Variable};
use fencepost_semantics::interpreter::concrete::Step;
use fencepost_semantics::interpreter::{Event, Observation, State, Value};

/// Servers round expiry times to milliseconds.
const ROUNDING: Duration = Duration::from_millis(2);

/// The remaining ticks of timers, by name.
pub(crate) type Timers = BTreeMap<String, Ticks>;

/// The timers that a step starts, with their lengths. The timers that it stops are included with zero ticks.
pub(crate) fn changed(program: &Program, before: &State, step: &Step) -> Timers {
    let (old, mut timers) = (all(program, before), all(program, &step.after));
    timers.retain(|name, left| step.event != Event::Tick && old.get(name) != Some(left));
    // A lease that a server has granted gets its own timer, because it remains valid even if the server forgets it.
    for seen in &step.seen {
        if let Observation::Granted {
            server,
            client,
            lease: Some(lease),
            ..
        } = *seen
        {
            let client = &program.clients[client].name;
            timers.insert(
                format!("{client}'s lease from server {}", server + 1),
                lease,
            );
        }
    }
    timers
}

fn all(program: &Program, state: &State) -> Timers {
    let mut timers = Timers::new();
    let mut add = |owner: &str, variables: &[Variable], values: &[Value]| {
        for (variable, value) in variables.iter().zip(values) {
            collect(format!("{owner}.{}", variable.name), value, &mut timers);
        }
    };
    for ((id, service), state) in program.services.iter_enumerated().zip(&state.services) {
        add(&service.name, &service.shared, &state.shared);
        for (server, values) in (0..).zip(&state.servers) {
            add(
                &program.machine_name(Machine::Server(id, server)),
                &service.state,
                values,
            );
        }
    }
    for (client, state) in program.clients.iter().zip(&state.clients) {
        add(
            &client.name,
            &program.kinds[usize::from(client.kind)].state,
            &state.state,
        );
    }
    for ((id, thread), state) in program.threads.iter_enumerated().zip(&state.threads) {
        let code = &program.codes[thread.code];
        let left = match code.lines.get(usize::from(state.pc)) {
            Some(Instruction::Call(_)) => state.left,
            _ => 0,
        };
        timers.insert(format!("{}'s timeout", program.thread_name(id)), left);
    }
    timers
}

fn collect(name: String, value: &Value, timers: &mut Timers) {
    match value {
        Value::Timer(left) => drop(timers.insert(name, *left)),
        Value::Grant { left, .. } => drop(timers.insert(name, left.unwrap_or(0))),
        Value::Table(parts) | Value::Record(parts) => {
            for (number, part) in (1..).zip(parts) {
                collect(format!("{name}[{number}]"), part, timers);
            }
        }
        _ => {}
    }
}

/// For each timer, the model tick and the earliest real time at which it ends.
#[derive(Default)]
pub(crate) struct Deadlines(BTreeMap<String, (u32, Instant)>);

impl Deadlines {
    /// Records the timers of a step that sent its first request no earlier than `began`.
    pub(crate) fn update(
        &mut self,
        timers: &Timers,
        tick: u32,
        began: Instant,
        tick_length: Duration,
    ) {
        for (name, ticks) in timers {
            let ticks = u32::from(*ticks);
            self.0
                .insert(name.clone(), (tick + ticks, began + tick_length * ticks));
        }
    }

    /// A timer that runs in this tick of the model, but may have ended by `now`.
    pub(crate) fn missed(&self, tick: u32, now: Instant) -> Option<String> {
        let mut timers = self.0.iter();
        let missed = timers.find(|(_, (end, deadline))| tick < *end && now + ROUNDING >= *deadline);
        missed.map(|(name, _)| name.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deadline_counts_only_while_its_timer_runs_in_the_model() {
        let (start, second) = (Instant::now(), Duration::from_secs(1));
        let lease = |ticks| Timers::from([("lease".to_owned(), ticks)]);
        let mut deadlines = Deadlines::default();
        deadlines.update(&lease(3), 10, start, second);
        assert_eq!(deadlines.missed(12, start + 2 * second), None);
        assert_eq!(deadlines.missed(12, start + 3 * second).unwrap(), "lease");
        assert_eq!(deadlines.missed(13, start + 9 * second), None);
        deadlines.update(&lease(0), 11, start + second, second);
        assert_eq!(deadlines.missed(12, start + 9 * second), None);
    }
}
