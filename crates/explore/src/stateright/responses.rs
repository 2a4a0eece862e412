//! Completes the JSON of stateright's server.
//!
//! To open a link, stateright's page requests every successor of every prefix. Drawing them all takes megabytes, so the
//! model has no `as_svg`. The page gets *brief* responses and one [`panel`]; only other clients get each `svg`.

use std::sync::Arc;

use serde_json::{Value, json};

use super::side_bar::{self, Searched};
use super::state::State;
use super::view::{self, Panel};
use crate::content::Content;

/// `None` if the response to this route stays as it is.
pub(super) fn complete(
    content: &Arc<Content>,
    route: &str,
    is_brief: bool,
    body: &str,
) -> Option<String> {
    let mut json: Value = serde_json::from_str(body).ok()?;
    match route.strip_prefix("/.states") {
        Some(path) => {
            let from = state(content, path);
            for (index, step) in json.as_array_mut()?.iter_mut().enumerate() {
                let state = match &from {
                    Some(from) => from.successor(index),
                    None => State::initial(Arc::clone(content)),
                };
                match is_brief {
                    true => step["properties"] = json!(side_bar::of_step(&state)),
                    false => step["svg"] = json!(view::panel(&state).with_style()),
                }
            }
        }
        None if is_brief => {
            let searched: Vec<Searched> = serde_json::from_value(json["properties"].take()).ok()?;
            json["properties"] = json!(side_bar::verdicts(content, &searched));
            json["recent_path"] = json!(match json["recent_path"].is_null() {
                true => "not started; the verdicts do not need it",
                false => "started; the verdicts do not need it",
            });
        }
        None => return None,
    }
    Some(json.to_string())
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
