//! The keys and numeric ranges of the long form, shared by the reader, overrides and the schema.
//!
//! The *long form* of a model file contains the code of its services and clients. A `Key` has a name, an example value, a
//! description (`about`) and the JSON Schema of its value (`takes`). A *tick* is the model's unit of time, unless the model
//! is *timed*, which means that it has real durations. A *component* is a program from the library, which `use` selects.

use std::ops::RangeInclusive;

use fencepost_language::settings::client::MAX_CLIENTS;
use fencepost_language::settings::range;
use serde_json::{Value, json};

use crate::common_keys as common;
use crate::file_format::FORMATS;
use crate::key::{
    Key, any_table, array, boolean, bound, budget, client_name, key, list, number,
    number_or_expression, one_of, or_duration, table, words,
};
use crate::library::{COMPONENTS, Component, ComponentParameter};
use crate::pace::Pace;

pub(super) const MAX_SERVICES: usize = 8;

pub(super) const MAX_NAME_LEN: usize = 32;

/// The range of a budget, which is how often a fault may happen.
pub(super) const BUDGET: RangeInclusive<u16> = 0..=1000;

/// The range of a message delay, in ticks.
pub(super) const DELAY: RangeInclusive<u16> = 1..=100;

/// The keys of `[network]` that say how messages are delivered.
pub(super) const DELIVERY: [&str; 3] = ["delay", "under-way", "reorder"];

/// The range of the bound on in-flight messages per link.
pub(super) const IN_FLIGHT: RangeInclusive<u16> = 1..=12;

/// The words that cannot be used as names.
pub(super) const RESERVED: [&str; 10] = [
    "any", "all", "none", "nobody", "majority", "me", "caller", "now", "yes", "no",
];

const FORMAT: &[Key] = &[common::FORMAT.takes(|| number(&FORMATS))];

/// Keys outside of any table.
pub(super) const TOP: &[Key] = &[
    common::NAME,
    common::SUMMARY,
    common::SOURCE,
    key("bounds", r#"["at most 2 rounds for each client"]"#)
        .about(
            "The limits that the model assumes, each as a phrase. They turn every result of \
             `proved` into `proved within bounds`.",
        )
        .takes(|| array(words())),
    common::REQUIRE,
    common::ACCEPT,
    key("fair-polling", "true")
        .about(
            "For `starvation`, assume that a client that polls for the lock eventually gets \
             it, if the lock becomes free again and again forever.",
        )
        .takes(boolean),
    key("limit", "[[limit]]")
        .about("The values that the real system accepts for the parameters.")
        .takes(|| array(table(LIMIT, &["rule"]))),
];

/// Keys of a `[[limit]]`.
pub(super) const LIMIT: &[Key] = &[
    key("rule", r#""10s <= ttl <= 1h""#)
        .about("A comparison of parameters and constants, with `<`, `<=`, `=`, `>=` or `>`.")
        .takes(words),
    key("reason", r#""the server rejects any other TTL""#)
        .about("What the real system does with values that break the limit.")
        .takes(words),
    key("when", r#""keep-alive""#)
        .about("A parameter that must be `true` for the limit to apply.")
        .takes(words),
];

pub(super) const NETWORK: Key = key("network", "[network]")
    .about(
        "How messages are delivered (`delay`, `under-way`, `reorder`), for all services or \
         for one service. Which faults they can have (`loss`, `lost-answers`, `duplicates`), \
         which can also be set for one operation. Whether the network can split (`partition`).",
    )
    .takes(any_table);

pub(super) const PACE: Key = key("pace", r#""any""#)
    .about(
        "How long a step takes. By default, it takes at most one tick. With `any`, a step \
         may be slow, and this does not count as a fault. With `lockstep`, it takes exactly one \
         tick.",
    )
    .takes(|| one_of(Pace::ALL.map(Pace::word)));

pub(super) const CRASH: Key = key("crash", "1")
    .about("How often a server or a client may crash. It may recover at any time, or never.")
    .takes(|| budget(&BUDGET));

pub(super) const RESTART: Key = key("restart", "1")
    .about("How often a server or a client may restart without downtime.")
    .takes(|| budget(&BUDGET));

const TABLES: &[Key] = &[
    key("parameter", "[parameter]")
        .about(
            "The constants of the model. Each is a number, a duration, `true` or `false`, or \
             one word from a list.",
        )
        .takes(|| named(parameter())),
    key("storage", "[storage]")
        .about("How `--storage` replaces the model's own store.")
        .takes(|| table(crate::storage::table::KEYS, &[])),
    key("service", "[service.lock]")
        .about(
            "The services. A service is a group of servers that have the same variables and \
             operations.",
        )
        .takes(|| named(service_schema())),
    key("client", "[client.worker]")
        .about(
            "The kinds of clients and their code. A model whose services have actions does \
             not need clients.",
        )
        .takes(|| named(table(&client(None), &[]))),
    key("node", "[node.host]")
        .about("Variables that all clients on a node share.")
        .takes(|| named(table(NODE, &[]))),
    NETWORK,
    key("clock", "[clock]")
        .about("Clock skew, drift and jumps.")
        .takes(clock),
    common::TIME,
    key("adversary", "[adversary]")
        .about("The faults that can happen.")
        .takes(adversary),
    key("property", "[property.my-invariant]")
        .about(
            "Your own properties: a condition that must always be true, a situation that \
             must be reachable, or a condition that must follow another condition.",
        )
        .takes(|| named(property())),
    common::VARIANTS.takes(|| array(table(VARIANT, &["name"]))),
];

/// Keys of a `[[variant]]`.
pub(super) const VARIANT: &[Key] = &[
    common::VARIANT_NAME.takes(words),
    common::VARIANT_SUMMARY,
    common::KIND,
    common::SET
        .about(
            "The settings that the variant changes. Write a parameter by its name, and any \
             other key by its full dotted name.",
        )
        .takes(any_table),
    common::EXPECT.takes(|| common::expectations(true)),
];

/// Keys of a parameter that is written as a table.
pub(super) const CHOICE: &[Key] = &[
    key("value", r#""off""#)
        .about(
            "The value of the parameter. If `one-of` is given, the value must be one of its words.",
        )
        .takes(|| json!({ "type": ["number", "boolean", "string"] })),
    key("one-of", r#"["off", "on"]"#)
        .about("The allowed words.")
        .takes(|| json!({ "type": "array", "items": words(), "minItems": 1 })),
    key("configurable", "false")
        .about(
            "Write `false` if the parameter is not a setting of the real system. `margin` then \
             says so when it suggests changing the parameter.",
        )
        .takes(boolean),
];

/// Keys of `[service.NAME]` that are not about its code.
pub(super) const SERVICE: &[Key] = &[
    key("servers", "5")
        .about("The number of servers (default: 1).")
        .takes(|| number_or_expression(&range::SERVERS)),
    key("quorum", r#""majority""#)
        .about("How many servers must grant the lock: `majority`, a number, or an expression.")
        .takes(|| number_or_expression(&range::SERVERS)),
];

/// Keys of `[client.NAME]` that are not about its code.
pub(super) const CLIENT: &[Key] = &[
    key("copies", r#"["A", "B"]"#)
        .about("The number of clients of this kind, or a list of their names.")
        .takes(copies),
    key("on", r#""host""#)
        .about("The node (machine) on which all clients of this kind run.")
        .takes(words),
    PACE,
];

/// The keys that supply code. A table has one of them.
pub(super) const CODE: &[Key] = &[
    key("code", "'''…'''")
        .about("The code, between `'''` and `'''`.")
        .takes(words),
    key("file", r#""my.lock""#)
        .about("The path of a file that contains the code, relative to this file.")
        .takes(words),
    key("use", r#""library/store""#)
        .about("A library component.")
        .takes(|| one_of(COMPONENTS.map(|component| component.name))),
];

/// A node has `code` or `file`, and cannot use a component.
pub(super) const NODE: &[Key] = &[CODE[0], CODE[1]];

/// Keys of `[property.NAME]`.
pub(super) const PROPERTY: &[Key] = &[
    key("summary", r#""a one-line description""#)
        .about("The description of the property that reports show.")
        .takes(words),
    key("always", r#""(count c in client: c holds) <= 1""#)
        .about("A condition that must be true in every state.")
        .takes(words),
    key("reachable", r#""A holds""#)
        .about("A condition that must be true in at least one state that the model can reach.")
        .takes(words),
    key("for-each", r#""c in client""#)
        .about("A variable that `whenever` and `eventually` share, and its range.")
        .takes(words),
    key("whenever", r#""lock.owner is nobody""#)
        .about("Whenever this condition is true, the condition in `eventually` must follow.")
        .takes(words),
    key("eventually", r#""some c in client: c holds""#)
        .about("The condition that must become true after the condition in `whenever`.")
        .takes(words),
    key("within", "10")
        .about("The time within which `eventually` must become true, in ticks or with a unit.")
        .takes(|| number_or_expression(&WITHIN)),
];

/// The deadline of a response property, in ticks.
pub(super) const WITHIN: RangeInclusive<u16> = 0..=30_000;

pub(super) const PAUSES: &[Key] = &[
    key("count", "1")
        .about("The maximum number of pauses.")
        .takes(|| bound(&(0..=*range::PAUSE_COUNT.end()))),
    key("length", "14")
        .about("The maximum length of a pause, in ticks or with a unit.")
        .takes(|| number_or_expression(&range::PAUSE_LENGTH)),
    common::GAP,
    key("of", r#"["A"]"#)
        .about("The kinds of clients, clients, nodes or threads that can be paused.")
        .takes(|| json!({ "anyOf": [words(), array(words())] })),
];

/// Keys of `[adversary.CLIENT.THREAD]`.
pub(super) const PAUSES_ALONE: &[Key<()>] = &[key("pauses", r#""any""#)];

/// Keys of `[network.SERVICE.OPERATION]`.
pub(super) const LOSSES: &[Key<()>] = &[
    key("loss", "1"),
    key("lost-answers", "1"),
    key("duplicates", "1"),
];

pub(super) const PARTITION: &[Key<()>] = &[
    key("between", r#"["worker", "lock"]"#),
    key("times", "1"),
    key("length", "5"),
];

pub(super) const PARTITION_LENGTH: RangeInclusive<u16> = 1..=1000;

pub(super) const CLOCK: &[Key] = &[
    key("offset", "3")
        .about(
            "The maximum clock skew in ticks, or a list of the possible offsets from real time. \
             `any` is allowed if no code reads a clock.",
        )
        .takes(offsets),
    key("rate", r#"["7/8", "1", "9/8"]"#)
        .about(
            "The possible clock rates, such as `0.99` or `9/8`. Each clock keeps its initial rate.",
        )
        .takes(rates),
    key("drift", r#""1%""#)
        .about(
            "How much faster or slower than true time a clock can run, such as `1%` or `100ppm`.",
        )
        .takes(|| json!({ "type": ["string", "number"] })),
    key("jump", "{ ahead = 3, back = 3, times = 1 }")
        .about("How clocks jump. Each jump is a fault.")
        .takes(|| table(JUMP, &["times"])),
];

pub(super) const JUMP: &[Key] = &[
    key("ahead", "3")
        .about("The largest forward jump, in ticks or with a unit.")
        .takes(|| number_or_expression(&CLOCK_TICKS)),
    key("back", "3")
        .about("The largest backward jump, in ticks or with a unit.")
        .takes(|| number_or_expression(&CLOCK_TICKS)),
    key("times", "1")
        .about("The maximum number of jumps.")
        .takes(|| bound(&JUMPS)),
];

/// By how many ticks clocks may differ, or jump.
pub(super) const CLOCK_TICKS: RangeInclusive<u16> = 0..=100;

/// The range of the number of a clock's jumps.
pub(super) const JUMPS: RangeInclusive<u16> = 0..=10;

/// The range of the denominator of a clock's rate, in a model that counts ticks.
pub(super) const RATE: RangeInclusive<u16> = 1..=100;

/// The range of the numerator and the denominator of a clock's rate in a timed model, where a fine rate costs nothing.
pub(super) const TIMED_RATE: RangeInclusive<u16> = 1..=u16::MAX;

pub(super) fn model() -> Vec<Key> {
    [FORMAT, TOP, TABLES].concat()
}

pub(super) fn service(component: Option<&Component>) -> Vec<Key> {
    [SERVICE, CODE, &of_component(component)].concat()
}

pub(super) fn client(component: Option<&Component>) -> Vec<Key> {
    [CLIENT, CODE, &of_component(component)].concat()
}

pub(super) fn of_component(component: Option<&Component>) -> Vec<Key> {
    let wanted = component
        .into_iter()
        .flat_map(|component| component.parameters);
    wanted.map(|wanted| wanted.key).collect()
}

pub(super) fn schema() -> Value {
    table(&model(), &["name", "service"])
}

/// The schema of a table whose keys are names that the user chooses, and whose values all have the schema `items`.
fn named(items: Value) -> Value {
    json!({ "type": "object", "additionalProperties": items })
}

fn property() -> Value {
    let mut schema = table(PROPERTY, &[]);
    schema["oneOf"] = json!([
        { "required": ["always"] },
        { "required": ["reachable"] },
        { "required": ["whenever", "eventually"] },
    ]);
    schema
}

fn parameter() -> Value {
    json!({ "anyOf": [constant(), table(CHOICE, &["value"])] })
}

fn constant() -> Value {
    let share = json!({ "type": "string", "pattern": r"^[0-9]+(\.[0-9]+)? *%?$" });
    or_duration(json!({ "anyOf": [{ "type": ["number", "boolean"] }, share] }))
}

/// The schema of a service. It has either its own code, or `use` with the parameters of that component.
fn service_schema() -> Value {
    let plain = table(&service(None), &[]);
    let with = |component: &&Component| {
        let required: Vec<&str> = component
            .parameters
            .iter()
            .filter_map(required_key)
            .collect();
        let keys = service(Some(component));
        let mut schema = table(&keys, &[&["use"], &required[..]].concat());
        schema["properties"]["use"] = json!({ "const": component.name });
        if component.parameters.iter().any(|it| it.key.name == "ttl") {
            schema = with_ttl(schema);
        }
        schema
    };
    let components = COMPONENTS.iter().map(with);
    let without = json!({ "not": { "required": ["use"] } });
    let plain = json!({ "allOf": [plain, without] });
    json!({ "anyOf": std::iter::once(plain).chain(components).collect::<Vec<_>>() })
}

/// Requires `ttl` in a table whose `expiry` is absent or `clock`.
pub(super) fn with_ttl(mut table: Value) -> Value {
    table["if"] = json!({ "properties": { "expiry": { "const": "clock" } } });
    table["then"] = json!({ "required": ["ttl"] });
    table
}

fn required_key(wanted: &ComponentParameter) -> Option<&'static str> {
    wanted.is_always_required().then_some(wanted.key.name)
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

pub(super) fn clock() -> Value {
    let own = table(CLOCK, &[]);
    json!({
        "type": "object",
        "properties": own["properties"],
        "additionalProperties": own,
    })
}

fn offsets() -> Value {
    let listed =
        json!({ "type": "array", "items": { "type": ["integer", "string"] }, "minItems": 1 });
    json!({ "anyOf": [number_or_expression(&CLOCK_TICKS), listed] })
}

fn rates() -> Value {
    let rate = json!({ "type": ["string", "number"] });
    json!({ "anyOf": [rate, { "type": "array", "items": rate, "minItems": 1 }] })
}

fn adversary() -> Value {
    let mut schema = table(&[CRASH, RESTART], &[]);
    schema["properties"]["pauses"] = pauses();
    schema["additionalProperties"] = any_table();
    schema
}

fn pauses() -> Value {
    let rule = table(PAUSES, &["count", "length"]);
    json!({
        "anyOf": [one_of(["any", "none"]), rule, { "type": "array", "items": rule }],
        "description": "How often and how long clients may stop between two steps without noticing.",
    })
}
