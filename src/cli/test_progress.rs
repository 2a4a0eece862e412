//! The progress of `fencepost test` on standard error: a bar on a terminal, and otherwise a line at
//! regular intervals.
//!
//! A *schedule* is one run of the program under test with certain faults. A failure
//! is *unconfirmed* when it is first found, and is later either confirmed or dismissed.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use fencepost_document::wording::counted;
use fencepost_harness::Update;
use indicatif::ProgressBar;

use super::output::{emit_stderr, stderr_is_terminal};
use super::progress::style;

const LOG_INTERVAL: Duration = Duration::from_secs(15);
/// If a test takes longer than this and could use `--fork`, `FORK_ADVICE` is printed once.
const LONG_TEST: Duration = Duration::from_secs(30);
const FORK_ADVICE: &str =
    "note: this is a Python program, so --fork can make the test several times faster";

pub(super) struct Progress {
    bar: ProgressBar,
    last_logged: Instant,
    began: Instant,
    activity: Option<String>,
    unconfirmed: BTreeSet<String>,
    suggests_fork: bool,
}

impl Progress {
    pub(super) fn new(could_fork: bool) -> Progress {
        let template = "{wide_msg}\n{bar:20} Ctrl-C reports the findings so far";
        let now = Instant::now();
        Progress {
            bar: ProgressBar::new(1).with_style(style(template)),
            last_logged: now,
            began: now,
            activity: None,
            unconfirmed: BTreeSet::new(),
            suggests_fork: could_fork,
        }
    }

    pub(super) fn show(&mut self, update: Update) {
        match update {
            Update::Progress(it) => self.show_progress(it),
            Update::Activity(it) => self.activity = it,
            Update::UnconfirmedFailure { name, schedule } => {
                self.print(&format!(
                    "note: found {name}, in the schedule {schedule}; not yet confirmed"
                ));
                self.unconfirmed.insert(name);
            }
            Update::Failure { name, schedule } => {
                self.print(&format!(
                    "note: confirmed {name}, in the schedule {schedule}"
                ));
                self.unconfirmed.remove(&name);
            }
            Update::Dismissal { name, reason } => {
                self.print(&format!("note: {name} is not confirmed: {reason}"));
                self.unconfirmed.remove(&name);
            }
        }
    }

    fn show_progress(&mut self, progress: fencepost_harness::Progress) {
        if self.began.elapsed() > LONG_TEST && std::mem::take(&mut self.suggests_fork) {
            self.print(FORK_ADVICE);
        }
        let message = message(progress, self.unconfirmed.len(), self.activity.as_deref());
        if !stderr_is_terminal() && self.last_logged.elapsed() >= LOG_INTERVAL {
            self.last_logged = Instant::now();
            emit_stderr(&format!("note: {message}"));
        }
        self.bar.set_length(progress.planned.max(1) as u64);
        self.bar.set_position(progress.done as u64);
        self.bar.set_message(message);
    }

    fn print(&self, line: &str) {
        self.bar.suspend(|| emit_stderr(line));
    }
}

/// Returns the text of the progress bar. The text does not estimate the remaining time, because each run can add schedules.
fn message(
    progress: fencepost_harness::Progress,
    unconfirmed: usize,
    activity: Option<&str>,
) -> String {
    let fencepost_harness::Progress {
        done,
        planned,
        violated,
    } = progress;
    if planned == 0 {
        return activity
            .unwrap_or("running each copy of the program alone")
            .to_owned();
    }
    let failures = counted(violated + unconfirmed, "failure");
    let mut text = format!(
        "{done} of {} planned so far, {failures}",
        counted(planned, "schedule")
    );
    if unconfirmed > 0 {
        text += &format!(" ({unconfirmed} not yet confirmed)");
    }
    text.extend(activity.map(|it| format!("; {it}")));
    text
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_message_counts_unconfirmed_failures_and_names_the_activity() {
        let progress = fencepost_harness::Progress {
            done: 8,
            planned: 422,
            violated: 0,
        };
        assert_eq!(
            message(progress, 1, Some("running none again")),
            "8 of 422 schedules planned so far, 1 failure (1 not yet confirmed); running none again"
        );
        assert_eq!(
            message(fencepost_harness::Progress::default(), 0, None),
            "running each copy of the program alone"
        );
    }
}
