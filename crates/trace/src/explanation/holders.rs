//! How the clients of a witness got and lost the lock, and why they went on without it.

use std::ops::Range;

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{ClientId, CodeId, Instruction, LockId, Pc, ServerId, ThreadId};
use fencepost_semantics::interpreter::journal::{Location, Scope};
use fencepost_semantics::interpreter::{ClearedBy, Event, Observation, Response, Value};

use super::context::Context;
use super::facts::{Fact, Rank};
use super::parties::Party;
use super::{conditions, faults};
use crate::calls::{Stage, Tracked};
use crate::phrase::{self, plain};
use crate::{Frame, LeaseEnd, changes, time, variables};

pub(super) fn facts(context: &Context<'_>, parties: &[Party]) -> Vec<Fact> {
    let mut facts = Vec::new();
    let first_loss = parties.iter().filter_map(|it| it.lost).min();
    for party in parties {
        if let Some((lost, lock)) = party.lost.zip(party.lock) {
            facts.extend(loss(context, party, lock, lost));
            facts.extend(in_flight(context, party, lost));
            facts.extend(belief(context, party, lock, lost));
            facts.extend(regained(context, party, lock, lost));
            facts.extend(pending_notice(context, party, lost));
            // A heartbeat is usually declared after the work, and says more.
            facts.extend(
                context
                    .threads(party.client)
                    .rev()
                    .filter(|it| Some(*it) != party.at_work)
                    .filter_map(|it| delay(context, party, it, lost)),
            );
        } else {
            facts.extend(without_lock(context, party, parties));
            // A wait can be meant to outlast the former holder.
            if first_loss.is_some() || party.lock.is_none() {
                facts.extend(last_wait(context, party));
            }
        }
        facts.extend(running_timer(context, party));
        facts.extend(failed_call(context, party));
        if let Some((acquired, lock)) = party.acquired.zip(party.lock)
            && first_loss != Some(acquired)
            && context.trace.has_quorum(acquired + 1, party.client, lock)
            && !context.trace.has_quorum(acquired, party.client, lock)
        {
            let rank = match first_loss {
                // The conclusion names a grant in the last step.
                _ if acquired + 1 == context.slice.length && party.is_promised => continue,
                Some(lost) if lost < acquired => Rank::Reason,
                Some(_) => continue,
                None => Rank::Background,
            };
            facts.push(Fact::new(
                rank,
                acquired,
                acquisition(context, party.client, lock, acquired),
            ));
        }
    }
    facts
}

fn acquisition(context: &Context<'_>, client: ClientId, lock: LockId, position: usize) -> String {
    let program = context.program;
    let mut began = context.trace.steps[position].began.iter();
    let on = began
        .find(|it| (it.client, it.lock) == (client, lock))
        .map(|grant| {
            let mut servers: Vec<_> = grant.servers.iter().map(|it| it.0).collect();
            servers.sort_unstable();
            phrase::on_some(program, lock, &servers)
        });
    format!(
        "{} acquires {}{} at {}",
        context.name(client),
        phrase::lock(program, lock),
        on.unwrap_or_default(),
        context.time(position)
    )
}

/// What ends a party's lease.
fn loss(context: &Context<'_>, party: &Party, lock: LockId, position: usize) -> Option<Fact> {
    let (program, actor, at) = (
        context.program,
        context.actor(position),
        context.time(position),
    );
    let lease = format!(
        "{}'s lease{}",
        context.name(party.client),
        phrase::of_lock(program, lock)
    );
    let text = context.trace.steps[position]
        .seen
        .iter()
        .find_map(|seen| match *seen {
            Observation::Expired {
                client,
                lock: it,
                server,
            } if (client, it) == (party.client, lock) => {
                let has_others = context.trace.steps[position].after.holders[usize::from(lock)]
                    .contains(&Some(client));
                let on = if has_others {
                    phrase::on_some(program, lock, &[server])
                } else {
                    String::new()
                };
                Some(format!(
                    "{lease}{on}{}",
                    expiry(context, party, server, position)?
                ))
            }
            Observation::Cleared {
                client,
                lock: it,
                by,
                ..
            } if (client, it) == (party.client, lock) => {
                let issued = context
                    .executed(position)
                    .first()
                    .map(|it| context.issued(it));
                Some(match issued.filter(|it| Some(*it) < party.acquired) {
                    Some(issued) => format!(
                        "{actor}, sent at {}, ends {lease} from {} at {at}",
                        context.time(issued),
                        context.time(party.acquired?)
                    ),
                    None if by == ClearedBy::Client(client) => {
                        format!("{actor} releases {} at {at}", phrase::lock(program, lock))
                    }
                    None if by == ClearedBy::Nobody => format!("{actor} forgets {lease} at {at}"),
                    None => format!("{actor} ends {lease} at {at}"),
                })
            }
            _ => None,
        });
    let text = text.unwrap_or_else(|| format!("{actor} replaces {lease} at {at}"));
    Some(
        Fact::new(Rank::Cause, position, text)
            .linked("so", lost_renewals(context, party, position)),
    )
}

/// ", last renewed at 5 s, expires at 20 s".
fn expiry(
    context: &Context<'_>,
    party: &Party,
    server: ServerId,
    position: usize,
) -> Option<String> {
    let is_own = |client, lock| (client, Some(lock)) == (party.client, party.lock);
    let grants = |seen: &Observation| {
        matches!(*seen, Observation::Granted { client, lock, server: it, .. } | Observation::Joined { client, lock, server: it }
            if is_own(client, lock) && it == server)
    };
    let (granted, lock) = (
        context.observing(0..position, grants).next_back()?,
        party.lock?,
    );
    let field = Frame::field(context.program, lock, server, party.client);
    let length = context.tick(position) - context.tick(granted);
    let has_length = |it: &Observation| {
        grants(it)
            && matches!(*it, Observation::Granted { lease: Some(it), .. } if time::length(context.program, it) == length)
    };
    let since = match context.trace.before(granted).holders[usize::from(lock)][field]
        == Some(party.client)
    {
        true if context.trace.steps[granted].seen.iter().any(has_length) => format!(
            ", last renewed at {} for {},",
            context.time(granted),
            time::duration(context.program, length)
        ),
        true => format!(", last renewed at {},", context.time(granted)),
        false => format!(" from {}", context.time(granted)),
    };
    let mut leases = context.trace.leases.iter();
    let early = leases.find(|it| {
        is_own(it.client, it.lock) && it.ended == Some(LeaseEnd::TooEarly(context.tick(position)))
    });
    let promise = early
        .filter(|_| party.is_promised)
        .and_then(|it| it.promised)
        .map(|end| {
            format!(
                ", although it was promised until {}",
                time::instant(context.program, end)
            )
        });
    Some(format!(
        "{since} expires at {}{}",
        context.time(position),
        promise.unwrap_or_default()
    ))
}

/// The first of a party's lost requests, if they would have restarted the lease or timer that ends in this step.
fn lost_renewals(context: &Context<'_>, party: &Party, position: usize) -> Option<usize> {
    let (program, step) = (context.program, &context.trace.steps[position]);
    let rule = match step.event {
        Event::Serve { service, act, .. } => Some((
            service,
            &program.services[usize::from(service)].acts[usize::from(act)],
        )),
        _ => None,
    };
    let expires = step
        .seen
        .iter()
        .any(|it| matches!(it, Observation::Expired { .. }));
    let renewals = faults::losses(context).find(|all| {
        let call = &all[0].call;
        let renews = |line: &Instruction| match (line, rule) {
            (Instruction::Grant { .. }, None) => expires,
            (Instruction::StartTimer(timer, _), Some((service, rule))) => {
                service == call.service && rule.condition.places().any(|it| it.base == timer.base)
            }
            _ => false,
        };
        let is_own = |it: &&Tracked| {
            it.call.has_callee_of(call) && program.client_of(it.call.thread) == party.client
        };
        let last = context
            .calls
            .iter()
            .filter(is_own)
            .rfind(|it| it.position < position && it.call.stage != Stage::Sent);
        call.stage != Stage::ReplyLost
            && last.is_some_and(|last| {
                all.iter().any(|it| it.id == last.id) && Some(context.issued(last)) > party.acquired
            })
            && program.codes[usize::from(call.callee(program).code)]
                .lines
                .iter()
                .any(renews)
    });
    renewals.map(|it| it[0].position)
}

/// A request that is sent with the lock and takes effect without it.
fn in_flight(context: &Context<'_>, party: &Party, lost: usize) -> Option<Fact> {
    let action = party
        .action
        .filter(|it| it.issued <= lost && lost < it.step)?;
    let text = format!(
        "{}, sent at {}, is still in flight",
        context.actor(action.step),
        context.time(action.issued)
    );
    Some(Fact::new(Rank::Cause, lost, text).linked("while", Some(lost)))
}

/// That a party acts as holder after its loss, or that it acts after it has given up.
fn belief(context: &Context<'_>, party: &Party, lock: LockId, lost: usize) -> Option<Fact> {
    let (name, until) = (
        context.name(party.client),
        party.action.map_or(party.until, |it| it.issued),
    );
    if until <= lost || party.is_promised {
        return None;
    }
    let believes =
        |at| context.trace.before(at).believes[usize::from(party.client)][usize::from(lock)];
    let change = (party.acquired?..until).rfind(|it| believes(*it) != believes(it + 1))?;
    let (position, text) = match believes(until) {
        _ if context.trace.has_quorum(until, party.client, lock) => return None,
        true if change <= lost => (lost, format!("{name} still acts as holder")),
        true => (
            change,
            format!("{name} begins to act as holder at {}", context.time(change)),
        ),
        false => {
            let (thread, other) = (party.thread?, context.trace.steps[change].thread());
            party.action.filter(|_| other != Some(thread))?;
            let thread = phrase::thread_of_several(context.program, thread)
                .map_or("it".to_owned(), |it| format!("its thread {it}"));
            (
                change,
                format!(
                    "{name} stops acting as holder at {}, but {thread} goes on",
                    context.time(change)
                ),
            )
        }
    };
    Some(Fact::new(Rank::Reason, position, text).linked("but", (position == lost).then_some(lost)))
}

/// That a party gets the lock again, and goes on with what it began under its earlier grant.
fn regained(context: &Context<'_>, party: &Party, lock: LockId, lost: usize) -> Option<Fact> {
    let position = (lost..party.action?.issued)
        .find(|it| context.trace.has_quorum(it + 1, party.client, lock))?;
    let text = format!(
        "{} gets {} again at {}, through {}",
        context.name(party.client),
        phrase::lock(context.program, lock),
        context.time(position),
        context.actor(position)
    );
    Some(Fact::new(Rank::Reason, position, text))
}

/// The party's own timer that runs longest when it acts as holder without the lock, or without any lease.
fn running_timer(context: &Context<'_>, party: &Party) -> Option<Fact> {
    let client = party.client;
    let believes =
        |it: &usize| context.trace.steps[*it].after.believes[usize::from(client)].contains(&true);
    let (rank, position) = match party.lock {
        Some(_) if party.is_promised => return None,
        Some(_) => (Rank::Reason, (party.lost?..party.until).find(believes)?),
        None => (Rank::Background, party.until.checked_sub(1)?),
    };
    let (program, now) = (context.program, &context.trace.steps.get(position)?.after);
    let owner = VariableOwner::Client(client);
    let locals = context
        .threads(client)
        .map(|it| (Scope::Thread(it), &program.thread_code(it).locals[..]));
    let mut timers = Vec::new();
    for (scope, declared) in locals.chain([(Scope::State(owner), program.variables_of(owner))]) {
        for (variable, _) in (0..)
            .zip(declared)
            .filter(|it| variables::is_declared(it.1))
        {
            let location = Location {
                scope,
                variable,
                path: Vec::new(),
            };
            if let Some((_, Value::Timer(left @ 1..))) = changes::content(program, now, &location) {
                timers.push((time::left(program, now, *left), location));
            }
        }
    }
    let (left, timer) = timers.into_iter().max_by_key(|it| it.0)?;
    let started = context.last_store(&timer, position + 1)?;
    let rest = match (&program.timing, program.adversary.clocks.all.is_empty()) {
        // A timer in ticks counts on its own clock.
        (None, false) => format!(
            "has {} left at {}",
            time::duration(program, left),
            context.time(position)
        ),
        _ => format!(
            "is due at {}",
            time::instant(program, context.tick(position) + left)
        ),
    };
    let (name, timer) = (context.name(client), changes::part(program, &timer).0);
    let takes_answer = context.trace.steps[started]
        .seen
        .iter()
        .any(|it| matches!(it, Observation::Heard { .. }));
    let set = if takes_answer {
        "set after the answer"
    } else {
        "set"
    };
    let text = format!(
        "{name}'s timer `{timer}`, {set} at {}, {rest}",
        context.time(started)
    );
    Some(Fact::new(rank, position, text))
}

/// A notice about the loss that the party has not taken in time.
fn pending_notice(context: &Context<'_>, party: &Party, lost: usize) -> Option<Fact> {
    let notice = context.trace.steps[lost]
        .seen
        .iter()
        .find_map(|seen| match *seen {
            Observation::Notified(client, notice) if client == party.client => Some(notice),
            _ => None,
        });
    let Some(id) = notice else {
        return missing_notice(context, party, lost);
    };
    let taken = context
        .observing(lost..party.until, |it| {
            *it == Observation::TookNotice(party.client, id)
        })
        .next();
    let (name, notice) = (
        context.name(party.client),
        plain(&context.program.notices[usize::from(id)].name),
    );
    Some(match taken {
        Some(taken) => Fact::new(
            Rank::Reason,
            taken,
            format!(
                "{name} gets the notice `{notice}` at {}",
                context.time(taken)
            ),
        ),
        None => {
            let sends = |it: &&(CodeId, Pc)| matches!(context.instruction(**it), Some(Instruction::Notify { notice, .. }) if *notice == id);
            let statement = match context.trace.steps[lost]
                .lines
                .iter()
                .filter(sends)
                .collect::<Vec<_>>()[..]
            {
                [only] => context.quote(*only),
                _ => None,
            };
            let notice = statement.map_or(format!("`{notice}`"), |it| format!("of {it}"));
            Fact::new(
                Rank::Reason,
                lost,
                format!("{name} does not take the notice {notice} in time"),
            )
        }
    })
}

/// That the code which ends a lease could notify its holder, but does not.
fn missing_notice(context: &Context<'_>, party: &Party, lost: usize) -> Option<Fact> {
    let step = &context.trace.steps[lost];
    let can_notify = |code: &CodeId| {
        context.program.codes[usize::from(*code)]
            .lines
            .iter()
            .any(|it| matches!(it, Instruction::Notify { .. }))
    };
    let code = step.lines.iter().map(|it| it.0).find(can_notify)?;
    let notifies =
        |it: &(CodeId, Pc)| matches!(context.instruction(*it), Some(Instruction::Notify { .. }));
    if step.client(context.program) == Some(party.client) || step.lines.iter().any(notifies) {
        return None;
    }
    let text = format!(
        "No notice is sent after {}",
        conditions::last_in(context, lost, code)?
    );
    Some(Fact::new(Rank::Reason, lost, text))
}

/// Where a thread spends the time in which its client's lease runs out, unless it is paused.
fn delay(context: &Context<'_>, party: &Party, thread: ThreadId, lost: usize) -> Option<Fact> {
    let (program, trace) = (context.program, context.trace);
    // A thread that begins with a `wait` is there without a step.
    let started = context
        .observing(0..lost, |it| *it == Observation::Started(thread))
        .next_back();
    let since = context
        .steps_of(thread, 0..lost)
        .next_back()
        .max(started)
        .unwrap_or(0);
    let is_paused = variables::pause_left(program, trace.before(lost), thread).is_some();
    if is_paused
        || trace.steps[lost].faults > 0
        || trace.steps[lost].client(program) == Some(party.client)
    {
        return None;
    }
    let name = phrase::thread(program, thread);
    let Some(place) = context.place(thread, lost) else {
        let stopped = context
            .observing(party.acquired?..lost, |it| {
                *it == Observation::Stopped(thread)
            })
            .next_back()?;
        return Some(Fact::new(
            Rank::Reason,
            stopped,
            format!("{name} stops at {}", context.time(stopped)),
        ));
    };
    let is_explained = lost_renewals(context, party, lost).is_some();
    let (rank, position) = match context.instruction(place)? {
        Instruction::Call(_) if is_explained => (Rank::Background, lost),
        _ if is_explained => return None,
        Instruction::Wait { .. } | Instruction::Call(_) => (Rank::Reason, since),
        Instruction::Await { .. } => (Rank::Background, since),
        _ => return None,
    };
    let next = context.steps_of(thread, lost..context.slice.length).next();
    let moved = (lost..next.unwrap_or(context.slice.length))
        .find(|it| context.place(thread, it + 1) != Some(place));
    let paused = first_pause(
        context,
        thread,
        since..moved.or(next).unwrap_or(context.slice.length),
    );
    let text = format!(
        "{name} is at {} {}",
        context.quote(place)?,
        context.period(since, paused.or(moved).or(next))
    );
    let one_tick = u64::from(program.timing.is_none());
    (context.tick(since) + one_tick < context.tick(paused.unwrap_or(lost).min(lost)))
        .then(|| Fact::new(rank, position, text))
}

fn first_pause(context: &Context<'_>, thread: ThreadId, mut steps: Range<usize>) -> Option<usize> {
    steps.find(|it| {
        variables::pause_left(context.program, &context.trace.steps[*it].after, thread).is_some()
    })
}

/// The last `wait` before a party acts, which may be too short.
fn last_wait(context: &Context<'_>, party: &Party) -> Option<Fact> {
    let (thread, until) = (
        party.thread?,
        party.action.map_or(party.until, |it| it.issued + 1),
    );
    // Waits before the first request, and those between denied attempts, do not bear on the violation.
    let own = context
        .calls
        .iter()
        .filter(|it| it.position < until && context.program.sender(it.call.thread) == thread);
    let denied = own
        .clone()
        .rfind(|it| it.call.stage == Stage::Executed(Response::No));
    let from = denied
        .and(party.acquired)
        .or(own.map(|it| it.position).next())?;
    let steps: Vec<_> = context.steps_of(thread, from..until).collect();
    let pair = steps
        .windows(2)
        .rfind(|it| context.trace.wait_after(it[0]).is_some())
        .filter(|it| {
            context.tick(it[0]) < context.tick(it[1])
                && first_pause(context, thread, it[0]..it[1]).is_none()
        })?;
    let statement = context.quote(context.place(thread, pair[1])?)?;
    let text = format!(
        "{} is at {statement} {}",
        phrase::thread(context.program, thread),
        context.period(pair[0], Some(pair[1]))
    );
    Some(Fact::new(Rank::Background, pair[0], text))
}

/// That a party acts without having got the lock, or that its thread shares it without asking.
fn without_lock(context: &Context<'_>, party: &Party, all: &[Party]) -> Option<Fact> {
    let (program, lock) = (context.program, party.lock?);
    let service = program.locks[usize::from(lock)].service;
    let asks = |thread| {
        context
            .calls
            .iter()
            .any(|it| it.call.service == service && program.sender(it.call.thread) == thread)
    };
    let has_sibling = all
        .iter()
        .any(|it| it.client == party.client && it.thread != party.thread);
    let text = match party.thread.filter(|it| !asks(*it)) {
        Some(thread) if has_sibling || party.acquired.is_none() => {
            format!(
                "{} never asks for {}",
                phrase::thread(program, thread),
                phrase::lock(program, lock)
            )
        }
        _ if party.acquired.is_some() => return None,
        _ => {
            let holds = |it: &Observation| matches!(*it, Observation::Held { client, lock: it, now: true, .. } if (client, it) == (party.client, lock));
            let held = context
                .observing(0..context.slice.length.min(party.until + 1), holds)
                .next_back();
            let has_quorum = |it| context.trace.has_quorum(it, party.client, lock);
            let held = held.filter(|it| !has_quorum(*it) && !has_quorum(it + 1))?;
            let fields = &context.trace.steps[held].after.holders[usize::from(lock)];
            let share = match fields
                .iter()
                .filter(|it| **it == Some(party.client))
                .count()
            {
                0 => String::new(),
                count => format!(" ({count} of {} leases)", phrase::servers_of(program, lock)),
            };
            let can_grant = |it: &Tracked| {
                program.codes[usize::from(it.call.callee(program).code)]
                    .lines
                    .iter()
                    .any(|it| matches!(it, Instruction::Grant { .. }))
            };
            let request = context.calls.iter().rfind(|it| {
                it.position <= held
                    && program.client_of(it.call.thread) == party.client
                    && can_grant(it)
            });
            let after = request
                .and_then(|it| context.quote_call(it))
                .map(|it| format!(", after {it}"))
                .unwrap_or_default();
            let text = format!(
                "{} acts as holder at {} without a grant{share}{after}",
                context.name(party.client),
                context.time(held)
            );
            return Some(Fact::new(Rank::Cause, held, text));
        }
    };
    Some(Fact::new(Rank::Cause, party.until, text))
}

/// The last call of a party that failed, if it has not succeeded since and its thread has gone on.
fn failed_call(context: &Context<'_>, party: &Party) -> Option<Fact> {
    let program = context.program;
    if party.lost.is_none() && (party.acquired.is_some() || party.lock.is_none()) {
        return None;
    }
    let mut succeeded: Vec<&Tracked> = Vec::new();
    let own = context.calls.iter().filter(|it| {
        program.client_of(it.call.thread) == party.client
            && (party.acquired.unwrap_or(0)..party.until).contains(&it.position)
    });
    own.rev().find_map(|it| {
        let failure = match it.call.stage {
            _ if succeeded
                .iter()
                .any(|later| later.call.has_callee_of(&it.call)) =>
            {
                return None;
            }
            _ if context.is_lost(it) => "gets no answer",
            Stage::Executed(Response::Silence) => "gets no answer",
            Stage::Executed(Response::No) => "is refused",
            Stage::Executed(Response::Yes) => {
                succeeded.push(it);
                return None;
            }
            _ => return None,
        };
        let (thread, issued) = (program.sender(it.call.thread), context.issued(it));
        let next = match issued == it.position {
            true => issued,
            false => context.steps_of(thread, it.position..party.until).next()?,
        };
        let is_accepted = |other: &Tracked| {
            other.call.stage == Stage::Executed(Response::Yes)
                && other.call.has_callee_of(&it.call)
                && other.id != it.id
                && context.issued(other) == issued
        };
        let holds = context.trace.steps[next]
            .seen
            .iter()
            .any(|it| matches!(it, Observation::Held { .. }));
        // One server's failure need not fail the call, and a `hold` has a fact of its own.
        if holds || context.calls.iter().any(is_accepted) {
            return None;
        }
        let request = context.request(&it.call);
        let place = context.quote(context.place(thread, next + 1)?)?;
        let text = format!(
            "{request} at {} {failure}, and {} goes on to {place}",
            context.time(issued),
            phrase::thread(program, thread)
        );
        // A lost message has a fact of its own, which leads to the end of the lease.
        Some(match context.trace.steps[it.position].faults {
            0 => Fact::new(Rank::Reason, next, text),
            _ => Fact::new(Rank::Background, next.max(party.lost.unwrap_or(0)), text),
        })
    })
}
