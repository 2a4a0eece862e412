//! Rejects a log line about a lock that runs into a line with another layout, where `joined` cannot split the two lines.

use std::collections::BTreeMap;

use super::log::Mark;
use super::{Definition, Match, Meaning};
use crate::error::Error;
use crate::history::History;
use crate::stamp;

/// Whether a rule fits both before and after a second time in the message.
pub(super) fn has_two_events(profile: &Definition, found: &Match<'_>) -> bool {
    /// Each costs a search of the whole message.
    const MOST_TIMES: usize = 8;
    let patterns = profile.patterns.as_ref().filter(|_| profile.kind.is_some());
    let mut times = stamp::clocks(found.message).skip(1).take(MOST_TIMES);
    patterns.is_some_and(|patterns| {
        times.any(|time| {
            let (before, after) = found.message.split_at(time);
            patterns.is_match(after) && patterns.is_match(before)
        })
    })
}

/// The name of a lock can end its line, and so take in the next line's first word or be cut off. An election logs each lock
/// more than once, so the only line with a name that differs just so from another is refused.
pub(super) fn check_names(history: &History, marks: &[Mark]) -> Result<(), Error> {
    /// The longest name of a Kubernetes Lease, including its namespace.
    const LONGEST_NAME: usize = 320;
    // For each name, its only line, unless that is a candidate's.
    let mut names = BTreeMap::<&str, Option<usize>>::new();
    for mark in marks {
        if let Some(lock) = history.records[mark.record].lock {
            let record = (mark.meaning != Meaning::Idle).then_some(mark.record);
            names
                .entry(history.text(lock))
                .and_modify(|only| *only = None)
                .or_insert(record);
        }
    }
    // `job-2` and `jobs` are ordinary names beside `job`.
    let is_word = |rest: &str| {
        !rest.starts_with(['-', '.', '_', '/'])
            && (rest.len() > 2 || !rest.starts_with(char::is_alphanumeric))
    };
    for (longer, own) in &names {
        for (end, _) in longer.char_indices().take(LONGEST_NAME) {
            let (shorter, rest) = longer.split_at(end);
            if is_word(rest)
                && let Some(record) = names.get(shorter).and_then(|other| own.or(*other))
            {
                let message = format!(
                    "only this line distinguishes the locks `{shorter:.80}` and `{longer:.80}`, \
                     so it may run into the next line. Restore the line break, or add the \
                     earlier lines of its lock"
                );
                return Err(Error::at(history.place(record), message));
            }
        }
    }
    Ok(())
}
