//! The properties that a model states itself: `[property.NAME]` tables and `assert` statements.
//!
//! Each property is checked in a separate search, on the program that [`Program::select`] returns. The variables that one
//! property reads therefore do not weaken the state-space reductions of the other searches.
//!
//! The property of the current search is the *selected* property. An *invariant* must hold in every state, and a *goal* must hold in
//! some reachable state. A *response* property says that whenever its trigger holds, its condition must hold eventually. A *history
//! variable*, or ghost, remembers something for a property that the model's own variables do not.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;

use crate::program::initial_state::VariableOwner;
use crate::program::{
    Base, ClientId, Code, CodeId, Expr, Instruction, LockId, Machine, Pc, Program, ServiceId,
    ThreadId, Ticks, Variable,
};
use crate::syntax::ast::Span;

/// The user properties of a program, and which property it is specialised for.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Properties {
    /// The `[property.NAME]` tables, in file order.
    pub named: Vec<NamedProperty>,
    /// The source index and span of each `assert`.
    pub assertions: Vec<(u16, Span)>,
    /// Set by [`Program::select`].
    pub selected: Option<Selection>,
}

/// A property that has a search of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Selection {
    /// The built-in property `starvation`.
    Starvation,
    /// All `assert` statements.
    Assertions,
    /// An index into [`Properties::named`].
    Named(usize),
    /// The built-in property `leaked-lock`.
    LeakedLock,
}

/// A `[property.NAME]` table.
#[derive(Clone, Debug, PartialEq)]
pub struct NamedProperty {
    /// The name of the property: the `NAME` in `[property.NAME]`.
    pub name: String,
    /// The author's description.
    pub summary: Option<String>,
    /// The temporal operator of the property.
    pub kind: PropertyKind,
    /// The formula on one line, such as ``whenever `P`, `Q` within 5 ticks``.
    pub formula: String,
    /// The invariant, the goal, or the condition of `eventually`.
    pub condition: Condition,
    /// The condition of `whenever`, or the premise of an invariant that is an implication. A proof is
    /// vacuous, which means that it shows nothing, if this condition is never true.
    pub trigger: Option<Condition>,
    /// One instance for each value of `for-each`, or a single instance if the property does not have `for-each`.
    pub instances: Vec<Instance>,
    /// The clients that the property distinguishes from their copies.
    pub named_clients: BTreeSet<ClientId>,
    /// The services whose servers the property distinguishes from each other.
    pub named_servers: BTreeSet<ServiceId>,
}

/// One binding of the `for-each` variable.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Instance {
    /// The variable and its value, as text.
    pub binding: Option<(String, String)>,
    /// The value, if it is a client.
    pub client: Option<ClientId>,
}

/// A predicate over the global state, with its quantifiers unrolled.
#[derive(Clone, Debug, PartialEq)]
pub struct Condition {
    /// The source text of the condition, on one line.
    pub text: String,
    /// A routine of one instruction, which has the condition's locals and source location.
    pub code: CodeId,
    /// The locals that stand for parts of the global state.
    pub probes: BTreeMap<u16, Probe>,
    /// The expression of each instance. It reads only locals.
    pub exprs: Vec<Expr>,
}

/// A part of the global state that a condition reads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Probe {
    /// A declared variable.
    Variable(VariableOwner, u16),
    /// A local of a thread.
    Local(ThreadId, u16),
    /// Whether a machine is up.
    Up(Machine),
    /// A history variable.
    Ghost(Ghost),
}

/// A Boolean history variable, which the property's monitor stores.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ghost {
    /// The client acts as holder of the lock.
    Holds(ClientId, LockId),
    /// This is the last label that the thread has entered.
    At(ThreadId, String),
}

impl Ghost {
    /// The condition that it stands for, such as `A at write`.
    #[must_use]
    pub fn name(&self, program: &Program) -> String {
        match self {
            Ghost::At(thread, label) => format!("{} at {label}", program.thread_name(*thread)),
            Ghost::Holds(client, lock) => {
                let client = &program.clients[*client].name;
                match &program.locks.raw[..] {
                    [_] => format!("{client} holds"),
                    locks => format!("{client} holds {}", locks[usize::from(*lock)].name),
                }
            }
        }
    }
}

impl NamedProperty {
    fn conditions(&self) -> impl Iterator<Item = &Condition> {
        self.trigger.iter().chain([&self.condition])
    }

    /// Everything that it reads.
    pub fn probes(&self) -> impl Iterator<Item = &Probe> {
        self.conditions().flat_map(|it| it.probes.values())
    }

    /// The history variables that it reads.
    #[must_use]
    pub fn ghosts(&self) -> BTreeSet<&Ghost> {
        self.probes()
            .filter_map(|it| match it {
                Probe::Ghost(ghost) => Some(ghost),
                _ => None,
            })
            .into_set()
    }
}

/// The temporal operator of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyKind {
    /// An invariant.
    Always,
    /// A reachability goal.
    Reachable,
    /// A response property, with its deadline if it has one.
    Response(Option<Ticks>),
}

impl Program {
    /// The program that checks one property. It has the same transitions in the same order.
    #[must_use]
    pub fn select(&self, selection: Selection) -> Program {
        let mut program = self.clone();
        program.properties.selected = Some(selection);
        // The search resets variables that the code no longer needs. It must not reset the variables that the property reads.
        for (thread, declared) in self.threads.iter_enumerated() {
            let observed = program.observed_variables(thread);
            let probes: Vec<Probe> = program.selected_probes().cloned().collect();
            for point in &mut program.codes[declared.code].rests {
                point.forget.state.retain(|it| !observed.contains(it));
                point
                    .forget
                    .locals
                    .retain(|it| !probes.contains(&Probe::Local(thread, *it)));
            }
        }
        program
    }

    pub(crate) fn selected_probes(&self) -> impl Iterator<Item = &Probe> {
        self.selected_property()
            .into_iter()
            .flat_map(NamedProperty::probes)
    }

    /// The variables of a thread's client that the selected property reads.
    pub(crate) fn observed_variables(&self, thread: ThreadId) -> Vec<u16> {
        let client = VariableOwner::Client(self.client_of(thread));
        self.selected_probes()
            .filter_map(|it| match it {
                Probe::Variable(owner, index) if *owner == client => Some(*index),
                _ => None,
            })
            .collect()
    }

    /// Whether an instruction is an `assert`: a branch whose two sides continue at the same place.
    #[must_use]
    pub fn is_assertion(&self, code: CodeId, pc: Pc) -> bool {
        let (code, pc) = (&self.codes[code], usize::from(pc));
        matches!(code.lines.get(pc), Some(Instruction::Branch(..)))
            && self
                .properties
                .assertions
                .iter()
                .any(|(source, span)| *source == code.source && *span == code.spans[pc])
    }

    /// Whether an instruction is an `assert`, and assertions are selected.
    #[must_use]
    pub fn checks_assertion(&self, code: CodeId, pc: Pc) -> bool {
        self.properties.selected == Some(Selection::Assertions) && self.is_assertion(code, pc)
    }

    /// The variable that a local of the selected property's condition stands for, if any.
    #[must_use]
    pub fn probed_variable(&self, code: CodeId, local: Base) -> Option<&Variable> {
        let condition = self
            .selected_property()?
            .conditions()
            .find(|it| it.code == code)?;
        match condition
            .probes
            .iter()
            .find(|it| Base::Local(*it.0) == local)?
            .1
        {
            Probe::Variable(owner, index) => self.variables_of(*owner).get(usize::from(*index)),
            Probe::Local(thread, index) => {
                self.thread_code(*thread).locals.get(usize::from(*index))
            }
            Probe::Up(_) | Probe::Ghost(_) => None,
        }
    }

    /// Whether a routine belongs to a [`Condition`].
    #[must_use]
    pub fn is_condition(&self, code: CodeId) -> bool {
        self.properties
            .named
            .iter()
            .flat_map(NamedProperty::conditions)
            .any(|it| it.code == code)
    }

    /// Whether the selected property is `starvation`.
    #[must_use]
    pub fn checks_starvation(&self) -> bool {
        self.properties.selected == Some(Selection::Starvation)
    }

    /// The selected property, if it is a named one.
    #[must_use]
    #[inline]
    pub fn selected_property(&self) -> Option<&NamedProperty> {
        match self.properties.selected? {
            Selection::Named(index) => Some(&self.properties.named[index]),
            Selection::Starvation | Selection::Assertions | Selection::LeakedLock => None,
        }
    }
}

/// Whether a local keeps its value when its thread ends, because the selected property reads it. The timer of a
/// `hold while` never does, since that would prolong the hold.
#[must_use]
pub fn outlives_thread(program: &Program, thread: ThreadId, local: u16) -> bool {
    let code = program.thread_code(thread);
    let times_hold = |line: &Instruction| matches!(line, Instruction::Hold { while_: Some(it), .. } if it.base == Base::Local(local));
    program
        .selected_probes()
        .any(|it| *it == Probe::Local(thread, local))
        && !code.lines.iter().any(times_hold)
}

impl Code {
    /// The label that an [`Instruction::Step`] stands for; `None` if the step is generated.
    #[must_use]
    pub fn label_of_step(&self, pc: Pc) -> Option<&str> {
        let point = self.rests.iter().find(|it| it.pc == pc)?;
        let is_written = !self.spans.get(usize::from(pc))?.is_empty();
        point.label.as_deref().filter(|_| is_written)
    }
}
