//! Unique, path-safe names for counterexamples, used as file stems and HTML ids.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fencepost_check::{CheckPlan, CheckResult, PropertyResult};
use fencepost_document::collections::IntoTree;
use fencepost_semantics::property::PropertyId;

const MAX_NAME_LENGTH: usize = 40;

/// The stem of `report.json` and the ids in `page.html`, which a user property must not take.
const RESERVED: [&str; 4] = ["report", "moves", "others", "words"];

/// The stem of each property of one configuration.
pub(crate) type Stems = BTreeMap<PropertyId, String>;

/// A stem is the property, prefixed with model and variant if there are several configurations.
pub(crate) fn stems(checks: &[CheckResult]) -> Vec<Stems> {
    let mut taken = RESERVED.map(str::to_owned).into_set();
    let of_check = |check: &CheckResult| {
        let stem = |row: &PropertyResult| {
            let stem = stem(&row.plan, row.id, checks.len() > 1);
            (row.id, unique(&mut taken, &stem))
        };
        check.rows().map(stem).collect()
    };
    checks.iter().map(of_check).collect()
}

/// The stems that the counterexamples of these plans can get. They are known before any search.
#[must_use]
pub fn planned_stems(plans: &[Arc<CheckPlan>]) -> Vec<String> {
    let mut taken = RESERVED.map(str::to_owned).into_set();
    let mut stems = Vec::new();
    for plan in plans {
        for &id in &plan.properties {
            stems.push(unique(&mut taken, &stem(plan, id, plans.len() > 1)));
        }
    }
    stems
}

fn stem(plan: &CheckPlan, property: PropertyId, several: bool) -> String {
    let mut parts = Vec::new();
    if several {
        parts.push(path_safe(&plan.name));
        parts.extend(plan.variant.as_deref().map(path_safe));
    }
    parts.push(property.name().to_string());
    parts.join("-")
}

fn path_safe(name: &str) -> String {
    let kept = |c: char| if c.is_ascii_alphanumeric() { c } else { '-' };
    name.chars().take(MAX_NAME_LENGTH).map(kept).collect()
}

/// Ignores case, as some file systems do.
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
