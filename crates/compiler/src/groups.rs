//! What can happen next, in the order in which a state lists it.

use std::collections::BTreeMap;

use fencepost_language::program::{
    Domain, Instruction, Machine, PauseTarget, Pc, Place, Program, Type,
};
use fencepost_semantics::property::{Monitors, marks};

use super::code::{Is, Op, Routine};
use super::kind::{Due, GroupKind, Ready};
use super::layout::{Layout, bindings, first_rest, member, server_name};
use super::lower::Lower;
use super::up::while_up;
use super::value::{Shape, Val};
use super::world::{ActAt, FaultAt, Promise, World};

/// Everything that can keep the tick from ending.
pub(super) fn dues(world: &World) -> Vec<Due> {
    let mut dues = Vec::new();
    let threads = (0u8..).zip(&world.any_pace).filter(|(_, any)| !**any);
    dues.extend(threads.map(|(thread, _)| Due::Thread(thread)));
    for (client, boxes) in (0u8..).zip(&world.layout.notices) {
        let handlers = (0u8..).zip(world.handlers_of(client.into()));
        dues.extend(handlers.map(|(handler, _)| Due::Handler(client, handler)));
        let is_late = |slots: &Option<super::layout::NoticeSlots>| {
            slots.as_ref().is_some_and(|slots| slots.within > 0)
        };
        let late = (0u8..).zip(boxes).filter(|(_, slots)| is_late(slots));
        dues.extend(late.map(|(notice, _)| Due::Notice(client, notice)));
    }
    for ((thread, call), servers) in &world.calls {
        let servers = (0u8..).zip(servers);
        dues.extend(servers.map(|(server, _)| Due::Operation(*thread, *call, server)));
    }
    dues.extend((0..world.layout.links.len()).map(Due::Link));
    let letters = world.layout.letters.iter().enumerate();
    let can_wait = |letter: &super::layout::LetterSlots| {
        letter
            .operations
            .iter()
            .flatten()
            .any(|slots| slots.rests > 0)
    };
    let waiting = letters.filter(|(_, letter)| can_wait(letter));
    dues.extend(waiting.map(|(at, _)| Due::Letter(at)));
    dues.extend((0..world.acts.len()).map(Due::Act));
    dues.extend(world.layout.not_begun.map(|_| Due::Beginning));
    dues
}

/// All groups, in order: client by client, then notices, services, and what can crash.
pub(super) fn kinds(world: &World) -> Vec<GroupKind> {
    let program = &world.program;
    let mut kinds = Vec::new();
    for (number, client) in (0u8..).zip(&program.clients) {
        let pauses = pauses_of_client(world, number);
        kinds.extend(pauses.iter().map(|pause| GroupKind::Resume(*pause)));
        for thread in client.threads.clone() {
            let rests = 0..world.ready[usize::from(thread)].len();
            let rests = rests.filter_map(|rest| u16::try_from(rest).ok());
            kinds.extend(rests.map(|rest| GroupKind::Act { thread, rest }));
        }
        let handlers = (0u8..).zip(world.handlers_of(number.into()));
        kinds.extend(handlers.map(|(handler, _)| GroupKind::Handle {
            client: number,
            handler,
        }));
        for ((thread, call), servers) in &world.calls {
            if client.threads.contains(thread) {
                let servers = (0u8..).zip(servers);
                kinds.extend(servers.map(|(server, _)| GroupKind::Proceed {
                    thread: *thread,
                    call: *call,
                    server,
                }));
            }
        }
        for (at, letter) in world.layout.letters.iter().enumerate() {
            let link = &program.network.links[letter.link];
            if client.threads.contains(&link.from.thread) {
                kinds.push(GroupKind::Deliver(at));
            }
        }
        kinds.extend(pauses.iter().map(|pause| GroupKind::Pause(*pause)));
    }
    for (client, boxes) in (0u8..).zip(&world.layout.notices) {
        for (notice, slots) in (0u8..).zip(boxes) {
            if slots.as_ref().is_some_and(|slots| slots.within > 0) {
                kinds.push(GroupKind::Arrive { client, notice });
            }
        }
    }
    kinds.extend((0..world.acts.len()).map(GroupKind::Serve));
    kinds.extend((0..world.faults.len()).map(GroupKind::Fault));
    for (at, machine) in world.layout.machines.iter().enumerate() {
        if !machine.crashes.is_empty() {
            kinds.push(GroupKind::Recover(at));
        }
        if !machine.restarts.is_empty() {
            kinds.push(GroupKind::Restart(at));
        }
        if !machine.crashes.is_empty() {
            kinds.push(GroupKind::Crash(at));
        }
    }
    if world.layout.partition.is_some() {
        kinds.extend([GroupKind::Heal, GroupKind::Part]);
    }
    kinds.extend(world.layout.not_begun.map(|_| GroupKind::Begin));
    for (rule, jumps) in program.adversary.clocks.jumps.iter().enumerate() {
        let clocks = jumps.of.iter().filter(|_| jumps.times != Some(0));
        kinds.extend(clocks.map(|clock| GroupKind::Jump {
            rule,
            clock: *clock,
        }));
    }
    kinds
}

/// The pauses of a client: of its node, if it is the first client there, then of its threads.
fn pauses_of_client(world: &World, client: u8) -> Vec<usize> {
    let program = &world.program;
    let known = &program.clients[usize::from(client)];
    let is_first = program
        .clients
        .iter()
        .position(|other| other.node == known.node)
        == Some(usize::from(client));
    let node = is_first.then_some(PauseTarget::Node(known.node));
    let threads = known.threads.clone().map(PauseTarget::Thread);
    node.into_iter()
        .chain(threads)
        .filter_map(|of| world.layout.pauses.iter().position(|pause| pause.of == of))
        .collect()
}

/// What people call a group.
pub(super) fn label(world: &World, kind: &GroupKind) -> String {
    let program = &world.program;
    let paused = |pause: usize| match world.layout.pauses[pause].of {
        PauseTarget::Node(node) => program.nodes[usize::from(node)].name.clone(),
        PauseTarget::Thread(thread) => program.thread_name(thread),
    };
    let machine = |at: usize| program.machine_name(world.layout.machines[at].of);
    let bound =
        |name: &str, service: u8, server: u8, each: bool, binders: &[Domain], bound: &[Val]| {
            let service = &program.services[usize::from(service)];
            let servers = if each { service.servers } else { 1 };
            let name = server_name(&service.name, servers, server, name);
            binders
                .iter()
                .zip(bound)
                .fold(name, |name, (domain, value)| {
                    format!("{name} [{}]", value_name(program, domain, value))
                })
        };
    match kind {
        GroupKind::Resume(pause) => format!("{} goes on", paused(*pause)),
        GroupKind::Pause(pause) => format!("{} pauses", paused(*pause)),
        GroupKind::Act { thread, rest } => {
            let code = &program.codes[usize::from(program.threads[usize::from(*thread)].code)];
            let rest = &code.rests[usize::from(*rest)];
            let label = rest
                .label
                .clone()
                .unwrap_or_else(|| format!("line {}", rest.pc));
            format!("{}: {label}", program.thread_name(*thread))
        }
        GroupKind::Handle { client, handler } => {
            let notice = world.handlers_of((*client).into())[usize::from(*handler)].notice;
            format!(
                "{}: on {}",
                program.clients[usize::from(*client)].name,
                program.notices[usize::from(notice)].name
            )
        }
        GroupKind::Proceed {
            thread,
            call,
            server,
        } => {
            let routine = &world.routines[world.calls[&(*thread, *call)][usize::from(*server)]];
            let code = &program.codes[usize::from(routine.code)].name;
            format!(
                "{code} goes on at server {} for {}",
                server + 1,
                program.thread_name(*thread)
            )
        }
        GroupKind::Deliver(letter) => {
            let name = &world.layout.slots[usize::from(world.layout.letters[*letter].stage)].name;
            format!("{name} goes on")
        }
        GroupKind::Arrive { client, notice } => format!(
            "{} hears {}",
            program.clients[usize::from(*client)].name,
            program.notices[usize::from(*notice)].name
        ),
        GroupKind::Serve(act) => {
            let at = &world.acts[*act];
            let act = &program.services[usize::from(at.service)].acts[usize::from(at.number)];
            bound(
                &act.name,
                at.service,
                at.server,
                act.of_each_server,
                &act.binders,
                &at.bound,
            )
        }
        GroupKind::Recover(at) => format!("{} comes back", machine(*at)),
        GroupKind::Restart(at) => format!("{} restarts", machine(*at)),
        GroupKind::Crash(at) => format!("{} crashes", machine(*at)),
        GroupKind::Part => "a partition begins".into(),
        GroupKind::Heal => "the partition ends".into(),
        GroupKind::Begin => "the beginning is settled".into(),
        GroupKind::Jump { clock, .. } => {
            let clock = &program.adversary.clocks.all[usize::from(*clock)];
            format!("clock of {} jumps", clock.name)
        }
        GroupKind::Fault(fault) => {
            let at = &world.faults[*fault];
            let fault = &program.services[usize::from(at.service)].faults[usize::from(at.number)];
            bound(
                &fault.name,
                at.service,
                at.server,
                fault.of_each_server,
                &fault.binders,
                &at.bound,
            )
        }
    }
}

fn value_name(program: &Program, domain: &Domain, value: &Val) -> String {
    match (domain, value) {
        (Domain::Client, Val::Int(client)) => {
            let client = usize::try_from(*client).unwrap_or(0);
            program
                .clients
                .get(client)
                .map_or_else(String::new, |client| client.name.clone())
        }
        (Domain::Server(_), Val::Int(server)) => (server + 1).to_string(),
        (Domain::YesNo, value) => if value.is_yes() { "yes" } else { "no" }.into(),
        (_, Val::Int(number)) => number.to_string(),
        (_, Val::None | Val::Many(_)) => String::new(),
    }
}

/// The slots and their numbers without each of which a group cannot happen.
pub(super) fn needs(world: &World, kind: &GroupKind) -> Vec<(u16, u16)> {
    let mut needs = own_needs(world, kind);
    let links = &world.layout.links;
    match kind {
        GroupKind::Serve(_) | GroupKind::Deliver(_) => {}
        kind if kind.can_come_first() => {}
        // What has to arrive in a tick comes first.
        _ => needs.extend(links.iter().map(|link| (link.due, 0))),
    }
    needs
}

fn own_needs(world: &World, kind: &GroupKind) -> Vec<(u16, u16)> {
    let acted = |thread: u8| world.layout.threads[usize::from(thread)].acted;
    // A thread that may take its step has taken none in this tick, and is not paused.
    let free = |thread: u8| {
        let paused = world.pauses_of[usize::from(thread)].iter();
        let slots = [acted(thread)].into_iter().chain(paused.copied());
        slots.map(|slot| (slot, 0))
    };
    let nobody_has_acted = || world.layout.threads.iter().map(|thread| (thread.acted, 0));
    let down = |at: usize| world.layout.down(world.layout.machines[at].of).into_iter();
    match kind {
        GroupKind::Resume(pause) => {
            let pause = &world.layout.pauses[*pause];
            let paused = (pause.most == 1).then_some((pause.paused, 1));
            paused.into_iter().chain(nobody_has_acted()).collect()
        }
        GroupKind::Recover(at) => {
            let down = down(*at).map(|slot| (slot, 1));
            down.chain(nobody_has_acted()).collect()
        }
        GroupKind::Restart(at) | GroupKind::Crash(at) => down(*at).map(|slot| (slot, 0)).collect(),
        GroupKind::Pause(pause) => {
            let pause = &world.layout.pauses[*pause];
            let mut needs = vec![(pause.paused, 0)];
            if let [thread] = world.paused_by[&pause.of].as_slice()
                && world.handlers_stopped_by(pause.of).is_empty()
                && !world.idles_as_holder[usize::from(*thread)].contains(&true)
            {
                needs.extend(free(*thread));
            }
            needs
        }
        GroupKind::Act { thread, rest } => {
            let pc = world.layout.threads[usize::from(*thread)].pc;
            std::iter::once((pc, *rest)).chain(free(*thread)).collect()
        }
        GroupKind::Handle { client, handler } => {
            let notice = world.handlers_of((*client).into())[usize::from(*handler)].notice;
            let slots = &world.layout.notices[usize::from(*client)][usize::from(notice)];
            slots.iter().map(|slots| (slots.state, 1)).collect()
        }
        GroupKind::Begin => {
            let not_begun = world.layout.not_begun.iter();
            not_begun.map(|slot| (*slot, 1)).collect()
        }
        GroupKind::Part => {
            let lasts = world.layout.partition.iter();
            lasts.map(|slots| (slots.lasts, 0)).collect()
        }
        GroupKind::Heal => nobody_has_acted().collect(),
        GroupKind::Jump { .. }
        | GroupKind::Proceed { .. }
        | GroupKind::Deliver(_)
        | GroupKind::Arrive { .. }
        | GroupKind::Serve(_)
        | GroupKind::Fault(_) => Vec::new(),
    }
}

/// What each thread executes.
pub(super) fn thread_routines(lower: &mut Lower<'_>) -> Result<Vec<usize>, String> {
    let program = lower.program;
    let mut routines = Vec::new();
    for (number, thread) in (0u8..).zip(&program.threads) {
        let is = Is {
            client: Some(thread.client),
            thread: Some(number),
            ..Is::default()
        };
        routines.push(lower.routine(thread.code, is, &[])?);
    }
    Ok(routines)
}

/// What the handlers of each client execute.
pub(super) fn handler_routines(lower: &mut Lower<'_>) -> Result<Vec<Vec<usize>>, String> {
    let program = lower.program;
    let mut all = Vec::new();
    for (number, client) in (0u8..).zip(&program.clients) {
        let is = Is {
            client: Some(number),
            ..Is::default()
        };
        let mut routines = Vec::new();
        for handler in &program.kinds[usize::from(client.kind)].handlers {
            let arguments = vec![None; usize::from(handler.takes_value)];
            routines.push(lower.routine(handler.code, is, &arguments)?);
        }
        all.push(routines);
    }
    Ok(all)
}

/// Acts and faults happen at each server, or once for the service.
fn places(program: &Program, service: u8, each: bool) -> u8 {
    if each {
        program.services[usize::from(service)].servers
    } else {
        1
    }
}

fn values(binders: &[Domain], bound: &[u8]) -> Vec<Val> {
    binders
        .iter()
        .zip(bound)
        .map(|(domain, at)| member(domain, *at))
        .collect()
}

/// All acts, for each server and all that their binders can stand for.
pub(super) fn acts(lower: &mut Lower<'_>) -> Result<Vec<ActAt>, String> {
    let (program, layout) = (lower.program, lower.layout);
    let mut all = Vec::new();
    for (service, known) in (0u8..).zip(&program.services) {
        for (number, act) in (0u8..).zip(&known.acts) {
            for server in 0..places(program, service, act.of_each_server) {
                for bound in bindings(&layout.shapes(program), &act.binders) {
                    let is = Is {
                        server: Some((service, server)),
                        ..Is::default()
                    };
                    let key = (service, number, server, bound.clone());
                    let bound = values(&act.binders, &bound);
                    let known: Vec<Option<Val>> = bound.iter().cloned().map(Some).collect();
                    let is_so = lower.condition(act.code, is, &known, &act.condition)?;
                    let at = (service, server);
                    let up = while_up(layout, at, act.of_each_server, Some(is_so.clone()));
                    all.push(ActAt {
                        service,
                        server,
                        number,
                        condition: up.unwrap_or(is_so),
                        within: act.within,
                        countdown: layout.countdowns.get(&key).copied(),
                        routine: lower.routine(act.code, is, &known)?,
                        bound,
                    });
                }
            }
        }
    }
    Ok(all)
}

/// All faults that may happen, likewise.
pub(super) fn faults(lower: &mut Lower<'_>) -> Result<Vec<FaultAt>, String> {
    let (program, layout) = (lower.program, lower.layout);
    let mut all = Vec::new();
    for (service, known) in (0u8..).zip(&program.services) {
        for (number, fault) in (0u8..).zip(&known.faults) {
            if fault.budget == Some(0) {
                continue;
            }
            for server in 0..places(program, service, fault.of_each_server) {
                for bound in bindings(&layout.shapes(program), &fault.binders) {
                    let is = Is {
                        server: Some((service, server)),
                        ..Is::default()
                    };
                    let bound = values(&fault.binders, &bound);
                    let known: Vec<Option<Val>> = bound.iter().cloned().map(Some).collect();
                    let condition = match &fault.condition {
                        Some(is_so) => Some(lower.condition(fault.code, is, &known, is_so)?),
                        None => None,
                    };
                    let at = (service, server);
                    let up = while_up(layout, at, fault.of_each_server, condition.clone());
                    let condition = up.or(condition);
                    all.push(FaultAt {
                        service,
                        server,
                        number,
                        condition,
                        budget: layout.fault_budgets[usize::from(service)][usize::from(number)],
                        routine: lower.routine(fault.code, is, &known)?,
                        bound,
                    });
                }
            }
        }
    }
    Ok(all)
}

/// What calls that wait execute, by thread and line.
pub(super) fn calls(lower: &Lower<'_>, threads: &[usize]) -> BTreeMap<(u8, Pc), Vec<usize>> {
    let mut calls = BTreeMap::new();
    for (thread, routine) in (0u8..).zip(threads) {
        for (pc, op) in (0u16..).zip(&lower.made.all[*routine].lines) {
            if let Op::Call(call) = op
                && call.waits
            {
                calls.insert((thread, pc), call.routines.clone());
            }
        }
    }
    calls
}

/// What each message executes when it arrives, by operation of its service.
pub(super) fn letters(lower: &mut Lower<'_>) -> Result<Vec<Vec<Option<usize>>>, String> {
    let (program, layout) = (lower.program, lower.layout);
    let mut all = Vec::new();
    for letter in &layout.letters {
        let link = program.network.links[letter.link];
        let mut routines = Vec::new();
        for (operation, slots) in (0u8..).zip(&letter.operations) {
            let known = &program.services[usize::from(link.service)];
            let known = &known.operations[usize::from(operation)];
            let is = Is {
                client: Some(program.client_of(link.from.thread)),
                thread: Some(letter.id),
                server: Some((link.service, link.server)),
                operation: Some(operation),
                call: None,
            };
            let arguments = vec![None; known.arguments.into()];
            routines.push(match slots {
                Some(_) => Some(lower.routine(known.code, is, &arguments)?),
                None => None,
            });
        }
        all.push(routines);
    }
    Ok(all)
}

/// When each thread can go on from each rest, and whether time has to pass there before.
pub(super) fn ready(
    program: &Program,
    layout: &Layout,
    routines: &[Routine],
    threads: &[usize],
) -> (Vec<Vec<Ready>>, Vec<Vec<bool>>) {
    let (mut ready, mut timed) = (Vec::new(), Vec::new());
    for (number, thread) in (0u8..).zip(&program.threads) {
        let lines = &routines[threads[usize::from(number)]].lines;
        let rests = &program.codes[usize::from(thread.code)].rests;
        let line = |pc: Pc| lines.get(usize::from(pc));
        ready.push(
            rests
                .iter()
                .map(|rest| {
                    super::step::ready(line(rest.pc), layout, thread.client, number, rest.pc)
                })
                .collect(),
        );
        let is_timed = |op: Option<&Op>| match op {
            Some(Op::Wait { .. }) => true,
            Some(Op::Await { within, .. }) => within.is_some(),
            Some(Op::Call(call)) => call.within.is_some() && call.travels,
            _ => false,
        };
        timed.push(rests.iter().map(|rest| is_timed(line(rest.pc))).collect());
    }
    (ready, timed)
}

pub(super) fn first_rests(program: &Program) -> Result<Vec<u16>, String> {
    let codes = program
        .threads
        .iter()
        .map(|thread| &program.codes[usize::from(thread.code)]);
    codes.map(first_rest).collect()
}

pub(super) fn any_pace(program: &Program) -> Vec<bool> {
    let kind = |client: u8| &program.kinds[usize::from(program.clients[usize::from(client)].kind)];
    program
        .threads
        .iter()
        .map(|thread| kind(thread.client).any_pace)
        .collect()
}

/// The slots of the pause of each client's node.
pub(super) fn node_pauses(program: &Program, layout: &Layout) -> Vec<Vec<u16>> {
    let of = |node: u8| {
        let pauses = layout
            .pauses
            .iter()
            .filter(move |pause| pause.of == PauseTarget::Node(node));
        pauses.map(|pause| pause.paused).collect()
    };
    program
        .clients
        .iter()
        .map(|client| of(client.node))
        .collect()
}

pub(super) fn wants(program: &Program) -> Vec<bool> {
    let codes = program
        .threads
        .iter()
        .map(|thread| &program.codes[usize::from(thread.code)]);
    codes
        .map(|code| {
            code.lines
                .iter()
                .any(|line| matches!(line, Instruction::Want(_)))
        })
        .collect()
}

/// The marks of threads that are slow for free.
pub(super) fn act_marks(program: &Program) -> Vec<u32> {
    let threads = (0u8..).zip(any_pace(program));
    threads
        .map(|(thread, any)| {
            if any {
                marks::acted(thread).unwrap_or(0)
            } else {
                0
            }
        })
        .collect()
}

/// Whether a counter of each class can be raised that is not the highest of it. It cannot if one counter
/// alone is ever raised, a server's, and never set to anything else: all others are copies of it.
pub(super) fn may_lag(program: &Program, routines: &[Routine], layout: &Layout) -> Vec<bool> {
    let servers: Vec<u16> = layout
        .servers
        .iter()
        .flatten()
        .flatten()
        .chain(layout.shared.iter().flatten())
        .flat_map(super::layout::Var::slots)
        .collect();
    (0..program.classes.len())
        .map(|class| {
            let mut raised = std::collections::BTreeSet::new();
            for op in routines.iter().flat_map(|routine| &routine.lines) {
                if let Op::Raise(addr, of) = op
                    && usize::from(*of) == class
                {
                    if !addr.steps.is_empty() {
                        return true;
                    }
                    raised.insert(addr.at);
                }
            }
            let is_set = |slot: u16| {
                if is_lost(program, layout, slot) {
                    return true;
                }
                let lines = routines.iter().flat_map(|routine| &routine.lines);
                lines.filter_map(set_by).any(|addr| reaches(addr, slot))
            };
            match raised.iter().copied().collect::<Vec<u16>>().as_slice() {
                [] => false,
                [slot] => !servers.contains(slot) || is_set(*slot),
                _ => true,
            }
        })
        .collect()
}

/// Whether a slot of a server goes back to its beginning when the server restarts.
fn is_lost(program: &Program, layout: &Layout, slot: u16) -> bool {
    let is_it = |machine: &super::layout::MachineSlots| match machine.of {
        Machine::Server(service, server) => {
            let known = &program.services[usize::from(service)].state;
            let column = &layout.servers[usize::from(service)][usize::from(server)];
            let mut volatile = known.iter().zip(column).filter(|(it, _)| !it.survives);
            volatile.any(|(_, var)| var.slots().contains(&slot))
        }
        Machine::Node(_) => false,
    };
    layout.machines.iter().any(is_it)
}

/// The place that a line sets, if it is no counter that is raised.
fn set_by(op: &Op) -> Option<&super::code::Addr> {
    match op {
        Op::Set(addr, _) => Some(addr),
        _ => None,
    }
}

/// Whether a place can have this slot.
fn reaches(addr: &super::code::Addr, slot: u16) -> bool {
    let further: u16 = addr
        .steps
        .iter()
        .map(|step| (step.count - 1) * step.stride)
        .sum();
    (addr.at..addr.at + further + addr.shape.size()).contains(&slot)
}

/// The promises that look as if they said the same as grant fields. They run in true time, and differ from a
/// field whose clock does not keep it.
pub(super) fn promises(program: &Program, layout: &Layout, monitors: &Monitors) -> Vec<Promise> {
    let mut promises = Vec::new();
    for (number, service) in program.services.iter().enumerate() {
        for (server, column) in (0u8..).zip(&layout.servers[number]) {
            for (variable, var) in service.state.iter().zip(column) {
                // A server that forgets does not end what it has promised.
                if is_lost(program, layout, var.at) {
                    continue;
                }
                let fields = grants(&variable.ty, &var.shape, var.at);
                promises.extend(
                    fields
                        .iter()
                        .flat_map(|field| derived(program, monitors, server, *field)),
                );
            }
        }
        for (variable, var) in service.shared.iter().zip(&layout.shared[number]) {
            let fields = grants(&variable.ty, &var.shape, var.at);
            promises.extend(
                fields
                    .iter()
                    .flat_map(|field| derived(program, monitors, 0, *field)),
            );
        }
    }
    let keeps_time = |field: &Field| {
        let mut others = layout.on_clocks.iter();
        !others.any(|other| Some(other.left) == field.left)
    };
    promises
        .into_iter()
        .filter(|(_, field, _)| keeps_time(field))
        .map(|(client, field, (runs, promised))| Promise {
            client,
            to: field.to,
            left: field.left,
            runs: layout.monitors.start + runs,
            promised: promised.map(|slot| layout.monitors.start + slot),
        })
        .collect()
}

/// For each lock, the slot of its holder at each server.
pub(super) fn grant_fields(program: &Program, layout: &Layout) -> Vec<Vec<u16>> {
    let mut fields = vec![Vec::new(); program.locks.len()];
    for (number, service) in program.services.iter().enumerate() {
        let servers = layout.servers[number]
            .iter()
            .flat_map(|column| service.state.iter().zip(column));
        for (variable, var) in servers.chain(service.shared.iter().zip(&layout.shared[number])) {
            for field in grants(&variable.ty, &var.shape, var.at) {
                fields[usize::from(field.lock)].push(field.to);
            }
        }
    }
    fields
}

/// For each thread and rest, whether it can wait there for ever as a holder.
pub(super) fn idles_as_holder(program: &Program) -> Vec<Vec<bool>> {
    let of = |thread| {
        program
            .thread_code(thread)
            .rests
            .iter()
            .map(|rest| program.may_idle_as_holder(thread, rest.pc))
            .collect()
    };
    (0..).take(program.threads.len()).map(of).collect()
}

/// A grant field: its lock and its slots.
#[derive(Clone, Copy, Debug)]
struct Field {
    lock: u8,
    to: u16,
    left: Option<u16>,
}

fn grants(ty: &Type, shape: &Shape, at: u16) -> Vec<Field> {
    match (ty, shape) {
        (Type::Grant(lock), Shape::Grant { longest, .. }) => vec![Field {
            lock: *lock,
            to: at,
            left: (*longest > 0).then_some(at + 1),
        }],
        (Type::Table(_, ty), Shape::Table(count, element)) => {
            let inner = grants(ty, element, at);
            let locks = u8::try_from(inner.len()).unwrap_or(u8::MAX);
            let all = (0..*count).flat_map(|index| {
                inner.iter().map(move |field| Field {
                    lock: field.lock + u8::try_from(index).unwrap_or(0) * locks,
                    to: field.to + index * element.size(),
                    left: field.left.map(|left| left + index * element.size()),
                })
            });
            all.collect()
        }
        _ => Vec::new(),
    }
}

/// What the promises of a field are, if they can be worked out: the promise is as long as the grant, and
/// nobody joins one.
fn derived(
    program: &Program,
    monitors: &Monitors,
    server: u8,
    field: Field,
) -> Vec<(u8, Field, (u16, Option<u16>))> {
    let mut lines = program.codes.iter().flat_map(|code| &code.lines);
    let differs = |line: &Instruction| match line {
        Instruction::Grant {
            place,
            promised,
            joins,
            ..
        } => is_of(place, field.lock) && (*joins || promised.is_some()),
        _ => false,
    };
    if lines.any(differs) {
        return Vec::new();
    }
    let clients = (0u8..).zip(&program.clients).map(|(client, _)| client);
    clients
        .filter_map(|client| {
            let promise = monitors.promise(field.lock, server, client)?;
            (promise.1.is_none() || field.left.is_some()).then_some((client, field, promise))
        })
        .collect()
}

/// Whether a place can be the field of a lock: a table's indices count on from its first.
fn is_of(place: &Place, lock: u8) -> bool {
    match place.ty {
        Type::Grant(first) if place.path.is_empty() => first == lock,
        Type::Grant(first) => first <= lock,
        _ => false,
    }
}
