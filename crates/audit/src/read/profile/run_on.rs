//! Refuses a line about a lock that runs into a line of another layout, at which `joined` cannot split it.

use std::collections::BTreeMap;

use super::log::Mark;
use super::{Definition, Match, Meaning};
use crate::history::History;
use crate::read::BadLine;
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

/// The name of a lock can end its line, and so take in the next line's first word. An election logs each lock more than
/// once, so a log's only line with a name that differs just so from another is refused.
pub(super) fn check_names(history: &History, marks: &[Mark]) -> Result<(), BadLine> {
    let mut uses = BTreeMap::new();
    for mark in marks {
        if let Some(lock) = history.records[mark.record].lock {
            uses.entry((mark.log, lock)).or_insert((mark, 0_usize)).1 += 1;
        }
    }
    let mut names = Vec::from_iter(
        uses.into_iter()
            .map(|((log, lock), (mark, count))| (log, history.text(lock), mark, count)),
    );
    names.sort_by_key(|&(log, name, ..)| (log, name));
    for (&(log, shorter, ..), &(other_log, name, mark, count)) in
        names.iter().zip(names.iter().skip(1))
    {
        if log == other_log
            && name.starts_with(shorter)
            && count == 1
            && mark.meaning != Meaning::Idle
        {
            let message = format!(
                "no other line has the lock `{name:.80}`, which looks like `{shorter:.80}` and the start of the next line. \
                 Restore the line break, or add the earlier lines of that lock"
            );
            return Err((history.place(mark.record).line, message));
        }
    }
    Ok(())
}
