//! The clock model: drift, offsets and jumps relative to real time.
//!
//! Models cannot observe real time. A clock with rate `p/q` cycles through `q` phases whose
//! advances sum to `p`, so a fast clock sometimes advances by two ticks and a slow one by none. The
//! phases are tabulated here; engines only follow the table.
//!
//! A *tick* is the model's unit of time. A clock's *offset* is its distance from real time, and its *skew* is its distance from
//! another clock. A *timed* program has real durations instead of ticks.

use super::{ServerId, ServiceId};
/// The clocks that affect behaviour and can differ from real time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clocks {
    /// The clocks.
    pub all: Vec<Clock>,
    /// The jump rules.
    pub jumps: Vec<JumpRule>,
    /// Whether no clock that is read is tied to real time. Only differences matter then, so the
    /// clock furthest behind is normalised to offset 0.
    pub relative: bool,
}

/// A clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clock {
    /// The owner of a clock.
    pub of: ClockOwner,
    /// The owner's display name.
    pub name: String,
    /// The phase table. The initial phase is nondeterministic.
    pub beats: Vec<ClockPhase>,
    /// The possible initial offsets from real time; negative means behind.
    pub ahead: Vec<i16>,
    /// The maximum initial skew to other clocks, which restricts combinations of [`Clock::ahead`].
    pub apart: Option<u16>,
    /// Whether code reads the clock with `now`. Otherwise its offset is unobservable.
    pub is_read: bool,
}

/// The owner of a clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ClockOwner {
    /// A server of a service.
    Server(ServiceId, ServerId),
    /// The shared state of a service with several servers.
    Shared(ServiceId),
    /// A node and all its clients.
    Node(u8),
}

impl ClockOwner {
    /// Whether the owner belongs to this service.
    #[must_use]
    pub fn is_of(self, service: ServiceId) -> bool {
        matches!(self, ClockOwner::Server(of, _) | ClockOwner::Shared(of) if of == service)
    }
}

/// A clock's behaviour during one tick of real time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockPhase {
    /// The number of ticks by which the clock advances.
    pub moves: u16,
    /// The next phase.
    pub next: u8,
    /// The rate that this phase belongs to.
    pub rate: Rate,
}

/// A clock rate: `own` local ticks per `of` real ticks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Rate {
    /// Local ticks.
    pub own: u16,
    /// Real ticks.
    pub of: u16,
}

impl Rate {
    /// No drift.
    pub const TRUE: Rate = Rate { own: 1, of: 1 };

    /// The maximum real duration of `own` local ticks.
    #[must_use]
    pub fn lasts(self, own: u16) -> u16 {
        let ticks = (u32::from(own) * u32::from(self.of)).div_ceil(self.own.max(1).into());
        u16::try_from(ticks).unwrap_or(u16::MAX)
    }
}

impl std::fmt::Display for Rate {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.of {
            1 => write!(f, "{}", self.own),
            of => write!(f, "{}/{of}", self.own),
        }
    }
}

/// Clocks that may jump. Each jump is a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JumpRule {
    /// Indexes into [`Clocks::all`].
    pub of: Vec<u8>,
    /// The largest forward jump, in ticks.
    pub ahead: u16,
    /// The largest backward jump, in ticks.
    pub back: u16,
    /// The budget: the maximum number of occurrences.
    pub times: Option<u16>,
}

impl Clocks {
    /// The index of the owner's clock, if it is modelled.
    #[must_use]
    #[inline]
    pub fn of(&self, owner: ClockOwner) -> Option<usize> {
        self.all.iter().position(|clock| clock.of == owner)
    }

    /// Whether initial rates or offsets have to be chosen.
    #[must_use]
    pub fn have_to_be_set(&self) -> bool {
        let is_right = |clock: &Clock| {
            let is_steady = clock.beats.iter().all(|phase| phase.rate == Rate::TRUE);
            is_steady && clock.ahead == [0]
        };
        !self.all.iter().all(is_right)
    }

    /// Whether this combination of initial offsets is allowed.
    #[must_use]
    pub fn go_together(&self, ahead: &[i16]) -> bool {
        let own: Vec<(i16, u16)> = self
            .all
            .iter()
            .zip(ahead)
            .filter_map(|(clock, ahead)| Some((*ahead, clock.apart?)))
            .collect();
        let are_near = own.iter().enumerate().all(|(at, (one, allowed))| {
            let mut others = own[at + 1..].iter();
            others.all(|(other, also)| one.abs_diff(*other) <= *allowed.max(also))
        });
        let has_right_one = own.is_empty() || own.iter().any(|(ahead, _)| *ahead == 0);
        are_near && (has_right_one || !self.relative)
    }

    /// Whether a clock neither drifts nor jumps. It may have an offset.
    #[must_use]
    pub fn keeps_time(&self, clock: usize) -> bool {
        let is_steady = self.all[clock]
            .beats
            .iter()
            .all(|phase| phase.rate == Rate::TRUE);
        is_steady && self.jumps_of(clock).next().is_none()
    }

    /// The rules by which a clock may jump.
    pub fn jumps_of(&self, clock: usize) -> impl Iterator<Item = &JumpRule> {
        let rules = self.jumps.iter();
        rules.filter(move |rule| rule.of.iter().any(|of| usize::from(*of) == clock))
    }

    /// Whether two clocks have the same possible behaviours.
    #[must_use]
    pub fn are_alike(&self, one: ClockOwner, other: ClockOwner) -> bool {
        match (self.of(one), self.of(other)) {
            (None, None) => true,
            (Some(one), Some(other)) => {
                let can = |clock: usize| {
                    let it = &self.all[clock];
                    (&it.beats, &it.ahead, it.apart, it.is_read)
                };
                can(one) == can(other) && self.jumps_of(one).eq(self.jumps_of(other))
            }
            _ => false,
        }
    }

    /// The largest total backward jump of any rule, which prolongs timers by as much.
    #[must_use]
    pub fn set_back(&self) -> u16 {
        let back = |rule: &JumpRule| rule.back.saturating_mul(rule.times.unwrap_or(1));
        self.jumps.iter().map(back).max().unwrap_or(0)
    }

    /// A clock's lowest and highest offset from real time, including jumps.
    #[must_use]
    pub fn range(&self, clock: usize) -> (i32, i32) {
        let ahead = &self.all[clock].ahead;
        let (low, high) = (ahead.iter().min(), ahead.iter().max());
        let (mut back, mut forward) = (0, 0);
        for rule in self.jumps_of(clock) {
            let times = i32::from(rule.times.unwrap_or(1));
            back += i32::from(rule.back) * times;
            forward += i32::from(rule.ahead) * times;
        }
        let at = |ahead: Option<&i16>| ahead.copied().map_or(0, i32::from);
        (at(low) - back, at(high) + forward)
    }
}

/// The phase table for these rates.
#[must_use]
pub fn beats(rates: &[Rate]) -> Vec<ClockPhase> {
    let mut beats = Vec::new();
    for rate in rates {
        let first = beats.len();
        // The remainder carries over: 9/8 advances by two in one of eight ticks.
        let phases = (0..rate.of).map(|phase| {
            let sum = phase + rate.own;
            let next = first + usize::from(sum % rate.of);
            ClockPhase {
                moves: sum / rate.of,
                next: u8::try_from(next).unwrap_or(u8::MAX),
                rate: *rate,
            }
        });
        beats.extend(phases);
    }
    beats
}

/// The phase table of a timed program: one constant phase per rate.
pub(crate) fn constant_phases(rates: &[Rate]) -> Vec<ClockPhase> {
    let numbered = (0..=u8::MAX).zip(rates);
    numbered
        .map(|(next, &rate)| ClockPhase {
            moves: 1,
            next,
            rate,
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_keeps_its_rate_in_every_phase() {
        let rates = [Rate { own: 7, of: 8 }, Rate::TRUE, Rate { own: 9, of: 8 }];
        let beats = beats(&rates);
        assert_eq!(beats.len(), 8 + 1 + 8);
        for first in 0..beats.len() {
            let rate = beats[first].rate;
            let (mut at, mut own) = (first, 0);
            for _ in 0..rate.of {
                own += beats[at].moves;
                at = beats[at].next.into();
            }
            assert_eq!((own, at), (rate.own, first), "{rate}");
        }
    }

    fn apart(limits: &[u16], relative: bool) -> Clocks {
        let clock = |limit: &u16| Clock {
            of: ClockOwner::Node(0),
            name: "A".into(),
            beats: beats(&[Rate::TRUE]),
            ahead: Vec::new(),
            apart: Some(*limit),
            is_read: true,
        };
        Clocks {
            all: limits.iter().map(clock).collect(),
            jumps: Vec::new(),
            relative,
        }
    }

    /// Two clocks can differ by -3 to 3 ticks, which gives seven combinations.
    #[test]
    fn only_relative_clock_offsets_matter() {
        let clocks = apart(&[3, 3], true);
        let all = (0..=3).flat_map(|one| (0..=3).map(move |other| [one, other]));
        assert_eq!(all.filter(|ahead| clocks.go_together(ahead)).count(), 7);
    }

    #[test]
    fn the_larger_skew_bound_applies() {
        let clocks = apart(&[1, 3], false);
        assert!(clocks.go_together(&[-1, 2]));
        assert!(!clocks.go_together(&[-1, 3]));
    }
}
