//! The report for people.

use std::collections::BTreeMap;
use std::time::Duration;

use clap::ValueEnum;

use super::{Group, Report, Status, Verdict, timeline};
use crate::options::ServerKind;
use crate::property::{Cause, Property};
use crate::schedule::{Kind, Schedule, name_of, worker_name};

const WIDTH: usize = 100;

pub(super) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

fn paragraph(text: &str) -> String {
    let options = textwrap::Options::new(WIDTH)
        .subsequent_indent("  ")
        .word_splitter(textwrap::WordSplitter::NoHyphenation)
        .break_words(false);
    textwrap::fill(text, options) + "\n"
}

fn joined(items: impl IntoIterator<Item = impl ToString>, separator: &str) -> String {
    let items: Vec<_> = items.into_iter().map(|it| it.to_string()).collect();
    items.join(separator)
}

/// The timeline of groups whose shortest examples have the same schedule, with each violation in its place.
pub(super) fn example(groups: &[&Group<'_>]) -> String {
    let mut groups = groups.to_vec();
    groups.sort_by_key(|it| it.examples[0].timeline.len());
    let names = joined(groups.iter().map(|it| it.property.name()), ", ");
    let mut text = format!("{names} in {}\n", groups[0].examples[0].schedule);
    let mut shown = 0;
    for group in groups {
        let example = group.examples[0];
        text += &timeline::render(&example.timeline[shown..]);
        text += &format!(
            "{:13}!  {}: {}\n",
            "",
            group.property.name(),
            example.message
        );
        shown = example.timeline.len();
    }
    text
}

impl Report {
    /// The report for people.
    pub fn text(&self) -> String {
        let groups = self.groups();
        let mut sections = vec![self.title()];
        match &self.findings.single_run {
            Some(run) => sections.push(timeline::render(&run.timeline)),
            None => sections.extend(self.examples(&groups)),
        }
        for (cause, heading) in [
            (
                Cause::Library,
                "What this library, or the worker's use of it, gets wrong:",
            ),
            (
                Cause::Lease,
                "What every lease suffers; only a fence at the data makes it harmless:",
            ),
        ] {
            let rows: String = groups
                .iter()
                .filter(|it| it.cause == cause)
                .map(|it| self.rows(it))
                .collect();
            sections.extend((!rows.is_empty()).then(|| format!("{heading}\n{rows}")));
        }
        let lines = [self.other_verdicts(), self.warnings(), vec![self.bounds()]].concat();
        sections.push(lines.iter().map(|it| paragraph(it)).collect());
        sections.push(self.conclusion());
        sections.join("\n")
    }

    /// One timeline for each property that fails. Those with the same schedule share it.
    fn examples(&self, groups: &[Group<'_>]) -> Vec<String> {
        let mut failures: Vec<_> = groups.iter().filter(|it| self.fails(it)).collect();
        failures.dedup_by_key(|it| it.property);
        failures.sort_by_key(|it| (it.cause, &it.examples[0].schedule));
        let by_schedule =
            failures.chunk_by(|a, b| a.examples[0].schedule == b.examples[0].schedule);
        let with_command = |groups: &[&Group<'_>]| {
            let command = self.options.repeat_command(&groups[0].examples[0].schedule);
            format!("{}  Repeat it:  {command}\n", example(groups))
        };
        by_schedule.map(with_command).collect()
    }

    fn fails(&self, group: &Group<'_>) -> bool {
        let counts = group.decides || self.expectations.contains_key(&group.property);
        counts && self.judge(group.property).0 == Status::Failed
    }

    fn title(&self) -> String {
        let nodes = match self.options.nodes {
            1 => String::new(),
            nodes => format!("{nodes} nodes of "),
        };
        let server = Some(&self.findings.server).filter(|it| !it.is_empty());
        format!(
            "{} on {nodes}{}, with a lease of {}\n",
            self.options.quoted_command(),
            server
                .cloned()
                .unwrap_or_else(|| name_of(&self.options.server)),
            humantime::format_duration(Duration::from_millis(self.options.lease))
        )
    }

    fn rows(&self, group: &Group<'_>) -> String {
        let remark = if group.decides { "" } else { " (a note)" };
        let first = format!(
            "  {}{remark}: {}\n",
            group.property.name(),
            group.examples[0].message
        );
        if self.findings.single_run.is_some() {
            return first;
        }
        let row = |schedule: &Schedule| format!("      {:<13} {schedule}\n", schedule.kinds());
        match group.decides {
            true => group
                .examples
                .iter()
                .fold(first, |text, it| text + &row(&it.schedule)),
            false => {
                let others = joined(
                    group.examples[1..].iter().map(|it| it.schedule.kinds()),
                    ", ",
                );
                let others = if others.is_empty() {
                    others
                } else {
                    format!("      also with {others}\n")
                };
                first + &row(&group.examples[0].schedule) + &others
            }
        }
    }

    fn other_verdicts(&self) -> Vec<String> {
        let mut lines: BTreeMap<(u8, String), Vec<&str>> = BTreeMap::new();
        for property in Property::all() {
            let heading = match self.verdict(property) {
                Verdict::Violated => continue,
                Verdict::NotFound => (
                    0,
                    format!("Not found in {}", count(self.schedules(), "schedule")),
                ),
                Verdict::Unknown(reason) => (1, format!("Unknown, because {reason}")),
                Verdict::NotAsked(reason) => (2, format!("Not asked, because {reason}")),
            };
            lines.entry(heading).or_default().push(property.name());
        }
        let lines = lines.iter();
        lines
            .map(|((_, heading), names)| format!("{heading}: {}.", names.join(", ")))
            .collect()
    }

    pub(super) fn warnings(&self) -> Vec<String> {
        let findings = &self.findings;
        let diverged = findings.diverged.first().map(|first| {
            format!(
                "Warning: {} did not repeat the steps before the fault, first {first}. The worker has \
                 a race or randomness that the seed does not control, so other runs may find more.",
                count(findings.diverged.len(), "schedule")
            )
        });
        let gave_up = findings.gave_up.iter().map(|worker| {
            format!(
                "Warning: worker {} ends without holding when it has a rival and nothing fails. Let it \
                 wait or retry, or a takeover is never tested.",
                worker_name(*worker)
            )
        });
        let drops_late = findings.traits.drops_late.then(|| {
            "Warning: a worker releases the lock before it prints `drop`, which looks like an overlap. Print `drop` first.".to_owned()
        });
        diverged
            .into_iter()
            .chain(gave_up)
            .chain(drops_late)
            .collect()
    }

    pub(super) fn bounds(&self) -> String {
        let (options, findings) = (&self.options, &self.findings);
        let horizon = format!(
            "A run ends {} leases after its last fault or progress.",
            options.horizon
        );
        let kinds = Kind::value_variants().iter();
        let untried = joined(kinds.filter(|it| !options.tries(**it)).map(name_of), ", ");
        let faults = match (options.faults, findings.over_budget) {
            (0, _) => "no faults".to_owned(),
            (1, _) => "one fault".to_owned(),
            (_, 0) => "up to two faults".to_owned(),
            (_, left) => format!(
                "one fault, and {} of at least {} schedules with two (--budget)",
                findings.schedules[2],
                findings.schedules[2] + left
            ),
        };
        let scope = match &options.schedule {
            Some(schedule) => format!("only {schedule}"),
            None if untried.is_empty() || options.faults == 0 => {
                format!("{}; {faults}", self.workloads())
            }
            None => format!("{}; {faults}, but no {untried}", self.workloads()),
        };
        let keepalive = match options.server {
            ServerKind::Postgres => " TCP keepalives are not simulated.",
            _ => "",
        };
        format!(
            "Bounds: {scope}. {horizon} Clocks agree, and races between a worker's threads are not explored.{keepalive}"
        )
    }

    fn workloads(&self) -> String {
        let workloads = self.options.workloads();
        let noun = if workloads.len() == 1 {
            "workload"
        } else {
            "workloads"
        };
        format!("{noun} {}", joined(workloads, " and "))
    }

    fn conclusion(&self) -> String {
        let judged = Property::all().map(|it| (it.name(), self.judge(it)));
        let failures: Vec<_> = judged.filter(|(_, it)| it.0 == Status::Failed).collect();
        let stopped = if self.findings.was_stopped {
            " The search was stopped early."
        } else {
            ""
        };
        match (self.status(), &self.options.expect) {
            (Status::Passed, None) if self.findings.examples.is_empty() => {
                "Passed: nothing was found.\n".to_owned()
            }
            (Status::Passed, None) => "Passed: nothing was found but notes.\n".to_owned(),
            (Status::Passed, Some(file)) => {
                format!("Passed: the findings are those of {}.\n", file.display())
            }
            (Status::Unknown, _) => format!("Unknown: the test could not decide.{stopped}\n"),
            (Status::Failed, None) => paragraph(&format!(
                "Failed: {}.{stopped}",
                joined(failures.iter().map(|it| it.0), ", ")
            )),
            (Status::Failed, Some(file)) => failures.iter().fold(
                format!(
                    "Failed: the findings differ from {}.{stopped}\n",
                    file.display()
                ),
                |text, (name, (_, reason))| format!("{text}  {name}: {reason}\n"),
            ),
        }
    }
}
