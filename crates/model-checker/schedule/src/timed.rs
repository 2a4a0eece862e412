//! Executes a plan (a parsed schedule) in a model with real durations, as a discrete-event simulation.
//!
//! At each instant, the planned events come first. Next come the events that happen as early as possible or that a deadline forces,
//! and then the clients' steps. Time then advances to the next instant of the plan or of a timer.
//!
//! - `self.tick` is the current time in nanoseconds, and `step` is the model's `time.step`, the longest time that a ready thread
//!   takes for its next step.
//! - A timer's `Site` says what the timer measures. A timer is *due* when it has reached its deadline, so that time cannot pass
//!   before its event.
//! - A client's `Intent` is what the plan prescribes for it now: to be absent, to be paused, to take its next step (`Act`), or to
//!   take a *written* step, which the schedule names (`Take`). A `Gap` is a time between written steps.

use fencepost_language::program::{ClientId, ThreadId};
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::interpreter::{Event, ThreadStatus, TimeEvent, runs_rule};

use crate::deadlines::{awaits_due_timer, due_sites};
use crate::executor::Executor;
use crate::obstacle::{Obstacle, Reason, SchedulePart};
use crate::plan::{ClientSchedule, Intent};

/// The limit on the events of a run. With a step of 10 ms, a client that is always busy takes 120,000 in ten minutes.
const MAX_STEPS: usize = 500_000;

impl Executor<'_> {
    /// Runs the plan. It stops without an error at a run-time error of the model, which the later replay reports.
    pub(super) fn run_timed(&mut self, step: u64) -> Result<(), Obstacle> {
        while !self.has_failed && self.plan.until != Some(self.tick) {
            if self.events.len() >= MAX_STEPS {
                return Err(Obstacle {
                    client: self.unfinished_client(),
                    tick: self.tick,
                    spot: SchedulePart::Client,
                    reason: Reason::TooManySteps(MAX_STEPS),
                    last: None,
                    is_timed: true,
                });
            }
            if self.fire_next(step)? {
                continue;
            }
            self.check_instant()?;
            if self.is_over() {
                return self.check_pauses_used();
            }
            let delay = self.next_delay(step).ok_or_else(|| self.no_end())?;
            self.tick += delay.duration();
            self.alternatives.clear();
            self.fire(delay);
        }
        Ok(())
    }

    /// Executes the next event of this instant. Returns false if nothing was left to do.
    fn fire_next(&mut self, step: u64) -> Result<bool, Obstacle> {
        if self.fire_scheduled_event() {
            return Ok(true);
        }
        let enabled = self.enabled();
        let early = match enabled.first() {
            // The first event chooses the initial state. Prefer the state with accurate clocks.
            Some(Event::Begin { .. }) => self.true_time(&enabled),
            _ => self
                .planned_pause(&enabled)
                .or_else(|| enabled.iter().find(|it| self.is_early(it, step)).cloned()),
        };
        if let Some(event) = early.or_else(|| self.forced(&enabled)) {
            self.fire(event);
            return Ok(true);
        }
        let before = self.events.len();
        for client in &self.plan.order {
            self.wake(*client);
            if self.events.len() == before {
                self.timed_turn(*client, step)?;
            }
            if self.events.len() > before {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// A pause that the plan prescribes and that can begin now. The pause of a blocked client becomes enabled only when the client is
    /// ready.
    fn planned_pause(&self, enabled: &[Event]) -> Option<Event> {
        let clients = self
            .plan
            .order
            .iter()
            .filter(|it| matches!(self.intent(**it), Intent::Paused(_)));
        clients
            .map(|it| Event::Pause(self.pause_target(*it)))
            .find(|it| enabled.contains(it))
    }

    /// The thread's client, if the thread is the client's first thread. Only that thread follows the client's schedule.
    fn planned_client(&self, thread: ThreadId) -> Option<ClientId> {
        Some(self.model.program.client_of(thread)).filter(|it| self.thread_of(*it) == thread)
    }

    /// Whether at least the time `step` has passed since the thread's last step.
    fn may_step(&self, thread: ThreadId, step: u64) -> bool {
        self.stepped_at[usize::from(thread)].is_none_or(|last| last + step <= self.tick)
    }

    /// Whether the event happens as soon as it is enabled.
    fn is_early(&self, event: &Event, step: u64) -> bool {
        match *event {
            // A wait of variable length lasts until the client's next written step.
            Event::Time(TimeEvent::Expiry(timer)) => match self.node.state.timers[timer].site {
                Site::Wait(thread) => self.planned_client(thread).is_none_or(|it| {
                    !matches!(self.intent(it), Intent::Gap | Intent::Absent)
                        && !self.has_taken_written_step(it)
                }),
                _ => true,
            },
            Event::Deliver { .. } => !self.is_held_back(event),
            Event::Act { thread, .. } => {
                self.planned_client(thread).is_none() && self.may_step(thread, step)
            }
            Event::Arrive { .. } | Event::Proceed { .. } | Event::Handle { .. } => true,
            _ => false,
        }
    }

    /// Whether a delivery must wait for an entry of `happens`: the schedule lists it for later, it discards a reply, or it is a
    /// fault.
    fn is_held_back(&self, event: &Event) -> bool {
        self.is_scheduled_later(event)
            || self.node.state.ignores_reply(&self.model.program, event)
            || self
                .product
                .told(&self.node, event)
                .is_ok_and(|it| it.faults > 0)
    }

    /// Whether the client has already taken the step that is written for this instant, that is, less than a nanosecond ago.
    fn has_taken_written_step(&self, client: ClientId) -> bool {
        matches!(self.intent(client), Intent::Take(_)) && !self.may_step(self.thread_of(client), 1)
    }

    /// An event that is not a client's step, and without which time cannot pass.
    fn forced(&self, enabled: &[Event]) -> Option<Event> {
        let (program, state) = (&self.model.program, &self.node.state);
        let due = due_sites(program, state).len();
        let mut candidates = enabled.iter().filter(|it| {
            runs_rule(program, it)
                || matches!(it, Event::Deliver { .. } | Event::Heal)
                || matches!(it.as_time(), Some(TimeEvent::Expiry(_)))
        });
        // The second result of `untimed_events` says whether time may pass.
        let is_urgent = !self.product.untimed_events(&self.node).1;
        let meets_deadline = |event: &Event| {
            due > 0
                && self
                    .product
                    .step(&self.node, event)
                    .map_or(true, |it| due_sites(program, &it.state).len() < due)
        };
        // Messages that are sent together share a timer, which outlives the first delivery.
        let is_awaited = |event| awaits_due_timer(program, state, event) == Some(true);
        candidates
            .find(|it| is_urgent || meets_deadline(it) || is_awaited(*it))
            .cloned()
    }

    /// Fires at most one event of the client.
    fn timed_turn(&mut self, client: ClientId, step: u64) -> Result<(), Obstacle> {
        let thread = self.thread_of(client);
        let is_ready = !self.acts_of(client).is_empty();
        let is_due = due_sites(&self.model.program, &self.node.state).contains(&Site::Step(thread));
        let pause = Event::Pause(self.pause_target(client));
        match self.intent(client) {
            Intent::Act if is_ready && self.may_step(thread, step) => self.turn(client)?,
            Intent::Take(_) if is_ready && !self.has_taken_written_step(client) => {
                self.turn(client)?;
            }
            Intent::Absent if is_due => self.absent(client)?,
            Intent::Gap if is_due && self.is_in_a_call(client) => self.continue_after_reply(client),
            Intent::Gap if is_due && self.is_enabled(&pause) => self.fire(pause),
            Intent::Gap if is_due => {
                return Err(self.obstacle(client, self.gap(client), self.no_pause(client)));
            }
            _ => {}
        }
        Ok(())
    }

    /// Fails if something that the plan prescribes for this instant has not happened.
    fn check_instant(&mut self) -> Result<(), Obstacle> {
        self.check_events_fired()?;
        for client in self.plan.order.iter().copied() {
            let must_resume = due_sites(&self.model.program, &self.node.state)
                .contains(&Site::Pause(self.pause_target(client)));
            let is_blocked = !self.is_up(client)
                || !self.is_due(client) && matches!(self.status(client), ThreadStatus::Next(_));
            let (spot, reason) = match self.intent(client) {
                Intent::Take(_) if !self.has_taken_written_step(client) => {
                    return self.turn(client);
                }
                Intent::Act
                    if self.stepped_at[usize::from(self.thread_of(client))].is_none()
                        && matches!(self.status(client), ThreadStatus::Coming(_)) =>
                {
                    (SchedulePart::Client, self.no_act(client))
                }
                Intent::Paused(at) if must_resume => (SchedulePart::Pause(at), Reason::TooLong),
                Intent::Paused(at) if !self.is_paused(client) && !is_blocked => {
                    (SchedulePart::Pause(at), self.no_pause(client))
                }
                Intent::Gap if must_resume => (self.gap(client), Reason::TooLong),
                _ => continue,
            };
            return Err(self.obstacle(client, spot, reason));
        }
        Ok(())
    }

    /// The delay until something can happen; `None` if nothing ever will.
    fn next_delay(&self, step: u64) -> Option<Event> {
        let mut instants: Vec<u64> = self
            .plan
            .happens
            .iter()
            .map(|it| it.tick)
            .chain(self.plan.until)
            .collect();
        for schedule in &self.plan.courses {
            match schedule {
                ClientSchedule::Away => {}
                ClientSchedule::Free(free) => {
                    instants.push(free.arrives);
                    instants.extend(
                        free.pauses
                            .iter()
                            .flat_map(|it| [Some(it.from), it.to])
                            .flatten(),
                    );
                }
                ClientSchedule::Steps(steps) => instants.extend(steps.iter().map(|it| it.tick)),
            }
        }
        for event in self.enabled() {
            match event {
                Event::Act { thread, .. } => {
                    instants.extend(self.stepped_at[usize::from(thread)].map(|it| it + step));
                }
                // The listed delays lead to the timers' bounds.
                _ if !self.node.state.timers.is_empty() => {
                    instants.push(self.tick + event.duration());
                }
                _ => {}
            }
        }
        let next = instants.into_iter().filter(|it| *it > self.tick).min()?;
        let delay = Event::Time(TimeEvent::Delay((next - self.tick).try_into().ok()?));
        self.product.choice(&self.node, &delay).map(|_| delay)
    }
}
