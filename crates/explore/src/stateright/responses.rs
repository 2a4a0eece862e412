//! Completes the JSON of stateright's routes.
//!
//! To open a link, stateright's page requests every successor of every prefix. Drawing them all takes megabytes, so the
//! model has no `as_svg`. The page gets *brief* responses and one [`panel`]; only other clients get each `svg`.

use std::sync::Arc;

use serde_json::{Value, json};

use super::allowance::Allowance;
use super::side_bar::{self, Searched};
use super::state::State;
use super::view::{self, Panel};
use crate::content::Content;

/// Adds to the entry of a state in `/.states`.
pub(super) fn complete(state: &State, entry: &mut Value, is_brief: bool) {
    if is_brief {
        entry["properties"] = json!(side_bar::of_step(state));
    } else {
        entry["svg"] = Value::String(view::panel(state).with_style());
    }
}

/// Puts the check's verdicts into a brief `/.status`, and whether stateright's search is running.
pub(super) fn status(
    content: &Content,
    mut status: Value,
    allowance: &Allowance,
    is_brief: bool,
) -> Value {
    if is_brief {
        let searched: Vec<Searched> = serde_json::from_value(status["properties"].take())
            .expect("the status lists its properties");
        status["properties"] = json!(side_bar::verdicts(content, &searched));
        let progress = if status["recent_path"].is_null() {
            "not started"
        } else if allowance.is_spent() {
            "paused"
        } else {
            "running"
        };
        status["recent_path"] = json!(format!("{progress}; the verdicts do not need it"));
    }
    status
}

/// `None` if there is no such path.
pub(crate) fn panel(content: &Arc<Content>, path: &str) -> Option<Panel> {
    state(content, path).map(|it| view::panel(&it))
}

/// The end of a path such as `/0/3/1`.
fn state(content: &Arc<Content>, path: &str) -> Option<Arc<State>> {
    let mut indices = path
        .strip_prefix('/')?
        .split_terminator('/')
        .map(|it| it.parse::<usize>().ok());
    indices.next()?.filter(|it| *it == 0)?;
    indices.try_fold(State::initial(Arc::clone(content)), |state, index| {
        Some(state.successor(index.filter(|it| *it < state.action_count())?))
    })
}
