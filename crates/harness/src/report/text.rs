//! The report for people.

use std::collections::BTreeMap;

use super::defects::Found;
use super::rules::Standing;
use super::wording::{joined, paragraph, wrapped};
use super::{Report, Verdict, timeline};
use crate::findings::Example;
use crate::options::StoreKind;
use crate::property::Cause;
use crate::schedule::{name_of, shown_duration, worker_name};

/// The run that these examples share, with each violation and its evidence in their places.
fn annotated(examples: &[&Example]) -> String {
    let parts = timeline::annotated(examples).into_iter();
    let parts = parts
        .map(|(steps, remark, _)| format!("{}{:13}!  {remark}\n", timeline::render(steps), ""));
    joined(parts, "")
}

pub(super) fn heading(examples: &[&Example]) -> String {
    let names = joined(examples.iter().map(|it| it.violation.property.name()), ", ");
    format!("{names} in {}", examples[0].schedule)
}

pub(super) fn field(label: &str, text: &str) -> String {
    wrapped(&format!("  {label:12}{text}"), 14)
}

/// One finding, for a CI system.
pub(super) fn details(example: &Example) -> String {
    let repairs = example
        .violation
        .defects()
        .into_iter()
        .map(|it| field("Repair:", it.repair()));
    format!(
        "{}\n{}{}",
        heading(&[example]),
        annotated(&[example]),
        joined(repairs, "") + &super::application::diagnosis(example)
    )
}

impl Report {
    /// The report for people.
    pub fn text(&self) -> String {
        if let Some(application) = self.options.application {
            return self.application_text(application);
        }
        let mut sections = vec![self.conclusion() + &self.title()];
        let single_run = self.findings.single_run.as_ref();
        sections.extend(single_run.map(|it| timeline::render(&it.timeline)));
        let (failed, others): (Vec<_>, Vec<_>) = self
            .defects()
            .into_iter()
            .partition(|it| it.standing == Standing::Failed);
        sections.extend(failed.iter().map(|it| self.defect(it)));
        if single_run.is_none() {
            sections.extend(self.unnamed_timelines(!failed.is_empty()));
        }
        sections.extend(others.iter().map(|it| self.defect(it)));
        for (cause, heading) in [
            (
                Cause::Library,
                "What this library, or the worker's use of it, gets wrong, and no named defect explains:",
            ),
            (
                Cause::Unknown,
                "Cause unknown; the grants are not observed, and the run shows no excuse:",
            ),
            (
                Cause::Lease,
                "What every lease suffers; only a fence at the data makes it harmless:",
            ),
        ] {
            let examples = self
                .rules()
                .examples(|it| it.cause == cause && it.defects.is_empty());
            let by_property =
                examples.chunk_by(|a, b| a.violation.property == b.violation.property);
            let rows: String = by_property.map(|it| self.rows(it)).collect();
            sections.extend((!rows.is_empty()).then(|| format!("{heading}\n{rows}")));
        }
        let lines = [
            Vec::from_iter(self.lock()),
            Vec::from_iter(self.measurements()),
            self.other_verdicts(),
            self.warnings(),
            vec![self.bounds()],
        ]
        .concat();
        sections.push(lines.iter().map(|it| paragraph(it)).collect());
        sections.join("\n")
    }

    /// Only a defect that fails gets its timeline.
    fn defect(&self, found: &Found<'_>) -> String {
        let (defect, first) = (found.defect, found.shown[0]);
        let remark = match found.standing {
            Standing::Failed => String::new(),
            other => format!(" ({})", other.name()),
        };
        let mut text = format!("{defect}{remark}: {}\n", defect.summary());
        let is_search = self.findings.single_run.is_none();
        if is_search {
            if found.standing == Standing::Failed {
                text += &annotated(&found.shown);
            }
            text += &field("Leads to:", &found.properties.join(", "));
            text += &field("Faults:", &found.kinds.join(", "));
        } else {
            let mut evidence = first.violation.evidence.iter();
            if let Some(it) = evidence.find(|it| it.defect() == Some(defect)) {
                text += &field(
                    "Seen in:",
                    &format!(
                        "{} at {}",
                        worker_name(it.worker),
                        timeline::seconds(it.time)
                    ),
                );
            }
            for (index, Example { violation, .. }) in found.shown.iter().enumerate() {
                let label = if index == 0 { "Leads to:" } else { "" };
                text += &field(
                    label,
                    &format!("{}: {}", violation.property.name(), violation.message),
                );
            }
        }
        if first.violation.cause == Cause::Unknown {
            text += &field(
                "Assumes:",
                "The lock is a lease of the length of --lease. No key shows when it ends.",
            );
        }
        text += &field("Repair:", defect.repair());
        if is_search {
            text += &self.repeat_line(first);
        }
        text
    }

    pub(super) fn repeat_line(&self, example: &Example) -> String {
        format!(
            "  Repeat it:  {}\n",
            self.options.repeat_command(&example.schedule)
        )
    }

    /// One timeline for each property that fails without a defect, and those of every lease only if nothing else fails.
    /// Properties with the same schedule share it.
    fn unnamed_timelines(&self, has_defect: bool) -> Vec<String> {
        let mut failures = self.rules().unnamed_failures();
        if has_defect || failures.iter().any(|it| it.violation.cause != Cause::Lease) {
            failures.retain(|it| it.violation.cause != Cause::Lease);
        }
        failures.dedup_by_key(|it| it.violation.property);
        failures.sort_by_key(|it| (it.violation.cause, &it.schedule, it.violation.steps));
        let runs = failures.chunk_by(|a, b| a.schedule == b.schedule);
        runs.map(|it| {
            format!(
                "{}\n{}{}",
                heading(it),
                annotated(it),
                self.repeat_line(it[0])
            )
        })
        .collect()
    }

    fn title(&self) -> String {
        let nodes = match self.options.nodes {
            1 => String::new(),
            nodes => format!("{nodes} nodes of "),
        };
        let store = match self.options.store {
            StoreKind::Redis => String::new(),
            _ if self.options.shares_store() => " and the data on the same server".to_owned(),
            store => format!(" and the data in {}", name_of(&store)),
        };
        let server = Some(&self.findings.server).filter(|it| !it.is_empty());
        format!(
            "{} on {nodes}{}, with a lease of {}{store}\n",
            self.options.quoted_command(),
            server
                .cloned()
                .unwrap_or_else(|| self.options.server.argument()),
            shown_duration(self.options.lease)
        )
    }

    /// The examples have one class, and the simplest is first.
    fn rows(&self, examples: &[&Example]) -> String {
        let violation = &examples[0].violation;
        let remark = if self.rules().decides(&violation.class()) {
            ""
        } else {
            " (a note)"
        };
        let first = format!(
            "  {}{remark}: {}\n",
            violation.property.name(),
            violation.message
        );
        if self.findings.single_run.is_some() {
            return first;
        }
        let others = joined(examples[1..].iter().map(|it| it.schedule.kinds()), ", ");
        let also = if others.is_empty() {
            ""
        } else {
            "; also with "
        };
        let line = paragraph(&format!("  in {}{also}{others}", examples[0].schedule));
        first + &textwrap::indent(&line, "    ")
    }

    pub(super) fn other_verdicts(&self) -> Vec<String> {
        let mut lines: BTreeMap<(u8, String), Vec<String>> = BTreeMap::new();
        for property in self.properties() {
            let heading = match self.verdict(property) {
                Verdict::Violated => continue,
                Verdict::NotFound if self.options.application.is_some() => {
                    (0, format!("Held in {}", self.contested_schedules()))
                }
                Verdict::NotFound => (0, format!("Not found in {}", self.contested_schedules())),
                Verdict::Unknown(reason) => (1, format!("Unknown, because {reason}")),
                Verdict::NotAsked(reason) => (2, format!("Not asked, because {reason}")),
            };
            lines
                .entry(heading)
                .or_default()
                .push(property.name().to_owned());
        }
        for (kind, reason) in self.untested() {
            let heading = (3, format!("Not tested, because {reason}"));
            lines.entry(heading).or_default().push(name_of(&kind));
        }
        let lines = lines.iter();
        lines
            .map(|((_, heading), names)| format!("{heading}: {}.", names.join(", ")))
            .collect()
    }
}
