//! The JSON Schema of the long form. It cannot check name references or code.

use fencepost_language::document::client::MAX_CLIENTS;
use fencepost_language::document::keys::{VARIANT, range};
use serde_json::{Value, json};

use super::parts::{
    bound, budget, client_name, described, expectations, file_format, kebab_case, list, number,
    one_of, or_duration, pause_gap, required, table, time, variant_kind, words,
};
use crate::keys;
use crate::library::{COMPONENTS, Component, ComponentParameter};

pub(super) fn model() -> Value {
    table(&keys::model(), &["name", "service", "client"], of_model)
}

fn of_model(key: &str) -> Value {
    match key {
        "format" => file_format(true),
        "name" => described(kebab_case(), "The name of the model."),
        "summary" => described(words(), "What it models, in one line."),
        "source" => described(words(), "Where the system is described."),
        "bounds" => described(
            json!({ "type": "array", "items": words() }),
            "The bounds that qualify every proof, one phrase each.",
        ),
        "require" => required(),
        "fair-polling" => described(
            json!({ "type": "boolean" }),
            "For `starvation`, assume that a poller eventually wins a lock that is free infinitely often.",
        ),
        "parameter" => described(
            named(parameter()),
            "Constants of a check: numbers, durations, yes or no, or one of several words.",
        ),
        "service" => described(
            named(service()),
            "Servers with the same state and operations.",
        ),
        "client" => described(named(client()), "The kinds of clients and their code."),
        "node" => described(
            named(table(keys::NODE, &[], of_code)),
            "Variables that all clients on a node share.",
        ),
        "network" => described(
            json!({ "type": "object" }),
            "Message delivery (`delay`, `under-way`, `reorder`), globally or per service; message faults (`loss`, `lost-answers`, `duplicates`), also per operation; and `partition`.",
        ),
        "clock" => described(clock(), "Clock skew, drift and jumps."),
        "time" => time(),
        "adversary" => described(adversary(), "The allowed faults."),
        "property" => described(
            named(property()),
            "Invariants, reachability goals and response properties.",
        ),
        "variant" => described(
            json!({ "type": "array", "items": table(VARIANT, &["name"], of_variant) }),
            "Named sets of overrides with expected verdicts.",
        ),
        _ => Value::Bool(true),
    }
}

fn named(items: Value) -> Value {
    json!({ "type": "object", "additionalProperties": items })
}

fn property() -> Value {
    let mut schema = table(keys::PROPERTY, &[], |key| match key {
        "summary" => described(words(), "The sentence that reports show."),
        "always" => described(words(), "A condition that must be true in every state."),
        "reachable" => described(words(), "A condition that must be true in some state."),
        "for-each" => described(
            words(),
            "A variable that `whenever` and `eventually` share, and its range.",
        ),
        "whenever" => described(words(), "The condition that requires a response."),
        "eventually" => described(words(), "The condition that must then become true."),
        "within" => described(
            number_or_expression(&keys::WITHIN),
            "The deadline of the response, in ticks or with a unit.",
        ),
        _ => Value::Bool(true),
    });
    schema["oneOf"] = json!([
        { "required": ["always"] },
        { "required": ["reachable"] },
        { "required": ["whenever", "eventually"] },
    ]);
    schema
}

fn parameter() -> Value {
    json!({ "anyOf": [constant(), table(keys::CHOICE, &["value"], of_choice)] })
}

fn constant() -> Value {
    let share = json!({ "type": "string", "pattern": r"^[0-9]+(\.[0-9]+)? *%?$" });
    or_duration(json!({ "anyOf": [{ "type": ["number", "boolean"] }, share] }))
}

fn of_choice(key: &str) -> Value {
    match key {
        "value" => described(
            json!({ "type": ["number", "boolean", "string"] }),
            "The value, one of the words if there are any.",
        ),
        "one-of" => described(
            json!({ "type": "array", "items": words(), "minItems": 1 }),
            "The allowed words.",
        ),
        _ => Value::Bool(true),
    }
}

/// A number, or an expression in a string.
fn number_or_expression(range: &std::ops::RangeInclusive<u16>) -> Value {
    json!({ "anyOf": [number(range), words()] })
}

fn service() -> Value {
    let plain = table(&keys::service(None), &[], of_service);
    let with = |component: &&Component| {
        let required: Vec<&str> = component
            .parameters
            .iter()
            .filter_map(required_key)
            .collect();
        let keys = keys::service(Some(component));
        let mut schema = table(&keys, &[&["use"], &required[..]].concat(), of_service);
        schema["properties"]["use"] = json!({ "const": component.name });
        schema
    };
    let components = COMPONENTS.iter().map(with);
    let without = json!({ "not": { "required": ["use"] } });
    let plain = json!({ "allOf": [plain, without] });
    json!({ "anyOf": std::iter::once(plain).chain(components).collect::<Vec<_>>() })
}

fn required_key(wanted: &ComponentParameter) -> Option<&'static str> {
    wanted.default.is_none().then_some(wanted.key.name)
}

fn of_service(key: &str) -> Value {
    match key {
        "servers" => described(
            number_or_expression(&range::SERVERS),
            "The number of servers (default: 1).",
        ),
        "quorum" => described(
            number_or_expression(&range::SERVERS),
            "How many servers must grant the lock: `majority`, a number, or an expression.",
        ),
        _ => of_code(key),
    }
}

fn client() -> Value {
    table(&keys::client(None), &[], of_client)
}

fn of_client(key: &str) -> Value {
    match key {
        "copies" => described(copies(), "The number of copies, or their names."),
        "on" => described(words(), "The node that its copies share."),
        "pace" => described(
            one_of(["any"]),
            "`any`: it may be slow without counting as a fault.",
        ),
        _ => of_code(key),
    }
}

fn copies() -> Value {
    let name = json!({ "type": "string", "pattern": client_name() });
    let with_parameters = json!({
        "type": "object",
        "properties": { "name": name },
        "required": ["name"],
        "additionalProperties": { "type": ["number", "boolean", "string"] },
    });
    let max = u16::try_from(MAX_CLIENTS).unwrap_or(u16::MAX);
    json!({ "anyOf": [
        number_or_expression(&(1..=max)),
        list(json!({ "anyOf": [name, with_parameters] }), MAX_CLIENTS),
    ] })
}

fn of_code(key: &str) -> Value {
    match key {
        "code" => described(words(), "The code, between `'''` and `'''`."),
        "file" => described(words(), "A code file, relative to this file."),
        "use" => described(
            one_of(COMPONENTS.map(|component| component.name)),
            "A library component.",
        ),
        "ttl" => described(
            number_or_expression(&(0..=keys::MAX_PARAMETER)),
            "The length of a lease.",
        ),
        "expiry" => described(words(), "`clock` (default) or `never`."),
        "fencing" => described(words(), "The rule by which it refuses writes."),
        _ => Value::Bool(true),
    }
}

pub(super) fn clock() -> Value {
    let own = table(keys::CLOCK, &[], of_clock);
    json!({
        "type": "object",
        "properties": own["properties"],
        "additionalProperties": own,
    })
}

fn of_clock(key: &str) -> Value {
    let rate = json!({ "type": ["string", "number"] });
    match key {
        "offset" => described(
            json!({ "anyOf": [
                number_or_expression(&keys::CLOCK_TICKS),
                { "type": "array", "items": { "type": ["integer", "string"] }, "minItems": 1 },
            ] }),
            "The maximum skew in ticks; a list of possible offsets from real time; or \
             `any`, where no code reads a clock.",
        ),
        "rate" => described(
            json!({ "anyOf": [rate, { "type": "array", "items": rate, "minItems": 1 }] }),
            "The possible clock rates, such as `0.99` or `9/8`. Each clock keeps its initial rate.",
        ),
        "drift" => described(
            json!({ "type": ["string", "number"] }),
            "How much faster or slower than true time a clock can run, such as `1%` or `100ppm`.",
        ),
        "jump" => described(
            table(keys::JUMP, &["times"], of_jump),
            "How clocks jump. Each jump is a fault.",
        ),
        _ => Value::Bool(true),
    }
}

fn of_jump(key: &str) -> Value {
    match key {
        "ahead" => described(
            number_or_expression(&keys::CLOCK_TICKS),
            "The largest forward jump, in ticks or with a unit.",
        ),
        "back" => described(
            number_or_expression(&keys::CLOCK_TICKS),
            "The largest backward jump, in ticks or with a unit.",
        ),
        "times" => described(bound(&keys::JUMPS), "The maximum number of jumps."),
        _ => Value::Bool(true),
    }
}

fn adversary() -> Value {
    json!({
        "type": "object",
        "properties": {
            "pauses": pauses(),
            "crash": described(
                budget(&keys::BUDGET),
                "How often a server or a client may crash. It may recover at any time, or never.",
            ),
            "restart": described(
                budget(&keys::BUDGET),
                "How often a server or a client may restart without downtime.",
            ),
        },
        "additionalProperties": { "type": "object" },
    })
}

fn pauses() -> Value {
    let rule = table(keys::PAUSES, &["count", "length"], of_pauses);
    json!({
        "anyOf": [one_of(["any", "none"]), rule, { "type": "array", "items": rule }],
        "description": "How often and how long clients may stop between two steps without noticing.",
    })
}

fn of_pauses(key: &str) -> Value {
    match key {
        "count" => described(
            bound(&(0..=*range::PAUSE_COUNT.end())),
            "The maximum number of pauses.",
        ),
        "length" => described(
            number_or_expression(&range::PAUSE_LENGTH),
            "The maximum length of a pause, in ticks or with a unit.",
        ),
        "gap" => pause_gap(),
        "of" => described(
            json!({ "anyOf": [words(), { "type": "array", "items": words() }] }),
            "Who may be paused: kinds of clients, clients, nodes, threads.",
        ),
        _ => Value::Bool(true),
    }
}

fn of_variant(key: &str) -> Value {
    match key {
        "name" => described(words(), "The name of the variant."),
        "summary" => described(words(), "What is different, in one line."),
        "kind" => variant_kind(),
        "set" => described(
            json!({ "type": "object" }),
            "The overrides: parameters, and other keys with their whole dotted name.",
        ),
        "expect" => described(expectations(true), "The expected verdict of each property."),
        _ => Value::Bool(true),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use fencepost_language::document::keys::{Key, names};

    #[test]
    fn every_key_is_described() {
        type Of = fn(&str) -> Value;
        let [model, service, client] = [
            keys::model(),
            COMPONENTS
                .iter()
                .flat_map(|component| keys::service(Some(component)))
                .collect(),
            keys::client(None),
        ];
        let tables: [(&[Key], Of); 9] = [
            (&model, of_model),
            (&service, of_service),
            (&client, of_client),
            (keys::NODE, of_code),
            (keys::CHOICE, of_choice),
            (keys::PAUSES, of_pauses),
            (keys::CLOCK, of_clock),
            (keys::JUMP, of_jump),
            (VARIANT, of_variant),
        ];
        for (keys, of) in tables {
            for key in names(keys) {
                assert!(of(key)["description"].is_string(), "{key}");
            }
        }
    }
}
