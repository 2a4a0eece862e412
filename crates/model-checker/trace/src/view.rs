//! Serialisable steps, leases and observations, shared by JSON reports and JSON traces.
//!
//! An *observation* is the interpreter's record of one effect of a step, such as a granted lease or a write. A *tick* is the model's
//! unit of time. A trace is *timed* if its model has real durations, and a tick is then a nanosecond. A *protected value* is the data
//! that a lock guards. A *note* is a violation that is tolerated.

use fencepost_language::program::{ClientId, DataId, LockId, Machine, Program, ServerId, ThreadId};
use fencepost_semantics::interpreter::{Observation, Response};
use serde::Serialize;

use super::leases::lease_of;
use super::queries::paused_by;
use super::{LeaseInterval, Trace, clocks, describe_event, time};

/// A summary of one step.
#[derive(Clone, Debug, Serialize)]
pub struct StepView {
    /// The absolute tick.
    pub tick: u64,
    /// The event's description.
    pub event: String,
    /// The first protected value after it.
    pub value: String,
    /// The properties that it violates, notes included.
    pub violated: Vec<&'static str>,
}

/// One lease of one server.
#[derive(Clone, Debug, Serialize)]
pub struct LeaseView {
    /// The server, from 1.
    pub server: u16,
    /// The client that it was granted to.
    pub client: String,
    /// The token of the grant, if it has one.
    pub token: Option<u16>,
    /// The lock.
    pub lock: String,
    /// The first tick that it covers.
    pub start: u64,
    /// The first tick that it does not cover any more; `None` if it has no end.
    pub end: Option<u64>,
}

/// One observation. Fields that do not apply to its kind are omitted.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ObservationView<'a> {
    kind: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    client: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    server: Option<u16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    token: Option<u16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    lease: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<bool>,
    /// A clock's offset or jump.
    #[serde(skip_serializing_if = "Option::is_none")]
    ticks: Option<i64>,
    /// A clock's rate.
    #[serde(skip_serializing_if = "Option::is_none")]
    rate: Option<String>,
    /// The name of the lock, operation, value or fault concerned.
    #[serde(skip_serializing_if = "Option::is_none")]
    what: Option<String>,
}

/// The steps of a trace.
#[must_use]
pub fn steps(trace: &Trace) -> Vec<StepView> {
    let view = |(position, step): (usize, &super::Step)| StepView {
        tick: step.tick,
        event: describe_event(trace, position),
        value: step
            .after
            .values
            .first()
            .map_or(String::new(), |value| trace.show(value)),
        violated: step
            .violated
            .iter()
            .map(|it| trace.property_name(it))
            .collect(),
    };
    trace.steps.iter().enumerate().map(view).collect()
}

/// A step with, in a timed trace, its time as text.
#[derive(Clone, Debug, Serialize)]
pub struct StepWithTime {
    #[serde(skip_serializing_if = "Option::is_none")]
    time: Option<String>,
    #[serde(flatten)]
    step: StepView,
}

/// The steps of a trace, as the JSON formats list them.
#[must_use]
pub fn steps_with_times(trace: &Trace) -> Vec<StepWithTime> {
    let program = trace.program();
    let with_time = |step: StepView| StepWithTime {
        time: program
            .timing
            .as_ref()
            .map(|_| time::short(program, step.tick)),
        step,
    };
    steps(trace).into_iter().map(with_time).collect()
}

/// The leases of a trace, in the order of the grants.
#[must_use]
pub fn leases(trace: &Trace) -> Vec<LeaseView> {
    let view = |lease: &LeaseInterval| LeaseView {
        server: u16::from(lease.server) + 1,
        client: trace.program().clients[lease.client].name.clone(),
        token: lease.token,
        lock: trace.program().locks[lease.lock].name.clone(),
        start: lease.start,
        end: lease.end,
    };
    let granted = trace.leases.iter().filter(|lease| !lease.is_copy);
    granted.map(view).collect()
}

impl<'a> ObservationView<'a> {
    /// Resolves an observation's ids to names.
    #[must_use]
    pub fn of(program: &'a Program, observation: &Observation) -> ObservationView<'a> {
        // Each of these closures builds a view with this `kind`. `of` names a client, `by` names the client of a thread, `at` names a
        // server and a client, and `alone` names nobody. `about` adds the name of what the observation concerns.
        let of = |kind, client: ClientId| ObservationView {
            kind,
            client: Some(&program.clients[client].name),
            ..ObservationView::default()
        };
        let by = |kind, thread: ThreadId| of(kind, program.client_of(thread));
        let at = |kind, server: ServerId, client| ObservationView {
            server: Some(u16::from(server) + 1),
            ..of(kind, client)
        };
        let about = |what: &str, view: ObservationView<'a>| ObservationView {
            what: Some(what.to_string()),
            ..view
        };
        let lock = |lock: LockId| program.locks[lock].name.as_str();
        let data = |data: DataId| program.data[data].name.as_str();
        let alone = |kind| ObservationView {
            kind,
            ..ObservationView::default()
        };
        let of_any = |kind, client: Option<ClientId>| client.map_or(alone(kind), |it| of(kind, it));
        let of_pause = |kind, target| of_any(kind, paused_by(program, target).first().copied());
        let of_machine = |kind, machine| match machine {
            Machine::Node(node) => of_any(kind, program.inhabitants(node).next()),
            Machine::Server(service, server) => ObservationView {
                server: Some(u16::from(server) + 1),
                ..about(&program.services[service].name, alone(kind))
            },
        };
        let of_lease = |kind| {
            let (of_lock, server, client) = lease_of(observation).expect("it concerns a lease");
            about(lock(of_lock), at(kind, server, client))
        };
        match observation {
            Observation::Wanted(client, of_lock) => about(lock(*of_lock), of("asked", *client)),
            Observation::Rests(client) => of("round-over", *client),
            Observation::Called {
                thread,
                service,
                operation,
                server,
                answer,
                ..
            } => {
                let service = &program.services[*service];
                let operation = &service.operations[usize::from(*operation)].name;
                let client = program.client_of(*thread);
                let view = ObservationView {
                    answer: match answer {
                        Response::Yes => Some(true),
                        Response::No => Some(false),
                        Response::Silence | Response::Later => None,
                    },
                    ..at("called", *server, client)
                };
                about(&format!("{}.{operation}", service.name), view)
            }
            Observation::Granted { lease, .. } => ObservationView {
                lease: lease.map(|it| time::length(program, it)),
                ..of_lease("granted")
            },
            Observation::Joined { .. } => of_lease("joined"),
            Observation::Cleared { .. } => of_lease("released"),
            Observation::GivenBack { .. } => of_lease("given-back"),
            Observation::Expired { .. } => of_lease("expired"),
            Observation::Held {
                client,
                lock: of_lock,
                token,
                ..
            } => ObservationView {
                token: *token,
                ..about(lock(*of_lock), of("acquired", *client))
            },
            Observation::Believes {
                client,
                lock: of_lock,
                now,
            } => ObservationView {
                answer: Some(*now),
                ..about(lock(*of_lock), of("believes", *client))
            },
            Observation::Dropped(client, of_lock) => about(lock(*of_lock), of("dropped", *client)),
            Observation::Idle(client, of_lock) => about(lock(*of_lock), of("idle", *client)),
            Observation::Read(thread, of_data) => {
                about(data(*of_data), by("read-accepted", *thread))
            }
            Observation::ReadRefused(thread, of_data) => {
                about(data(*of_data), by("read-refused", *thread))
            }
            Observation::Wrote {
                thread,
                data: of_data,
                ..
            } => about(data(*of_data), by("write-accepted", *thread)),
            Observation::WriteRefused(thread, of_data) => {
                about(data(*of_data), by("write-refused", *thread))
            }
            Observation::Forgot(thread, of_data) => about(data(*of_data), by("forgot", *thread)),
            Observation::Served(thread, of_data, ..) => {
                about(data(*of_data), by("served", *thread))
            }
            Observation::Effect { thread, effect, .. } => about(
                &program.effects[usize::from(*effect)],
                by("effect", *thread),
            ),
            Observation::LookedAtTimer(thread, runs) => ObservationView {
                answer: Some(*runs),
                ..by("looked-at-clock", *thread)
            },
            Observation::Lost { thread, server, .. } => {
                at("lost", *server, program.client_of(*thread))
            }
            Observation::Sent {
                thread,
                service,
                operation,
                server,
                ..
            } => {
                let service = &program.services[*service];
                let operation = &service.operations[usize::from(*operation)].name;
                let view = at("sent", *server, program.client_of(*thread));
                about(&format!("{}.{operation}", service.name), view)
            }
            Observation::Heard { thread, .. } => by("heard", *thread),
            Observation::Doubled { message, .. } => by("message-doubled", *message),
            Observation::Gone(message_id) => by("message-over", *message_id),
            Observation::Renumbered { to, .. } => by("message-renumbered", *to),
            Observation::Notified(client, notice) => about(
                &program.notices[usize::from(*notice)].name,
                of("notified", *client),
            ),
            Observation::TookNotice(client, notice) => about(
                &program.notices[usize::from(*notice)].name,
                of("took-notice", *client),
            ),
            Observation::Started(thread) => by("started", *thread),
            Observation::Stopped(thread) => by("stopped", *thread),
            Observation::Paused(it) => of_pause("paused", *it),
            Observation::Resumed(it) => of_pause("resumed", *it),
            Observation::Crashed(machine) => of_machine("crashed", *machine),
            Observation::Restarted(machine) => of_machine("restarted", *machine),
            Observation::CutOff(machine) => of_machine("cut-off", *machine),
            Observation::Rejoined(machine) => of_machine("rejoined", *machine),
            Observation::Acted { service, act, .. } => {
                let service = &program.services[*service];
                let act = &service.acts[usize::from(*act)];
                let name = act.given_name().filter(|_| act.is_optional);
                about(name.unwrap_or(act.trigger()), alone("acted"))
            }
            Observation::Faulted { service, fault, .. } => {
                let service = &program.services[*service];
                about(&service.faults[usize::from(*fault)].name, alone("fault"))
            }
            Observation::ClockSet { clock, rate, ahead } => ObservationView {
                ticks: Some(time::signed(program, *ahead)),
                rate: Some(rate.to_string()),
                ..about(&clocks::clock(program, *clock), alone("clock-set"))
            },
            Observation::Jumped { clock, by } => ObservationView {
                ticks: Some(time::signed(program, *by)),
                ..about(&clocks::clock(program, *clock), alone("jumped"))
            },
            Observation::Ticked => alone("ticked"),
        }
    }
}
