//! The sentences of an explanation that say why a client acts as holder although it has lost the lock, or never had it.
//!
//! An explanation is the paragraph that states the cause of a counterexample. The functions here propose `Fact`s, which
//! are sentences with a rank, or return `None` if the trace does not show their case. `facts` chooses among them.
//!
//! - A *party* is a client that the violation involves, with the steps in which it got and lost the lock. Its *action*,
//!   if it has one, is its part in the violation, such as a write.
//! - A client *has* the lock while a quorum of servers records it as holder. It *believes*, or *acts as holder*, from
//!   its `hold` to its `drop`, and with `hold while TIMER` only while that timer runs. The two can differ.
//! - A *notice* is a message that a service sends to a client with `notify`.
//! - A *position* is an index into the steps of the trace. So are `lost`, `until` and `held`.
//! - In a model with a *storage*, the library supplies the clients' work. The user has not seen that code, so the
//!   sentences describe it in other words.

use fencepost_document::collections::IntoTree;
use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{DataId, Expr, Instruction, LockId};
use fencepost_oracle::Action;
use fencepost_semantics::interpreter::journal::{Location, Scope};
use fencepost_semantics::interpreter::{Event, Observation, Response, Value};

use super::conditions::Test;
use super::context::Context;
use super::facts::{Fact, Rank, Subject};
use super::parties::Party;
use crate::calls::Stage;
use crate::phrase::{self, plain};
use crate::{changes, time, timers, variables};

/// How a party comes to act after it loses the lock in the step `lost`. `None` if it simply goes on.
pub(super) fn after_loss(context: &Context<'_>, party: &Party, lost: usize) -> Option<Fact> {
    let (trace, lock, name) = (context.trace, party.lock?, context.name(party.client));
    let until = party.action.map_or(party.until, |it| it.issued);
    // An action that was issued by the time of the loss needs no wrong belief, only a delay.
    if until <= lost {
        let action = party.action.filter(|it| lost < it.step)?;
        let sent = (context.shows(until)).then(|| format!(", sent at {},", context.time(until)));
        let text = format!(
            "{}{} is still in flight",
            context.actor(action.step),
            sent.unwrap_or_default()
        );
        let fact = Fact::new(Rank::Cause, lost, text).of_access(true);
        return Some(fact.about(Some(Subject::Delay)));
    }
    // `dropped` is the last step in which the party stops believing that it holds the lock, and `regained` is the first step after
    // the loss in which it gets a quorum again.
    let believes = |at| trace.before(at).believes[usize::from(party.client)][usize::from(lock)];
    let dropped = (party.acquired?..until).rfind(|it| believes(*it) && !believes(it + 1));
    let regained = (lost..until).find(|it| trace.has_quorum(it + 1, party.client, lock));
    let (position, text) = if let Some((dropped, thread)) =
        dropped.zip(party.action.and(party.thread))
        && trace.steps[dropped].thread() != Some(thread)
        && (dropped..=until).all(|it| context.place(thread, it).is_some())
    {
        // Time or other code has ended the belief, but has not stopped the thread that issues the action.
        let line = context.last_run(dropped, |it| matches!(it, Instruction::Drop(_)));
        let actor = phrase::thread_of_several(context.program, thread)
            .map_or(name.to_string(), |it| format!("its {it}"));
        let at = context.time(dropped);
        let text = match ended_timer(context, party, dropped..until) {
            Some(_) if context.has_storage() => {
                format!("{name}'s own deadline passes at {at}, but {name} keeps working")
            }
            Some((timer, true)) => {
                format!("{name}'s `{timer}` timer ends at {at}, but {actor} has already checked it")
            }
            Some((timer, false)) => {
                format!("{name}'s `{timer}` timer ends at {at}, but {actor} keeps working")
            }
            None if context.has_storage() => {
                format!("{name} gives up the lock at {at}, but keeps working")
            }
            None => format!(
                "{name} gives up the lock at {at}{}, but {actor} keeps working",
                context.cite(line)
            ),
        };
        (dropped, text)
    } else if let Some(position) = regained {
        let (actor, lock) = (context.actor(position), phrase::lock(context.program, lock));
        (
            position,
            format!("{actor} gets {lock} again at {}", context.time(position)),
        )
    } else if let Some(held) = (lost + 1..until).rfind(|it| !believes(*it) && believes(it + 1)) {
        (
            held,
            format!(
                "{name} starts to believe that it holds the lock at {}",
                context.time(held)
            ),
        )
    } else {
        return party.thread.and(refusal(context, party, lock, lost..until));
    };
    Some(Fact::new(Rank::Reason, position, text).naming_times([position]))
}

/// The name of the timer of the party's `hold while`, if the passing of time ends that timer in the first of these steps. The flag
/// says whether the party's thread last tested the timer before it ended.
fn ended_timer(
    context: &Context<'_>,
    party: &Party,
    steps: std::ops::Range<usize>,
) -> Option<(String, bool)> {
    let (trace, program) = (context.trace, context.program);
    if !matches!(trace.steps[steps.start].event, Event::Tick | Event::Time(_)) {
        return None;
    }
    let is_hold = |it: &Instruction| party.lock.is_some_and(|lock| it.holds(lock));
    let own = (0..steps.start).filter(|it| trace.steps[*it].is_step_of(program, party.client));
    let (held, line) = own
        .rev()
        .find_map(|it| Some((it, context.last_run(it, is_hold)?)))?;
    let Instruction::Hold {
        while_: Some(timer),
        ..
    } = trace.instruction(line)?
    else {
        return None;
    };
    let is_timer = |it: &Expr| matches!(it, Expr::IsRunning(place) if place == timer);
    let is_test = |it: &Instruction| matches!(it, Instruction::Branch(condition, _) if condition.subexpressions().any(is_timer));
    let tested = (held..=steps.end).rfind(|it| {
        trace.steps[*it].thread() == party.thread && context.last_run(*it, is_test).is_some()
    });
    let name = phrase::own_variable(program, party.client, line.0, timer.base)?;
    Some((name, tested.is_some_and(|it| it < steps.start)))
}

/// The fact that the party's last request to the lock service in these steps is refused by all servers that execute it.
fn refusal(
    context: &Context<'_>,
    party: &Party,
    lock: LockId,
    steps: std::ops::Range<usize>,
) -> Option<Fact> {
    let program = context.program;
    let request = context.calls.iter().rfind(|it| {
        steps.contains(&it.position)
            && matches!(it.call.stage, Stage::Executed(_))
            && it.call.service == program.locks[lock].service
            && program.client_of(it.call.thread) == party.client
    })?;
    let position = request.position;
    let text = format!(
        "{} is rejected at {}{}",
        context.actor(position),
        context.time(position),
        context.cite(context.call_site(request))
    );
    context
        .all_answer(position, Response::No)
        .then(|| Fact::new(Rank::Reason, position, text).naming_times([position]))
}

/// The fact that a timer of the party is still running when the party acts as holder without the lock, or without any lease. It names
/// the timer of the party's `hold while`, or else the timer that runs longest.
pub(super) fn running_timer(context: &Context<'_>, party: &Party) -> Option<Fact> {
    let client = (!context.has_storage()).then_some(party.client)?;
    let believes =
        |it: &usize| context.trace.steps[*it].after.believes[usize::from(client)].contains(&true);
    let (rank, position) = match party.lock {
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
    let mut of_holds = Vec::new();
    for code in program.codes_of(client) {
        for line in &program.codes[code].lines {
            if let Instruction::Hold {
                while_: Some(timer),
                ..
            } = line
            {
                of_holds.extend(phrase::own_variable(program, client, code, timer.base));
            }
        }
    }
    let (left, timer) = (timers.into_iter())
        .max_by_key(|(left, timer)| (of_holds.contains(&changes::part(program, timer).0), *left))?;
    let started = context.last_store(&timer, position + 1)?;
    let is_restart = timers::outlasting_restarts(context.trace)
        .iter()
        .any(|restart| restart.position == started && restart.timer == timer);
    // A timer in ticks counts on its own clock.
    let has_own_clock = program.timing.is_none() && !program.adversary.clocks.all.is_empty();
    let rest = if has_own_clock {
        format!(
            "has {} left at {}",
            time::duration(program, left),
            context.time(position)
        )
    } else {
        format!(
            "is due at {}",
            time::instant(program, context.tick(position) + left)
        )
    };
    let (name, timer) = (context.name(client), changes::part(program, &timer).0);
    let takes_answer =
        context.trace.steps[started].observes(|it| matches!(it, Observation::Heard { .. }));
    let set = if is_restart { "restarted" } else { "set" };
    let when = if takes_answer {
        " after the response"
    } else {
        ""
    };
    let text = format!(
        "{name}'s timer `{timer}`, {set}{when} at {}, {rest}",
        context.time(started)
    );
    let times = [started]
        .into_iter()
        .chain(has_own_clock.then_some(position));
    Some(
        Fact::new(rank, position, text)
            .naming_times(times)
            .about(is_restart.then_some(Subject::TimerRestart)),
    )
}

/// States that the code which ends a party's lease notifies the party too late, or could notify it but does not.
pub(super) fn late_notice(context: &Context<'_>, party: &Party, lost: usize) -> Option<Fact> {
    let (program, step) = (context.program, &context.trace.steps[lost]);
    let sent = step.seen.iter().find_map(|seen| match *seen {
        Observation::Notified(client, notice) if client == party.client => Some(notice),
        _ => None,
    });
    let Some(id) = sent else {
        // A missing notice explains something only if a routine of this step has a `notify` that it has skipped.
        let notifies = |it: &Instruction| matches!(it, Instruction::Notify { .. });
        if step.client(program) == Some(party.client) || context.last_run(lost, notifies).is_some()
        {
            return None;
        }
        let mut codes = step.lines.iter().map(|it| it.0);
        let code = codes.find(|it| program.codes[*it].lines.iter().any(notifies))?;
        let test = Test::last_in(context, lost, code)?.describe()?;
        return Some(Fact::new(
            Rank::Reason,
            lost,
            format!("No notification is sent after {test}"),
        ));
    };
    let taken = context.first_observing(lost..party.until, |it| {
        *it == Observation::TookNotice(party.client, id)
    });
    let (name, notice) = (context.name(party.client), notice(context, lost, id));
    let text = match taken {
        Some(taken) => format!("{name} gets {notice} at {}", context.time(taken)),
        None => format!("{name} does not get {notice} in time"),
    };
    Some(Fact::new(Rank::Reason, taken.unwrap_or(lost), text).naming_times(taken))
}

/// Names a notice that this step sends, as in "the notice `lost` (line 18)".
fn notice(context: &Context<'_>, position: usize, id: u8) -> String {
    let line = context.last_run(
        position,
        |it| matches!(it, Instruction::Notify { notice, .. } if *notice == id),
    );
    let name = plain(&context.program.notices[usize::from(id)].name);
    format!("the notification `{name}`{}", context.cite(line))
}

/// States that a party's thread acts without asking for the lock, or shares the lock of another thread.
pub(super) fn has_not_asked(context: &Context<'_>, party: &Party, all: &[Party]) -> Option<Fact> {
    let (program, lock, thread) = (context.program, party.lock?, party.thread?);
    let service = program.locks[lock].service;
    let asks = context
        .calls
        .iter()
        .any(|it| it.call.service == service && program.sender(it.call.thread) == thread);
    let has_sibling = all
        .iter()
        .any(|it| it.client == party.client && it.thread != party.thread);
    let text = format!(
        "{} has not asked for {}{}",
        phrase::thread(program, thread),
        phrase::lock(program, lock),
        if has_sibling { " itself" } else { "" }
    );
    (!asks && (has_sibling || party.acquired.is_none()))
        .then(|| Fact::new(Rank::Cause, party.until, text))
}

/// The facts for a party that executes `hold` without a grant: the `hold` itself, the test before it, and what decided that test.
pub(super) fn without_grant(context: &Context<'_>, party: &Party) -> Option<Vec<Fact>> {
    let (trace, lock, held) = (context.trace, party.lock?, party.last_hold(context)?);
    let has_quorum = |it| trace.has_quorum(it, party.client, lock);
    if party.acquired.is_some() || has_quorum(held) || has_quorum(held + 1) {
        return None;
    }
    let leases = trace.steps[held].after.holders[usize::from(lock)].iter();
    let share = match leases.filter(|it| **it == Some(party.client)).count() {
        0 => String::new(),
        count => format!(
            " with {count} of {} leases",
            phrase::servers_of(context.program, lock)
        ),
    };
    let test = Test::before_hold(context, held);
    let after = test.and_then(|it| context.quote(it.at)).unwrap_or_default();
    let text = format!(
        "{} wrongly believes at {} that it holds the lock{share}{}",
        context.name(party.client),
        context.time(held),
        phrase::prefixed(", after ", &after)
    );
    let reasons = [
        refusal(context, party, lock, 0..held + 1),
        test.and_then(|it| wake_up(context, it.position).or_else(|| it.last_write(0))),
    ];
    Some(
        reasons
            .into_iter()
            .flatten()
            .chain([Fact::new(Rank::Cause, held, text)])
            .collect(),
    )
}

/// The lock and the write of a party that has not obtained that lock.
fn unlocked_write(context: &Context<'_>, party: &Party) -> Option<(LockId, Action)> {
    let (lock, write) = party.lock.zip(party.action)?;
    // One step can take the lock, write and release it.
    let holds = |position: usize| {
        let is_grant = |seen: &Observation| matches!(*seen, Observation::Granted { lock: of, client, .. } if (of, client) == (lock, party.client));
        context.trace.has_quorum(position, party.client, lock)
            || context.trace.steps[position].observes(is_grant)
    };
    (party.acquired.is_none() && !(write.issued..=write.step).any(holds)).then_some((lock, write))
}

/// The refusal after which a party goes on without the lock.
pub(super) fn ignored_refusal(context: &Context<'_>, party: &Party) -> Option<Fact> {
    let (lock, write) = unlocked_write(context, party)?;
    let wanted = Observation::Wanted(party.client, lock);
    let attempt = context.last_observing(0..write.issued, |seen| *seen == wanted)?;
    refusal(context, party, lock, attempt..write.issued)
}

/// Which of these writers of a value have not obtained its lock.
pub(super) fn writes_without_grant(
    context: &Context<'_>,
    data: DataId,
    writers: &[&Party],
) -> Option<Fact> {
    let writes = (writers.iter()).filter_map(|party| unlocked_write(context, party));
    let (lock, last) = writes.clone().max_by_key(|(_, write)| write.step)?;
    let clients = writes.filter_map(|(of, write)| (of == lock).then_some(write.client));
    let clients = Vec::from_iter(clients.into_set());
    let verb = if clients.len() == 1 {
        "writes"
    } else {
        "write"
    };
    let text = format!(
        "{} {verb}{} without holding {}",
        phrase::names(context.program, &clients),
        phrase::prefixed(" ", &context.value_name(data).unwrap_or_default()),
        phrase::lock(context.program, lock)
    );
    let fact = Fact::new(Rank::Cause, last.step, text).of_access(true);
    Some(fact.about(Some(Subject::NoGrant)))
}

/// Who sent the notice that a step takes.
fn wake_up(context: &Context<'_>, position: usize) -> Option<Fact> {
    let (client, id) = context.trace.steps[position]
        .seen
        .iter()
        .find_map(|seen| match *seen {
            Observation::TookNotice(client, id) => Some((client, id)),
            _ => None,
        })?;
    let sent =
        context.last_observing(0..position, |it| *it == Observation::Notified(client, id))?;
    let text = format!(
        "{} wakes {} with {}",
        context.actor(sent),
        context.name(client),
        notice(context, sent, id)
    );
    Some(Fact::new(Rank::Reason, sent, text))
}
