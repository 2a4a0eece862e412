//! The state of a schedule in execution: current model state, path so far and each client's progress.
//!
//! A *schedule* is a file that fixes one execution of a model, and the `Plan` is its parsed form. Its *intent* is what it prescribes
//! for a client in one tick. A *round* is one run of a client's program. The `Product` is the model's interpreter together with the
//! monitors of its properties. An event is *enabled* if the model allows it in the current state, and to *fire* it is to execute it. A
//! thread's `rests` are its yield points, at which one step ends and the next begins.

use std::cell::OnceCell;

use fencepost_language::program::{ClientId, Machine, PauseTarget, Sender, ThreadId};
use fencepost_loader::Model;
use fencepost_semantics::interpreter::{Event, Observation, Product, ProductState, ThreadStatus};

use crate::obstacle::{Obstacle, Reason, SchedulePart};
use crate::plan::{Intent, Plan};

pub(super) struct Executor<'a> {
    pub(super) model: &'a Model,
    pub(super) product: Product,
    pub(super) plan: &'a Plan,
    /// The current state of the model and of its monitors.
    pub(super) node: ProductState,
    /// The enabled events of `node`. They are cached, because listing them executes each event.
    pub(super) enabled: OnceCell<Vec<Event>>,
    pub(super) tick: u64,
    pub(super) rounds_done: Vec<u16>,
    /// For each entry of `Plan::happens`, whether it has fired.
    pub(super) fired: Vec<bool>,
    /// Events that were enabled in this tick, to suggest if a scheduled one is not.
    pub(super) alternatives: Vec<String>,
    pub(super) was_paused: Vec<bool>,
    pub(super) events: Vec<Event>,
    /// When each thread last took a step.
    pub(super) stepped_at: Vec<Option<u64>>,
    /// Whether an event has raised a model error.
    pub(super) has_failed: bool,
}

impl Executor<'_> {
    pub(super) fn thread_of(&self, client: ClientId) -> ThreadId {
        self.model.program.clients[client].threads.start
    }

    /// Chooses what to pause in order to pause a client: the client alone, or its whole machine (its node). A pause that is already in
    /// effect is kept. Otherwise the machine is chosen if the model does not allow pausing the client alone, or if the plan stops all
    /// clients on that machine and the model allows pausing it.
    pub(super) fn pause_target(&self, client: ClientId) -> PauseTarget {
        let program = &self.model.program;
        let targets @ [node, alone] = program.pauses_of_client(client);
        let mut paused = self.node.state.paused.iter().map(|it| it.of);
        paused.find(|it| targets.contains(it)).unwrap_or_else(|| {
            let stops_all = program
                .clients_paused_by(node)
                .all(|it| matches!(self.intent(it), Intent::Paused(_) | Intent::Gap));
            if !program.allows_pause(&[alone]) || stops_all && program.allows_pause(&[node]) {
                node
            } else {
                alone
            }
        })
    }

    pub(super) fn status(&self, client: ClientId) -> ThreadStatus {
        self.node
            .state
            .stands(&self.model.program, self.thread_of(client))
    }

    pub(super) fn is_due(&self, client: ClientId) -> bool {
        self.node
            .state
            .is_due(&self.model.program, self.thread_of(client))
    }

    pub(super) fn is_paused(&self, client: ClientId) -> bool {
        self.node
            .state
            .pause_of(&self.model.program, self.thread_of(client))
            .is_some()
    }

    pub(super) fn is_up(&self, client: ClientId) -> bool {
        let node = self.model.program.clients[client].node;
        self.node.state.is_up(Machine::Node(node))
    }

    pub(super) fn is_in_a_call(&self, client: ClientId) -> bool {
        let own = self.thread_of(client);
        let links = self.model.program.network.links.iter();
        let mut own = links
            .zip(&self.node.state.messages)
            .filter(|(link, _)| link.from == Sender::of(own));
        own.any(|(_, messages)| messages.iter().any(|message| message.is_awaited))
    }

    /// Returns the label of the first step of a client's program.
    pub(super) fn label_after_arrival(&self, client: ClientId) -> String {
        let program = &self.model.program;
        let mut yield_points = program.thread_code(self.thread_of(client)).rests.iter();
        yield_points
            .find_map(|it| it.label.clone())
            .unwrap_or_default()
    }

    pub(super) fn intent(&self, client: ClientId) -> Intent {
        self.intent_at(client, self.tick)
    }

    pub(super) fn intent_at(&self, client: ClientId, tick: u64) -> Intent {
        let client = usize::from(client);
        self.plan.courses[client].intent(tick, self.rounds_done[client])
    }

    pub(super) fn enabled(&self) -> Vec<Event> {
        self.enabled
            .get_or_init(|| self.product.events(&self.node))
            .clone()
    }

    pub(super) fn is_enabled(&self, event: &Event) -> bool {
        self.enabled().contains(event)
    }

    /// The ways to complete an event. A schedule never stops at a label that takes no time, so a step that ends there
    /// is followed by the thread's next one.
    pub(super) fn completions(&self, event: Event) -> Vec<Vec<Event>> {
        if let Event::Act { thread: own, .. } = event
            && self.product.continues(&self.node, &event)
            && let Ok(step) = self
                .product
                .step_for_people(&self.node, &event, &mut Vec::new())
        {
            let next = self.product.events(&step.node).into_iter();
            let next = next.filter(|it| matches!(it, Event::Act { thread, .. } if *thread == own));
            let completions: Vec<_> = next.map(|it| vec![event.clone(), it]).collect();
            if !completions.is_empty() {
                return completions;
            }
        }
        vec![vec![event]]
    }

    pub(super) fn fire(&mut self, event: Event) {
        let first = self.completions(event).swap_remove(0);
        self.fire_completed(first);
    }

    /// Fires one of the [`Executor::completions`] of an event.
    pub(super) fn fire_completed(&mut self, events: Vec<Event>) {
        fencepost_memory::checkpoint();
        let client = match events[0] {
            Event::Act { thread, .. } => {
                self.stepped_at[usize::from(thread)] = Some(self.tick);
                Some(self.model.program.threads[thread].client)
            }
            _ => None,
        };
        let was_mid_round =
            client.is_some_and(|client| self.is_at_first_step(client) == Some(false));
        let mut seen = Vec::new();
        for event in &events {
            // The later replay reports any model error in this step.
            match self.product.step_for_people(&self.node, event, &mut seen) {
                Ok(step) => (self.node, self.enabled) = (step.node, OnceCell::new()),
                Err(_) => self.has_failed = true,
            }
        }
        // `Rests` is observed when a thread that asks for the lock has stopped or is at `wait any`. That ends its client's round.
        let yielded_at = |seen: &Observation| match seen {
            Observation::Rests(client) => Some(*client),
            _ => None,
        };
        let yielded: Vec<_> = seen.iter().filter_map(yielded_at).collect();
        for client in &yielded {
            self.rounds_done[usize::from(*client)] += 1;
        }
        // A round can end without a `Rests` observation, if the client never waits or requests no lock.
        if let Some(client) = client
            && !yielded.contains(&client)
            && was_mid_round
            && (self.is_at_first_step(client) == Some(true)
                || self.status(client) == ThreadStatus::Away)
        {
            self.rounds_done[usize::from(client)] += 1;
        }
        self.events.extend(events);
    }

    /// Returns `None` if the client has not arrived or has finished.
    fn is_at_first_step(&self, client: ClientId) -> Option<bool> {
        match self.status(client) {
            ThreadStatus::Next(label) => Some(label == self.label_after_arrival(client)),
            ThreadStatus::Away | ThreadStatus::Coming(_) | ThreadStatus::Done => None,
        }
    }

    pub(super) fn obstacle(
        &self,
        client: ClientId,
        spot: SchedulePart,
        reason: Reason,
    ) -> Obstacle {
        Obstacle {
            client,
            tick: self.tick,
            spot,
            reason,
            last: Obstacle::last_step(self.model, &self.events, client),
            is_timed: self.model.program.timing.is_some(),
        }
    }
}
