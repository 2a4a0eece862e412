//! Formats instants and durations. No other module knows the unit of time.

use fencepost_language::document::wording::counted;
use fencepost_language::program::Program;

/// An instant, clock reading or clock offset in a table: "10".
pub(crate) fn short(_: &Program, time: impl Into<i128>) -> String {
    time.into().to_string()
}

/// An instant in a sentence: "tick 10".
pub(crate) fn instant(program: &Program, time: u64) -> String {
    format!("tick {}", short(program, time))
}

/// "7 ticks".
pub(crate) fn duration(_: &Program, length: impl Into<u64>) -> String {
    counted(length.into(), "tick")
}

/// A half-open interval: "[0, 10)" or "[0, no end)".
pub(crate) fn interval(program: &Program, start: u64, end: Option<u64>) -> String {
    let end = end.map_or("no end".to_string(), |end| short(program, end));
    format!("[{}, {end})", short(program, start))
}

/// Describes a step in which only time passes.
pub(crate) fn passes(program: &Program, length: u64) -> String {
    match length {
        1 => "a tick passes".to_string(),
        _ => format!("{} pass", duration(program, length)),
    }
}

/// The period of a loop: "every 3 ticks".
pub(crate) fn every(program: &Program, length: u64) -> String {
    match length {
        1 => "every tick".to_string(),
        _ => format!("every {}", duration(program, length)),
    }
}

/// The title of the time column.
pub(crate) fn title(_: &Program) -> &'static str {
    "tick"
}

/// The legend's entry for the time column.
pub(crate) fn legend(_: &Program) -> &'static str {
    "a running thread takes one step per tick"
}
