//! The keys of the short form, shared by the reader, overrides and the schema.
//!
//! The *short form* of a model file has no code. It lists a lock, a resource, and clients that are given as lists of steps.
//! A `Key` has a name, an example value, a description (`about`) and the JSON Schema of its value (`takes`).

use fencepost_language::settings::client::MAX_CLIENTS;
use fencepost_language::settings::range;
use serde_json::{Map, Value, json};

use super::seeded_fault::SeededFault;
use super::shape::{Expiry, Reach, Step};
use crate::common_keys as common;
use crate::fencing::Fencing;
use crate::file_format::FORMATS;
use crate::key::{
    Key, array, boolean, bound, client_name, described, kebab_case, key, list, number, one_of,
    or_duration, properties, table,
};
use crate::keys::{CRASH, NETWORK, PACE, RESTART, clock};
use crate::times;

/// The values of `lock.token`. With `counter`, the fencing token is the highest counter among the granting servers. That is the only
/// value, but the key is required so that it is never a silent default.
pub(super) const TOKENS: [(&str, ()); 1] = [("counter", ())];

pub(super) const EXPIRIES: [(&str, Expiry); 2] =
    [("clock", Expiry::Clock), ("never", Expiry::Never)];

pub(super) const REACHES: [(&str, Reach); 2] = [("all", Reach::All), ("any", Reach::Any)];

pub(super) const MAX_STEPS: usize = 32;

const FORMAT: &[Key] = &[common::FORMAT.takes(|| number(&FORMATS))];

/// Keys outside of any table, in the order in which files have them.
pub(super) const MODEL: &[Key] = &[
    common::NAME,
    common::SUMMARY,
    common::SOURCE,
    common::REQUIRE,
    common::ACCEPT,
    key("seeded-fault", r#""quorum-of-one""#)
        .about("A bug that is added on purpose, to confirm that the properties detect it.")
        .takes(|| one_of(SeededFault::ALL.map(|fault| fault.name))),
];

/// Tables of a model file; `[client]` and `[variant]` in double brackets.
const TABLES: &[Key] = &[
    key("lock", "[lock]")
        .about("The lock service.")
        .takes(|| crate::keys::with_ttl(table(LOCK, &["servers", "token"]))),
    key("client", "[[client]]")
        .about("The clients and their steps.")
        .takes(|| list(table(CLIENT, &["name", "program"]), MAX_CLIENTS)),
    key("resource", "[resource]")
        .about("The protected resource and its fencing rule.")
        .takes(|| table(RESOURCE, &["fencing"])),
    key("adversary", "[adversary]")
        .about("The faults that can happen.")
        .takes(|| adversary(&["pauses"])),
    NETWORK,
    common::TIME,
    key("clock", "[clock]")
        .about("Clock drift and jumps.")
        .takes(clock),
    common::VARIANTS.takes(|| array(table(VARIANT, &["name"]))),
];

/// Keys of `[lock]`.
pub(super) const LOCK: &[Key] = &[
    key("servers", "5")
        .about("The number of lock servers. A client needs a lease from a majority of them.")
        .takes(|| number(&range::SERVERS)),
    key("ttl", "10")
        .about(
            "The length of a lease, with a unit or in ticks. A running client needs up to \
             one tick for each step.",
        )
        .takes(|| or_duration(number(&range::TTL))),
    key("token", r#""counter""#)
        .about(
            "How fencing tokens are made. Each server counts its grants, and the token is \
             the highest count among the servers of the majority.",
        )
        .takes(|| one_of(TOKENS.map(|(word, ())| word))),
    key("expiry", r#""clock""#)
        .about(
            "How a lease ends when nobody releases it: by the server's clock (default), or never.",
        )
        .takes(|| one_of(EXPIRIES.map(|(word, _)| word))),
    key("reach", r#""all""#)
        .about(
            "Which servers an attempt to acquire the lock reaches: `all` (default), or `any` \
             non-empty subset. `any` needs at most 6 servers, and a number for the `rounds` and \
             the `attempts` of each client.",
        )
        .takes(|| one_of(REACHES.map(|(word, _)| word))),
    key("durable", "true")
        .about("Whether a server keeps its lease and its counter in a restart (default: true).")
        .takes(boolean),
];

/// Keys of a `[[client]]`.
pub(super) const CLIENT: &[Key] = &[
    key("name", r#""A""#)
        .about("The name of the client, which reports and drawings show.")
        .takes(|| json!({ "type": "string", "pattern": client_name() })),
    key("program", r#"["acquire", "read", "write", "release"]"#)
        .about(
            "The steps of one round of the client's work. The client can be paused before \
             each step.",
        )
        .takes(program_schema),
    key("arrives", r#""any""#)
        .about(
            "When the client first requests the lock: at any time (`any`, the default), or at \
             this tick.",
        )
        .takes(|| or_duration(bound(&range::ARRIVES))),
    key("rounds", r#""any""#)
        .about("How many times the client runs its program. The default is `any`.")
        .takes(|| bound(&range::ROUNDS)),
    key("attempts", r#""any""#)
        .about(
            "How many times the client tries to acquire the lock in one round. The default \
             is `any`.",
        )
        .takes(|| bound(&range::ATTEMPTS)),
    key("pausable", "true")
        .about("Whether the client can be paused (default: true).")
        .takes(boolean),
    PACE,
];

/// Keys of `[resource]`.
pub(super) const RESOURCE: &[Key] = &[key("fencing", r#""reads""#)
    .about(
        "What the resource checks before it accepts a write. `off` accepts every write. \
             `on` (or `writes`) rejects a token below the highest token seen. `reads` checks \
             and records the tokens of reads too. `strict` also rejects an equal token. `cas` \
             compares versions (optimistic locking). `owner` checks the lock in the same step \
             as the write. `ask` asks the lock service, and writes in a later step.",
    )
    .takes(|| one_of(Fencing::words().into_iter().map(|(word, _)| word)))];

/// Keys of `[adversary]`.
pub(super) const ADVERSARY: &[Key] = &[
    key("pauses", r#""any""#)
        .about("How often and how long a client may stop between two steps without noticing.")
        .takes(pauses),
    CRASH,
    RESTART,
];

/// Keys of `[adversary.NAME]`.
pub(super) const CRASHES: &[Key] = &[CRASH, RESTART];

/// Keys of the table that `pauses` can be.
pub(super) const PAUSES: &[Key] = &[
    key("count", "1")
        .about("The maximum number of pauses.")
        .takes(|| bound(&range::PAUSE_COUNT)),
    key("length", "14")
        .about("The maximum length of a pause, in ticks or with a unit.")
        .takes(|| or_duration(bound(&range::PAUSE_LENGTH))),
    common::GAP,
];

/// Keys of a `[[variant]]`.
const VARIANT: &[Key] = &[
    common::VARIANT_NAME.takes(kebab_case),
    common::VARIANT_SUMMARY,
    common::KIND,
    common::SET
        .about("The settings that the variant changes, each by its full dotted name.")
        .takes(settings),
    common::EXPECT.takes(|| common::expectations(false)),
];

pub(super) fn model() -> Vec<Key> {
    [FORMAT, MODEL, TABLES].concat()
}

pub(crate) fn schema() -> Value {
    let required = ["name", "lock", "client", "resource", "adversary"];
    table(&model(), &required)
}

fn adversary(required: &[&str]) -> Value {
    let mut schema = table(ADVERSARY, required);
    schema["additionalProperties"] = table(CRASHES, &[]);
    schema
}

fn pauses() -> Value {
    json!({ "anyOf": [one_of(["any", "none"]), table(PAUSES, &["count", "length"])] })
}

/// The schema of a client's list of steps. The list must begin with `acquire`, and cannot contain a second `acquire`.
fn program_schema() -> Value {
    let first = Step::Acquire.name();
    let others = Step::ALL.into_iter().map(Step::name);
    json!({
        "type": "array",
        "items": [{ "const": first }],
        "additionalItems": one_of(others.filter(|name| *name != first)),
        "minItems": 1,
        "maxItems": MAX_STEPS,
    })
}

/// The schema of a variant's `set` table. It accepts each key both as one quoted, dotted name and as nested tables.
fn settings() -> Value {
    let tables = [
        ("", MODEL),
        ("time.", times::KEYS),
        ("lock.", LOCK),
        ("resource.", RESOURCE),
        ("adversary.", ADVERSARY),
        ("adversary.pauses.", PAUSES),
    ];
    let mut fixed = Map::new();
    for (prefix, keys) in tables {
        fixed.extend(properties(keys, |key| format!("{prefix}{key}")));
    }
    let count = json!({ "anyOf": [{ "type": "integer", "minimum": 1, "maximum": MAX_CLIENTS }, { "const": "any" }] });
    let count = described(count, "The number of identical clients.");
    fixed.extend(["clients", common::CLIENT_COUNT].map(|key| (key.to_string(), count.clone())));
    let name = client_name();
    let name = name.trim_matches(['^', '$']);
    let mut patterns = properties(CLIENT, |key| format!(r"^client\.(\*|{name})\.{key}$"));
    patterns.insert(
        r"^(drift$|clock\.|network(\.|$)|adversary\.[^.]+\.(crash|restart)$)".into(),
        json!(true),
    );
    // Without quotes, a dotted key is a nested table.
    let mut adversary = adversary(&[]);
    let pauses = &mut adversary["properties"]["pauses"];
    *pauses = json!({ "anyOf": [pauses, table(PAUSES, &[])] });
    let clients = json!({
        "type": "object",
        "additionalProperties": table(CLIENT, &[]),
    });
    let nested = [
        ("time", table(times::KEYS, &[])),
        ("lock", table(LOCK, &[])),
        ("resource", table(RESOURCE, &[])),
        ("adversary", adversary),
        ("clock", clock()),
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
