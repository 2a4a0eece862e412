//! Unique, path-safe names for counterexamples, used as file stems and HTML ids.
//!
//! A *stem* is a file name without its extension. A *configuration* is a model with one variant and one set of overrides. Checks of
//! jobs (`--job`) have their own type of property, `Harm`.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_check::job::JobPlan;
use fencepost_check::{CheckResult, Plans};
use fencepost_document::collections::IntoTree;
use fencepost_job_line::Harm;
use fencepost_semantics::property::PropertyId;

use crate::Results;

const MAX_NAME_LENGTH: usize = 40;

/// The stem of `report.json` and the ids in `page.html`, which a user property must not take.
const RESERVED: [&str; 4] = ["report", "moves", "others", "words"];

/// The stem of each property of one configuration.
pub(crate) type Stems = BTreeMap<PropertyId, String>;
pub(crate) type JobStems = BTreeMap<Harm, String>;

/// Gives out the stems of one report: first those of the jobs, and then those of the models.
struct Names {
    taken: BTreeSet<String>,
    /// Whether the report has several configurations. A stem then starts with the model and the variant.
    has_several: bool,
}

impl Names {
    fn new(configurations: usize) -> Names {
        Names {
            taken: RESERVED.map(str::to_owned).into_set(),
            has_several: configurations > 1,
        }
    }

    fn next(&mut self, model: &str, variant: Option<&str>, property: &str) -> String {
        let prefix = [model]
            .into_iter()
            .chain(variant)
            .filter(|_| self.has_several);
        unique(
            &mut self.taken,
            &(String::from_iter(prefix.map(|part| path_safe(part) + "-")) + property),
        )
    }

    fn of_jobs(&mut self, plan: &JobPlan) -> JobStems {
        plan.properties
            .iter()
            .map(|harm| {
                (
                    harm,
                    self.next(&plan.name, plan.variant.as_deref(), harm.name()),
                )
            })
            .collect()
    }
}

/// Returns the stems for each check of jobs, and then the stems for each check of a model, in the order of the checks.
pub(crate) fn stems(results: Results<'_>) -> (Vec<JobStems>, Vec<Stems>) {
    let mut names = Names::new(results.len());
    let of_jobs = results
        .jobs
        .iter()
        .map(|check| names.of_jobs(&check.plan))
        .collect();
    let of_check = |check: &CheckResult| {
        check
            .properties()
            .map(|row| {
                (
                    row.id,
                    names.next(&row.plan.name, row.plan.variant.as_deref(), row.name()),
                )
            })
            .collect()
    };
    (of_jobs, results.models.iter().map(of_check).collect())
}

/// The stems that the counterexamples of these plans can get. They are known before any search.
#[must_use]
pub fn planned_stems(plans: &Plans) -> Vec<String> {
    let mut names = Names::new(plans.all.len() + plans.jobs.len());
    let mut stems = Vec::from_iter(
        plans
            .jobs
            .iter()
            .flat_map(|plan| names.of_jobs(plan).into_values()),
    );
    for plan in &plans.all {
        stems.extend(
            plan.properties
                .iter()
                .map(|id| names.next(&plan.name, plan.variant.as_deref(), id.name())),
        );
    }
    stems
}

fn path_safe(name: &str) -> String {
    let kept = |c: char| if c.is_ascii_alphanumeric() { c } else { '-' };
    name.chars().take(MAX_NAME_LENGTH).map(kept).collect()
}

/// Reserves and returns `word`, with a number appended if it is already taken. The comparison ignores case, as some file systems do.
fn unique(taken: &mut BTreeSet<String>, word: &str) -> String {
    let numbered = (2..).map(|number: u32| format!("{word}-{number}"));
    let mut free = std::iter::once(word.to_string())
        .chain(numbered)
        .filter(|word| !taken.contains(&word.to_lowercase()));
    let free = free.next().unwrap_or_default();
    taken.insert(free.to_lowercase());
    free
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn model_names_cannot_escape_the_directory() {
        assert_eq!(path_safe("../../etc/pass wd"), "------etc-pass-wd");
        assert_eq!(path_safe("study-guide"), "study-guide");
    }

    #[test]
    fn file_names_are_unique_ignoring_case() {
        let mut taken = BTreeSet::new();
        let names = ["a", "a", "b", "A"].map(|word| unique(&mut taken, word));
        assert_eq!(names, ["a", "a-2", "b", "A-3"]);
    }
}
