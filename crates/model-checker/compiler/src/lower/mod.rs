//! Translates (*lowers*) a program into the intermediate representation (IR), with one submodule for each feature of the language.
//!
//! In the IR, a state is a vector of integers called *slots*. A *guarded command* is a condition on the state, together with the
//! code that can run when the condition holds. The *monitors* are the code that checks the properties, and have their own slots.
//!
//! Time normally passes in whole *ticks*, and an *urgent* condition keeps the next tick from happening while it holds. A *timed*
//! program has real durations instead of ticks. A *rule* is a `when` block that a server runs by itself, and the rule's *deadline*
//! is the timer by whose end the rule must run.
//!
//! Commands and choices must come in the order in which the reference interpreter lists its events, because counterexamples and
//! Explorer links identify each transition by its position in that order.

mod action;
mod builder;
mod command;
mod counter;
mod crash;
mod dead_variables;
mod delivery;
mod expression;
mod holds;
mod initial;
mod link;
mod lock;
mod loss;
mod memory;
mod notification;
mod operation;
mod partition;
mod pause;
mod promise;
mod property;
mod rpc;
mod scope;
mod snapshot;
mod statement;
mod thread;
mod time;
mod timed;
mod value;
mod work;

use std::sync::Arc;

use fencepost_document::collections::{IntoTree, OrderBy};
use fencepost_language::program::{ClientId, Machine, Program};
use fencepost_semantics::property::{CheckSet, Monitors};

use self::builder::{Builder, Frame, Output};
use self::timed::TimedParts;
use crate::ir::{Analysis, Evaluator, Findings, System, unite};
use crate::layout::Layout;
use crate::{Options, merge};

/// Lowers a program together with the monitors of some properties.
///
/// # Errors
/// If the program has no finite state vector, for example because a duration has no bound.
pub fn lower(program: &Arc<Program>, asked: CheckSet, options: Options) -> Result<System, String> {
    if program.timing.is_some() {
        return Err("it sets `time.step`, and only models in ticks can be compiled".to_owned());
    }
    // For each service, `weights` says how many of the model's servers each server of the compiled program represents.
    let (program, weights) = if options.merges_servers {
        merge::merge_servers(program)
    } else {
        (program.clone(), vec![1; program.services.len()])
    };
    let monitors = Monitors::new(&program, asked);
    fencepost_semantics::property::check_size(&monitors)?;
    let safety: Vec<_> = asked.iter().filter(|it| !it.is_liveness()).collect();
    let layout = Layout::new(&program, &monitors, safety.len())?;
    let mut builder = Builder::new(&program, &layout, &monitors, options, &weights);
    builder.commands();
    builder.define_rank_checks();
    let deadlines = builder.deadline_updates();
    let status_update = builder.status_update();
    let tick = builder.tick(monitors.parts().len());
    let mut system = System {
        tick,
        invariant: status_update.filter(|_| !property::is_response(&program)),
        violated: layout.violated.map(|slot| (slot, safety)),
        ..builder.finish(&program, asked)
    };
    add_dependencies(&mut system, &deadlines);
    if let Some(update) = status_update {
        property::add_status_update(&mut system, update);
    }

    // The deadlines and the property's status follow from the rest of the state, so compute them for the initial state too.
    let (mut initial, findings) = (system.initial.clone(), Findings::new(&system.program));
    Evaluator::with(&system, &findings, &[], |evaluator| {
        for update in deadlines.iter().map(|it| it.1).chain(status_update) {
            evaluator.update(&system.procedures[update], &mut initial);
        }
    });
    system.derive(&mut initial);
    system.initial = initial;
    Ok(system)
}

/// Lowers a timed program. Its monitors only get their slots, because the search runs them itself.
pub(crate) fn lower_timed(
    program: &Arc<Program>,
    layout: &Layout,
    monitors: &Monitors,
    asked: CheckSet,
    options: Options,
) -> Result<(System, TimedParts), String> {
    let expiring = layout.expiring.ok_or("the program is not timed")?;
    let weights = vec![1; program.services.len()];
    let mut builder = Builder::new(program, layout, monitors, options, &weights);
    builder.commands();
    builder.define_rank_checks();
    let (is_rule_due, expiry) = (builder.is_rule_due(), builder.expiry(expiring));
    let (early_replies, deadlines) = (builder.early_replies(), builder.deadline_slots());
    let start = builder.procedure(Builder::finish_timed_event);
    let due_rules = std::mem::take(&mut builder.out.due_rules);
    let mut system = builder.finish(program, asked);

    let (mut initial, findings) = (system.initial.clone(), Findings::new(program));
    Evaluator::with(&system, &findings, &[], |it| {
        it.update(&start, &mut initial);
    });
    system.initial = initial;
    let parts = TimedParts {
        is_rule_due,
        due_rules,
        expiry,
        expiring,
        early_replies,
        deadlines,
    };
    Ok((system, parts))
}

impl<'a> Builder<'a> {
    fn new(
        program: &'a Program,
        layout: &'a Layout,
        monitors: &'a Monitors,
        options: Options,
        weights: &'a [u8],
    ) -> Builder<'a> {
        let services = program.services.keys().filter(|_| options.omits_unread);
        Builder {
            program,
            layout,
            monitors,
            options,
            weights,
            unread: services.map(|it| program.unread_variables(it)).collect(),
            frame: Frame::default(),
            out: Output::default(),
        }
    }

    /// Collects everything that has been generated into a system. That system does not yet have a tick or record violations.
    fn finish(mut self, program: &Arc<Program>, asked: CheckSet) -> System {
        let (layout, shapes) = (self.layout, self.layout.shapes(self.program));
        let threads = program.threads.keys();
        System {
            tick: Vec::new(),
            threads: threads.map(|it| self.thread_status(it)).collect(),
            idle_handlers: self.idle_handlers(),
            derived: self.derived_promises(self.monitors),
            fresh_id: shapes.fresh_id(),
            key_strides: program
                .keyed_classes()
                .map(|it| (it, shapes.key_stride(it)))
                .into_map(),
            scratch: self.out.scratch.len(),
            procedures: self.out.procedures,
            commands: self.out.commands,
            groups: self.out.groups,
            urgent: self.out.urgent,
            slots: layout.slots.clone(),
            unpermuted: layout.unpermuted.clone(),
            initial: layout.initial.clone(),
            timers: layout.timers.values().cloned().collect(),
            monitor_slots: layout.monitors.clone(),
            asked,
            pending: layout.statuses.clone(),
            invariant: None,
            violated: None,
            monitors: self.monitors.clone(),
            program: Arc::clone(program),
        }
    }

    /// Generates all commands, in the order of the interpreter's events.
    fn commands(&mut self) {
        self.condition_command();
        for client in self.clients() {
            self.acting(Some(client), |b| b.client_commands(client));
        }
        for link in &self.layout.links {
            self.urgent(false, |b| b.get(link.urgent));
        }
        for client in self.clients() {
            self.acting(Some(client), |b| b.arrival_commands(client));
        }
        self.action_commands();
        self.optional_action_commands();
        self.declared_fault_commands();
        for machine in self.program.adversary.machines() {
            let actor = match machine {
                Machine::Node(node) => self.program.inhabitants(node).next(),
                Machine::Server(..) => None,
            };
            self.acting(actor, |b| b.crash_commands(machine));
        }
        self.partition_commands();
        self.initial_command();
        self.jump_commands();
        // The search tests the urgent conditions in order, and it is usually a thread that blocks the tick. The conditions of
        // threads have `recurs` set to false, so this puts them among the first.
        self.out.urgent.order_by(|it| it.recurs);
    }

    fn client_commands(&mut self, client: ClientId) {
        let threads = &self.program.clients[client].threads;
        let pauses = self.pauses_of(client);
        pauses
            .iter()
            .for_each(|(target, it)| self.unpause_command(*target, it));
        threads.clone().for_each(|it| self.thread_commands(it));
        self.handler_commands(client);
        threads.clone().for_each(|it| self.resume_commands(it));
        for message in &self.layout.messages {
            if threads.contains(&self.link_of(message).from.thread) {
                self.delivery_command(message);
            }
        }
        pauses
            .iter()
            .for_each(|(target, it)| self.pause_command(*target, it));
    }
}

/// Computes each command's read and write sets, and makes it update the deadlines whose condition it can change.
///
/// Each entry of `deadlines` is the slot of a deadline and the index of the procedure that updates that slot.
fn add_dependencies(system: &mut System, deadlines: &[(u16, usize)]) {
    let mut analysis = Analysis::new(system, &system.derived);
    let conditions: Vec<_> = deadlines
        .iter()
        .map(|(_, it)| {
            analysis
                .footprint(None, Some(&system.procedures[*it]))
                .reads
        })
        .collect();
    let footprints: Vec<_> = system
        .commands
        .iter()
        .map(|it| analysis.footprint(Some(&it.guard), Some(&it.body)))
        .collect();
    for ((command, group), footprint) in system
        .commands
        .iter_mut()
        .zip(&mut system.groups)
        .zip(footprints)
    {
        (group.reads, group.writes) = (footprint.reads, footprint.writes);
        for ((deadline, update), reads) in deadlines.iter().zip(&conditions) {
            if reads
                .iter()
                .any(|it| it != deadline && group.writes.binary_search(it).is_ok())
            {
                command.add_update(*update);
                unite(&mut group.reads, reads);
                unite(&mut group.writes, &[*deadline]);
            }
        }
        unite(
            &mut group.writes,
            system.violated.as_ref().map(|it| it.0).as_slice(),
        );
    }
}
