//! The first lines of the text report of `test`: the result, and advice on what to do about it.
//!
//! A *finding* is a violation of a property that the search has found. Its *class* is the property, the cause and the *defects*, which
//! are the known kinds of bug behind it. The user can allow a defect with `--accept`, or list the expected findings in a file for
//! `--expect`. A *note* is a minor defect that never fails the test. A *fence* is a check by which the data store rejects the writes
//! of a former holder. The *traits* are what the runs without faults have shown about the lock.

use fencepost_document::collections::IntoTree;

use super::rules::Standing;
use super::wording::{count, joined, paragraph, wrapped};
use super::{Report, Status, Verdict};
use crate::defect::Defect;
use crate::findings::Class;
use crate::property::{Cause, Property};

/// A further sentence for the first line that lists `defects`. It is empty if there are no defects.
fn labelled(label: &str, defects: impl IntoIterator<Item = Defect>) -> String {
    match joined(defects, ", ").as_str() {
        "" => String::new(),
        names => format!(" {label}: {names}."),
    }
}

/// A legitimate design that no run can distinguish from this finding.
fn similar_design(class: &Class) -> Option<&'static str> {
    Some(match (class.property, class.defects.first()) {
        (Property::UnfinishedWork, Some(Defect::AbandonedWork)) => "a maximum holding time",
        (Property::SlowHandover, Some(Defect::StalledWaiter)) => {
            "waiting workers to poll, \
             without being notified of a release"
        }
        (Property::SlowHandover, _) => "a minimum holding time",
        (_, Some(Defect::SpinningWaiter)) => "polling without a sleep",
        (_, Some(Defect::FatalExit)) => "an exit and a restart",
        (_, Some(Defect::UnexpectedExit)) => "a copy to exit with an error while another works",
        (_, Some(Defect::NeedlessWait)) => "such a long backoff",
        _ => return None,
    })
}

impl Report {
    /// The first line of the report, which starts with the status and names all findings. The line is never wrapped.
    pub(super) fn first_line(&self) -> String {
        let rules = self.rules();
        let stopped = match (
            self.findings.was_stopped,
            self.findings.has_ended_at_failure,
        ) {
            (_, true) => " The search ended at its first failure.",
            (true, _) if self.findings.has_timed_out => {
                " The search was stopped early, by --timeout."
            }
            (true, _) => " The search was stopped early.",
            _ => "",
        };
        let part = if self.options.is_part() {
            format!(" This is only {} of the search.", self.options.partition())
        } else {
            String::new()
        };
        let refused = match joined(&self.findings.refused, ", ").as_str() {
            "" => String::new(),
            addresses => format!(" Connections to {addresses} were refused."),
        };
        let undecided = self
            .undecided_summary()
            .filter(|_| self.status() == Status::Failed);
        let undecided = joined(undecided.map(|it| format!(" Also {it}.")), "");
        format!(
            "{}{undecided}{part}{}{}{stopped}{refused}{}",
            self.outcome(),
            labelled("Accepted", rules.defects_with(Standing::Accepted)),
            labelled("Notes", rules.defects_with(Standing::Note)),
            self.slow_recovery(),
        )
    }

    /// The first line, followed by the differences from the expectations, or else by advice on how to accept a finding.
    /// `is_brief` says that the command prints a closing summary below this text.
    pub(super) fn conclusion(&self, is_brief: bool) -> String {
        let rest = match self.options.expect {
            Some(_) => self.differences(),
            None => self.advice(is_brief) + &self.design_advice() + &self.fence_remark(),
        };
        format!("{}\n{rest}", self.first_line())
    }

    /// The status with its main reason, which starts the first line.
    fn outcome(&self) -> String {
        let (rules, findings) = (self.rules(), &self.findings);
        // These findings are possible with any lock that expires, and they fail the test unless the user gives `--accept lease`.
        let needs_acceptance = findings
            .examples
            .keys()
            .any(|class| rules.is_harm_of_lease(class));
        match (self.status(), &self.options.expect) {
            (Status::Failed, _) if self.status_of_findings() != Status::Failed => {
                let warnings = count(self.warnings().len(), "warning");
                format!("Failed: --deny-warnings fails on {warnings}.")
            }
            (Status::Passed, None) if self.options.application.is_some() => {
                let schedules = self.contested_schedules();
                format!("Passed: every check held in {schedules}.")
            }
            (Status::Passed, None) if findings.examples.is_empty() => {
                "Passed: no violation was found.".to_owned()
            }
            (Status::Passed, None) if needs_acceptance => {
                let data = if !findings.traits.judges_data() {
                    "The safety of the data was not checked"
                } else if findings.traits.has_tokens {
                    "The data is not safe despite the fencing tokens; to test the fencing, leave \
                     out --accept lease"
                } else {
                    "The data is not safe unless the store rejects late writes"
                };
                format!("Passed, with --accept lease. {data}.")
            }
            (Status::Passed, None) if self.relies_on_fence() => {
                "Passed: a worker can believe that it holds a lock which it has lost, but the data stayed safe."
                    .to_owned()
            }
            (Status::Passed, None) if rules.defects_with(Standing::Accepted).is_empty() => {
                "Passed: all findings are minor.".to_owned()
            }
            (Status::Passed, None) => "Passed, with --accept.".to_owned(),
            (Status::Passed, Some(file)) if self.options.is_part() => {
                format!("Passed: {} lists every finding.", file.display())
            }
            (Status::Passed, Some(file)) => format!(
                "Passed: the findings are the same as in {}.{}",
                file.display(),
                labelled("Expected", rules.defects_with(Standing::Expected))
            ),
            (Status::Unknown, _) => {
                let reason = self
                    .properties()
                    .find_map(|it| self.doubt(it))
                    .filter(|_| !findings.was_stopped)
                    .or_else(|| self.undecided_summary())
                    .or_else(|| self.early_end());
                format!(
                    "Unknown: {}.",
                    reason.as_deref().unwrap_or("the test could not decide")
                )
            }
            (Status::Failed, None) => format!("Failed: {}.", rules.failing_names().join(", ")),
            (Status::Failed, Some(file)) => {
                format!(
                    "Failed: the findings differ from {}.{}",
                    file.display(),
                    self.changed_defects()
                )
            }
        }
    }

    /// Whether some finding is tolerated only because a fence has kept the data safe.
    fn relies_on_fence(&self) -> bool {
        let mut classes = self.findings.examples.keys();
        classes.any(|class| self.rules().is_fenced_off(class))
    }

    fn fence_remark(&self) -> String {
        let remark = "The data is protected by fencing: when the test took the lock from a \
             holder just before its write, no data was lost. Fencing does not protect anything \
             else that a holder does, such as a call to another service.";
        joined(self.relies_on_fence().then(|| paragraph(remark)), "")
    }

    pub(super) fn changed_defects(&self) -> String {
        labelled("New", self.rules().new_defects()) + &labelled("Gone", self.gone_defects())
    }

    /// One line for each property with findings that were not expected, and for each property whose expected findings are gone.
    pub(super) fn differences(&self) -> String {
        let new = self.properties().filter_map(|it| {
            Some(format!(
                "  New:  {} with {}",
                it.name(),
                self.unexpected(it)?
            ))
        });
        let gone = self
            .options
            .expectations
            .properties
            .keys()
            .filter_map(|&it| {
                let what = match self.verdict(it) {
                    Verdict::NotAsked(reason) => format!("is not applicable, because {reason}"),
                    _ => format!(
                        "with {}",
                        self.missing(it).filter(|_| self.doubt(it).is_none())?
                    ),
                };
                Some(format!("  Gone: {} {what}", it.name()))
            });
        new.chain(gone).map(|it| wrapped(&it, 8)).collect()
    }

    /// Says how to accept each failure that could also be an intended design.
    fn design_advice(&self) -> String {
        let failures = self
            .findings
            .examples
            .keys()
            .filter(|it| self.rules().decides(it));
        let sentences = failures.filter_map(|class| {
            let design = similar_design(class)?;
            let option = match class.defects.first() {
                Some(defect) => format!("--accept {defect}"),
                None => "--save-expect and then --expect".to_owned(),
            };
            Some(paragraph(&format!("If you intend {design}, use {option}.")))
        });
        joined(sentences.into_set(), "")
    }

    /// The advice for violations that any lock with an expiry allows, so that the lock library is not to blame.
    pub(super) fn lease_advice(&self) -> &'static str {
        let traits = &self.findings.traits;
        if traits.judges_data() {
            "Any lock that expires can fail in this way. Make the data store reject late writes, for example with fencing tokens, \
             or use --accept lease to test only the lock library."
        } else if traits.is_semaphore {
            "Any semaphore whose permits expire can have too many holders. If that is harmless, use --accept lease."
        } else {
            "Any lock that expires can have two holders. The test cannot tell whether that is \
             harmless, because the workers do not write `data`. Make each worker append its \
             name to `data`, with the same fencing as your real writes, or use --accept lease \
             to test only the lock library."
        }
    }

    /// The advice on the failures that the expiry of a lease has caused. It is empty if there are no such failures, and in a brief
    /// report that has no other failures.
    fn advice(&self, is_brief: bool) -> String {
        let rules = self.rules();
        let mut failures = rules.examples(|it| rules.decides(it));
        let total = failures.len();
        failures.retain(|it| it.violation.cause == Cause::Lease);
        let mut names: Vec<_> = failures
            .iter()
            .map(|it| it.violation.property.name())
            .collect();
        names.dedup();
        match failures.len() {
            0 => String::new(),
            all if all == total && is_brief => String::new(),
            all if all == total => paragraph(self.lease_advice()),
            _ => paragraph(&format!(
                "Any lock that expires can violate {}. Use --accept lease to test only the lock library.",
                names.join(" and ")
            )),
        }
    }
}
