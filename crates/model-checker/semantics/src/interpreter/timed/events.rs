//! Lists and executes the events of continuous time, and applies the conditions that timers put on all events.
//!
//! In a *timed* program, which uses real durations, three events replace the tick. A *delay* lets time pass, an *expiry* ends one
//! timer, and a *repetition* stands for many iterations of a loop such as polling.
//!
//! - A *timer* has an *age*, and can end between its shortest and its longest duration. Its *site* says what it measures.
//! - A *countdown* is a place in the state, such as a lease or a wait, that refers to a timer.
//! - A *ghost* timer exists only for the code that checks the properties. A *dead* timer can no longer be read by any code.
//! - A *threshold* timer measures when a clock will have passed a stored reading by some distance.
//! - The *settlement* rebuilds the list of timers after each event.
//!
//! A path is stored as one number, or *choice*, for each event. That is usually the event's index among the enabled events. Most
//! delays are not listed there, so their choices encode their durations.

use fencepost_language::program::Program;
use fencepost_language::program::clocks::Rate;
use fencepost_language::program::timing::{Nanos, Timing};

use super::timer::{handle, timer_of};
use super::{Site, Timer};
use crate::choice::{self, Choice};
use crate::exact_rates;
use crate::interpreter::clocks::owners;

use crate::interpreter::run::Run;
use crate::interpreter::time::Elapsed;
use crate::interpreter::{Event, Product, ProductState, State, TimeEvent};

/// In a path, this choice plus `d` stands for a delay of `d` nanoseconds, or for that event of [`exact_rates`].
const FIRST_DELAY: Choice = 1_000_000;

/// In a path, this choice plus `d` stands for a repetition that lasts `d` nanoseconds.
const FIRST_REPEAT: Choice = 1 << (Choice::BITS - 2);

/// The expiries that can happen next, if the ages of the timers allow them.
pub fn expiries(timers: &[Timer]) -> impl Iterator<Item = Event> {
    let site = |timer: usize| timers[timer].site;
    let is_next =
        move |it: &usize| site(*it).expires() && !(*it > 0 && site(it - 1).precedes(site(*it)));
    let expiring = (0..timers.len()).filter(is_next);
    expiring.map(|it| Event::Time(TimeEvent::Expiry(it)))
}

/// Applies the expiry of a timer to the list. Returns whether countdowns refer to the timer, which the caller must end.
pub fn end_timer(timers: &mut Vec<Timer>, timer: usize) -> bool {
    match timers[timer].site {
        // These timers come last, so removing one renumbers no countdown.
        site if site.is_ghost() => drop(timers.remove(timer)),
        // The next settlement drops a dead timer to which no countdown refers.
        Site::Threshold { .. } | Site::Remainder { .. } | Site::PauseGap(_) => {
            timers[timer].site = Site::Dead;
        }
        _ => {
            timers[timer].promises.clear();
            return true;
        }
    }
    false
}

/// Applies the jump of a clock to its timers. `by` is the index of the distance, and is negative for a backward jump.
pub fn shift_timers(timers: &mut [Timer], timing: &Timing, clock: u8, by: i32) {
    let distance = timing.durations[by.unsigned_abs() as usize];
    // A threshold has a timer for the clock's new setting already.
    let is_moved =
        |it: &Timer| it.clock == Some(clock) && !matches!(it.site, Site::Threshold { .. });
    for timer in timers.iter_mut().filter(|it| is_moved(it)) {
        if by > 0 {
            // The jump is counted only up to the point at which the timer is over.
            timer.ahead = (timer.ahead + distance).min(timer.most + timer.back);
        } else {
            timer.back += distance;
        }
    }
}

impl State {
    /// The rate of each modelled clock.
    pub fn rates(&self, program: &Program) -> Vec<Rate> {
        let clocks = program.adversary.clocks.all.iter().zip(&self.clocks.all);
        clocks
            .map(|(clock, state)| exact_rates::rate(clock, state.beat))
            .collect()
    }

    /// The longest true time that a countdown of a timed program has left.
    pub fn time_left(&self, program: &Program, countdown: u16) -> Nanos {
        let timer = timer_of(countdown).map(|it| &self.timers[it]);
        timer.map_or(0, |it| (it.bounds(&self.rates(program)).1 - it.age).max(0))
    }

    /// The timer that must have run for its shortest duration before an event.
    pub fn awaited_timer(&self, program: &Program, event: &Event) -> Option<usize> {
        match *event {
            Event::Time(TimeEvent::Expiry(timer)) => Some(timer),
            Event::Deliver { message: id, .. } => {
                let link = program.network.link_of(id)?;
                let number = program.network.links[link].position_of(id);
                timer_of(self.messages[link][number].remaining_delay()?)
            }
            _ => None,
        }
    }

    /// Replaces the tick in a list of events by the expiries. Returns whether the list had a tick, which means that time may pass.
    fn replace_tick(&self, events: &mut Vec<Event>) -> bool {
        let may_wait = events.pop_if(|it| *it == Event::Tick).is_some();
        if self.has_begun {
            events.extend(expiries(&self.timers));
        }
        may_wait
    }

    /// For each timer of the model, the shortest and the longest time until it ends.
    fn remaining(&self, program: &Program) -> Vec<(Nanos, Nanos)> {
        let rates = self.rates(program);
        let timers = self
            .timers
            .iter()
            .filter(|it| !it.site.is_ghost() && it.site != Site::Dead);
        timers
            .map(|it| (it.bounds(&rates).0 - it.age, it.bounds(&rates).1 - it.age))
            .collect()
    }

    /// Keeps the events that the timers allow. Of all possible delays it lists two: up to the next bound of a timer,
    /// and the longest.
    pub(in crate::interpreter) fn restrict_by_timers(
        &self,
        program: &Program,
        timing: &Timing,
        events: &mut Vec<Event>,
    ) {
        let may_wait = self.replace_tick(events);
        let remaining = self.remaining(program);
        // Leases, and the other half-open timers, expire before all other events of the same instant. While such an expiry is
        // due, only the expiries of such timers are kept. Each pair in `remaining` is the shortest and the longest time left.
        let is_lease = |timer: usize| self.timers[timer].site.is_half_open();
        let lease_ends = (0..remaining.len()).any(|it| is_lease(it) && remaining[it].1 <= 0);
        events.retain(|event| match self.awaited_timer(program, event) {
            Some(timer) => {
                remaining.get(timer).is_some_and(|it| it.0 <= 0) && (is_lease(timer) || !lease_ends)
            }
            None => !lease_ends,
        });
        let longest = remaining.iter().map(|it| it.1).min().unwrap_or(timing.step);
        if may_wait && longest > 0 {
            let next = remaining
                .iter()
                .map(|it| it.0)
                .filter(|it| (1..longest).contains(it))
                .min();
            events.extend(
                next.into_iter()
                    .chain([longest])
                    .map(|it| Event::Time(TimeEvent::Delay(it))),
            );
        }
    }

    /// Whether an event is enabled, given those that are listed for this state.
    pub fn allows(&self, program: &Program, listed: &[Event], event: &Event) -> bool {
        match event.as_time() {
            Some(TimeEvent::Delay(time)) if program.timing.is_some() => {
                listed.iter().any(|it| it.duration() > 0)
                    && time > 0
                    && self.remaining(program).iter().all(|it| time <= it.1)
            }
            Some(TimeEvent::Repeat(time)) => {
                listed.iter().any(|it| it.duration() > 0) && self.has_time_to_repeat(program, time)
            }
            _ => listed.contains(event) || exact_rates::number(program, listed, event).is_some(),
        }
    }
}

impl Product {
    /// The event that a choice of a path stands for, if it is enabled.
    pub fn event(&self, node: &ProductState, choice: Choice) -> Option<Event> {
        let (program, events) = (&self.world.program, self.events(node));
        if let Some(event) = choice::listed(&events, choice) {
            return Some(event.clone());
        }
        let number = choice.checked_sub(FIRST_DELAY)?;
        if !node.state.has_begun {
            return exact_rates::event(program, &events, number);
        }
        let event = Event::Time(match choice.checked_sub(FIRST_REPEAT) {
            Some(time) => TimeEvent::Repeat(time.try_into().ok()?),
            None => TimeEvent::Delay(number.try_into().ok()?),
        });
        node.state.allows(program, &events, &event).then_some(event)
    }

    /// The inverse of [`Product::event`].
    pub fn choice(&self, node: &ProductState, event: &Event) -> Option<Choice> {
        let (program, events) = (&self.world.program, self.events(node));
        if let Some(index) = events.iter().position(|it| it == event) {
            return Some(index as Choice);
        }
        let (first, number) = match *event {
            Event::Begin { .. } => (FIRST_DELAY, exact_rates::number(program, &events, event)?),
            Event::Time(TimeEvent::Delay(time)) => (FIRST_DELAY, time.try_into().ok()?),
            Event::Time(TimeEvent::Repeat(time)) => (FIRST_REPEAT, time.try_into().ok()?),
            _ => return None,
        };
        let choice = first.checked_add(number)?;
        // A delay this long cannot be encoded, because its choice would be read as a repetition.
        if first < FIRST_REPEAT && choice >= FIRST_REPEAT && node.state.has_begun {
            return None;
        }
        node.state.allows(program, &events, event).then_some(choice)
    }

    /// The events that some ages of the timers would enable, without their choices, and whether time may pass.
    pub fn untimed_events(&self, node: &ProductState) -> (Vec<Event>, bool) {
        let mut events = self.world.events_without_choices(&node.state);
        let may_wait = node.state.replace_tick(&mut events);
        (events, may_wait)
    }
}

impl Run<'_> {
    pub(in crate::interpreter) fn pass_time(&mut self, event: TimeEvent) {
        match event {
            TimeEvent::Repeat(time) => {
                // The threads keep stepping during a repetition, so their step deadlines must not age. This cancels the delay below.
                let steps = self.state.timers.iter_mut().filter(|it| it.site.is_step());
                steps.for_each(|it| it.age -= time);
                self.pass_time(TimeEvent::Delay(time));
            }
            TimeEvent::Delay(time) => {
                self.state.timers.iter_mut().for_each(|it| it.age += time);
                self.state
                    .timers
                    .retain(|it| !it.site.is_ghost() || it.age < it.most);
                self.expire_dead_timers();
                let program = self.program();
                self.state.age_stamps(program, time);
            }
            TimeEvent::Expiry(timer) => {
                if end_timer(&mut self.state.timers, timer) {
                    self.expire(timer);
                }
            }
        }
    }

    /// Ends every countdown that refers to a timer.
    pub(super) fn expire(&mut self, timer: usize) {
        let elapsed = Elapsed {
            own: 0,
            real: 0,
            ends: handle(timer),
        };
        for owner in owners(self.program()) {
            self.pass_on(owner, elapsed);
        }
    }

    /// Moves a clock by the duration with index `by`, backwards if that is negative.
    pub(in crate::interpreter) fn shift_timers(&mut self, timing: &Timing, clock: u8, by: i32) {
        if let Some(ahead) = self.skews(timing).after_jump(clock, by > 0) {
            self.state.clocks.all[usize::from(clock)].ahead = ahead;
        }
        shift_timers(&mut self.state.timers, timing, clock, by);
    }
}
