//! The progress of `fencepost test` on standard error: a bar on a terminal, and otherwise a line now and then.

use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};

use super::output::{emit_stderr, stderr_is_terminal};

const LOG_INTERVAL: Duration = Duration::from_secs(15);

pub(super) struct Progress {
    bar: ProgressBar,
    last_logged: Instant,
}

impl Progress {
    pub(super) fn new() -> Progress {
        let bar = ProgressBar::new(1);
        let template = "{bar:30} {msg}, {elapsed} (Ctrl-C reports the findings so far)";
        if let Ok(style) = ProgressStyle::with_template(template) {
            bar.set_style(style);
        }
        Progress {
            bar,
            last_logged: Instant::now(),
        }
    }

    pub(super) fn show(&mut self, progress: fencepost_harness::Progress) {
        let fencepost_harness::Progress {
            done,
            planned,
            violated,
        } = progress;
        let message = match planned {
            0 => "running each copy alone".to_owned(),
            _ if violated == 1 => format!("{done} of {planned} schedules so far, 1 failure"),
            _ => format!("{done} of {planned} schedules so far, {violated} failures"),
        };
        if !stderr_is_terminal() && self.last_logged.elapsed() >= LOG_INTERVAL {
            self.last_logged = Instant::now();
            emit_stderr(&format!("note: {message}"));
        }
        self.bar.set_length(planned.max(1) as u64);
        self.bar.set_position(done as u64);
        self.bar.set_message(message);
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}
