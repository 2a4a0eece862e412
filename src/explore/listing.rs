//! The verdict table of the timeline page, embedded in its HTML as JSON.

use fencepost_loader::Model;
use fencepost_search::{Counterexample, Outcome, Verdict};
use fencepost_semantics::property::Property;
use fencepost_trace::escape::json_in_html;
use serde::Serialize;

use super::address::fragment;

/// The search results shown on the start page.
#[derive(Clone, Debug)]
pub struct Listing {
    /// A one-line description of the model.
    pub world: String,
    /// One entry per checked property.
    pub findings: Vec<Finding>,
}

/// The verdict on one property.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The property.
    pub property: Property,
    /// The verdict of the search.
    pub verdict: Verdict,
    /// The counterexample in words, or why the verdict is unknown. Line breaks are kept.
    pub explanation: Option<String>,
}

impl Listing {
    /// The verdicts of a search, each counterexample explained by `explain`.
    #[must_use]
    pub fn new(
        line: String,
        model: &Model,
        outcome: &Outcome,
        explain: impl Fn(Property, &Counterexample) -> String,
    ) -> Listing {
        let bounds = outcome.bounds(model);
        let finding = |property| {
            let verdict = outcome.verdict(property, &bounds);
            let explanation = verdict
                .counterexample()
                .map(|found| explain(property, found))
                .or_else(|| outcome.undecided(property).map(str::to_owned));
            Finding {
                property,
                verdict,
                explanation,
            }
        };
        Listing {
            world: line,
            findings: outcome.asked.iter().map(finding).collect(),
        }
    }

    pub(super) fn loops(&self) -> impl Iterator<Item = &Counterexample> {
        self.findings
            .iter()
            .filter_map(|finding| finding.verdict.counterexample())
            .filter(|found| found.loop_from.is_some())
    }

    /// Escaped so that text from the model cannot close the enclosing `<script>` element.
    pub(super) fn json(&self) -> serde_json::Result<String> {
        let findings = self.findings.iter().map(FindingView::of).collect();
        let json = serde_json::to_string(&ListingView {
            world: &self.world,
            findings,
        })?;
        Ok(json_in_html(&json))
    }
}

#[derive(Serialize)]
struct ListingView<'a> {
    world: &'a str,
    findings: Vec<FindingView<'a>>,
}

#[derive(Serialize)]
struct FindingView<'a> {
    property: &'static str,
    verdict: &'static str,
    meaning: String,
    violation: &'static str,
    address: Option<String>,
    steps: usize,
    explanation: Option<&'a str>,
}

impl FindingView<'_> {
    fn of(finding: &Finding) -> FindingView<'_> {
        let found = finding.verdict.counterexample();
        FindingView {
            property: finding.property.name(),
            verdict: finding.verdict.word(),
            meaning: meaning(finding),
            violation: finding.property.violation(),
            address: found.map(fragment),
            steps: found.map_or(0, |found| found.choices.len()),
            explanation: finding.explanation.as_deref(),
        }
    }
}

fn meaning(finding: &Finding) -> String {
    let property = finding.property;
    match &finding.verdict {
        Verdict::Proved => property.promise().to_string(),
        Verdict::ProvedWithin(bounds) => {
            format!(
                "{}, within bounds: {}",
                property.promise(),
                bounds.join("; ")
            )
        }
        Verdict::Violated(_) | Verdict::Reached(_) => property.violation().to_string(),
        Verdict::Unknown(limit) => finding
            .explanation
            .clone()
            .unwrap_or_else(|| format!("{limit} stopped the search before a verdict")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn model_text_cannot_close_the_script_element() {
        let listing = Listing {
            world: "</script><script>alert('&')</script>".to_string(),
            findings: Vec::new(),
        };
        let json = listing.json().unwrap();
        assert!(!json.contains(['<', '>', '&']), "{json}");
        let view: serde_json::Value = serde_json::from_str(&json).unwrap();
        assert_eq!(view["world"], listing.world);
    }
}
