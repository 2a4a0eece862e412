//! The numeric settings that the command `sweep` can vary, with their aliases, units and ranges.
//!
//! A sweep checks a model once for each value in a range. Times without a unit are in *ticks*, the model's unit of time. A *round*
//! is one run of a client's program.

use std::ops::RangeInclusive;

use super::range;

/// The keys that take a number, as a message lists them.
pub const NUMERIC_KEYS: [&str; 7] = [
    "lock.ttl",
    "lock.servers",
    "adversary.pauses.length",
    "adversary.pauses.count",
    "client.NAME.arrives",
    "client.NAME.rounds",
    "client.NAME.attempts",
];

/// Table names, which are never read as client names.
const OTHER_TABLES: [&str; 5] = ["lock", "resource", "adversary", "client", "variant"];

/// A numeric key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quantity {
    /// The whole dotted key.
    pub key: String,
    /// The short alias of the key, such as `ttl`, `pause` or `B.arrives`.
    pub short: String,
    /// A description of what the key sets.
    pub what: String,
    /// The unit of the key's values. Empty for a count.
    pub unit: &'static str,
    /// The plain numbers that the key accepts. The range `0..=0` marks a key whose values must have a unit, such as `1s` or `2%`.
    pub range: RangeInclusive<u16>,
}

impl Quantity {
    /// Looks up a dotted key or an alias.
    pub fn named(word: &str) -> Option<Quantity> {
        let parts: Vec<_> = word.split('.').collect();
        match parts[..] {
            ["lock", "ttl"] | ["ttl"] => Some(fixed(
                "lock.ttl",
                "ttl",
                "length of a lease",
                "ticks",
                range::TTL,
            )),
            ["lock", "servers"] | ["servers"] => Some(fixed(
                "lock.servers",
                "servers",
                "number of lock servers",
                "",
                range::SERVERS,
            )),
            ["adversary", "pauses", "length"] | ["pause"] => Some(fixed(
                "adversary.pauses.length",
                "pause",
                "longest pause",
                "ticks",
                range::PAUSE_LENGTH,
            )),
            ["adversary", "pauses", "count"] | ["pauses"] => Some(fixed(
                "adversary.pauses.count",
                "pauses",
                "number of pauses",
                "",
                range::PAUSE_COUNT,
            )),
            ["time", "step"] => Some(fixed(
                "time.step",
                "time.step",
                "longest step",
                "",
                1..=u16::MAX,
            )),
            ["adversary", "pauses", "gap"] => {
                Some(fixed(word, "gap", "shortest gap between pauses", "", 0..=0))
            }
            ["clock", "drift"] | ["drift"] => Some(fixed(
                "clock.drift",
                "drift",
                "largest clock drift",
                "",
                0..=0,
            )),
            ["client", client, key] => of_client(client, key),
            [client, key] if !OTHER_TABLES.contains(&client) => of_client(client, key),
            // A client's key without the name of a client applies to all clients.
            [key] => of_client("*", key),
            _ => None,
        }
    }

    /// The short names of the numeric keys, for "did you mean".
    pub const SHORT: [&str; 7] = [
        "ttl", "servers", "pause", "pauses", "arrives", "rounds", "attempts",
    ];

    /// Whether setting one of the two keys could undo what the other has set.
    pub fn overlaps(one: &str, other: &str) -> bool {
        let parts = |key: &str| key.split('.').map(str::to_string).collect::<Vec<_>>();
        let (one, other) = (parts(one), parts(other));
        let shared = one.iter().zip(&other);
        // A key overlaps its prefixes, and `*` matches any client.
        shared
            .into_iter()
            .all(|(one, other)| one == other || one == "*" || other == "*")
    }
}

/// Describes a key that does not contain the name of a client.
fn fixed(
    key: &str,
    short: &str,
    what: &str,
    unit: &'static str,
    range: RangeInclusive<u16>,
) -> Quantity {
    Quantity {
        key: key.to_string(),
        short: short.to_string(),
        what: what.to_string(),
        unit,
        range,
    }
}

/// Describes a key of one client, or of all clients if `client` is `*`. Returns `None` if clients do not have such a numeric key.
fn of_client(client: &str, key: &str) -> Option<Quantity> {
    let (what, unit, range) = match key {
        "arrives" => ("arrival", "ticks", range::ARRIVES),
        "rounds" => ("number of rounds", "", range::ROUNDS),
        "attempts" => ("attempts in a round", "", range::ATTEMPTS),
        _ => return None,
    };
    let (short, whose) = match client {
        "*" => (key.to_string(), "every client"),
        name => (format!("{name}.{key}"), name),
    };
    Some(Quantity {
        key: format!("client.{client}.{key}"),
        short,
        what: format!("{what} of {whose}"),
        unit,
        range,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_names_resolve_to_full_keys() {
        for (short, key) in [
            ("ttl", "lock.ttl"),
            ("servers", "lock.servers"),
            ("pause", "adversary.pauses.length"),
            ("pauses", "adversary.pauses.count"),
            ("B.arrives", "client.B.arrives"),
            ("rounds", "client.*.rounds"),
        ] {
            let quantity = Quantity::named(short).unwrap();
            assert_eq!(quantity.key, key);
            assert_eq!(quantity.short, short);
            assert_eq!(Quantity::named(key), Some(quantity));
        }
        for word in ["", "tll", "resource.fencing", "lock.arrives", "a.b.c.d"] {
            assert_eq!(Quantity::named(word), None, "{word}");
        }
    }

    #[test]
    fn keys_overlap_if_one_could_undo_the_other() {
        assert!(Quantity::overlaps("client.*.rounds", "client.A.rounds"));
        assert!(Quantity::overlaps(
            "adversary.pauses",
            "adversary.pauses.length"
        ));
        assert!(!Quantity::overlaps("client.B.rounds", "client.A.rounds"));
        assert!(!Quantity::overlaps("lock.ttl", "lock.servers"));
    }
}
