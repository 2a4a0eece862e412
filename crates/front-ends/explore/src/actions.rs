//! The actions that both pages offer in a state: its enabled events, then its shortcuts.
//!
//! A timed state lists only two of its delays, and a timed counterexample can be too long for a URL. So each wait
//! and each run of repeated steps in a counterexample becomes a *shortcut*: one action of the state where it starts.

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

    /// `None` on a model error.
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

    /// Adds the shortcuts of a trace and returns its action indices; `None` if the first search lacks this path.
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

    /// Replays at least the last action of a path, and describes it. What the path shares with a counterexample is not
    /// replayed again, so the trace may lack its start. `None` on a model error.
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
