//! Answers the timeline page's path queries with the steps so far, the enabled actions and a drawing.
//!
//! A path is a list of indices into each state's enabled events. Every request replays it from the
//! initial state to recover real token values, which the search normalises away.

use std::sync::Arc;

use fencepost_semantics::interpreter::Event;
use serde::Serialize;

use super::content::{Content, Observed};
use super::path_view::{self, PathView, Step};

pub(super) struct Navigator {
    pub content: Arc<Content>,
}

#[derive(Debug, Serialize)]
pub(super) struct Response {
    account: PathView,
    moves: Vec<Move>,
    drawing: String,
}

#[derive(Debug, Serialize)]
struct Move {
    /// Index among the enabled events.
    choice: usize,
    #[serde(flatten)]
    step: Step,
}

impl Navigator {
    /// Returns `None` if a choice is out of range or its step fails.
    pub(super) fn view(&self, choices: &[usize]) -> Option<Response> {
        let mut node = self.content.product.initial();
        let mut observed = self.content.observe_start();
        let mut path = Vec::new();
        for choice in choices {
            let event = self.content.product.events(&node).get(*choice)?.clone();
            let step = self
                .content
                .product
                .step_for_people(&node, &event, &mut Vec::new());
            node = step.ok()?.node;
            observed = self.content.observe(&observed, &event);
            path.push(event);
        }
        let next = (0..).zip(self.content.product.events(&node));
        let moves = next.filter_map(|(choice, event)| {
            let step = self.next(&path, &observed, event)?;
            Some(Move { choice, step })
        });
        let trace = self.content.trace(choices);
        Some(Response {
            account: PathView::of(&self.content, &path, &trace),
            moves: moves.collect(),
            drawing: fencepost_trace::svg::draw(&trace),
        })
    }

    fn next(&self, path: &[Event], before: &Observed, event: Event) -> Option<Step> {
        let observed = self.content.observe(before, &event);
        let mut path = path.to_vec();
        path.push(event);
        let trace = path_view::replayed(&self.content.product, &path);
        let last = trace.steps.len().checked_sub(1)?;
        Some(path_view::step(&self.content, &trace, last, &observed))
    }
}
