//! Reports the *undecided* failures, which neither fail the test nor let it pass.
//!
//! A failure counts only after a second run has confirmed it. A failure is undecided if the test was stopped, for example by
//! `--timeout`, before that confirmation.

use super::Report;
use super::omitted::Omitted;
use super::wording::joined;
use crate::findings::Example;
use crate::property::Property;

impl Report {
    pub(super) fn undecided(&self, property: Property) -> Option<&Example> {
        self.findings
            .undecided
            .values()
            .find(|it| it.violation.property == property)
    }

    /// The clause about undecided failures for the first line of the report.
    pub(super) fn undecided_summary(&self) -> Option<String> {
        let all = &self.findings.undecided;
        let names = all
            .iter()
            .map(|(name, it)| format!("{name} in {}", it.schedule));
        (!all.is_empty()).then(|| format!("found but not confirmed: {}", joined(names, ", ")))
    }

    pub(super) fn undecided_sections(&self, omitted: &Omitted) -> Vec<String> {
        let section = |(name, example): (&String, &Example)| {
            let mut text = format!("{name} in {} (not confirmed)\n", example.schedule);
            if self.findings.single_run.is_none() {
                let excerpt = example.excerpt().filter(|_| omitted.is_brief);
                text += &excerpt.unwrap_or_else(|| example.marked_timeline(&example.steps));
                text += &self.repeat_line(example, omitted);
            }
            text
        };
        self.findings.undecided.iter().map(section).collect()
    }
}
