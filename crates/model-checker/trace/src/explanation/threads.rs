//! The sentences of an explanation that say what a client's threads were doing or waiting for when it lost the lock.
//!
//! An explanation is the paragraph that states the cause of a counterexample. The functions here propose `Fact`s, which
//! are sentences with a rank, or return `None` if the trace does not show their case. `facts` chooses among them.
//! A typical one says that the thread which should renew the lease was waiting for a reply, or had been stopped.
//!
//! - A *party* is a client that the violation involves, with the steps in which it got and lost the lock.
//! - A *position* is an index into the steps of the trace. So are `lost`, `released` and `held`.
//! - A *place* is the routine and the instruction at which a thread stands. A stopped thread does not have a place.
//! - A *pause* is a fault that suspends a thread or its node while time goes on. `faults` describes those.
//! - In a model with a *storage*, the library supplies the clients' work on that service. The user has not seen that
//!   code, so the sentences speak of the client's job and its requests.

use fencepost_language::program::{Instruction, Pc, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::Agent;

use super::context::Context;
use super::facts::{Fact, Rank, Subject};
use super::parties::Party;
use crate::phrase::{self, plain};
use crate::{time, variables};

/// Where each thread is when the party loses the lock, unless a fault ends the lease.
pub(super) fn at_loss(context: &Context<'_>, party: &Party, lost: usize) -> Vec<Fact> {
    let step = &context.trace.steps[lost];
    let is_release = step.client(context.program) == Some(party.client);
    // Lost requests explain an expiry better than a sleep does.
    let has_lost_request = context.calls.iter().any(|it| {
        party.acquired < Some(it.position)
            && it.position < lost
            && context.program.client_of(it.call.thread) == party.client
            && context.is_lost(it)
    });
    let fact = |thread| match context.place(thread, lost) {
        _ if step.faults > 0 => None,
        _ if is_release => next_call(context, party, thread, lost),
        None => stop(context, thread, party.acquired?, lost),
        Some(place) => match context.trace.instruction(place)? {
            Instruction::Call(_) => wait(context, thread, lost),
            Instruction::Wait { .. } if !has_lost_request => wait(context, thread, lost),
            _ => None,
        },
    };
    // A heartbeat is usually declared after the work, and says more.
    // The thread that is still at work is left out, because the last sentence of the explanation describes it.
    let threads = context.threads(party.client).rev();
    threads
        .filter(|it| Some(Agent::Thread(*it)) != party.at_work)
        .filter_map(fact)
        .collect()
}

/// With a storage, the time that a party spends on the job during which it loses the lock, apart from its pauses.
pub(super) fn long_work(context: &Context<'_>, party: &Party, lost: usize) -> Option<Fact> {
    let (trace, program) = (context.trace, context.program);
    let (store, issued) = (program.storage?, party.action?.issued);
    let previous = context.calls.iter().rfind(|request| {
        request.position < issued
            && request.call.service == store
            && program.client_of(request.call.thread) == party.client
    })?;
    let thread = trace.steps[issued].thread()?;
    let running = (previous.position..issued).filter(|position| {
        variables::pause_left(program, trace.before(*position), thread).is_none()
    });
    let length = running
        .map(|position| trace.steps[position].event.duration())
        .sum();
    let text = format!(
        "{}'s job takes {}",
        context.name(party.client),
        time::roughly(program, length)
    );
    ((previous.position..issued).contains(&lost) && trace.is_long_wait(length))
        .then(|| Fact::new(Rank::Cause, previous.position, text).about(Some(Subject::LongWork)))
}

/// The time for which a party runs and waits for its storage, if that is long.
pub(super) fn late_storage(context: &Context<'_>, party: &Party) -> Option<Fact> {
    let (trace, program) = (context.trace, context.program);
    let store = program.storage?;
    let waits = |position: &usize| {
        let now = trace.before(*position);
        !now.is_paused(program, party.client)
            && variables::is_calling(program, now, party.client, store)
    };
    let waiting = (0..context.slice.length).filter(waits);
    let length = waiting
        .clone()
        .map(|position| trace.steps[position].event.duration())
        .sum();
    let text = format!(
        "{} waits {} for the storage",
        context.name(party.client),
        time::roughly(program, length)
    );
    let first = waiting.min().filter(|_| trace.is_long_wait(length))?;
    Some(Fact::new(Rank::Cause, first, text).about(Some(Subject::Delay)))
}

/// Describes the call that a thread is about to make when its client releases the lock, unless the call goes to the lock service.
fn next_call(
    context: &Context<'_>,
    party: &Party,
    thread: ThreadId,
    released: usize,
) -> Option<Fact> {
    let program = context.program;
    let (code, pc) = context.place(thread, released + 1)?;
    let is_passive = |it| {
        matches!(
            context.trace.instruction(it),
            Some(Instruction::Step | Instruction::Wait { .. })
        )
    };
    let place = (pc..Pc::MAX)
        .map(|it| (code, it))
        .find(|it| !is_passive(*it))?;
    let call = context.trace.instruction(place)?.request()?;
    let text = format!(
        "{} still has to run {}",
        phrase::thread(program, thread),
        context.quote(place)?
    );
    (call.service != program.locks[party.lock?].service)
        .then(|| Fact::new(Rank::Reason, released, text).of_access(true))
}

/// The wait before a party's `hold`, which is meant to outlast another holder.
pub(super) fn before_hold(context: &Context<'_>, party: &Party) -> Option<Fact> {
    let held = party.last_hold(context)?;
    let thread = context.trace.steps[held].thread()?;
    let mut requests = context.calls.iter();
    let first = requests.find(|it| context.program.sender(it.call.thread) == thread)?;
    let steps = party.acquired.unwrap_or(first.position)..held;
    let begins = context
        .steps_of(thread, steps)
        .rfind(|it| context.trace.wait_after(*it).is_some())?;
    wait(
        context,
        thread,
        context.steps_of(thread, begins + 1..held + 1).next()?,
    )
}

/// The statement at which a thread stands before a step, if it has waited there without being paused.
fn wait(context: &Context<'_>, thread: ThreadId, position: usize) -> Option<Fact> {
    let (program, end) = (context.program, context.slice.length);
    let place = context.place(thread, position)?;
    // A thread that begins with a `wait` is there without a step.
    let started = context.last_observing(0..position, |it| *it == Observation::Started(thread));
    let since = context
        .steps_of(thread, 0..position)
        .next_back()
        .max(started)
        .unwrap_or(0);
    let next = context.steps_of(thread, position..end).next();
    // The wait ends when the thread runs, is moved or stopped by other code, or is paused.
    let until = (since..end).find(|it| {
        Some(*it) == next
            || context.place(thread, it + 1) != Some(place)
            || variables::pause_left(program, context.trace.before(it + 1), thread).is_some()
    });
    // In a model in ticks, an ordinary step can take one tick, so only a longer stay counts as waiting.
    let one_step = u64::from(program.timing.is_none());
    if until.is_some_and(|it| it < position)
        || context.tick(position) <= context.tick(since) + one_step
    {
        return None;
    }
    let period = context.period(since, until);
    let text = match program.storage {
        Some(store) => {
            let call = context.trace.instruction(place)?.request();
            // `late_storage` reports the waits for the storage.
            let call = call.filter(|call| call.service != store)?;
            let operation = &program.services[call.service].operations[usize::from(call.operation)];
            let client = context.name(program.client_of(thread));
            format!(
                "{client}'s `{}` waits for a response {period}",
                plain(&operation.name)
            )
        }
        None => format!(
            "{} waits at {} {period}",
            phrase::thread(program, thread),
            context.quote(place)?
        ),
    };
    Some(Fact::new(Rank::Reason, position - 1, text).naming_times([since].into_iter().chain(until)))
}

/// Describes the last step in `from..to` that stopped the thread.
fn stop(context: &Context<'_>, thread: ThreadId, from: usize, to: usize) -> Option<Fact> {
    let position = context.last_observing(from..to, |it| *it == Observation::Stopped(thread))?;
    let (step, known) = (
        &context.trace.steps[position],
        &context.program.threads[thread],
    );
    let first = context.threads(known.client).start;
    let line = context.last_run(
        position,
        |it| matches!(*it, Instruction::StopThread(it) if first + it == thread),
    );
    let whom = if step.thread() == Some(thread) {
        String::new()
    } else {
        format!(" `{}`", plain(&known.name))
    };
    let text = format!(
        "{} stops{whom} at {}{}",
        context.initiator(position),
        context.time(position),
        context.cite(line)
    );
    Some(Fact::new(Rank::Reason, position, text).naming_times([position]))
}
