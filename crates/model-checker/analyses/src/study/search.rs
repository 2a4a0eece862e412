//! Runs the study guide's exhaustive searches on built-in models, under shared limits.
//!
//! The study guide is the essay about leases and fencing tokens whose claims `fencepost study`
//! checks.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use fencepost_catalogue as catalogue;
use fencepost_check::verdict::verdict_words;
use fencepost_check::{self as check, Search};
use fencepost_language::settings::Override;
use fencepost_loader::{Model, ModelFile};
use fencepost_search::meter::{Meter, Work};
use fencepost_search::{Engine, Limits, Verdict};
use fencepost_semantics::property::Property;
use fencepost_trace::explanation;

use super::StudyError;
use super::table::table;

/// What to search: a variant (a named set of settings) of a built-in model, with further settings.
#[derive(Clone, Debug)]
pub(super) struct Query {
    model: &'static str,
    variant: &'static str,
    overrides: Vec<Override>,
}

impl Query {
    pub(super) fn variant(model: &'static str, variant: &'static str) -> Query {
        Query {
            model,
            variant,
            overrides: Vec::new(),
        }
    }

    pub(super) fn with(mut self, key: &str, value: impl ToString) -> Query {
        self.overrides
            .extend(Override::parse(&format!("{key}={}", value.to_string())));
        self
    }

    pub(super) fn model(&self) -> Result<Model, StudyError> {
        // Parsing a file checks each of its variants, which takes longer than most searches.
        static FILES: Mutex<BTreeMap<&str, Option<ModelFile>>> = Mutex::new(BTreeMap::new());
        let mut files = FILES.lock().unwrap_or_else(PoisonError::into_inner);
        let file = files
            .entry(self.model)
            .or_insert_with(|| catalogue::get(self.model));
        let missing = || StudyError::defect(format!("there is no model {}", self.model));
        let file = file.as_ref().ok_or_else(missing)?;
        Ok(file.model(Some(self.variant), &self.overrides)?)
    }
}

/// The engine and limits for the study guide's searches.
pub struct SearchOptions<'a> {
    engine: &'a dyn Engine,
    limits: Limits,
    /// States counted by finished searches.
    found: Cell<usize>,
    meter: Meter,
}

/// The work of all searches so far.
#[must_use]
pub fn work(searches: &SearchOptions<'_>) -> Work {
    searches.meter.total()
}

impl<'a> SearchOptions<'a> {
    /// The limits cover all searches together. The timeout starts now unless it is already running.
    #[must_use]
    pub fn new(engine: &'a dyn Engine, limits: Limits) -> SearchOptions<'a> {
        SearchOptions {
            engine,
            limits: limits.begun(),
            found: Cell::new(0),
            meter: Meter::default(),
        }
    }

    pub(super) fn states(&self) -> usize {
        self.found.get()
    }

    /// Runs one search for the `asked` properties. In a successful result, each of them is either
    /// proved or violated.
    pub(super) fn search(&self, query: &Query, asked: &[Property]) -> Result<Search, StudyError> {
        let mut limits = self.limits.clone();
        limits.spent.states = self.found.get();
        let query = check::Query::new(
            query.model()?,
            asked.iter().map(|it| (*it).into()).collect(),
        )
        .metered(&self.meter, None);
        if let Some(limit) = limits.is_over(Instant::now()) {
            return Err(StudyError::CutOff(limit));
        }
        let search = query.search(self.engine, &limits)?;
        self.found
            .set(self.found.get() + search.found.statistics.states);
        if let Some(limit) = search.found.limit() {
            return Err(StudyError::CutOff(limit));
        }
        for id in query.properties {
            if let Verdict::Unknown(why) = search.verdict(id) {
                return Err(StudyError::defect(format!("`{id}` is unknown: {why}")));
            }
        }
        Ok(search)
    }

    /// Runs one search, and returns the word that a table shows for each `asked` property.
    pub(super) fn verdicts(
        &self,
        query: &Query,
        asked: &[Property],
    ) -> Result<Vec<String>, StudyError> {
        Ok(labels(&self.search(query, asked)?, asked))
    }

    /// Searches variants of a model. Each variant is given as the label of its row and its name,
    /// and `title` is the heading of the labels. Returns a table of the verdicts, and the searches.
    pub(super) fn compare<const N: usize>(
        &self,
        model: &'static str,
        title: &str,
        variants: [(&str, &'static str); N],
        asked: &[Property],
    ) -> Result<(String, [Search; N]), StudyError> {
        let (mut rows, mut searches) = (Vec::new(), Vec::new());
        for (label, variant) in variants {
            let query = Query::variant(model, variant);
            let search = self.search(&query, asked)?;
            rows.push([vec![label.to_owned()], labels(&search, asked)].concat());
            searches.push(search);
        }
        let mut titles = vec![title];
        titles.extend(asked.iter().map(|it| it.name()));
        let missing = |_| StudyError::defect("a search is missing");
        Ok((table(&titles, rows), searches.try_into().map_err(missing)?))
    }
}

fn labels(search: &Search, asked: &[Property]) -> Vec<String> {
    let program = &search.query.model.program;
    let label = |id| verdict_words::label(id, program, search.verdict(id).word()).to_owned();
    asked
        .iter()
        .map(|property| label((*property).into()))
        .collect()
}

/// Whether the search has a counterexample to the property. If not, and the search was asked about the property, it is proved.
pub(super) fn violates(search: &Search, property: Property) -> bool {
    search.verdict(property.into()).counterexample().is_some()
}

/// The counterexample in words, if there is one.
pub(super) fn cause(search: &Search, property: Property) -> Option<String> {
    let trace = search.trace(search.verdict(property.into()).counterexample()?);
    Some(explanation::explain(&trace, property))
}
