//! Answers the timeline page's path queries with the steps so far, the enabled actions and a drawing.
//!
//! A path is a list of indices into each state's actions. Every request replays it from the
//! initial state to recover real token values, which the search normalises away.

use std::sync::Arc;

use serde::Serialize;

use super::content::Content;
use super::path_view::{PathView, Step};

pub(super) struct Navigator {
    pub content: Arc<Content>,
}

#[derive(Debug, Serialize)]
pub(super) struct Response {
    account: PathView,
    moves: Vec<Move>,
    drawing: String,
    /// The top of the drawing, with the lane names.
    lanes: String,
}

#[derive(Debug, Serialize)]
struct Move {
    /// Index among the actions.
    choice: usize,
    #[serde(flatten)]
    step: Step,
}

impl Navigator {
    /// Returns `None` if a choice is out of range or its step fails.
    pub(super) fn view(&self, choices: &[usize]) -> Option<Response> {
        let content = &*self.content;
        let (mut path, mut positions) = (Vec::new(), vec![content.start()]);
        for choice in choices {
            let at = positions.last()?;
            let delay = || content.product.event(&at.node, *choice).map(Into::into);
            let action = content
                .actions(at)
                .into_iter()
                .nth(*choice)
                .or_else(delay)?;
            positions.push(content.take(at, &action)?);
            path.push(action);
        }
        let at = positions.last()?;
        let moves = (0..)
            .zip(content.actions(at))
            .filter_map(|(choice, action)| {
                let (target, length) = (content.take(at, &action)?, action.events.len());
                let (trace, what) = content.ending(&[&path[..], &[action]].concat())?;
                let step = Step::new(
                    content,
                    what,
                    &trace.steps[trace.steps.len() - length..],
                    &target,
                );
                Some(Move { choice, step })
            });
        let trace = content.trace(choices, &path)?;
        let diagram = content.diagram(&trace);
        Some(Response {
            account: PathView::of(content, &path, &positions, &trace, &diagram),
            moves: moves.collect(),
            drawing: diagram.svg,
            lanes: diagram.header,
        })
    }
}
