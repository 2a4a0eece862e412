//! [`Subject`]: what both pages ask of a model or of jobs, and its implementation for a model.
//!
//! To open a link, stateright's page requests every successor of every prefix. Drawing them all takes megabytes, so no
//! model has an `as_svg`. The page gets *brief* responses and one [`Panel`]; only other clients get each `svg`.

use std::fmt::Debug;
use std::sync::Arc;

use fencepost_semantics::choice::Choice;
use fencepost_ui::{Refusal, Routes};
use serde_json::{Value, json};

use super::model::Fencepost;
use super::side_bar::{self, Row, Searched};
use super::view::{self, Panel};
use crate::listing::Listing;

/// A path is a list of indexes into the enabled actions. The result for a path that does not exist is `None`.
pub(crate) trait Subject: Debug + Send + Sync {
    /// Starts stateright's search.
    fn run_to_completion(&self);

    /// stateright's `/.status`.
    fn status(&self) -> Value;

    /// The verdicts for stateright's side bar. `searched` is what stateright's own search has found.
    fn verdicts(&self, listing: &Listing, searched: &[Searched]) -> Vec<Row>;

    /// stateright's `/.states`.
    fn states(&self, listing: &Listing, path: &str, is_brief: bool) -> Result<Value, Refusal>;

    /// What is added to stateright's page at the end of this path.
    fn panel(&self, listing: &Listing, path: &[Choice]) -> Option<Panel>;

    /// What the timeline page shows of this path.
    fn view(&self, path: &[Choice]) -> Option<Value>;
}

impl Subject for Routes<Fencepost> {
    fn run_to_completion(&self) {
        Routes::run_to_completion(self);
    }

    fn status(&self) -> Value {
        Routes::status(self)
    }

    fn verdicts(&self, _: &Listing, searched: &[Searched]) -> Vec<Row> {
        side_bar::verdicts(&self.model().initial.content, searched)
    }

    fn states(&self, listing: &Listing, path: &str, is_brief: bool) -> Result<Value, Refusal> {
        Routes::states(self, path, |step, entry| {
            if is_brief {
                entry["properties"] = json!(side_bar::of_step(step.state));
            } else {
                entry["svg"] = Value::String(view::panel(listing, step.state).with_style());
            }
        })
    }

    fn panel(&self, listing: &Listing, path: &[Choice]) -> Option<Panel> {
        let end = path
            .iter()
            .try_fold(Arc::clone(&self.model().initial), |state, choice| {
                Some(
                    state.successor(
                        usize::try_from(*choice)
                            .ok()
                            .filter(|index| *index < state.action_count())?,
                    ),
                )
            });
        Some(view::panel(listing, &*end?))
    }

    fn view(&self, path: &[Choice]) -> Option<Value> {
        serde_json::to_value(self.model().initial.content.view(path)?).ok()
    }
}
