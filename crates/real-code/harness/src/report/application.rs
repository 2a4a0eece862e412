//! The parts of the report of `test` that differ when it tests an application instead of a lock library.
//!
//! The test runs several *copies* of the application. A *schedule* says which faults one run has, and a *check* is the user's command
//! or query that judges the data after a run. The *recovery* is the time between the last fault and the checks. An *example* is the
//! shortest failing run that the search has found with certain kinds of fault. The *baseline* is what the test has measured before the
//! search, such as how long a lone copy needs.

use super::omitted::Omitted;
use super::wording::{count, field, joined, paragraph};
use super::{Report, timeline};
use crate::application::{Application, Check};
use crate::defect::Defect;
use crate::fault_kind::Kind;
use crate::findings::{Example, Failure, Premise, Sequel, Step};
use crate::names::{name_of, worker_name};
use crate::property::Property;
use crate::time::{Millis, duration_literal, shown_duration};

/// How many further wrong values a failed check lists.
const SHOWN_VALUES: usize = 4;

impl Premise {
    pub(super) fn repair(self) -> &'static str {
        match self {
            Premise::LostUpdate => {
                "Read and write in one atomic step: compute the new value in the write, or make the write conditional on \
                 what was read."
            }
            Premise::Overlap => {
                "A single SQL statement can still race with another statement. Add a unique \
                 index that rejects the second row, or use FOR UPDATE to lock the row that the \
                 statement selects."
            }
            Premise::Race => {
                "Both copies do the same work. Make a copy claim the work in one atomic request \
                 before it starts, or make the server reject the second write, with a unique \
                 key or an idempotency key."
            }
            Premise::LateWrite {
                has_lost_lease: true,
            } => {
                "A copy can stall before a write for longer than any lease. Make the server \
                 reject the late write, with a condition in the write, a unique key, an \
                 idempotency key or a fencing token."
            }
            Premise::LateWrite { .. } => {
                "One copy can be delayed while another copy does the work. Make the server \
                 reject the late write, with a condition in the write, a unique key or an \
                 idempotency key."
            }
            Premise::Repetition => {
                "Make that write safe to repeat: give it a condition or an idempotency key, or \
                 do the work and record it as done in one transaction."
            }
            Premise::NoExpiry => {
                "The key is set without an expiry, so it remains after its holder is gone. Set \
                 the expiry in the same request that sets the key."
            }
            Premise::SkippedCleanup => Defect::SkippedCleanup.repair(),
            Premise::Collision => Defect::UnexpectedExit.repair(),
            Premise::Silence => Defect::StalledCopy.repair(),
        }
    }
}

impl Example {
    /// How the example differs from a passing run, in further sentences.
    pub(super) fn differences(&self) -> &str {
        self.comparison.as_ref().map_or("", |it| &it.sentences)
    }

    /// Renders `steps` of the example's run as a timeline, and marks how they differ from the runs that pass.
    pub(super) fn marked_timeline(&self, steps: &[Step]) -> String {
        let comparison = self.comparison.as_ref();
        timeline::render_with(steps, comparison.map_or(&[], |it| &it.remarks))
    }

    pub(super) fn excerpt(&self) -> Option<String> {
        let excerpt = &self.comparison.as_ref()?.excerpt;
        let rows = timeline::render_with(&excerpt.steps, &excerpt.remarks);
        Some(format!(
            "{rows}{:16}(--verbose shows all steps, and what the program printed)\n",
            ""
        ))
    }

    pub(super) fn outputs(&self) -> String {
        let outputs = self
            .comparison
            .iter()
            .flat_map(|it| it.outputs.iter().enumerate());
        let blocks = outputs.filter(|it| !it.1.is_empty()).map(|(copy, lines)| {
            format!(
                "  The last output of {}:\n  | {}\n",
                worker_name(copy),
                lines.join("\n  | ")
            )
        });
        blocks.collect()
    }
}

impl Failure {
    /// What happened in its example, and what the check sees later.
    pub(super) fn explanation(&self, example: &Example) -> String {
        self.cause.clone()
            + example.differences()
            + &match self.sequel {
                None => String::new(),
                Some(Sequel::Unmeasured) => " The check holds after a longer run.".to_owned(),
                Some(Sequel::Persists(time)) => {
                    format!(
                        " The check still fails if the run goes on for another {}.",
                        duration_literal(time / 1000 * 1000)
                    )
                }
                Some(Sequel::Heals { after, .. }) => format!(
                    " The check passes later, but only {} after the faults have ended.",
                    shown_duration(after)
                ),
            }
    }

    /// The repair for the failure. The text is empty if the example does not support any repair.
    pub(super) fn repair(&self, example: &Example) -> String {
        match self.sequel {
            Some(Sequel::Heals { recovery, .. }) => format!(
                "If that is soon enough, set {}.",
                recovery_setting(recovery)
            ),
            _ => example.repair(None).unwrap_or_default(),
        }
    }
}

fn recovery_setting(recovery: Millis) -> String {
    format!("`recovery = \"{}\"`", duration_literal(recovery))
}

/// The cause and the usual repair.
fn diagnosis(example: &Example) -> String {
    let Some(failure) = &example.failure else {
        return String::new();
    };
    let repair = Some(failure.repair(example)).filter(|it| !it.is_empty());
    field("Cause:", &failure.explanation(example))
        + &joined(repair.map(|it| field("Repair:", &it)), "")
}

impl Report {
    pub(super) fn application_text(
        &self,
        application: &'static Application,
        omitted: &Omitted,
    ) -> String {
        let mut sections =
            vec![self.conclusion(omitted.is_brief) + &self.application_title(application)];
        sections.extend(self.findings.single_run.as_ref().map(|run| {
            let examples = self.rules().examples(|_| true).into_iter();
            match examples.chain(self.findings.undecided.values()).next() {
                Some(example) => example.marked_timeline(&run.timeline),
                None => timeline::render(&run.timeline),
            }
        }));
        let mut shown = Vec::new();
        sections.extend(
            application
                .checks
                .iter()
                .filter_map(|it| self.failed_check(it, &mut shown, omitted)),
        );
        sections.extend(self.defects().iter().map(|it| self.defect(it, omitted)));
        sections.extend(self.undecided_sections(omitted));
        let lines = [
            self.other_verdicts(),
            self.evidence(),
            self.warnings(),
            Vec::from_iter((!omitted.is_brief).then(|| self.bounds())),
        ];
        sections.push(lines.concat().iter().map(|it| paragraph(it)).collect());
        sections.join("\n")
    }

    fn application_title(&self, application: &Application) -> String {
        let servers = Some(&self.findings.server).filter(|it| !it.is_empty());
        paragraph(&format!(
            "{}: {} copies{}, with a lease of {}, running every {}",
            application.path,
            self.options.most_workers(),
            servers.map(|it| format!(" on {it}")).unwrap_or_default(),
            shown_duration(application.lease),
            shown_duration(application.every)
        ))
    }

    /// The section for a check, or `None` if the check has not failed. `shown` has the examples whose timelines have been printed, so
    /// that no timeline is printed twice.
    fn failed_check<'a>(
        &'a self,
        check: &'static Check,
        shown: &mut Vec<&'a Example>,
        omitted: &Omitted,
    ) -> Option<String> {
        let (property, rules) = (Property::Check(check), self.rules());
        let (examples, first) = (self.examples_of(property), rules.best_example(property)?);
        let seen = |example: &Example| joined(example.failure.iter().map(|it| &it.seen), "");
        let remark = if rules.fails(first) {
            ""
        } else {
            ", as expected"
        };
        let mut text = format!("{} fails in {}{remark}\n", check.name, first.schedule);
        let is_search = self.findings.single_run.is_none();
        let is_same =
            |it: &&Example| it.steps == first.steps && it.differences() == first.differences();
        if rules.fails(first) && !shown.iter().any(is_same) {
            if is_search {
                let excerpt = first.excerpt().filter(|_| omitted.is_brief);
                text += &excerpt.unwrap_or_else(|| first.marked_timeline(&first.steps));
            }
            if !omitted.is_brief {
                text += &first.outputs();
            }
            shown.push(first);
        }
        text += &(field("Expected:", &check.expected()) + &field("Seen:", &seen(first)));
        if !omitted.names.contains(&check.name) {
            text += &diagnosis(first);
        }
        if is_search {
            let width = examples.iter().map(|it| it.schedule.kinds().len()).max()?;
            for (index, example) in examples.iter().enumerate() {
                let kinds = example.schedule.kinds();
                let schedules = count(self.failing_schedules(example), "schedule");
                let row = format!(
                    "{kinds:width$}  {schedules}; {} sees {}",
                    example.schedule,
                    seen(example)
                );
                text += &field(if index == 0 { "Faults:" } else { "" }, &row);
            }
            let values = self.findings.seen_values.iter().filter(|((of, value), _)| {
                *of == property && examples.iter().all(|it| seen(it) != *value)
            });
            let mut others = Vec::from_iter(
                values.map(|((_, value), schedule)| format!("{value} in {schedule}")),
            );
            if others.len() > SHOWN_VALUES {
                let rest = others.split_off(SHOWN_VALUES);
                others.push(count(rest.len(), "other value"));
            }
            if !others.is_empty() {
                text += &field("Also seen:", &others.join("; "));
            }
            text += &self.repeat_line(first, omitted);
        }
        Some(text)
    }

    /// How many schedules fail the same check with the same kinds of fault.
    pub(super) fn failing_schedules(&self, example: &Example) -> usize {
        let key = (example.violation.property, example.schedule.kinds());
        // Shrinking can arrive at a schedule that the search has not run.
        self.findings
            .violation_counts
            .get(&key)
            .copied()
            .unwrap_or(1)
    }

    /// A further sentence for the first line, if the test has lengthened the recovery.
    pub(super) fn slow_recovery(&self) -> String {
        let note = self
            .findings
            .slow_recovery
            .as_ref()
            .zip(self.options.recovery);
        note.map_or_else(String::new, |((schedule, after), recovery)| {
            format!(
                " In {schedule}, the copies need {} to recover, so the test used {}. Put that \
                 setting in the application file, with the longest time that you can accept.",
                shown_duration(*after),
                recovery_setting(recovery)
            )
        })
    }

    fn evidence(&self) -> Vec<String> {
        let baseline = &self.findings.baseline;
        let text = format!(
            "A copy that runs alone passes all checks within {}. These checks fail if the \
             program never runs, which shows that they can detect missing work: {}.",
            shown_duration(baseline.work),
            joined(baseline.failing_at_first.keys().map(|it| &it.name), ", ")
        );
        Vec::from_iter((self.schedules() > 0).then_some(text))
    }

    /// Why the schedules prove nothing, if more than half of them did not run as planned.
    pub(super) fn divergence(&self) -> Option<String> {
        let (diverged, planned) = (
            self.findings.diverged.len(),
            self.findings.planned_schedules,
        );
        (planned > 0 && 2 * diverged > planned).then(|| {
            format!(
                "the program did not repeat its steps before the fault in {diverged} of {}",
                count(planned, "schedule")
            )
        })
    }

    pub(super) fn refusal_warning(&self) -> Option<String> {
        let refused = Some(&self.findings.refused).filter(|it| !it.is_empty())?;
        Some(format!(
            "Warning: the test refused the program's connections to {}, so what the program does \
             there was not tested. Add a server such as `http` to `[servers]`, and make the \
             program use the address in that server's environment variable.",
            joined(refused, ", ")
        ))
    }

    pub(super) fn application_schedules(&self) -> String {
        let options = &self.options;
        match &options.schedule {
            Some(schedule) => format!("only the schedule `{schedule}`"),
            None => {
                let kinds = Kind::faults().filter(|it| self.findings.applied_kinds.contains(it));
                let kinds = joined(kinds.map(|it| name_of(&it)), ", ");
                let kinds = if kinds.is_empty() {
                    kinds
                } else {
                    format!(" ({kinds})")
                };
                format!(
                    "{}{kinds}; up to {} (a yield lets the other copies go first). Most \
                     repeated requests are not tested with faults",
                    self.fault_bound(),
                    count(options.yields(), "yield")
                )
            }
        }
    }

    /// Further sentences on the longest pause, and on the requests by which a stalled copy is recognised.
    pub(super) fn time_bounds(&self) -> String {
        let baseline = &self.findings.baseline;
        let idle = (baseline.pause + baseline.recovery).saturating_sub(baseline.work);
        format!(
            " A pause lasts up to {}. If a copy normally sends a request less often than every \
             {}, the test may not notice that the copy has stopped sending it.",
            shown_duration(baseline.pause),
            shown_duration(idle / 2)
        )
    }

    pub(super) fn application_bounds(&self) -> String {
        let baseline = &self.findings.baseline;
        let mut text = format!("Bounds: {}.", self.application_schedules());
        if self.schedules() > 0 {
            text += &format!(
                " The checks run {} after the last fault, so they miss wrong data that is \
                 corrected before then.{}",
                shown_duration(baseline.recovery),
                self.time_bounds()
            );
        }
        if self.findings.can_replay_setup {
            text += " Where possible, the test replayed the requests of `setup` instead of \
                 running it; FENCEPOST_TRACE=0 runs it each time.";
        }
        text + " Races between a copy's threads are not explored." + &self.server_bounds()
    }
}
