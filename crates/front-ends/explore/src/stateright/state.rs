//! A search state together with the path that reached it.
//!
//! Equality and hashing use only the normalised [`Position`], which keeps the state space finite. The path
//! is replayed for display, to recover the real tokens, times and values.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};

use fencepost_semantics::choice::Choice;
use fencepost_semantics::property::PropertyInfo;
use fencepost_trace::Trace;

use crate::content::Content;
use crate::position::{Action, Position};

pub(super) struct State {
    pub content: Arc<Content>,
    at: Position,
    /// Why the last action could not be executed. Such a state has no successors.
    pub error: Option<String>,
    /// The previous state, and the index of the action taken in it.
    parent: Option<(Arc<State>, usize)>,
    edges: OnceLock<Vec<Edge>>,
    /// The label of each edge, or `None` for an edge whose action fails.
    labels: OnceLock<Vec<Option<String>>>,
}

struct Edge {
    action: Action,
    /// stateright replays the whole path to every state it visits. A queued state keeps its ancestors
    /// alive, so with this cache the replay only follows pointers.
    target: Mutex<Weak<State>>,
}

impl State {
    pub(super) fn initial(content: Arc<Content>) -> Arc<State> {
        Arc::new(State {
            at: content.start(),
            content,
            error: None,
            parent: None,
            edges: OnceLock::new(),
            labels: OnceLock::new(),
        })
    }

    pub(super) fn action_count(&self) -> usize {
        match self.error {
            Some(_) => 0,
            None => self.edges().len(),
        }
    }

    fn edges(&self) -> &[Edge] {
        self.edges.get_or_init(|| {
            self.content
                .actions(&self.at)
                .into_iter()
                .map(|action| Edge {
                    action,
                    target: Mutex::default(),
                })
                .collect()
        })
    }

    pub(super) fn label(&self, index: usize) -> Option<&str> {
        let labels = self.labels.get_or_init(|| {
            let actions = Vec::from_iter(self.edges().iter().map(|it| it.action.clone()));
            let choices = self.content.choices(&self.path(), &actions).into_iter();
            choices
                .map(|it| Some(it?.with_time(&self.content)))
                .collect()
        });
        labels[index].as_deref()
    }

    pub(super) fn position(&self) -> &Position {
        &self.at
    }

    pub(super) fn successor(self: &Arc<State>, index: usize) -> Arc<State> {
        let edge = &self.edges()[index];
        let mut cached = edge.target.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(state) = cached.upgrade() {
            return state;
        }
        let (at, error) = match self.step(&edge.action) {
            Ok(at) => (at, None),
            Err(error) => (self.at.clone(), Some(error)),
        };
        let state = Arc::new(State {
            content: Arc::clone(&self.content),
            at,
            error,
            parent: Some((Arc::clone(self), index)),
            edges: OnceLock::new(),
            labels: OnceLock::new(),
        });
        *cached = Arc::downgrade(&state);
        state
    }

    /// Executes an action. This fails only beyond the states that Fencepost's search reached, because that search handles both
    /// errors itself.
    fn step(&self, action: &Action) -> Result<Position, String> {
        if let Some(target) = &action.target {
            return Ok(Position::clone(target));
        }
        let event = &action.events[0];
        match self.content.product.told(&self.at.node, event) {
            Ok(step) if step.lagged.is_none() => Ok(Position {
                node: step.node,
                observed: self.content.observe(&self.at.observed, event),
            }),
            Ok(_) => Err(
                "this step needs a bound on the values of a counter, but the search stopped \
                 before it could find that bound; run `explore` with higher limits"
                    .to_string(),
            ),
            Err(error) => Err(error.to_string()),
        }
    }

    /// The action indices from the initial state to this one.
    pub(super) fn choices(&self) -> Vec<Choice> {
        let steps = std::iter::successors(self.parent.as_ref(), |(state, _)| state.parent.as_ref());
        let mut choices: Vec<_> = steps.map(|(_, index)| *index as Choice).collect();
        choices.reverse();
        choices
    }

    /// The actions that were executed to reach this state. A failed one is not among them.
    pub(super) fn path(&self) -> Vec<Action> {
        let steps = std::iter::successors(self.parent.as_ref(), |(state, _)| state.parent.as_ref());
        let mut path: Vec<_> = steps
            .skip(self.error.iter().len())
            .map(|(state, index)| state.edges()[*index].action.clone())
            .collect();
        path.reverse();
        path
    }

    /// A replay of at least the last action, and the number of that action's steps.
    fn replay(&self) -> (Arc<Trace>, usize) {
        let path = self.path();
        let trace = self.content.counterexample(&self.choices());
        // `ending` returns the trace and its description, and only the trace is needed.
        let trace = trace.or_else(|| Some(Arc::new(self.content.ending(&path)?.0)));
        match trace.zip(path.last()) {
            Some((trace, last)) => (trace, last.events.len()),
            None => (Arc::new(Trace::beginning(&self.content.product)), 0),
        }
    }

    /// The variables and messages, optionally with what the last action ran and changed.
    pub(super) fn describe(&self, with_action: bool) -> String {
        let (trace, last) = self.replay();
        let end = trace.steps.len();
        let start = if with_action && self.error.is_none() {
            end - last
        } else {
            end
        };
        let state = self
            .content
            .describe_state(&trace, start..end)
            .after(&self.content.details(&trace, start..end));
        match &self.error {
            Some(error) => format!("{state}error: {error}\n"),
            None => state.to_string(),
        }
    }

    pub(super) fn violated(&self) -> Vec<PropertyInfo<'_>> {
        self.content
            .violated(self.at.node.violated, &self.at.observed)
    }
}

impl PartialEq for State {
    fn eq(&self, other: &State) -> bool {
        (&self.at, &self.error) == (&other.at, &other.error)
    }
}

impl Eq for State {}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (&self.at, &self.error).hash(hasher);
    }
}

/// stateright displays a state through `Debug`, and compares these texts to point out equal states.
impl fmt::Debug for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe(false))
    }
}

/// Frees ancestors in a loop, because recursion would overflow the stack on a long path.
impl Drop for State {
    fn drop(&mut self) {
        while let Some((parent, _)) = self.parent.take() {
            self.parent = Arc::into_inner(parent).and_then(|mut parent| parent.parent.take());
        }
    }
}
