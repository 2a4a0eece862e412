//! One of several parts of a search, which run on different machines.
//!
//! The parts share no state. Each runs the schedules without faults, and those whose first fault or yield is its own.

use std::fmt;
use std::str::FromStr;

use crate::schedule::Schedule;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Partition {
    /// From 1.
    pub(crate) number: usize,
    pub(crate) count: usize,
}

impl Partition {
    pub(crate) const WHOLE: Partition = Partition {
        number: 1,
        count: 1,
    };

    pub(crate) fn has_request(self, request: u32) -> bool {
        self.has(request as usize)
    }

    /// Unlike a hash, the sum spreads each kind of fault evenly. Unlike a position in the plan, it is the same on every
    /// machine, even if their runs differ.
    pub(crate) fn has_schedule(self, schedule: &Schedule) -> bool {
        schedule.faults.first().is_none_or(|fault| {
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
