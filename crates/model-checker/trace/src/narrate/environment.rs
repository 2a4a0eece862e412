//! Narrates initial choices, clocks, expiries, pauses, crashes and partitions.
//!
//! The *environment* is everything that happens to the clients and servers from outside their own code. Each function adds text to a
//! `Narration`, which has the step's row in the timeline and its one-line summary. A *node* is a machine on which clients run. A
//! client *acts as holder* while it believes that it holds the lock.

use fencepost_language::program::clocks::{ClockOwner, Rate};
use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{ClientId, Instruction, Machine, PauseTarget};
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::interpreter::{Event, Observation};

use super::{Narration, Narrator, grouped};
use crate::phrase::{self, listed, plain};
use crate::timeline::cell::TextStyle;
use crate::timeline::row::Row;
use crate::{clocks, queries, time, variables};

impl Narrator<'_> {
    /// Narrates the observations that can accompany any event: expired leases, pauses, partitions and changes in what a client
    /// believes.
    pub(super) fn environment(&self, out: &mut Narration) {
        if self.step.event.moves_clocks() {
            let expiries = self.leases(out);
            out.summary.extend(expiries);
        }
        let (mut cut_off, mut rejoined) = (Vec::new(), Vec::new());
        for seen in &self.step.seen {
            match *seen {
                Observation::Paused(target) => self.pause(out, target, true),
                Observation::Resumed(target) => self.pause(out, target, false),
                Observation::CutOff(machine) => cut_off.push(machine),
                Observation::Rejoined(machine) => rejoined.push(machine),
                Observation::Believes { client, lock, now } => {
                    let when = if now { "again" } else { "no longer" };
                    let text = format!(
                        "{when} believes it holds {}",
                        phrase::lock(self.program, lock)
                    );
                    out.summary.push(format!("{} {text}", self.name(client)));
                    out.row.act(client, &text, TextStyle::Plain);
                }
                _ => {}
            }
        }
        self.partition(out, &cut_off, ["is cut off from", "are cut off from"], "");
        self.partition(out, &rejoined, ["reaches", "reach"], " again");
    }

    /// Narrates the end of a timer in a model with real durations. `timer` is an index into the timers of the state before the step.
    pub(super) fn expiry(&self, out: &mut Narration, timer: usize) {
        let (program, timer) = (self.program, &self.before.node.state.timers[timer]);
        let age = time::short(program, timer.age);
        out.summary.push(match timer.site {
            // The observations name the holder.
            Site::Lease(_) => return,
            Site::Threshold { .. } => format!("a time stamp is {age} old"),
            Site::Remainder { .. } => format!("a timer has run for {age}"),
            Site::Wait(it) => format!("{} has waited {age}", phrase::thread(program, it)),
            Site::Operation(it, _) => {
                format!("{}'s call has waited {age}", phrase::thread(program, it))
            }
            Site::PauseGap(it) => {
                format!(
                    "{} can be paused again, after {age}",
                    program.pause_name(it)
                )
            }
            _ => format!("a timer expires after {age}"),
        });
    }

    /// Narrates the start of a pause if `begins` is true, and otherwise the end of the pause.
    fn pause(&self, out: &mut Narration, target: PauseTarget, begins: bool) {
        let verb = if begins { "pauses" } else { "resumes" };
        let thread = phrase::part_of(self.program, target);
        for client in queries::paused_by(self.program, target) {
            let (possessive, text) = match &thread {
                Some(thread) => ("'s", format!("{thread} {verb}")),
                None => ("", verb.to_string()),
            };
            let summary = format!("{}{possessive} {text}", self.name(client));
            let next = self
                .interrupted(target, client)
                .map(|it| format!(" before {it}"));
            let next = next.unwrap_or_default();
            out.summary.push(summary);
            let add = if begins && thread.is_none() {
                Row::announce_pause
            } else {
                Row::act
            };
            add(&mut out.row, client, &(text + &next), TextStyle::Plain);
        }
    }

    /// The label of the statement before which a pause stops the client. Returns `None` unless the pause stops exactly one of the
    /// client's threads, and that thread stands at a label.
    fn interrupted(&self, target: PauseTarget, client: ClientId) -> Option<String> {
        let threads = self.program.threads_paused_by(target);
        let threads: Vec<_> = threads
            .into_iter()
            .filter(|it| self.program.client_of(*it) == client)
            .collect();
        let (&[thread], Event::Pause(_)) = (&threads[..], &self.step.event) else {
            return None;
        };
        let is_at_label = variables::line(self.program, self.before, thread)? == &Instruction::Step;
        variables::label(self.program, self.before, thread).filter(|_| is_at_label)
    }

    /// Narrates a crash, a restart or a recovery of a machine, as `verb` says, and the leases that a server forgets because of it.
    pub(super) fn crash(&self, out: &mut Narration, machine: Machine, verb: &str) {
        let program = self.program;
        let subject_name = match machine {
            Machine::Server(service, server) => phrase::server(program, service, server),
            Machine::Node(_) => self.machines(&[machine]),
        };
        self.at_machine(out, machine, verb);
        let forgotten = self.step.seen.iter().filter_map(|seen| match *seen {
            Observation::Cleared { client, .. } if is_server(&machine) => Some(self.name(client)),
            _ => None,
        });
        let forgotten = phrase::prefixed(
            " and forgets the lease of ",
            &listed(&forgotten.collect::<Vec<_>>()),
        );
        out.summary
            .push(format!("{subject_name} {verb}{forgotten}"));
        if !matches!(self.step.event, Event::Crash(_)) {
            for value in self.chosen_values(out, program.open_after_restart(machine)) {
                out.summary.push(value);
            }
        }
        self.outputs(out);
        self.leases(out);
    }

    /// Narrates that the machines in `side` lose or regain their connection to the other machines. The array has the two forms of the
    /// verb.
    fn partition(
        &self,
        out: &mut Narration,
        side: &[Machine],
        [singular, plural]: [&str; 2],
        suffix: &str,
    ) {
        // Clients never talk to each other, so they are only cut off from servers.
        let others = |includes_clients: bool| {
            let all = self
                .program
                .adversary
                .partitions()
                .into_iter()
                .flat_map(|rule| &rule.of);
            let others = all.filter(|it| !side.contains(it) && (includes_clients || is_server(it)));
            self.machines(&others.copied().collect::<Vec<_>>())
        };
        for machine in side {
            let text = format!("{singular} {}{suffix}", others(is_server(machine)));
            self.at_machine(out, *machine, &text);
        }
        if !side.is_empty() {
            let (subject_name, others) = (self.machines(side), others(side.iter().any(is_server)));
            let is_plural = subject_name.contains(" and ") || subject_name.contains(", ");
            let verb = if is_plural { plural } else { singular };
            out.summary
                .push(format!("{subject_name} {verb} {others}{suffix}"));
        }
    }

    /// Lists machines by name, as in "A and the lock service" or "store 2, 3".
    fn machines(&self, machines: &[Machine]) -> String {
        let (mut names, mut servers) = (Vec::new(), Vec::new());
        for machine in machines {
            match *machine {
                Machine::Node(node) => {
                    names.extend(self.program.inhabitants(node).map(|it| self.name(it)));
                }
                Machine::Server(service, server) => servers.push((service, server)),
            }
        }
        servers.sort_unstable();
        for (service, servers) in grouped(servers.into_iter()) {
            let name = phrase::service(self.program, service);
            let some = phrase::some(self.program, " ", service, &servers);
            let is_role = some.is_empty() && name != self.program.services[service].name;
            let article = if is_role { "the " } else { "" };
            names.push(format!("{article}{name}{some}"));
        }
        listed(&names)
    }

    /// Narrates the first event, which chooses the values of the variables that start as `any`, and the settings of the clocks.
    pub(super) fn begin(&self, out: &mut Narration) {
        let open = self.program.open_variables(&self.program.homes());
        let values = self.chosen_values(out, open);
        if !values.is_empty() {
            out.summary
                .push(format!("at the beginning {}", listed(&values)));
        }
        if values.is_empty() || self.program.adversary.clocks.have_to_be_set() {
            self.clocks(out);
        }
    }

    /// Shows the values chosen for variables that start as `any`. Returns them as "lock.door = 2".
    fn chosen_values(&self, out: &mut Narration, open: Vec<(VariableOwner, usize)>) -> Vec<String> {
        let (program, after) = (self.program, &self.step.after);
        let mut values = Vec::new();
        for (owner, index) in open {
            let variable = &program.variables_of(owner)[index];
            for (name, value) in variables::entries(
                self.trace,
                after,
                variable,
                &after.node.state.of(owner)[index],
            ) {
                let text = format!("starts with {name} = {value}");
                let mut at = |machine| {
                    self.at_machine(out, machine, &text);
                    program.machine_name(machine)
                };
                let owner = match owner {
                    VariableOwner::Server(service, server) => at(Machine::Server(service, server)),
                    VariableOwner::Node(node) => at(Machine::Node(node)),
                    VariableOwner::Service(service) => {
                        out.cell(service, text);
                        program.services[service].name.clone()
                    }
                    VariableOwner::Client(client) => {
                        out.row.act(client, &text, TextStyle::Plain);
                        self.name(client)
                    }
                };
                values.push(format!("{}.{name} = {value}", plain(&owner)));
            }
        }
        values
    }

    /// Narrates the offsets, rates and jumps that the step gives to clocks.
    pub(super) fn clocks(&self, out: &mut Narration) {
        let offset = |by: i32| {
            let direction = if by < 0 { "back" } else { "ahead" };
            format!(
                "{} {direction}",
                time::short(self.program, time::signed(self.program, by).abs())
            )
        };
        let mut changes = Vec::new();
        for seen in &self.step.seen {
            match *seen {
                Observation::ClockSet { clock, rate, ahead } => {
                    changes.extend((ahead != 0).then(|| (clock, format!("is {}", offset(ahead)))));
                    changes
                        .extend((rate != Rate::TRUE).then(|| (clock, format!("runs at {rate}"))));
                }
                Observation::Jumped { clock, by } => {
                    changes.push((clock, format!("jumps {}", offset(by))));
                }
                _ => {}
            }
        }
        let mut clauses = Vec::new();
        for (clock, change) in changes {
            let clause = plain(&format!("{} {change}", clocks::clock(self.program, clock)));
            let text = format!("clock {change}");
            match self.program.adversary.clocks.all[usize::from(clock)].of {
                ClockOwner::Node(node) => self.at_machine(out, Machine::Node(node), &text),
                ClockOwner::Server(service, server) => {
                    self.at_machine(out, Machine::Server(service, server), &text);
                }
                ClockOwner::Shared(service) => out.styled_cell(service, text, self.style()),
            }
            clauses.push(clause);
        }
        out.summary.push(if clauses.is_empty() {
            "all clocks show true time".to_string()
        } else {
            clauses.join(", ")
        });
    }
}

fn is_server(machine: &Machine) -> bool {
    matches!(machine, Machine::Server(..))
}
