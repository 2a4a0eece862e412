//! The content of the two pages of `explore`, the timeline and stateright's Explorer: one state space, and the verdicts of all searches
//! of a configuration.
//!
//! A *product* is a model combined with the monitors of some properties. A check can need several searches, each with its own product.
//! The first search defines the states that the pages show, and the *action indices*: a path is the list of the indices of the actions
//! taken. Every other search is an *observer*. It follows the same events in its own product, to show where its property is violated.
//!
//! A *timed* model has real durations, and any other model counts time in *ticks*. A *trace* is a replayed execution.

use std::collections::{HashMap, HashSet};
use std::ops::Range;
use std::sync::Arc;

use fencepost_check::advice::compare::Comparison;
use fencepost_check::verdict::verdict_words::label;
use fencepost_check::{CheckResult, PropertyResult, Search, is_harm};
use fencepost_document::collections::OrderBy;
use fencepost_loader::Source;
use fencepost_report::counterexample::address::fragment;
use fencepost_report::counterexample::explanation::explain_row;
use fencepost_report::html::notes;
use fencepost_search::{Counterexample, Verdict};
use fencepost_semantics::choice::Choice;
use fencepost_semantics::interpreter::{Event, Product, ProductState};
use fencepost_semantics::property::{CheckId, CheckSet, PropertyId, PropertyInfo};
use fencepost_trace::details::StepDetails;
use fencepost_trace::escape::json_in_html;
use fencepost_trace::rounding::{Precision, precision_for};
use fencepost_trace::{StateDescription, Trace};
use serde::Serialize;

use crate::position::{Action, Observed, Position};

/// The timeline page's script depends on the serialised field names.
#[derive(Debug, Serialize)]
pub(super) struct Content {
    /// The model, variant and overrides; empty if they are not known.
    pub name: String,
    world: String,
    /// The model file.
    #[serde(skip)]
    pub origin: String,
    #[serde(skip)]
    pub sources: Arc<[Source]>,
    /// The properties whose violation does not fail the check.
    #[serde(skip)]
    pub tolerated: Vec<PropertyId>,
    pub findings: Vec<Entry>,
    #[serde(skip)]
    pub product: Product,
    #[serde(skip)]
    observers: Vec<Product>,
    // The additional actions at each position that the counterexamples need. `add_path` fills this map.
    #[serde(skip)]
    pub shortcuts: HashMap<Position, Vec<Action>>,
    /// The empty trace and the timed counterexamples, in `product`.
    #[serde(skip)]
    pub replays: Vec<Arc<Trace>>,
    #[serde(skip)]
    pub precision: Precision,
}

/// The verdict on one property.
#[derive(Debug, Serialize)]
pub(super) struct Entry {
    pub property: &'static str,
    pub verdict: &'static str,
    /// The verdict as tables show it.
    pub label: &'static str,
    /// Whether a violation is no failure.
    pub is_note: bool,
    #[serde(skip)]
    is_harm: bool,
    pub is_vacuous: bool,
    pub meaning: String,
    violation: String,
    pub address: Option<String>,
    steps: usize,
    pub explanation: Option<String>,
    /// The counterexample, in the action indices of the first search.
    #[serde(skip)]
    pub path: Option<Counterexample>,
    /// The counterexample, replayed in the search that found it.
    #[serde(skip)]
    pub trace: Option<Arc<Trace>>,
    /// The property under which that search marks the violation.
    #[serde(skip)]
    pub check: CheckId,
    /// The position of this property when the check's properties are sorted by weight. The most important property has rank 0.
    #[serde(skip)]
    pub rank: usize,
    #[serde(skip)]
    pub comparison: Option<Comparison>,
}

/// A verdict to show.
pub(super) struct Item {
    pub id: PropertyId,
    pub verdict: Verdict,
    /// The counterexample in words, or why the verdict is unknown.
    pub explanation: Option<String>,
    /// See [`Findings::as_found`](fencepost_search::Findings::as_found).
    pub as_found: Option<Counterexample>,
}

/// The state space of one search, and its verdicts.
type Listed = (Product, Vec<Item>);

impl Content {
    pub(super) fn new(world: String, (product, items): Listed, others: &[Listed]) -> Content {
        let mut content = Content {
            name: String::new(),
            world,
            origin: String::new(),
            sources: Arc::new([]),
            tolerated: Vec::new(),
            findings: Vec::new(),
            product: product.clone(),
            observers: Vec::new(),
            shortcuts: HashMap::new(),
            precision: Precision::default(),
            replays: vec![Arc::new(Trace::beginning(&product))],
        };
        // These shortcuts come first, so that they keep the numbers that older links have.
        let listed = others.iter().map(|(product, items)| (product, items));
        for (product, items) in [(&product, &items)].into_iter().chain(listed) {
            for found in items.iter().filter_map(|item| item.as_found.as_ref()) {
                content.add_path(&Trace::of_choices(product, &found.choices, found.loop_from));
            }
        }
        content.add(&product, &items);
        for (product, items) in others {
            let first = content.findings.len();
            content.add(product, items);
            // stateright would claim that a property holds if its counterexample is not a path here.
            let can_follow = content.findings[first..]
                .iter()
                .all(|it| it.path.is_some() == it.trace.is_some());
            if can_follow && product.asked.iter().any(|it| !it.is_liveness()) {
                content.observers.push(product.clone());
            }
        }
        content.precision = precision_for(content.replays.iter().map(|it| &**it));
        content
    }

    fn add(&mut self, searched: &Product, items: &[Item]) {
        let is_first = Arc::ptr_eq(&searched.world.program, &self.product.world.program);
        for finding in items {
            let trace = finding
                .verdict
                .counterexample()
                .map(|it| Arc::new(Trace::of_choices(searched, &it.choices, it.loop_from)));
            let path = trace.as_ref().and_then(|it| self.add_path(it));
            match &trace {
                Some(trace) if path.is_none() || trace.program().timing.is_none() => {}
                Some(trace) if is_first => self.replays.push(Arc::clone(trace)),
                Some(trace) => self
                    .replays
                    .extend(self.replay(trace.steps.iter().map(|it| &it.event))),
                None => {}
            }
            self.findings
                .push(Entry::new(finding, searched, trace, path));
        }
    }

    pub(super) fn replay<'a>(&self, events: impl Iterator<Item = &'a Event>) -> Option<Arc<Trace>> {
        let events: Vec<_> = events.cloned().collect();
        Trace::replay(&self.product, &events, None)
            .ok()
            .map(Arc::new)
    }

    /// Collects the content of a check. Returns `None` if the check has no search.
    pub(super) fn of(check: &CheckResult) -> Option<Content> {
        let mut listed = searches(check).into_iter().map(|search| {
            let rows = check
                .properties()
                .filter(|row| Arc::ptr_eq(&row.search, search));
            let item = |row: &PropertyResult| Item {
                id: row.id,
                verdict: row.verdict.clone(),
                as_found: search.found.as_found(row.check()).cloned(),
                explanation: match row.trace() {
                    Some(trace) => Some(explain_row(row, &trace)),
                    None => fencepost_report::hints::annotations::obstacle(row),
                },
            };
            // In ticks, a property belongs to the search that has its counterexample.
            let program = &search.query.model.program;
            let decided = CheckSet::from_iter(rows.clone().map(PropertyResult::check));
            let product = match program.timing {
                None => Product::new(program, decided),
                Some(_) => search.product(),
            };
            (product, rows.map(item).collect())
        });
        let first = listed.next()?;
        let model = &check.plan.model;
        let mut content = Content::new(model.line(), first, &listed.collect::<Vec<_>>());
        content.findings.order_by(|entry| {
            check
                .properties()
                .position(|it| it.name() == entry.property)
        });
        let notes = notes(check);
        let tolerated = check
            .properties()
            .filter(|row| row.is_tolerated() || notes.contains(&row.id));
        content.tolerated = tolerated.map(|row| row.id).collect();
        for (rank, row) in check.properties_by_weight().enumerate() {
            let mut entries = content.findings.iter_mut();
            if let Some(entry) = entries.find(|it| it.property == row.name()) {
                let trace = entry.trace.as_ref().filter(|_| entry.path.is_some());
                entry.comparison = trace.and_then(|trace| Comparison::of(check, row, trace));
                entry.rank = rank;
                entry.is_note = notes.contains(&row.id);
                entry.is_harm = is_harm(row.id);
                entry.label = row.label();
                entry.is_vacuous = row.vacuity().is_some();
            }
        }
        Some(Content {
            name: check.plan.configuration_name(),
            origin: check.plan.origin.clone(),
            sources: Arc::clone(&model.sources),
            ..content
        })
    }

    /// Escaped so that text from the model cannot close the enclosing `<script>` element.
    pub(super) fn json(&self) -> serde_json::Result<String> {
        Ok(json_in_html(&serde_json::to_string(self)?))
    }

    pub(super) fn entry(&self, property: &str) -> Option<&Entry> {
        self.findings.iter().find(|it| it.property == property)
    }

    pub(super) fn info(&self, property: &str) -> PropertyInfo<'_> {
        let program = &self.product.world.program;
        PropertyInfo::new(program, PropertyId::from(property).in_program(program))
    }

    /// Whether a violation, or a goal that is not reached, does not fail the check.
    pub(super) fn is_tolerated(&self, property: PropertyInfo) -> bool {
        self.tolerated.contains(&property.id) || property.has_examples() && !property.is_goal()
    }

    pub(super) fn has_bounded_proof(&self) -> bool {
        self.findings
            .iter()
            .any(|it| it.verdict == "proved within bounds")
    }

    /// The most important violation that fails the check or corrupts the data.
    pub(super) fn first_failure(&self) -> Option<&Entry> {
        let failures = self
            .findings
            .iter()
            .filter(|it| it.verdict == "violated" && (it.is_harm || !it.is_note));
        failures.min_by_key(|it| it.rank)
    }

    /// The state after these steps of a trace, with what they have changed.
    pub(super) fn describe_state(&self, trace: &Trace, steps: Range<usize>) -> StateDescription {
        let state =
            StateDescription::new(trace, trace.before(steps.start), trace.before(steps.end));
        state.with_notes(&self.tolerated)
    }

    /// The code and data of an action's last step; empty if it has no steps.
    pub(super) fn details(&self, trace: &Trace, mut steps: Range<usize>) -> StepDetails {
        let details = |last| trace.details(last, &self.sources);
        steps.next_back().map(details).unwrap_or_default()
    }

    /// The findings whose counterexample is this path.
    pub(super) fn ending_at(&self, choices: &[Choice]) -> impl Iterator<Item = &Entry> {
        self.findings
            .iter()
            .filter(move |it| it.path.as_ref().is_some_and(|path| path.choices == choices))
    }

    /// The counterexample with this path, which has its loop, its mark and the variables that its property reads.
    pub(super) fn counterexample(&self, choices: &[Choice]) -> Option<Arc<Trace>> {
        let known = self.ending_at(choices).filter_map(|it| it.trace.as_ref());
        known.min_by_key(|trace| trace.loop_from.is_none()).cloned()
    }

    /// The properties that a single step can violate or reach.
    pub(super) fn safety_properties(&self) -> impl Iterator<Item = PropertyInfo<'_>> {
        self.products().flat_map(safety_properties)
    }

    /// The product that monitors this safety property.
    pub(super) fn monitor_of(&self, id: PropertyId) -> Option<&Product> {
        self.products()
            .find(|product| safety_properties(product).any(|it| it.id == id))
    }

    fn products(&self) -> impl Iterator<Item = &Product> {
        [&self.product].into_iter().chain(&self.observers)
    }

    pub(super) fn observe_start(&self) -> Observed {
        self.observers.iter().map(|it| Some(it.initial())).collect()
    }

    /// Advances every observer by one event. An observer that cannot follow the event has the state `None` from then on.
    pub(super) fn observe(&self, before: &Observed, event: &Event) -> Observed {
        let step = |(product, state): (&Product, &Option<ProductState>)| {
            let state = state
                .as_ref()
                .filter(|it| product.choice(it, event).is_some())?;
            product.step(state, event).ok()
        };
        self.observers.iter().zip(before).map(step).collect()
    }

    /// What the last step violated or reached: `first` in the first search, and the rest according to the observers.
    pub(super) fn violated(&self, first: CheckSet, observed: &Observed) -> Vec<PropertyInfo<'_>> {
        let others = self
            .observers
            .iter()
            .zip(observed)
            .filter_map(|(product, state)| Some(resolve(product, state.as_ref()?.violated)));
        resolve(&self.product, first)
            .chain(others.flatten())
            .collect()
    }
}

/// Returns the searches of a check, each once. A search whose counterexample needs steps that take less than a tick comes first,
/// because that search has the most paths.
fn searches(check: &CheckResult) -> Vec<&Arc<Search>> {
    let fast = check.properties().filter(|it| it.needs_fast_steps());
    let own = check.searches.iter();
    let own = own.flat_map(|it| [it].into_iter().chain(&it.earlier));
    let all = fast.map(|it| &it.search).chain(own);
    let mut all = Vec::from_iter(all.chain(check.properties().map(|it| &it.search)));
    let mut seen = HashSet::new();
    all.retain(|it| seen.insert(Arc::as_ptr(it)));
    all
}

fn safety_properties(product: &Product) -> impl Iterator<Item = PropertyInfo<'_>> {
    let safety = product.asked.iter().filter(|it| !it.is_liveness());
    resolve(product, safety.collect::<CheckSet>())
}

fn resolve(product: &Product, properties: CheckSet) -> impl Iterator<Item = PropertyInfo<'_>> {
    properties
        .iter()
        .map(|it| PropertyInfo::of(&product.world.program, it))
}

impl Entry {
    fn new(
        finding: &Item,
        searched: &Product,
        trace: Option<Arc<Trace>>,
        path: Option<Counterexample>,
    ) -> Entry {
        let info = PropertyInfo::new(&searched.world.program, finding.id);
        let meaning = match &finding.verdict {
            Verdict::Proved => info.meaning(false),
            Verdict::ProvedWithin(bounds) => format!(
                "{}, within bounds: {}",
                info.meaning(false),
                bounds.join("; ")
            ),
            Verdict::Violated(_) | Verdict::Reached(_) if path.is_some() => info.meaning(true),
            Verdict::Violated(_) | Verdict::Reached(_) => format!(
                "{}; to see the path, explore with --property {}",
                info.meaning(true),
                info.id
            ),
            Verdict::Unknown(why) => finding
                .explanation
                .clone()
                .unwrap_or_else(|| format!("{why} before a verdict")),
        };
        Entry {
            property: info.name(),
            verdict: info.word(finding.verdict.word()),
            label: label(
                info.id,
                &searched.world.program,
                info.word(finding.verdict.word()),
            ),
            is_note: false,
            is_harm: false,
            is_vacuous: false,
            meaning,
            violation: info.meaning(true),
            address: path.as_ref().map(fragment),
            steps: trace.as_ref().map_or(0, |it| it.steps.len()),
            explanation: finding.explanation.clone(),
            path,
            trace,
            check: CheckId::of(&searched.world.program, finding.id),
            rank: 0,
            comparison: None,
        }
    }

    /// The number of actions before the loop of this entry's counterexample starts.
    pub(super) fn loop_from(&self) -> Option<usize> {
        self.path.as_ref()?.loop_from
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// The study guide's state space under this description, without verdicts.
    pub(crate) fn content(world: &str) -> Content {
        let file = fencepost_catalogue::get("study-guide").unwrap();
        let product = Product::new(&file.program(None, &[]).unwrap(), CheckSet::EMPTY);
        Content::new(world.to_owned(), (product, Vec::new()), &[])
    }

    #[test]
    fn model_text_cannot_close_the_script_element() {
        let world = "</script><script>alert('&')</script>";
        let json = content(world).json().unwrap();
        assert!(!json.contains(['<', '>', '&']), "{json}");
        let view: serde_json::Value = serde_json::from_str(&json).unwrap();
        assert_eq!(view["world"], world);
    }
}
