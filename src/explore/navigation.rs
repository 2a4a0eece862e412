//! Answers the timeline page's path queries with the steps so far, the enabled actions and a drawing.
//!
//! A path is a list of indices into each state's enabled events. Every request replays it from the
//! initial state to recover real token values, which the search normalises away.

use fencepost_search::Counterexample;
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_trace::Trace;
use serde::Serialize;

use super::path_view::{self, Account, Step};

pub(super) struct Walk {
    checked: Product,
    /// Known lasso counterexamples.
    loops: Vec<Counterexample>,
}

#[derive(Debug, Serialize)]
pub(super) struct Told {
    account: Account,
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

impl Walk {
    pub(super) fn new(checked: Product, loops: Vec<Counterexample>) -> Walk {
        Walk { checked, loops }
    }

    /// Returns `None` if a choice is out of range or its step fails.
    pub(super) fn told(&self, choices: &[usize]) -> Option<Told> {
        let mut node = self.checked.initial();
        let mut way = Vec::new();
        for choice in choices {
            let event = self.checked.events(&node).get(*choice)?.clone();
            let step = self.checked.step_for_people(&node, &event, &mut Vec::new());
            node = step.ok()?.node;
            way.push(event);
        }
        let next = (0..).zip(self.checked.events(&node));
        let moves = next.filter_map(|(choice, event)| {
            let step = self.next(&way, event)?;
            Some(Move { choice, step })
        });
        Some(Told {
            account: Account::of(&self.checked, &way),
            moves: moves.collect(),
            drawing: self.drawn(choices, &way),
        })
    }

    fn next(&self, way: &[Event], event: Event) -> Option<Step> {
        let mut way = way.to_vec();
        way.push(event);
        let trace = path_view::replayed(&self.checked, &way);
        let last = trace.steps.len().checked_sub(1)?;
        Some(path_view::step(&trace, last))
    }

    fn drawn(&self, choices: &[usize], way: &[Event]) -> String {
        let known = self.loops.iter().find(|found| found.choices == choices);
        let loop_from = known.and_then(|found| found.loop_from);
        let trace = Trace::replay(&self.checked, way, loop_from);
        fencepost_trace::svg::draw(&trace.unwrap_or_else(|_| Trace::beginning(&self.checked)))
    }
}
