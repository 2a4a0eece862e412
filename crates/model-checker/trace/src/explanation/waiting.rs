//! The sentences that explain a violation of progress, such as a stuck lock: who waits, at which statement, and for what.
//!
//! Such a counterexample usually ends in a *loop*, a sequence of steps that repeats forever. A *position* is an index into the steps
//! of the trace, and `from` is the position at which the loop or the waiting begins. The *witness* describes the violation, and names
//! the clients that wait for the lock or hold it. A client has a *quorum* while enough servers record it as the holder. A *rule* is
//! code that a service runs by itself, without a request.

use std::collections::BTreeSet;

use fencepost_language::program::control_flow::reach_from;
use fencepost_language::program::{
    Base, ClientId, CodeId, Instruction, LockId, Machine, Pc, Place, ThreadId,
};
use fencepost_oracle::Witness;
use fencepost_semantics::interpreter::journal::Entry;
use fencepost_semantics::interpreter::{Response, Value};

use super::conditions::Test;
use super::context::Context;
use super::facts::{Fact, Rank, Subject};
use crate::calls::{Stage, Tracked};
use crate::phrase::{self, plain, prefixed};
use crate::slice::{awaited, is_plain};
use crate::{changes, time, variables};

/// Describes what the threads do in the loop. If the trace has no loop, the description starts at `pending`, the position since which
/// a response has been outstanding.
pub(super) fn facts(context: &Context<'_>, witness: &Witness, pending: Option<usize>) -> Vec<Fact> {
    let Some(from) = context.trace.loop_from.or(pending) else {
        return Vec::new();
    };
    if let Some(fact) = split_vote(context, witness) {
        return vec![fact];
    }
    let holders = witness.claims();
    let waiters: Vec<ClientId> = match witness {
        Witness::StuckLock(it) | Witness::NoWorkDone(it) => it.waiters.clone(),
        Witness::Starvation(it) => vec![it.client],
        Witness::UserProperty => context.trace.client_ids().collect(),
        _ => Vec::new(),
    };
    let mut facts = Vec::new();
    if let Witness::StuckLock(it) | Witness::LeakedLock(it) | Witness::NoWorkDone(it) = witness {
        facts.extend(
            context
                .trace
                .client_ids()
                .filter_map(|client| kept_lock(context, client, it.lock, from)),
        );
    }
    let others = holders.iter().map(|it| it.client);
    let others = others.filter(|it| !waiters.contains(it));
    for (index, client) in waiters.iter().copied().chain(others).enumerate() {
        let node = Machine::Node(context.program.clients[client].node);
        if !context.trace.before(from).node.state.is_up(node) {
            continue;
        }
        let is_holder = holders.iter().any(|it| it.client == client);
        let rank = if index == 0 || is_holder {
            Rank::Cause
        } else {
            Rank::Background
        };
        for thread in context.threads(client) {
            let text = match context.steps_of(thread, from..context.slice.length).next() {
                Some(_) => repeats(context, thread, from, is_holder || holders.is_empty()),
                None => blocked(context, thread, from, is_holder),
            };
            facts.extend(text.map(|it| Fact::new(rank, context.slice.length, it)));
        }
    }
    if let Witness::StuckLock(_) = witness {
        facts.extend(waiters.iter().find_map(|it| idle_rule(context, *it, from)));
    }
    facts
}

/// States that the waiting clients keep dividing the servers among them, so that no client gets a quorum.
fn split_vote(context: &Context<'_>, witness: &Witness) -> Option<Fact> {
    let (Witness::StuckLock(stuck) | Witness::NoWorkDone(stuck)) = witness else {
        return None;
    };
    let (trace, lock) = (context.trace, stuck.lock);
    let repeated = trace.loop_from?..trace.steps.len();
    let is_recorded = |position: usize, client: ClientId| {
        let holders = trace.before(position).holders.get(usize::from(lock));
        holders.is_some_and(|holders| holders.contains(&Some(client)))
    };
    // A client that keeps its servers forever makes no further attempt on them.
    let mut rivals = stuck.waiters.clone();
    rivals.retain(|client| !repeated.clone().all(|at| is_recorded(at, *client)));
    let count = |position: &usize| {
        let recorded = |client: &&ClientId| is_recorded(*position, **client);
        rivals.iter().filter(recorded).count()
    };
    // Find the state of the loop in which the most rivals have a server. A split vote needs at least two rivals.
    let widest = repeated.clone().max_by_key(count);
    let position = widest.filter(|position| count(position) > 1)?;
    let wins = |client| {
        repeated
            .clone()
            .any(|at| trace.has_quorum(at, client, lock))
    };
    if trace.client_ids().any(wins) {
        return None;
    }
    rivals.retain(|client| is_recorded(position, *client));
    let text = format!(
        "The attempts of {} keep splitting the servers, so no client gets a quorum (a split \
         vote). Random delays between attempts make a long split vote unlikely, but cannot rule \
         it out",
        phrase::names(context.program, &rivals)
    );
    Some(Fact::new(Rank::Cause, position, text).about(Some(Subject::SplitVote)))
}

/// Explains why the servers record a client as the holder throughout the loop: its release has failed, or its lease has no expiry.
fn kept_lock(context: &Context<'_>, client: ClientId, lock: LockId, from: usize) -> Option<Fact> {
    let (trace, program) = (context.trace, context.program);
    // The last position without a quorum is the step in which the client acquires the lock.
    let acquired = (0..=context.slice.length)
        .rfind(|it| !trace.has_quorum(*it, client, lock))
        .filter(|it| *it < from)?;
    let releases = |it: &&Tracked| {
        program.client_of(it.call.thread) == client
            && it.call.callee(program).can_clear.contains(&lock)
    };
    let Some(position) =
        (acquired + 1..from).rfind(|it| context.executed(*it).first().is_some_and(releases))
    else {
        // A rule can end a grant that has no expiry of its own.
        if !program.services[program.locks[lock].service]
            .acts
            .is_empty()
        {
            return None;
        }
        let is_endless = |it: &Entry| matches!(it, Entry::Store { new: Value::Grant { to: Some(it), left: None }, .. } if *it == client);
        let text = format!(
            "{} at {} does not set an expiry",
            context.actor(acquired),
            context.time(acquired)
        );
        return trace
            .journal(acquired)
            .iter()
            .any(is_endless)
            .then(|| Fact::new(Rank::Reason, acquired, text).naming_times([acquired]));
    };
    // A release that frees some servers has not failed.
    if trace.before(position).holders != trace.steps[position].after.holders {
        return None;
    }
    let changes = changes::of_service(trace, position, program.locks[lock].service);
    let reason = match changes.first() {
        Some(it) => Some(format!(", and leaves {} = {}", it.name, it.value)),
        None => Test::of_request(context, position)
            .and_then(|it| it.describe())
            .map(|it| format!(", after {it}")),
    };
    let text = format!(
        "{} at {} does not free the lock{}",
        context.actor(position),
        context.time(position),
        reason.unwrap_or_default()
    );
    Some(Fact::new(Rank::Cause, position, text))
}

/// Names a rule that does not run in the loop, although it writes a variable that is tested when the waiter's request is rejected.
fn idle_rule(context: &Context<'_>, waiter: ClientId, from: usize) -> Option<Fact> {
    let program = context.program;
    let refusals = context.calls.iter().filter(|request| {
        request.position >= from
            && program.client_of(request.call.thread) == waiter
            && context.all_answer(request.position, Response::No)
    });
    let request = blocking(context, &Vec::from_iter(refusals))?;
    let test = Test::of_request(context, request.position)?;
    let is_tested = |place: &Place| {
        !matches!(place.base, Base::Local(_))
            && test.condition.places().any(|it| it.base == place.base)
    };
    let mut rules = program.services[request.call.service].acts.iter();
    rules.find_map(|rule| {
        let code = &program.codes[rule.code];
        let mut run = context.trace.steps[from..].iter().flat_map(|it| &it.lines);
        let can_help = code
            .lines
            .iter()
            .flat_map(Instruction::written_places)
            .any(is_tested);
        let name = rule.given_name().map(|it| format!(" `{}`", plain(it)));
        let line = context.cite_span(code.source, &rule.span)?;
        let name = name.unwrap_or_default();
        let text = if rule.is_optional {
            format!("The action{name}{line} is optional, and never happens")
        } else {
            format!("The rule{name}{line} does not run")
        };
        (can_help && run.all(|(code, _)| *code != rule.code))
            .then(|| Fact::new(Rank::Reason, context.slice.length, text))
    })
}

/// Describes the statement at which a thread waits, for a thread that takes no further steps.
fn blocked(
    context: &Context<'_>,
    thread: ThreadId,
    from: usize,
    is_holder: bool,
) -> Option<String> {
    let (program, now) = (context.program, context.trace.before(context.slice.length));
    let place = context
        .place(thread, from)
        .filter(|it| Some(*it) == context.place(thread, context.slice.length))?;
    let what = match context.trace.instruction(place)? {
        _ if variables::pause_left(program, now, thread).is_some() => return None,
        Instruction::Await { notice, .. } => format!(
            "for the notification `{}`",
            plain(&program.notices[usize::from(*notice)].name)
        ),
        Instruction::Call(call) => {
            format!(
                "for the response to `{}`",
                plain(&program.callee(call).name)
            )
        }
        Instruction::WaitUntil(_) => "at a `wait until`".to_owned(),
        Instruction::Wait { .. } => "at a `wait`".to_owned(),
        Instruction::WaitAny if is_holder => "at a `wait any`".to_owned(),
        _ => return None,
    };
    let read = awaited(program, now, thread).into_iter();
    let values = read
        .filter(|it| is_plain(program, it))
        .filter_map(|it| changes::binding(context.trace, now, &it));
    let values: Vec<_> = values
        .map(|(name, value)| format!("{name} = {value}"))
        .collect();
    Some(format!(
        "{} waits{} {}{}",
        phrase::thread(program, thread),
        context.trace.loop_from.map_or("", |_| " forever"),
        context.quote(place).map_or(what, |it| format!("at {it}")),
        prefixed(", with ", &values.join(", "))
    ))
}

/// Chooses, among the rejected calls of a polling loop, the call that keeps its client from the lock.
/// The other calls only test something, such as whether to shut down.
///
/// The best candidate is a call from which the code can reach a `hold` without passing another rejected call. Among equal candidates,
/// a call that can change the service's state is preferred, and then the last call.
fn blocking<'a>(context: &Context<'_>, refusals: &[&'a Tracked]) -> Option<&'a Tracked> {
    let program = context.program;
    let sites = BTreeSet::from_iter(
        refusals
            .iter()
            .filter_map(|request| context.call_site(request)),
    );
    let leads_to_hold = |(code, pc): (CodeId, Pc)| {
        let lines = &program.codes[code].lines;
        let is_other = |at| {
            (sites.iter()).any(|&(other_code, other_pc)| {
                other_code == code && other_pc != pc && usize::from(other_pc) == at
            })
        };
        let reached = reach_from(lines, vec![usize::from(pc)], &is_other);
        (lines.iter().zip(reached))
            .any(|(line, is_reached)| is_reached && matches!(line, Instruction::Hold { .. }))
    };
    let changes_service = |request: &Tracked| {
        let lines = &program.codes[request.call.callee(program).code].lines;
        let mut written = lines.iter().flat_map(Instruction::written_places);
        written.any(|place| !matches!(place.base, Base::Local(_)))
    };
    refusals.iter().copied().max_by_key(|request| {
        let site = context.call_site(request);
        (site.is_some_and(leads_to_hold), changes_service(request))
    })
}

/// Describes a thread that keeps running, by the rejected request that holds it up, or else by its last request or statement. If
/// `with_reason` is false, a rejection is only mentioned if it changes the service's state.
fn repeats(
    context: &Context<'_>,
    thread: ThreadId,
    from: usize,
    with_reason: bool,
) -> Option<String> {
    let (program, end) = (context.program, context.slice.length);
    let name = phrase::thread(program, thread);
    let verb = context.trace.loop_from.map_or("runs", |_| "repeats");
    let own = context
        .calls
        .iter()
        .filter(|it| it.position >= from && program.sender(it.call.thread) == thread);
    let mut refusals = own
        .clone()
        .filter(|it| it.call.stage == Stage::Executed(Response::No));
    // The thread never learns of a refused `send`.
    let is_awaited = |request: &&Tracked| {
        let line = context
            .call_site(request)
            .and_then(|it| context.trace.instruction(it));
        matches!(line, Some(Instruction::Call(_)))
    };
    let awaited = Vec::from_iter(refusals.clone().filter(is_awaited));
    let client = usize::from(program.client_of(thread));
    let holds = |position| context.trace.before(position).believes[client].contains(&true);
    // A client that keeps getting the lock is held up by what it does with it.
    let gets_lock = (from..end).any(|position| !holds(position) && holds(position + 1));
    let refused = if gets_lock {
        awaited.last().copied()
    } else {
        blocking(context, &awaited)
    };
    let refused = refused.or(refusals.next_back());
    let Some(request) = refused.or(own.clone().next_back()) else {
        return Some(format!(
            "{name} {verb} {}",
            context.quote(context.place(thread, end)?)?
        ));
    };
    let last = context.steps_of(thread, from..end).next_back()?;
    if let (None, Some(wait)) = (context.trace.loop_from, context.trace.wait_after(last)) {
        let statement = context.quote(context.place(thread, last + 1)?)?;
        return Some(format!(
            "At {}, {name} begins to wait up to {} at {statement}",
            context.time(last),
            time::duration(program, wait)
        ));
    }
    let operation = format!("`{}`", plain(&request.call.callee(program).name));
    let result = if refused.is_none() {
        context.cite(context.call_site(request))
    } else if !context.all_answer(request.position, Response::No) {
        with_reason.then(|| ", which some servers reject".to_owned())?
    } else if with_reason {
        let test = Test::of_request(context, request.position).and_then(|it| it.describe());
        format!(
            ", which is rejected{}",
            prefixed(" after ", &test.unwrap_or_default())
        )
    } else {
        // It is normal that a request for a taken lock is rejected. The rejection only matters if it helps to keep the lock taken.
        let changes = changes::of_service(context.trace, request.position, request.call.service);
        let change = changes.first()?;
        format!(
            ", which is rejected but sets {} = {}",
            change.name, change.value
        )
    };
    Some(format!("{name} {verb} {operation}{result}"))
}
