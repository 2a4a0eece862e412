//! Shortens the times of a timed trace to the digits that tell its events apart.
//!
//! Drifting clocks give times such as 15.016015016 s. Steps are worded with exact times, which schedules and JSON need,
//! and the formats for people round the finished text.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::duration::format;

use crate::wrap::NBSP;
use crate::{Step, Trace};

const MILLISECOND: u64 = 1_000_000;

/// The precision of a trace's times. The default changes nothing.
#[derive(Clone, Debug, Default)]
pub struct Rounding {
    /// Each instant at which something happens, with its rounded value.
    instants: BTreeMap<u64, u64>,
}

impl Rounding {
    /// Rounds to milliseconds, and more finely where two events would otherwise get the same time.
    #[must_use]
    pub fn of(trace: &Trace) -> Rounding {
        Rounding::of_all([trace])
    }

    /// One precision for several traces of a model.
    #[must_use]
    pub fn of_all<'a>(traces: impl IntoIterator<Item = &'a Trace>) -> Rounding {
        let mut instants = BTreeSet::new();
        for trace in traces
            .into_iter()
            .filter(|it| it.program().timing.is_some())
        {
            let steps = trace.steps.iter().filter(|it| !it.is_silent());
            let ends = trace.leases.iter().filter_map(|it| it.end);
            instants.extend(steps.map(Step::seen_at).chain(ends).chain([0]));
        }
        Rounding::of_instants(instants)
    }

    fn of_instants(all: BTreeSet<u64>) -> Rounding {
        let (all, mut instants) = (Vec::from_iter(all), BTreeMap::new());
        for close in all.chunk_by(|one, next| next - one < MILLISECOND) {
            let mut unit = coarsest_unit(close[close.len() - 1]);
            while close
                .windows(2)
                .any(|it| round(it[0], unit) == round(it[1], unit))
            {
                unit /= 10;
            }
            instants.extend(close.iter().map(|it| (*it, round(*it, unit))));
        }
        Rounding { instants }
    }

    pub(crate) fn changes_instants(&self) -> bool {
        self.instants.iter().any(|(exact, shown)| exact != shown)
    }

    /// Rounds each time in a text. A literal of the model, such as `1.2345s`, has no space and stays as it is.
    #[must_use]
    pub fn apply(&self, mut text: &str) -> String {
        if self.instants.is_empty() {
            return text.to_owned();
        }
        let mut result = String::new();
        while let Some(start) = text.find(|c: char| c.is_ascii_digit()) {
            result += &text[..start];
            let rest = text[start..].trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
            let number = &text[start..text.len() - rest.len()];
            let (shown, rest) = self.time(number, rest).unwrap_or((number.to_owned(), rest));
            result += &shown;
            text = rest;
        }
        result + text
    }

    /// If `rest` starts with the unit of a decimal fraction, the rounded time and the text after the unit.
    fn time<'a>(&self, number: &str, rest: &'a str) -> Option<(String, &'a str)> {
        let unit = rest.strip_prefix([' ', NBSP])?;
        let after = unit.trim_start_matches(char::is_alphanumeric);
        let digits = match &unit[..unit.len() - after.len()] {
            "s" => 9,
            "ms" => 6,
            _ => return None,
        };
        let (whole, fraction) = number
            .split_once('.')
            .filter(|it| (1..=digits).contains(&it.1.len()))?;
        let exact: i64 = format!("{whole}{fraction:0<digits$}").parse().ok()?;
        let exact = exact.unsigned_abs();
        let known = self.instants.get(&exact).copied();
        let shown = known.unwrap_or_else(|| round(exact, coarsest_unit(exact)));
        let space = &rest[..rest.len() - unit.len()];
        Some((format(shown.try_into().ok()?).replace(' ', space), after))
    }
}

/// A millisecond, or less to keep three digits.
fn coarsest_unit(time: u64) -> u64 {
    MILLISECOND.min(10_u64.pow(time.max(100).ilog10() - 2))
}

fn round(time: u64, unit: u64) -> u64 {
    (time + unit / 2) / unit * unit
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_close_events_keep_more_than_milliseconds() {
        let instants = [
            5_007_005_006,
            15_016_015_016,
            15_016_115_016,
            20_000_000_000,
            20_000_000_001,
        ];
        let rounding = Rounding::of_instants(instants.into());
        for (exact, shown) in [
            ("at 5.007005006 s.", "at 5.007 s."),
            ("[15.016015016 s, 15.016115016 s)", "[15.016 s, 15.0161 s)"),
            ("20 s, 20.000000001 s", "20 s, 20.000000001 s"),
            ("985.00098 ms, 1.010101 ms, 1 ns", "985 ms, 1.01 ms, 1 ns"),
            (
                "`wait 1.23456s`, 1.23456 steps",
                "`wait 1.23456s`, 1.23456 steps",
            ),
        ] {
            assert_eq!(rounding.apply(exact), shown);
            assert_eq!(Rounding::default().apply(exact), exact);
        }
    }
}
