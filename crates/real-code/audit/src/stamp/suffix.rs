//! Reads the part of a timestamp that follows the time of day: AM or PM, an offset, the name of a zone and the year, in any order.
//!
//! In free text, a message follows the timestamp, and its first words can look like these parts. Each word is therefore judged by its
//! own form and by its *gap*, the spaces and punctuation before it. In a *field*, the whole value is the timestamp, so no message can
//! follow. A *region* is a named time zone such as `Europe/Paris`.

use std::ops::Range;
use std::sync::LazyLock;

use jiff::tz::{AmbiguousOffset, TimeZone};
use regex::Regex;

use super::abbreviation::Abbreviation;
use super::word::stands_alone;
use crate::date::Missing;
use crate::time::{MINUTE, Nanos, civil};
use crate::zone::{Offset, SIGNS, Zone};

/// The next word, or a name of several words. A number with a sign includes its unit, as in `+5ms`.
static WORD: LazyLock<Regex> = LazyLock::new(|| {
    let words = [
        r"[-+−–] ?[0-9]+(?:[:.][0-9]+)*[a-zµ%]*",
        r"(?:Africa|America|Antarctica|Arctic|Asia|Atlantic|Australia|Brazil|Canada|Chile|Etc|Europe|Indian|Mexico|Pacific|US)/[A-Z][-+/_A-Za-z0-9]*",
        r"(?:[A-Z][a-z.]+ ){0,3}(?:Standard|Summer|Daylight|Mean|Universal|European|Eastern|Central|Mountain|Pacific) Time",
        r"[aApP]\. ?[mM]\.",
        r"[A-Za-z0-9][A-Za-z0-9_]*",
    ];
    Regex::new(&format!("^(?:{})", words.join("|"))).expect("a valid pattern")
});

/// The name of a time zone.
enum Name {
    Short(&'static Abbreviation),
    /// An abbreviation in lower case in free text, where it may be the name of a host.
    Doubtful(&'static Abbreviation),
    Region(TimeZone),
    /// The word is a time zone, but only an offset beside it tells which zone.
    Unknown,
}

#[derive(Default)]
pub(super) struct Suffix<'a> {
    /// The text after the suffix.
    pub(super) rest: &'a str,
    pub(super) is_afternoon: Option<bool>,
    pub(super) year: Option<i16>,
    /// The parts of its zone, as they are written.
    zone: String,
    offsets: Vec<Offset>,
    names: Vec<Name>,
    /// Whether the suffix has `UTC` or `GMT`, and no offset from that.
    is_utc: bool,
    /// Whether the suffix has `Z`, which by RFC 9557 may be followed by any region.
    is_zulu: bool,
    /// Whether the suffix has a part without a meaning.
    pub(super) is_malformed: bool,
}

impl<'a> Suffix<'a> {
    /// Adds the parts at the start of a text, and stops where the message begins. `years` has the numbers that are accepted as a year.
    pub(super) fn read(&mut self, text: &'a str, years: Range<i16>, is_field: bool) {
        self.rest = text;
        loop {
            let is_gap = |it: char| {
                it.is_whitespace() || matches!(it, ',' | '(' | ')' | '[' | ']' | '|' | '_')
            };
            let start = self.rest.trim_start_matches(is_gap);
            let name = start.trim_start_matches(['-', '/', ':', ';', ' ']);
            let start = if name.starts_with(char::is_uppercase) {
                name
            } else {
                start
            };
            let gap = &self.rest[..self.rest.len() - start.len()];
            let Some(length) = word_length(start) else {
                return;
            };
            let (word, after) = start.split_at(length);
            if !(is_field || word.starts_with(char::is_numeric) || stands_alone(gap, word, after)) {
                return;
            }
            let others = (self.year, self.is_afternoon);
            let lacks_year = self.year.is_none();
            let is_part = if word.starts_with(SIGNS) {
                self.add_offset(word, gap, is_field)
            } else if lacks_year
                && !gap.contains('[')
                && let Some(year) = year(start, &years)
            {
                self.year = Some(year);
                true
            } else {
                let precedes_year = lacks_year
                    && year(after.trim_start_matches([')', ']']).trim_start(), &years).is_some();
                self.add_word(word, gap, is_field || precedes_year)
            };
            // An unknown word begins the message. If a single unknown word touches the timestamp, the timestamp is malformed instead.
            if !is_part && (!gap.is_empty() || word.contains(' ')) {
                return;
            }
            self.is_malformed |= !is_part;
            // A word that has not set the year, AM or PM belongs to the zone.
            if others == (self.year, self.is_afternoon) {
                self.zone += word;
            }
            self.rest = after;
        }
    }

    /// Adds a number with a sign as an offset, and returns whether the number is meant as an offset.
    fn add_offset(&mut self, word: &str, gap: &str, is_field: bool) -> bool {
        let digits = word.bytes().filter(u8::is_ascii_digit).count();
        // The offsets of today's time zones are multiples of 15 minutes.
        let is_in_use = |it: &Offset| it.nanos() % (15 * MINUTE) == 0;
        let offset = word.parse().ok().filter(|it| is_field || is_in_use(it));
        let is_meant = match gap {
            _ if word.contains(' ') => self.is_utc && word.contains(['+', ':']),
            _ if word.ends_with(|it: char| !it.is_ascii_digit()) => false,
            _ if is_field => true,
            "" => true,
            " " if self.is_utc => true,
            // Go repeats an offset that has no name.
            _ if self.has_offset() && digits < 4 => offset.is_some_and(|it| self.offsets == [it]),
            _ if gap.trim().is_empty() => !word.contains('.') && (digits < 5 || offset.is_some()),
            _ if gap.ends_with(['(', '[']) => offset.is_some() && digits > 1,
            _ => offset.is_some() && digits > 2,
        };
        if is_meant {
            let may_be_a_count = digits == 1 && !(gap.is_empty() || is_field || self.is_utc);
            self.is_malformed |= offset.is_none() || may_be_a_count;
            self.offsets.extend(offset);
            self.is_utc = false;
        }
        is_meant
    }

    /// Adds a word, and returns whether it belongs to the timestamp. `is_inside` says that the word's position already shows that it
    /// does, because it is in a field or precedes the year.
    fn add_word(&mut self, word: &str, gap: &str, is_inside: bool) -> bool {
        // Most messages start with their level or a process id.
        if matches!(word.as_bytes(), b"INFO" | b"DEBUG" | [b'0'..=b'9', ..]) {
            return false;
        }
        let is_any = |words: &[&str]| words.iter().any(|it| it.eq_ignore_ascii_case(word));
        let is_adjacent = gap.trim().is_empty();

        if is_any(&["am", "pm", "a.m.", "p.m.", "a. m.", "p. m."]) && is_adjacent {
            self.is_malformed |= self.is_afternoon.is_some();
            self.is_afternoon = Some(word.starts_with(['p', 'P']));
        } else if is_any(&["UTC", "GMT"]) {
            self.is_utc = true;
        } else if word == "Z" && is_adjacent || word == "z" && (gap.is_empty() || is_inside) {
            self.is_zulu = true;
        } else if let Some(name) = Abbreviation::named(word) {
            let has_capitals = word.ends_with(char::is_uppercase);
            let stated = self
                .offsets
                .first()
                .copied()
                .or((self.is_zulu || self.is_utc).then_some(Offset::UTC));
            // An abbreviation can be the first word of the message. `[WEST]` is more likely a cloud region, and `[est]` the name of a
            // thread.
            let is_message = name.is_also_a_word(has_capitals)
                || word == "WEST" && !is_adjacent
                || !has_capitals && (gap.contains('[') || !self.zone.is_empty())
                || !name.is_common() && stated.is_some_and(|it| !name.may_mean(it));
            if is_message && !is_inside {
                return false;
            }
            self.names
                .push(if has_capitals || is_inside || gap.is_empty() {
                    Name::Short(name)
                } else {
                    Name::Doubtful(name)
                });
        } else if word.contains(['/', ' ']) || is_any(&["EST5EDT", "CST6CDT", "MST7MDT", "PST8PDT"])
        {
            self.names
                .push(TimeZone::get(word).map_or(Name::Unknown, Name::Region));
        } else if is_adjacent && matches!(word, "ET" | "CT" | "MT" | "PT")
            || is_inside && word.ends_with('T') && word.bytes().all(|it| it.is_ascii_uppercase())
        {
            self.names.push(Name::Unknown);
        } else {
            return false;
        }
        true
    }

    /// Takes a zone that is written before the timestamp, unless a zone follows the timestamp.
    pub(super) fn add_leading_zone(&mut self, before: &str) {
        if !(self.has_offset() || self.is_utc)
            && self.names.is_empty()
            && let Some(word) = before.split_whitespace().next_back()
            && !word.contains('/')
            && let word = word.trim_matches(['(', ')', '[', ']'])
            && self.add_word(word, "[", false)
        {
            self.zone += word;
        }
    }

    /// The name under which an unclear zone is recorded. Returns `None` for a region with a complete date, which is only unclear if
    /// the region has two offsets at that time.
    pub(super) fn zone_name(&self, missing: Missing) -> Option<&str> {
        let is_region = !self.has_offset() && matches!(self.names[..], [Name::Region(_), ..]);
        (!is_region || missing != Missing::Nothing).then_some(&self.zone)
    }

    pub(super) fn is_abbreviation(&self) -> bool {
        matches!(self.names[..], [Name::Short(_), ..])
    }

    pub(super) fn has_offset(&self) -> bool {
        self.is_zulu || !self.offsets.is_empty()
    }

    /// The offset on which all parts agree, if any part states an offset. `given` is the zone that the user has given for the log.
    pub(super) fn offset(
        &self,
        local: Nanos,
        missing: Missing,
        given: Option<Zone>,
    ) -> Result<Option<Offset>, String> {
        let error = |why: &str| {
            Err(format!(
                "{why}; write the zone as one offset, such as `+01:00`"
            ))
        };
        if self.is_malformed {
            return error("its end is not a valid zone");
        }
        let utc = (self.is_utc || self.is_zulu).then_some(Offset::UTC);
        let in_region = |zone: &TimeZone| match zone.to_ambiguous_timestamp(civil(local)).offset() {
            AmbiguousOffset::Unambiguous { offset } if missing == Missing::Nothing => {
                Some(Offset::from(offset))
            }
            _ => None,
        };
        let offset = match (utc.or(self.offsets.first().copied()), self.names.first()) {
            (None, None) => return Ok(None),
            (Some(offset), _) => offset,
            (None, Some(Name::Short(name))) => name.offset(local, given, true)?,
            (None, Some(Name::Doubtful(name))) => name.offset(local, given, false)?,
            (None, Some(Name::Unknown)) => return error("its zone is not known"),
            (None, Some(Name::Region(zone))) => match in_region(zone) {
                Some(offset) => offset,
                None if given.map(|it| it.to_string()).as_deref() == zone.iana_name() => {
                    return Ok(None);
                }
                None if missing == Missing::Nothing => {
                    return error("its zone changes its clocks at this time");
                }
                None => return error("the offset of its zone depends on the year"),
            },
        };
        let agrees = |name: &Name| match name {
            Name::Short(name) | Name::Doubtful(name) => name.may_mean(offset),
            Name::Region(zone) => self.is_zulu || in_region(zone).is_none_or(|it| it == offset),
            Name::Unknown => true,
        };
        if self.offsets.iter().all(|it| *it == offset) && self.names.iter().all(agrees) {
            Ok(Some(offset))
        } else {
            error("its zones contradict each other")
        }
    }
}

/// The length of the next [`WORD`]. Most words are plain, and need no pattern.
fn word_length(text: &str) -> Option<usize> {
    let after = text.trim_start_matches(|it: char| it.is_ascii_alphanumeric() || it == '_');
    let is_capitalised = matches!(text.as_bytes(), [b'A'..=b'Z', b'a'..=b'z', ..]);
    if is_capitalised || text.starts_with(SIGNS) || after.starts_with(['/', '.']) {
        WORD.find(text).map(|it| it.end())
    } else {
        Some(text.len() - after.len()).filter(|it| *it > 0)
    }
}

/// The year at the start of a text, unless another date starts with it.
fn year(text: &str, years: &Range<i16>) -> Option<i16> {
    let (digits, after) = text.split_at_checked(4)?;
    let next = after.trim_prefix(['-', '/', '.']);
    let year = digits.parse().ok().filter(|it| years.contains(it));
    year.filter(|_| !next.starts_with(char::is_alphanumeric))
}
