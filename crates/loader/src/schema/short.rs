//! The JSON Schema of the short form.

use fencepost_language::document::client::MAX_CLIENTS;
use fencepost_language::document::keys::{self, Key, names, range};
use serde_json::{Map, Value, json};

use super::parts::{
    bound, client_name, described, expectations, file_format, kebab_case, list, number, one_of,
    or_duration, pause_gap, required, step, table, time, variant_kind, words,
};
use crate::fencing::Fencing;
use crate::short::read::{lock, program};
use crate::short::{SeededFault, Step};

pub(super) fn model() -> Value {
    let keys = [keys::FORMAT, keys::MODEL, keys::TABLES].concat();
    let required = ["name", "lock", "client", "resource", "adversary"];
    table(&keys, &required, of_model)
}

fn of_model(key: &str) -> Value {
    match key {
        "format" => file_format(false),
        "name" => described(kebab_case(), "The name of the model."),
        "summary" => described(words(), "What it models, in one line."),
        "source" => described(words(), "Where the system is described."),
        "require" => required(),
        "seeded-fault" => described(
            one_of(SeededFault::ALL.map(|fault| fault.name)),
            "A deliberate defect, to confirm that the properties detect it.",
        ),
        "lock" => described(
            table(keys::LOCK, &["servers", "ttl", "token"], of_lock),
            "The lock service.",
        ),
        "client" => described(
            list(
                table(keys::CLIENT, &["name", "program"], of_client),
                MAX_CLIENTS,
            ),
            "The clients and their steps.",
        ),
        "resource" => described(
            table(keys::RESOURCE, &["fencing"], of_resource),
            "The protected resource and its fencing rule.",
        ),
        "time" => time(),
        "clock" => described(super::long::clock(), "Clock drift and jumps."),
        "adversary" => described(
            table(keys::ADVERSARY, &["pauses"], of_adversary),
            "The allowed faults.",
        ),
        "variant" => described(
            json!({ "type": "array", "items": table(keys::VARIANT, &["name"], of_variant) }),
            "Named sets of overrides with expected verdicts.",
        ),
        _ => Value::Bool(true),
    }
}

fn of_lock(key: &str) -> Value {
    match key {
        "servers" => described(
            number(&range::SERVERS),
            "How many lock servers there are; a majority has to grant.",
        ),
        "ttl" => described(
            or_duration(number(&range::TTL)),
            "The length of a lease, with a unit or in ticks; a running client needs one tick for each step.",
        ),
        "token" => described(
            one_of(lock::TOKENS.map(|(word, ())| word)),
            "Each server counts its grants; the highest count of the majority is the token.",
        ),
        "expiry" => described(
            one_of(lock::EXPIRIES.map(|(word, _)| word)),
            "How a lease ends when nobody releases it: by the server's clock (default), or never.",
        ),
        "reach" => described(
            one_of(lock::REACHES.map(|(word, _)| word)),
            "Which servers an attempt reaches: all (default), or any non-empty subset; that needs at \
             most 6 servers and clients with bounded rounds and attempts.",
        ),
        _ => Value::Bool(true),
    }
}

fn of_client(key: &str) -> Value {
    match key {
        "name" => described(
            json!({ "type": "string", "pattern": client_name() }),
            "The name of the client: it heads a lane in drawings.",
        ),
        "program" => described(
            program_schema(),
            "The steps of one round of its work; the adversary may pause it before each.",
        ),
        "arrives" => described(
            or_duration(bound(&range::ARRIVES)),
            "When it first requests the lock: at any time (`any`, the default), or at this tick.",
        ),
        "rounds" => described(
            bound(&range::ROUNDS),
            "How often it runs its program; `any` is the default.",
        ),
        "attempts" => described(
            bound(&range::ATTEMPTS),
            "How often it asks for the lock in one round; `any` is the default.",
        ),
        "pausable" => described(
            json!({ "type": "boolean" }),
            "Whether the adversary may pause it (default: true).",
        ),
        _ => Value::Bool(true),
    }
}

/// It begins with `acquire` and has no other.
fn program_schema() -> Value {
    let first = Step::Acquire.name();
    let others = Step::ALL.into_iter().map(Step::name);
    json!({
        "type": "array",
        "items": [{ "const": first }],
        "additionalItems": one_of(others.filter(|name| *name != first)),
        "minItems": 1,
        "maxItems": program::MAX_STEPS,
    })
}

fn of_resource(key: &str) -> Value {
    match key {
        "fencing" => described(
            one_of(Fencing::words().into_iter().map(|(word, _)| word)),
            "What the resource does with a write. off: accept it. on (or writes): refuse a token below \
             the highest seen. reads: reads carry the token too. strict: refuse an equal token as well. \
             cas: compare versions. owner: check the lock in the same step. ask: ask the lock service, \
             then write.",
        ),
        _ => Value::Bool(true),
    }
}

fn of_adversary(key: &str) -> Value {
    match key {
        "pauses" => described(
            json!({ "anyOf": [
                one_of(["any", "none"]),
                table(keys::PAUSES, &["count", "length"], of_pauses),
            ] }),
            "How often and how long a client may stop between two steps without noticing.",
        ),
        _ => Value::Bool(true),
    }
}

fn of_pauses(key: &str) -> Value {
    match key {
        "count" => described(bound(&range::PAUSE_COUNT), "The maximum number of pauses."),
        "length" => described(
            or_duration(bound(&range::PAUSE_LENGTH)),
            "The maximum length of a pause, in ticks or with a unit.",
        ),
        "gap" => pause_gap(),
        _ => Value::Bool(true),
    }
}

fn of_variant(key: &str) -> Value {
    match key {
        "name" => described(kebab_case(), "The name of the variant."),
        "summary" => described(words(), "What is different, in one line."),
        "kind" => variant_kind(),
        "set" => described(settings(), "The overrides, each with its whole dotted key."),
        "expect" => described(
            expectations(false),
            "The expected verdict of each property.",
        ),
        _ => Value::Bool(true),
    }
}

fn settings() -> Value {
    let mut fixed: Map<_, _> = names(keys::MODEL)
        .map(|key| (key.to_string(), of_model(key)))
        .collect();
    let mut put = |path: &str, keys: &[Key], of: fn(&str) -> Value| {
        fixed.extend(names(keys).map(|key| (format!("{path}.{key}"), of(key))));
    };
    put("time", keys::TIME, |_| step());
    put("lock", keys::LOCK, of_lock);
    put("resource", keys::RESOURCE, of_resource);
    put("adversary", keys::ADVERSARY, of_adversary);
    put("adversary.pauses", keys::PAUSES, of_pauses);
    let count = json!({ "anyOf": [{ "type": "integer", "minimum": 1, "maximum": MAX_CLIENTS }, { "const": "any" }] });
    let count = described(count, "The number of identical clients.");
    fixed.extend(["clients", crate::CLIENT_COUNT].map(|key| (key.to_string(), count.clone())));
    let name = client_name();
    let name = name.trim_matches(['^', '$']);
    let mut patterns: Map<_, _> = names(keys::CLIENT)
        .map(|key| (format!(r"^client\.(\*|{name})\.{key}$"), of_client(key)))
        .collect();
    patterns.insert(r"^(drift$|clock\.)".into(), json!(true));
    // Without quotes, a dotted key is a nested table.
    let pauses =
        |key: &str| json!({ "anyOf": [of_adversary(key), table(keys::PAUSES, &[], of_pauses)] });
    let clients = json!({
        "type": "object",
        "additionalProperties": table(keys::CLIENT, &[], of_client),
    });
    let nested = [
        ("time", table(keys::TIME, &[], |_| step())),
        ("lock", table(keys::LOCK, &[], of_lock)),
        ("resource", table(keys::RESOURCE, &[], of_resource)),
        ("adversary", table(keys::ADVERSARY, &[], pauses)),
        ("clock", super::long::clock()),
        ("client", clients),
    ];
    fixed.extend(nested.map(|(key, schema)| (key.to_string(), schema)));
    json!({
        "type": "object",
        "properties": fixed,
        "patternProperties": patterns,
        "additionalProperties": false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_key_is_described() {
        type Of = fn(&str) -> Value;
        let tables: [(&[Key], Of); 7] = [
            (keys::TABLES, of_model),
            (keys::LOCK, of_lock),
            (keys::CLIENT, of_client),
            (keys::RESOURCE, of_resource),
            (keys::ADVERSARY, of_adversary),
            (keys::PAUSES, of_pauses),
            (keys::VARIANT, of_variant),
        ];
        for (keys, of) in tables {
            for key in names(keys) {
                assert!(of(key)["description"].is_string(), "{key}");
            }
        }
    }
}
