//! Finds a log that starts a hold twice and then ends it twice, as two holders with one name would.

use super::{HOLD, for_each_holder};
use crate::event::Op;
use crate::history::History;
use crate::read::profile::Meaning;
use crate::read::profile::log::Mark;

/// Marks the first of the two starts. Both starts must fit one rule, and so must both ends.
pub(super) fn mark(history: &mut History, marks: &mut [Mark]) {
    let (mut doubles, mut logs_roles) = (Vec::new(), false);
    for_each_holder(history, marks, |history, marks| {
        let time = |mark: &Mark| history.records[mark.record].start;
        let repeats = |old: &Mark, new: &Mark| old.rule == new.rule && time(old) < time(new);
        // The first line of the hold, and whether the client has repeated it.
        let (mut start, mut end) = (None::<(&Mark, bool)>, None::<&Mark>);
        for mark in &*marks {
            match mark.meaning {
                HOLD | Meaning::NewHold => {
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
    // A `drop` without a `hold` shows a log of roles, in which both the leader and its followers repeat their lines.
    for first in doubles.into_iter().filter(|_| !logs_roles) {
        history.extents.entry(first).or_default().is_doubled = true;
    }
}
