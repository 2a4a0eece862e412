//! Detects a logger that writes its time after the message, or in a field of an unknown name.
//!
//! One line cannot show that, since a message may quote any time. But a logger's time is in every
//! event of its log, and is never later than the collector's.

use std::collections::BTreeMap;

use super::Match;
use super::calendar::DAY;
use super::log::{Log, Mark};
use super::times::{clear_part, of_field, since_1970};
use crate::history::History;
use crate::stamp::{self, Stamp};
use crate::time::{MINUTE, Nanos, SECOND};
use crate::zone::Zone;

/// Zones differ by multiples of this.
const QUARTER_HOUR: Nanos = 15 * MINUTE;

/// As in `9:05`.
const FEWEST_DIGITS: usize = 3;

/// Whether a time of any form could be in what the profile does not read of a message or a field.
pub(super) fn has_unread_number(found: &Match<'_>) -> bool {
    let is_unread = |at: usize| {
        at >= found.prefix.len() && !groups(found).any(|group| group.range().contains(&at))
    };
    let digits = found.message.match_indices(char::is_numeric);
    let mut fields = found.line.wrappers().flat_map(|wrapper| wrapper.others);
    digits.filter(|(at, _)| is_unread(*at)).count() >= FEWEST_DIGITS
        || fields.any(|value| value.text().matches(char::is_numeric).count() >= FEWEST_DIGITS)
}

fn groups<'a>(found: &'a Match<'_>) -> impl Iterator<Item = regex::Match<'a>> {
    let captures = found.captures.iter();
    captures.flat_map(|all| all.iter().skip(1).flatten())
}

/// By how much a time in the rest of the line precedes `used`.
pub(super) fn lead(found: &Match<'_>, used: Stamp, zone: Option<Zone>) -> Option<Nanos> {
    let rest = groups(found)
        .map(|group| group.end())
        .fold(found.prefix.len(), Ord::max);
    let in_message = stamp::in_text(found.message, zone)
        .filter_map(|(place, reading)| (place.start >= rest).then_some(reading));
    let numbers =
        found.message[rest..].split(|letter: char| !letter.is_alphanumeric() && letter != '.');
    let numbers = numbers.filter_map(|word| since_1970(word.trim_end_matches('.')).map(Ok));
    let fields = found.line.wrappers().flat_map(|wrapper| wrapper.others);
    let in_fields = fields.filter_map(|value| of_field(&value.text(), zone));
    let leads = in_message
        .chain(numbers)
        .chain(in_fields)
        .filter_map(|reading| {
            let other = clear_part(&reading)?;
            let (lead, limit) = match used.absolute().zip(other.absolute()) {
                Some((used, other)) => (used.checked_sub(other)?, DAY),
                None => (
                    used.local
                        .checked_sub(other.local)?
                        .rem_euclid(QUARTER_HOUR),
                    QUARTER_HOUR / 2,
                ),
            };
            (0..limit).contains(&lead).then_some(lead)
        });
    leads.max()
}

pub(super) fn report(history: &mut History, marks: &[Mark], logs: &[Log]) {
    let mut by_log: BTreeMap<usize, Vec<&Mark>> = BTreeMap::new();
    for mark in marks.iter().filter(|mark| !logs[mark.log].lacks_lead) {
        by_log.entry(mark.log).or_default().push(mark);
    }
    let doubtful = by_log.values().filter(|events| has_own_times(events));
    // Within a second, one time may be a rounded copy of the other.
    let late = doubtful.flatten().filter(|mark| mark.lead >= Some(SECOND));
    let late = Vec::from_iter(late.map(|mark| mark.record));
    if late.is_empty() && logs.iter().any(|log| log.has_unread_number) {
        history.assume("no number in a line's message, or in another field, is the event's time");
    }
    history.warn(
        "events with an earlier time after their message, or in another field",
        &late,
        "The audit may have used the wrong time for them; name the event's time with `--map \
         start=NAME`, or with a group `start` in the profile",
    );
}

/// Whether the earlier time of the events is no constant, such as the process's start.
fn has_own_times(events: &[&Mark]) -> bool {
    let time = |mark: &Mark| mark.stamp?.local.checked_sub(mark.lead?);
    events.len() == 1 || events.iter().any(|mark| time(mark) != time(events[0]))
}
