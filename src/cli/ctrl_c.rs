//! Ctrl-C handling: the first signal stops the current work and keeps partial results; the second exits.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use super::output::emit_stderr;

/// 128 + SIGINT, by shell convention.
const INTERRUPTED: i32 = 130;

/// The work that the next Ctrl-C stops.
struct Running {
    stop: Arc<AtomicBool>,
    note: Option<&'static str>,
    was_pressed: bool,
}

static RUNNING: Mutex<Option<Running>> = Mutex::new(None);
/// Whether the signal handler has been installed. A process can install only one handler.
static IS_HANDLED: AtomicBool = AtomicBool::new(false);

/// Makes the next Ctrl-C set the returned flag and print `note`. Replaces any earlier registration.
pub(super) fn register(note: Option<&'static str>) -> Arc<AtomicBool> {
    let stop = Arc::default();
    if let Ok(mut running) = RUNNING.lock() {
        *running = Some(Running {
            stop: Arc::clone(&stop),
            note,
            was_pressed: false,
        });
    }
    if !IS_HANDLED.swap(true, Ordering::Relaxed) {
        // If this fails, Ctrl-C keeps its default effect of ending the process.
        let _ = ctrlc::set_handler(pressed);
    }
    stop
}

fn pressed() {
    let running = RUNNING.lock();
    match running.ok().as_mut().and_then(|running| running.as_mut()) {
        Some(running) if !running.was_pressed => {
            running.was_pressed = true;
            running.stop.store(true, Ordering::Relaxed);
            if let Some(note) = running.note {
                emit_stderr(note);
            }
        }
        _ => std::process::exit(INTERRUPTED),
    }
}
