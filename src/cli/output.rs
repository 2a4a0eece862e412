//! Writes to standard output and standard error, handling colour, width, broken pipes and panics.
//!
//! All text passes through [`Sanitised`], which neutralises terminal control characters and CI
//! commands in untrusted text. A clippy rule forbids opening these streams elsewhere.

#![allow(clippy::disallowed_methods, reason = "this is where text goes out")]

use std::io::{ErrorKind, IsTerminal, Write};
use std::process::ExitCode;
use std::sync::Mutex;

use anstream::{AutoStream, ColorChoice};
use fencepost_document::encoding::Encoding;
use fencepost_output::sanitise::Sanitised;
use fencepost_output::terminal;
use fencepost_output::terminal::WIDTH;
use fencepost_report::ReportOptions;
use terminal_size::terminal_size_of;

use super::invocation::report_options;
use super::result::{CliError, INVALID_INPUT};

/// Respects `NO_COLOR` and `CLICOLOR`.
pub(super) fn wants_color() -> bool {
    AutoStream::choice(&std::io::stdout()) != ColorChoice::Never
}

pub(super) fn wants_color_in_errors() -> bool {
    AutoStream::choice(&std::io::stderr()) != ColorChoice::Never
}

pub(super) fn stdout_is_terminal() -> bool {
    std::io::stdout().is_terminal()
}

pub(super) fn stderr_is_terminal() -> bool {
    std::io::stderr().is_terminal()
}

/// Renders text for standard output, in colour if that is wanted.
pub(super) fn painted(render: impl Fn(&ReportOptions) -> String) -> Sanitised {
    Sanitised::painted(wants_color(), |color| render(&report_options(color)))
}

/// The width of the terminal, or `None` if standard output is a pipe or a file.
fn columns() -> Option<usize> {
    terminal_size_of(std::io::stdout()).map(|(width, _)| width.0.into())
}

/// Lays out text for standard output. [`emit_report`] does this too.
pub(super) fn for_stdout<T>(render: impl FnOnce() -> T) -> T {
    terminal::with_width(columns().unwrap_or(WIDTH), render)
}

/// Like [`emit`], but for a text report, which must fit the width of the terminal.
pub(super) fn emit_report(render: impl FnOnce() -> Sanitised) -> Result<(), CliError> {
    let text = for_stdout(render);
    match columns() {
        Some(columns) => emit(terminal::fitted(&text, columns)),
        None => emit(text),
    }
}

/// Writes to standard output. A broken pipe is ignored so that the exit code still reflects the verdict.
pub(super) fn emit(text: impl Into<Sanitised>) -> Result<(), CliError> {
    write(text.into().as_str().as_bytes())
}

/// Like [`emit`], but for a filter that keeps the encoding of its input. A terminal always gets
/// UTF-8.
pub(super) fn emit_encoded(text: &Sanitised, encoding: Encoding) -> Result<(), CliError> {
    if stdout_is_terminal() {
        write(text.as_str().as_bytes())
    } else {
        write(&encoding.encode(text.as_str()))
    }
}

pub(super) fn emit_picture(bytes: &[u8]) -> Result<(), CliError> {
    if stdout_is_terminal() {
        return Err(CliError::invalid(
            "a terminal cannot show a picture; write it to a file",
        ));
    }
    write(bytes)
}

fn write(bytes: &[u8]) -> Result<(), CliError> {
    let mut out = std::io::stdout().lock();
    match out.write_all(bytes).and_then(|()| out.flush()) {
        Ok(()) => Ok(()),
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        Err(error) => Err(CliError::invalid(format!(
            "cannot write the output: {error}"
        ))),
    }
}

/// Writes a line to standard error. Write errors are ignored, because there is nowhere left to
/// report them.
pub(super) fn emit_stderr(message: impl Into<Sanitised>) {
    let mut message = message.into();
    if let Some((width, _)) = terminal_size_of(std::io::stderr()) {
        message = terminal::fitted(&message, width.0.into());
    }
    let mut err = anstream::stderr().lock();
    let _ = writeln!(err, "{}", message.as_str().trim_end());
}

/// Prints clap's help or usage error and returns the exit code.
pub(super) fn print_clap_error(usage: &clap::Error) -> ExitCode {
    let text = usage.render();
    let color = if usage.use_stderr() {
        wants_color_in_errors()
    } else {
        wants_color()
    };
    // `painted` looks for untrusted escape sequences in the plain text. clap repeats arguments
    // verbatim in its coloured text, but strips escapes from its plain text, so `painted` would
    // miss them. Colour is therefore turned off if an argument has an escape.
    let escapes = std::env::args_os().any(|it| it.to_string_lossy().contains('\u{1b}'));
    let shown = Sanitised::painted(color && !escapes, |color| {
        if color {
            text.ansi().to_string()
        } else {
            text.to_string()
        }
    });
    if usage.use_stderr() {
        emit_stderr(shown);
    } else if let Err(CliError::InvalidInput(message)) = emit(shown) {
        emit_stderr(&message);
        return ExitCode::from(INVALID_INPUT);
    }
    ExitCode::from(u8::try_from(usage.exit_code()).unwrap_or(INVALID_INPUT))
}

static LAST_PANIC: Mutex<Option<String>> = Mutex::new(None);

/// Records panics instead of printing them; `main` reports them as internal errors.
pub(super) fn silence_panics() {
    std::panic::set_hook(Box::new(|info| {
        if let Ok(mut last) = LAST_PANIC.lock() {
            *last = Some(info.to_string());
        }
    }));
}

pub(super) fn panic_message() -> String {
    let last = LAST_PANIC.lock().ok().and_then(|mut last| last.take());
    format!(
        "error: this is a bug in fencepost; please report it, together with the command that \
         you ran\n  {}",
        last.unwrap_or_else(|| "no panic message".to_string())
    )
}

impl CliError {
    /// Prints the error and returns its exit code.
    pub(super) fn report(self) -> u8 {
        emit_stderr(self.message());
        self.exit_code()
    }
}
