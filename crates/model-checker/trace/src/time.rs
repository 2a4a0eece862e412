//! Converts and formats instants and durations.
//!
//! Most models count time in *ticks*, an abstract unit. A *timed* program has real durations, and its instants and lengths here are
//! nanoseconds. The code of a timed program does not hold a duration directly, but an index into the program's table of durations.

use fencepost_document::duration::format;
use fencepost_document::wording::counted;
use fencepost_language::program::timing::{MAX_DURATIONS, Nanos};
use fencepost_language::program::{Program, Ticks};

use crate::{Frame, rounding};

/// Converts a time in the program or in an observation to ticks, or to nanoseconds in a timed program.
pub(crate) fn length(program: &Program, time: Ticks) -> u64 {
    program
        .timing
        .as_ref()
        .map_or(time.into(), |it| it.duration(time).unsigned_abs())
}

/// Like [`length`], for a clock's offset or jump or a duration value.
pub(crate) fn signed(program: &Program, time: i32) -> i64 {
    match &program.timing {
        Some(timing) => timing.durations[time.unsigned_abs() as usize] * i64::from(time.signum()),
        None => time.into(),
    }
}

/// The longest time that a countdown has left. It may have been started by the step after `now`.
pub(crate) fn left(program: &Program, now: &Frame, countdown: Ticks) -> u64 {
    match program.timing {
        Some(_) if countdown > MAX_DURATIONS => {
            now.node.state.time_left(program, countdown).unsigned_abs()
        }
        _ => length(program, countdown),
    }
}

/// The unit of the times in machine-readable formats, unless it is the tick.
pub fn unit(program: &Program) -> Option<&'static str> {
    program.timing.as_ref().map(|_| "ns")
}

/// An instant, clock reading or clock offset in a table: "10", "30.001 s".
pub fn short(program: &Program, time: impl Into<i128>) -> String {
    let mut time = time.into();
    if let Some(precision) = rounding::precision(program)
        && let Ok(size) = u64::try_from(time.abs())
    {
        time = time.signum() * i128::from(precision.round(size));
    }
    match program.timing {
        Some(_) => Nanos::try_from(time).map_or_else(|_| format!("{time} ns"), format),
        None => time.to_string(),
    }
}

/// An instant in a sentence: "tick 10", "30.001 s".
pub fn instant(program: &Program, time: u64) -> String {
    match program.timing {
        Some(_) => short(program, time),
        None => format!("tick {time}"),
    }
}

/// "7 ticks", "50 ms".
pub(crate) fn duration(program: &Program, length: u64) -> String {
    match program.timing {
        Some(_) => short(program, length),
        None => counted(length, "tick"),
    }
}

/// A length in whole seconds, or with two digits: "1.5 s", "~35 s".
pub(crate) fn roughly(program: &Program, length: u64) -> String {
    const SECOND: u64 = 1_000_000_000;
    let unit = SECOND.min(10_u64.pow(length.max(10).ilog10() - 1));
    let rounded = (length + unit / 2) / unit * unit;
    if program.timing.is_none() || rounded == length {
        duration(program, length)
    } else {
        format!("~{}", duration(program, rounded))
    }
}

/// A half-open interval: "[0, 10)" or "[0, no end)".
pub fn interval(program: &Program, start: u64, end: Option<u64>) -> String {
    let end = end.map_or("no end".to_string(), |end| short(program, end));
    format!("[{}, {end})", short(program, start))
}

/// Describes a step in which only time passes.
pub(crate) fn passes(program: &Program, length: u64) -> String {
    match length {
        1 if program.timing.is_none() => "a tick passes".to_string(),
        _ => format!("{} pass", duration(program, length)),
    }
}

/// The period of a loop: "every 3 ticks".
pub(crate) fn every(program: &Program, length: u64) -> String {
    match length {
        1 if program.timing.is_none() => "every tick".to_string(),
        _ => format!("every {}", duration(program, length)),
    }
}

/// The title of the time column.
pub fn title(program: &Program) -> &'static str {
    program.timing.as_ref().map_or("tick", |_| "time")
}

/// The legend's entry for the time column.
pub(crate) fn legend(program: &Program) -> String {
    match &program.timing {
        _ if program.clients.is_empty() => "an action takes no time".to_string(),
        Some(timing) => format!("a step takes up to {}", format(timing.step)),
        None => "a running thread takes one step per tick".to_string(),
    }
}
