//! `fencepost audit`: what the verdicts on a recorded history mean for the exit code, and its reports.
//!
//! A *history* is the list of events that were read from the logs. A property is *asked* if the history has the fields that are
//! needed to check it, and a *finding* is one certain or possible violation. Findings do not fail the audit if the user has
//! *accepted* their property, or if the result is a *note*, which the checker itself tolerates. For example, two clients may both
//! believe that they hold the lock, but the store has rejected the late write. Such a result is called *fenced*.

mod answer;
pub mod ci;
pub mod findings;
pub mod json;
mod terms;
pub mod text;

use std::path::{Path, PathBuf};

use fencepost_output::Conclusion;

use crate::{
    Dialect, Error, History, Nanos, Options, Property, PropertyResult, Reader, Report, Summary,
    Unit, Verdict,
};

/// The file name that stands for standard input.
const STANDARD_INPUT: &str = "-";
/// If a history starts later than this, its times are shown from its start.
const DAY: Nanos = 86_400_000_000_000;

/// What to audit. Durations are as the user wrote them, because their unit can depend on the files.
#[derive(Clone, Debug)]
pub struct Request {
    /// The files of one history.
    pub files: Vec<PathBuf>,
    /// The unit of plain numbers.
    pub unit: Option<Unit>,
    /// How the files differ from Fencepost's own format.
    pub dialect: Dialect,
    /// The most by which two clocks differ.
    pub skew: Option<String>,
    /// The length of the lease for grants that do not state it.
    pub ttl: Option<String>,
    /// The properties to report. If empty, all are.
    pub properties: Vec<Property>,
    /// The properties whose findings do not decide the exit code.
    pub accepted: Vec<Property>,
    /// The number of findings to show for each property.
    pub examples: usize,
}

/// A history and its verdicts.
#[derive(Clone, Debug)]
pub struct Audit {
    files: Vec<String>,
    history: History,
    report: Report,
    summary: Summary,
    /// The properties whose findings do not decide the exit code.
    accepted: Vec<Property>,
    /// The time that is shown as zero. A history without times has none.
    origin: Option<Nanos>,
}

impl Request {
    /// Reads and checks the history.
    ///
    /// # Errors
    /// If a file cannot be read, an option does not fit it, or it does not have the fields for a named property.
    pub fn run(self) -> Result<Audit, Error> {
        let files: Vec<String> = self.files.iter().map(|it| name(it)).collect();
        let mut reader = Reader::new(self.unit, self.dialect);
        for (path, name) in self.files.iter().zip(&files) {
            if path == Path::new(STANDARD_INPUT) {
                reader.read(name, std::io::stdin().lock())?;
            } else {
                let file = std::fs::File::open(path);
                let file = file.map_err(|why| Error::new(format!("cannot read {name}: {why}")))?;
                reader.read(name, std::io::BufReader::new(file))?;
            }
        }
        let history = reader.finish()?;
        let duration = |option: &str, text: &Option<String>, unit: Unit| {
            let parsed = text.as_ref().map(|text| {
                let duration = unit.duration(text);
                duration.map_err(|why| Error::new(format!("`{option} {text}`: {why}")))
            });
            parsed.transpose()
        };
        let options = Options {
            skew: duration("--skew", &self.skew, history.unit())?,
            ttl: duration("--ttl", &self.ttl, history.ttl_unit())?,
            examples: self.examples,
            ..Options::default()
        };
        let ttl = self.ttl.as_deref();
        let summary = Summary::of(&history, ttl)?;
        let mut report = crate::check_likely_readings(&history, &options, ttl)?;
        let is_not_asked = |it: &&Property| report.property(**it).verdict == Verdict::NotAsked;
        if let Some(property) = self.properties.iter().find(is_not_asked) {
            return Err(Error::new(format!(
                "`--property {property}` cannot be checked: it needs {}, and the history has none",
                property.needs()
            )));
        }
        if !self.properties.is_empty() {
            (report.properties).retain(|it| self.properties.contains(&it.property));
            // A write that the store rejected does not excuse a property that the user asks for by name.
            for result in &mut report.properties {
                result.is_note &= result.property == Property::UnlockedWrite;
            }
        }
        let origin = history.start().map(|it| if it < DAY { 0 } else { it });
        Ok(Audit {
            files,
            history,
            report,
            summary,
            accepted: self.accepted,
            origin,
        })
    }
}

fn name(path: &Path) -> String {
    if path == Path::new(STANDARD_INPUT) {
        "stdin".to_owned()
    } else {
        path.display().to_string()
    }
}

impl Audit {
    /// A violation fails the audit, and so does a history in which nothing could be checked. A possible violation leaves it
    /// undecided.
    #[must_use]
    pub fn conclusion(&self) -> Conclusion {
        let conclusions = self.asked().map(|it| self.conclusion_of(it));
        conclusions.max().unwrap_or(Conclusion::Fails)
    }

    fn conclusion_of(&self, result: &PropertyResult) -> Conclusion {
        match result.verdict {
            _ if result.is_note || self.accepted.contains(&result.property) => Conclusion::Holds,
            Verdict::Violated => Conclusion::Fails,
            Verdict::Possible => Conclusion::Unknown,
            Verdict::NotSeen | Verdict::NotAsked => Conclusion::Holds,
        }
    }

    /// The properties that fail the audit, or else the properties that leave it undecided.
    fn deciding(&self) -> impl Iterator<Item = &PropertyResult> {
        let overall = self.conclusion();
        self.asked()
            .filter(move |it| overall != Conclusion::Holds && self.conclusion_of(it) == overall)
    }

    /// The accepted properties that have findings.
    fn excused(&self) -> impl Iterator<Item = &PropertyResult> {
        self.asked()
            .filter(|it| self.accepted.contains(&it.property) && !it.findings.is_empty())
    }

    /// The properties about beliefs that are tolerated because the store rejected the late write.
    fn fenced(&self) -> impl Iterator<Item = &PropertyResult> {
        self.asked().filter(|result| {
            result.is_note
                && result.property != Property::UnlockedWrite
                && !self.accepted.contains(&result.property)
        })
    }

    /// The results of the properties that the history has the fields for.
    pub fn asked(&self) -> impl Iterator<Item = &PropertyResult> {
        let results = self.report.properties.iter();
        results.filter(|it| it.verdict != Verdict::NotAsked)
    }

    /// The events that were checked.
    #[must_use]
    pub fn history(&self) -> &History {
        &self.history
    }

    /// The error message if no property could be asked.
    fn empty_check(&self) -> Option<&'static str> {
        let message = if self.history.is_empty() {
            "nothing was checked: the history has no events"
        } else {
            "nothing was checked: the history has no grant, and no write with `token` or `based-on`"
        };
        self.asked().next().is_none().then_some(message)
    }

    fn name(&self) -> String {
        match &self.files[..] {
            [first, _, _, _, ..] => format!("{first} and {} more files", self.files.len() - 1),
            files => files.join(", "),
        }
    }
}
