//! One event in a sentence, one moment as a small table: for whoever steps through the space by hand.

use fencepost_language::document::wording::counted;
use fencepost_language::program::{
    ClientId, Instruction, LockId, Machine, PauseTarget, Program, ServerId, ServiceId, ThreadId,
};
use fencepost_semantics::interpreter::{
    DeliveryStage, Event, Observation, Product, ProductState, Response,
};
use fencepost_semantics::property::Property;

use super::delivery::Arrival;
use super::phrase::{self, on_some, third_person};
use super::step_summary::Deed;
use super::timeline::cell::{Cell, Look};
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
        _ => happening_in_words(trace, position),
    }
}

/// The same of an event that could be the next in a state.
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

/// The clients that stand still while this is paused.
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
    for happening in passings(trace.program(), &trace.steps[position].seen) {
        text += "; ";
        text += &happening;
    }
    text
}

/// What happens at the beginning of a tick by itself: leases expire, pauses of a fixed length end.
pub(super) fn passings(program: &Program, seen: &[Observation]) -> Vec<String> {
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
    texts.extend(partition::in_words(program, seen));
    texts
}

/// Adds to a row what happens by itself because time has passed, or a clock has jumped.
pub(super) fn add_passings(row: &mut Row, program: &Program, seen: &[Observation]) {
    for (lock, client, servers) in expired(program, seen) {
        let name = phrase::name(program, client);
        let at = on_some(program, lock, &servers);
        let of = phrase::of_lock(program, lock);
        let service = usize::from(program.locks[usize::from(lock)].service);
        row.services[service].push(format!("{name}'s lease{of} expires{at}"), Look::Plain);
    }
    partition::add_to(row, program, seen);
    for seen in seen {
        if let Observation::Resumed(of) = seen {
            for client in clients_of(program, *of) {
                row.deeds.push((client, "resumes".to_string(), Look::Plain));
            }
        }
        if let Observation::Believes {
            client, now: false, ..
        } = seen
        {
            row.deeds
                .push((*client, "no longer acts as holder".to_string(), Look::Plain));
        }
    }
}

/// For each lock and client the servers that ended its lease because its time was up.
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
    let deed = Deed::of(trace, position, thread);
    let text = match &deed {
        Deed::Acquired {
            lock,
            token,
            granted,
        } => {
            let all = phrase::servers_of(program, *lock);
            let token = token.map_or(String::new(), |token| format!(", token {token}"));
            let which = phrase::of_lock(program, *lock);
            format!("{name} acquires{which}: {} of {all}{token}", granted.len())
        }
        Deed::Denied { lock, granted } => denied(trace, position, &name, *lock, granted),
        Deed::Unanswered(lock) => {
            let which = phrase::of_lock(program, *lock).replacen(" of", " for", 1);
            format!("{name} asks{which} and nobody answers")
        }
        Deed::Promised { lock, servers } => {
            let servers = phrase::servers(program, *lock, servers);
            format!(
                "{name} is promised {} by {servers}",
                phrase::lock(program, *lock)
            )
        }
        Deed::Waits { lock } => {
            let which = phrase::of_lock(program, *lock).replacen(" of", " for", 1);
            format!("{name} asks{which} and waits for the answer")
        }
        Deed::Renewed { lock } => format!("{name} renews {}", phrase::lock(program, *lock)),
        Deed::Read { accepted: true, .. } => format!("{name} reads"),
        Deed::Read { data, .. } => {
            format!(
                "{name} reads: refused{}",
                because(&refusal::of_data(trace, position, *data))
            )
        }
        Deed::Write { accepted: true, .. } => format!("{name} writes: accepted"),
        Deed::Write { data, .. } => {
            format!(
                "{name} writes: refused{}",
                because(&refusal::of_data(trace, position, *data))
            )
        }
        Deed::Released { lock, servers } if servers.is_empty() => {
            match kept(trace, position, program.client_of(thread), *lock) {
                Some(kept) => format!("{name} releases: it {kept}"),
                None => {
                    let of = phrase::of_lock(program, *lock);
                    format!("{name} releases: no lease{of} of it was out")
                }
            }
        }
        Deed::Released { lock, servers } => {
            let all = phrase::servers_of(program, *lock);
            let of = phrase::of_lock(program, *lock);
            format!("{name} releases{of}: {} of {all}", servers.len())
        }
        Deed::Checked {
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
        Deed::Called {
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
                    let told: Vec<_> = values.chain(changed).collect();
                    if told.is_empty() {
                        String::new()
                    } else {
                        format!(": {}", told.join(", "))
                    }
                }
            };
            format!("{name} {verb}{said}")
        }
        Deed::Sent {
            service,
            operation,
            servers,
        } => {
            let operation = phrase::operation(program, *service, *operation);
            let to = phrase::service(program, *service);
            let some = phrase::to_some(program, *service, servers).replace(" to", "");
            format!("{name} sends {operation} to {to}{some}")
        }
        Deed::LookedAtTimer { runs: true } => format!("{name} looks at its clock: in time"),
        Deed::LookedAtTimer { runs: false } => format!("{name} looks at its clock: too late"),
        Deed::Effect { effect } => {
            let verb = third_person(&phrase::plain(&program.effects[usize::from(*effect)]));
            format!("{name} {verb}")
        }
        Deed::Served { .. } => format!("{name} serves what it read"),
        Deed::Held(lock) => format!("{name} acts as holder{}", phrase::of_lock(program, *lock)),
        Deed::Dropped(_) => format!("{name} stops acting as holder"),
        Deed::Wants(lock) => format!("{name} wants {}", phrase::lock(program, *lock)),
        Deed::WentOn => {
            let label = variables::label(program, trace.before(position), thread);
            match (replies::refusal(trace, position, thread), label) {
                (Some((operation, how)), _) => format!("{name} goes on after {operation}: {how}"),
                _ if ends_round(trace, position, thread) => format!("{name} ends its round"),
                (None, Some(label)) => format!("{name}: {}", label.replace('-', " ")),
                (None, None) => format!("{name} goes on"),
            }
        }
    };
    let requests = lost_requests::in_words(program, step, thread).into_iter();
    let requests = requests.map(|(_, lost)| lost.replace(": lost", " is lost"));
    let answers = lost_replies::answers(program, &step.seen).into_iter();
    let lost = requests.chain(answers.map(|(_, lost)| lost));
    let lost = lost.map(|lost| format!("; {lost}"));
    text + aftermath(trace, position, thread, &deed) + &lost.collect::<String>()
}

/// What a release has changed that ends no lease, although the client has one: "keeps its lease, holds 1".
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

/// Whether the client gives back in this step what few servers granted it.
fn hands_back(trace: &Trace, position: usize, lock: LockId) -> bool {
    let step = &trace.steps[position];
    let client = step.client(trace.program());
    step.seen.iter().any(|seen| {
        matches!(seen, Observation::Cleared { lock: of, client: whose, .. }
            if *of == lock && Some(*whose) == client)
    })
}

/// " 2 of 3 servers" if it does not reach all.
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

/// Whether a thread that did nothing in this step came to the end of a round of its loop: after a `continue`.
pub(super) fn ends_round(trace: &Trace, position: usize, thread: ThreadId) -> bool {
    let line = variables::line(trace.program(), trace.before(position), thread);
    matches!(line, Some(Instruction::NextTick))
}

/// What the client makes of an answer it did not want.
pub(super) fn aftermath(
    trace: &Trace,
    position: usize,
    thread: ThreadId,
    deed: &Deed,
) -> &'static str {
    if !deed.is_refusal() {
        return "";
    }
    let step = &trace.steps[position];
    let client = trace.client_of(thread);
    let is_over = step.seen.contains(&Observation::Rests(client));
    match deed {
        // Nobody may have looked at the answer.
        Deed::Called {
            answer: Response::Silence,
            ..
        } => "",
        _ if is_over => "; gives up",
        Deed::Denied { lock, .. } | Deed::Unanswered(lock) if believes(step, client, *lock) => {
            "; goes on all the same"
        }
        _ => "",
    }
}

/// Whether a client acts as holder after a step.
fn believes(step: &super::Step, client: ClientId, lock: LockId) -> bool {
    step.after.believes[usize::from(client)][usize::from(lock)]
}

/// What happens without a step of a thread, in words.
fn happening_in_words(trace: &Trace, position: usize) -> String {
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
        Event::Deliver { letter, .. } => match arrival(trace, position) {
            Some(arrival) => arrival.sentence(program),
            None => {
                let name = phrase::name(program, program.client_of(*letter));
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
            crash::in_words(trace, position).unwrap_or_default()
        }
        Event::Part { .. } | Event::Heal => {
            partition::in_words(program, &step.seen).unwrap_or_default()
        }
        Event::Begin { .. } => initial_state::first(trace, position),
        Event::Jump { .. } => {
            let clocks = std::iter::once(clocks::in_words(program, &step.seen));
            let passings = passings(program, &step.seen);
            clocks.chain(passings).collect::<Vec<_>>().join("; ")
        }
        Event::Pause(_) | Event::Resume(_) | Event::Act { .. } | Event::Tick => String::new(),
    }
}

fn consequences(trace: &Trace, position: usize, service: ServiceId) -> String {
    let step = &trace.steps[position];
    let told = consequence_list(trace, position, service);
    let refused = step.seen.iter().any(|seen| {
        matches!(
            seen,
            Observation::Called {
                answer: Response::No,
                ..
            }
        )
    });
    match (told.is_empty(), refused) {
        (true, true) => ": refused".to_string(),
        (true, false) => String::new(),
        (false, _) => format!(": {}", told.join(", ")),
    }
}

fn consequence_list(trace: &Trace, position: usize, service: ServiceId) -> Vec<String> {
    let program = trace.program();
    let step = &trace.steps[position];
    let mut told = Vec::new();
    for seen in &step.seen {
        match seen {
            Observation::Wrote { data, .. } => {
                told.push(trace.show(&step.after.values[usize::from(*data)]));
            }
            Observation::Notified(client, notice) => {
                let notice = phrase::plain(&program.notices[usize::from(*notice)].name);
                told.push(format!(
                    "tells {}: {notice}",
                    phrase::name(program, *client)
                ));
            }
            _ => {}
        }
    }
    told.extend(variables::changed(
        program,
        trace.before(position),
        &step.after,
        service,
    ));
    told.extend(server_messages::sent(program, &step.seen, service));
    told
}

/// The row of an event that is no step of a thread: what servers do by themselves, faults, notices.
pub(super) fn happening(trace: &Trace, position: usize) -> Row {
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
            row.services[place(*service)] = told(name, is_fault, trace, position, *service);
        }
        Event::Fault { service, fault, .. } => {
            let it = &program.services[usize::from(*service)];
            let name = phrase::plain(&it.faults[usize::from(*fault)].name).replace('-', " ");
            row.services[place(*service)] = told(
                format!("fault: {name}"),
                is_fault,
                trace,
                position,
                *service,
            );
        }
        Event::Proceed { thread, .. } => {
            row.deeds.push((
                trace.client_of(*thread),
                proceeding(trace, position, *thread),
                Look::Plain,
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
            if let Some(arrival) = arrival(trace, position) {
                let look = if is_fault { Look::Refused } else { Look::Plain };
                row.services[place(arrival.service)] = Cell::new(arrival.text(program), look);
                let wrote = |seen: &Observation| matches!(seen, Observation::Wrote { .. });
                row.is_write = step.seen.iter().any(wrote);
                row.arrival = Some(arrival);
            }
        }
        Event::Handle { client, .. } | Event::Arrive { client, .. } => {
            let words = happening_in_words(trace, position);
            let name = phrase::name(program, *client);
            let words = words.trim_start_matches(&format!("{name} ")).to_string();
            row.deeds.push((*client, words, Look::Plain));
        }
        Event::Part { .. } | Event::Heal => partition::add_to(&mut row, program, &step.seen),
        Event::Begin { .. } => row = initial_state::row(trace, position),
        Event::Jump { .. } => {
            row = clocks::row(program, step);
            add_passings(&mut row, program, &step.seen);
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

/// The arrival in the step at this position. That an answer arrives is not told: what follows shows it.
fn arrival(trace: &Trace, position: usize) -> Option<Arrival> {
    let program = trace.program();
    let step = &trace.steps[position];
    let Event::Deliver { letter, .. } = step.event else {
        return None;
    };
    let link = program.network.links[program.network.link_of(letter)?];
    let number = usize::from(letter - link.first);
    let before = &trace.before(position).node.state;
    let letter = &before.letters[program.network.link_of(letter)?][number];
    let name = phrase::name(program, program.client_of(link.from.thread));
    let operation = phrase::operation(program, link.service, letter.operation);
    let doubled = |seen: &Observation| matches!(seen, Observation::Doubled { .. });
    let which = match letter.is_copy {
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
    // What arrives at a server that is cut off does not.
    let (from, to) = (
        program.origin(link.from),
        Machine::Server(link.service, link.server),
    );
    // Nobody waits for the answer to what a server sends.
    let is_down = link.from.server.is_some() && !before.is_up(to);
    let is_in_vain = is_down || !before.reaches(program, from, to);
    let asks = matches!(letter.way, DeliveryStage::Asks { .. });
    let lost = lost.or((asks && is_in_vain).then_some(false));
    let (what, outcome) = match lost {
        Some(true) => (
            format!("the answer to {name}'s {operation}"),
            "lost".to_string(),
        ),
        Some(false) => (request, "lost".to_string()),
        None => {
            let called = |seen: &Observation| matches!(seen, Observation::Called { .. });
            if !step.seen.iter().any(called) && !matches!(letter.way, DeliveryStage::Asks { .. }) {
                return None;
            }
            let outcome = arrived(trace, position, link.service);
            (request, outcome)
        }
    };
    Some(Arrival {
        from: link.from.server,
        service: link.service,
        what,
        servers: vec![link.server],
        outcome,
        is_fault: lost.is_some(),
        is_answer: lost == Some(true),
    })
}

/// What an operation did when its message arrived.
fn arrived(trace: &Trace, position: usize, service: ServiceId) -> String {
    let program = trace.program();
    let step = &trace.steps[position];
    let mut told = Vec::new();
    for seen in &step.seen {
        match seen {
            Observation::Granted { client, lease, .. } => {
                let end = lease.map(|lease| step.tick + u64::from(lease));
                let name = phrase::name(program, *client);
                told.push(format!("{name} {}", phrase::interval(step.tick, end)));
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
                told.push(format!(
                    "{}'s lease{}",
                    phrase::name(program, *client),
                    replaced.unwrap_or_default()
                ));
            }
            Observation::Cleared { client, .. } => {
                told.push(format!("{}'s lease ends", phrase::name(program, *client)));
            }
            Observation::Read(_, data) | Observation::Wrote { data, .. } => {
                told.push(trace.show(&step.after.values[usize::from(*data)]));
            }
            Observation::WriteRefused(..) | Observation::ReadRefused(..) => {
                told.push("refused".to_string());
            }
            Observation::Called {
                answer: Response::Silence,
                ..
            } => told.push("no answer".to_string()),
            _ => {}
        }
    }
    if told.is_empty() {
        return consequences(trace, position, service)
            .trim_start_matches(": ")
            .to_string();
    }
    told.dedup();
    let joined = |seen: &Observation| matches!(seen, Observation::Joined { .. });
    if step.seen.iter().any(joined) {
        let before = trace.before(position);
        told.extend(variables::changed(program, before, &step.after, service));
    }
    told.extend(server_messages::sent(program, &step.seen, service));
    told.join(", ")
}

fn told(name: String, is_fault: bool, trace: &Trace, position: usize, service: ServiceId) -> Cell {
    let look = if is_fault { Look::Refused } else { Look::Plain };
    let mut cell = Cell::new(name, look);
    for consequence in consequence_list(trace, position, service) {
        cell.push(consequence, Look::Plain);
    }
    cell
}

/// A moment as a small table: the services with their variables, the clients, the protected values,
/// and what the last event violated. Servers that are alike share a line.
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
    lines.extend(judged(now, "the last event violates", |property| {
        !property.is_note()
    }));
    lines.extend(judged(now, "a note on the last event:", Property::is_note));
    lines.join("\n") + "\n"
}

/// The properties of one kind that the last event violated, after these words.
fn judged(now: &Frame, words: &str, kind: impl Fn(Property) -> bool) -> Option<String> {
    let names: Vec<_> = now
        .node
        .violated
        .iter()
        .filter(|property| kind(*property))
        .map(Property::name)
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
                standing(trace, now, thread),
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

/// Where a thread stands, and whether it is paused.
pub(super) fn standing(trace: &Trace, now: &Frame, thread: ThreadId) -> String {
    let mut text = variables::standing(trace.program(), now, thread);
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

/// Rows with their columns aligned, indented.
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
