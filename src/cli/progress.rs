//! The progress of searches and sweeps, shown on standard error if that is a terminal.
//!
//! While a search runs, a separate thread reads its counters and redraws a status line. A *caption*
//! above that line shows a notification from the check, such as the first violation.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, Once, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use fencepost_check::Notice;
use fencepost_memory::resident;
use fencepost_output::terminal::wrapped;
use fencepost_report::counterexample::explanation::cause;
use fencepost_search::{Limits, ProgressHandle};
use fencepost_trace::escape::printable;
use indicatif::{HumanCount, ProgressBar, ProgressStyle};

use super::output::{emit_stderr, for_stdout, stderr_is_terminal};

/// A search that ends sooner than this does not show its progress, unless there is a caption.
const SHOWN_AFTER: Duration = Duration::from_secs(1);
/// After this time, a debug build prints the hint `DEBUG_BUILD`.
const HINT_AFTER: Duration = Duration::from_secs(3);
const REFRESH_INTERVAL: Duration = Duration::from_millis(100);

const DEBUG_BUILD: &str = "note: this is a debug build. A release build can be twice as fast:\n  \
    cargo run --release -- …";

const SPINNER: &str = "{spinner} {wide_msg}\n  Ctrl-C reports partial results";

static HINT: Once = Once::new();

/// If several searches run at the same time, only the search that holds this lock shows its
/// progress.
static LINE: Mutex<()> = Mutex::new(());

/// The caption, which says what is known so far. It is shown above the counts until the report
/// replaces it.
static CAPTION: Mutex<String> = Mutex::new(String::new());

fn caption() -> MutexGuard<'static, String> {
    CAPTION.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(super) fn show_notice(notice: Notice<'_>) {
    let text = match notice {
        Notice::Violation(row) => format!(
            "{} is violated. {} The search continues for the other properties.",
            row.name(),
            cause(row).unwrap_or_default()
        ),
        Notice::Fault {
            name,
            number,
            count,
        } => format!("Trying fault {number} of {count}: {name}"),
    };
    *caption() = for_stdout(|| wrapped(&printable(&text), "", ""));
}

pub(super) fn clear_notice() {
    caption().clear();
}

/// Shows progress until dropped.
pub(super) struct Progress {
    is_over: Arc<AtomicBool>,
    shown: Option<JoinHandle<()>>,
}

impl Progress {
    pub(super) fn show(limits: &Limits) -> Progress {
        let is_over = Arc::new(AtomicBool::new(false));
        let watch = limits.watch.clone().filter(|_| stderr_is_terminal());
        let shown = watch.map(|watch| {
            let is_over = Arc::clone(&is_over);
            std::thread::spawn(move || follow(&watch, &is_over))
        });
        Progress { is_over, shown }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.is_over.store(true, Ordering::Relaxed);
        if let Some(shown) = self.shown.take() {
            shown.thread().unpark();
            let _ = shown.join(); // Wait until the line is cleared; a failure is harmless.
        }
    }
}

/// The loop of the progress thread. `turn` holds the lock `LINE` once this search may draw.
fn follow(watch: &ProgressHandle, is_over: &AtomicBool) {
    let begin = Instant::now();
    let bar = ProgressBar::no_length();
    let mut turn = None;
    while !is_over.load(Ordering::Relaxed) {
        std::thread::park_timeout(REFRESH_INTERVAL);
        let caption = caption().clone();
        let delay = if caption.is_empty() {
            SHOWN_AFTER
        } else {
            REFRESH_INTERVAL
        };
        if turn.is_none() && begin.elapsed() >= delay {
            turn = LINE.try_lock().ok();
        }
        if turn.is_some() {
            if cfg!(debug_assertions) && begin.elapsed() >= HINT_AFTER {
                HINT.call_once(|| bar.suspend(|| emit_stderr(DEBUG_BUILD)));
            }
            let above = if caption.is_empty() { "" } else { "{prefix}\n" };
            bar.set_style(style(&format!("{above}{SPINNER}")));
            bar.set_prefix(caption);
            bar.set_message(line(watch, begin.elapsed()));
            bar.tick();
        }
    }
    bar.finish_and_clear();
}

fn line(watch: &ProgressHandle, elapsed: Duration) -> String {
    let states = watch.states.load(Ordering::Relaxed) as u64;
    let rate = states * 1000
        / u64::try_from(elapsed.as_millis())
            .unwrap_or(u64::MAX)
            .max(1);
    let memory = resident().map(|bytes| format!(", {} MiB", HumanCount(bytes as u64 >> 20)));
    let count = |number: &AtomicUsize| HumanCount(number.load(Ordering::Relaxed) as u64);
    // Not every engine searches level by level, so a depth of 0 is not shown.
    let depth = Some(count(&watch.depth)).filter(|it| it.0 > 0);
    // The most important figures come first, because a narrow terminal cuts off the end.
    format!(
        "{} s: {} states{}, {}/s{}, {} queued",
        elapsed.as_secs(),
        HumanCount(states),
        memory.unwrap_or_default(),
        HumanCount(rate),
        depth.map(|it| format!(", depth {it}")).unwrap_or_default(),
        count(&watch.waiting),
    )
}

/// The progress bar of a sweep, in which a cell is one combination of values. It is redrawn on a
/// timer, because one cell can take a long time.
pub(super) fn of_cells(cells: usize) -> ProgressBar {
    let template = "{bar:10} {pos} of {len} cells in {elapsed}, {eta} left (Ctrl-C keeps them)";
    let bar = ProgressBar::new(cells as u64).with_style(style(template));
    bar.enable_steady_tick(REFRESH_INTERVAL);
    bar
}

pub(super) fn style(template: &str) -> ProgressStyle {
    ProgressStyle::with_template(template).expect("the template is valid")
}
