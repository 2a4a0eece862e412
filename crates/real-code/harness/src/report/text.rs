//! Renders the text report of `fencepost test`.
//!
//! An *example* is a violation together with the *schedule* (the work and the faults of one run) that shows it. A *defect* is a known kind
//! of bug that explains a violation, and a failure is *unnamed* if no defect explains it. A *brief* report is printed above the command's
//! closing summary, and `Omitted` lists what that summary says, so that the report does not repeat it. With `--schedule` there is no
//! search, and the report shows the whole timeline of that `single_run` once.

use std::collections::BTreeMap;

use fencepost_document::collections::OrderBy;

use super::defects::Found;
use super::omitted::Omitted;
use super::rules::Standing;
use super::wording::{field, joined, paragraph};
use super::{Report, Verdict, timeline};
use crate::findings::Example;
use crate::names::{name_of, worker_name};
use crate::options::StoreKind;
use crate::property::Cause;
use crate::time::shown_duration;

/// The run that these examples share, with each violation and its evidence in their places.
fn annotated(examples: &[&Example], omitted: &Omitted) -> String {
    let parts = timeline::annotated(examples)
        .into_iter()
        .map(|(steps, remark, _)| {
            // A remark has the form `name: fact`. Only the name stays if the closing summary states the fact.
            let remark = match remark.split_once(": ") {
                Some((name, fact)) if omitted.causes.contains(fact) && !fact.is_empty() => name,
                _ => &remark,
            };
            timeline::render_before(steps, remark)
        });
    joined(parts, "")
}

pub(super) fn titled_timeline(example: &Example) -> String {
    format!(
        "{}\n{}",
        heading(&[example]),
        annotated(&[example], &Omitted::default())
    )
}

pub(super) fn heading(examples: &[&Example]) -> String {
    let names = joined(examples.iter().map(|it| it.violation.property.name()), ", ");
    format!("{names} in {}", examples[0].schedule)
}

impl Report {
    /// The report for people.
    pub fn text(&self) -> String {
        self.text_without(&Omitted::default())
    }

    /// The report above a closing block: without measurements, bounds and [`Report::diagnoses`].
    pub fn brief_text(&self) -> String {
        let diagnoses = self.diagnoses();
        self.text_without(&Omitted {
            is_brief: true,
            causes: joined(diagnoses.iter().map(|it| &it.cause), " "),
            command: diagnoses.first().map(|it| it.command.clone()),
            names: diagnoses.into_iter().map(|it| it.name).collect(),
        })
    }

    fn text_without(&self, omitted: &Omitted) -> String {
        if let Some(application) = self.options.application {
            return self.application_text(application, omitted);
        }
        let mut sections = vec![self.conclusion(omitted.is_brief) + &self.title()];
        let single_run = self.findings.single_run.as_ref();
        sections.extend(single_run.map(|it| timeline::render(&it.timeline)));
        let (failed, others): (Vec<_>, Vec<_>) = self
            .defects()
            .into_iter()
            .partition(|it| it.standing == Standing::Failed);
        sections.extend(failed.iter().map(|it| self.defect(it, omitted)));
        if single_run.is_none() {
            sections.extend(self.unnamed_timelines(!failed.is_empty(), omitted));
        }
        sections.extend(self.undecided_sections(omitted));
        sections.extend(others.iter().map(|it| self.defect(it, omitted)));
        let printed = if omitted.is_brief {
            sections.concat() + &omitted.causes
        } else {
            String::new()
        };
        for (cause, heading) in [
            (
                Cause::Library,
                "Caused by this library or by the worker's use of it, but not by a defect that Fencepost knows:",
            ),
            (
                Cause::Unknown,
                "The cause is unknown: the test cannot see who owns the lock, and the run does not explain this:",
            ),
            (
                Cause::Lease,
                "Possible with any lock that expires, and harmless only if the data store rejects late writes:",
            ),
        ] {
            let examples = self
                .rules()
                .examples(|it| it.cause == cause && it.defects.is_empty());
            let by_property =
                examples.chunk_by(|a, b| a.violation.property == b.violation.property);
            let rows: String = by_property.map(|it| self.rows(it, &printed)).collect();
            sections.extend((!rows.is_empty()).then(|| format!("{heading}\n{rows}")));
        }
        let lines = [
            Vec::from_iter(self.lock()),
            Vec::from_iter(self.measurements().filter(|_| !omitted.is_brief)),
            self.other_verdicts(),
            self.warnings(),
            Vec::from_iter((!omitted.is_brief).then(|| self.bounds())),
        ]
        .concat();
        sections.push(lines.iter().map(|it| paragraph(it)).collect());
        sections.join("\n")
    }

    /// The section on one defect. The section has a timeline only if the defect fails the test.
    pub(super) fn defect(&self, found: &Found<'_>, omitted: &Omitted) -> String {
        let (defect, first) = (found.defect, found.shown[0]);
        let remark = match found.standing {
            Standing::Failed => String::new(),
            other => format!(" ({})", other.name()),
        };
        let is_in_block = omitted.names.contains(&defect.to_string());
        let mut text = if is_in_block {
            format!("{defect} in {}\n", first.schedule)
        } else {
            format!("{defect}{remark}: {}\n", defect.summary())
        };
        if omitted.is_brief && found.standing != Standing::Failed {
            return text;
        }
        let is_search = self.findings.single_run.is_none();
        if is_search {
            if found.standing == Standing::Failed {
                let excerpt = first.excerpt().filter(|_| omitted.is_brief);
                text +=
                    &excerpt.unwrap_or_else(|| annotated(&found.shown, omitted) + &first.outputs());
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
                "The lock expires after the time given by --lease. The test cannot see a key \
                 that shows when it expires.",
            );
        }
        if let Some(repair) = first.repair(Some(defect)).filter(|_| !is_in_block) {
            text += &field("Repair:", &repair);
        }
        if is_search {
            text += &self.repeat_line(first, omitted);
        }
        text
    }

    pub(super) fn repeat_line(&self, example: &Example, omitted: &Omitted) -> String {
        let command = self.options.repeat_command(&example.schedule);
        if omitted.command.as_ref() == Some(&command) {
            String::new()
        } else {
            format!("  Repeat it:  {command}\n")
        }
    }

    /// One example for each property that fails without a known defect. Failures that any lock with an expiry allows are included
    /// only if nothing else fails. `has_defect` says that some defect fails the test.
    pub(super) fn unnamed_failures(&self, has_defect: bool) -> Vec<&Example> {
        let mut failures = self.rules().unnamed_failures();
        if has_defect || failures.iter().any(|it| it.violation.cause != Cause::Lease) {
            failures.retain(|it| it.violation.cause != Cause::Lease);
        }
        failures.dedup_by_key(|it| it.violation.property);
        failures.order_by(|it| (it.violation.cause, &it.schedule, it.violation.steps));
        failures
    }

    /// The timelines of the unnamed failures. Properties that fail in the same schedule share a timeline.
    fn unnamed_timelines(&self, has_defect: bool, omitted: &Omitted) -> Vec<String> {
        let failures = self.unnamed_failures(has_defect);
        let runs = failures.chunk_by(|a, b| a.schedule == b.schedule);
        runs.map(|it| {
            format!(
                "{}\n{}{}",
                heading(it),
                annotated(it, omitted),
                self.repeat_line(it[0], omitted)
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

    /// The rows on one violated property. The examples have the same property and cause, and the simplest example is first.
    /// The message is left out if the text in `printed` already contains it.
    fn rows(&self, examples: &[&Example], printed: &str) -> String {
        let violation = &examples[0].violation;
        let remark = if self.rules().decides(&violation.class()) {
            ""
        } else {
            " (tolerated)"
        };
        let name = violation.property.name();
        let first = if printed.contains(&violation.message) {
            format!("  {name}{remark}\n")
        } else {
            format!("  {name}{remark}: {}\n", violation.message)
        };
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

    /// The lines on the properties that were not violated and on the kinds of fault that were not tested, grouped by reason.
    pub(super) fn other_verdicts(&self) -> Vec<String> {
        // The key is a rank, which only orders the lines, and the heading. The value has the names that follow the heading.
        let mut lines: BTreeMap<(u8, String), Vec<String>> = BTreeMap::new();
        for property in self.properties() {
            let (verdict, mut name) = (self.verdict(property), property.name().to_owned());
            if matches!(verdict, Verdict::NotFound)
                && self.findings.unjudged.contains_key(&property)
            {
                name += &format!(" (judged in {})", self.judged_schedules(property));
            }
            let heading = match verdict {
                Verdict::Violated => continue,
                Verdict::NotFound if self.options.application.is_some() => {
                    (0, format!("Held in {}", self.contested_schedules()))
                }
                Verdict::NotFound => (0, format!("Not found in {}", self.contested_schedules())),
                Verdict::Unknown(reason) => (1, format!("Unknown, because {reason}")),
                Verdict::NotJudged(reason) => (2, format!("Not judged, because {reason}")),
                Verdict::NotAsked(reason) => (2, format!("Not applicable, because {reason}")),
            };
            lines.entry(heading).or_default().push(name);
        }
        let untested = self.untested().into_iter();
        for (kind, reason) in untested.filter(|_| !self.findings.has_ended_at_failure) {
            let heading = (3, format!("Not tested, because {reason}"));
            lines.entry(heading).or_default().push(name_of(&kind));
        }
        let lines = lines.iter();
        lines
            .map(|((_, heading), names)| format!("{heading}: {}.", names.join(", ")))
            .collect()
    }
}
