//! Lists and executes the actions that a user can choose in a state, on the timeline page and in stateright's Explorer. A state
//! offers its enabled events, followed by its shortcuts.
//!
//! A *timed* model has real durations. Its states list only two of their possible delays, and its counterexamples can be too long
//! for a URL. So each wait and each run of repeated steps in a counterexample (an *episode*) becomes a *shortcut*: a single action
//! of the state where it starts.
//!
//! A *trace* is a replayed execution. The *product* is the model with the monitors of the check's first search, and defines the
//! states that the pages show. A `Position` is a state of that product, with what the other searches have *observed* on the way.

use std::sync::Arc;

use fencepost_search::Counterexample;
use fencepost_semantics::choice::Choice;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::Trace;
use fencepost_trace::rounding::with_precision;

use crate::content::Content;
use crate::position::{Action, Position};

impl Content {
    pub(super) fn start(&self) -> Position {
        Position {
            node: self.product.initial(),
            observed: self.observe_start(),
        }
    }

    pub(super) fn actions(&self, at: &Position) -> Vec<Action> {
        self.product
            .events(&at.node)
            .into_iter()
            .map(Action::from)
            .chain(self.shortcuts.get(at).into_iter().flatten().cloned())
            .collect()
    }

    /// Returns the position after the action, or `None` on a model error. Only a shortcut has a stored target.
    pub(super) fn take(&self, at: &Position, action: &Action) -> Option<Position> {
        action
            .target
            .as_deref()
            .cloned()
            .or_else(|| self.after(at, &action.events[0]))
    }

    fn after(&self, at: &Position, event: &Event) -> Option<Position> {
        Some(Position {
            node: self.product.step(&at.node, event).ok()?,
            observed: self.observe(&at.observed, event),
        })
    }

    /// Adds the shortcuts of a trace, and returns its action indices. Returns `None` if the first search does not have this path.
    pub(super) fn add_path(&mut self, trace: &Trace) -> Option<Counterexample> {
        let mut path = Counterexample {
            choices: Vec::new(),
            loop_from: None,
        };
        let mut at = self.start();
        for episode in trace.episodes() {
            if trace.loop_from == Some(episode.start) {
                path.loop_from = Some(path.choices.len());
            }
            let events: Arc<[Event]> = trace.steps[episode]
                .iter()
                .map(|it| it.event.clone())
                .collect();
            let target = events.iter().try_fold(at.clone(), |at, event| {
                self.product.choice(&at.node, event)?;
                self.after(&at, event)
            })?;
            let actions = self.actions(&at);
            let known = actions.iter().position(|it| it.events == events);
            path.choices.push(known.unwrap_or(actions.len()) as Choice);
            if known.is_none() {
                let target = Some(Arc::new(target.clone()));
                self.shortcuts
                    .entry(at)
                    .or_default()
                    .push(Action { events, target });
            }
            at = target;
        }
        Some(path)
    }

    /// Replays at least the last action of a path, and returns the trace and a description of that action. The steps that the path
    /// shares with a known counterexample are not replayed again, so the trace may not include the start of the path. Returns `None`
    /// on a model error.
    pub(super) fn ending(&self, path: &[Action]) -> Option<(Trace, String)> {
        let events = || path.iter().flat_map(|it| it.events.iter());
        let last = path.last()?.events.len();
        let before = events().count() - last;
        let shared = |trace: &Trace| {
            events()
                .take(before)
                .zip(&trace.steps)
                .take_while(|(event, step)| **event == step.event)
                .count()
        };
        let (length, known) = self
            .replays
            .iter()
            .map(|it| (shared(it), it))
            .max_by_key(|it| it.0)?;
        let rest: Vec<_> = events().skip(length).cloned().collect();
        let trace = known.branch(length, &rest).ok()?;
        let text =
            with_precision(&trace, &self.precision).describe_episode(rest.len() - last..rest.len());
        Some((trace, text))
    }
}
