//! Reads and formats the variables and thread status of a [`Frame`], using the model's names.
//!
//! A frame is the state between two steps of a trace, and is called `now` here. A *pc* is the index of a thread's current instruction.
//! A *rest*, or yield point, is an instruction at which a thread can stand between two steps. A variable of the type `Grant` records
//! who has a lock, and a variable of the type `Data` is a value that the lock protects. The *bar* is the highest fencing token that a
//! storage has seen.
//!
//! A state resets the variables that no code can read any more. This file calls such a variable *forgotten*.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{
    Base, ClientId, DataId, Domain, Expr, Instruction, LockId, Machine, Pc, Program, ServerId,
    ServiceId, ThreadId, Type, Variable, YieldPoint,
};
use fencepost_semantics::interpreter::journal::{Location, Scope};
use fencepost_semantics::interpreter::{
    ObservedValue, Value, describe_id, describe_instant, describe_stamp,
};
use fencepost_semantics::next_state::IDS_PER_POOL;

use super::escape::printable;
use super::phrase::{self, plain};
use super::{Frame, Trace, time};

const NONE: &str = "none";

/// Whether the model's author has named the variable. The names of generated variables are not valid identifiers.
pub(super) fn is_declared(variable: &Variable) -> bool {
    !variable.name.is_empty() && !variable.name.contains([' ', '.'])
}

/// The label of a thread's next step.
pub(super) fn label(program: &Program, now: &Frame, thread: ThreadId) -> Option<String> {
    rest(program, now, thread)?.label.as_deref().map(plain)
}

/// The yield point at which a running thread stands.
pub(super) fn rest<'a>(
    program: &'a Program,
    now: &Frame,
    thread: ThreadId,
) -> Option<&'a YieldPoint> {
    let pc = pc(now, thread)?;
    let code = program.thread_code(thread);
    code.rests.iter().find(|point| point.pc == pc)
}

fn pc(now: &Frame, thread: ThreadId) -> Option<Pc> {
    let thread = &now.node.state.threads[thread];
    thread.running.then_some(thread.pc)
}

/// A thread's current instruction.
pub(super) fn line<'a>(
    program: &'a Program,
    now: &Frame,
    thread: ThreadId,
) -> Option<&'a Instruction> {
    let code = program.thread_code(thread);
    code.lines.get(usize::from(pc(now, thread)?))
}

pub(super) fn is_stopped(now: &Frame, thread: ThreadId) -> bool {
    pc(now, thread).is_none()
}

/// Whether the thread is in `wait any` or its initial wait.
pub(super) fn is_idle(program: &Program, now: &Frame, thread: ThreadId) -> bool {
    let is_first = || {
        let code = program.thread_code(thread);
        let first = code.first_wait().map(|it| it.pc);
        first.or(code.rests.first().map(|point| point.pc)) == pc(now, thread)
    };
    match line(program, now, thread) {
        Some(Instruction::WaitAny) => true,
        Some(Instruction::Wait { .. }) => is_first(),
        _ => false,
    }
}

/// Whether a step only chooses the length of the wait at the start of its thread.
pub(super) fn begins_first_wait(
    program: &Program,
    before: &Frame,
    after: &Frame,
    thread: ThreadId,
) -> bool {
    // The first instruction is generated if it has no span in the source. The wait is then the second instruction.
    pc(before, thread) == Some(0)
        && program.thread_code(thread).spans[0].is_empty()
        && pc(after, thread) == Some(1)
        && matches!(line(program, after, thread), Some(Instruction::Wait { .. }))
}

/// Whether the thread has stepped in this tick.
pub(super) fn has_acted(now: &Frame, thread: ThreadId) -> bool {
    let thread = &now.node.state.threads[thread];
    thread.running && thread.acted
}

/// Whether a thread of a client stands at a call to a service.
pub(crate) fn is_calling(
    program: &Program,
    now: &Frame,
    client: ClientId,
    service: ServiceId,
) -> bool {
    let mut threads = program.clients[client].threads.clone();
    threads.any(|thread| {
        matches!(line(program, now, thread), Some(Instruction::Call(call)) if call.service == service)
    })
}

/// The remaining ticks of a pause; `Some(None)` if it is unbounded.
pub(super) fn pause_left(program: &Program, now: &Frame, thread: ThreadId) -> Option<Option<u64>> {
    let left = now.node.state.pause_of(program, thread)?;
    Some(left.map(|it| time::left(program, now, it)))
}

/// Whether a thread can go on, apart from pauses and the end of the tick.
pub(super) enum Status {
    Done,
    Idle,
    Ready,
    /// In a `wait` between two steps: "waits 3 ticks".
    Sleeping(String),
    /// "is down", "arrives in 2 ticks", "waits for expiry".
    Blocked(String),
}

pub(super) fn status(program: &Program, now: &Frame, thread: ThreadId) -> Status {
    let state = &now.node.state;
    let left = time::left(program, now, state.threads[thread].left);
    let node = program.clients[program.client_of(thread)].node;
    if !state.is_up(Machine::Node(node)) {
        return Status::Blocked("is down".to_string());
    }
    match line(program, now, thread) {
        None => Status::Done,
        Some(Instruction::WaitAny) => Status::Idle,
        Some(Instruction::Wait { .. }) if left > 0 && is_idle(program, now, thread) => {
            Status::Blocked(format!("arrives in {}", time::duration(program, left)))
        }
        Some(Instruction::Wait { .. }) if left > 0 => {
            let at_most = program.timing.as_ref().map_or("", |_| "at most ");
            Status::Sleeping(format!("waits {at_most}{}", time::duration(program, left)))
        }
        Some(Instruction::WaitUntil(_)) => Status::Blocked(match label(program, now, thread) {
            Some(label) => format!("waits to {label}"),
            None => "waits".to_string(),
        }),
        Some(Instruction::Await { notice, .. }) => {
            let notice = plain(&program.notices[usize::from(*notice)].name);
            Status::Blocked(format!("waits for {notice}"))
        }
        Some(_) => Status::Ready,
    }
}

pub(super) fn thread_status(program: &Program, now: &Frame, thread: ThreadId) -> String {
    match (status(program, now, thread), label(program, now, thread)) {
        (Status::Done, _) => "is done".to_string(),
        (Status::Idle, _) => "is idle".to_string(),
        (Status::Ready, next) => format!("next: {}", next.as_deref().unwrap_or("its next step")),
        (Status::Sleeping(text), Some(next)) => format!("{text}, next: {next}"),
        (Status::Sleeping(text) | Status::Blocked(text), _) => text,
    }
}

/// Formats a value from an observation, which does not carry the value's type.
pub(super) fn shown(program: &Program, value: ObservedValue) -> String {
    match value {
        ObservedValue::None => NONE.to_string(),
        ObservedValue::YesNo(true) => "yes".to_string(),
        ObservedValue::YesNo(false) => "no".to_string(),
        ObservedValue::Number(number) => number.to_string(),
        ObservedValue::Choice(word) => format!("choice {}", u16::from(word) + 1),
        ObservedValue::Client(client) => phrase::name(program, client),
        ObservedValue::Server(server) => format!("server {}", u16::from(server) + 1),
        ObservedValue::Id(id) => {
            printable(&describe_id(program, id / IDS_PER_POOL, id % IDS_PER_POOL))
        }
        ObservedValue::Counter(number) => number.to_string(),
        ObservedValue::Timer(0) => "over".to_string(),
        ObservedValue::Timer(_) if program.timing.is_some() => "running".to_string(),
        ObservedValue::Timer(left) => format!("{} left", time::duration(program, left.into())),
        ObservedValue::Snapshot(true) => "current".to_string(),
        ObservedValue::Snapshot(false) => "replaced".to_string(),
        ObservedValue::Whole => "…".to_string(),
    }
}

/// Names and formatted values of a server's own and shared variables.
pub(super) fn of_server(
    trace: &Trace,
    now: &Frame,
    service: ServiceId,
    server: ServerId,
) -> Vec<(String, String)> {
    let program = trace.program();
    fields(program, now, service, server)
        .map(|(variable, value)| {
            (
                plain(&variable.name),
                describe(trace, now, &variable.ty, value, server),
            )
        })
        .collect()
}

/// Formats a value of this type. `server` selects the replica if the value is a protected value that each server stores separately.
pub(super) fn describe(
    trace: &Trace,
    now: &Frame,
    ty: &Type,
    value: &Value,
    server: ServerId,
) -> String {
    let program = trace.program();
    let time_left = |left| time::duration(program, time::left(program, now, left));
    let each = |ty: &Type, values: &[Value]| {
        values
            .iter()
            .map(|value| describe(trace, now, ty, value, server))
            .collect::<Vec<_>>()
    };
    match (ty, value) {
        (Type::Data(first), _) => trace.show(&now.values[data_index(program, *first, server, 1)]),
        (Type::Choice { words, .. }, Value::Choice(word)) => words
            .get(usize::from(*word))
            .map_or(String::new(), |word| plain(word)),
        (Type::Grant(_), Value::Grant { to, left }) => {
            match (to.map(|it| phrase::name(program, it)), left) {
                (None, _) => "nobody".to_string(),
                (Some(name), Some(left)) => format!("{name} ({} left)", time_left(*left)),
                (Some(name), None) => format!("{name} (no end)"),
            }
        }
        (Type::Queue(of, _) | Type::Set(of, _), Value::List(values)) => {
            format!("[{}]", each(of, values).join(", "))
        }
        (Type::Record(fields), Value::Record(values)) => {
            let parts = fields.iter().zip(values).map(|((name, ty), value)| {
                format!(
                    "{} {}",
                    plain(name),
                    describe(trace, now, ty, value, server)
                )
            });
            format!("({})", parts.collect::<Vec<_>>().join(", "))
        }
        (Type::Table(_, of), Value::Table(fields)) if program.sharing.holders_of(ty).is_some() => {
            let mut holders = fields.clone();
            holders.retain(|it| matches!(it, Value::Grant { to: Some(_), .. }));
            format!("[{}]", each(of, &holders).join(", "))
        }
        (Type::Table(_, of), Value::Table(values)) => {
            let parts = values.iter().enumerate().map(|(index, value)| {
                let value = match **of {
                    Type::Data(first) => trace.show(
                        &now.values[data_index(program, first, server, values.len()) + index],
                    ),
                    _ => describe(trace, now, of, value, server),
                };
                format!("{} {value}", describe_index(program, ty, index))
            });
            parts.collect::<Vec<_>>().join(", ")
        }
        (_, Value::Timer(left @ 1..)) => format!("{} left", time_left(*left)),
        (_, Value::Number(index)) if ty.is_duration() => {
            time::short(program, time::signed(program, *index))
        }
        (_, Value::Id { pool, number }) => {
            printable(&describe_id(program, (*pool).into(), *number))
        }
        (_, Value::Instant(offset)) => describe_instant(ty, *offset),
        (Type::Client, Value::None) => "nobody".to_string(),
        (_, value) => describe_stamp(value).unwrap_or_else(|| shown(program, value.shown())),
    }
}

/// An index of a table.
pub(super) fn describe_index(program: &Program, table: &Type, index: usize) -> String {
    let Type::Table(domain, _) = table else {
        return index.to_string();
    };
    let number = u8::try_from(index).unwrap_or(u8::MAX);
    match domain {
        Domain::Client => phrase::name(program, ClientId(number)),
        Domain::Server(_) => format!("server {}", index + 1),
        Domain::Number(low, _) => (i64::from(*low) + i64::from(number)).to_string(),
        Domain::Choice(words) => plain(&words[index]),
        Domain::YesNo if index == 0 => "no".to_string(),
        Domain::YesNo => "yes".to_string(),
    }
}

/// The index of a server's first value of a data field that has `count` values per server.
fn data_index(program: &Program, first: DataId, server: ServerId, count: usize) -> usize {
    usize::from(first)
        + program.data[first]
            .server
            .map_or(0, |_| usize::from(server) * count)
}

/// "the only server", "all 5 servers", "servers 1, 2 of 3".
pub(super) fn servers(program: &Program, service: ServiceId, servers: &[ServerId]) -> String {
    phrase::servers(servers, program.services[service].servers)
}

pub(super) fn columns(trace: &Trace, service: ServiceId) -> Vec<String> {
    let it = &trace.program().services[service];
    it.state
        .iter()
        .chain(&it.shared)
        .map(|variable| plain(&variable.name))
        .collect()
}

/// A server's table cells, with absolute lease ends.
pub(super) fn cells(
    trace: &Trace,
    now: &Frame,
    service: ServiceId,
    server: ServerId,
    tick: u64,
) -> Vec<String> {
    let program = trace.program();
    fields(program, now, service, server)
        .map(|(variable, value)| match (&variable.ty, value) {
            (Type::Grant(_), Value::Grant { to, left }) => {
                match (to.map(|it| phrase::name(program, it)), left) {
                    (None, _) => "free".to_string(),
                    (Some(holder), Some(left)) => {
                        let end = tick + time::left(program, now, *left);
                        format!("held by {holder} until {}", time::short(program, end))
                    }
                    (Some(holder), None) => format!("held by {holder}, without end"),
                }
            }
            (Type::Counter(_), Value::Counter(0)) => "–".to_string(),
            (ty, value) => describe(trace, now, ty, value, server),
        })
        .collect()
}

/// A thread's non-empty locals: "token 1".
pub(super) fn of_thread(trace: &Trace, now: &Frame, thread: ThreadId) -> Vec<String> {
    let code = trace.program().thread_code(thread);
    let locals = &now.node.state.threads[thread].locals;
    named(trace, now, Scope::Thread(thread), &code.locals, locals)
}

/// A client's non-empty variables.
pub(super) fn of_client(trace: &Trace, now: &Frame, client: ClientId) -> Vec<String> {
    let owner = VariableOwner::Client(client);
    let variables = trace.program().variables_of(owner);
    let values = now.node.state.of(owner);
    named(trace, now, Scope::State(owner), variables, values)
}

/// Formats variables as "name = value". Leaves out the variables that are unnamed, empty or forgotten.
fn named(
    trace: &Trace,
    now: &Frame,
    scope: Scope,
    variables: &[Variable],
    values: &[Value],
) -> Vec<String> {
    let holds = |value: &Value| {
        !matches!(
            value,
            Value::None | Value::Timer(0) | Value::Counter(0) | Value::YesNo(false)
        )
    };
    let is_kept = |variable| {
        let location = Location {
            scope,
            variable,
            path: Vec::new(),
        };
        !is_forgotten(trace.program(), now, &location)
    };
    (0..)
        .zip(variables.iter().zip(values))
        .filter(|(at, (variable, value))| holds(value) && !variable.name.is_empty() && is_kept(*at))
        .map(|(_, (variable, value))| {
            let value = describe(trace, now, &variable.ty, value, 0);
            format!("{} = {value}", plain(&variable.name))
        })
        .collect()
}

/// All variables by full name.
pub(super) fn all(trace: &Trace, now: &Frame) -> Vec<(String, String)> {
    let program = trace.program();
    let mut all = Vec::new();
    for (service, it) in program.services.iter_enumerated() {
        for server in 0..it.servers {
            let column = match it.servers {
                1 => it.name.clone(),
                _ => format!("{}[{}]", it.name, u16::from(server) + 1),
            };
            let own = of_server(trace, now, service, server);
            all.extend(
                own.into_iter()
                    .map(|(name, value)| (format!("{column}.{name}"), value)),
            );
            let machine = Machine::Server(service, server);
            if program.adversary.can_be_down(machine) {
                let is_up = now.node.state.is_up(machine);
                let is_up = if is_up { "yes" } else { "no" };
                all.push((format!("{column} is up"), is_up.to_string()));
            }
        }
    }
    for (id, client) in program.clients.iter_enumerated() {
        let own = of_client(trace, now, id).into_iter();
        all.extend(own.filter_map(|text| split(&client.name, &text)));
        for thread in client.threads.clone() {
            let own = of_thread(trace, now, thread).into_iter();
            all.extend(own.filter_map(|text| split(&client.name, &text)));
        }
    }
    all
}

fn split(owner: &str, text: &str) -> Option<(String, String)> {
    let (name, value) = text.split_once(" = ")?;
    Some((format!("{owner}.{name}"), value.to_string()))
}

/// The name and the value of a variable as text, or of each entry if the variable is a table. Locks and protected values are left out.
pub(super) fn entries(
    trace: &Trace,
    now: &Frame,
    variable: &Variable,
    value: &Value,
) -> Vec<(String, String)> {
    let leaves = leaves(trace.program(), plain(&variable.name), &variable.ty, value).into_iter();
    leaves
        .filter(|(_, ty, _)| !matches!(ty, Type::Grant(_) | Type::Data(_)))
        .map(|(name, ty, value)| (name, describe(trace, now, ty, value, 0)))
        .collect()
}

/// A value, or each entry of a table, with its name and type.
pub(super) fn leaves<'a>(
    program: &Program,
    name: String,
    ty: &'a Type,
    value: &'a Value,
) -> Vec<(String, &'a Type, &'a Value)> {
    let (Type::Table(_, of), Value::Table(entries)) = (ty, value) else {
        return vec![(name, ty, value)];
    };
    let entry = |(index, value)| {
        let index = describe_index(program, ty, index);
        leaves(program, format!("{name}[{index}]"), of, value)
    };
    entries.iter().enumerate().flat_map(entry).collect()
}

/// The counters that a service's operations test: "bar 2".
pub(super) fn compared(
    program: &Program,
    now: &Frame,
    service: ServiceId,
    server: ServerId,
) -> Vec<String> {
    fields(program, now, service, server)
        .filter(|(variable, _)| {
            matches!(variable.ty, Type::Counter(_)) && is_used(program, service, variable)
        })
        .map(|(variable, value)| {
            format!(
                "{} {}",
                plain(&variable.name),
                shown(program, value.shown())
            )
        })
        .collect()
}

/// Whether some operation branches on the variable.
fn is_used(program: &Program, service: ServiceId, variable: &Variable) -> bool {
    let it = &program.services[service];
    let own = it
        .state
        .iter()
        .position(|other| other.name == variable.name);
    let shared = it
        .shared
        .iter()
        .position(|other| other.name == variable.name);
    let is_it = |base: Base| match base {
        Base::Server(field) => Some(usize::from(field)) == own,
        Base::Shared(field) => Some(usize::from(field)) == shared,
        _ => false,
    };
    it.operations.iter().any(|operation| {
        let lines = &program.codes[operation.code].lines;
        lines.iter().any(
            |line| matches!(line, Instruction::Branch(condition, _) if mentions(condition, &is_it)),
        )
    })
}

fn mentions(expr: &Expr, is_it: &impl Fn(Base) -> bool) -> bool {
    match expr {
        Expr::Load(place) => is_it(place.base),
        Expr::Not(inner) => mentions(inner, is_it),
        Expr::And(one, other)
        | Expr::Or(one, other)
        | Expr::Is(one, other)
        | Expr::Less(one, other)
        | Expr::Plus(one, other)
        | Expr::Minus(one, other) => mentions(one, is_it) || mentions(other, is_it),
        _ => false,
    }
}

/// Whether a service tests a variable named `bar`, its highest seen token.
pub(super) fn has_bar(program: &Program) -> bool {
    let services = program.services.iter_enumerated();
    services
        .flat_map(|(service, it)| it.state.iter().chain(&it.shared).map(move |v| (service, v)))
        .any(|(service, variable)| variable.name == "bar" && is_used(program, service, variable))
}

/// The `bar` of the service that stores `data`, if it is tested.
pub(super) fn bar(program: &Program, now: &Frame, data: DataId) -> Option<u16> {
    let it = program.data.get(data)?;
    fields(program, now, it.service, it.server.unwrap_or(0)).find_map(|(variable, value)| {
        match value {
            Value::Counter(number)
                if variable.name == "bar" && is_used(program, it.service, variable) =>
            {
                Some(*number)
            }
            _ => None,
        }
    })
}

/// The remaining time of a server's lease of the first lock.
pub(super) fn lease_left(program: &Program, now: &Frame, server: ServerId) -> Option<u64> {
    let fields = fields(program, now, program.locks.first()?.service, server);
    let mut entries = fields.flat_map(|(it, value)| leaves(program, String::new(), &it.ty, value));
    match entries.find(|(_, ty, _)| **ty == Type::Grant(LockId(0)))? {
        (.., Value::Grant { to: Some(_), left }) => left.map(|it| time::left(program, now, it)),
        _ => None,
    }
}

/// A server's own and shared variables, with their values.
fn fields<'a>(
    program: &'a Program,
    now: &'a Frame,
    service: ServiceId,
    server: ServerId,
) -> impl Iterator<Item = (&'a Variable, &'a Value)> {
    let declared = &program.services[service];
    let state = &now.node.state.services[service];
    let own = declared
        .state
        .iter()
        .zip(&state.servers[usize::from(server)]);
    own.chain(declared.shared.iter().zip(&state.shared))
}

/// A server's first counter, taken as its latest token.
pub(super) fn count(program: &Program, now: &Frame, lock: LockId, server: ServerId) -> u16 {
    fields(program, now, program.locks[lock].service, server)
        .find_map(|(_, value)| match value {
            Value::Counter(number) => Some(*number),
            _ => None,
        })
        .unwrap_or(0)
}

/// Whether a state no longer has the value that a location was last given, because no code can read that value any more. The locals of
/// an operation, rule or handler have no value between steps.
pub(crate) fn is_forgotten(program: &Program, now: &Frame, location: &Location) -> bool {
    let dead = |thread| {
        if is_stopped(now, thread) {
            Some(program.forget_when_stopped(thread))
        } else {
            rest(program, now, thread).map(|it| it.forget.clone())
        }
    };
    let variable = location.variable;
    match location.scope {
        Scope::Routine(_) => true,
        Scope::Thread(thread) => dead(thread).is_none_or(|it| it.locals.contains(&variable)),
        Scope::State(VariableOwner::Client(client)) => {
            let client = &program.clients[client];
            let mut threads = client.threads.clone();
            !program.outlasts_restarts(client.kind, variable)
                && threads.all(|it| dead(it).is_some_and(|it| it.state.contains(&variable)))
        }
        Scope::State(_) => false,
    }
}
