//! Estimates the capacity of each *link*, the connection from a sender to a server: how many messages can be in flight on it.
//!
//! A state has a fixed amount of space for each link. The capacity is the number of messages that can be sent during the lifetime
//! of one message. It is found by dynamic programming over a thread's *yield points*, the lines at which the thread can be
//! suspended (`Code::rests`). A *step* is the code from one yield point to the next. The estimate is capped, and operations can wait
//! longer than estimated, so execution must still detect a full link.
//!
//! Time passes in whole *ticks*, except in a *timed* program, which has real durations. In *lockstep*, a thread takes one step per
//! tick, whereas with *fast steps* it can take any number. The *weight* of an operation is the number of messages that one call of
//! the operation causes on the link in question.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;

use crate::failed_calls::fails_at_any_time;
use crate::program::clocks::ClockOwner;
use crate::program::control_flow::successors;
use crate::program::{
    Call, CallTarget, Code, CodeId, Expr, Instruction, Literal, Machine, Pc, Program, Sender,
    ServiceId, ThreadId, Ticks,
};

/// The cap on any link's capacity.
const MAX_IN_FLIGHT: u8 = 12;

/// The capacities to which a search enlarges full links. A timed program begins with the first capacity, because its threads can
/// take any number of steps at one instant, so that no estimate follows from the delay.
pub(crate) const CAPACITIES: [u8; 3] = [4, 8, MAX_IN_FLIGHT];

/// With fast steps, a loop can send endlessly in one tick. Its link then begins with room for this many more messages than in
/// lockstep.
const BURST: u8 = 2;

/// The estimated duration of a wait without a constant bound.
const ESTIMATED_WAIT: Ticks = 2;

/// The weight of each operation, by its service and its number. The weight of an operation that is not listed is 0.
type Weights = BTreeMap<(ServiceId, u8), u8>;

/// The capacity of the link from a sender to each server of a service.
pub(crate) fn of(program: &Program, from: Sender, service: ServiceId) -> u8 {
    let Some(delay) = program.network.delay(service) else {
        return 0;
    };
    // `asked` has the operations that the link can carry, and `more` is a number of extra ticks in a message's lifetime.
    let (asked, more) = match from.server {
        None => (unit_weights(program, service), 0),
        // A server may forward a new message before an earlier one is delivered in the same tick.
        Some((by, _)) => (forwarded_operations(program, by, service), 1),
    };
    let sent_in = |ticks| match from.server {
        None => sent(program, from.thread, &asked, ticks),
        Some((by, _)) => {
            let weights = forwarding_weights(program, by, &asked);
            executed(program, from.thread, by, &weights, ticks, 0)
        }
    };
    let is_timed = program.timing.is_some();
    let ticks = if is_timed {
        // Only whether anything is sent matters, and any positive window shows that.
        1
    } else {
        delay.most + longest_at_server(program, &asked, |_| true) + more
    };
    let all = sent_in(ticks);
    let least = program.network.least_room;
    let timed = is_timed.then_some(least.max(CAPACITIES[0]));
    // The model can set the capacity itself, with `under-way`. A link on which nothing is sent needs no space.
    if let Some(room) = delay.under_way.or(timed) {
        return if all > 0 { room } else { 0 };
    }
    // `doubles` is how many messages the network may duplicate. A duplicate stays in flight for one more delay.
    let copies = match program.adversary.doubles(service) {
        Some(0) => 0,
        doubles => usize::from(doubles.unwrap_or(u16::MAX)).min(sent_in(ticks + delay.most)),
    };
    if all > 0 {
        capped(all + copies).max(least)
    } else {
        0
    }
}

fn capped(messages: usize) -> u8 {
    u8::try_from(messages).unwrap_or(u8::MAX).min(MAX_IN_FLIGHT)
}

/// All operations of a service, each with weight 1.
fn unit_weights(program: &Program, service: ServiceId) -> Weights {
    let operations = &program.services[service].operations;
    let operations = (0..).zip(operations);
    operations
        .map(|(operation, _)| ((service, operation), 1))
        .into_map()
}

/// The operations of `service` that service `by` sends to, each with weight 1.
fn forwarded_operations(program: &Program, by: ServiceId, service: ServiceId) -> Weights {
    let operations = &program.services[by].operations;
    let codes = operations.iter().map(|operation| operation.code);
    let lines = codes.flat_map(|code| &program.codes[code].lines);
    let sent = lines.filter_map(|line| match line {
        Instruction::Send(call) if call.service == service => Some((service, call.operation)),
        _ => None,
    });
    sent.map(|operation| (operation, 1)).into_map()
}

/// Weights the operations of `by` by the messages they send.
fn forwarding_weights(program: &Program, by: ServiceId, weights: &Weights) -> Weights {
    let operations = (0..).zip(&program.services[by].operations);
    let sends = operations.map(|(number, operation)| {
        let sent = sent_by(program, operation.code, weights);
        ((by, number), capped(sent))
    });
    sends.filter(|(_, sent)| *sent > 0).into_map()
}

/// The total weight that one server can execute on behalf of a thread within `ticks`. Cyclic
/// forwarding gets the maximum.
fn executed(
    program: &Program,
    thread: ThreadId,
    service: ServiceId,
    weights: &Weights,
    ticks: Ticks,
    depth: usize,
) -> usize {
    if weights.is_empty() {
        return 0;
    }
    let operations = program.services.iter().map(|it| it.operations.len());
    if depth > operations.sum() {
        return MAX_IN_FLIGHT.into();
    }
    let sends = |line: &Instruction| matches!(line, Instruction::Send(_));
    let waits = longest_at_server(program, weights, sends);
    let delay = program.network.delay(service);
    let spread = match delay {
        None => 0,
        Some(delay) if program.adversary.doubles(service) != Some(0) => 2 * delay.most,
        Some(delay) => delay.most - delay.least,
    };
    // Variable delay compresses a longer sending window into this one.
    let ticks = ticks + waits + spread;
    // With unbounded delay, all in-flight messages may arrive together.
    let backlog = delay.filter(|delay| delay.endless);
    let backlog = backlog.and_then(|delay| delay.under_way).unwrap_or(0);
    let backlog = usize::from(backlog) * usize::from(weights.values().copied().max().unwrap_or(0));
    let mut all = sent(program, thread, weights, ticks) + backlog;
    for (other, known) in program.services.iter_enumerated() {
        if all < MAX_IN_FLIGHT.into() {
            let weights = forwarding_weights(program, other, weights);
            let each = executed(program, thread, other, &weights, ticks, depth + 1);
            all += usize::from(known.servers) * each;
        }
    }
    let times = match program.adversary.doubles(service) {
        Some(0) => 1,
        _ => 2,
    };
    (all * times).min(MAX_IN_FLIGHT.into())
}

/// The weight that a thread can send within `ticks`.
fn sent(program: &Program, thread: ThreadId, weights: &Weights, ticks: Ticks) -> usize {
    let it = &program.threads[thread];
    let client = &program.clients[it.client];
    let sent_by = |code| sent_by(program, code, weights);
    let at_least = sent_by(it.code).min(1);
    // Handlers send on behalf of the first thread, at most once per tick.
    let kind = &program.kinds[usize::from(client.kind)];
    let handlers = kind.handlers.iter();
    let handlers = handlers.filter(|_| client.threads.start == thread);
    let by_handlers: usize = handlers.map(|handler| sent_by(handler.code)).sum();
    let restarts = program.is_started(kind, it.number)
        || program.adversary.can_restart(Machine::Node(client.node));
    let with_steps_of = |step| max_sent(program, thread, weights, ticks, restarts, step);
    // `with_steps_of` takes the shortest duration of a step: 0 ticks with fast steps, and 1 tick in lockstep.
    let own = match program.mode.has_fast_steps.then(|| with_steps_of(0)) {
        None => with_steps_of(1),
        Some(MAX_IN_FLIGHT) => with_steps_of(1) + BURST,
        Some(fast) => fast,
    };
    usize::from(own).max(at_least) + by_handlers * usize::from(ticks)
}

/// The total weight of a routine, if each of its lines runs once.
fn sent_by(program: &Program, code: CodeId, weights: &Weights) -> usize {
    let lines = program.codes[code].lines.iter();
    lines.map(|line| weight(line, weights)).sum()
}

fn weight(line: &Instruction, weights: &Weights) -> usize {
    let (Instruction::Call(call) | Instruction::Send(call)) = line else {
        return 0;
    };
    let weight = weights.get(&(call.service, call.operation));
    weight.copied().unwrap_or(0).into()
}

/// The longest real time one of these operations takes to reach its last instruction that satisfies
/// `is_last`.
fn longest_at_server(
    program: &Program,
    operations: &Weights,
    is_last: impl Fn(&Instruction) -> bool,
) -> Ticks {
    if program.timing.is_some() {
        return 0;
    }
    let stays = |line: &Instruction| match line {
        Instruction::Wait {
            most: Some(Expr::Value(Literal::Number(max))),
            ..
        } => Ticks::try_from(*max).unwrap_or(ESTIMATED_WAIT),
        Instruction::Wait { .. } | Instruction::WaitUntil(_) => ESTIMATED_WAIT,
        _ => 0,
    };
    let clocks = &program.adversary.clocks;
    let each = operations.keys().map(|(service, operation)| {
        let known = &program.services[*service].operations[usize::from(*operation)];
        let lines = &program.codes[known.code].lines;
        let last = lines.iter().rposition(&is_last).unwrap_or(0);
        let own = match lines[..last].iter().map(stays).sum() {
            0 => return 0,
            own => clocks.set_back().saturating_add(own),
        };
        let of_service = clocks.all.iter().filter(|clock| clock.of.is_of(*service));
        let rates = of_service.flat_map(|clock| clock.beats.iter().map(|phase| phase.rate));
        rates.map(|rate| rate.lasts(own)).max().unwrap_or(own)
    });
    each.max().unwrap_or(0)
}

/// The minimum number of ticks a thread stays at an instruction, if a step takes no time.
fn min_stay(program: &Program, thread: ThreadId, line: Option<&Instruction>) -> Ticks {
    let node = program.node_of(thread);
    let keeps_time = program
        .adversary
        .clocks
        .of(ClockOwner::Node(node))
        .is_none();
    let length = |expr: &Expr| match expr {
        Expr::Value(Literal::Number(ticks)) if keeps_time => Ticks::try_from(*ticks).unwrap_or(1),
        _ => 1,
    };
    match line {
        Some(Instruction::Wait { least: min, .. }) => length(min).max(1),
        // A round trip, unless the quorum is unreachable from the start.
        Some(Instruction::Call(call))
            if (1..=min_targets(program, call)).contains(&call.enough) =>
        {
            let delay = program.network.delay(call.service);
            // A call can fail as soon as its request is lost.
            let legs = if fails_at_any_time(program, call) {
                1
            } else {
                2
            };
            let travels = delay.map_or(0, |delay| legs * delay.least);
            travels.min(call.within.as_ref().map_or(travels, length))
        }
        _ => 0,
    }
}

/// The minimum number of servers called.
pub(crate) fn min_targets(program: &Program, call: &Call) -> u8 {
    let servers = program.services[call.service].servers;
    match call.to {
        CallTarget::All => servers,
        CallTarget::Others => servers - 1,
        CallTarget::One(_) | CallTarget::AnyOne => 1,
        CallTarget::Those(..) => 0,
    }
}

/// The greatest weight that a thread's own code can send within `ticks`, if each step takes at least `shortest_step` ticks.
/// `restarts` says whether the thread can be sent back to its beginning at any time.
fn max_sent(
    program: &Program,
    thread: ThreadId,
    weights: &Weights,
    ticks: Ticks,
    restarts: bool,
    shortest_step: Ticks,
) -> u8 {
    let code = program.threads[thread].code;
    let code = &program.codes[code];
    let pcs: Vec<Pc> = code.rests.iter().map(|point| point.pc).collect();
    let step_from = |pc: &Pc| (*pc, step(code, &pcs, *pc, weights));
    let steps: BTreeMap<Pc, BTreeMap<Pc, u8>> = pcs.iter().map(step_from).into_map();
    let start = code.first_wait().map_or(code.rests_first(), |it| it.pc);
    // `sent[t][pc]`: the maximum sent from yield point `pc` within `t` ticks.
    let mut sent: Vec<BTreeMap<Pc, u8>> = vec![BTreeMap::new(); usize::from(ticks) + 1];
    let mut left = 1;
    while left < sent.len() {
        let later = |pc: Pc, points: Ticks| {
            let then = left.checked_sub(points.into());
            let known = then.and_then(|left| sent[left].get(&pc));
            known.copied().unwrap_or(0)
        };
        let after_restart = if restarts {
            later(start, shortest_step)
        } else {
            0
        };
        let now = steps.iter().map(|(pc, ends)| {
            let each = ends.iter().map(|(end, now)| {
                let line = code.lines.get(usize::from(*end));
                let stay = min_stay(program, thread, line).max(shortest_step);
                now + later(*end, stay).max(after_restart)
            });
            (*pc, each.max().unwrap_or(0).min(MAX_IN_FLIGHT))
        });
        let now = now.collect();
        // Steps that take no time make a row depend on itself.
        if sent[left] == now {
            left += 1;
        } else {
            sent[left] = now;
        }
    }
    let last = sent.last().into_iter().flat_map(BTreeMap::values);
    last.copied().max().unwrap_or(0)
}

/// The possible ends of a step, each with the maximum weight sent on a path to it.
fn step(code: &Code, points: &[Pc], from: Pc, weights: &Weights) -> BTreeMap<Pc, u8> {
    // A place is the index of an instruction, whether the thread is resuming from that instruction, and whether the step has
    // already acted or passed a label.
    type Place = (usize, bool, bool);
    let mut max: BTreeMap<Place, u8> = [((usize::from(from), true, false), 0)].into_map();
    let mut todo: Vec<Place> = max.keys().copied().collect();
    if from == code.rests_first() {
        // Nothing has been called yet.
        max.insert((usize::from(from), false, false), 0);
        todo.push((usize::from(from), false, false));
    }
    let mut ends = BTreeMap::new();
    while let Some(place) = todo.pop() {
        let (at, is_leaving, is_busy) = place;
        let Some(line) = code.lines.get(at) else {
            continue;
        };
        let sent = max[&place];
        let pc = Pc::try_from(at).unwrap_or(Pc::MAX);
        let sends = if is_leaving { 0 } else { weight(line, weights) };
        let sent = capped(usize::from(sent) + sends);
        let yields_here = match line {
            Instruction::Step => is_busy,
            _ => points.contains(&pc) && !is_leaving,
        };
        if yields_here || matches!(line, Instruction::Stop | Instruction::End) {
            let end = ends.entry(pc).or_insert(0);
            *end = sent.max(*end);
        }
        // The entry point is a yield point whatever its instruction, but only some instructions stop a running thread.
        if yields_here && (line.ends_step() || line.can_wait()) {
            continue;
        }
        // A label that follows only tests takes no time, so it counts as part of this step.
        let goes_on = match line {
            Instruction::Either(targets) => targets.len() == 1,
            _ => matches!(
                line,
                Instruction::Jump(_) | Instruction::Branch(..) | Instruction::Under(_)
            ),
        };
        let is_busy = is_busy || !(goes_on || is_leaving && !matches!(line, Instruction::Step));
        for next in successors(&code.lines, at) {
            let next = (next, false, is_busy);
            if max.get(&next).is_none_or(|known| *known < sent) {
                max.insert(next, sent);
                todo.push(next);
            }
        }
    }
    ends
}
