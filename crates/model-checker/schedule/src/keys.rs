//! The TOML keys of a schedule file, each with an example value for diagnostics.
//!
//! A *schedule* fixes one execution of a model, for `fencepost run`. The three lists are the keys
//! at the top level, in a `[[client]]` table, and in one of a client's `pauses`.

use fencepost_document::keys::{Key, key};

pub(super) const SCHEDULE: &[Key] = &[
    key("summary", r#""what happens, in one line""#),
    key("source", r#""where this story comes from""#),
    key("model", r#""study-guide""#),
    key("variant", r#""fenced""#),
    key("set", r#"{ "lock.ttl" = 10 }"#),
    key("lockstep", "false"),
    key("first", r#"["A", "B"]"#),
    key("until", "100"),
    key("happens", r#"["3 store crashes", "9 store comes back"]"#),
    key("client", "[[client]]"),
    key("path", r#"["0 A runs acquire", "1 A pauses"]"#),
    key("loop", r#"["9 B runs acquire", "10 time passes"]"#),
];

pub(super) const CLIENT: &[Key] = &[
    key("name", r#""A""#),
    key("arrives", "0"),
    key("rounds", "1"),
    key("pauses", "[{ from = 2, to = 16 }]"),
    key("steps", r#"["0 acquire", "1 read", "16 write"]"#),
];

pub(super) const PAUSE: &[Key] = &[key("from", "2"), key("to", "16")];
