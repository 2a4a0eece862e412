//! Explains a path through a model, for the timeline page and for stateright's Explorer: which properties the path violates, why,
//! and which panels (drawings and details) show it.
//!
//! A *path* is a list of actions, and its *choices* are their indices. An action can stand for several steps. A *goal* is a property
//! that should be reachable, and a *note* is a finding that does not fail a check. Both have *examples* instead of counterexamples.
//! A *comparison* replays a counterexample in another configuration, such as the fix.

use std::ops::Range;
use std::sync::Arc;

use fencepost_check::advice::compare::Comparison;
use fencepost_check::harm_first;
use fencepost_document::collections::OrderBy;
use fencepost_report::html::figure::Steps;
use fencepost_report::html::panels::Panels;
use fencepost_semantics::choice::Choice;
use fencepost_semantics::property::{CheckId, PropertyId};
use fencepost_trace::Trace;
use fencepost_trace::explanation::Explanation;
use fencepost_trace::timeline::View;
use serde::Serialize;

use crate::content::Content;
use crate::path_header::{self, Heading};
use crate::position::{Action, Position};

/// Two drawings of this width stay legible beside stateright's lists.
pub(super) const WIDTH: f64 = 540.0;

pub(super) struct Explained<'a> {
    content: &'a Content,
    /// A replay in the search of the first violation, which has the variables that its property reads.
    pub trace: Arc<Trace>,
    /// The violations, with the most important first.
    pub violations: Vec<Violation>,
    /// Where the loop starts, as a number of actions.
    pub loop_from: Option<usize>,
    pub comparison: Option<&'a Comparison>,
    /// The property whose counterexample the path is.
    counterexample: Option<&'static str>,
    /// The steps of each action.
    ranges: Vec<Range<usize>>,
}

/// A property that the path violates, or a note or goal for which the check has found this path as the example.
#[derive(Debug, Serialize)]
pub(super) struct Violation {
    pub property: &'static str,
    pub verdict: &'static str,
    pub cause: String,
    #[serde(skip)]
    check: CheckId,
}

impl Content {
    /// Explains the path, which ends at the position `at`. Returns `None` on a model error.
    pub(super) fn explain(
        &self,
        choices: &[Choice],
        path: &[Action],
        at: &Position,
    ) -> Option<Explained<'_>> {
        // `known` has the check's findings that end with this path. A finding with a loop sorts first.
        let mut known = Vec::from_iter(self.ending_at(choices));
        known.order_by(|it| (it.loop_from().is_none(), it.rank));
        let mut violations = Vec::from_iter(known.iter().map(|it| Violation {
            property: it.property,
            verdict: it.verdict,
            cause: it.explanation.clone().unwrap_or_default(),
            check: it.check,
        }));
        let mut trace = known.first().and_then(|it| it.trace.clone());

        let violated = self.violated(at.node.violated, &at.observed).into_iter();
        let mut others = Vec::from_iter(violated.filter(|it| !it.has_examples()).map(|it| it.id));
        others.retain(|id| known.iter().all(|it| it.property != id.name()));
        others.order_by(|id| (self.tolerated.contains(id), harm_first(*id)));
        for id in others {
            let (replay, violation) = self.violation(id, path)?;
            trace.get_or_insert(replay);
            violations.push(violation);
        }

        let trace = trace.or_else(|| self.replay(path.iter().flat_map(|it| it.events.iter())))?;
        let mut end = 0;
        let range = |action: &Action| {
            end += action.events.len();
            end - action.events.len()..end
        };
        Some(Explained {
            content: self,
            trace,
            violations,
            loop_from: known.first().and_then(|it| it.loop_from()),
            comparison: known.first().and_then(|it| it.comparison.as_ref()),
            counterexample: known.first().map(|it| it.property),
            ranges: path.iter().map(range).collect(),
        })
    }

    /// Explains a path that the user has chosen.
    fn violation(&self, id: PropertyId, path: &[Action]) -> Option<(Arc<Trace>, Violation)> {
        let product = self.monitor_of(id)?;
        let events = Vec::from_iter(path.iter().flat_map(|it| it.events.iter().cloned()));
        let trace = Trace::replay(product, &events, None).ok()?;
        let check = CheckId::of(&product.world.program, id);
        let view = View {
            sources: &self.sources,
            file: &self.origin,
            verbose: false,
        };
        let cause = Explanation::of(&trace, check, view).paragraph();
        let violation = Violation {
            property: id.name(),
            verdict: "violated",
            cause,
            check,
        };
        Some((Arc::new(trace), violation))
    }
}

impl Explained<'_> {
    pub(super) fn header(&self) -> String {
        let heading = |violation: &Violation| {
            let info = self.content.info(violation.property);
            Heading {
                kind: match info {
                    it if it.is_goal() => Heading::REACHED,
                    it if self.content.is_tolerated(it) => Heading::TOLERATED,
                    _ => Heading::VIOLATED,
                },
                property: violation.property,
                meaning: info.meaning(true),
                cause: violation.cause.clone(),
            }
        };
        let mut findings = Vec::from_iter(&self.content.findings);
        findings.order_by(|entry| (entry.comparison.is_none(), entry.rank));
        let links =
            (findings.iter()).filter_map(|entry| Some((entry.property, entry.address.clone()?)));
        let compared = findings.first().and_then(|entry| entry.comparison.as_ref());
        let hint = compared
            .filter(|_| self.counterexample.is_none())
            .map(|comparison| path_header::without_comparison(&comparison.options, links));
        path_header::html(
            &self.content.name,
            None,
            self.counterexample,
            &Vec::from_iter(self.violations.iter().map(heading)),
        ) + &hint.unwrap_or_default()
    }

    /// The step numbers of each action: "3", "4–9".
    pub(super) fn numbers(&self) -> Vec<String> {
        let number = |steps: &Range<usize>| match steps.len() {
            1 => steps.end.to_string(),
            _ => format!("{}–{}", steps.start + 1, steps.end),
        };
        self.ranges.iter().map(number).collect()
    }

    /// `link` gives the address of the state after so many actions.
    pub(super) fn panels<'a>(&'a self, link: &'a dyn Fn(usize) -> String) -> Panels<'a> {
        let first = self.violations.first();
        Panels {
            id: first.map_or("path", |it| it.property),
            trace: &self.trace,
            width: WIDTH,
            notes: &self.content.tolerated,
            violated: first.map(|it| it.check),
            sources: &self.content.sources,
            steps: Steps {
                ranges: &self.ranges,
                link,
            },
            comparison: self.comparison,
        }
    }
}
