//! The progress of `fencepost test` on standard error: a bar on a terminal, and otherwise a line now and then.

use std::time::{Duration, Instant};

use fencepost_harness::Update;
use fencepost_language::document::wording::counted;
use indicatif::{HumanDuration, ProgressBar};

use super::output::{emit_stderr, stderr_is_terminal};
use super::progress::style;

const LOG_INTERVAL: Duration = Duration::from_secs(15);
/// A test that takes longer gets the advice to fork.
const LONG_TEST: Duration = Duration::from_secs(30);
const FORK_ADVICE: &str =
    "note: this is a Python program, so --fork can make the test several times faster";

pub(super) struct Progress {
    bar: ProgressBar,
    last_logged: Instant,
    began: Instant,
    /// When the runs that precede the search ended.
    search_began: Instant,
    suggests_fork: bool,
}

impl Progress {
    pub(super) fn new(could_fork: bool) -> Progress {
        let template = "{bar:20} {msg} (Ctrl-C reports the findings so far)";
        let now = Instant::now();
        Progress {
            bar: ProgressBar::new(1).with_style(style(template)),
            last_logged: now,
            began: now,
            search_began: now,
            suggests_fork: could_fork,
        }
    }

    pub(super) fn show(&mut self, update: Update) {
        match update {
            Update::Progress(it) => self.show_progress(it),
            Update::Failure { name, schedule, .. } if stderr_is_terminal() => {
                self.print(&format!("note: found {name}, in the schedule {schedule}"));
            }
            _ => {}
        }
    }

    fn show_progress(&mut self, progress: fencepost_harness::Progress) {
        if progress.planned == 0 {
            self.search_began = Instant::now();
        }
        let left = time_left(progress, self.search_began.elapsed());
        if self.began.elapsed() + left.unwrap_or_default() > LONG_TEST
            && std::mem::take(&mut self.suggests_fork)
        {
            self.print(FORK_ADVICE);
        }
        let message = message(progress, left);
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

/// For the schedules that are known. The first few are too slow to tell, because they start the servers.
fn time_left(progress: fencepost_harness::Progress, elapsed: Duration) -> Option<Duration> {
    let left = progress.planned.saturating_sub(progress.done);
    (progress.done >= 5 && left > 0).then(|| elapsed.mul_f64(left as f64 / progress.done as f64))
}

fn message(progress: fencepost_harness::Progress, left: Option<Duration>) -> String {
    let fencepost_harness::Progress {
        done,
        planned,
        violated,
    } = progress;
    let failures = counted(violated, "failure");
    let left = left.map(|it| format!(", about {} left", HumanDuration(it)));
    match planned {
        0 => "running each copy alone".to_owned(),
        _ => format!(
            "{done} of {planned} schedules so far, {failures}{}",
            left.unwrap_or_default()
        ),
    }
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
    fn the_time_left_follows_from_the_schedules_so_far() {
        let shown = |done, planned| {
            let progress = fencepost_harness::Progress {
                done,
                planned,
                violated: 1,
            };
            message(progress, time_left(progress, Duration::from_secs(20)))
        };
        assert_eq!(
            shown(10, 100),
            "10 of 100 schedules so far, 1 failure, about 3 minutes left"
        );
        assert_eq!(shown(2, 100), "2 of 100 schedules so far, 1 failure");
        assert_eq!(shown(0, 0), "running each copy alone");
    }
}
