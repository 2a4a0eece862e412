//! A [`Rerun`] is an execution that is built step by step while a counterexample is replayed in another configuration of the model, for
//! example with a fix. It lists and tries the possible next steps, and limits the total number of tries.
//!
//! An *event* is a step that the interpreter offers, and an *actor* is whoever takes it. A *fact* is a part of a step's outcome that
//! both configurations can express, such as a rejected write. A replay must reproduce the *essential* facts. A step is *due* if it must
//! happen before more time can pass. A *timed* program has real durations instead of ticks. In this file, a parameter called `model` is
//! the step of the original counterexample that is to be imitated.

use std::cell::Cell;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{Instruction, Program, ThreadId};
use fencepost_schedule::deadlines::{awaits_due_timer, due_sites};
use fencepost_semantics::exact_rates;
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::interpreter::{
    DeliveryStage, Event, Product, ProductState, State, TimeEvent, runs_action,
};
use fencepost_trace::{Frame, Step, Trace};

use super::actor::Actor;
use super::facts::{self, Fact};
use super::narration::narration;

/// The most steps that one replay may try.
const MAX_TRIES: usize = 30_000;

/// The most alternatives that are tried for one step of an actor.
const MAX_CHOICES: usize = 256;

/// A step with everything by which steps are compared. It is computed from only the state before it, so its cost does not grow with the
/// trace.
#[derive(Clone, Debug)]
pub(super) struct Move {
    pub step: Step,
    pub actor: Actor,
    pub facts: Vec<Fact>,
    pub summary: String,
    /// The number of clocks that this step makes run faster or slower than true time. Only the first step does that.
    drifting: usize,
}

impl Move {
    /// Executes the event in the state `before`. Returns `None` after a model error.
    pub(super) fn new(product: &Product, before: &Frame, event: &Event) -> Option<Move> {
        let start = Trace {
            model: product.clone(),
            initial: before.clone(),
            steps: Vec::new(),
            loop_from: None,
            leases: Vec::new(),
        };
        let mut trace = start.branch(0, std::slice::from_ref(event)).ok()?;
        let clocks = trace.program().adversary.clocks.all.iter();
        let rates = clocks.zip(&trace.steps[0].after.node.state.clocks.all);
        let rates = rates.map(|(clock, state)| exact_rates::rate(clock, state.beat));
        let is_first = matches!(event, Event::Begin { .. });
        Some(Move {
            drifting: rates.filter(|it| is_first && it.own != it.of).count(),
            actor: Actor::of(trace.program(), &before.node.state, event),
            facts: facts::of_step(&trace, 0),
            summary: narration(&trace, 0),
            step: trace.steps.pop()?,
        })
    }

    /// Measures how much this step differs from `model`. Smaller is more alike, and the earlier parts of the tuple count most.
    fn distance(&self, model: &Move) -> impl Ord + use<> {
        let missing = facts::missing(&model.facts, &self.facts);
        (
            missing.iter().filter(|it| it.is_essential()).count(),
            missing.len(),
            self.step.faults.abs_diff(model.step.faults),
            self.drifting.abs_diff(model.drifting),
            self.summary != model.summary,
            facts::missing(&self.facts, &model.facts).len(),
        )
    }
}

pub(super) struct Rerun {
    /// The steps so far. The trace's times and leases are not filled in.
    pub trace: Trace,
    tries_left: Cell<usize>,
}

impl Rerun {
    pub(super) fn new(product: &Product) -> Rerun {
        Rerun {
            trace: Trace::beginning(product),
            tries_left: Cell::new(MAX_TRIES),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.trace.steps.len()
    }

    pub(super) fn is_exhausted(&self) -> bool {
        self.tries_left.get() == 0
    }

    pub(super) fn program(&self) -> &Program {
        self.trace.program()
    }

    fn node(&self) -> &ProductState {
        &self.trace.before(self.len()).node
    }

    pub(super) fn state(&self) -> &State {
        &self.node().state
    }

    pub(super) fn events(&self) -> Vec<Event> {
        self.trace.steps.iter().map(|it| it.event.clone()).collect()
    }

    pub(super) fn enabled(&self) -> Vec<Event> {
        self.trace.model.events(self.node())
    }

    pub(super) fn actor(&self, event: &Event) -> Actor {
        Actor::of(self.program(), self.state(), event)
    }

    /// Computes the step of an event without taking it. Returns `None` after a model error, and when no tries are left.
    pub(super) fn try_event(&self, event: &Event) -> Option<Move> {
        self.tries_left.set(self.tries_left.get().checked_sub(1)?);
        Move::new(&self.trace.model, self.trace.before(self.len()), event)
    }

    /// Returns the next step of this actor that is most like `model`. Without `model`, it returns a step with the fewest faults and
    /// drifting clocks.
    pub(super) fn best(&self, actor: &Actor, model: Option<&Move>) -> Option<Move> {
        let listed = self.enabled();
        let unlisted = exact_rates::unlisted(self.program(), listed.clone());
        let all = listed.into_iter().chain(unlisted.take(MAX_CHOICES));
        let mut events = Vec::from_iter(all.filter(|it| self.actor(it) == *actor));
        events.order_by(|it| model.is_some_and(|model| it.choices() != model.step.event.choices()));
        let tried = events.iter().take(MAX_CHOICES);
        let mut moves = Vec::new();
        for it in tried.filter_map(|it| self.try_event(it)) {
            let is_best = model.map_or(it.step.faults == 0 && it.drifting == 0, |model| {
                it.distance(model) == model.distance(model)
            });
            if is_best {
                return Some(it);
            }
            moves.push(it);
        }
        let key = |it: &Move| {
            (
                model.map(|model| it.distance(model)),
                it.step.faults,
                it.drifting,
            )
        };
        moves.into_iter().min_by_key(key)
    }

    /// Whether a thread goes on as soon as its step or its call allows.
    pub(super) fn is_busy(&self, thread: ThreadId) -> bool {
        use Instruction::{Await, Wait, WaitAny, WaitUntil};
        let (program, state) = (self.program(), self.state());
        let it = &state.threads[thread];
        let line = program.thread_code(thread).lines.get(usize::from(it.pc));
        it.running
            && state.pause_of(program, thread).is_none()
            && !matches!(
                line,
                Some(Wait { .. } | WaitAny | WaitUntil(_) | Await { .. })
            )
    }

    /// The event that lets as much of this time pass as can pass now.
    pub(super) fn delay(&self, time: u64) -> Option<Event> {
        let longest = self.enabled().iter().map(Event::duration).max()?;
        match self.program().timing {
            _ if longest == 0 => None,
            Some(_) => Some(Event::Time(TimeEvent::Delay(
                longest.min(time).cast_signed(),
            ))),
            None => Some(Event::Tick),
        }
    }

    /// The repetition of the last round of busy loops, if it is possible here.
    pub(super) fn repetition(&self, event: &Event) -> Option<Move> {
        let (product, time) = (&self.trace.model, event.as_repetition()?);
        product.choice(self.node(), event)?;
        let is_round = product.ends_with_round(&self.events(), time);
        is_round.then(|| self.try_event(event))?
    }

    /// Returns the actor that must take a step before time can pass, or `None` if time can pass.
    pub(super) fn due(&self) -> Option<Actor> {
        let enabled = self.enabled();
        if enabled.iter().any(|it| it.duration() > 0) {
            return None;
        }
        let ranked = enabled
            .iter()
            .filter_map(|it| Some((self.urgency(it)?, it)));
        Some(self.actor(ranked.min_by_key(|it| it.0)?.1))
    }

    /// Returns 0 for an event that is known to be due, 1 for an event that may be due, and `None` for any other event.
    fn urgency(&self, event: &Event) -> Option<u8> {
        let (program, state) = (self.program(), self.state());
        let is_deadline = |site| due_sites(program, state).contains(&site);
        let is_timed = program.timing.is_some();
        let is_due = match *event {
            Event::Begin { .. } => true,
            Event::Act { thread, .. } if is_timed => is_deadline(Site::Step(thread)),
            Event::Act { thread, .. } => state.is_due(program, thread),
            Event::Resume(target) => is_deadline(Site::Pause(target)),
            Event::Heal => is_deadline(Site::Partition),
            Event::Deliver { message, .. } if !is_timed => {
                let at = program.network.link_of(message)?;
                let link = program.network.links[at];
                match state.messages[at][link.position_of(message)].way {
                    DeliveryStage::Asks { left, .. } | DeliveryStage::Answers { left, .. } => {
                        program.network.delay(link.service)?.is_due(left)
                    }
                    _ => return Some(1),
                }
            }
            Event::Deliver { .. } => match awaits_due_timer(program, state, event) {
                Some(is_due) => is_due,
                None => return Some(1),
            },
            Event::Time(_) => awaits_due_timer(program, state, event)?,
            Event::Serve { .. } if runs_action(program, event) => false,
            Event::Serve { .. }
            | Event::Proceed { .. }
            | Event::Handle { .. }
            | Event::Arrive { .. } => return Some(1),
            _ => false,
        };
        is_due.then_some(0)
    }
}
