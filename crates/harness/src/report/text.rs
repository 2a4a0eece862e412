//! The report for people.

use std::collections::BTreeMap;
use std::time::Duration;

use super::wording::{count, joined};
use super::{Group, Report, Status, Verdict, timeline};
use crate::options::StoreKind;
use crate::property::{Cause, Property};
use crate::schedule::name_of;

const WIDTH: usize = 100;

fn paragraph(text: &str) -> String {
    let options = textwrap::Options::new(WIDTH)
        .subsequent_indent("  ")
        .word_splitter(textwrap::WordSplitter::NoHyphenation)
        .break_words(false);
    textwrap::fill(text, options) + "\n"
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
        let mut sections = vec![self.conclusion() + &self.advice(&groups) + &self.title()];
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
                Cause::Unknown,
                "Cause unknown; the grants are not observed, and the run shows no excuse:",
            ),
            (
                Cause::Server,
                "What a server causes that loses its data, or whose clock jumps:",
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
        let lines = [
            Vec::from_iter(self.lock()),
            self.other_verdicts(),
            self.warnings(),
            vec![self.bounds()],
        ]
        .concat();
        sections.push(lines.iter().map(|it| paragraph(it)).collect());
        sections.join("\n")
    }

    fn advice(&self, groups: &[Group<'_>]) -> String {
        let is_lease = |it: &Group<'_>| it.cause == Cause::Lease;
        let failures = || groups.iter().filter(|it| self.fails(it));
        match (
            failures().any(is_lease) && self.options.expect.is_none(),
            failures().all(is_lease),
        ) {
            (false, _) => String::new(),
            (true, true) => paragraph(
                "Every lease suffers this. Add a fence at the data, or use --accept lease to judge only the library.",
            ),
            (true, false) => paragraph(
                "Every lease suffers some of this. Use --accept lease to judge only the library.",
            ),
        }
    }

    /// One timeline for each property that fails, and those of every lease only if no other does. Properties with the
    /// same schedule share it.
    fn examples(&self, groups: &[Group<'_>]) -> Vec<String> {
        let mut failures: Vec<_> = groups.iter().filter(|it| self.fails(it)).collect();
        if failures.iter().any(|it| it.cause != Cause::Lease) {
            failures.retain(|it| it.cause != Cause::Lease);
        }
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
        let others = joined(
            group.examples[1..].iter().map(|it| it.schedule.kinds()),
            ", ",
        );
        let also = if others.is_empty() {
            ""
        } else {
            "; also with "
        };
        let line = paragraph(&format!(
            "  in {}{also}{others}",
            group.examples[0].schedule
        ));
        first + &textwrap::indent(&line, "    ")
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
            (Status::Passed, None) if self.findings.examples.keys().any(|it| it.0.is_effect()) => {
                let reason = match self.findings.traits.has_tokens {
                    true => "despite the tokens; test a fence without that option",
                    false => "without a fence",
                };
                format!("Passed, with --accept lease. The data is not safe {reason}.\n")
            }
            (Status::Passed, None) => "Passed: nothing was found but notes.\n".to_owned(),
            (Status::Passed, Some(file)) => {
                format!("Passed: the findings are those of {}.\n", file.display())
            }
            (Status::Unknown, _) => {
                let reason = Property::all()
                    .find_map(|it| self.doubt(it))
                    .filter(|_| stopped.is_empty());
                paragraph(&format!(
                    "Unknown: {}.{stopped}",
                    reason.as_deref().unwrap_or("the test could not decide")
                ))
            }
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
