//! Rebuilds a state's list of timers after an event: starts the new ones and drops the unused ones.

use std::mem::{Discriminant, discriminant};

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::timing::Timing;
use fencepost_language::program::{Instruction, Program, Ticks};
use smallvec::SmallVec;

use super::countdowns::Countdown;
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
    /// A lease or an operation's wait for `left of` a timer, and a timer on another clock, get a copy of it.
    Running(usize, Option<u8>, Discriminant<Site>),
    Leases(Ticks, Option<u8>),
    Variables(Ticks, Option<ClockOwner>),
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

impl Run<'_> {
    /// Does nothing in a tick program.
    pub(in crate::interpreter) fn settle(&mut self) -> Fallible<()> {
        let program = self.program();
        let Some(timing) = &program.timing else {
            return Ok(());
        };
        self.state.cancel_timeouts(program);
        let old = std::mem::take(&mut self.state.timers);
        let mut keys = SmallVec::<Key, 16>::new();
        let mut timers = Vec::with_capacity(old.len() + 2);
        let mut changes_clock = false;
        self.state.each_countdown(program, |countdown| {
            let clock = countdown.owner.and_then(|it| clock_id(program, it));
            let key = Key::of(&countdown, clock);
            let shared = keys.iter().position(|it| *it == key && key != Key::Single);
            let at = shared.unwrap_or_else(|| {
                timers.push(match key {
                    Key::Running(at, ..) if old[at].site == Site::Dead => old[at].clone(),
                    Key::Running(at, _, kind) => {
                        changes_clock |= !run_alike(program, old[at].clock, clock);
                        let mut timer = Timer {
                            site: countdown.site,
                            clock,
                            ..old[at].clone()
                        };
                        timer
                            .promises
                            .retain(|_| kind == discriminant(&old[at].site));
                        timer
                    }
                    _ => start(timing, &countdown, clock),
                });
                keys.push(key);
                timers.len() - 1
            });
            *countdown.value = handle(at);
        });
        if changes_clock {
            self.cut(Cutoff::MovedTimer);
        }
        let origins = keys.iter().map(|it| match it {
            Key::Running(at, ..) => Some(*at),
            _ => None,
        });
        let remainders = remainders(timing, &timers, origins, &old);
        timers.extend(self.settle_stamps(timing, &old)?);
        timers.extend(remainders);
        self.state.timers = timers;
        let mut signals = self.output.signals.iter();
        let continuing = signals.find_map(|(_, signal)| match signal {
            Signal::Continues(thread) => Some(Site::Step(*thread)),
            _ => None,
        });
        for (site, has_stepped) in self.ready() {
            let running = old.iter().find(|it| it.site == site && !has_stepped);
            self.state.timers.push(match running {
                _ if continuing == Some(site) => Timer::new(site, 0, 0, None),
                Some(timer) => timer.clone(),
                None => Timer::new(site, 0, timing.step, None),
            });
        }
        self.state.timers.extend(pause_gaps::running(&old));
        self.state.move_dead_timers_last(program);
        for (at, timer) in old.into_iter().enumerate() {
            if let Site::Response(_) = timer.site {
                self.state.timers.push(timer);
            } else if !timer.promises.is_empty()
                && !keys.contains(&Key::Running(at, timer.clock, discriminant(&timer.site)))
            {
                self.state.timers.push(Timer {
                    site: Site::Promise,
                    ..timer
                });
            }
        }
        Ok(())
    }

    /// The threads and handlers that must take a step, and whether each has just taken one.
    fn ready(&mut self) -> SmallVec<(Site, bool), 8> {
        let program = self.program();
        let mut ready = SmallVec::new();
        for id in program.threads.keys() {
            let has_stepped = std::mem::take(&mut self.state.threads[id].acted);
            if self.state.is_due(program, id) {
                ready.push((Site::Step(id), has_stepped));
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
                    ready.push((Site::Handler(id, handler.notice), has_stepped));
                }
            }
        }
        ready
    }
}

/// Whether a timer has the same possible ends on both clocks.
fn run_alike(program: &Program, one: Option<u8>, other: Option<u8>) -> bool {
    let clocks = &program.adversary.clocks;
    let rates = |clock: Option<u8>| match clock.map(usize::from) {
        Some(it) if clocks.jumps_of(it).next().is_some() => None,
        Some(it) if !clocks.keeps_time(it) => Some(&clocks.all[it].beats[..]),
        _ => Some(&[][..]),
    };
    one == other || rates(one).is_some() && rates(one) == rates(other)
}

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

impl State {
    /// Gives the timers the sites and the order that [`Run::settle`] would, after their users have moved.
    pub(super) fn reorder_timers(&mut self, program: &Program) {
        let mut old: Vec<_> = self.timers.drain(..).map(Err).collect();
        let mut timers = std::mem::take(&mut self.timers);
        self.each_countdown(program, |countdown| {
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
        self.timers = timers;
    }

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
