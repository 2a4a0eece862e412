//! Generates the code that checks a user's `[property.NAME]`, as ordinary intermediate representation. A search checks one such
//! property, the *selected* property.
//!
//! An *invariant* must hold in every state, and a *goal* must hold in some reachable state. A *response* property says that
//! whenever its *trigger* holds, its condition must hold eventually, possibly within a number of ticks. A property has one
//! *instance* for each value of its `for-each`. A *ghost*, or history variable, remembers something that the model's own
//! variables do not: whether a client acts as the holder of a lock, or which label a thread has entered last.
//!
//! Each instance has a *status* in the state. The status of an invariant is 1 while the state violates it, and the status of a
//! goal is 1 while the state satisfies it. The status of a response is 0 unless the response is pending, and then it is 1 plus the
//! ticks that remain. The update of the statuses is idempotent, so only transitions that can change a condition run it.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::properties::{
    Condition, Ghost, NamedProperty, Probe, PropertyKind,
};
use fencepost_language::program::{Pc, Program, ThreadId};
use fencepost_semantics::property::{CheckId, belief_change};

use super::builder::{Builder, Key};
use super::command::Priority;
use super::scope::{Actor, Address, Cells};
use super::value::Value;
use crate::ir::{Analysis, Event, Expr, FALSE, Procedure, Stmt, System, any, unite};

impl Builder<'_> {
    /// Reports a violation of the selected property. For a goal, this means that the goal has been reached.
    pub(super) fn violate(&mut self) {
        self.frame
            .block
            .extend(CheckId::selected_in(self.program).map(Stmt::Violate));
    }

    /// Updates the history variable of `holds` that an event changes.
    pub(super) fn track_belief(&mut self, event: &Event) {
        let change = match event {
            Event::Held {
                client, lock, now, ..
            } => Some((*client, *lock, now.clone())),
            Event::Fixed(seen) => {
                belief_change(seen).map(|(client, lock, now)| (client, lock, now.into()))
            }
            _ => None,
        };
        if let Some((client, lock, now)) = change {
            self.set(
                self.layout.ghosts.get(&Ghost::Holds(client, lock)).copied(),
                now,
            );
        }
    }

    pub(super) fn enter_label(&mut self, thread: Option<ThreadId>, pc: Pc) {
        if let Some(thread) = thread
            && let label @ Some(_) = self.program.thread_code(thread).label_of_step(pc)
        {
            self.set_label(thread, label);
        }
    }

    /// Updates a thread's history variables of `at`.
    pub(super) fn set_label(&mut self, thread: ThreadId, entered: Option<&str>) {
        for (ghost, slot) in &self.layout.ghosts {
            if let Ghost::At(it, label) = ghost
                && *it == thread
            {
                self.set(*slot, entered == Some(label));
            }
        }
    }

    /// The value of a condition for each instance.
    ///
    /// A condition reads only its own locals. Each *probe* says which part of the global state one of these locals stands for.
    fn instances(&mut self, condition: &Condition) -> Vec<Expr> {
        let mut scope = self.read_only_scope(condition.code, Actor::default(), &[]);
        for (local, probe) in &condition.probes {
            let local = &mut scope.locals[usize::from(*local)];
            let storage = match *probe {
                Probe::Variable(mut owner, index) => {
                    if let VariableOwner::Server(service, server) = &mut owner {
                        // Merged servers all have the state of their representative.
                        *server /= self.weights[usize::from(*service)];
                    }
                    &self.layout.variables_of(owner)[usize::from(index)]
                }
                Probe::Local(thread, index) => self.layout.threads[thread].locals
                    [usize::from(index)]
                .as_ref()
                .expect("selection keeps probed locals live"),
                Probe::Up(machine) => {
                    self.bind(local, self.is_up(machine));
                    continue;
                }
                Probe::Ghost(ref ghost) => {
                    self.bind(local, self.get(self.layout.ghosts[ghost]));
                    continue;
                }
            };
            *local = Address::of(storage);
        }
        condition
            .exprs
            .iter()
            .map(|it| self.condition(&scope, it))
            .collect()
    }

    /// Makes a local a read-only name for a condition.
    fn bind(&mut self, local: &mut Address, condition: Expr) {
        local.cells = Cells::Bound(
            self.encode(&local.name, &local.shape, &Value::boolean(condition))
                .into(),
        );
    }

    /// Emits `body`, which gets the trigger and then the condition of each instance. It runs only after the model's nondeterministic
    /// initial values have been chosen.
    fn with_conditions(
        &mut self,
        property: &NamedProperty,
        body: impl FnOnce(&mut Self, Vec<Expr>, Vec<Expr>),
    ) {
        self.when(self.is_zero(self.layout.uninitialised), |b| {
            let triggers = property
                .trigger
                .as_ref()
                .map_or(vec![FALSE], |it| b.instances(it));
            let conditions = b.instances(&property.condition);
            body(b, triggers, conditions);
        });
    }

    /// A command that is never enabled. Its guard runs in every state, to record whether the trigger
    /// ever holds, and to report a condition that is undefined initially or after a tick.
    pub(super) fn condition_command(&mut self) {
        let Some(property) = self.program.selected_property() else {
            return;
        };
        let guard = |b: &mut Self| {
            b.with_conditions(property, |b, triggers, _| {
                if let Some(trigger) = &property.trigger {
                    b.when(any(triggers), |b| b.emit(Stmt::Line(trigger.code, 0)));
                }
            });
            FALSE
        };
        if has_effect(&self.query(guard).prelude) {
            self.command(
                format!("property.{}", property.name),
                None,
                Priority::Initial,
                Vec::new(),
                guard,
                |_| {},
            );
        }
    }

    /// The procedure that updates the statuses for a new state.
    pub(super) fn status_update(&mut self) -> Option<usize> {
        let property = self.program.selected_property()?;
        Some(self.define(&Key::UpdateStatuses, |b| {
            b.with_conditions(property, |b, triggers, conditions| {
                for ((trigger, condition), &status) in
                    triggers.into_iter().zip(conditions).zip(&b.layout.statuses)
                {
                    let is_clear = b.get(status).is(0);
                    match property.kind {
                        PropertyKind::Response(within) => b.branch(
                            condition,
                            |b| b.set(status, 0),
                            |b| {
                                b.when(trigger.and(is_clear), |b| {
                                    b.set(status, 1 + within.unwrap_or(0));
                                });
                            },
                        ),
                        kind => {
                            let is_found = b.save(&if kind == PropertyKind::Reachable {
                                condition
                            } else {
                                condition.not()
                            });
                            b.when(is_found.and(is_clear), Builder::violate);
                            b.set(status, is_found);
                        }
                    }
                }
            });
            Vec::new()
        }))
    }

    /// A tick that starts with no time left for a response violates the property.
    pub(super) fn check_response_deadlines(&mut self) {
        let deadlines = self
            .layout
            .statuses
            .iter()
            .filter(|it| self.layout.timers.contains_key(it));
        self.when(
            any(deadlines.map(|it| self.get(*it).is(1))),
            Builder::violate,
        );
    }
}

pub(super) fn is_response(program: &Program) -> bool {
    let kind = program.selected_property().map(|it| it.kind);
    matches!(kind, Some(PropertyKind::Response(_)))
}

/// Whether the prelude of a guard does more than compute its locals.
fn has_effect(prelude: &[Stmt]) -> bool {
    prelude.iter().any(|stmt| match stmt {
        Stmt::Assign(..) => false,
        Stmt::If(_, then, otherwise) => has_effect(then) || has_effect(otherwise),
        _ => true,
    })
}

/// Appends the status update to the commands, and to the tick, where they can change a condition.
pub(super) fn add_status_update(system: &mut System, update: usize) {
    let mut analysis = Analysis::new(system, &system.derived);
    let own = analysis.footprint(None, Some(&system.procedures[update]));
    let is_affected = |writes: &[u16]| {
        own.reads
            .iter()
            .any(|it| writes.contains(it) && !own.writes.contains(it))
    };
    if system
        .tick
        .iter()
        .any(|it| is_affected(&analysis.footprint(None, Some(it)).writes))
    {
        system.tick.push(Procedure {
            blocks: vec![vec![Stmt::call(update)]],
            ..Procedure::default()
        });
    }
    for (command, group) in system.commands.iter_mut().zip(&mut system.groups) {
        if is_affected(&group.writes) {
            command.add_update(update);
            unite(&mut group.reads, &own.reads);
            unite(&mut group.writes, &own.writes);
        }
    }
}
