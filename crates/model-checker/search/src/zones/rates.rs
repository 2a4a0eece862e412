//! What a search assumes about the rates of the clocks, and the window in which each timer then ends.
//!
//! If each timer drifts by itself, a timer of 10 s can outlast one of 10.1 s that started with it on the same clock.
//! To exclude that, the search measures time on that clock, whose timers then keep their lengths. The other timers
//! run at any rate that they can have relative to it. Leases and comparisons on the measuring clock need no allowance
//! for rounding: an event at a whole nanosecond before the rounded end also precedes the exact one.
//!
//! Each drifting clock gets such a search. Each is an over-approximation, so a transition that one of them never
//! takes is impossible. Those transitions are removed, and the searches are repeated. With symmetry reduction, each
//! zone records the current name of the measuring clock.
//!
//! A clock's *rate* is its speed relative to true time, and a clock *drifts* if it has a choice of rates. A timer's *window* is the
//! range of ages at which the timer can end. A *zone* is a set of possible ages of the timers. A *wake-up* is the end of a thread's
//! wait, and the search can merge it with the thread's next step. The timer's `slack` is the extra time that this merging allows.

use std::rc::Rc;

use fencepost_language::program::Program;
use fencepost_language::program::clocks::Rate;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::timed::{Site, Timer, true_time};

use super::dbm::{Kind, Window};

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Rates {
    /// Each timer runs at any rate in its clock's range.
    Any,
    /// Each timer runs at any rate in its clock's range, and each thread takes its step as soon as it wakes up. A merged
    /// wake-up then does not add executions. Some executions are left out, so this search cannot prove anything.
    Prompt,
    /// Each clock runs at this rate, and leases see whole jumps. That leaves out executions, so it proves nothing.
    Fixed(Vec<Rate>),
    /// Time is measured on this clock, so that its timers keep their lengths. Each other timer runs at any rate that
    /// it can have relative to that clock.
    RelativeTo(u8),
}

impl Rates {
    /// The clock on which time is measured, unless that is true time.
    pub(super) fn reference(&self) -> Option<u8> {
        match self {
            Rates::RelativeTo(clock) => Some(*clock),
            Rates::Any | Rates::Prompt | Rates::Fixed(_) => None,
        }
    }

    pub(super) fn windows(&self, program: &Program, timers: &[Timer]) -> Rc<[Window]> {
        let window = |timer: &Timer| {
            let (min, max) = self.bounds(program, timer);
            Window {
                min,
                is_awaited: min > 0 || timer.site.is_ghost(),
                max: Some(max),
                kind: Kind::of(timer),
            }
        };
        timers.iter().map(window).collect()
    }

    /// Returns the least and the greatest age at which a timer can end. A jump of its clock may have covered any part of its
    /// distance.
    fn bounds(&self, program: &Program, timer: &Timer) -> (Nanos, Nanos) {
        let own = ((timer.least - timer.ahead).max(0), timer.most + timer.back);
        let with_slack = |(min, max)| (min, max + timer.slack);
        match (self, timer.clock) {
            (Rates::RelativeTo(reference), clock) if clock == Some(*reference) => {
                // Executions round the end of a timer up to a nanosecond of true time.
                let extra = (0, 1 + timer.slack);
                let extra = scaled(extra, range(program, *reference).map(inverse)).1;
                (own.0, own.1 + extra)
            }
            (Rates::RelativeTo(reference), _) => scaled(
                Rates::Any.bounds(program, timer),
                range(program, *reference).map(inverse),
            ),
            (Rates::Prompt, _) => {
                let (min, max) = Rates::Any.bounds(program, timer);
                (min, max - timer.slack)
            }
            (_, None) => with_slack((timer.least, timer.most)),
            (Rates::Any, Some(clock)) => with_slack(scaled(own, range(program, clock))),
            (Rates::Fixed(rates), Some(clock)) => (
                timer.bounds(rates).0,
                true_time(own.1, rates[usize::from(clock)]).1 + timer.slack,
            ),
        }
    }
}

impl Kind {
    fn of(timer: &Timer) -> Kind {
        match timer.site {
            // A step whose deadline is 0 is excluded, because no round of a loop lets time pass at a label that takes no time.
            Site::Step(thread) if timer.most > 0 => Kind::Step(thread),
            Site::Wait(thread) | Site::Message(thread) if timer.slack > 0 => Kind::Step(thread),
            Site::Response(_) => Kind::Response,
            site if site.is_half_open() => Kind::HalfOpen,
            _ => Kind::Other,
        }
    }
}

/// The clocks that have a choice of rates.
pub(super) fn drifting(program: &Program) -> Vec<u8> {
    let clocks = (0..=u8::MAX).zip(&program.adversary.clocks.all);
    let drifting = clocks.filter(|it| {
        it.1.beats
            .iter()
            .any(|beat| beat.rate != it.1.beats[0].rate)
    });
    drifting.map(|it| it.0).collect()
}

fn range(program: &Program, clock: u8) -> impl Iterator<Item = Rate> {
    let phases = &program.adversary.clocks.all[usize::from(clock)].beats;
    phases.iter().map(|it| it.rate)
}

fn inverse(mut rate: Rate) -> Rate {
    (rate.own, rate.of) = (rate.of, rate.own);
    rate
}

/// The times that an interval takes at any of some rates, rounded outwards.
fn scaled((min, max): (Nanos, Nanos), rates: impl Iterator<Item = Rate>) -> (Nanos, Nanos) {
    rates.fold((Nanos::MAX, 0), |all, rate| {
        (
            all.0.min(true_time(min, rate).0),
            all.1.max(true_time(max, rate).1),
        )
    })
}
