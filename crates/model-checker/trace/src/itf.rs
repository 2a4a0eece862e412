//! Export to the Informal Trace Format of Apalache and Quint (Apalache's ADR-015).
//!
//! The variables are `tick`, `event` (the incoming step), `servers`, `clients`, `resource`,
//! `variables` (all of them, as text) and `violated`. Optional values are `Some` or `None`
//! variants, as in Quint. A timed trace has `time_ns` in place of `tick`.
//!
//! A tick is the model's unit of time, and a *timed* trace comes from a model with real durations. The resource's `bar` is the
//! highest fencing token that it has seen.

use serde::Serialize;
use serde_json::{Value, json};

use super::json::streamed::{Streamed, indented};
use super::snapshot::{ClientState, ResourceState, ServerView};
use super::view::{self, StepView};
use super::{Metadata, Snapshot, Trace};

/// The `event` of the first state.
const BEGINNING: &str = "the beginning";

#[derive(Serialize)]
struct Document<'a> {
    #[serde(rename = "#meta")]
    meta: Value,
    #[serde(rename = "loop", skip_serializing_if = "Option::is_none")]
    loop_from: Option<usize>,
    states: Streamed<'a, Value>,
    vars: [&'static str; 7],
}

/// The trace as ITF, with a trailing newline.
///
/// # Errors
/// If serialisation fails, which these types should never cause.
pub fn draw(trace: &Trace, metadata: &Metadata) -> serde_json::Result<String> {
    indented(&Document {
        meta: meta(time_variable(trace), metadata),
        // The cycle's entry state recurs at its end. Start one later, so that each repeated state
        // has the right incoming event.
        loop_from: trace.loop_from.map(|from| from + 1),
        states: Streamed::new(states(trace)),
        vars: variables(time_variable(trace)),
    })
}

/// Exports a trace that does not have time, servers or clients. Each item of `steps` has the event, the variables as pairs of name
/// and value, and the names of the violated properties.
///
/// # Errors
/// As [`draw`].
pub fn of_variables<'a>(
    steps: impl Iterator<Item = (String, Vec<(String, String)>, Vec<&'static str>)> + 'a,
    metadata: &Metadata,
) -> serde_json::Result<String> {
    let all = std::iter::once((BEGINNING.to_owned(), Vec::new(), Vec::new())).chain(steps);
    let states = all
        .enumerate()
        .map(|(index, (event, variables, violated))| {
            json!({
                "#meta": { "index": index },
                "tick": int(0_u64),
                "event": event,
                "servers": [],
                "clients": [],
                "resource": { "value": [], "bar": option(None) },
                "variables": { "#map": variables },
                "violated": { "#set": violated },
            })
        });
    indented(&Document {
        meta: meta("tick", metadata),
        loop_from: None,
        states: Streamed::new(states),
        vars: variables("tick"),
    })
}

fn variables(time: &'static str) -> [&'static str; 7] {
    [
        time,
        "event",
        "servers",
        "clients",
        "resource",
        "variables",
        "violated",
    ]
}

/// Rewrites a trace from [`draw`] for Apalache. It works on the text, since the values would take far more memory.
///
/// No encoding of `None` suits all readers. Quint and the `itf` crate use the empty tuple, for which Apalache has no type.
#[must_use]
pub fn for_apalache(trace: &str) -> String {
    // A string cannot have a raw line break, so this is always the key.
    const EMPTY_TUPLE: &str = "\"#tup\": []\n";
    fencepost_memory::reserve(trace.len());
    let mut text = String::with_capacity(trace.len());
    let mut rest = trace;
    while let Some((before, after)) = rest.split_once(EMPTY_TUPLE) {
        text += before.trim_end().trim_end_matches('{');
        text += "\"U_OF_UNIT\"";
        rest = after.trim_start().trim_start_matches('}');
    }
    text + rest
}

fn time_variable(trace: &Trace) -> &'static str {
    trace
        .program()
        .timing
        .as_ref()
        .map_or("tick", |_| "time_ns")
}

/// The types of the variables, in the syntax of Apalache.
fn var_types(time: &str) -> Value {
    let [int, text, list] = ["Int", "Str", "Seq(Str)"].map(|it| format!("None(UNIT) | Some({it})"));
    json!({
        time: "Int",
        "event": "Str",
        "servers": format!("Seq({{ server: Int, holder: {text}, remaining: {int}, token: Int }})"),
        "clients": format!("Seq({{ client: Str, status: Str, next: {text}, token: {int}, memory: {list} }})"),
        "resource": format!("{{ value: Seq(Str), bar: {int} }}"),
        "variables": "Str -> Str",
        "violated": "Set(Str)",
    })
}

/// Some ITF readers accept only strings for keys that the format does not define.
fn meta(time: &str, metadata: &Metadata) -> Value {
    json!({
        "format": "ITF",
        "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
        "varTypes": var_types(time),
        "source": metadata.model,
        "description": metadata.explanation,
        "fencepost": env!("CARGO_PKG_VERSION"),
        "variant": metadata.variant.as_deref().unwrap_or_default(),
        "set": metadata.set.join(" "),
        "world": metadata.world,
        "property": metadata.property,
        "status": metadata.verdict,
        "command": metadata.command,
    })
}

fn states(trace: &Trace) -> impl Iterator<Item = Value> {
    let steps = view::steps(trace).into_iter().map(Some);
    let with_steps = std::iter::once(None).chain(steps);
    let with_steps = with_steps.zip(trace.snapshots()).enumerate();
    with_steps.map(|(index, (step, state))| self::state(trace, index, step, &state))
}

fn state(trace: &Trace, index: usize, step: Option<StepView>, state: &Snapshot) -> Value {
    let (event, violated) = match step {
        Some(step) => (step.event, step.violated),
        None => (BEGINNING.to_string(), Vec::new()),
    };
    json!({
        "#meta": { "index": index },
        time_variable(trace): int(state.tick),
        "event": event,
        "servers": trace.server_views(index).iter().map(server).collect::<Vec<_>>(),
        "clients": state.clients.iter().map(client).collect::<Vec<_>>(),
        "resource": resource(&state.resource),
        "variables": { "#map": state.variables.iter().collect::<Vec<_>>() },
        "violated": { "#set": violated },
    })
}

fn server(server: &ServerView) -> Value {
    json!({
        "server": int(server.server),
        "holder": option(server.holder.as_ref().map(|name| json!(name))),
        "remaining": option(server.remaining.map(int)),
        "token": int(server.token),
    })
}

fn client(client: &ClientState) -> Value {
    json!({
        "client": client.client,
        "status": client.status,
        "next": option(client.next.as_ref().map(|step| json!(step))),
        "token": option(client.token.map(int)),
        "memory": option(client.memory.as_ref().map(|value| json!(value))),
    })
}

fn resource(resource: &ResourceState) -> Value {
    json!({
        "value": resource.value,
        "bar": option(resource.bar.map(int)),
    })
}

/// ITF integers are arbitrary-precision.
fn int(number: impl Into<u64>) -> Value {
    json!({ "#bigint": number.into().to_string() })
}

fn option(value: Option<Value>) -> Value {
    match value {
        Some(value) => json!({ "tag": "Some", "value": value }),
        None => json!({ "tag": "None", "value": { "#tup": [] } }),
    }
}
