//! Unique, path-safe names for counterexamples, used as file stems and HTML ids.

use std::collections::BTreeSet;

use crate::check::{Configuration, Row, Run};

const MAX_NAME_LENGTH: usize = 40;

/// The stem of `report.json` and the ids in `page.html`, which a user property must not take.
const RESERVED: [&str; 4] = ["report", "moves", "others", "words"];

/// One stem per row of each run: the property, prefixed with model and variant if there are several
/// configurations.
pub(super) fn stems(runs: &[Run]) -> Vec<Vec<String>> {
    let several = Configuration::all(runs).count() > 1;
    let mut taken = BTreeSet::from(RESERVED.map(str::to_owned));
    let mut of_run = |run: &Run| {
        let stem = |row| unique(&mut taken, &stem(run, row, several));
        run.rows.iter().map(stem).collect()
    };
    runs.iter().map(&mut of_run).collect()
}

fn stem(run: &Run, row: &Row, several: bool) -> String {
    let mut parts = Vec::new();
    if several {
        parts.push(path_safe(&run.job.name));
        parts.extend(run.job.variant.as_deref().map(path_safe));
    }
    parts.push(run.name(row).to_string());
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
    fn no_two_files_have_one_name() {
        let mut taken = BTreeSet::new();
        let names = ["a", "a", "b", "A"].map(|word| unique(&mut taken, word));
        assert_eq!(names, ["a", "a-2", "b", "A-3"]);
    }
}
