//! A [`Listing`] is the result of checking one configuration, as the timeline page and stateright's Explorer show it before the user
//! chooses a path. It is built from the check of either a model or jobs. An *address* is the URL fragment that opens a
//! counterexample, and a `Harm` is a property of jobs.

use fencepost_check::advice::compare::Comparison;
use fencepost_check::job::{JobCheck, JobVerdict};
use fencepost_check::verdict::verdict_words::legend;
use fencepost_check::{CheckResult, PropertyResult};
use fencepost_job_line::Harm;
use fencepost_report::counterexample::address::fragment;
use fencepost_report::html::{header, jobs, verdicts};
use fencepost_report::job::{self, JobCase};
use fencepost_search::Counterexample;
use fencepost_trace::escape::json_in_html;
use serde_json::json;

use crate::content::Content;
use crate::menu::Menu;

/// A model counts as small if its check has at most this many states.
const SMALL: usize = 20_000;

#[derive(Debug, Default)]
pub(super) struct Listing {
    /// The model, the variant and the overrides.
    pub name: String,
    /// The result with its cause and fix, as HTML.
    pub header: String,
    /// The table of verdicts, as HTML.
    pub table: String,
    pub verdicts: Vec<Verdict>,
    /// The property whose counterexample the menu links to.
    pub first_failure: Option<&'static str>,
    pub menu: Menu,
    /// Whether stateright's search is likely to end soon, and to agree with the check.
    pub is_small: bool,
    /// The verdicts for the timeline page's script, escaped for a `<script>` element.
    pub json: String,
    /// The hints of the timeline page about the verdicts and about time.
    pub legend: &'static str,
    pub time: &'static str,
}

#[derive(Debug)]
pub(super) struct Verdict {
    pub property: &'static str,
    pub label: &'static str,
    pub meaning: String,
    pub path: Option<Counterexample>,
}

impl Listing {
    pub(super) fn verdict(&self, property: &str) -> Option<&Verdict> {
        self.verdicts
            .iter()
            .find(|verdict| verdict.property == property)
    }

    /// The address of the property's counterexample within a page.
    pub(super) fn address(&self, property: &str) -> Option<String> {
        self.verdict(property)?.path.as_ref().map(fragment)
    }

    /// Builds the parts of the listing that do not need the check's result.
    pub(super) fn without_verdicts(content: &Content) -> serde_json::Result<Listing> {
        Ok(Listing {
            name: content.name.clone(),
            json: content.json()?,
            legend: legend(content.has_bounded_proof()),
            time: match content.product.world.program.timing {
                Some(_) => {
                    "The list of next steps shows only some of the possible delays. ×N \
                     is the number of similar steps."
                }
                None => "A tick is the time a running client needs for one step of its program.",
            },
            ..Listing::default()
        })
    }

    pub(super) fn of_model(check: &CheckResult, content: &Content) -> serde_json::Result<Listing> {
        // A counterexample without a path has no comparison yet.
        let compare = |row: &PropertyResult| {
            let known = content
                .entry(row.name())
                .and_then(|entry| entry.comparison.clone());
            known.or_else(|| Comparison::of_row(check, row))
        };
        let is_decided =
            |row: &PropertyResult| !matches!(row.verdict, fencepost_search::Verdict::Unknown(_));
        let all = content.findings.iter().map(|entry| Verdict {
            property: entry.property,
            label: entry.label,
            meaning: entry.meaning.clone(),
            path: entry.path.clone(),
        });
        Ok(Listing {
            header: header::of_check(check, compare),
            table: verdicts::of_check(check, &|row| content.entry(row.name())?.address.clone()),
            verdicts: all.collect(),
            first_failure: content.first_failure().map(|entry| entry.property),
            menu: Menu::of(check),
            is_small: check.plan.model.program.timing.is_none()
                && check.cut_off().is_none()
                && check.properties().all(is_decided)
                && check.statistics().states <= SMALL,
            ..Listing::without_verdicts(content)?
        })
    }

    pub(super) fn of_jobs(check: &JobCheck) -> Listing {
        let (plan, all) = (&check.plan, check.verdicts());
        let verdict = |own: &JobVerdict<'_>| Verdict {
            property: own.harm.name(),
            label: job::verdicts::label(own),
            meaning: job::verdicts::meaning(check, own),
            path: JobCase::of(check, own.harm).map(|case| case.path()),
        };
        let verdicts = Vec::from_iter(all.iter().map(verdict));
        let findings = all.iter().zip(&verdicts).map(
            |(
                own,
                Verdict {
                    property,
                    label,
                    meaning,
                    path,
                },
            )| {
                json!({
                    "property": property,
                    "verdict": own.verdict.word(),
                    "label": label,
                    "is_note": own.is_tolerated(),
                    "is_vacuous": false,
                    "meaning": meaning,
                    "violation": if path.is_some() { meaning } else { own.harm.violation() },
                    "address": path.as_ref().map(fragment),
                    "steps": path.as_ref().map_or(0, |path| path.choices.len()),
                    "explanation": JobCase::of(check, own.harm).map(|case| case.story.cause()),
                })
            },
        );
        let json = json!({
            "name": plan.configuration_name(),
            "world": plan.jobs.design.line(),
            "findings": Vec::from_iter(findings),
        });
        let mut listing = Listing {
            name: plan.configuration_name(),
            header: header::of_jobs(check),
            table: String::new(),
            verdicts,
            first_failure: check
                .failures()
                .first()
                .copied()
                .or(check.assessment.violations.first())
                .map(|violation| violation.harm.name()),
            menu: Menu::of_jobs(check),
            is_small: check.assessment.covered_workers >= plan.jobs.design.workers
                && check.searches[0].states <= SMALL,
            json: json_in_html(&json.to_string()),
            legend: legend(plan.jobs.design.bound().is_some()),
            time: "The steps of jobs can take any time.",
        };
        listing.table = jobs::of_check(check, &|harm: Harm| listing.address(harm.name()));
        listing
    }
}
