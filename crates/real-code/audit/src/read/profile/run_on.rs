//! Rejects a log line about a lock that runs into a line with another layout, where `joined` cannot split the two lines.
//!
//! Two lines run into each other if the line break between them is lost, as can happen when two processes write to one file. The
//! module `joined` splits them if both have the same header. A `Mark` is a line that a *rule* of the profile has matched. A profile
//! has a `kind` if it is for a leader election or for tasks. A *candidate* is a client that waits for the lock.

use std::collections::BTreeMap;

use super::log::Mark;
use super::{Definition, Match, Meaning};
use crate::error::Error;
use crate::history::History;
use crate::stamp;

/// Whether the message has a second time of day, and rules match both the text before that time and the text after it.
pub(super) fn has_two_events(profile: &Definition, found: &Match<'_>) -> bool {
    /// The most times of day that are tried. Each of them costs a search of the whole message.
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

/// Rejects a line whose lock name seems to be damaged by a lost line break.
///
/// A name at the end of a line can absorb the first word of the next line, or can be cut off. An election logs each lock more than
/// once. So a line is rejected if it is the only line with its name, and that name is another lock's name with a word added or
/// removed at the end.
pub(super) fn check_names(history: &History, marks: &[Mark]) -> Result<(), Error> {
    /// The longest name of a Kubernetes Lease, including its namespace.
    const LONGEST_NAME: usize = 320;
    // For each name, the record of its only line. The value is `None` if the name has several lines, or if its line comes from a
    // candidate.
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
    // Whether the extra end of the longer name looks like a word from another line. It does not in `job-2` and `jobs`, which are
    // ordinary names beside `job`.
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
