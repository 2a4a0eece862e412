//! Decides whether a line with the meaning `hold` starts a new hold, as `became leader` does, or is a line that a holder keeps
//! repeating.
//!
//! A *hold* is a period in which a client believes that it holds the lock. A `Mark` is a log line that a *rule* of the profile has
//! matched. A client's *activity* is all of its lines, including the lines that are not about the lock.

use std::collections::BTreeSet;

use super::{HOLD, for_each_holder, lines_in};
use crate::event::Op;
use crate::history::{Begins, History, Name};
use crate::read::profile::Meaning;
use crate::read::profile::log::Mark;
use crate::read::profile::restart::{self, Logged};

/// Marks the starts of holds, for a profile that does not have a rule for starts.
///
/// The lines of a `hold` rule are starts, unless some holder logs such a line during a hold. If a rule is repeated in this way but
/// also matches the first line of a hold, each of its lines may still be a start that follows a crash.
pub(super) fn mark<'a>(
    history: &mut History,
    marks: &mut [Mark],
    activity_of: impl Fn(Name) -> &'a [Logged<'a>],
) {
    // `repeated` has the rules that match a line during a hold, and `opening` has the rules that match the first line of a hold.
    let (mut repeated, mut opening) = (BTreeSet::new(), BTreeSet::new());
    for_each_holder(history, marks, |history, marks| {
        let activity = activity_of(history.records[marks[0].record].client);
        let mut last_hold = None;
        for mark in &*marks {
            match mark.meaning {
                HOLD => {
                    let last = last_hold.replace(mark);
                    if last.is_some_and(|last| continues(history, activity, last, mark)) {
                        repeated.insert(mark.rule);
                    } else if last.is_none() {
                        opening.insert(mark.rule);
                    }
                }
                Meaning::Idle | Meaning::Demoting | Meaning::Event(Op::Drop | Op::Lost) => {
                    last_hold = None;
                }
                _ => {}
            }
        }
    });
    for mark in marks {
        if mark.meaning == HOLD && !repeated.contains(&mark.rule) {
            mark.meaning = Meaning::NewHold;
            history.assume("each `hold` that no holder repeats is the start of a hold");
        } else if mark.meaning == HOLD && opening.contains(&mark.rule) {
            history.records[mark.record].begins = Begins::PossibleHold;
        }
    }
}

/// Whether `next` is a further line of the process that logged `last`. It is not if it is a duplicate of `last`, or if the process
/// has restarted between the two lines.
fn continues(history: &History, activity: &[Logged<'_>], last: &Mark, next: &Mark) -> bool {
    let [from, until] = [last, next].map(|mark| history.records[mark.record].start);
    let is_copy = (from, last.rule) == (until, next.rule);
    let mut between = lines_in(activity, from.saturating_add(1), until).iter();
    !is_copy
        && last.pid.zip(next.pid).is_none_or(|(old, new)| old == new)
        && !between.any(|(line, _)| restart::is_start(line, last.pid))
}
