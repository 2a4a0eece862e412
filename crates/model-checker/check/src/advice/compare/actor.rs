//! An [`Actor`] identifies who or what takes a step, such as a client's thread, a message or a timer.
//!
//! A report replays a counterexample in a second configuration of the model, usually the fix. The numeric ids of the two
//! configurations can differ, so steps are matched by the names that this file builds. The names are only compared for equality.

use fencepost_language::program::{Program, ServiceId, ThreadId};
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::interpreter::{DeliveryStage, Event, Instance, State, TimeEvent};

/// An event without its choices and its outcome. Labels and operations are left out, because a fix may rename them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Actor {
    /// The client whose code runs, or whose message travels.
    pub client: Option<String>,
    /// Whether the event is a step of a client's thread.
    pub is_thread: bool,
    name: String,
}

impl Actor {
    pub(super) fn of(program: &Program, state: &State, event: &Event) -> Actor {
        let client = match *event {
            Event::Act { thread, .. }
            | Event::Proceed { thread, .. }
            | Event::Deliver {
                message: thread, ..
            } => Some(program.client_of(thread)),
            Event::Handle { client, .. } | Event::Arrive { client, .. } => Some(client),
            _ => None,
        };
        Actor {
            client: client.map(|it| program.clients[it].name.clone()),
            name: name(program, state, event),
            is_thread: matches!(event, Event::Act { .. }),
        }
    }
}

/// A client's first thread has no name of its own, so that a fix can add others.
pub(super) fn thread_name(program: &Program, thread: ThreadId) -> String {
    let it = &program.threads[thread];
    let name = if it.number == 0 { "" } else { &it.name };
    format!("{}/{name}", program.clients[it.client].name)
}

fn name(program: &Program, state: &State, event: &Event) -> String {
    let service = |id: ServiceId| &program.services[id];
    let place =
        |it: &Instance| format!("{} {} {:?}", service(it.service).name, it.server, it.bound);
    let notice = |id: u8| &program.notices[usize::from(id)].name;
    match *event {
        Event::Act { thread, .. } => format!("step {}", thread_name(program, thread)),
        Event::Proceed { thread, server, .. } => {
            format!("call {} {server}", thread_name(program, thread))
        }
        Event::Deliver { message: id, .. } => message(program, state, id).unwrap_or_default(),
        Event::Handle {
            client, handler, ..
        } => {
            let kind = &program.kinds[usize::from(program.clients[client].kind)];
            let handler = &kind.handlers[usize::from(handler)];
            format!("handler {}", notice(handler.notice))
        }
        Event::Arrive { notice: id, .. } => format!("notice {}", notice(id)),
        Event::Serve {
            instance: ref it, ..
        } => {
            let rule = &service(it.service).acts[usize::from(it.number)];
            match rule.given_name().filter(|_| rule.is_optional) {
                Some(name) => format!("action {name} {}", place(it)),
                None => format!("rule {} {}", rule.name, place(it)),
            }
        }
        Event::Fault {
            instance: ref it, ..
        } => {
            let fault = &service(it.service).faults[usize::from(it.number)].name;
            format!("fault {fault} {}", place(it))
        }
        Event::Pause(it) => format!("pause {}", program.pause_name(it)),
        Event::Resume(it) => format!("resume {}", program.pause_name(it)),
        Event::Crash(machine) => format!("crash {}", program.machine_name(machine)),
        Event::Restart { machine, .. } => format!("restart {}", program.machine_name(machine)),
        Event::Recover { machine, .. } => format!("recover {}", program.machine_name(machine)),
        Event::Part { .. } => "partition".to_owned(),
        Event::Heal => "heal".to_owned(),
        Event::Begin { .. } => "begin".to_owned(),
        Event::Time(TimeEvent::Expiry(it)) => timer(program, state.timers[it].site),
        Event::Tick | Event::Time(_) => "time".to_owned(),
        Event::Jump { clock, .. } => {
            let clock = &program.adversary.clocks.all[usize::from(clock)];
            format!("jump {}", clock.name)
        }
    }
}

fn message(program: &Program, state: &State, message: ThreadId) -> Option<String> {
    let at = program.network.link_of(message)?;
    let link = program.network.links[at];
    let stage = match state.messages[at].get(link.position_of(message))?.way {
        DeliveryStage::Asks { .. } => "request",
        DeliveryStage::Works(_) => "operation",
        _ => "reply",
    };
    Some(format!(
        "{stage} {} {:?} {} {}",
        thread_name(program, link.from.thread),
        link.from.server.map(|it| it.1),
        program.services[link.service].name,
        link.server
    ))
}

fn timer(program: &Program, site: Site) -> String {
    match site {
        Site::Wait(it) | Site::Operation(it, _) => format!("wait {}", thread_name(program, it)),
        Site::PauseGap(it) => format!("gap {}", program.pause_name(it)),
        Site::Lease(_) => "lease".to_owned(),
        _ if site.is_comparison() => "comparison".to_owned(),
        _ => "timer".to_owned(),
    }
}
