//! Answers the timeline page's path queries with the steps so far, the enabled actions and a drawing.
//!
//! A path is a list of indices into each state's actions. Every request replays it from the
//! initial state to recover real token values, which the search normalises away.

use fencepost_report::counterexample::address::fragment;
use fencepost_search::Counterexample;
use fencepost_semantics::choice::{Choice, listed};
use serde::Serialize;

use crate::content::Content;
use crate::explained::Violation;
use crate::labels::Tried;
use crate::path_view::{PathView, Step};

#[derive(Debug, Serialize)]
pub(super) struct Response {
    account: PathView,
    moves: Vec<Move>,
    drawing: String,
    /// The top of the drawing, with the lane names.
    lanes: String,
    /// The drawing with a link on each row, and the code, as HTML.
    figure: String,
    code: String,
    /// What the path violates and why, as HTML.
    header: String,
    /// The step numbers of each action.
    numbers: Vec<String>,
    violations: Vec<Violation>,
    /// Where the same schedule differs with a fix.
    difference: Option<String>,
}

#[derive(Debug, Serialize)]
struct Move {
    /// Index among the actions.
    choice: usize,
    #[serde(flatten)]
    step: Step,
}

impl Content {
    /// Returns `None` if a choice is out of range or its step fails.
    pub(super) fn view(&self, choices: &[Choice]) -> Option<Response> {
        let (mut path, mut positions) = (Vec::new(), vec![self.start()]);
        for choice in choices {
            fencepost_memory::checkpoint();
            let at = positions.last()?;
            let delay = || self.product.event(&at.node, *choice).map(Into::into);
            let action = listed(&self.actions(at), *choice).cloned().or_else(delay)?;
            positions.push(self.take(at, &action)?);
            path.push(action);
        }
        let at = positions.last()?;
        let actions = self.actions(at);
        let tried = actions.iter().zip(self.choices(&path, &actions));
        let moves = (0..).zip(tried).filter_map(|(choice, (action, tried))| {
            let (target, Tried { trace, label }) = (self.take(at, action)?, tried?);
            let steps = &trace.steps[trace.steps.len() - action.events.len()..];
            let step = Step::new(self, label, steps, &target);
            Some(Move { choice, step })
        });
        let explained = self.explain(choices, &path, at)?;
        let address = fragment(&Counterexample {
            choices: choices.to_vec(),
            loop_from: None,
        });
        let repeats = explained.loop_from.map(|from| format!("&loop={from}"));
        let link = |taken| format!("{address}?at={taken}{}", repeats.as_deref().unwrap_or(""));
        let panels = explained.panels(&link);
        let figure = panels.figure();
        let diagram = figure.diagram();
        Some(Response {
            account: PathView::of(self, &path, &positions, panels.trace, diagram),
            moves: moves.collect(),
            figure: figure.html(),
            code: panels.code(),
            header: explained.header(),
            numbers: explained.numbers(),
            difference: (explained.comparison)
                .map(|it| format!("Replay: {} {}", it.sentence, it.verdict)),
            drawing: diagram.svg.clone(),
            lanes: diagram.header.clone(),
            violations: explained.violations,
        })
    }
}
