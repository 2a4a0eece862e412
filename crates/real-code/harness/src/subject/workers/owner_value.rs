//! Finds the *owner value* in the text of a request: the word by which a lock distinguishes its holders, such as the random value in
//! Redis's `SET key value NX`.
//!
//! A *grant* is a time in which the servers show that the worker owns the lock. Grants are visible only if the lock's key is known. A
//! *contact* is a moment at which a lock server executes a request of a worker, or sends the worker something. A worker prints `drop`
//! just before it releases the lock.

use crate::findings::Step;
use crate::runner::record::Record;
use crate::server::service::Key;

/// The arguments of a request, or their start if a timeline cuts them.
fn words(step: &Step) -> impl Iterator<Item = &str> {
    let is_separator = |sign: char| sign.is_whitespace() || "\"\\…=,;{}".contains(sign);
    let commands = step.commands.iter();
    commands
        .flat_map(move |command| command.split(is_separator))
        .filter(|word| !word.is_empty())
}

pub(super) fn has_word(step: &Step, value: &str) -> bool {
    words(step).any(|word| word == value)
}

/// The longest word of a worker's last request that the key with this name stores. A key that belongs to a session needs no owner
/// value.
pub(super) fn stored_word(
    record: &Record,
    worker: usize,
    name: &[u8],
    key: &Key,
) -> Option<String> {
    let request = record.workers[worker]
        .contacts
        .last()
        .filter(|_| key.session.is_none())?;
    let value = String::from_utf8_lossy(&key.value);
    let words = || words(&record.steps[request.step - 1]).filter(|word| word.as_bytes() != name);
    // The value of a Kubernetes Lease contains more than its holder, but the holder is its only entry.
    let entry = words().find(|word| key.entries.contains(word.as_bytes()));
    // A match must not follow a digit: a lease of 2000 is not a part of the time 1800000002000.
    let is_stored = |word: &&str| {
        (value.match_indices(word)).any(|(start, _)| !value[..start].ends_with(char::is_numeric))
    };
    let longest = || words().filter(is_stored).max_by_key(|word| word.len());
    entry.or_else(longest).map(str::to_owned)
}

/// Whether the first holder sends the value of its key again after its `drop`.
/// One digit may be a script's number of keys, so it counts only at the end of a request.
pub(super) fn releases_with_owner_value(record: &Record) -> bool {
    record.holds.first().is_some_and(|hold| {
        let value = hold
            .grant
            .and_then(|grant| record.grants[grant].owner_value.as_deref());
        let contacts = record.workers[hold.worker].contacts.iter();
        let mut later =
            contacts.filter(|contact| hold.until.is_some_and(|dropped| dropped < **contact));
        value.is_some_and(|value| {
            later.any(|contact| {
                let step = &record.steps[contact.step - 1];
                match value.as_bytes() {
                    [b'0'..=b'9'] => words(step).last() == Some(value),
                    _ => has_word(step, value),
                }
            })
        })
    })
}

/// Whether two workers have had the lock under the same owner value.
pub(super) fn is_shared(record: &Record) -> bool {
    let grants = || record.grants.iter().filter(|it| it.owner_value.is_some());
    grants().any(|first| {
        grants()
            .any(|second| first.worker != second.worker && first.owner_value == second.owner_value)
    })
}

/// Whether an SQL statement writes a column, and its `WHERE` clause accepts a row that already has the same value there.
pub(super) fn admits_own_value(statement: &str) -> bool {
    let statement = statement.to_lowercase().replace('=', " = ");
    let Some((assignments, condition)) = statement.split_once(" where ") else {
        return false;
    };
    let equations = |text: &str| {
        let words = Vec::from_iter(
            text.split([' ', '(', ')', ',', '"'])
                .filter(|word| !word.is_empty()),
        );
        Vec::from_iter(
            words
                .array_windows()
                .filter(|[_, sign, _]| *sign == "=")
                .map(|[column, _, value]| {
                    // Two numbered parameters can have the same value.
                    let value = if value.starts_with('$') { "$" } else { value };
                    (
                        column.rsplit('.').next().map(str::to_owned),
                        value.to_owned(),
                    )
                }),
        )
    };
    let assigned = equations(assignments);
    equations(condition)
        .iter()
        .any(|equation| assigned.contains(equation))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_statement_that_compares_what_it_writes_admits_its_own_value() {
        for (statement, expected) in [
            (
                "UPDATE t SET holder = $1, ends = now() WHERE id = 1 AND (holder = $3 OR ends < now())",
                true,
            ),
            (
                "update t set holder='pod' where holder='pod' or holder is null",
                true,
            ),
            (
                "INSERT INTO t VALUES ($1) ON CONFLICT (id) DO UPDATE SET holder = excluded.holder WHERE t.holder = excluded.holder",
                true,
            ),
            ("UPDATE t SET holder = 'pod' WHERE holder = ''", false),
            (
                "UPDATE t SET holder = $1 WHERE name = $2 AND ends <= now()",
                false,
            ),
            ("SELECT pg_try_advisory_lock(1)", false),
        ] {
            assert_eq!(admits_own_value(statement), expected, "{statement}");
        }
    }
}
