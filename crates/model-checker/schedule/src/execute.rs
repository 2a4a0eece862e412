//! The tick loop that turns a [`Plan`] into a path of the model, or stops at the first [`Obstacle`].
//!
//! A plan is a parsed schedule, which says when each client arrives, steps and pauses. A *path* is a list of the model's events, and
//! an event is *enabled* if the model allows it in the current state. A *tick* is the model's unit of time. A *timed* model has real
//! durations instead, and `timed.rs` has its loop.
//!
//! In each tick, the plan gives each client an `Intent`: to be absent, to be paused, to take its next step (`Act`), or to take a step
//! that the schedule names (`Take`). A `Gap` is a tick for which a list of steps has no entry, so that a client in the middle of its
//! program is paused. A *round* is one run of a client's program. A `spot` is the part of the schedule that an error points to.

use std::cell::OnceCell;

use fencepost_language::program::{ClientId, Ticks};
use fencepost_loader::Model;
use fencepost_semantics::interpreter::{Event, Product, ThreadStatus};
use fencepost_semantics::property::CheckSet;

use crate::executor::Executor;
use crate::obstacle::{Obstacle, Reason, SchedulePart};
use crate::plan::{ClientSchedule, Intent, Plan};

/// A run that has not ended by this tick is an error. The limit exceeds the sum of the longest lease, the latest arrival and the
/// longest pause that can be specified.
const MAX_TICKS: u64 = 50_000;

/// Executes the plan and returns its events, each enabled in its state.
///
/// A tick starts with background events. Unless scheduled otherwise, messages arrive as early as
/// possible and clocks are accurate. Then clients resume, and each acts or pauses in plan order. An
/// acquire reaches every server. A client's first thread follows the plan; the others run as early as
/// possible.
///
/// In a timed model, a thread steps as soon as it is ready, but at most once per `time.step`.
///
/// # Errors
/// If the model does not allow the plan, or the run does not terminate.
pub fn execute(model: &Model, plan: &Plan) -> Result<Vec<Event>, Obstacle> {
    let product = Product::new(&model.program, CheckSet::EMPTY);
    let mut executor = Executor {
        node: product.initial(),
        enabled: OnceCell::new(),
        product,
        model,
        plan,
        tick: 0,
        rounds_done: vec![0; model.program.clients.len()],
        fired: vec![false; plan.happens.len()],
        alternatives: Vec::new(),
        was_paused: vec![false; model.program.clients.len()],
        events: Vec::new(),
        stepped_at: vec![None; model.program.threads.len()],
        has_failed: false,
    };
    let result = match &model.program.timing {
        Some(timing) => executor.run_timed(timing.step.unsigned_abs()),
        None => executor.run(),
    };
    result.map_err(|obstacle| executor.stopped_time().unwrap_or(obstacle))?;
    Ok(executor.events)
}

impl Executor<'_> {
    /// Runs a model that counts ticks, until the schedule is over.
    fn run(&mut self) -> Result<(), Obstacle> {
        loop {
            self.begin_tick();
            for client in &self.plan.order {
                self.wake(*client);
            }
            for client in &self.plan.order {
                self.turn(*client)?;
                while self.fire_scheduled_event() {}
            }
            self.check_events_fired()?;
            if self.plan.until == Some(self.tick + 1) || self.is_over() {
                return self.check_pauses_used();
            }
            if self.tick == MAX_TICKS {
                return Err(self.no_end());
            }
            self.run_background();
            if !self.is_enabled(&Event::Tick) {
                self.stopped_time().map_or(Ok(()), Err)?;
            }
            let clients = self.model.client_ids();
            self.was_paused = clients.map(|client| self.is_paused(client)).collect();
            self.fire(Event::Tick);
            self.tick += 1;
        }
    }

    /// The model error, if the schedule has run into a cycle in which time cannot pass.
    fn stopped_time(&self) -> Option<Obstacle> {
        let stopped = self.product.stopped_time(&self.node)?;
        Some(Obstacle {
            tick: self.tick,
            ..Obstacle::of_model(self.model, &[], &stopped.error)
        })
    }

    /// Ends the client's pause if the plan lets the client step in this tick.
    pub(super) fn wake(&mut self, client: ClientId) {
        let is_awake = matches!(self.intent(client), Intent::Act | Intent::Take(..));
        let resume = Event::Resume(self.pause_target(client));
        if is_awake && self.is_enabled(&resume) {
            self.fire(resume);
        }
    }

    /// Does what the plan prescribes for the client in this tick.
    pub(super) fn turn(&mut self, client: ClientId) -> Result<(), Obstacle> {
        let is_away = matches!(
            self.status(client),
            ThreadStatus::Away | ThreadStatus::Coming(_) | ThreadStatus::Done
        );
        match self.intent(client) {
            Intent::Take(position) if !self.is_up(client) => {
                Err(self.obstacle(client, SchedulePart::Step(position), Reason::IsDown))
            }
            _ if !self.is_up(client) => Ok(()),
            Intent::Absent => self.absent(client),
            Intent::Paused(position) => self.keep_paused(client, SchedulePart::Pause(position)),
            Intent::Gap if is_away => Ok(()),
            Intent::Gap if self.is_in_a_call(client) => {
                self.continue_after_reply(client);
                Ok(())
            }
            Intent::Gap => self.keep_paused(client, self.gap(client)),
            Intent::Act => self.act(client, SchedulePart::Client),
            Intent::Take(position) => match self.step_by_description(client, position) {
                Some(step) => {
                    self.fire_completed(step);
                    Ok(())
                }
                None => {
                    self.is_next(client, position)?;
                    self.act(client, SchedulePart::Step(position))
                }
            },
        }
    }

    /// Fails if the model requires the idle client to act.
    pub(super) fn absent(&self, client: ClientId) -> Result<(), Obstacle> {
        if !self.is_due(client) {
            return Ok(());
        }
        let reason = match self.rounds_done[usize::from(client)] {
            0 => Reason::HasArrived,
            _ => Reason::BeginsAgain,
        };
        Err(self.obstacle(client, SchedulePart::Client, reason))
    }

    /// Makes sure that the client does not step in this tick, by starting a pause if necessary.
    fn keep_paused(&mut self, client: ClientId, spot: SchedulePart) -> Result<(), Obstacle> {
        let pause = Event::Pause(self.pause_target(client));
        if self.is_paused(client) {
            return Ok(());
        }
        if self.is_blocked(client) && !self.is_enabled(&pause) {
            return Ok(()); // Already blocked until a reply or a timeout.
        }
        if self.was_paused[usize::from(client)] && self.pause_has_expired(client, spot) {
            return Err(self.obstacle(client, spot, Reason::TooLong));
        }
        if self.is_enabled(&pause) {
            self.fire(pause);
            return Ok(());
        }
        let reason = self.no_pause(client);
        Err(self.obstacle(client, spot, reason))
    }

    /// Whether this pause began earlier and the model has already ended it.
    fn pause_has_expired(&self, client: ClientId, spot: SchedulePart) -> bool {
        let before = self
            .tick
            .checked_sub(1)
            .map(|tick| self.intent_at(client, tick));
        match (spot, before) {
            (SchedulePart::Pause(now), Some(Intent::Paused(before))) => now == before,
            (SchedulePart::Pause(_), _) => false,
            // The previous tick was part of the same gap.
            (_, Some(Intent::Gap)) => true,
            _ => false,
        }
    }

    /// The reason why the client cannot be paused now.
    pub(super) fn no_pause(&self, client: ClientId) -> Reason {
        match self.status(client) {
            ThreadStatus::Away | ThreadStatus::Coming(_)
                if self.rounds_done[usize::from(client)] == 0 =>
            {
                Reason::PausedBeforeArrival
            }
            ThreadStatus::Away | ThreadStatus::Coming(_) | ThreadStatus::Done => {
                Reason::PausedAfterEnd
            }
            ThreadStatus::Next(_) if self.model.has_pauses() && !self.model.is_pausable(client) => {
                Reason::NotPausable
            }
            ThreadStatus::Next(_) => Reason::NoPausesLeft,
        }
    }

    fn act(&mut self, client: ClientId, spot: SchedulePart) -> Result<(), Obstacle> {
        // The first enabled alternative reaches every server.
        match self.acts_of(client).into_iter().next() {
            Some(act) => {
                self.fire(act);
                Ok(())
            }
            None if spot == SchedulePart::Client && self.has_no_step(client) => Ok(()),
            None if spot == SchedulePart::Client && self.has_ended(client) => Ok(()),
            None => Err(self.obstacle(client, spot, self.no_act(client))),
        }
    }

    /// Lets a client that is inside a call continue if it can, although the schedule does not have a step for this tick.
    pub(super) fn continue_after_reply(&mut self, client: ClientId) {
        if let Some(act) = self.acts_of(client).into_iter().next() {
            self.fire(act);
        }
    }

    fn is_blocked(&self, client: ClientId) -> bool {
        self.is_in_a_call(client) || self.waits(client) > 0
    }

    /// Whether the client is blocked, or has lost this tick to a restart.
    fn has_no_step(&self, client: ClientId) -> bool {
        let own = self.thread_of(client);
        self.is_blocked(client) || self.node.state.threads[own].acted
    }

    /// Whether a program without rounds has terminated.
    fn has_ended(&self, client: ClientId) -> bool {
        self.status(client) == ThreadStatus::Done && self.rounds_done[usize::from(client)] == 0
    }

    /// The time that the client still has to wait before its next step.
    fn waits(&self, client: ClientId) -> Ticks {
        let own = &self.node.state.threads[self.thread_of(client)];
        match self.status(client) {
            ThreadStatus::Next(_) => own.left,
            ThreadStatus::Away | ThreadStatus::Coming(_) | ThreadStatus::Done => 0,
        }
    }

    /// The reason why the client cannot take a step now.
    pub(super) fn no_act(&self, client: ClientId) -> Reason {
        match self.status(client) {
            ThreadStatus::Coming(ticks) => Reason::ArrivesLater(self.end_of(ticks)),
            ThreadStatus::Next(_) if self.is_in_a_call(client) => Reason::Waits,
            ThreadStatus::Next(_) if self.waits(client) > 0 => {
                Reason::WaitsUntil(self.end_of(self.waits(client)))
            }
            _ => Reason::RoundsAreOver,
        }
    }

    /// The latest time at which a countdown ends.
    fn end_of(&self, countdown: Ticks) -> u64 {
        let program = &self.model.program;
        self.tick
            + match program.timing {
                Some(_) => self.node.state.time_left(program, countdown).unsigned_abs(),
                None => countdown.into(),
            }
    }

    /// Fails if the scheduled step at `position` is not the client's next step.
    fn is_next(&self, client: ClientId, position: usize) -> Result<(), Obstacle> {
        let ClientSchedule::Steps(steps) = &self.plan.courses[usize::from(client)] else {
            return Ok(());
        };
        let step = steps[position].step.clone();
        let next = match self.status(client) {
            ThreadStatus::Next(label) => label,
            ThreadStatus::Away => self.label_after_arrival(client),
            // The client cannot take any step, so there is nothing to compare. `act` reports the reason.
            ThreadStatus::Coming(_) | ThreadStatus::Done => return Ok(()),
        };
        if next == step {
            return Ok(());
        }
        // A label is one word. Text with a space is a description from a timeline, such as "sends save".
        let reason = if step.contains(' ') {
            let others = self.next_step_descriptions(client).into_boxed_slice();
            if others.is_empty() {
                return Ok(()); // `act` reports that no step is enabled.
            }
            Reason::DescriptionMismatch {
                what: step,
                next,
                others,
            }
        } else {
            Reason::NotNext { step, next }
        };
        Err(self.obstacle(client, SchedulePart::Step(position), reason))
    }

    /// The scheduled step that precedes the current gap.
    pub(super) fn gap(&self, client: ClientId) -> SchedulePart {
        let ClientSchedule::Steps(steps) = &self.plan.courses[usize::from(client)] else {
            return SchedulePart::Client;
        };
        steps
            .iter()
            .rposition(|written| written.tick < self.tick)
            .map_or(SchedulePart::Client, SchedulePart::Step)
    }

    /// Whether all clients have finished, all scheduled events have happened, and no message is in flight.
    pub(super) fn is_over(&self) -> bool {
        let mut clients = self.model.client_ids();
        clients.all(|client| self.has_finished(client))
            && self.fired.iter().all(|has| *has)
            && self.node.state.messages.iter().all(Vec::is_empty)
    }

    fn has_finished(&self, client: ClientId) -> bool {
        let schedule = &self.plan.courses[usize::from(client)];
        matches!(schedule, ClientSchedule::Free(_)) && self.has_ended(client)
            || schedule.is_over(self.tick + 1, self.rounds_done[usize::from(client)])
    }

    pub(super) fn unfinished_client(&self) -> ClientId {
        let mut clients = self.model.client_ids();
        let client = clients.find(|client| !self.has_finished(*client));
        client.unwrap_or_default()
    }

    pub(super) fn no_end(&self) -> Obstacle {
        self.obstacle(
            self.unfinished_client(),
            SchedulePart::Client,
            Reason::NoEnd,
        )
    }

    /// Rejects pauses that start after the run ends, which would otherwise be ignored.
    pub(super) fn check_pauses_used(&self) -> Result<(), Obstacle> {
        if self.plan.until.is_some() {
            return Ok(());
        }
        for client in self.model.client_ids() {
            let ClientSchedule::Free(free) = &self.plan.courses[usize::from(client)] else {
                continue;
            };
            if let Some(late) = free.pauses.iter().position(|pause| pause.from > self.tick) {
                return Err(self.obstacle(
                    client,
                    SchedulePart::Pause(late),
                    Reason::PausedAfterEnd,
                ));
            }
        }
        Ok(())
    }
}
