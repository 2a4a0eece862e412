//! Finds the tests (the conditions in the model's code) that a step evaluates, the values that they read, and who wrote those values.
//! An explanation quotes them to say why a request was accepted or rejected.
//!
//! A *position* is the index of a step in the trace. A *routine* is a compiled block of the model's code, such as a thread or an
//! operation of a service. A step's *journal* lists the variables that the step reads and writes.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{Base, CodeId, Expr, Instruction, Pc, Place, Type};
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};

use super::assignment::{Assignment, without_lease};
use super::context::Context;
use super::facts::{Fact, Rank};
use crate::narrate::grouped;
use crate::phrase::prefixed;
use crate::slice::is_plain;
use crate::{calls, changes, variables};

/// A condition that a step evaluates.
#[derive(Clone, Copy)]
pub(super) struct Test<'a> {
    context: &'a Context<'a>,
    pub position: usize,
    /// The routine that contains the test, and the test's instruction number in that routine.
    pub at: (CodeId, Pc),
    pub condition: &'a Expr,
    /// The index of the test among the instructions that the step runs.
    index: usize,
}

impl<'a> Test<'a> {
    /// Returns the tests that a step makes in a routine, in order.
    fn all(
        context: &'a Context<'a>,
        position: usize,
        code: CodeId,
    ) -> impl DoubleEndedIterator<Item = Test<'a>> {
        let locals = &context.program.codes[code].locals;
        // A `for each` tests whether its hidden copy of the collection is empty.
        let is_loop_copy = move |it: &Place| {
            matches!((it.base, &it.ty), (Base::Local(local), Type::Queue(..) | Type::Set(..))
                if !variables::is_declared(&locals[usize::from(local)]))
        };
        let lines = context.trace.steps[position].lines.iter().enumerate();
        lines.filter_map(move |(index, &at)| {
            let condition = match context.trace.instruction(at)? {
                _ if at.0 != code || context.program.is_assertion(code, at.1) => return None,
                Instruction::Branch(condition, _) => condition,
                Instruction::WaitUntil(condition) if index == 0 => condition,
                _ => return None,
            };
            let is_trivial =
                matches!(condition, Expr::Value(_)) || condition.places().any(is_loop_copy);
            (!is_trivial).then_some(Test {
                context,
                position,
                at,
                condition,
                index,
            })
        })
    }

    /// Returns the last test in a routine that can reject a request, or else the routine's last test.
    pub(super) fn last_in(
        context: &'a Context<'a>,
        position: usize,
        code: CodeId,
    ) -> Option<Test<'a>> {
        Test::all(context, position, code).max_by_key(Test::can_refuse)
    }

    /// Applies `last_in` to the operation that a step executes.
    pub(super) fn of_request(context: &'a Context<'a>, position: usize) -> Option<Test<'a>> {
        Test::last_in(context, position, context.operation(position)?.code)
    }

    /// Returns the last test in a routine that reads a time stamp, or a timer that has been set.
    pub(super) fn of_time(
        context: &'a Context<'a>,
        position: usize,
        code: CodeId,
    ) -> Option<Test<'a>> {
        let is_time = |it: &Location| match changes::part(context.program, it).1 {
            Type::Timer(_) => context.last_store(it, position).is_some(),
            ty => matches!(ty, Type::Instant { .. }),
        };
        Test::all(context, position, code).rfind(|it| it.inputs().iter().any(is_time))
    }

    /// Returns the last test that a thread makes before the `hold` in this step.
    pub(super) fn before_hold(context: &'a Context<'a>, held: usize) -> Option<Test<'a>> {
        let step = &context.trace.steps[held];
        let hold = context.last_run(held, |it| matches!(it, Instruction::Hold { .. }))?;
        let end = (held, step.lines.iter().rposition(|it| *it == hold)?);
        let steps = context.steps_of(step.thread()?, 0..held + 1);
        steps
            .flat_map(|it| Test::all(context, it, hold.0))
            .rfind(|it| (it.position, it.index) < end)
    }

    pub(super) fn can_refuse(&self) -> bool {
        let (code, pc) = self.at;
        self.context.trace.instruction((code, pc + 1)) == Some(&Instruction::Refuse)
    }

    fn inputs(&self) -> Vec<Location> {
        reads(self.context, self.position, self.at.0, self.condition)
    }

    /// Whether the same step has already changed the location when it evaluates this test.
    fn follows_change(&self, location: &Location) -> bool {
        let earlier = &self.context.trace.steps[self.position].lines[..self.index];
        self.context.trace.journal(self.position).iter().any(|entry| {
            matches!(entry, Entry::Store { location: it, at: Some(at), .. } if it.overlaps(location) && earlier.contains(at))
        })
    }

    /// Quotes the test with its inputs: "`refuse if token < bar` (line 9) with token = 1, bar = 2". It leaves out values that the
    /// step has already changed, and values that differ between servers.
    pub(super) fn describe(&self) -> Option<String> {
        let program = self.context.program;
        let values = self
            .inputs()
            .into_iter()
            .filter(|it| variables::is_declared(changes::declaration(program, it)))
            .map(|it| (changes::part(program, &it).0, self.value(&it)));
        let values: Vec<_> = grouped(values)
            .into_iter()
            .filter(|(_, all)| all.iter().all(|it| *it == all[0]))
            .filter_map(|(name, all)| Some(format!("{name} = {}", all[0].as_ref()?)))
            .collect();
        Some(self.context.quote(self.at)? + &prefixed(" with ", &values.join(", ")))
    }

    fn value(&self, location: &Location) -> Option<String> {
        let Test {
            context, position, ..
        } = *self;
        let (trace, ty) = (context.trace, changes::part(context.program, location).1);
        if self.follows_change(location) {
            return None;
        }
        let before = trace.before(position);
        let Some((_, value)) = changes::binding(trace, before, location) else {
            let mut calls = calls::of_step(trace, position).into_iter();
            let call = calls.find(|it| it.callee(context.program).code == self.at.0)?;
            let argument = call
                .arguments
                .get(usize::from(location.variable))
                .filter(|_| location.path.is_empty())?;
            return Some(variables::describe(trace, before, ty, argument, 0));
        };
        let started = matches!(ty, Type::Timer(_)).then(|| context.last_store(location, position));
        Some(match started.flatten() {
            Some(started) => format!("{value} (set at {})", context.time(started)),
            None => without_lease(ty, value),
        })
    }

    /// Returns the last assignment, from the step `since` on, to a value that the test reads or receives as an argument. An
    /// assignment to a client's variable is preferred to an assignment to a service's variable.
    pub(super) fn last_write(&self, since: usize) -> Option<Fact> {
        let source = |location: &Location| match location.scope {
            Scope::Routine(_) => self.argument_source(location.variable),
            _ if self.follows_change(location) => {
                Assignment::in_step(self.context, self.position, location)
            }
            _ => Assignment::before(self.context, self.position, location),
        };
        let inputs = self.inputs();
        let sources = inputs
            .iter()
            .filter_map(source)
            .filter(|it| it.position >= since && is_plain(self.context.program, &it.location));
        let last = sources.max_by_key(|it| (!changes::is_of_service(&it.location), it.position))?;
        Some(last.fact(self.context, Rank::Reason))
    }

    /// Finds the assignment that set the variable which the caller passed as this argument.
    fn argument_source(&self, argument: u16) -> Option<Assignment> {
        let context = self.context;
        let request = *context.executed(self.position).first()?;
        let (issued, site) = (context.issued(request), context.call_site(request)?);
        let argument = context
            .trace
            .instruction(site)?
            .request()?
            .args
            .get(usize::from(argument))?;
        Assignment::before(
            context,
            issued,
            reads(context, issued, site.0, argument).first()?,
        )
    }
}

/// Returns the variables of `expression`, which is in the routine `code`, that the step really reads.
fn reads(context: &Context<'_>, position: usize, code: CodeId, expression: &Expr) -> Vec<Location> {
    let (program, mut reads) = (context.program, Vec::new());
    for entry in context.trace.journal(position) {
        let Entry::Load(location) = entry else {
            continue;
        };
        let base = match location.scope {
            Scope::State(VariableOwner::Server(..)) => Base::Server,
            Scope::State(VariableOwner::Service(_)) => Base::Shared,
            Scope::State(VariableOwner::Client(_)) => Base::Client,
            Scope::State(VariableOwner::Node(_)) => Base::Node,
            Scope::Routine(it) if it == code => Base::Local,
            Scope::Thread(it) if program.threads[it].code == code => Base::Local,
            Scope::Routine(_) | Scope::Thread(_) => continue,
        };
        if expression
            .places()
            .any(|it| it.base == base(location.variable))
            && !reads.contains(&location)
        {
            reads.push(location);
        }
    }
    reads
}
