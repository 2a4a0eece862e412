//! Compares `left of` with constants.
//!
//! `left of` evaluates to the countdown itself. For each constant that it is tested to exceed, a timer or lease has a
//! [`Site::Remainder`] timer that is shorter by that much.

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::timing::{Nanos, Timing};
use fencepost_language::program::{Expr, Program};

use super::timer::{own_time, timer_of};
use super::{Site, Timer};
use crate::interpreter::{State, Value};

impl State {
    /// Whether the first operand is less than the second, if one is `left of` something and the other a duration.
    pub(super) fn compare_remainder(
        &self,
        timing: &Timing,
        one: (&Expr, &Value),
        other: (&Expr, &Value),
    ) -> Option<bool> {
        let (Value::Number(low), Value::Number(high)) = (one.1, other.1) else {
            return None;
        };
        let (low, high) = (u16::try_from(*low).ok()?, u16::try_from(*high).ok()?);
        match (one.0, other.0) {
            (Expr::LeftOf(_), _) => Some(!self.outlasts(timing, low, timing.duration(high) - 1)),
            (_, Expr::LeftOf(_)) => Some(self.outlasts(timing, high, timing.duration(low))),
            _ => None,
        }
    }

    /// The time that a countdown has left on its own clock, for messages.
    pub(in crate::interpreter) fn own_time_left(&self, program: &Program, countdown: u16) -> Nanos {
        let Some(timer) = timer_of(countdown).map(|it| &self.timers[it]) else {
            return program
                .timing
                .as_ref()
                .map_or(0, |it| it.duration(countdown));
        };
        let rate = timer
            .clock
            .map_or(Rate::TRUE, |it| self.rates(program)[usize::from(it)]);
        (timer.most + timer.back - timer.ahead - own_time(timer.age, rate)).max(0)
    }

    /// Whether a countdown has more than this time left.
    fn outlasts(&self, timing: &Timing, countdown: u16, time: Nanos) -> bool {
        let Some(timer) = timer_of(countdown) else {
            return timing.duration(countdown) > time;
        };
        time <= 0
            || self.timers.iter().any(|it| {
                matches!(it.site, Site::Remainder { of, left }
                    if usize::from(of) == timer && timing.stamps.remainders[usize::from(left)] == time)
            })
    }
}

/// The remainders of the timers. `origins` has the position among the `old` timers of each one that continues.
pub(super) fn remainders(
    timing: &Timing,
    timers: &[Timer],
    origins: impl Iterator<Item = Option<usize>>,
    old: &[Timer],
) -> Vec<Timer> {
    let mut all = Vec::new();
    if timing.stamps.remainders.is_empty() {
        return all;
    }
    for ((of, timer), origin) in (0..).zip(timers).zip(origins) {
        if !matches!(timer.site, Site::Lease(_) | Site::Variable(_)) {
            continue;
        }
        for (left, time) in (0..=u8::MAX).zip(&timing.stamps.remainders) {
            let (site, clock, length) =
                (Site::Remainder { of, left }, timer.clock, timer.most - time);
            all.extend(match origin.and_then(|it| u16::try_from(it).ok()) {
                Some(of) => {
                    let running = old
                        .iter()
                        .find(|it| it.site == Site::Remainder { of, left });
                    running.map(|it| Timer {
                        site,
                        clock,
                        ..it.clone()
                    })
                }
                None => (length > 0).then(|| Timer::new(site, length, length, clock)),
            });
        }
    }
    all
}
