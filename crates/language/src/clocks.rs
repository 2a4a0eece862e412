//! Clocks that differ from true time, as a program knows them.
//!
//! True time passes in ticks, and nobody sees it. A clock moves on by one in each of them; a fast one by two
//! now and then, a slow one sometimes not at all. How it goes on is its *beat*. All that a clock can do is
//! worked out here, so that whoever executes a program only follows it.

/// The clocks on which it depends what happens, as far as they can differ from true time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clocks {
    /// The clocks.
    pub all: Vec<Clock>,
    /// How they jump, by rule.
    pub jumps: Vec<JumpRule>,
    /// Whether none of the clocks that are read shows true time. Then only how far they are apart matters,
    /// and the one that is furthest behind counts as right.
    pub relative: bool,
}

/// A clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clock {
    /// Whose it is.
    pub of: ClockOwner,
    /// What people call its owner.
    pub name: String,
    /// Its beats. It has one at a time, and begins with any.
    pub beats: Vec<ClockPhase>,
    /// How many ticks it can be ahead of true time at the beginning; behind it if less than 0.
    pub ahead: Vec<i16>,
    /// How far others may be from it at the beginning, if not all that [`Clock::ahead`] says goes together.
    pub apart: Option<u16>,
    /// Whether code reads it (`now`). Otherwise nobody knows what it shows.
    pub is_read: bool,
}

/// Whose a clock is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ClockOwner {
    /// A server's.
    Server(u8, u8),
    /// Of what several servers agree on.
    Shared(u8),
    /// Of a node, and so of all its clients.
    Node(u8),
}

impl ClockOwner {
    /// Whether it is of a server of this service, or of all of them.
    #[must_use]
    pub fn is_of(self, service: u8) -> bool {
        matches!(self, ClockOwner::Server(of, _) | ClockOwner::Shared(of) if of == service)
    }
}

/// What a clock does in one tick of true time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockPhase {
    /// By how many ticks it moves on.
    pub moves: u16,
    /// Which beat comes next.
    pub next: u8,
    /// The rate that it belongs to.
    pub rate: Rate,
}

/// How fast a clock runs: so many ticks of its own in so many of true time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Rate {
    /// Its own ticks.
    pub own: u16,
    /// u16 of true time.
    pub of: u16,
}

impl Rate {
    /// As fast as time.
    pub const TRUE: Rate = Rate { own: 1, of: 1 };

    /// How many ticks of true time so many of its own take at most.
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
    /// The clocks, by their positions.
    pub of: Vec<u8>,
    /// By how many ticks at most one jumps ahead.
    pub ahead: u16,
    /// By how many at most it is set back.
    pub back: u16,
    /// How often in all.
    pub times: Option<u16>,
}

impl Clocks {
    /// The clock of this owner, if it can differ from true time and anything depends on it.
    #[must_use]
    pub fn of(&self, owner: ClockOwner) -> Option<usize> {
        self.all.iter().position(|clock| clock.of == owner)
    }

    /// Whether a clock can differ from true time from the beginning on. Then it is settled first how they
    /// run.
    #[must_use]
    pub fn have_to_be_set(&self) -> bool {
        let is_right = |clock: &Clock| {
            let is_steady = clock.beats.iter().all(|beat| beat.rate == Rate::TRUE);
            is_steady && clock.ahead == [0]
        };
        !self.all.iter().all(is_right)
    }

    /// Whether clocks can be so far ahead of true time at the beginning, all together.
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

    /// Whether time passes on a clock as fast as in truth, from the beginning on and without jumps, however
    /// far it is off.
    #[must_use]
    pub fn keeps_time(&self, clock: usize) -> bool {
        let is_steady = self.all[clock]
            .beats
            .iter()
            .all(|beat| beat.rate == Rate::TRUE);
        is_steady && self.jumps_of(clock).next().is_none()
    }

    /// The rules by which a clock may jump.
    pub fn jumps_of(&self, clock: usize) -> impl Iterator<Item = &JumpRule> {
        let rules = self.jumps.iter();
        rules.filter(move |rule| rule.of.iter().any(|of| usize::from(*of) == clock))
    }

    /// Whether two clocks can do the same.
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

    /// By how many ticks clocks can be set back in all: what runs on them can take so much longer.
    #[must_use]
    pub fn set_back(&self) -> u16 {
        let back = |rule: &JumpRule| rule.back.saturating_mul(rule.times.unwrap_or(1));
        self.jumps.iter().map(back).max().unwrap_or(0)
    }

    /// By how many ticks a clock can be behind true time and ahead of it, jumps included.
    #[must_use]
    pub fn range(&self, clock: usize) -> (i32, i32) {
        let ahead = &self.all[clock].ahead;
        let (low, high) = (ahead.iter().min(), ahead.iter().max());
        let (mut back, mut forth) = (0, 0);
        for rule in self.jumps_of(clock) {
            let times = i32::from(rule.times.unwrap_or(1));
            back += i32::from(rule.back) * times;
            forth += i32::from(rule.ahead) * times;
        }
        let at = |ahead: Option<&i16>| ahead.copied().map_or(0, i32::from);
        (at(low) - back, at(high) + forth)
    }
}

/// The beats of clocks that run at one of these rates, in any phase.
#[must_use]
pub fn beats(rates: &[Rate]) -> Vec<ClockPhase> {
    let mut beats = Vec::new();
    for rate in rates {
        let first = beats.len();
        // What is left over of a tick is carried on: 9/8 moves by two in one of eight ticks.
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

    /// How many ways there are for two clocks at most 3 ticks apart: 3 behind to 3 ahead of the other.
    #[test]
    fn only_how_far_clocks_are_apart_matters() {
        let clocks = apart(&[3, 3], true);
        let all = (0..=3).flat_map(|one| (0..=3).map(move |other| [one, other]));
        assert_eq!(all.filter(|ahead| clocks.go_together(ahead)).count(), 7);
    }

    #[test]
    fn the_larger_offset_of_two_says_how_far_they_are_apart() {
        let clocks = apart(&[1, 3], false);
        assert!(clocks.go_together(&[-1, 2]));
        assert!(!clocks.go_together(&[-1, 3]));
    }
}
