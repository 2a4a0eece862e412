//! The verdicts of one search, for the timeline page.

use fencepost_loader::Model;
use fencepost_search::{Counterexample, Outcome, Verdict};
use fencepost_semantics::property::Property;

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
}
