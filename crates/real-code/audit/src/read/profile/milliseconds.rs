//! Decides whether the number in a timestamp such as `10:00:00 250` is milliseconds, or something else such as a process id or a
//! status.
//!
//! One line cannot show that, so the decision is made for a whole file. The number is the `later_number` of a timestamp. A `Mark` is
//! a log line that a rule of the profile has matched.

use std::collections::BTreeSet;

use super::log::{Log, Mark};
use crate::history::History;
use crate::stamp::Stamp;
use crate::time::{Nanos, SECOND};

/// Adds these numbers to the times of one file if they are milliseconds, and states the choice.
pub(super) fn complete(history: &mut History, file: &str, marks: &mut [Mark], logs: &mut [Log]) {
    let stamps = marks.iter().filter_map(|it| it.stamp);
    let plain = stamps.filter(|it| it.local % SECOND == 0 && it.zone.is_none());
    // The whole seconds and the number of each timestamp that has neither a fraction nor a time zone. All of these timestamps must
    // have such a number.
    let times: Option<Vec<_>> = plain.map(|it| Some((it.local, it.later_number?))).collect();
    let Some(times) = times.filter(|it| !it.is_empty()) else {
        return;
    };
    // An id or a status does not have a leading zero, has few different values, and is not sorted within a second. So the numbers
    // are milliseconds if they vary and some have a leading zero, or if they are sorted within each second and most of them differ.
    let numbers = BTreeSet::from_iter(times.iter().map(|it| it.1));
    let is_ordered = times
        .array_windows()
        .all(|[(second, part), (next_second, next_part)]| {
            second != next_second || part <= next_part
        });
    let is_padded = numbers.len() > 1 && numbers.iter().any(|it| *it < 100);
    let are_milliseconds = is_padded || is_ordered && 2 * numbers.len() > times.len();
    let not = if are_milliseconds { "" } else { "not " };
    history.assume(&format!(
        "in {file}, the three digits after the seconds are {not}milliseconds (or capture the time as `start` in the profile)"
    ));
    if !are_milliseconds {
        return;
    }
    let add = |it: &mut Stamp| it.local += it.later_number.map_or(0, Nanos::from) * (SECOND / 1000);
    for mark in marks {
        if let Some(stamp) = &mut mark.stamp {
            add(stamp);
            let record = &mut history.records[mark.record];
            (record.start, record.end) = (stamp.local, record.end.max(stamp.local));
        }
    }
    for line in logs.iter_mut().flat_map(|it| &mut it.other_lines.timed) {
        add(&mut line.time.first);
        line.time.inner.iter_mut().for_each(add);
    }
}
