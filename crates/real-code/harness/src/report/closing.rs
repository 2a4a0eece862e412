//! Words a test's part of the *closing block*, which is the summary at the end of a report: the result, the causes, the fixes and the
//! scope.
//!
//! An *example* is a violation together with the schedule of faults that shows it. A *defect* is a known kind of bug, which has a name.
//! A failure is *unnamed* if it fits no defect. A *clue* is evidence that helps to explain a violation without naming a defect.

use super::rules::Standing;
use super::wording::{count, joined};
use super::{Case, Report, Status, text};
use crate::defect::Defect;
use crate::findings::Example;
use crate::property::Cause;

/// The number of failures that the block has room for. The repairs of further failures are printed beside their timelines.
const MOST_DIAGNOSES: usize = 2;

/// One finding, in sentences.
#[derive(Clone, Debug)]
pub struct Diagnosis {
    /// The defect, or else the property or check.
    pub name: String,
    /// What went wrong.
    pub cause: String,
    /// The usual repair, if one is known.
    pub repair: Option<String>,
    /// The run that shows it.
    pub timeline: String,
    /// The command that repeats that run.
    pub command: String,
}

impl Report {
    /// The report's first line without its first word, which is the status. The closing block prints its own label for the status.
    pub fn result(&self) -> String {
        let line = self.first_line();
        let rest = line.split_once(' ').map_or("", |(_status, rest)| rest);
        rest.to_owned()
    }

    /// Describes the first failures. If there are none, describes the failures that are unconfirmed because the search was stopped.
    /// [`Report::brief_text`] leaves out their causes and repairs, and the command of the first.
    pub fn diagnoses(&self) -> Vec<Diagnosis> {
        let defects = self
            .defects()
            .into_iter()
            .filter(|it| it.standing == Standing::Failed);
        let mut all =
            Vec::from_iter(defects.map(|it| self.diagnosis(it.shown[0], Some(it.defect))));
        let mut unnamed = self.unnamed_failures(!all.is_empty());
        unnamed.dedup_by(|a, b| a.schedule == b.schedule);
        all.extend(unnamed.into_iter().map(|it| self.diagnosis(it, None)));
        if all.is_empty() {
            all.extend(self.findings.undecided.iter().map(|(name, example)| {
                let mut defects = example.violation.defects().into_iter();
                self.diagnosis(example, defects.find(|it| it.to_string() == *name))
            }));
        }
        all.truncate(MOST_DIAGNOSES);
        all
    }

    /// The finding that a case shows, if it has one.
    pub fn diagnosis_of(&self, case: &Case) -> Option<Diagnosis> {
        let property = self.properties().find(|it| it.name() == case.name)?;
        Some(self.diagnosis(self.shown_example(property)?, None))
    }

    /// What the search has covered.
    pub fn scope(&self) -> String {
        let caveat = match (self.status(), self.options.application) {
            (Status::Passed, Some(_)) => {
                &(self.time_bounds()
                    + " The copies shared this machine's files and processes. A passing test is not a proof.")
            }
            (Status::Passed, None) => " A passing test is not a proof.",
            _ => "",
        };
        match (self.schedules(), &self.options.schedule) {
            (0, _) => format!("No schedule has run{}.", self.in_this_part()),
            (_, Some(schedule)) => format!(
                "Only the schedule `{schedule}` was run.{}{caveat}",
                self.server_bounds()
            ),
            (runs, None) => format!(
                "{}, {}.{}{}{caveat}",
                count(runs, "schedule"),
                self.searched_in_brief(),
                self.missing_rounds(),
                self.server_bounds()
            ),
        }
    }

    fn in_this_part(&self) -> String {
        if self.options.is_part() {
            format!(" in {}", self.options.partition())
        } else {
            String::new()
        }
    }

    /// Whether the test has run the one schedule that `--schedule` names.
    pub fn is_of_one_schedule(&self) -> bool {
        self.options.schedule.is_some()
    }

    /// Whether `--timeout` has ended the search.
    pub fn has_timed_out(&self) -> bool {
        self.findings.has_timed_out
    }

    /// A further sentence for the cause, if the defect has also damaged the data. It prefers the schedule that is shown.
    fn loss_of_data(&self, defect: Defect, shown: &Example) -> Option<String> {
        let losses = self
            .rules()
            .examples(|class| class.property.is_effect() && class.defects.contains(&defect));
        let loss = losses
            .into_iter()
            .min_by_key(|it| it.schedule != shown.schedule)?;
        let message = &loss.violation.message;
        Some(if loss.violation.property == shown.violation.property {
            " Data is lost.".to_owned()
        } else if loss.schedule == shown.schedule {
            format!(" Data is lost: {message}.")
        } else {
            format!(" Data is lost in {}: {message}.", loss.schedule)
        })
    }

    /// Describes one defect of the example, or the whole example if `defect` is `None`.
    fn diagnosis(&self, example: &Example, defect: Option<Defect>) -> Diagnosis {
        let violation = &example.violation;
        // Only a failed check of an application has a `failure`. The other arm describes a violation by a lock library.
        let (cause, repair) = match &example.failure {
            Some(failure) => (
                format!(
                    "The check {}. {}",
                    violation.message,
                    failure.explanation(example)
                ),
                failure.repair(example),
            ),
            None => {
                let evidence = violation
                    .evidence
                    .iter()
                    .filter(|it| defect.is_none() || it.defect() == defect || it.clue().is_some());
                let facts = evidence
                    .map(ToString::to_string)
                    .chain([violation.message.clone()]);
                let defects = defect.map_or_else(|| violation.defects(), |it| [it].into());
                let repair = match violation.cause {
                    Cause::Lease
                        if defects.is_empty() && self.rules().decides(&violation.class()) =>
                    {
                        self.lease_advice().to_owned()
                    }
                    _ if defects.is_empty() => example.repair(None).unwrap_or_default(),
                    _ => {
                        let repairs = defects.iter().filter_map(|it| example.repair(Some(*it)));
                        let mut repairs = Vec::from_iter(repairs);
                        repairs.dedup();
                        repairs.join(" ")
                    }
                };
                let loss = defect.and_then(|defect| self.loss_of_data(defect, example));
                let sentences = example.differences().to_owned() + &loss.unwrap_or_default();
                (joined(facts, "; ") + "." + &sentences, repair)
            }
        };
        Diagnosis {
            name: defect.map_or_else(|| violation.property.name().to_owned(), |it| it.to_string()),
            cause,
            repair: Some(repair).filter(|it| !it.is_empty()),
            timeline: text::titled_timeline(example),
            command: self.options.repeat_command(&example.schedule),
        }
    }
}
