//! Declares guarded commands and urgency conditions, and adds the priority rules to every guard.
//!
//! Priority is encoded as in timed automata with committed locations: a command is disabled while something
//! of higher priority is pending. In a timed program only a rule can have priority, and the search tests that once for all
//! commands.
//!
//! A state is a vector of small integers called *slots*. A *command* is a condition on the state (its *guard*) together with the code
//! that can run when the guard holds. A *tick* is the model's unit of time. An *urgent* condition keeps the next tick from happening
//! while it holds. A *timed* program has real durations instead of ticks. A *rule*, or internal action, is a `when` block that a
//! server runs by itself.

use fencepost_language::program::ClientId;
use fencepost_semantics::cancel;
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::next_state::Group;

use super::builder::Builder;
use crate::ir::{BinOp, Command, Expr, Stmt, TRUE, Urgent, Var, all};

/// The priority of a command. The highest priority comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Priority {
    /// The choice of the initial values.
    Initial,
    /// An internal action of a server. Waits for the initial values.
    Action,
    /// A delivery, an `action` or most faults. Also waits for urgent internal actions.
    Environment,
    /// Any other command. Waits for everything above, and also for urgent deliveries.
    Normal,
}

/// A conjunction of `slot == value` tests, each as the pair `(slot, value)`.
pub(super) type Equalities = Vec<(u16, u16)>;

impl Builder<'_> {
    /// Appends a command that is enabled where `equalities` and `guard` hold. The search indexes commands by
    /// their equalities, the first of which should concern the command's owner.
    pub(super) fn command(
        &mut self,
        label: String,
        event: impl Into<Option<Event>>,
        priority: Priority,
        mut equalities: Equalities,
        guard: impl FnOnce(&mut Self) -> Expr,
        body: impl FnOnce(&mut Self),
    ) -> &mut Command {
        cancel::checkpoint_now();
        if priority == Priority::Normal {
            equalities.extend(self.no_urgent_delivery());
        }
        let guard = self.query(|b| {
            let initialised = b
                .is_zero(b.layout.uninitialised)
                .or(priority == Priority::Initial);
            let enabled = b.and_then(b.all_hold(&equalities).and(initialised), guard);
            if priority > Priority::Action && !b.is_timed() {
                b.and_then(enabled, |b| b.is_any_action_urgent().not())
            } else {
                enabled
            }
        });
        let body = self.procedure(|b| {
            body(b);
            b.finish_timed_event();
        });
        let index = self.out.commands.len();
        (self.out.due_rules).extend((priority == Priority::Action).then_some(index));
        self.out.groups.push(Group {
            label,
            needs: equalities,
            reads: Vec::new(),
            writes: Vec::new(),
        });
        self.out.commands.push(Command {
            event: event.into(),
            guard,
            nonzero: None,
            disabling: &[],
            body,
            updates: 0,
            marks: 0,
            actor: None,
        });
        &mut self.out.commands[index]
    }

    /// Declares the simple tests in the last command's guard, so that the search skips it where they fail.
    pub(super) fn index_by_guard(&mut self) {
        let (Some(command), Some(group)) =
            (self.out.commands.last_mut(), self.out.groups.last_mut())
        else {
            return;
        };
        let guard = &command.guard;
        for test in conjuncts(&guard.value)
            .iter()
            .filter(|it| runs_only_if(&guard.prelude, it))
        {
            match slot_test(test) {
                Some((slot, value, true)) => group.needs.push((slot, value)),
                Some((slot, 0, false)) => (command.nonzero, command.disabling) = (Some(slot), &[0]),
                _ => {}
            }
        }
    }

    /// Records `actor` as the client that executes the commands that `declare` appends.
    pub(super) fn acting(&mut self, actor: Option<ClientId>, declare: impl FnOnce(&mut Self)) {
        let first = self.out.commands.len();
        declare(self);
        for command in &mut self.out.commands[first..] {
            command.actor = actor;
        }
    }

    /// Appends a condition that blocks the tick. `recurs` says whether it can become true repeatedly within one tick.
    pub(super) fn urgent(&mut self, recurs: bool, condition: impl FnOnce(&mut Self) -> Expr) {
        let condition = self.query(condition);
        self.out.urgent.push(Urgent { condition, recurs });
    }

    pub(super) fn all_hold(&self, equalities: &[(u16, u16)]) -> Expr {
        all(equalities
            .iter()
            .map(|(slot, value)| self.get(*slot).is(*value)))
    }

    /// The tests that hold if no thread has taken a step in this tick.
    pub(super) fn start_of_tick(&self) -> Equalities {
        let threads = self.layout.threads.iter().filter(|_| !self.is_timed());
        threads.map(|it| (it.stepped, 0)).collect()
    }

    pub(super) fn no_urgent_delivery(&self) -> Equalities {
        let links = self.layout.links.iter().filter(|_| !self.is_timed());
        links.map(|it| (it.urgent, 0)).collect()
    }

    /// Whether a fault budget is unlimited (`None`) or not yet used up.
    pub(super) fn has_budget(&self, budget: Option<u16>) -> Expr {
        budget.map_or(TRUE, |slot| self.get(slot).gt(0))
    }

    /// Counts one fault against a budget.
    pub(super) fn charge(&mut self, budget: Option<u16>) {
        if let Some(slot) = budget {
            self.set(slot, self.get(slot).minus(1));
        }
        self.emit(Stmt::CountFault);
    }

    pub(super) fn clients(&self) -> impl Iterator<Item = ClientId> + use<> {
        self.program.clients.keys()
    }
}

fn conjuncts(condition: &Expr) -> &[Expr] {
    match condition {
        Expr::All(all) => all,
        one => std::slice::from_ref(one),
    }
}

/// Whether a block does nothing, and so cannot fail, unless a test holds.
fn runs_only_if(block: &[Stmt], test: &Expr) -> bool {
    block.iter().all(|stmt| {
        matches!(stmt, Stmt::If(condition, then, otherwise)
            if otherwise.is_empty() && (conjuncts(condition).contains(test) || runs_only_if(then, test)))
    })
}

/// For `slot == value` or its negation: the slot, the value, and whether they must be equal.
fn slot_test(test: &Expr) -> Option<(u16, u16, bool)> {
    match test {
        Expr::Var(Var::Slot(slot)) => Some((*slot, 0, false)),
        Expr::Not(inner) => {
            slot_test(inner).map(|(slot, value, is_equal)| (slot, value, !is_equal))
        }
        Expr::Binary(op, pair) => match (op, &**pair) {
            (BinOp::Eq, [Expr::Var(Var::Slot(slot)), Expr::Const(value)]) => {
                Some((*slot, u16::try_from(*value).ok()?, true))
            }
            (BinOp::Lt, [Expr::Const(0), Expr::Var(Var::Slot(slot))]) => Some((*slot, 0, false)),
            _ => None,
        },
        _ => None,
    }
}
