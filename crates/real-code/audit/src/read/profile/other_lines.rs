//! Stores the lines of a log that are not events. These lines only show that their process was running, so few of them need to be
//! kept.
//!
//! An audit uses them to work out how long a client may have held the lock. Between two lines that the profile knows, the earliest and
//! the latest line of each process give the same result as all of its lines. The audit looks closer only around a restart and at the
//! end of a log.
//!
//! Lines are therefore *thinned* in batches: they are divided into groups, and only the earliest and the latest line of each group are
//! kept. A *silence* is the time between two consecutive lines.

use std::collections::BTreeMap;
use std::hash::BuildHasher;

use foldhash::fast::FixedState;

use super::Meaning;
use super::shown::{Activity, Shows, Stamps};
use crate::event::Op;
use crate::stamp::Stamp;
use crate::time::{MINUTE, Nanos, SECOND};
use crate::zone::Offset;

/// This many lines are not thinned at each end of a log, and on each side of a restart. At two lines for each second, they cover a
/// shutdown and a start.
const CONTEXT: usize = 256;
/// The number of lines that are thinned together.
const BATCH: usize = 1024;
/// This many of the longest silences in a batch stay visible, because another file may show a restart during a silence.
const SILENCES: usize = 4;
/// The longest time that one group can cover. A time without a date is placed by itself, so the lines that stand for other lines must
/// be close together.
const LONGEST_GROUP: Nanos = 60 * MINUTE;

#[derive(Debug)]
pub(super) struct OtherLines {
    /// The lines that have a time. Of consecutive similar lines in one second, only the first and the last are kept.
    pub(super) timed: Vec<Activity<Stamps>>,
    /// The indexes in `timed` of the lines that also stand for omitted lines since the time of the previous entry.
    pub(super) omissions: Vec<usize>,
    /// The numbers of the lines without a time. Of several consecutive such lines, the first is enough.
    pub(super) untimed: Vec<u32>,
    /// The number of entries at the start of `timed` that are not thinned any further.
    settled: usize,
    /// The line numbers of the events among the lines that can still be thinned.
    events: Vec<u32>,
    /// Whether the last role of the process is that of a candidate.
    is_idle: bool,
    /// The most bytes that [`OtherLines::growth`] has counted.
    counted: usize,
}

impl Default for OtherLines {
    fn default() -> OtherLines {
        OtherLines {
            timed: Vec::new(),
            omissions: Vec::new(),
            untimed: Vec::new(),
            settled: CONTEXT,
            events: Vec::new(),
            is_idle: false,
            counted: 0,
        }
    }
}

impl OtherLines {
    pub(super) fn add(&mut self, new: Activity<Stamps>) {
        let key = |line: &Activity<Stamps>| {
            (
                line.time.first.local / SECOND,
                line.pid,
                line.shows,
                line.is_skipped,
            )
        };
        if let [.., first, last] = &mut self.timed[..]
            && key(first) == key(&new)
            && key(last) == key(&new)
        {
            let time = new.time.first.local;
            if first.time.first.local > last.time.first.local {
                std::mem::swap(first, last);
            }
            if time < first.time.first.local {
                *first = new;
            } else if time >= last.time.first.local {
                *last = new;
            }
            return;
        }
        if matches!(new.shows, Shows::Restart | Shows::StatedRestart) {
            self.keep_context();
        } else if self.timed.len() >= self.settled + BATCH + CONTEXT {
            self.thin();
        }
        self.timed.push(new);
    }

    /// Notes an event between the other lines. A holder that becomes a candidate without logging an end has restarted, so the lines
    /// around that event are kept.
    pub(super) fn add_event(&mut self, line: u32, meaning: Meaning) {
        match meaning {
            Meaning::Idle if !self.is_idle => {
                self.is_idle = true;
                self.keep_context();
            }
            Meaning::NewHold | Meaning::Event(Op::Hold) | Meaning::Demoting | Meaning::Renewing => {
                self.is_idle = false;
            }
            _ => {}
        }
        let last_line = self.timed.last().map(|last| last.line);
        if self.events.last().copied() < last_line {
            self.events.push(line);
        }
    }

    /// What the next line shows, if no pattern of the profile fits its message.
    pub(super) fn silence_before(&self, time: Stamp, message: &str) -> Shows {
        let last = self.timed.last();
        let is_silent = last.is_none_or(|last| time.local - last.time.first.local >= SECOND);
        let words = is_silent.then(|| key_words(message));
        words.flatten().map_or(Shows::Nothing, Shows::Silence)
    }

    /// The bytes that the audit needs for these lines, beyond the bytes that earlier calls have returned.
    pub(super) fn growth(&mut self) -> usize {
        let bytes = 3 * size_of_val(&self.timed[..]) + 4 * size_of_val(&self.untimed[..]);
        let growth = bytes.saturating_sub(self.counted);
        self.counted += growth;
        growth
    }

    /// Protects the last `CONTEXT` lines and the next `CONTEXT` lines from thinning.
    fn keep_context(&mut self) {
        self.thin();
        self.settled = self.timed.len() + CONTEXT;
        self.events.clear();
    }

    /// Thins the lines that are not settled yet, apart from the last [`CONTEXT`] lines.
    fn thin(&mut self) {
        if self.timed.len() <= self.settled + CONTEXT {
            return;
        }
        let context = self.timed.split_off(self.timed.len() - CONTEXT);
        let batch = self.timed.split_off(self.settled);
        let mut is_kept = vec![false; batch.len()];
        for Group { ends, count } in self.groups(&batch) {
            let is_thinned = count > ends.len();
            if is_thinned {
                self.omissions.push(self.timed.len() + 1);
            }
            for &index in ends.iter().take(count) {
                let shows = if is_thinned {
                    Shows::Nothing
                } else {
                    batch[index].shows
                };
                self.timed.push(Activity {
                    shows,
                    ..batch[index]
                });
                is_kept[index] = true;
            }
        }
        let (from, until) = (batch[0].line, context[0].line);
        let mut untimed = self
            .untimed
            .split_off(self.untimed.partition_point(|line| *line < from));
        untimed.retain(|&line| {
            let earlier = batch.partition_point(|other| other.line < line);
            line > until || is_kept[earlier.saturating_sub(1)]
        });
        self.untimed.extend(untimed);
        self.events.retain(|line| *line > until);
        self.settled = self.timed.len();
        self.timed.extend(context);
    }

    /// Divides a batch into groups. The lines of a group have the same process id and the same form of timestamp, and neither a long
    /// silence nor a line that the profile knows lies between them.
    fn groups(&self, batch: &[Activity<Stamps>]) -> Vec<Group> {
        let time = |index: usize| batch[index].time.first.local;
        let form = |stamp: Stamp| (stamp.missing, stamp.zone.map(Offset::nanos));
        let mut silences =
            Vec::from_iter((1..batch.len()).map(|index| time(index).abs_diff(time(index - 1))));
        silences.sort_unstable();
        let usual_silence = silences.iter().rev().nth(SILENCES).copied().unwrap_or(0);
        let (mut groups, mut open, mut previous_events) = (Vec::new(), BTreeMap::new(), 0);
        for (index, line) in batch.iter().enumerate() {
            let events = self.events.partition_point(|event| *event < line.line);
            let stands_alone = line.is_skipped
                || !matches!(
                    line.shows,
                    Shows::Nothing | Shows::Silence(_) | Shows::Shutdown
                );
            if stands_alone
                || events != previous_events
                || time(index).abs_diff(time(index.saturating_sub(1))) > usual_silence
            {
                open.clear();
            }
            previous_events = events;
            let forms = (form(line.time.first), line.time.inner.map(form));
            let key = (stands_alone, line.pid, forms, time(index) / LONGEST_GROUP);
            let position = *open.entry(key).or_insert(groups.len());
            if position == groups.len() {
                groups.push(Group {
                    ends: [index; 2],
                    count: 0,
                });
            }
            let Group {
                ends: [earliest, latest],
                count,
            } = &mut groups[position];
            *count += 1;
            if time(index) < time(*earliest) {
                *earliest = index;
            } else if time(index) >= time(*latest) {
                *latest = index;
            }
        }
        groups
    }
}

struct Group {
    /// The indexes of its earliest line and of its latest.
    ends: [usize; 2],
    count: usize,
}

/// A hash of the longest run of plain words after a line's header, by which a repetition of the line is recognised.
fn key_words(line: &str) -> Option<u32> {
    const MOST_WORDS: usize = 4;
    // The header ends at the first closing bracket or colon that is followed by a space.
    let header = line
        .as_bytes()
        .windows(2)
        .position(|pair| matches!(pair, b"] " | b": "));
    let words = Vec::from_iter(line[header.unwrap_or(0)..].split(' ').take(32));
    let is_plain = |word: &str| {
        let word = word.trim_matches('"');
        !word.is_empty() && word.bytes().all(|it| it.is_ascii_alphabetic())
    };
    let run = words.split(|it| !is_plain(it)).max_by_key(|it| it.len())?;
    let hash = FixedState::default().hash_one(&run[..run.len().min(MOST_WORDS)]);
    u32::try_from(hash >> u32::BITS)
        .ok()
        .filter(|_| !run.is_empty())
}
