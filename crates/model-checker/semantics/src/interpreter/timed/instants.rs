//! Reads clocks and compares instants in a timed program, without looking at the age of any timer.
//!
//! Suppose that code stores `t = now`, and later tests whether 10 s have passed since `t`. The search does not need the value of `t`.
//! It starts a timer of 10 s, and the test asks whether that timer still runs.
//!
//! - An *instant*, stored as a `Stamp`, is a *reading* of a clock plus a constant, `plus`.
//! - A *threshold* is a distance by which the code can test a later reading to exceed an earlier reading, like the 10 s above.
//! - A *setting* is a clock after a certain number of jumps. The *skew* is the range of distances between two settings.
//! - A reading is `Current` in the event that makes it, and `Stored` afterwards. It can become `Past` once every clock has reached all
//!   its thresholds. A reading that is never compared is `Untracked`.
//!
//! A stored reading has a [`Site::Threshold`] timer for each of its thresholds and each setting of a clock, which ends
//! when that clock reaches the threshold. A later reading records which of these timers still run. So no constraint relates
//! the ages of two timers.

use fencepost_language::program::clocks::{ClockOwner, Rate};
use fencepost_language::program::stamps::Precision;
use fencepost_language::program::timing::{Nanos, Timing};
use fencepost_language::program::{CodeId, Expr, Program};

use super::settle::clock_id;
use super::skew::Skews;
use super::stamp::{Reading, Stamp};
use super::timer::own_time;
use super::{Site, Timer};
use crate::interpreter::run::{Fallible, ModelError, Run};
use crate::interpreter::{State, Value};

impl Run<'_> {
    pub(super) fn skews<'s>(&'s self, timing: &'s Timing) -> Skews<'s> {
        Skews {
            program: self.program(),
            timing,
            state: &self.state.clocks,
        }
    }

    /// The value of `now`.
    pub(in crate::interpreter) fn read_clock(&self, code: CodeId, owner: ClockOwner) -> Value {
        let program = self.program();
        let clock = clock_id(program, owner);
        let Some(timing) = &program.timing else {
            return Value::Instant(
                clock.map_or(0, |it| self.state.clocks.all[usize::from(it)].ahead),
            );
        };
        let skews = self.skews(timing);
        let setting = skews.current(clock);
        let setting = setting.filter(|_| timing.stamps.sources.contains_key(&code));
        Value::Stamp(Box::new(Stamp {
            reading: setting.map_or(Reading::Untracked, |_| Reading::Current(code)),
            setting: setting.unwrap_or(u8::MAX),
            plus: 0,
            age: 0,
            lead: setting.map_or(0, |it| skews.lead(it)),
            earlier: Vec::new(),
        }))
    }

    /// An instant plus the duration with index `by`, or minus it if that is negative. `None` for other values.
    pub(in crate::interpreter) fn move_instant(&self, at: &Value, by: i32) -> Option<Value> {
        let Value::Stamp(stamp) = at else {
            return None;
        };
        let mut stamp = stamp.clone();
        let timing = self.program().timing.as_ref()?;
        stamp.plus += timing.durations[by.unsigned_abs() as usize] * Nanos::from(by.signum());
        Some(Value::Stamp(stamp))
    }

    /// Whether the first operand is less than the second, if their order depends on time.
    pub(in crate::interpreter) fn is_less_in_time(
        &mut self,
        one: (&Expr, &Value),
        other: (&Expr, &Value),
    ) -> Fallible<Option<bool>> {
        let Some(timing) = &self.program().timing else {
            return Ok(None);
        };
        match (one.1, other.1) {
            (Value::Stamp(one), Value::Stamp(other)) => {
                self.is_before(timing, one, other).map(Some)
            }
            _ => Ok(self.state.compare_remainder(timing, one, other)),
        }
    }

    /// Whether the instant `one` is strictly before the instant `other`.
    fn is_before(&mut self, timing: &Timing, one: &Stamp, other: &Stamp) -> Fallible<bool> {
        if timing.stamps.precision == Precision::Concrete
            && self.can_use_values(timing, [one, other])
        {
            return Ok(one.lead + one.plus < other.lead + other.plus);
        }
        // The rank orders the readings by when they were made, because `exceeds` needs to know which reading is the later.
        let rank = |it: &Stamp| match it.reading {
            Reading::Past | Reading::Untracked => 0,
            Reading::Stored(position) => usize::from(position) + 1,
            Reading::Current(_) => usize::MAX,
        };
        // `one` is before `other` if the reading of `other` exceeds the reading of `one` by more than the gap. Times are whole
        // nanoseconds, so that means by at least `gap + 1`.
        let gap = one.plus - other.plus;
        if rank(one) <= rank(other) {
            self.exceeds(timing, other, one, gap + 1)
        } else {
            Ok(!self.exceeds(timing, one, other, -gap)?)
        }
    }

    /// Whether the values of two instants decide their order. They are rounded on a clock that drifts, and they are
    /// ahead of a threshold's timer between the delay that reaches it and its expiry.
    fn can_use_values(&self, timing: &Timing, stamps: [&Stamp; 2]) -> bool {
        let is_due = |it: &Timer| {
            matches!(it.site, Site::Threshold { .. })
                && it.age >= it.bounds(&self.state.rates(self.program())).1
        };
        stamps.iter().any(|it| it.reading == Reading::Untracked)
            || stamps
                .iter()
                .all(|it| self.skews(timing).drifting(it.setting).is_none())
                && !self.state.timers.iter().any(is_due)
    }

    /// Whether a later reading exceeds an earlier one by at least a distance.
    fn exceeds(
        &mut self,
        timing: &Timing,
        later: &Stamp,
        earlier: &Stamp,
        by: Nanos,
    ) -> Fallible<bool> {
        let untracked =
            |run: &Self| run.error("internal error: this comparison of instants is not tracked");
        if [later.reading, earlier.reading].contains(&Reading::Untracked) {
            return Err(untracked(self));
        }
        let Some((least, most)) = self.skews(timing).between(earlier.setting, later.setting) else {
            return Err(ModelError {
                way_out: Some(
                    "a drifting clock can get arbitrarily far from another clock; compare \
                     readings of one clock, use a timer, or give these clocks an `offset` and no \
                     drift",
                ),
                ..self.error("comparing the readings of two clocks, of which one drifts, is not supported in a timed model")
            });
        };
        let threshold = timing.stamps.thresholds.binary_search(&by).ok();
        // `lowest` is the index of the lowest threshold that the later reading has not reached, or `None` if it has reached all.
        let lowest = match (earlier.reading, later.reading) {
            (Reading::Current(_), _) => {
                // Both readings are from this event, so only the skew separates them. If its range allows both results, the
                // search tries both.
                return Ok(by + most <= 0 || by + least <= 0 && self.choose(2)? == 1);
            }
            (Reading::Past, Reading::Current(_)) => None,
            (Reading::Stored(reading), Reading::Current(_)) => {
                lowest_pending(&self.state.timers, reading, later.setting)
            }
            (Reading::Stored(one), Reading::Stored(other)) if one == other => return Ok(by <= 0),
            (Reading::Stored(reading), Reading::Stored(_)) if timing.stamps.compares_stored => {
                later
                    .earlier
                    .iter()
                    .find(|it| it.0 == reading)
                    .map(|it| it.1)
            }
            _ => return Err(untracked(self)),
        };
        let threshold = threshold.ok_or_else(|| untracked(self))?;
        Ok(lowest.is_none_or(|it| threshold < it.into()))
    }

    /// Returns the threshold timers of the stored readings after an event, given the timers before the event. The readings that the
    /// event has made become stored, and all stored readings are renumbered without gaps.
    pub(super) fn settle_stamps(&mut self, timing: &Timing, old: &[Timer]) -> Fallible<Vec<Timer>> {
        let (program, stamps) = (self.program(), &timing.stamps);
        if stamps.sources.is_empty() {
            return Ok(Vec::new());
        }
        let (mut stored, mut current) = (Vec::new(), Vec::new());
        self.state.for_each(program, &mut |_, value| {
            if let Value::Stamp(stamp) = value {
                match stamp.reading {
                    Reading::Stored(position) => stored.push(position),
                    Reading::Current(code) => current.push((stamp.setting, code)),
                    Reading::Past | Reading::Untracked => {}
                }
            }
        });
        stored.sort_unstable();
        stored.dedup();
        current.sort_unstable();
        current.dedup();
        let skews = self.skews(timing);
        let is_needed = |it: &&Timer| {
            matches!(it.site, Site::Threshold { reading, setting, .. }
                if stored.contains(&reading) && skews.is_reachable(setting))
        };
        let mut timers: Vec<Timer> = old.iter().filter(is_needed).cloned().collect();
        let first = stored.last().map_or(0, |it| it + 1);
        // For each new reading, `relations` lists the earlier readings, each with its lowest threshold that has not been reached.
        let mut relations = Vec::new();
        for (reading, (setting, code)) in (first..).zip(&current) {
            let earlier = stored.iter().filter(|_| stamps.compares_stored);
            let earlier =
                earlier.filter_map(|it| Some((*it, lowest_pending(&timers, *it, *setting)?)));
            relations.push(Vec::from_iter(earlier));
            timers.extend(self.start_thresholds(timing, reading, *setting, *code)?);
            stored.push(reading);
        }
        // If stored readings are only compared with `now`, a reading without a running timer is dropped, and becomes `Past`.
        if !stamps.compares_stored {
            stored.retain(|own| {
                let mut sites = timers.iter().map(|it| it.site);
                sites.any(|it| matches!(it, Site::Threshold { reading, .. } if reading == *own))
            });
        }
        let renumbered = |old: u16| (0..).zip(&stored).find(|it| *it.1 == old).map(|it| it.0);
        self.state.for_each(program, &mut |_, value| {
            if let Value::Stamp(stamp) = value {
                let mut added = (first..).zip(&current).zip(&relations);
                if let Reading::Current(code) = stamp.reading
                    && let Some(((reading, _), earlier)) =
                        added.find(|it| *it.0.1 == (stamp.setting, code))
                {
                    (stamp.reading, stamp.earlier) = (Reading::Stored(reading), earlier.clone());
                }
                if let Reading::Stored(old) = stamp.reading {
                    stamp.reading = renumbered(old).map_or(Reading::Past, Reading::Stored);
                }
                let earlier = stamp.earlier.iter();
                stamp.earlier = earlier
                    .filter_map(|it| Some((renumbered(it.0)?, it.1)))
                    .collect();
            }
        });
        for timer in &mut timers {
            if let Site::Threshold { reading, .. } = &mut timer.site {
                *reading = renumbered(*reading).expect("a reading with a timer is stored");
            }
        }
        Ok(timers)
    }

    /// The timers of a new reading, for the thresholds that clocks have not reached yet.
    fn start_thresholds(
        &mut self,
        timing: &Timing,
        reading: u16,
        own: u8,
        code: CodeId,
    ) -> Fallible<Vec<Timer>> {
        let (stamps, mut timers) = (&timing.stamps, Vec::new());
        for setting in (0..=u8::MAX).take(stamps.settings.len()) {
            let skews = self.skews(timing);
            let skew = skews
                .between(own, setting)
                .filter(|_| skews.is_reachable(setting));
            let (Some((least, most)), clock) = (skew, skews.drifting(setting)) else {
                continue;
            };
            let all = &stamps.sources[&code];
            let distance = |it: u8| stamps.thresholds[usize::from(it)];
            // The skew may put the clock past some thresholds from the start. The search tries each number that its range allows.
            let reached = |skew: Nanos| all.partition_point(|it| distance(*it) + skew <= 0);
            let reached = reached(most) + self.choose(reached(least) - reached(most) + 1)?;
            timers.extend(all[reached..].iter().map(|&threshold| {
                let site = Site::Threshold {
                    reading,
                    setting,
                    threshold,
                };
                let distance = distance(threshold);
                Timer::new(site, (distance + least).max(0), distance + most, clock)
            }));
        }
        Ok(timers)
    }
}

/// The lowest threshold of a reading that the clock of a setting has not reached.
fn lowest_pending(timers: &[Timer], of: u16, on: u8) -> Option<u8> {
    timers.iter().find_map(|it| match it.site {
        Site::Threshold {
            reading,
            setting,
            threshold,
        } if (reading, setting) == (of, on) => Some(threshold),
        _ => None,
    })
}

impl State {
    fn each_stamp(&mut self, program: &Program, mut change: impl FnMut(&mut Stamp)) {
        if program.stamps().is_some_and(|it| it.reads_clock) {
            self.for_each(program, &mut |_, value| {
                if let Value::Stamp(stamp) = value {
                    change(stamp);
                }
            });
        }
    }

    /// Lets time pass for the values of instants.
    pub(super) fn age_stamps(&mut self, program: &Program, time: Nanos) {
        let Some(stamps) = program.stamps().filter(|it| it.reads_clock) else {
            return;
        };
        let rates = self.rates(program);
        self.each_stamp(program, |stamp| {
            let clock = stamps
                .settings
                .get(usize::from(stamp.setting))
                .and_then(|it| it.clock);
            let rate = clock.map_or(Rate::TRUE, |it| rates[usize::from(it)]);
            stamp.lead -= own_time(stamp.age + time, rate) - own_time(stamp.age, rate);
            stamp.age += time;
        });
    }

    /// Forgets the values of instants. Only their timers decide comparisons.
    pub(in crate::interpreter) fn normalise_stamps(&mut self, program: &Program) {
        self.each_stamp(program, |it| (it.age, it.lead) = (0, 0));
    }
}
