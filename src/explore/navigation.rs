//! Answers the timeline page's path queries with the steps so far, the enabled actions and a drawing.
//!
//! A path is a list of indices into each state's enabled events. Every request replays it from the
//! initial state to recover real token values, which the search normalises away.

use fencepost_search::Counterexample;
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_trace::Trace;
use serde::Serialize;

use super::path_view::{self, PathView, Step};

pub(super) struct Navigator {
    product: Product,
    /// Known lasso counterexamples.
    loops: Vec<Counterexample>,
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
    pub(super) fn new(product: Product, loops: Vec<Counterexample>) -> Navigator {
        Navigator { product, loops }
    }

    /// Returns `None` if a choice is out of range or its step fails.
    pub(super) fn view(&self, choices: &[usize]) -> Option<Response> {
        let mut node = self.product.initial();
        let mut path = Vec::new();
        for choice in choices {
            let event = self.product.events(&node).get(*choice)?.clone();
            let step = self.product.step_for_people(&node, &event, &mut Vec::new());
            node = step.ok()?.node;
            path.push(event);
        }
        let next = (0..).zip(self.product.events(&node));
        let moves = next.filter_map(|(choice, event)| {
            let step = self.next(&path, event)?;
            Some(Move { choice, step })
        });
        Some(Response {
            account: PathView::of(&self.product, &path),
            moves: moves.collect(),
            drawing: self.drawn(choices, &path),
        })
    }

    fn next(&self, path: &[Event], event: Event) -> Option<Step> {
        let mut path = path.to_vec();
        path.push(event);
        let trace = path_view::replayed(&self.product, &path);
        let last = trace.steps.len().checked_sub(1)?;
        Some(path_view::step(&trace, last))
    }

    fn drawn(&self, choices: &[usize], path: &[Event]) -> String {
        let known = self.loops.iter().find(|found| found.choices == choices);
        let loop_from = known.and_then(|found| found.loop_from);
        let trace = Trace::replay(&self.product, path, loop_from);
        fencepost_trace::svg::draw(&trace.unwrap_or_else(|_| Trace::beginning(&self.product)))
    }
}
