//! A report as text: the executions, the table of verdicts, and the closing block.
//!
//! An *entry* is the result for one property. A *tolerated* violation does not fail the check. A property is *vacuous* if the
//! situation that it is about never arises.

use std::fmt;

use fencepost_escape::printable;

use super::result;
use super::wording::{LABEL, count, field};
use crate::report::{Entry, Report, Verdict};
use crate::semantics::property::BuiltIn;

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&(self.executions(|_| true) + &self.verdict_text(false)))
    }
}

impl Report {
    /// Renders the executions of the entries that `is_wanted` selects and that are not proved. Entries with the same heading
    /// and the same timeline are shown together.
    pub(crate) fn executions(&self, is_wanted: impl Fn(&Entry) -> bool) -> String {
        let shown = self
            .entries
            .iter()
            .filter(|entry| entry.verdict != Verdict::Proved && is_wanted(entry));
        let mut shown =
            Vec::from_iter(shown.filter_map(|entry| Some((entry, entry.execution.as_ref()?))));
        let mut text = String::new();
        while let Some(&(first, execution)) = shown.first() {
            let same = shown.extract_if(.., |(entry, other)| {
                (entry.heading(), &other.timeline) == (first.heading(), &execution.timeline)
            });
            let names = Vec::from_iter(same.map(|(entry, _)| entry.name.as_str()));
            text += &execution.with_heading(first.heading(), &names);
        }
        text
    }

    /// Renders the table of verdicts and the closing block. A brief table lists the main properties, and only counts the others.
    pub(crate) fn verdict_text(&self, is_brief: bool) -> String {
        let status = match self.exit_code() {
            0 => "Passed",
            1 => "FAILED",
            _ => "UNKNOWN",
        };
        let mut text = format!("{status} after {}\n", count(self.states(), "state"));
        let (listed, others): (Vec<_>, Vec<_>) = self
            .entries
            .iter()
            .partition(|entry| !is_brief || self.is_main(entry));
        let width = listed
            .iter()
            .map(|entry| entry.name.chars().count())
            .fold(0, usize::max);
        for entry in listed {
            text += &format!("  {:width$}  {}\n", printable(&entry.name), entry.summary);
        }
        if !others.is_empty() {
            let tolerated = others.iter().filter(|entry| entry.is_tolerated).count();
            let counts = [
                (others.len() - tolerated, "proved"),
                (tolerated, "tolerated"),
            ];
            let counts = counts.iter().filter(|(number, _)| *number > 0);
            let counts = Vec::from_iter(counts.map(|(number, word)| format!("{number} {word}")));
            text += &format!(
                "  --verbose shows {} more: {}\n",
                others.len(),
                counts.join(", ")
            );
        }
        if self.has(Verdict::Vacuous) {
            text += "A vacuous property was never really tested. Correct its events or its condition, \
                 or `skip` it.\n";
        }
        let result = field(
            &status.to_uppercase(),
            LABEL,
            &result::sentences(&self.entries),
        );
        format!("{text}\n{result}{}", self.assumptions)
    }

    /// Whether a brief table lists the entry. It lists every property that does not pass, the user's own properties, the properties
    /// about damage to the data, and the first property about mutual exclusion.
    fn is_main(&self, entry: &Entry) -> bool {
        let mut built_in = self.entries.iter().filter_map(|other| other.built_in);
        let exclusion = built_in.find(|property| {
            matches!(
                property,
                BuiltIn::GrantOverlap | BuiltIn::DoubleGrant | BuiltIn::BeliefOverlap
            )
        });
        !entry.passes()
            || entry
                .built_in
                .is_none_or(|own| BuiltIn::HARMS.contains(&own) || Some(own) == exclusion)
    }
}
