//! Prints the output of a replay, after sanitising its text for the terminal.
//!
//! Write errors are ignored, so a closed pipe changes neither the clean-up nor the exit code.

#![allow(clippy::disallowed_methods, reason = "all output passes through here")]

use std::io::Write;

use fencepost_output::sanitise::Sanitised;

/// The width of the column that describes the model's step.
const MODEL_WIDTH: usize = 46;

pub(crate) fn line(text: &str) {
    write(std::io::stdout(), text);
}

pub(crate) fn error(text: &str) {
    write(std::io::stderr(), text);
}

fn write(mut stream: impl Write, text: &str) {
    let _ = writeln!(stream, "{}", Sanitised::plain(text.trim_end()).as_str());
}

/// Prints one row of the transcript, with a line for each real request.
pub(crate) fn row(step: &str, tick: &str, model: &str, real: &[String]) {
    // Further requests are aligned below the first request. The 14 is the width of the first two columns and the three gaps.
    let real = real.join(&format!("\n{}", " ".repeat(MODEL_WIDTH + 14)));
    line(&format!(
        "{step:>4}  {tick:>4}  {model:MODEL_WIDTH$}  {real}"
    ));
}
