//! The names of the fields in the audit's own format, and the names under which loggers and log collectors store a line's text and
//! time.

/// The fields of an event in the audit's own format. The constants below are indexes into this array.
pub(super) const NAMES: [&str; 14] = [
    "op", "result", "client", "host", "lock", "data", "start", "end", "ttl", "token", "version",
    "based-on", "owner", "seq",
];
pub(super) const OP: usize = 0;
pub(super) const RESULT: usize = 1;
pub(super) const CLIENT: usize = 2;
pub(super) const LOCK: usize = 4;
pub(super) const START: usize = 6;
pub(super) const END: usize = 7;
pub(super) const TTL: usize = 8;
pub(super) const TOKEN: usize = 9;
pub(super) const VERSION: usize = 10;
pub(super) const BASED_ON: usize = 11;

/// The index of a field. Case and word separators do not matter, so `based_on` and `BasedOn` are `based-on`.
pub(super) fn index_of(key: &str) -> Option<usize> {
    fn letters(name: &str) -> impl Iterator<Item = u8> {
        let letters = name.bytes().filter(|it| !matches!(it, b'-' | b'_' | b' '));
        letters.map(|it| it.to_ascii_lowercase())
    }
    // A leading underscore marks the metadata of a log store, such as `_version`.
    let initial = letters(key).next().filter(|_| !key.starts_with('_'))?;
    NAMES
        .iter()
        .position(|it| it.as_bytes()[0] == initial && (*it == key || letters(it).eq(letters(key))))
}

/// The fields in which collectors and loggers keep the text of a line.
pub(super) const MESSAGES: [&str; 13] = [
    "log",
    "message",
    "formattedMessage",
    "short_message",
    "msg",
    "line",
    "content",
    "textPayload",
    "payload",
    "body",
    "raw",
    "@m",
    "@mt",
];
/// The fields in which collectors and loggers keep the time of a line.
pub(super) const TIMES: [&str; 8] = [
    "ts",
    "time",
    "timestamp",
    "asctime",
    "date",
    "timeMillis",
    "realtime_timestamp",
    "@t",
];

/// Whether the last part of a path is one of the names, as `a.@Message` is `message`.
pub(super) fn is_named(path: &str, names: &[&str]) -> bool {
    // Paths are short, and this is much faster for them than `rsplit`.
    let dot = path.bytes().rposition(|byte| byte == b'.');
    let key = &path[dot.map_or(0, |dot| dot + 1)..];
    let bare = key.trim_start_matches(['@', '_']);
    // A name that itself starts with `@`, such as `@m`, must match the key exactly.
    let has_mark = bare.len() < key.len();
    names
        .iter()
        .any(|name| name.eq_ignore_ascii_case(bare) || has_mark && *name == key)
}
