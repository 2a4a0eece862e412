//! Quotes the tests that a step makes, with the values that they read.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{Base, CodeId, Expr, Instruction, Pc, Place, Type};
use fencepost_semantics::interpreter::Response;
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};

use super::context::Context;
use super::facts::{Fact, Rank};
use crate::calls::Stage;
use crate::narrate::grouped;
use crate::phrase::prefixed;
use crate::{calls, changes, variables};

/// The tests that a step makes in a routine, in order.
fn tests<'a>(context: &Context<'a>, position: usize, code: CodeId) -> Vec<(Pc, &'a Expr)> {
    let lines = &context.trace.steps[position].lines;
    let own = lines
        .iter()
        .enumerate()
        .filter(|(_, it)| it.0 == code && !context.program.is_assertion(code, it.1));
    let tests = own.filter_map(|(index, it)| match context.instruction(*it)? {
        Instruction::Branch(condition, _) => Some((it.1, condition)),
        Instruction::WaitUntil(condition) if index == 0 => Some((it.1, condition)),
        _ => None,
    });
    // A `for each` expands to branches.
    let is_loop = |pc| {
        context
            .quote((code, pc))
            .is_some_and(|it| it.starts_with("`for "))
    };
    tests
        .filter(|it| !matches!(it.1, Expr::Value(_)) && !is_loop(it.0))
        .collect()
}

/// The last test of the operation that a step executes: "`refuse if token < bar` (line 9) with token = 1, bar = 2".
pub(super) fn last_test(context: &Context<'_>, position: usize) -> Option<String> {
    let code = context
        .executed(position)
        .first()?
        .call
        .callee(context.program)
        .code;
    last_in(context, position, code)
}

/// The last test that a step makes in a routine. One that can refuse comes first.
pub(super) fn last_in(context: &Context<'_>, position: usize, code: CodeId) -> Option<String> {
    let all = tests(context, position, code);
    let can_refuse =
        |it: &&(Pc, &Expr)| context.instruction((code, it.0 + 1)) == Some(&Instruction::Refuse);
    let &(pc, condition) = all.iter().rfind(can_refuse).or(all.last())?;
    with_values(context, position, (code, pc), condition)
}

/// How the operation that a step executes decides, or that it has no test.
pub(super) fn server_test(context: &Context<'_>, position: usize, rank: Rank) -> Option<Fact> {
    let callee = context
        .executed(position)
        .first()?
        .call
        .callee(context.program);
    let text = match tests(context, position, callee.code)[..] {
        [] if !callee.waits => format!("{} is executed without a check", context.actor(position)),
        _ => decision(context, position, &last_test(context, position)?)?,
    };
    Some(Fact::new(rank, position, text))
}

/// The answer of an operation with the test before it, unless its servers disagree.
fn decision(context: &Context<'_>, position: usize, test: &str) -> Option<String> {
    let requests = context.executed(position);
    let all_answer = |answer| {
        requests
            .iter()
            .all(|it| it.call.stage == Stage::Executed(answer))
    };
    let (_, result) = [(Response::Yes, "succeeds"), (Response::No, "is refused")]
        .into_iter()
        .find(|it| all_answer(it.0))?;
    // A bare `if` would read as a branch that was taken.
    let verb = if test.starts_with("`if ") {
        "testing "
    } else {
        ""
    };
    Some(format!(
        "{} {result} after {verb}{test}",
        context.actor(position)
    ))
}

/// The last test of a timer or time stamp that a client makes before a step or the request that it executes.
pub(super) fn client_test(context: &Context<'_>, position: usize, rank: Rank) -> Option<Fact> {
    let issued = context
        .executed(position)
        .first()
        .map_or(position, |it| context.issued(it));
    let client = context.trace.steps[issued].client(context.program)?;
    context
        .slice
        .steps
        .range(..=issued)
        .rev()
        .find_map(|&position| {
            let step = &context.trace.steps[position];
            let code = step
                .lines
                .first()
                .filter(|_| step.is_step_of(context.program, client))?
                .0;
            let test = time_test(context, position, code)?;
            let text = format!(
                "At {}, {} tests {test}",
                context.time(position),
                context.initiator(position)
            );
            // The test comes before what the step does.
            Some(Fact::new(rank, position.saturating_sub(1), text))
        })
}

/// The test of a timer or time stamp after which a server grants the lock in a step.
pub(super) fn grant_test(context: &Context<'_>, position: usize) -> Option<Fact> {
    let callee = context
        .executed(position)
        .first()?
        .call
        .callee(context.program);
    let text = decision(
        context,
        position,
        &time_test(context, position, callee.code)?,
    )?;
    Some(Fact::new(Rank::Reason, position, text))
}

/// The last test in a routine in which a step reads a time stamp, or a timer that has been set.
fn time_test(context: &Context<'_>, position: usize, code: CodeId) -> Option<String> {
    let reads = reads(context, position, code);
    let is_time = |place: &Place| match place.ty {
        Type::Timer(_) => reads
            .iter()
            .any(|it| it.0 == place.base && context.last_store(&it.1, position).is_some()),
        _ => matches!(place.ty, Type::Instant { .. }),
    };
    let is_of_time = |it: &(Pc, &Expr)| it.1.places().any(is_time);
    let (pc, condition) = tests(context, position, code)
        .into_iter()
        .rfind(is_of_time)?;
    with_values(context, position, (code, pc), condition)
}

/// The locations that a step reads, each with the variable by which a routine would name it.
fn reads(context: &Context<'_>, position: usize, code: CodeId) -> Vec<(Base, Location)> {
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
            Scope::Thread(it) if program.threads[usize::from(it)].code == code => Base::Local,
            Scope::Routine(_) | Scope::Thread(_) => continue,
        };
        reads.push((base(location.variable), location));
    }
    reads
}

/// Quotes a test with the values of its variables, except those that the step has changed or that differ by server.
fn with_values(
    context: &Context<'_>,
    position: usize,
    (code, pc): (CodeId, Pc),
    condition: &Expr,
) -> Option<String> {
    let (trace, program) = (context.trace, context.program);
    let (mut values, mut written) = (Vec::new(), Vec::new());
    let lines = &trace.steps[position].lines;
    let earlier = &lines[..lines.iter().rposition(|it| *it == (code, pc))?];
    let journal = trace.journal(position);
    for entry in &journal {
        if let Entry::Store {
            location,
            at: Some(at),
            ..
        } = entry
            && earlier.contains(at)
        {
            written.push(changes::declaration(program, location));
        }
    }
    for (base, location) in &reads(context, position, code) {
        if condition.places().all(|it| it.base != *base)
            || written
                .iter()
                .any(|it| std::ptr::eq(*it, changes::declaration(program, location)))
            || !variables::is_declared(changes::declaration(program, location))
        {
            continue;
        }
        let (name, ty) = changes::part(program, location);
        let argument = || {
            // An argument of an earlier step can have aged or changed.
            let call = calls::of_step(trace, position)
                .into_iter()
                .find(|it| it.callee(program).code == code)?;
            let value = call
                .arguments
                .get(usize::from(location.variable))
                .filter(|_| location.path.is_empty())?;
            Some(variables::describe(
                trace,
                trace.before(position),
                ty,
                value,
                0,
            ))
        };
        values.extend(
            value_before(context, position, location)
                .or_else(argument)
                .map(|it| (name, it)),
        );
    }
    let values = grouped(values.into_iter())
        .into_iter()
        .filter(|(_, all)| all.iter().all(|it| *it == all[0]));
    let values: Vec<_> = values
        .map(|(name, all)| format!("{name} = {}", all[0]))
        .collect();
    Some(context.quote((code, pc))? + &prefixed(" with ", &values.join(", ")))
}

/// "A" for the grant "A (3 ticks left)".
pub(super) fn without_lease(ty: &Type, value: String) -> String {
    match (ty, value.rsplit_once(" (")) {
        (Type::Grant(_), Some((holder, _))) => holder.to_owned(),
        _ => value,
    }
}

fn value_before(context: &Context<'_>, position: usize, location: &Location) -> Option<String> {
    let (_, value) = changes::binding(context.trace, context.trace.before(position), location)?;
    let ty = changes::part(context.program, location).1;
    let started = matches!(ty, Type::Timer(_)).then(|| context.last_store(location, position));
    Some(match started.flatten() {
        Some(started) => format!("{value} (set at {})", context.time(started)),
        None => without_lease(ty, value),
    })
}
