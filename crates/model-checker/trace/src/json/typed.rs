//! Writes the parts of a JSON trace that carry typed values: the signatures of services, calls, and the rules that services run.
//!
//! A call appears once for each *stage* that it reaches, such as sent, executed or reply lost, and always with the same id. Servers
//! are numbered from 1 in the output, and from 0 in the code.

use fencepost_language::program::{Operation, Program, Service, Type, Variable};
use fencepost_semantics::interpreter::{ObservedValue, Response, Value};
use serde_json::{Value as Json, json};

use crate::calls::{Stage, Tracked};
use crate::rule::Rule;
use crate::time;

pub(super) fn service(program: &Program, service: &Service) -> Json {
    let operation = |it: &Operation| {
        let arguments = arguments(program, it)
            .iter()
            .map(|it| json!({ "name": it.name, "type": type_name(&it.ty) }));
        let results: Json = it.answers.iter().map(type_name).collect();
        json!({ "name": it.name, "arguments": arguments.collect::<Json>(), "results": results })
    };
    let operations: Json = service.operations.iter().map(operation).collect();
    json!({ "name": service.name, "servers": service.servers, "operations": operations })
}

pub(super) fn call(program: &Program, tracked: &Tracked) -> Json {
    let (call, callee) = (&tracked.call, tracked.call.callee(program));
    let stage = match call.stage {
        Stage::Sent => "sent",
        Stage::RequestLost => "request-lost",
        Stage::Executed(Response::Later) => "blocked",
        Stage::Executed(_) => "executed",
        Stage::ReplyLost => "reply-lost",
        Stage::ReplyDelivered => "reply-delivered",
    };
    // Whether the server gave this response, either in this stage of the call or in the previous stage.
    let had = |response| {
        [Some(call.stage), tracked.previous.map(|it| it.1)]
            .contains(&Some(Stage::Executed(response)))
    };
    let thread = &program.threads[program.sender(call.thread)];
    let arguments = arguments(program, callee)
        .iter()
        .zip(&call.arguments)
        .map(|(name, value)| named(program, name, value));
    let results = callee
        .answers
        .iter()
        .zip(&call.results)
        .map(|(ty, value)| typed(program, ty, value));
    json!({
        "id": tracked.id,
        "stage": stage,
        "client": program.clients[thread.client].name,
        "thread": thread.name,
        "service": program.services[call.service].name,
        "server": u16::from(call.server) + 1,
        "operation": callee.name,
        "arguments": arguments.collect::<Json>(),
        "answer": (had(Response::Yes) || had(Response::No)).then(|| had(Response::Yes)),
        "results": results.collect::<Json>(),
    })
}

pub(super) fn rule(program: &Program, rule: &Rule<'_>) -> Json {
    let bindings = rule
        .bindings
        .iter()
        .map(|(name, value)| named(program, name, value));
    json!({
        "kind": rule.kind.keyword(),
        "service": program.services[rule.service].name,
        "server": rule.server.map(|it| u16::from(it) + 1),
        "name": rule.name,
        "bindings": bindings.collect::<Json>(),
    })
}

fn arguments<'a>(program: &'a Program, operation: &Operation) -> &'a [Variable] {
    &program.codes[operation.code].locals[..usize::from(operation.arguments)]
}

fn named(program: &Program, variable: &Variable, value: &Value) -> Json {
    let mut json = typed(program, &variable.ty, value);
    json["name"] = json!(variable.name);
    json
}

fn typed(program: &Program, ty: &Type, value: &Value) -> Json {
    json!({ "type": type_name(ty), "value": plain(program, ty, value) })
}

/// Converts a value to JSON without the name of its type.
fn plain(program: &Program, ty: &Type, value: &Value) -> Json {
    match (ty, value) {
        (Type::Choice { words, .. }, Value::Choice(word)) => json!(words[usize::from(*word)]),
        (
            Type::Queue(of, _) | Type::Set(of, _) | Type::Table(_, of),
            Value::List(all) | Value::Table(all),
        ) => all.iter().map(|it| plain(program, of, it)).collect(),
        (Type::Record(fields), Value::Record(all)) => fields
            .iter()
            .zip(all)
            .map(|((name, ty), it)| (name, plain(program, ty, it)))
            .collect(),
        (_, Value::Stamp(stamp)) => json!(stamp.distance_from_now()),
        _ => match value.shown() {
            ObservedValue::YesNo(flag) | ObservedValue::Snapshot(flag) => json!(flag),
            ObservedValue::Number(index) if ty.is_duration() => json!(time::signed(program, index)),
            ObservedValue::Number(number) => json!(number),
            ObservedValue::Id(it) | ObservedValue::Counter(it) => json!(it),
            ObservedValue::Timer(left) if program.timing.is_some() => json!(left > 0),
            ObservedValue::Timer(left) => json!(left),
            ObservedValue::Client(client) => json!(program.clients[client].name),
            ObservedValue::Server(index) | ObservedValue::Choice(index) => {
                json!(u16::from(index) + 1)
            }
            ObservedValue::None | ObservedValue::Whole => Json::Null,
        },
    }
}

fn type_name(ty: &Type) -> &'static str {
    match ty {
        Type::YesNo => "yes/no",
        Type::Duration { .. } => "duration",
        Type::Number { .. } => "number",
        Type::Choice { .. } => "choice",
        Type::Client | Type::Grant(_) => "client",
        Type::Server(_) => "server",
        Type::Id => "id",
        Type::Counter(_) => "counter",
        Type::Timer(_) => "timer",
        Type::Instant { .. } => "instant",
        Type::Queue(..) => "queue",
        Type::Set(..) => "set",
        Type::Record(_) => "record",
        Type::Table(..) => "table",
        Type::Data(_) | Type::Copy(_) => "copy",
        Type::Version(_) => "version",
    }
}
