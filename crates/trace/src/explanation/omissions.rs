//! Calls that a thread has not made. They are no steps, so no slice has them.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{Base, Call, Instruction, Pc, ThreadId};
use fencepost_oracle::Witness;
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};

use super::context::Context;
use super::facts::{Fact, Rank};
use crate::changes;
use crate::phrase::{self, plain};
use crate::slice::is_plain;

/// A call that would write what the violation reads, and that another client has skipped or left until after its release.
pub(super) fn fact(context: &Context<'_>, witness: &Witness) -> Option<Fact> {
    let (trace, program, end) = (context.trace, context.program, context.slice.length);
    let data = match witness {
        Witness::LostUpdate(it) | Witness::StaleRead(it) => Some(it.data),
        Witness::DuplicateEffect(..) | Witness::UserProperty => None,
        _ => return None,
    };
    let last_client = trace.steps[..end].last()?.client(program);
    let steps = context
        .slice
        .steps
        .iter()
        .filter(|it| trace.steps[**it].client(program) == last_client);
    let loads = steps
        .flat_map(|it| trace.journal(*it))
        .filter_map(|entry| match entry {
            Entry::Load(location) if is_plain(program, &location) => Some(location),
            _ => None,
        });
    let read: Vec<_> = loads.collect();
    let effect = |call: &Call| match data {
        Some(data) => program
            .callee(call)
            .can_write
            .contains(&data)
            .then(|| "the value".to_owned()),
        None => {
            let location = read.iter().find(|it| can_write(context, call, it))?;
            Some(format!(
                "`{}`",
                plain(&changes::declaration(program, location).name)
            ))
        }
    };
    let others = trace.client_ids().filter(|it| Some(*it) != last_client);
    others
        .flat_map(|it| context.threads(it))
        .find_map(|thread| missing_call(context, thread, &effect))
}

/// The first call with an `effect` that a thread has never run, although it is past it or has released its lock.
fn missing_call(
    context: &Context<'_>,
    thread: ThreadId,
    effect: &dyn Fn(&Call) -> Option<String>,
) -> Option<Fact> {
    let (trace, program, end) = (context.trace, context.program, context.slice.length);
    let (code, client) = (
        program.threads[usize::from(thread)].code,
        program.client_of(thread),
    );
    let lines = context
        .steps_of(thread, 0..end)
        .flat_map(|it| &trace.steps[it].lines);
    let run: Vec<_> = lines.filter(|it| it.0 == code).map(|it| it.1).collect();
    let spans = &program.thread_code(thread).spans;
    let released = (0..end).rfind(|it| {
        trace.steps[*it].client(program) == Some(client) && trace.lost_lock(*it, client).is_some()
    });
    let position = context
        .steps_of(thread, 0..end)
        .next_back()?
        .max(released.unwrap_or(0));
    (0..)
        .zip(&program.thread_code(thread).lines)
        .find_map(|(pc, line): (Pc, _)| {
            let effect = effect(line.request()?)?;
            // A procedure is expanded at each use, so one statement can have several instructions.
            let has_run = run
                .iter()
                .any(|it| spans.get(usize::from(*it)) == spans.get(usize::from(pc)));
            let is_due = released.is_some() || run.iter().any(|it| *it > pc);
            let text = format!(
                "{} has not run {}, which can write {effect}",
                phrase::thread(program, thread),
                context.quote((code, pc))?
            );
            (is_due && !has_run).then(|| Fact::new(Rank::Background, position, text))
        })
}

fn can_write(context: &Context<'_>, call: &Call, location: &Location) -> bool {
    let base = match location.scope {
        Scope::State(VariableOwner::Server(service, _)) if service == call.service => {
            Base::Server(location.variable)
        }
        Scope::State(VariableOwner::Service(service)) if service == call.service => {
            Base::Shared(location.variable)
        }
        _ => return false,
    };
    let code = &context.program.codes[usize::from(context.program.callee(call).code)];
    code.lines
        .iter()
        .flat_map(Instruction::written_places)
        .any(|it| it.base == base)
}
