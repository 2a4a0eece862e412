//! Describes one event as a sentence and one state as a text table. Also builds the timeline rows
//! of events other than thread steps.

use fencepost_language::document::wording::counted;
use fencepost_language::program::{
    ClientId, Instruction, LockId, Machine, PauseTarget, Program, ServerId, ServiceId, ThreadId,
};
use fencepost_semantics::interpreter::{
    DeliveryStage, Event, Observation, Product, ProductState, Response,
};
use fencepost_semantics::property::{Property, PropertyInfo};

use super::delivery::Delivery;
use super::phrase::{self, on_some, third_person};
use super::step_summary::StepSummary;
use super::timeline::cell::{Cell, TextStyle};
use super::timeline::row::Row;
use super::{
    Frame, Trace, clocks, crash, initial_state, lost_replies, lost_requests, partition, refusal,
    replies, server_messages, variables,
};

/// The event of the step at this position as a sentence without its full stop, such as "A acquires: 5 of
/// 5, token 2".
#[must_use]
pub fn describe_event(trace: &Trace, position: usize) -> String {
    let program = trace.program();
    match &trace.steps[position].event {
        Event::Pause(of) => format!("{} pauses", paused(program, *of)),
        Event::Resume(of) => format!("{} resumes", paused(program, *of)),
        Event::Act { thread, .. } => act(trace, position, *thread),
        Event::Tick => tick(trace, position),
        _ => describe_other(trace, position),
    }
}

/// Describes an event enabled in `node`; `None` if it raises a model error.
pub fn describe_next(model: &Product, node: &ProductState, event: &Event) -> Option<String> {
    let next = std::slice::from_ref(event);
    let trace = Trace::replay_from(model, node.clone(), next, None).ok()?;
    Some(describe_event(&trace, 0))
}

/// "A", "A's heart".
fn paused(program: &Program, of: PauseTarget) -> String {
    match of {
        PauseTarget::Node(_) => phrase::names(program, &clients_of(program, of)),
        PauseTarget::Thread(thread) => phrase::thread(program, thread),
    }
}

pub(super) fn clients_of(program: &Program, of: PauseTarget) -> Vec<ClientId> {
    match of {
        PauseTarget::Node(node) => (0..)
            .zip(&program.clients)
            .filter(|(_, client)| client.node == node)
            .map(|(id, _)| id)
            .collect(),
        PauseTarget::Thread(thread) => vec![program.threads[usize::from(thread)].client],
    }
}

fn tick(trace: &Trace, position: usize) -> String {
    let mut text = "a tick passes".to_string();
    for effect in time_effects(trace.program(), &trace.steps[position].seen) {
        text += "; ";
        text += &effect;
    }
    text
}

/// The effects of time passing, such as expired leases and ended pauses.
pub(super) fn time_effects(program: &Program, seen: &[Observation]) -> Vec<String> {
    let mut texts = Vec::new();
    for (lock, client, servers) in expired(program, seen) {
        let name = phrase::name(program, client);
        let at = on_some(program, lock, &servers);
        let of = phrase::of_lock(program, lock);
        texts.push(format!("{name}'s lease{of} expires{at}"));
    }
    for observation in seen {
        match observation {
            Observation::Resumed(of) => texts.push(format!("{} resumes", paused(program, *of))),
            Observation::Believes {
                client, now: false, ..
            } => {
                texts.push(format!(
                    "{} no longer acts as holder",
                    phrase::name(program, *client)
                ));
            }
            _ => {}
        }
    }
    texts.extend(partition::describe(program, seen));
    texts
}

/// Adds the effects of a tick or clock jump to a row.
pub(super) fn add_time_effects(row: &mut Row, program: &Program, seen: &[Observation]) {
    for (lock, client, servers) in expired(program, seen) {
        let name = phrase::name(program, client);
        let at = on_some(program, lock, &servers);
        let of = phrase::of_lock(program, lock);
        let service = usize::from(program.locks[usize::from(lock)].service);
        row.services[service].push(format!("{name}'s lease{of} expires{at}"), TextStyle::Plain);
    }
    partition::add_to(row, program, seen);
    for seen in seen {
        if let Observation::Resumed(of) = seen {
            for client in clients_of(program, *of) {
                row.actions
                    .push((client, "resumes".to_string(), TextStyle::Plain));
            }
        }
        if let Observation::Believes {
            client, now: false, ..
        } = seen
        {
            row.actions.push((
                *client,
                "no longer acts as holder".to_string(),
                TextStyle::Plain,
            ));
        }
    }
}

/// Expired leases, grouped by lock and client.
pub(super) fn expired(
    program: &Program,
    seen: &[Observation],
) -> Vec<(LockId, ClientId, Vec<ServerId>)> {
    let locks = (0..).take(program.locks.len());
    let each = locks.flat_map(|lock: LockId| {
        let clients = (0..).take(program.clients.len());
        clients.map(move |client: ClientId| (lock, client))
    });
    each.filter_map(|(lock, client)| {
        let servers = seen.iter().filter_map(|observation| match observation {
            Observation::Expired {
                lock: of,
                server,
                client: whose,
            } => ((*of, *whose) == (lock, client)).then_some(*server),
            _ => None,
        });
        let servers: Vec<_> = servers.collect();
        (!servers.is_empty()).then_some((lock, client, servers))
    })
    .collect()
}

fn act(trace: &Trace, position: usize, thread: ThreadId) -> String {
    let program = trace.program();
    let step = &trace.steps[position];
    let name = phrase::thread(program, thread);
    let summary = StepSummary::of(trace, position, thread);
    let text = match &summary {
        StepSummary::Acquired {
            lock,
            token,
            granted,
        } => {
            let all = phrase::servers_of(program, *lock);
            let token = token.map_or(String::new(), |token| format!(", token {token}"));
            let which = phrase::of_lock(program, *lock);
            format!("{name} acquires{which}: {} of {all}{token}", granted.len())
        }
        StepSummary::Denied { lock, granted } => denied(trace, position, &name, *lock, granted),
        StepSummary::Unanswered(lock) => {
            let which = phrase::of_lock(program, *lock).replacen(" of", " for", 1);
            format!("{name} asks{which} and nobody answers")
        }
        StepSummary::Promised { lock, servers } => {
            let servers = phrase::servers(program, *lock, servers);
            format!(
                "{name} is promised {} by {servers}",
                phrase::lock(program, *lock)
            )
        }
        StepSummary::Waits { lock } => {
            let which = phrase::of_lock(program, *lock).replacen(" of", " for", 1);
            format!("{name} asks{which} and waits for the answer")
        }
        StepSummary::Renewed { lock } => format!("{name} renews {}", phrase::lock(program, *lock)),
        StepSummary::Read { accepted: true, .. } => format!("{name} reads"),
        StepSummary::Read { data, .. } => {
            format!(
                "{name} reads: refused{}",
                because(&refusal::of_data(trace, position, *data))
            )
        }
        StepSummary::Write { accepted: true, .. } => format!("{name} writes: accepted"),
        StepSummary::Write { data, .. } => {
            format!(
                "{name} writes: refused{}",
                because(&refusal::of_data(trace, position, *data))
            )
        }
        StepSummary::Released { lock, servers } if servers.is_empty() => {
            match kept(trace, position, program.client_of(thread), *lock) {
                Some(kept) => format!("{name} releases: it {kept}"),
                None => {
                    let of = phrase::of_lock(program, *lock);
                    format!("{name} releases: no lease{of} of it was out")
                }
            }
        }
        StepSummary::Released { lock, servers } => {
            let all = phrase::servers_of(program, *lock);
            let of = phrase::of_lock(program, *lock);
            format!("{name} releases{of}: {} of {all}", servers.len())
        }
        StepSummary::Checked {
            service,
            operation,
            yes,
        } => {
            let verb = verb(program, *service, *operation);
            let is_about_lock = program.asks_for_the_holder(*service, *operation);
            match (is_about_lock, yes) {
                (true, true) => format!("{name} {verb}: it holds the lock"),
                (true, false) => format!("{name} {verb}: it has lost the lock"),
                (false, true) => format!("{name} {verb}: yes"),
                (false, false) => format!("{name} {verb}: no"),
            }
        }
        StepSummary::Called {
            service,
            operation,
            answer,
            values,
        } => {
            let verb = verb(program, *service, *operation);
            let said = match answer {
                Response::No => {
                    let why = refusal::of(trace, position, *service, *operation);
                    format!(": refused{}", because(&why))
                }
                Response::Silence => ": no answer".to_string(),
                Response::Later => ": under way".to_string(),
                Response::Yes => {
                    let values = values.iter().map(|value| variables::shown(program, *value));
                    let changed =
                        variables::changed(program, trace.before(position), &step.after, *service);
                    let parts: Vec<_> = values.chain(changed).collect();
                    if parts.is_empty() {
                        String::new()
                    } else {
                        format!(": {}", parts.join(", "))
                    }
                }
            };
            format!("{name} {verb}{said}")
        }
        StepSummary::Sent {
            service,
            operation,
            servers,
        } => {
            let operation = phrase::operation(program, *service, *operation);
            let to = phrase::service(program, *service);
            let some = phrase::to_some(program, *service, servers).replace(" to", "");
            format!("{name} sends {operation} to {to}{some}")
        }
        StepSummary::LookedAtTimer { runs: true } => format!("{name} looks at its clock: in time"),
        StepSummary::LookedAtTimer { runs: false } => {
            format!("{name} looks at its clock: too late")
        }
        StepSummary::Effect { effect } => {
            let verb = third_person(&phrase::plain(&program.effects[usize::from(*effect)]));
            format!("{name} {verb}")
        }
        StepSummary::Served { .. } => format!("{name} serves what it read"),
        StepSummary::Held(lock) => {
            format!("{name} acts as holder{}", phrase::of_lock(program, *lock))
        }
        StepSummary::Dropped(_) => format!("{name} stops acting as holder"),
        StepSummary::Wants(lock) => format!("{name} wants {}", phrase::lock(program, *lock)),
        StepSummary::Continued => {
            let label = variables::label(program, trace.before(position), thread);
            match (replies::refusal(trace, position, thread), label) {
                (Some((operation, how)), _) => format!("{name} goes on after {operation}: {how}"),
                _ if ends_round(trace, position, thread) => format!("{name} ends its round"),
                (None, Some(label)) => format!("{name}: {}", label.replace('-', " ")),
                (None, None) => format!("{name} goes on"),
            }
        }
    };
    let requests = lost_requests::describe(program, step, thread).into_iter();
    let requests = requests.map(|(_, lost)| lost.replace(": lost", " is lost"));
    let answers = lost_replies::answers(program, &step.seen).into_iter();
    let lost = requests.chain(answers.map(|(_, lost)| lost));
    let lost = lost.map(|lost| format!("; {lost}"));
    text + reaction(trace, position, thread, &summary) + &lost.collect::<String>()
}

/// Describes a release that leaves the client's lease in place: "keeps its lease, holds 1".
pub(super) fn kept(
    trace: &Trace,
    position: usize,
    client: ClientId,
    lock: LockId,
) -> Option<String> {
    let (program, before) = (trace.program(), trace.before(position));
    if !before.holders[usize::from(lock)].contains(&Some(client)) {
        return None;
    }
    let service = program.locks[usize::from(lock)].service;
    let changed = variables::changed(program, before, &trace.steps[position].after, service);
    let changed = changed.iter().map(|text| format!(", {text}"));
    Some(format!("keeps its lease{}", changed.collect::<String>()))
}

fn denied(
    trace: &Trace,
    position: usize,
    name: &str,
    lock: LockId,
    granted: &[ServerId],
) -> String {
    let program = trace.program();
    let step = &trace.steps[position];
    let reached = reached(program, &step.seen, lock);
    let all = phrase::servers_of(program, lock);
    let granted = match granted.len() {
        0 => String::new(),
        len if hands_back(trace, position, lock) => {
            format!(": {len} of {all}, too few, handed back")
        }
        len => format!(": {len} of {all}, too few"),
    };
    let which = phrase::of_lock(program, lock).replacen(" of", " for", 1);
    format!("{name} asks{which}{reached} and is denied{granted}")
}

/// Whether the client releases a partial quorum in this step.
fn hands_back(trace: &Trace, position: usize, lock: LockId) -> bool {
    let step = &trace.steps[position];
    let client = step.client(trace.program());
    step.seen.iter().any(|seen| {
        matches!(seen, Observation::Cleared { lock: of, client: whose, .. }
            if *of == lock && Some(*whose) == client)
    })
}

/// The servers reached, if some request was lost.
fn reached(program: &Program, seen: &[Observation], lock: LockId) -> String {
    if !seen
        .iter()
        .any(|seen| matches!(seen, Observation::Lost { answer: false, .. }))
    {
        return String::new();
    }
    let servers = seen.iter().filter_map(|seen| match seen {
        Observation::Called {
            server,
            sent: false,
            ..
        } => Some(*server),
        _ => None,
    });
    let servers: Vec<_> = servers.collect();
    format!(" {}", phrase::servers(program, lock, &servers))
}

fn because(why: &str) -> String {
    if why.is_empty() {
        String::new()
    } else {
        format!(", {why}")
    }
}

fn verb(program: &Program, service: ServiceId, operation: u8) -> String {
    let service = &program.services[usize::from(service)];
    phrase::calls(&phrase::plain(
        &service.operations[usize::from(operation)].name,
    ))
}

/// Whether the step only finishes a loop iteration, after a `continue`.
pub(super) fn ends_round(trace: &Trace, position: usize, thread: ThreadId) -> bool {
    let line = variables::line(trace.program(), trace.before(position), thread);
    matches!(line, Some(Instruction::NextTick))
}

/// The client's reaction to a refusal, as a suffix.
pub(super) fn reaction(
    trace: &Trace,
    position: usize,
    thread: ThreadId,
    summary: &StepSummary,
) -> &'static str {
    if !summary.is_refusal() {
        return "";
    }
    let step = &trace.steps[position];
    let client = trace.client_of(thread);
    let is_over = step.seen.contains(&Observation::Rests(client));
    match summary {
        // The client may have ignored the reply.
        StepSummary::Called {
            answer: Response::Silence,
            ..
        } => "",
        _ if is_over => "; gives up",
        StepSummary::Denied { lock, .. } | StepSummary::Unanswered(lock)
            if believes(step, client, *lock) =>
        {
            "; goes on all the same"
        }
        _ => "",
    }
}

fn believes(step: &super::Step, client: ClientId, lock: LockId) -> bool {
    step.after.believes[usize::from(client)][usize::from(lock)]
}

/// Describes an event other than a thread step, pause or tick.
fn describe_other(trace: &Trace, position: usize) -> String {
    let program = trace.program();
    let step = &trace.steps[position];
    match &step.event {
        Event::Serve {
            service,
            server,
            act,
            ..
        } => {
            let it = &program.services[usize::from(*service)];
            let act = phrase::plain(&it.acts[usize::from(*act)].name);
            format!(
                "{}: {act}{}",
                phrase::server(program, *service, *server),
                consequences(trace, position, *service)
            )
        }
        Event::Fault {
            service,
            server,
            fault,
            ..
        } => {
            let it = &program.services[usize::from(*service)];
            let fault = phrase::plain(&it.faults[usize::from(*fault)].name).replace('-', " ");
            let consequences = consequences(trace, position, *service);
            format!(
                "{}: fault, {fault}{consequences}",
                phrase::server(program, *service, *server)
            )
        }
        Event::Proceed {
            thread, server: _, ..
        } => {
            let called = step.seen.iter().find_map(|seen| match seen {
                Observation::Called {
                    service, operation, ..
                } => Some((*service, *operation)),
                _ => None,
            });
            let name = phrase::thread(program, *thread);
            match called {
                Some((service, operation)) => {
                    let it = &program.services[usize::from(service)];
                    let operation = phrase::plain(&it.operations[usize::from(operation)].name);
                    let consequences = consequences(trace, position, service);
                    format!("{name}'s {operation} takes effect{consequences}")
                }
                None => format!("{name}'s call goes on"),
            }
        }
        Event::Deliver {
            letter: message_id, ..
        } => match delivery(trace, position) {
            Some(delivery) => delivery.sentence(program),
            None => {
                let name = phrase::name(program, program.client_of(*message_id));
                format!("an answer reaches {name}")
            }
        },
        Event::Handle {
            client, handler, ..
        } => {
            let it = &program.clients[usize::from(*client)];
            let notice = program.kinds[usize::from(it.kind)].handlers[usize::from(*handler)].notice;
            let notice = phrase::plain(&program.notices[usize::from(notice)].name);
            format!("{} hears: {notice}", phrase::name(program, *client))
        }
        Event::Arrive { client, notice } => {
            let notice = phrase::plain(&program.notices[usize::from(*notice)].name);
            format!(
                "the notice {notice} reaches {}",
                phrase::name(program, *client)
            )
        }
        Event::Crash(_) | Event::Restart { .. } | Event::Recover { .. } => {
            crash::describe(trace, position).unwrap_or_default()
        }
        Event::Part { .. } | Event::Heal => {
            partition::describe(program, &step.seen).unwrap_or_default()
        }
        Event::Begin { .. } => initial_state::first(trace, position),
        Event::Jump { .. } => {
            let clocks = std::iter::once(clocks::describe(program, &step.seen));
            let time_effects = time_effects(program, &step.seen);
            clocks.chain(time_effects).collect::<Vec<_>>().join("; ")
        }
        Event::Pause(_) | Event::Resume(_) | Event::Act { .. } | Event::Tick => String::new(),
    }
}

fn consequences(trace: &Trace, position: usize, service: ServiceId) -> String {
    let step = &trace.steps[position];
    let parts = consequence_list(trace, position, service);
    let refused = step.seen.iter().any(|seen| {
        matches!(
            seen,
            Observation::Called {
                answer: Response::No,
                ..
            }
        )
    });
    match (parts.is_empty(), refused) {
        (true, true) => ": refused".to_string(),
        (true, false) => String::new(),
        (false, _) => format!(": {}", parts.join(", ")),
    }
}

fn consequence_list(trace: &Trace, position: usize, service: ServiceId) -> Vec<String> {
    let program = trace.program();
    let step = &trace.steps[position];
    let mut parts = Vec::new();
    for seen in &step.seen {
        match seen {
            Observation::Wrote { data, .. } => {
                parts.push(trace.show(&step.after.values[usize::from(*data)]));
            }
            Observation::Notified(client, notice) => {
                let notice = phrase::plain(&program.notices[usize::from(*notice)].name);
                parts.push(format!(
                    "tells {}: {notice}",
                    phrase::name(program, *client)
                ));
            }
            _ => {}
        }
    }
    parts.extend(variables::changed(
        program,
        trace.before(position),
        &step.after,
        service,
    ));
    parts.extend(server_messages::sent(program, &step.seen, service));
    parts
}

/// The row of an event other than a thread step, pause or tick.
pub(super) fn other_row(trace: &Trace, position: usize) -> Row {
    let program = trace.program();
    let step = &trace.steps[position];
    if let Some((machine, does)) = crash::of(&step.event) {
        return crash::row(trace, position, machine, does);
    }
    let mut row = Row::of(program);
    let is_fault = step.faults > 0;
    let place = |service: ServiceId| usize::from(service);
    match &step.event {
        Event::Serve { service, act, .. } => {
            let it = &program.services[usize::from(*service)];
            let name = phrase::plain(&it.acts[usize::from(*act)].name);
            row.services[place(*service)] = effects_cell(name, is_fault, trace, position, *service);
        }
        Event::Fault { service, fault, .. } => {
            let it = &program.services[usize::from(*service)];
            let name = phrase::plain(&it.faults[usize::from(*fault)].name).replace('-', " ");
            row.services[place(*service)] = effects_cell(
                format!("fault: {name}"),
                is_fault,
                trace,
                position,
                *service,
            );
        }
        Event::Proceed { thread, .. } => {
            row.actions.push((
                trace.client_of(*thread),
                proceeding(trace, position, *thread),
                TextStyle::Plain,
            ));
            let service = step.seen.iter().find_map(|seen| match seen {
                Observation::Called { service, .. } => Some(*service),
                _ => None,
            });
            if let Some(service) = service {
                let list = consequence_list(trace, position, service);
                row.services[place(service)] = Cell::plain(list.join(", "));
                row.is_write = step
                    .seen
                    .iter()
                    .any(|seen| matches!(seen, Observation::Wrote { .. }));
            }
        }
        Event::Deliver { .. } => {
            if let Some(delivery) = delivery(trace, position) {
                let style = if is_fault {
                    TextStyle::Refused
                } else {
                    TextStyle::Plain
                };
                row.services[place(delivery.service)] = Cell::new(delivery.text(program), style);
                let wrote = |seen: &Observation| matches!(seen, Observation::Wrote { .. });
                row.is_write = step.seen.iter().any(wrote);
                row.delivery = Some(delivery);
            }
        }
        Event::Handle { client, .. } | Event::Arrive { client, .. } => {
            let words = describe_other(trace, position);
            let name = phrase::name(program, *client);
            let words = words.trim_start_matches(&format!("{name} ")).to_string();
            row.actions.push((*client, words, TextStyle::Plain));
        }
        Event::Part { .. } | Event::Heal => partition::add_to(&mut row, program, &step.seen),
        Event::Begin { .. } => row = initial_state::row(trace, position),
        Event::Jump { .. } => {
            row = clocks::row(program, step);
            add_time_effects(&mut row, program, &step.seen);
        }
        Event::Pause(_)
        | Event::Resume(_)
        | Event::Act { .. }
        | Event::Crash(_)
        | Event::Restart { .. }
        | Event::Recover { .. }
        | Event::Tick => {}
    }
    row
}

fn proceeding(trace: &Trace, position: usize, thread: ThreadId) -> String {
    let step = &trace.steps[position];
    let client = trace.client_of(thread);
    if step.began.iter().any(|grant| grant.client == client) {
        return "acquires".to_string();
    }
    let answer = step.seen.iter().find_map(|seen| match seen {
        Observation::Called {
            thread: whose,
            service,
            operation,
            answer,
            ..
        } if *whose == thread => Some((*service, *operation, *answer)),
        _ => None,
    });
    let wrote = step.seen.iter().find_map(|seen| match seen {
        Observation::Wrote { data, .. } => Some(*data),
        _ => None,
    });
    match wrote {
        Some(data) => {
            format!(
                "its write lands: {}",
                trace.show(&step.after.values[usize::from(data)])
            )
        }
        None if step
            .seen
            .iter()
            .any(|seen| matches!(seen, Observation::WriteRefused(..))) =>
        {
            "its write lands: refused".to_string()
        }
        None => match answer {
            Some((service, operation, answer)) => {
                let program = trace.program();
                let it = &program.services[usize::from(service)];
                let name = phrase::plain(&it.operations[usize::from(operation)].name);
                let how = match answer {
                    Response::Yes => "is done",
                    Response::No => "is refused",
                    Response::Silence => "has no answer",
                    Response::Later => "goes on",
                };
                format!("its {name} {how}")
            }
            None => "its call goes on".to_string(),
        },
    }
}

/// The delivery in this step. Delivered replies are omitted, since the caller's next step shows
/// them.
fn delivery(trace: &Trace, position: usize) -> Option<Delivery> {
    let program = trace.program();
    let step = &trace.steps[position];
    let Event::Deliver {
        letter: message_id, ..
    } = step.event
    else {
        return None;
    };
    let link = program.network.links[program.network.link_of(message_id)?];
    let number = usize::from(message_id - link.first);
    let before = &trace.before(position).node.state;
    let message_id = &before.letters[program.network.link_of(message_id)?][number];
    let name = phrase::name(program, program.client_of(link.from.thread));
    let operation = phrase::operation(program, link.service, message_id.operation);
    let doubled = |seen: &Observation| matches!(seen, Observation::Doubled { .. });
    let which = match message_id.is_copy {
        true => "the second copy of ",
        false if step.seen.iter().any(doubled) => "the first copy of ",
        false => "",
    };
    let request = match link.from.server {
        Some(_) => format!("{which}{operation} for {name}"),
        None => format!("{which}{name}'s {operation}"),
    };
    let lost = step.seen.iter().find_map(|seen| match seen {
        Observation::Lost { answer, .. } => Some(*answer),
        _ => None,
    });
    // A request across a partition counts as lost.
    let (from, to) = (
        program.origin(link.from),
        Machine::Server(link.service, link.server),
    );
    // So does a message to a crashed server, when another server sent it: nothing awaits a reply.
    let is_down = link.from.server.is_some() && !before.is_up(to);
    let is_undeliverable = is_down || !before.reaches(program, from, to);
    let asks = matches!(message_id.way, DeliveryStage::Asks { .. });
    let lost = lost.or((asks && is_undeliverable).then_some(false));
    let (what, outcome) = match lost {
        Some(true) => (
            format!("the answer to {name}'s {operation}"),
            "lost".to_string(),
        ),
        Some(false) => (request, "lost".to_string()),
        None => {
            let called = |seen: &Observation| matches!(seen, Observation::Called { .. });
            if !step.seen.iter().any(called)
                && !matches!(message_id.way, DeliveryStage::Asks { .. })
            {
                return None;
            }
            let outcome = arrived(trace, position, link.service);
            (request, outcome)
        }
    };
    Some(Delivery {
        from: link.from.server,
        service: link.service,
        what,
        servers: vec![link.server],
        outcome,
        is_fault: lost.is_some(),
        is_reply: lost == Some(true),
    })
}

/// The effects of a delivered request.
fn arrived(trace: &Trace, position: usize, service: ServiceId) -> String {
    let program = trace.program();
    let step = &trace.steps[position];
    let mut parts = Vec::new();
    for seen in &step.seen {
        match seen {
            Observation::Granted { client, lease, .. } => {
                let end = lease.map(|lease| step.tick + u64::from(lease));
                let name = phrase::name(program, *client);
                parts.push(format!("{name} {}", phrase::interval(step.tick, end)));
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => {
                let holders = &trace.before(position).holders[usize::from(*lock)];
                let before = holders.get(usize::from(*server)).copied().flatten();
                let replaced = before.filter(|before| before != client);
                let replaced =
                    replaced.map(|other| format!(" for {}'s", phrase::name(program, other)));
                parts.push(format!(
                    "{}'s lease{}",
                    phrase::name(program, *client),
                    replaced.unwrap_or_default()
                ));
            }
            Observation::Cleared { client, .. } => {
                parts.push(format!("{}'s lease ends", phrase::name(program, *client)));
            }
            Observation::Read(_, data) | Observation::Wrote { data, .. } => {
                parts.push(trace.show(&step.after.values[usize::from(*data)]));
            }
            Observation::WriteRefused(..) | Observation::ReadRefused(..) => {
                parts.push("refused".to_string());
            }
            Observation::Called {
                answer: Response::Silence,
                ..
            } => parts.push("no answer".to_string()),
            _ => {}
        }
    }
    if parts.is_empty() {
        return consequences(trace, position, service)
            .trim_start_matches(": ")
            .to_string();
    }
    parts.dedup();
    let joined = |seen: &Observation| matches!(seen, Observation::Joined { .. });
    if step.seen.iter().any(joined) {
        let before = trace.before(position);
        parts.extend(variables::changed(program, before, &step.after, service));
    }
    parts.extend(server_messages::sent(program, &step.seen, service));
    parts.join(", ")
}

fn effects_cell(
    name: String,
    is_fault: bool,
    trace: &Trace,
    position: usize,
    service: ServiceId,
) -> Cell {
    let style = if is_fault {
        TextStyle::Refused
    } else {
        TextStyle::Plain
    };
    let mut cell = Cell::new(name, style);
    for consequence in consequence_list(trace, position, service) {
        cell.push(consequence, TextStyle::Plain);
    }
    cell
}

/// A state as a text table of services, clients and the last event's violations. Identical servers
/// share a line.
#[must_use]
pub fn describe_node(trace: &Trace, now: &Frame) -> String {
    let program = trace.program();
    let mut lines = Vec::new();
    for service in 0..program.services.len() {
        let id = u8::try_from(service).unwrap_or(u8::MAX);
        lines.push(phrase::service(program, id));
        lines.extend(table(variables::of_service(trace, now, id)));
    }
    lines.push("clients".to_string());
    lines.extend(table(client_rows(trace, now)));
    lines.extend(violations_line(
        trace,
        now,
        "the last event violates",
        |property| !property.is_note(),
    ));
    lines.extend(violations_line(
        trace,
        now,
        "a note on the last event:",
        Property::is_note,
    ));
    lines.join("\n") + "\n"
}

/// The violated properties that match `kind`, prefixed by `words`.
fn violations_line(
    trace: &Trace,
    now: &Frame,
    words: &str,
    kind: impl Fn(Property) -> bool,
) -> Option<String> {
    let names: Vec<_> = now
        .node
        .violated
        .iter()
        .filter(|property| kind(*property))
        .map(|it| PropertyInfo::of(trace.program(), it).name())
        .collect();
    (!names.is_empty()).then(|| format!("{words} {}", names.join(", ")))
}

fn client_rows(trace: &Trace, now: &Frame) -> Vec<Vec<String>> {
    let program = trace.program();
    let mut rows = Vec::new();
    for (id, client) in (0..).zip(&program.clients) {
        for thread in client.threads.clone() {
            let mut row = vec![
                phrase::thread(program, thread),
                thread_status(trace, now, thread),
            ];
            row.extend(variables::of_thread(trace, now, thread));
            rows.push(row);
        }
        let shared = variables::of_client(trace, now, id);
        if !shared.is_empty() {
            let mut row = vec![phrase::name(program, id), String::new()];
            row.extend(shared);
            rows.push(row);
        }
    }
    rows
}

pub(super) fn thread_status(trace: &Trace, now: &Frame, thread: ThreadId) -> String {
    let mut text = variables::thread_status(trace.program(), now, thread);
    match variables::pause_left(trace.program(), now, thread) {
        Some(Some(ticks)) => {
            text += &format!("; paused for {} more", counted(ticks, "tick"));
        }
        Some(None) => text += "; paused",
        None if variables::has_acted(now, thread) => text += "; has used this tick",
        None => {}
    }
    text
}

/// Aligns and indents rows.
fn table(rows: Vec<Vec<String>>) -> Vec<String> {
    let width = |column: usize| {
        let cells = rows.iter().filter(|row| column + 1 < row.len());
        cells
            .map(|row| textwrap::core::display_width(&row[column]))
            .max()
            .unwrap_or(0)
    };
    let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
    let widths: Vec<_> = (0..columns).map(width).collect();
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).map(|(text, width)| {
            let missing = width.saturating_sub(textwrap::core::display_width(text));
            format!("{text}{}", " ".repeat(missing))
        });
        format!("  {}", cells.collect::<Vec<_>>().join("  "))
            .trim_end()
            .to_string()
    };
    rows.iter().map(line).collect()
}
