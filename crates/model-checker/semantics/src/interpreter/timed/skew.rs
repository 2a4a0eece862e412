//! The distances between the clocks whose readings a timed program compares.
//!
//! A *timed* program uses real durations instead of ticks. A clock can start with an *offset* from true time, can *drift* (run at
//! another rate), and can jump. A *setting* is a clock together with the number of times that it has jumped forwards and backwards.
//! The clock `None` is true time.
//!
//! The field `ahead` of such a clock's state encodes two numbers. It is the signed index of the clock's initial offset in the
//! program's durations, plus [`STRIDE`] times the position of the current setting among that clock's settings.

use fencepost_language::program::Program;
use fencepost_language::program::stamps::{Precision, Setting};
use fencepost_language::program::timing::{Nanos, Timing};

use crate::interpreter::clock_state::ClocksState;

const STRIDE: i32 = 1024;

/// The clocks of one state. Settings are given by their indexes.
pub(super) struct Skews<'a> {
    pub(super) program: &'a Program,
    pub(super) timing: &'a Timing,
    pub(super) state: &'a ClocksState,
}

impl Skews<'_> {
    fn setting(&self, index: u8) -> Setting {
        self.timing.stamps.settings[usize::from(index)]
    }

    /// The index of a clock's offset, and the position of its setting.
    fn decode(&self, clock: Option<u8>) -> (i32, i32) {
        let ahead = clock.map_or(0, |it| self.state.all[usize::from(it)].ahead);
        // The index of the offset can be negative, so the position is rounded to the nearest multiple of the stride.
        let position = (ahead + STRIDE / 2) / STRIDE;
        (ahead - position * STRIDE, position)
    }

    /// The current setting of a clock; `None` if its readings are never compared.
    pub(super) fn current(&self, clock: Option<u8>) -> Option<u8> {
        let settings = (0..=u8::MAX).zip(&self.timing.stamps.settings);
        let mut own = settings.filter(|it| it.1.clock == clock);
        Some(own.nth(self.decode(clock).1.try_into().ok()?)?.0)
    }

    /// The `ahead` of a clock after one more jump.
    pub(super) fn after_jump(&self, clock: u8, is_forward: bool) -> Option<i32> {
        let now = self.setting(self.current(Some(clock))?);
        let next = (
            now.ahead + u16::from(is_forward),
            now.back + u16::from(!is_forward),
        );
        let own = self
            .timing
            .stamps
            .settings
            .iter()
            .filter(|it| it.clock == now.clock);
        let (position, _) = (0..).zip(own).find(|it| (it.1.ahead, it.1.back) == next)?;
        Some(self.decode(now.clock).0 + position * STRIDE)
    }

    /// Whether a clock has this setting now, or can still get it.
    pub(super) fn is_reachable(&self, index: u8) -> bool {
        let then = self.setting(index);
        let now = self.current(then.clock).map_or(then, |it| self.setting(it));
        let mut rules = self
            .program
            .adversary
            .clocks
            .jumps
            .iter()
            .zip(&self.state.jumps_left);
        let rule = rules.find(|it| then.clock.is_some_and(|clock| it.0.of.contains(&clock)));
        let left = rule.and_then(|it| *it.1).unwrap_or(0);
        then.ahead >= now.ahead
            && then.back >= now.back
            && then.ahead + then.back <= now.ahead + now.back + left
    }

    /// The clock of a setting, if it drifts.
    pub(super) fn drifting(&self, index: u8) -> Option<u8> {
        self.setting(index)
            .clock
            .filter(|it| self.program.drifts(*it))
    }

    /// A clock's initial offset, and the whole distances that it has jumped forwards and backwards.
    fn parts(&self, setting: Setting) -> [Nanos; 3] {
        let clocks = &self.program.adversary.clocks;
        let index = self.decode(setting.clock).0;
        let rule = setting
            .clock
            .and_then(|it| clocks.jumps_of(it.into()).next());
        let (ahead, back) = rule.map_or((0, 0), |it| (it.ahead, it.back));
        [
            self.timing.durations[index.unsigned_abs() as usize] * Nanos::from(index.signum()),
            self.timing.duration(ahead) * Nanos::from(setting.ahead),
            self.timing.duration(back) * Nanos::from(setting.back),
        ]
    }

    /// How far a clock is ahead of true time in a setting, drift aside.
    pub(super) fn lead(&self, index: u8) -> Nanos {
        let [offset, ahead, back] = self.parts(self.setting(index));
        offset + ahead - back
    }

    /// The least and the most by which the setting of an earlier reading is ahead of that of a later one. `None` if
    /// drift leaves that unbounded.
    pub(super) fn between(&self, earlier: u8, later: u8) -> Option<(Nanos, Nanos)> {
        if self.drifting(earlier) != self.drifting(later) {
            return None;
        }
        if self.timing.stamps.precision != Precision::Ranges {
            let skew = self.lead(earlier) - self.lead(later);
            return Some((skew, skew));
        }
        let (one, other) = (self.setting(earlier), self.setting(later));
        let ([offset, ahead, back], [later_offset, later_ahead, later_back]) =
            (self.parts(one), self.parts(other));
        if one.clock == other.clock {
            return Some((ahead - later_ahead, later_back - back));
        }
        let clocks = &self.program.adversary.clocks.all;
        let apart = |it: Setting| clocks[usize::from(it.clock?)].apart;
        let apart = self
            .timing
            .duration(apart(one).max(apart(other)).unwrap_or(0));
        let skew = offset - later_offset;
        Some((
            skew - apart - back - later_ahead,
            skew + apart + ahead + later_back,
        ))
    }
}
