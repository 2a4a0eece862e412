//! The HTTP routes from which the page of stateright's Explorer loads its data. They return the same JSON as stateright's own
//! server.
//!
//! stateright is a model checker, and its Explorer lets a user step through the states of a model in a browser. A *path* identifies a
//! state: its first number is the index of an initial state, and each further number is the index of an action among the enabled actions.

use std::any::type_name;
use std::fmt::{self, Debug};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::sync::{Arc, Mutex, PoisonError};

use serde_json::{Value, json};
use stateright::{Checker, Model, Path};

use crate::refusal::Refusal;

/// The most actions in a requested path. Each request replays and draws the whole path.
pub const MAX_PATH: usize = 5_000;

/// The most memory that one response may add to the process.
const MAX_ANSWER_BYTES: usize = 1 << 30;

/// Checks the number of actions in a requested path.
///
/// # Errors
/// If there are more than [`MAX_PATH`].
pub fn check_length(actions: usize) -> Result<(), Refusal> {
    if actions <= MAX_PATH {
        return Ok(());
    }
    let reason = format!(
        "The Explorer shows paths of up to {MAX_PATH} actions, and this one has {actions}. `check` shows longer counterexamples."
    );
    Err(Refusal::new(414, reason))
}

/// Computes an answer, unless that takes too much memory.
///
/// # Errors
/// If it needs more than 1 GiB, or more than the system has left.
pub fn within_memory<T>(answer: impl FnOnce() -> T) -> Result<T, Refusal> {
    let limit = fencepost_memory::resident().unwrap_or(0) + MAX_ANSWER_BYTES;
    let reason =
        "This path needs too much memory to be shown. `check` shows longer counterexamples.";
    fencepost_memory::within(Some(limit), answer).map_err(|_| Refusal::new(507, reason))
}

/// A model with stateright's search of it, which waits for [`Routes::run_to_completion`].
pub struct Routes<M: Model> {
    search: Box<dyn Search<M> + Send + Sync>,
    /// The actions to the state that the search has visited last.
    recent_path: Arc<Mutex<Option<Vec<M::Action>>>>,
}

/// An entry of `/.states`: a state that the page offers next.
pub struct Step<'a, M: Model> {
    /// The index of the path's initial state.
    pub start: usize,
    /// The actions from there to `state`.
    pub actions: &'a [M::Action],
    /// The state.
    pub state: &'a M::State,
}

impl<M> Routes<M>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + Debug + Hash + PartialEq + Send + Sync,
    M::Action: Clone + Debug + PartialEq + Send + Sync,
{
    /// Starts the threads of the search.
    pub fn new(model: M) -> Routes<M> {
        Routes::with_visitor(model, || {})
    }

    /// Starts the threads of the search, as `new` does. The search calls `visit` for each state that it visits.
    pub fn with_visitor(model: M, visit: impl Fn() + Send + Sync + 'static) -> Routes<M> {
        let recent_path = Arc::new(Mutex::new(None));
        let recent = Arc::clone(&recent_path);
        let remember = move |path: Path<M::State, M::Action>| {
            visit();
            *recent.lock().unwrap_or_else(PoisonError::into_inner) = Some(path.into_actions());
        };
        Routes {
            search: Box::new(model.checker().visitor(remember).spawn_on_demand()),
            recent_path,
        }
    }

    /// The model.
    #[must_use]
    pub fn model(&self) -> &M {
        self.search.model()
    }

    /// `POST /.runtocompletion`.
    pub fn run_to_completion(&self) {
        self.search.start();
    }

    /// `GET /.status`.
    #[must_use]
    pub fn status(&self) -> Value {
        let mut status = self.search.progress();
        status["model"] = json!(type_name::<M>());
        status["properties"] = self.search.properties();
        let recent = self
            .recent_path
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        status["recent_path"] = json!(recent.as_ref().map(|actions| format!("{actions:?}")));
        status
    }

    /// `GET /.states`, followed by a `path` such as `/0/3/1`. `complete` can add to each entry, as with its `svg`, or replace its texts.
    ///
    /// # Errors
    /// If the model has no such path, or it is too long.
    pub fn states(
        &self,
        path: &str,
        complete: impl Fn(Step<'_, M>, &mut Value),
    ) -> Result<Value, Refusal> {
        let (model, properties) = (self.model(), self.search.properties());
        let entry = |index: usize, step: Step<'_, M>, mut entry: Value| {
            let fingerprint = BuildHasherDefault::<DefaultHasher>::default().hash_one(step.state);
            entry["actionIndex"] = json!(index);
            entry["state"] = json!(format!("{:#?}", step.state));
            entry["fingerprint"] = json!(fingerprint.to_string());
            entry["properties"] = properties.clone();
            complete(step, &mut entry);
            entry
        };
        let indices = indices(path)?;
        let Some((&start, indices)) = indices.split_first() else {
            let states = model.init_states();
            let entries = states.iter().enumerate().map(|(start, state)| {
                let actions = &[];
                entry(
                    start,
                    Step {
                        start,
                        actions,
                        state,
                    },
                    json!({}),
                )
            });
            return Ok(entries.collect());
        };
        check_length(indices.len())?;
        let (taken, last) = follow(model, start, indices).ok_or_else(not_found)?;
        let successor = |(index, action): (usize, M::Action)| {
            let label = model.format_action(&action);
            let successor = match model.next_state(&last, action.clone()) {
                Some(state) => {
                    let actions = &[&taken[..], std::slice::from_ref(&action)].concat();
                    let texts =
                        json!({ "action": label, "outcome": model.format_step(&last, action) });
                    entry(
                        index,
                        Step {
                            start,
                            actions,
                            state: &state,
                        },
                        texts,
                    )
                }
                None => json!({ "actionIndex": index, "action": label, "properties": properties }),
            };
            // This checks the memory limit of `within_memory` after each successor.
            fencepost_memory::reserve(0);
            successor
        };
        let enabled = actions_of(model, &last).into_iter();
        Ok(enabled.enumerate().map(successor).collect())
    }
}

impl<M: Model> Debug for Routes<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(type_name::<Self>())
    }
}

fn indices(path: &str) -> Result<Vec<usize>, Refusal> {
    let mut parts = path.trim_suffix('/').split('/');
    parts
        .next()
        .filter(|first| first.is_empty())
        .ok_or_else(not_found)?;
    parts
        .map(|part| part.parse().map_err(|_| not_found()))
        .collect()
}

fn not_found() -> Refusal {
    Refusal::new(404, "the model has no path with these action indices")
}

/// The actions at these indices, and the state to which they lead.
fn follow<M: Model<Action: Clone>>(
    model: &M,
    start: usize,
    indices: &[usize],
) -> Option<(Vec<M::Action>, M::State)> {
    let mut state = model.init_states().into_iter().nth(start)?;
    let mut taken = Vec::new();
    for &index in indices {
        fencepost_memory::checkpoint();
        let action = actions_of(model, &state).into_iter().nth(index)?;
        state = model.next_state(&state, action.clone())?;
        taken.push(action);
    }
    Some((taken, state))
}

fn actions_of<M: Model>(model: &M, state: &M::State) -> Vec<M::Action> {
    let mut actions = Vec::new();
    model.actions(state, &mut actions);
    actions
}

/// The methods of a [`Checker`] that the routes need. The checker's type has no public name, and its trait cannot be a trait object.
trait Search<M> {
    fn model(&self) -> &M;
    fn start(&self);
    fn progress(&self) -> Value;
    /// Each property's expectation and name, and the path that the search has found for it.
    fn properties(&self) -> Value;
}

impl<M, C: Checker<M>> Search<M> for C
where
    M: Model<State: Clone + Hash + PartialEq, Action: Clone + PartialEq>,
{
    fn model(&self) -> &M {
        Checker::model(self)
    }

    fn start(&self) {
        self.run_to_completion();
    }

    fn progress(&self) -> Value {
        json!({
            "done": self.is_done(),
            "state_count": self.state_count(),
            "unique_state_count": self.unique_state_count(),
            "max_depth": self.max_depth(),
        })
    }

    fn properties(&self) -> Value {
        let (model, found) = (Checker::model(self), self.discoveries());
        let properties = model.properties().into_iter().map(|property| {
            let path = found.get(property.name).map(|path| path.encode(model));
            json!([property.expectation, property.name, path])
        });
        properties.collect()
    }
}

#[cfg(test)]
mod tests {
    use stateright::Property;

    use super::*;
    use crate::page::{get, serve};

    /// Counts modulo 5, and ignores the action 0.
    struct Counter;

    impl Model for Counter {
        type State = u8;
        type Action = u8;

        fn init_states(&self) -> Vec<u8> {
            vec![0, 3]
        }

        fn actions(&self, _: &u8, actions: &mut Vec<u8>) {
            actions.extend([1, 0, 2]);
        }

        fn next_state(&self, state: &u8, action: u8) -> Option<u8> {
            (action > 0).then_some((state + action) % 5)
        }

        fn properties(&self) -> Vec<Property<Counter>> {
            vec![Property::always("not four", |_, state| *state != 4)]
        }
    }

    fn states(routes: &Routes<Counter>, path: &str) -> Result<Value, u16> {
        routes
            .states(path, |_, _| {})
            .map_err(|refusal| refusal.status)
    }

    /// stateright's hash function is private.
    fn without_fingerprints(mut entries: Value) -> Value {
        for entry in entries.as_array_mut().unwrap() {
            entry.get_mut("fingerprint").map(Value::take);
        }
        entries
    }

    #[test]
    fn the_answers_are_those_of_staterights_server() {
        let (routes, address) = (Routes::new(Counter), serve(Counter).unwrap());
        let theirs = |route: &str| serde_json::from_str::<Value>(&get(address, route).unwrap());
        assert_eq!(routes.status(), theirs("/.status").unwrap());
        for path in ["", "/", "/0", "/1/", "/1/2/0"] {
            assert_eq!(
                without_fingerprints(states(&routes, path).unwrap()),
                without_fingerprints(theirs(&format!("/.states{path}")).unwrap()),
                "{path}"
            );
        }
        for path in ["/2", "/0/3", "/0//0", "/0/x"] {
            assert_eq!(states(&routes, path), Err(404), "{path}");
            assert!(theirs(&format!("/.states{path}")).is_err(), "{path}");
        }
    }

    #[test]
    fn a_path_beyond_the_limit_is_refused() {
        let routes = Routes::new(Counter);
        assert!(states(&routes, &"/0".repeat(1 + MAX_PATH)).is_ok());
        assert_eq!(states(&routes, &"/0".repeat(2 + MAX_PATH)), Err(414));
    }
}
