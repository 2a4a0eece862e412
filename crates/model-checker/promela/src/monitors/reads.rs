//! Generates the Promela code that checks `lost-update`, `stale-read` and `stale-decision`. It also tracks *rivals*, which are
//! threads of one client that compete for a lock, and the threads that are *at work*, which means in a critical section.
//!
//! The checker's own monitors for these properties are sequences of assignments, and this file prints the assignments as Promela.

use fencepost_language::program::{ClientId, LockId, ServerId, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};
use fencepost_semantics::property::basis::{Bases, Store, Term};
use fencepost_semantics::property::{Decisions, Property, Rivals, Workers};

use super::shared::Context;
use crate::syntax::{Block, all, any, set, ternary};
use crate::variables::Variables;

pub(super) struct Reads {
    bases: Bases,
    decisions: Decisions,
    rivals: Rivals,
    pub(super) workers: Workers,
    /// The name of the Promela variable for each numbered value (slot) of the monitors.
    names: Vec<String>,
}

/// The text of a Promela expression.
#[derive(Clone)]
struct Expression(String);

impl Term for Expression {
    fn number(value: u16) -> Self {
        Expression(value.to_string())
    }

    fn is(self, value: u16) -> Self {
        match self.0.parse::<u16>() {
            Ok(constant) => Self::number((constant == value).into()),
            Err(_) => Expression(format!("({} == {value})", self.0)),
        }
    }

    fn choose(self, then: Self, otherwise: Self) -> Self {
        if then.0 == otherwise.0 {
            then
        } else {
            Expression(ternary(&self.0, then.0, otherwise.0))
        }
    }

    fn and(self, other: Self) -> Self {
        Expression(all([self.0, other.0]))
    }

    fn or(self, other: Self) -> Self {
        Expression(any([self.0, other.0]))
    }
}

/// Stands in for the state of the checker's monitors. It collects their assignments as Promela statements instead of executing
/// them.
struct Printer<'a> {
    names: &'a [String],
    block: Block,
}

impl Store for Printer<'_> {
    type Term = Expression;

    fn get(&self, slot: u16) -> Expression {
        Expression(self.names[usize::from(slot)].clone())
    }

    fn set(&mut self, slot: u16, value: Expression) {
        let name = &self.names[usize::from(slot)];
        if *name != value.0 {
            self.block.push(set(name, value.0));
        }
    }
}

impl Reads {
    pub(super) fn new(cx: &Context<'_>, variables: &mut Variables) -> Reads {
        let mut names = Vec::new();
        let mut allocate = |name: String, max: u16, _| {
            names.push(variables.number(&name, max.into()));
            u16::try_from(names.len() - 1).expect("a state has fewer slots than 65,536")
        };
        let bases = Bases::new(cx.program, &cx.uses, cx.asked, &mut allocate);
        let rivals = Rivals::new(cx.program, &cx.uses, cx.asked, &mut allocate);
        Reads {
            bases,
            rivals,
            workers: Workers::new(cx.program, &cx.uses, cx.asked, &mut allocate),
            decisions: Decisions::new(cx.program, cx.asked, &mut allocate),
            names,
        }
    }

    pub(super) fn any_rival_acts(&self, client: ClientId, lock: LockId) -> String {
        self.rivals.any_acts(&self.printer(), client, lock).0
    }

    pub(super) fn is_separate(&self, thread: ThreadId, lock: LockId) -> String {
        self.rivals.is_separate(&self.printer(), thread, lock).0
    }

    pub(super) fn holders(&self, client: ClientId, lock: LockId) -> Vec<(ThreadId, String)> {
        self.rivals
            .holders(&self.printer(), &self.workers, client, lock)
            .map(|it| (it.0, it.1.0))
            .collect()
    }

    pub(super) fn is_foreign(&self, seen: &Observation) -> String {
        self.rivals.is_foreign(&self.printer(), seen).0
    }

    pub(super) fn promise(
        &self,
        promise: (LockId, ServerId, ClientId),
        caller: Option<ThreadId>,
        runs: String,
    ) -> Block {
        let mut printer = self.printer();
        self.rivals
            .promise(&mut printer, promise, caller, &Expression(runs));
        printer.block
    }

    pub(super) fn is_at_work(&self, agent: Agent, lock: LockId) -> String {
        self.workers.is_at_work(&self.printer(), agent, lock).0
    }

    pub(super) fn any_at_work(&self, client: ClientId, lock: LockId) -> String {
        self.workers.any_at_work(&self.printer(), client, lock).0
    }

    pub(super) fn interrupts_work(&self, seen: &Observation) -> String {
        self.workers.interrupts(&self.printer(), seen).0
    }

    fn printer(&self) -> Printer<'_> {
        Printer {
            names: &self.names,
            block: Vec::new(),
        }
    }

    pub(super) fn check_decision(&self, cx: &Context<'_>, seen: &Observation) -> Block {
        let is_stale = self.decisions.is_stale(&self.printer(), seen);
        cx.violate(Property::StaleDecision, &is_stale.0)
    }

    pub(super) fn observe(&self, cx: &Context<'_>, seen: &Observation) -> Block {
        let property = match seen {
            Observation::Served(..) => Property::StaleRead,
            _ => Property::LostUpdate,
        };
        let mut printer = self.printer();
        printer.block = cx.violate(property, &self.bases.is_outdated(&printer, seen).0);
        printer.block.extend(self.check_decision(cx, seen));
        self.decisions.record(&mut printer, seen);
        self.workers.record(&mut printer, seen);
        self.bases.record(&mut printer, seen);
        self.rivals.record(&mut printer, seen);
        printer.block
    }

    pub(super) fn signal(
        &self,
        cx: &Context<'_>,
        signal: &Signal,
        believes: impl Fn(ClientId, LockId) -> String,
    ) -> Block {
        let mut printer = self.printer();
        printer.block = cx.violate(
            Property::LostUpdate,
            &self.bases.diverges(&printer, signal).0,
        );
        self.bases.signal(&mut printer, signal);
        self.decisions.signal(&mut printer, signal);
        self.rivals.signal(&mut printer, signal);
        let believes = |_: &Printer<'_>, client, lock| Expression(believes(client, lock));
        let is_separate =
            |store: &Printer<'_>, rival, lock| self.rivals.is_separate(store, rival, lock);
        self.workers
            .signal(&mut printer, signal, is_separate, believes);
        printer.block
    }
}
