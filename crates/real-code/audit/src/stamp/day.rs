//! Parses the date of a timestamp. It accepts only the orders in which the day cannot be mistaken for the month.

use std::ops::Range;

use jiff::civil::Date;

use crate::date::Missing;
use crate::time::{civil, now};

/// The year of a date that does not state its year, until the real year is inferred. A leap year allows 29 February.
const LEAP_YEAR: i16 = 1972;

const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];
const WEEKDAYS: [&str; 7] = [
    "Monday",
    "Tuesday",
    "Wednesday",
    "Thursday",
    "Friday",
    "Saturday",
    "Sunday",
];

/// Returns two patterns: for the name of a month, and for the name of a day of the week.
pub(super) fn name_patterns() -> [String; 2] {
    [&MONTHS[..], &WEEKDAYS].map(|names| {
        let each = names.iter().map(|it| format!("{it}|{it:.4}|{it:.3}"));
        format!(r"(?i-u:{})\.?", Vec::from_iter(each).join("|"))
    })
}

/// The parts of a date that the timestamp states.
#[derive(Default)]
pub(super) struct Day {
    pub(super) year: Option<i16>,
    month_and_day: Option<(i8, i8)>,
    /// The day of the week, counted from 1 for Monday.
    weekday: Option<i8>,
    /// Whether the year may follow the time of day, as in `Mar 4 10:00:00 2026`.
    may_precede_year: bool,
}

impl Day {
    /// Parses the text of a date. Returns `None` unless every word has a meaning.
    pub(super) fn parse(text: &str) -> Option<Day> {
        // A fast path for the most common form, `2026-03-04` followed by a space or `T`.
        if let [_, _, _, _, b'-', _, _, b'-', _, _, b' ' | b'T'] = text.as_bytes()
            && let (Ok(year), Ok(month), Ok(day)) =
                (text[..4].parse(), text[5..7].parse(), text[8..10].parse())
        {
            return Some(Day {
                year: Some(year),
                month_and_day: Some((month, day)),
                ..Day::default()
            });
        }
        // Collect the words for the year, the month and the day. Filler words, the weekday and suffixes such as the `th` of `4th`
        // are left out.
        let (mut words, mut weekday) = (Vec::with_capacity(3), None);
        for word in text.split(|it: char| !it.is_alphanumeric()) {
            let letters = word.trim_start_matches(|it: char| it.is_ascii_digit());
            match letters {
                _ if matches!(word, "" | "at" | "T") => {}
                "" | "T" | "t" | "st" | "nd" | "rd" | "th" => {
                    words.push(word.strip_suffix(letters)?);
                }
                _ => match number_of(word, &WEEKDAYS) {
                    None => words.push(word),
                    number => weekday = number,
                },
            }
        }
        let is_month = |word| number_of(word, &MONTHS).is_some();
        let (year, month, day) = match words[..] {
            [] => return weekday.is_none().then(Day::default),
            // A date without separators, as in `20260304` or `I0304`. The log formats klog and glog put a letter for the level
            // first.
            [word] => {
                let digits = word.trim_prefix(['I', 'W', 'E', 'F']);
                let (rest, day) = digits.split_at_checked(digits.len().checked_sub(2)?)?;
                let (year, month) = rest.split_at_checked(rest.len().checked_sub(2)?)?;
                (year, month, day)
            }
            [month, day] | [day, month] if is_month(month) => ("", month, day),
            [year, month, day] if year.len() == 4 && !is_month(year) => (year, month, day),
            [month, day, year] | [day, month, year] if is_month(month) => (year, month, day),
            _ => return None,
        };
        let year = match year.len() {
            0 => None,
            4 => Some(year.parse().ok()?),
            // A year of two digits, as in RFC 822, is read as 1950 to 2049. With `-` or `/` as separators, the year could also be
            // the first number, so such a date is rejected.
            2 if is_month(month) && !text.contains(['-', '/']) => {
                Some(1950 + (year.parse::<i16>().ok()? + 50) % 100)
            }
            _ => return None,
        };
        let number = month.parse().ok().or_else(|| number_of(month, &MONTHS))?;
        Some(Day {
            year,
            month_and_day: Some((number, day.parse().ok()?)),
            weekday,
            may_precede_year: words.len() == 2,
        })
    }

    /// The range in which a number after the time is taken as the year. Without a weekday to check it against, an unlikely year is
    /// more probably a process id.
    pub(super) fn later_years(&self) -> Range<i16> {
        match (self.may_precede_year, self.weekday) {
            (false, _) => 0..0,
            (true, Some(_)) => 1970..2100,
            (true, None) => 2010..civil(now()).year() + 2,
        }
    }

    /// Returns the date and what is missing from it, or `None` if the day does not exist or does not match the stated weekday.
    pub(super) fn date(&self) -> Option<(Date, Missing)> {
        let (month, day) = self.month_and_day.unwrap_or((1, 1));
        let date = Date::new(self.year.unwrap_or(LEAP_YEAR), month, day).ok()?;
        let is_other = |weekday| weekday != date.weekday().to_monday_one_offset();
        match (self.year, self.month_and_day) {
            (_, None) => Some((date, Missing::Date)),
            (None, _) => Some((date, Missing::Year)),
            _ if self.weekday.is_some_and(is_other) => None,
            _ => Some((date, Missing::Nothing)),
        }
    }
}

/// Returns the position of `word` in `names`, counted from 1. The word may be shortened to three letters or more.
fn number_of(word: &str, names: &[&str]) -> Option<i8> {
    if word.len() < 3 || word.starts_with(|it: char| it.is_ascii_digit()) {
        return None;
    }
    let fits = |name: &str| {
        name.get(..word.len())
            .is_some_and(|it| it.eq_ignore_ascii_case(word))
    };
    (1..).zip(names).find(|it| fits(it.1)).map(|it| it.0)
}
