//! The searched world, walked by a person.
//!
//! A way is a list of choices: for each step, the place of its event among those that were possible. It is
//! followed anew for every answer, with the real tokens: the searched space is finite because it forgets them.

use fencepost_search::Counterexample;
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_trace::Trace;
use serde::Serialize;

use super::path_view::{self, Account, Step};

/// The searched world, walked by a person.
pub(super) struct Walk {
    checked: Product,
    /// The ways that are known to end in a loop.
    loops: Vec<Counterexample>,
}

/// What the page is told about a way.
#[derive(Debug, Serialize)]
pub(super) struct Told {
    /// The way itself.
    account: Account,
    /// What can happen next.
    moves: Vec<Move>,
    /// The way as a drawing.
    drawing: String,
}

/// Something that can happen next.
#[derive(Debug, Serialize)]
struct Move {
    /// Its place among what is possible.
    choice: usize,
    #[serde(flatten)]
    step: Step,
}

impl Walk {
    pub(super) fn new(checked: Product, loops: Vec<Counterexample>) -> Walk {
        Walk { checked, loops }
    }

    /// What there is to tell about these choices; `None` if one of them is not possible.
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

    /// The step that this event is behind the way.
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
