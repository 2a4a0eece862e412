//! Divides the search of `fencepost test` into parts that can run on different machines (`--partition K/N`).
//!
//! A *schedule* is the work and the faults of one run, and a *yield* is a point at which a worker lets the other workers go first.
//! The parts do not share any state. Each part runs all schedules without faults, and the schedules whose first fault or yield
//! belongs to that part.

use std::fmt;
use std::str::FromStr;

use crate::schedule::Schedule;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Partition {
    /// The number of this part, counted from 1.
    pub(crate) number: usize,
    pub(crate) count: usize,
}

impl Partition {
    pub(crate) const WHOLE: Partition = Partition {
        number: 1,
        count: 1,
    };

    /// Whether this part is responsible for the request with this number.
    pub(crate) fn has_request(self, request: u32) -> bool {
        self.has(request as usize)
    }

    /// Whether this part runs the schedule. The decision uses a sum of the numbers that describe the schedule's start and its first
    /// fault. Unlike a hash, the sum spreads each kind of fault evenly over the parts. Unlike a position in the list of planned
    /// schedules, it is the same on every machine, even if their runs differ.
    pub(crate) fn has_schedule(self, schedule: &Schedule) -> bool {
        schedule.faults.first().is_none_or(|fault| {
            // `workload.0[0]` is the length of the first worker's work.
            let start = schedule.workload.0[0] as usize + usize::from(schedule.is_late);
            self.has(start + fault.worker + fault.request as usize + fault.kind as usize)
        })
    }

    fn has(self, key: usize) -> bool {
        key % self.count + 1 == self.number
    }
}

impl FromStr for Partition {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Partition, Self::Err> {
        let numbers = text.split_once('/').map(|it| (it.0.parse(), it.1.parse()));
        match numbers {
            Some((Ok(number), Ok(count))) if (1..=count).contains(&number) => {
                Ok(Partition { number, count })
            }
            _ => Err("write K/N for part K of N, from 1/N to N/N, as in 2/8"),
        }
    }
}

impl fmt::Display for Partition {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "part {} of {}", self.number, self.count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_and_what_follows_it_are_in_exactly_one_part() {
        let parts = |schedule: &str| {
            let schedule = schedule.parse().unwrap();
            let has = |number: &usize| {
                let part: Partition = format!("{number}/3").parse().unwrap();
                part.has_schedule(&schedule)
            };
            Vec::from_iter((1..=3).filter(has))
        };
        assert_eq!(parts("none"), [1, 2, 3]);
        let pauses = [1, 2, 3].map(|it| parts(&format!("A:{it}:pause")));
        assert_eq!(pauses, [[2], [3], [1]]);
        assert_eq!(parts("A:1:pause-until-request-2"), [2]);
        assert_eq!(parts("A:1:pause/B:5:yield"), [2]);
    }

    #[test]
    fn a_part_is_numbered_from_one() {
        for text in ["0/2", "3/2", "0/0", "2", "1/2/3", "-1/2", ""] {
            assert!(text.parse::<Partition>().is_err(), "{text}");
        }
    }
}
