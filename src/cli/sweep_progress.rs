//! The progress bar and Ctrl-C handling of a sweep.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};

use super::ctrl_c;

const STOPPING: &str = "note: stopping; finished cells will be reported";

/// Redrawn on a timer, because one cell can take long.
const REFRESH_INTERVAL: Duration = Duration::from_millis(200);

pub(super) fn stopped_by_ctrl_c() -> Arc<AtomicBool> {
    let stop = Arc::default();
    ctrl_c::register(Arc::clone(&stop), Some(STOPPING));
    stop
}

/// Drawn on standard error, if that is a terminal.
pub(super) struct Progress(ProgressBar);

impl Progress {
    pub(super) fn of(cells: usize) -> Progress {
        let bar = ProgressBar::new(cells as u64);
        let template =
            "{bar:30} {pos} of {len} cells in {elapsed}, {eta} left (Ctrl-C keeps finished cells)";
        if let Ok(style) = ProgressStyle::with_template(template) {
            bar.set_style(style);
        }
        bar.enable_steady_tick(REFRESH_INTERVAL);
        Progress(bar)
    }

    pub(super) fn step(&self) {
        self.0.inc(1);
    }

    pub(super) fn finish(&self) {
        self.0.finish_and_clear();
    }
}
