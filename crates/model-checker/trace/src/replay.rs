//! Builds a [`Trace`] by running a list of events through the interpreter, and tracks absolute time, data values and grants on the
//! way.
//!
//! A search replaces counters such as fencing tokens by their ranks, so that it has fewer states. The replay uses `step_for_people`,
//! which keeps the real numbers. A *lasso* is a trace that ends in a cycle that repeats forever. A *promise* is one server's lease,
//! which stays valid even if the server forgets it. A *grant* begins when a client has promises from a *quorum*, that is, from enough
//! servers.

use std::sync::Arc;

use fencepost_language::program::{ClientId, LockId, Program};
use fencepost_semantics::choice::Choice;
use fencepost_semantics::exact_rates;
use fencepost_semantics::interpreter::{Event, ModelError, Observation, Product, ProductState};

use super::leases::{LeaseTracker, lease_of};

use super::{Frame, Grant, LeaseInterval, Step, Trace, contents, copies, time};

impl Trace {
    /// Replays a path from the initial state. For a lasso, `loop_from` is where the cycle starts.
    ///
    /// # Errors
    ///
    /// If an event raises a model error.
    pub fn replay(
        model: &Product,
        events: &[Event],
        loop_from: Option<usize>,
    ) -> Result<Trace, ModelError> {
        Trace::replay_from(model, model.initial(), events, loop_from)
    }

    /// Replays from any state, with an empty history.
    pub(super) fn replay_from(
        model: &Product,
        node: ProductState,
        events: &[Event],
        loop_from: Option<usize>,
    ) -> Result<Trace, ModelError> {
        Replay::new(model, node).run(events, loop_from)
    }

    /// Replays other events after the first `length` steps. The result has only the new steps, so it can describe them
    /// and their states, but not be drawn.
    ///
    /// # Errors
    ///
    /// If an event raises a model error.
    pub fn branch(&self, length: usize, events: &[Event]) -> Result<Trace, ModelError> {
        let replay = Replay {
            model: &self.model,
            program: self.program(),
            now: self.before(length).clone(),
            tick: self.time_before(length),
            leases: self.leases_before(length),
            has_signalled: false,
        };
        replay.run(events, None)
    }

    fn leases_before(&self, position: usize) -> LeaseTracker {
        let mut leases = LeaseTracker::of(self.program());
        for step in &self.steps[..position] {
            leases.record_all(self.program(), step.seen_at(), &step.seen);
        }
        leases
    }

    /// Replays a path of transition indices, stopping before a model error.
    #[must_use]
    pub fn of_choices(model: &Product, choices: &[Choice], loop_from: Option<usize>) -> Trace {
        let mut events = Vec::with_capacity(choices.len());
        let mut node = model.initial();
        for choice in choices {
            let Some(event) = model.event(&node, *choice) else {
                break;
            };
            let Ok(stepped) = model.step_for_people(&node, &event, &mut Vec::new()) else {
                break;
            };
            node = stepped.node;
            events.push(event);
        }
        Trace::replay(model, &events, loop_from).unwrap_or_else(|_| Trace::beginning(model))
    }

    /// The empty trace.
    #[must_use]
    pub fn beginning(model: &Product) -> Trace {
        Trace {
            model: model.clone(),
            initial: Frame::first(&model.world.program, model.initial()),
            steps: Vec::new(),
            loop_from: None,
            leases: Vec::new(),
        }
    }

    /// The prefix that ends with the step at `position`.
    #[must_use]
    pub fn until(&self, position: usize) -> Trace {
        let steps = self.steps[..=position].to_vec();
        let leases = self.leases_before(position + 1);
        Trace {
            model: self.model.clone(),
            initial: self.initial.clone(),
            steps,
            loop_from: None,
            leases: leases.intervals,
        }
    }
}

/// The two ways of counting a client's leases towards a quorum. The first counts every promise that is in force, and the second counts
/// only the leases that their servers still record.
///
/// A grant begins when a client gains a quorum by either count, so it also begins when a client regains leases that the servers had
/// lost.
const QUORUMS: [fn(&LeaseInterval) -> bool; 2] = [|_| true, |lease| lease.ended.is_none()];

/// The state of a replay between two steps.
pub(super) struct Replay<'a> {
    model: &'a Product,
    program: &'a Program,
    now: Frame,
    tick: u64,
    leases: LeaseTracker,
    /// Whether the last step has emitted a signal.
    pub has_signalled: bool,
}

impl<'a> Replay<'a> {
    pub(super) fn new(model: &'a Product, node: ProductState) -> Replay<'a> {
        let program = &model.world.program;
        Replay {
            model,
            program,
            now: Frame::first(program, node),
            tick: 0,
            leases: LeaseTracker::of(program),
            has_signalled: false,
        }
    }

    fn run(mut self, events: &[Event], loop_from: Option<usize>) -> Result<Trace, ModelError> {
        let initial = self.now.clone();
        let mut steps = Vec::with_capacity(events.len());
        for event in events {
            steps.push(self.step(&steps, event)?);
        }
        Ok(self.into_trace(initial, steps, loop_from))
    }

    pub(super) fn into_trace(
        self,
        initial: Frame,
        steps: Vec<Step>,
        loop_from: Option<usize>,
    ) -> Trace {
        Trace {
            model: self.model.clone(),
            initial,
            // An empty cycle is not a lasso.
            loop_from: loop_from.filter(|from| *from < steps.len()),
            steps,
            leases: self.leases.intervals,
        }
    }

    /// Executes one event after the `earlier` steps.
    pub(super) fn step(&mut self, earlier: &[Step], event: &Event) -> Result<Step, ModelError> {
        fencepost_memory::checkpoint();
        let tick = self.tick;
        let mut seen = Vec::new();
        let before = QUORUMS.map(|counts| self.holding(counts));
        self.move_clocks(event);
        self.tick += event.duration();
        let stepped = self
            .model
            .step_for_people(&self.now.node, event, &mut seen)?;
        let signals = self.model.signals(&self.now.node, event)?;
        self.has_signalled = !signals.is_empty();
        self.now.node = stepped.node;
        // If the step writes a value that was read in an earlier step, the write must be based on the value of that earlier step.
        if let Event::Act { thread, .. } = *event
            && let client = self.program.client_of(thread)
            && let Some((read, data)) =
                copies::source_of_write(self.program, earlier, client, &stepped.lines)
        {
            let value = earlier[read].after.values[usize::from(data)].clone();
            self.now.memory[usize::from(thread)][usize::from(data)] = Some(value);
        }
        contents::follow(self.program, &mut self.now, &seen, &signals);
        seen.iter().for_each(|it| self.record(it));
        self.leases.record_all(self.program, self.tick, &seen);
        Ok(Step {
            tick,
            event: event.clone(),
            faults: stepped.faults,
            began: self.began(earlier.len(), &before),
            lines: stepped.lines,
            seen,
            violated: self.now.node.violated,
            after: Arc::new(self.now.clone()),
        })
    }

    /// Advances the reading of each clock by the duration of the event, at the clock's own rate.
    fn move_clocks(&mut self, event: &Event) {
        if event.duration() == 0 {
            return;
        }
        let clocks = self.program.adversary.clocks.all.iter();
        let state = self.now.node.state.clocks.all.iter();
        for ((clock, state), shown) in clocks.zip(state).zip(&mut self.now.clocks) {
            let rate = exact_rates::rate(clock, state.beat);
            // Rounding absolute readings keeps the error from accumulating.
            let reading = |time| i128::from(time) * i128::from(rate.own) / i128::from(rate.of);
            let moves = match self.program.timing {
                Some(_) => reading(self.tick + event.duration()) - reading(self.tick),
                None => clock.beats[usize::from(state.beat)].moves.into(),
            };
            *shown = shown.saturating_add(moves.try_into().unwrap_or(i64::MAX));
        }
    }

    /// Per lock, the clients with a quorum of live leases that satisfy `counts`.
    fn holding(&self, counts: fn(&LeaseInterval) -> bool) -> Vec<Vec<ClientId>> {
        let locks = self.program.locks.iter_enumerated();
        let holds = |lock: LockId, quorum: u8, client: ClientId| {
            self.leases
                .live(lock, client, self.tick)
                .filter(|it| counts(it))
                .count()
                >= usize::from(quorum)
        };
        let clients = || self.program.clients.keys();
        locks
            .map(|(lock, it)| {
                clients()
                    .filter(|client| holds(lock, it.quorum, *client))
                    .collect()
            })
            .collect()
    }

    /// The grants that begin in the step at `position`. `before` has the holders before the step, indexed by the entry of `QUORUMS`
    /// and then by lock.
    fn began(&self, position: usize, before: &[Vec<Vec<ClientId>>; 2]) -> Vec<Grant> {
        let mut began = Vec::new();
        let now = QUORUMS.map(|counts| self.holding(counts));
        for (lock, holders) in LockId(0).onwards().zip(&now[0]) {
            let at = usize::from(lock);
            let is_new = |client: &ClientId| {
                now.iter()
                    .zip(before)
                    .any(|(now, before)| now[at].contains(client) && !before[at].contains(client))
            };
            for client in holders.iter().copied().filter(is_new) {
                let leases = self.leases.live(lock, client, self.tick);
                let servers: Vec<_> = leases.map(|lease| (lease.server, lease.token)).collect();
                let shown = self.now.tokens[usize::from(client)][usize::from(lock)];
                let highest = servers.iter().filter_map(|(_, token)| *token).max();
                began.push(Grant {
                    lock,
                    client,
                    token: shown.or(highest),
                    servers,
                    step: position,
                    tick: self.tick,
                });
            }
        }
        began
    }

    /// Applies an observation to the current state's holders, tokens, clocks and pauses, and to what its clients believe.
    fn record(&mut self, observation: &Observation) {
        let now = &mut self.now;
        if let Some((lock, server, client)) = lease_of(observation) {
            let field = Frame::field(self.program, lock, server, client);
            let holders = &mut now.holders[usize::from(lock)];
            match observation {
                Observation::Granted { .. } | Observation::Joined { .. } => {
                    holders[field] = Some(client);
                }
                Observation::Cleared { .. } | Observation::Expired { .. } => holders[field] = None,
                _ => {}
            }
        }
        match *observation {
            Observation::Held {
                client,
                lock,
                token,
                now: believes,
            } => {
                now.believes[usize::from(client)][usize::from(lock)] = believes;
                now.tokens[usize::from(client)][usize::from(lock)] = token;
            }
            Observation::Believes {
                client,
                lock,
                now: believes,
            } => {
                now.believes[usize::from(client)][usize::from(lock)] = believes;
            }
            Observation::Dropped(client, lock) => {
                now.believes[usize::from(client)][usize::from(lock)] = false;
                now.tokens[usize::from(client)][usize::from(lock)] = None;
            }
            Observation::ClockSet {
                clock, ahead: by, ..
            }
            | Observation::Jumped { clock, by } => {
                now.clocks[usize::from(clock)] += time::signed(self.program, by);
            }
            Observation::Paused(of) => now.paused.push(of),
            Observation::Resumed(of) => now.paused.retain(|other| *other != of),
            _ => {}
        }
    }
}
