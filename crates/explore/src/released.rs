//! The released ways to serve results: from a [`Listing`], or from [`Run`]s.

use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use fencepost_check::released::search::{Outcome, Verdict};
use fencepost_check::released::{Run, check_of};
use fencepost_loader::Model;
use fencepost_search::Counterexample;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{Property, PropertyInfo};

use crate::content::{Content, Item};
use crate::routes::Routes;
use crate::serve::Server;
use crate::stateright::Stateright;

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

impl Server {
    /// Serves the timeline page until `stop` is set. Links to stateright's Explorer redirect to it.
    ///
    /// # Errors
    /// If the operating system refuses the resources to run the server.
    pub fn serve(
        &self,
        model: Product,
        listing: &Listing,
        stop: &AtomicBool,
    ) -> Result<(), serde_json::Error> {
        let item = |it: &Finding| Item {
            id: PropertyInfo::of(&model.world.program, it.property).id,
            verdict: fencepost_check::released::search::inner_verdict(&it.verdict),
            explanation: it.explanation.clone(),
            as_found: None,
        };
        let items: Vec<_> = listing.findings.iter().map(item).collect();
        let content = Content::new(listing.world.clone(), (model, items), &[]);
        let routes = Routes {
            content: Arc::new(content),
            stateright: None,
            version: None,
        };
        self.run(move || routes.clone(), stop)
            .map_err(serde::ser::Error::custom)
    }
}

impl Stateright {
    /// [`Stateright::serve`] for the runs of one configuration.
    ///
    /// # Errors
    /// As [`Stateright::serve`].
    pub fn start(runs: &[Run]) -> io::Result<Stateright> {
        let none = || io::Error::new(io::ErrorKind::InvalidInput, "there is no run to explore");
        let (first, others) = runs.split_first().ok_or_else(none)?;
        Stateright::serve(&check_of(first, others))
    }
}
