//! Margins: the values of one key at which a configuration's verdict changes. Each value is an ordinary check.

mod bisect;
mod json;
mod plan;
mod text;

use std::collections::BTreeMap;

use fencepost_search::Limit;
use indexmap::IndexSet;

use crate::check::{Conclusion, Job, Run, Status};
pub use bisect::Range;
use bisect::{Bisection, Verdict};
pub use json::json;
pub use plan::Plan;
pub use text::text;

/// The result of a margin search.
#[derive(Debug)]
pub struct Margin<'a> {
    plan: Plan<'a>,
    range: Range,
    points: BTreeMap<i64, Verdict>,
    /// The searches at each valid point.
    runs: BTreeMap<i64, Vec<Run>>,
}

/// Consecutive checked values with the same verdict.
struct Interval {
    verdict: Verdict,
    from: i64,
    to: i64,
}

impl<'a> Plan<'a> {
    /// Checks values until the edges are found, a limit is reached or the model has a runtime error.
    ///
    /// # Errors
    /// The first error of `search`, which runs the jobs of one configuration.
    pub fn measure<E>(
        self,
        range: Range,
        search: impl Fn(&[Job]) -> Result<Vec<Run>, E>,
    ) -> Result<Margin<'a>, E> {
        let mut runs = BTreeMap::new();
        let mut is_stopped = false;
        let mut check = |value| {
            if is_stopped {
                return Err(None);
            }
            let Ok(jobs) = self.jobs(value) else {
                return Ok(Verdict::Invalid);
            };
            let found = search(&jobs).map_err(Some)?;
            is_stopped = found
                .iter()
                .any(|run| run.outcome.cut_off.is_some() || run.mistake.is_some());
            Ok(Verdict::of(runs.entry(value).or_insert(found)))
        };
        let mut bisection = Bisection {
            range,
            is_monotone: self.is_monotone,
            check: &mut check,
            points: BTreeMap::new(),
        };
        if let Err(Some(error)) = bisection.run() {
            return Err(error);
        }
        Ok(Margin {
            points: bisection.points,
            plan: self,
            range,
            runs,
        })
    }
}

impl Verdict {
    fn of(runs: &[Run]) -> Verdict {
        let mut standings = runs
            .iter()
            .flat_map(|run| &run.rows)
            .map(|row| row.standing);
        if standings.clone().any(Status::is_failure) {
            Verdict::Violated
        } else if standings.all(|it| it == Status::Good) && !has_error(runs) {
            Verdict::Safe
        } else {
            Verdict::Unknown
        }
    }

    fn word(self) -> &'static str {
        match self {
            Verdict::Safe => "safe",
            Verdict::Violated => "violated",
            Verdict::Unknown => "unknown",
            Verdict::Invalid => "invalid",
        }
    }
}

fn has_error(runs: &[Run]) -> bool {
    runs.iter().any(|run| run.mistake.is_some())
}

impl Margin<'_> {
    /// The overall result. A margin is a measurement, so violations do not fail it.
    #[must_use]
    pub fn conclusion(&self) -> Conclusion {
        if self.runs.values().any(|runs| has_error(runs)) {
            Conclusion::Mistaken
        } else if self.cut_off().is_some() || self.values(Verdict::Unknown).next().is_some() {
            Conclusion::Unknown
        } else {
            Conclusion::Holds
        }
    }

    fn cut_off(&self) -> Option<Limit> {
        self.runs
            .values()
            .flatten()
            .find_map(|run| run.outcome.cut_off)
    }

    fn values(&self, verdict: Verdict) -> impl Iterator<Item = i64> {
        self.points
            .iter()
            .filter(move |(_, it)| **it == verdict)
            .map(|(value, _)| *value)
    }

    fn intervals(&self) -> Vec<Interval> {
        let points: Vec<_> = self.points.iter().collect();
        let groups = points.chunk_by(|one, next| one.1 == next.1);
        groups
            .map(|it| Interval {
                verdict: *it[0].1,
                from: *it[0].0,
                to: *it[it.len() - 1].0,
            })
            .collect()
    }

    /// The check to show in full: a model error, else the violation at the edge nearest to the start, else an
    /// unknown, else the largest safe value.
    fn shown(&self) -> Option<(i64, &[Run])> {
        let nearest = |verdict, to: i64| self.values(verdict).min_by_key(|it| it.abs_diff(to));
        let safe = nearest(Verdict::Safe, self.range.start).unwrap_or(self.range.start);
        let value = self
            .values(Verdict::Unknown)
            .find(|it| has_error(&self.runs[it]))
            .or_else(|| nearest(Verdict::Violated, safe))
            .or_else(|| nearest(Verdict::Unknown, safe))
            .or_else(|| self.values(Verdict::Safe).max())?;
        Some((value, &self.runs[&value]))
    }

    fn properties(&self) -> Vec<&'static str> {
        let runs = self.runs.values().flatten();
        let names: IndexSet<_> = runs
            .flat_map(|run| run.rows.iter().map(|row| run.name(row)))
            .collect();
        names.into_iter().collect()
    }

    /// Whether a value is safe only because nothing happens that the properties are about.
    fn is_vacuous(&self, value: i64) -> bool {
        self.points[&value] == Verdict::Safe
            && self.runs[&value]
                .iter()
                .all(|run| run.rows.iter().all(|row| run.vacuity(row).is_some()))
    }

    /// "safe up to 2.999 s; violated from 3 s; configured 50 ms".
    fn summary(&self) -> String {
        let key = &self.plan.tunable;
        let phrase = |it: Interval| {
            let (word, from, to) = (
                it.verdict.word(),
                key.describe(it.from),
                key.describe(it.to),
            );
            match it.verdict {
                Verdict::Safe if self.plan.is_monotone => format!("safe up to {to}"),
                Verdict::Violated if self.plan.is_monotone => format!("violated from {from}"),
                _ if it.from == it.to => format!("{word} at {from}"),
                _ => format!("{word} from {from} to {to}"),
            }
        };
        let configured = key
            .configured
            .map(|it| format!("configured {}", key.describe(it)));
        let phrases: Vec<_> = self
            .intervals()
            .into_iter()
            .map(phrase)
            .chain(configured)
            .chain(
                key.overridden_by
                    .iter()
                    .map(|it| format!("not varied: {it}")),
            )
            .collect();
        phrases.join("; ")
    }
}
