//! The names of the fields of an event, and their indexes.

pub(super) const NAMES: [&str; 14] = [
    "op", "result", "client", "host", "lock", "data", "start", "end", "ttl", "token", "version",
    "based-on", "owner", "seq",
];
pub(super) const OP: usize = 0;
pub(super) const RESULT: usize = 1;
pub(super) const CLIENT: usize = 2;
pub(super) const START: usize = 6;
pub(super) const END: usize = 7;
pub(super) const TTL: usize = 8;

/// The index of a field. Case and word separators do not matter, so `based_on` and `BasedOn` are `based-on`.
pub(super) fn index_of(key: &str) -> Option<usize> {
    fn letters(name: &str) -> impl Iterator<Item = u8> {
        let letters = name.bytes().filter(|it| !matches!(it, b'-' | b'_' | b' '));
        letters.map(|it| it.to_ascii_lowercase())
    }
    let exact = NAMES.iter().position(|it| *it == key);
    // A leading underscore marks the metadata of a log store, such as `_version`.
    let is_like = |name: &&str| !key.starts_with('_') && letters(name).eq(letters(key));
    exact.or_else(|| NAMES.iter().position(is_like))
}
