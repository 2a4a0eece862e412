//! Rebuilds a state's list of timers after an event: starts the new timers and drops the unused timers. This is called *settling*.
//!
//! Only *timed* programs, which use real durations instead of ticks, have timers.
//!
//! - A *countdown* is a place in the state that measures a duration, such as a lease or a wait. When it starts, it encodes its
//!   duration. Settling replaces that by a *handle*, which is the position of a timer in the list.
//! - The *site* of a timer says what the timer measures.
//! - A thread or handler that is ready to run has a *deadline*, a timer that bounds the time until its next step.
//! - A *remainder* is a timer that ends when another timer has only a certain time left.
//! - A *promise* is a lease as the *monitors*, which check the properties, record it. A *ghost* is a timer that only they see.
//! - A *dead* timer belongs to a variable that no code can read any more.

use std::mem::{Discriminant, discriminant};

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::timing::Timing;
use fencepost_language::program::{Instruction, Program, Ticks};
use smallvec::SmallVec;

use super::countdowns::{Countdown, Countdowns};
use super::promises::sort_ghosts;
use super::remainders::remainders;
use super::timer::{RADIX, handle, timer_of};
use super::{Site, Timer, pause_gaps};
use crate::interpreter::cutoff::Cutoff;
use crate::interpreter::run::{Fallible, Run};
use crate::interpreter::signal::Signal;
use crate::interpreter::{Observation, State};

/// The modelled clock of an owner; `None` if it keeps true time.
pub(super) fn clock_id(program: &Program, owner: ClockOwner) -> Option<u8> {
    let clock = program.adversary.clocks.of(owner)?;
    Some(u8::try_from(clock).expect("clocks have 8-bit ids"))
}

/// Countdowns with equal keys share a timer.
#[derive(PartialEq)]
enum Key {
    /// A countdown that refers to a running timer: the timer's old position, the countdown's clock, and the kind of its site. A lease
    /// or an operation's wait for `left of` a timer, and a timer on another clock, have another key than the original, and so get a
    /// copy of the timer.
    Running(usize, Option<u8>, Discriminant<Site>),
    /// Leases that have just started, with this duration and on this clock.
    Leases(Ticks, Option<u8>),
    /// Timer variables that have just started, with this duration and this owner.
    Variables(Ticks, Option<ClockOwner>),
    /// Messages that have just been sent, with this longest and this shortest delay.
    Messages(Ticks, Option<Ticks>),
    Single,
}

impl Key {
    fn of(countdown: &Countdown<'_>, clock: Option<u8>) -> Key {
        let value = *countdown.value;
        match (timer_of(value), countdown.site) {
            (Some(timer), site) => Key::Running(timer, clock, discriminant(&site)),
            (_, Site::Lease(_)) => Key::Leases(value, clock),
            (_, Site::Variable(_)) => Key::Variables(value, countdown.owner),
            (_, Site::Message(_)) => Key::Messages(value, countdown.min),
            _ => Key::Single,
        }
    }
}

/// What an event does to the deadline of a thread or handler that is ready afterwards.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deadline {
    /// A running deadline continues, and otherwise a new deadline starts.
    Kept,
    /// The thread or handler has taken a step, so a new deadline starts.
    Restarted,
    /// The thread is at a label that takes no time.
    Immediate,
}

/// Builds the list of timers after an event from the list before it. Call the methods in the order of their definitions.
pub struct Settlement<'a> {
    timing: &'a Timing,
    old: &'a [Timer],
    /// The key of each timer that a countdown refers to.
    keys: SmallVec<Key, 16>,
    /// Whether a running timer has moved to a clock on which it can end at other times. The search must discard the event.
    pub changes_clock: bool,
}

impl<'a> Settlement<'a> {
    /// Gives each countdown of a state its timer. The state's own list must be empty.
    pub fn begin(
        state: &mut impl Countdowns,
        program: &Program,
        timing: &'a Timing,
        old: &'a [Timer],
    ) -> Settlement<'a> {
        let mut timers = std::mem::take(state.timers());
        timers.reserve(old.len() + 2);
        let (mut keys, mut changes_clock) = (SmallVec::new(), false);
        state.each_countdown(program, |countdown| {
            let clock = countdown.owner.and_then(|it| clock_id(program, it));
            let key = Key::of(&countdown, clock);
            let shared = keys.iter().position(|it| *it == key && key != Key::Single);
            let at = shared.unwrap_or_else(|| {
                timers.push(match key {
                    Key::Running(at, ..) if matches!(old[at].site, Site::Dead) => old[at].clone(),
                    Key::Running(at, _, kind) => {
                        changes_clock |= !run_alike(program, old[at].clock, clock);
                        let mut timer = Timer {
                            site: countdown.site,
                            clock,
                            ..old[at].clone()
                        };
                        if kind != discriminant(&old[at].site) {
                            timer.promises.clear();
                        }
                        timer
                    }
                    _ => start(timing, &countdown, clock),
                });
                keys.push(key);
                timers.len() - 1
            });
            *countdown.value = handle(at);
        });
        *state.timers() = timers;
        Settlement {
            timing,
            old,
            keys,
            changes_clock,
        }
    }

    /// Adds the timers that comparisons of `left of` need.
    pub fn add_remainders(&self, timers: &mut Vec<Timer>) {
        if !self.timing.stamps.remainders.is_empty() {
            let origins = self.keys.iter().map(|it| match it {
                Key::Running(at, ..) => Some(*at),
                _ => None,
            });
            timers.extend(remainders(self.timing, timers, origins, self.old));
        }
    }

    /// Adds the deadline of a thread or handler that is ready.
    pub fn add_deadline(&self, timers: &mut Vec<Timer>, site: Site, deadline: Deadline) {
        let running = || self.old.iter().rfind(|it| it.site == site).cloned();
        let new = |length| Timer::new(site, 0, length, None);
        timers.push(match deadline {
            Deadline::Kept => running().unwrap_or_else(|| new(self.timing.step)),
            Deadline::Restarted => new(self.timing.step),
            Deadline::Immediate => new(0),
        });
    }

    /// Adds the timers that only the monitors see.
    pub fn add_ghosts(&self, timers: &mut Vec<Timer>) {
        let first = timers.len();
        for (at, timer) in self.old.iter().enumerate() {
            let key = || Key::Running(at, timer.clock, discriminant(&timer.site));
            if let Site::Response(_) = timer.site {
                timers.push(timer.clone());
            } else if !timer.promises.is_empty() && !self.keys.contains(&key()) {
                timers.push(Timer {
                    site: Site::Promise,
                    ..timer.clone()
                });
            }
        }
        sort_ghosts(&mut timers[first..]);
    }
}

impl Run<'_> {
    /// Rebuilds the list of timers at the end of an event. It does nothing in a program that counts ticks.
    pub(in crate::interpreter) fn settle(&mut self) -> Fallible<()> {
        let program = self.program();
        let Some(timing) = &program.timing else {
            return Ok(());
        };
        self.state.cancel_timeouts(program);
        let old = std::mem::take(&mut self.state.timers);
        let settlement = Settlement::begin(&mut *self.state, program, timing, &old);
        if settlement.changes_clock {
            self.cut(Cutoff::MovedTimer);
        }
        let mut timers = std::mem::take(&mut self.state.timers);
        timers.extend(self.settle_stamps(timing, &old)?);
        settlement.add_remainders(&mut timers);
        self.state.timers = timers;
        for (site, deadline) in self.ready() {
            settlement.add_deadline(&mut self.state.timers, site, deadline);
        }
        self.state.timers.extend(pause_gaps::running(&old));
        self.state.move_dead_timers_last(program);
        settlement.add_ghosts(&mut self.state.timers);
        Ok(())
    }

    /// The threads and handlers that must take a step.
    fn ready(&mut self) -> SmallVec<(Site, Deadline), 8> {
        let program = self.program();
        let after = |has_stepped| {
            if has_stepped {
                Deadline::Restarted
            } else {
                Deadline::Kept
            }
        };
        let mut ready = SmallVec::new();
        for id in program.threads.keys() {
            let has_stepped = std::mem::take(&mut self.state.threads[id].acted);
            if self.state.is_due(program, id) {
                let mut signals = self.output.signals.iter();
                let deadline =
                    if signals.any(|it| matches!(it.1, Signal::Continues(own) if own == id)) {
                        Deadline::Immediate
                    } else {
                        after(has_stepped)
                    };
                ready.push((Site::Step(id), deadline));
            }
        }
        for (id, client) in program.clients.iter_enumerated() {
            for handler in &program.kinds[usize::from(client.kind)].handlers {
                if !program.mode.has_slow_handlers
                    && self.state.can_handle(program, id, handler.notice)
                {
                    let has_stepped = self
                        .output
                        .observations
                        .contains(&Observation::TookNotice(id, handler.notice));
                    ready.push((Site::Handler(id, handler.notice), after(has_stepped)));
                }
            }
        }
        ready
    }
}

/// Whether a timer has the same possible ends on both clocks.
fn run_alike(program: &Program, one: Option<u8>, other: Option<u8>) -> bool {
    let clocks = &program.adversary.clocks;
    // The result is `None` for a clock that can jump, and an empty table for a clock that keeps true time.
    let rates = |clock: Option<u8>| match clock.map(usize::from) {
        Some(it) if clocks.jumps_of(it).next().is_some() => None,
        Some(it) if !clocks.keeps_time(it) => Some(&clocks.all[it].beats[..]),
        _ => Some(&[][..]),
    };
    one == other || rates(one).is_some() && rates(one) == rates(other)
}

/// Creates the timer of a countdown that has just started. The countdown is either the index of one duration, or the indices of the
/// shortest and the longest duration, encoded as `(min + 1) * RADIX + max`.
fn start(timing: &Timing, countdown: &Countdown<'_>, clock: Option<u8>) -> Timer {
    let (min, max) = (
        (*countdown.value / RADIX).checked_sub(1),
        *countdown.value % RADIX,
    );
    let min = countdown.min.or(min).unwrap_or(max);
    Timer::new(
        countdown.site,
        timing.duration(min),
        timing.duration(max),
        clock,
    )
}

/// Gives the timers the sites and the order that a [`Settlement`] would, after their countdowns have moved.
pub(super) fn reorder_timers(state: &mut impl Countdowns, program: &Program) {
    // An entry is `Err(timer)` until the timer has been moved to the new list, and then `Ok` with its new position.
    let mut old: SmallVec<_, 12> = state.timers().drain(..).map(Err).collect();
    let mut timers = std::mem::take(state.timers());
    state.each_countdown(program, |countdown| {
        let entry = &mut old[timer_of(*countdown.value).expect("the state has settled")];
        let at = std::mem::replace(entry, Ok(0)).unwrap_or_else(|timer| {
            timers.push(Timer {
                site: countdown.site,
                ..timer
            });
            timers.len() - 1
        });
        (*entry, *countdown.value) = (Ok(at), handle(at));
    });
    let first = timers.len();
    timers.extend(old.into_iter().filter_map(Result::err));
    // The handlers of one client keep their order.
    let place = |it: &Timer| match it.site {
        Site::Handler(client, _) => Site::Handler(client, 0),
        site => site,
    };
    timers[first..]
        .sort_by(|a, b| (place(a), &a.promises, a.most).cmp(&(place(b), &b.promises, b.most)));
    *state.timers() = timers;
}

/// Removes a timer to which no countdown refers.
pub fn remove_timer(state: &mut impl Countdowns, program: &Program, timer: usize) {
    state.timers().remove(timer);
    state.each_countdown(program, |it| {
        *it.value -= u16::from(*it.value > handle(timer));
    });
    for it in state.timers() {
        if let Site::Remainder { of, .. } = &mut it.site {
            *of -= u16::from(usize::from(*of) > timer);
        }
    }
}

impl State {
    /// Stops the timeouts of calls that have their result.
    fn cancel_timeouts(&mut self, program: &Program) {
        for id in program.threads.keys() {
            let thread = &self.threads[id];
            if thread.left > 0
                && let Instruction::Call(call) =
                    &program.thread_code(id).lines[usize::from(thread.pc)]
                && match &thread.call {
                    Some(state) => state.is_decided(program, call),
                    None => {
                        self.is_in_flight(program, id, call)
                            && self.is_call_decided(program, id, call)
                    }
                }
            {
                self.threads[id].left = 0;
            }
        }
    }
}
