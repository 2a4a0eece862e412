//! Finds a log that starts a hold twice and then ends it twice, as two holders with one name would.
//!
//! A *hold* is a period in which a client believes that it holds the lock. A `Mark` is a log line that a *rule* of the profile has
//! matched, and its `meaning` is what the rule says about the line. `HOLD` and `NewHold` show that the client holds the lock, `Drop`
//! and `Lost` end a hold, and `Idle` shows that the client does not hold the lock.

use super::{HOLD, for_each_holder};
use crate::event::Op;
use crate::history::History;
use crate::read::profile::Meaning;
use crate::read::profile::log::Mark;

/// Sets `is_doubled` for the first of the two starts. Both starts must match the same rule at different times, and so must both
/// ends.
pub(super) fn mark(history: &mut History, marks: &mut [Mark]) {
    let (mut doubles, mut logs_roles) = (Vec::new(), false);
    for_each_holder(history, marks, |history, marks| {
        let time = |mark: &Mark| history.records[mark.record].start;
        let repeats = |old: &Mark, new: &Mark| old.rule == new.rule && time(old) < time(new);
        // `start` is the first line of the current hold, and whether the client has repeated that line. `end` is the last line that
        // has ended this hold.
        let (mut start, mut end) = (None::<(&Mark, bool)>, None::<&Mark>);
        for mark in &*marks {
            match mark.meaning {
                HOLD | Meaning::NewHold => {
                    // After an end, this line starts a new hold. Otherwise it may repeat the start of the current hold.
                    let first = start.filter(|_| end.take().is_none());
                    start = Some(first.map_or((mark, false), |(first, is_repeated)| {
                        (first, is_repeated || repeats(first, mark))
                    }));
                }
                Meaning::Event(Op::Drop | Op::Lost) => match (start, end.replace(mark)) {
                    (Some((first, true)), Some(end)) if repeats(end, mark) => {
                        doubles.push(first.record);
                    }
                    (None, _) => {
                        logs_roles |= mark.meaning == Meaning::Event(Op::Drop);
                        end = None;
                    }
                    _ => {}
                },
                Meaning::Idle => (start, end) = (None, None),
                _ => {}
            }
        }
    });
    // A `drop` without an earlier `hold` shows that the lines only state whether a process is currently the leader. In such a log,
    // both the leader and its followers repeat their lines, so a repetition does not show two holders.
    for first in doubles.into_iter().filter(|_| !logs_roles) {
        history.extents.entry(first).or_default().is_doubled = true;
    }
}
