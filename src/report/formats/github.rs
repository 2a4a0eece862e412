//! GitHub Actions annotations, each placed at the relevant line of the model file.

use std::path::{Component, Path, PathBuf};

use fencepost_loader::path_of;
use fencepost_trace::escape::printable;

use crate::check::{CheckResult, PropertyResult, Status};
use crate::report::verdict::sentence;
use crate::report::{Invocation, explanation, finding};

/// The runner truncates a message to this many UTF-16 code units.
const MAX_MESSAGE: usize = 4096;

/// Emits an error for each failure, and a warning for each property that is unknown or newer than the file format.
///
/// Paths under `base` are made relative to it, as GitHub requires.
#[must_use]
pub fn report(checks: &[CheckResult], base: &Path, invocation: &Invocation) -> String {
    let errors = checks
        .iter()
        .filter_map(|it| runtime_error(it, base, invocation));
    let rows = checks.iter().flat_map(CheckResult::rows);
    let rows = rows.filter_map(|row| annotation(row, base, invocation));
    let empty = checks.iter().filter_map(|it| empty_check(it, base));
    errors.chain(empty).chain(rows).collect()
}

fn empty_check(check: &CheckResult, base: &Path) -> Option<String> {
    let message = check.empty_check()?;
    Some(format!(
        "::error file={},line={},col={},title={}::{}\n",
        value(&path_from(base, path_of(&check.plan.origin))),
        check.plan.line,
        check.plan.column,
        value(&check.plan.name),
        data(message)
    ))
}

fn runtime_error(check: &CheckResult, base: &Path, invocation: &Invocation) -> Option<String> {
    let runtime_error = check.error.as_ref()?;
    let place = runtime_error.error.line_and_column();
    let (line, column) = place.unwrap_or((check.plan.line, check.plan.column));
    let origin = runtime_error.error.origin().unwrap_or(&check.plan.origin);
    let variant = check.plan.variant.as_ref().map(|name| format!(", {name}"));
    let variant = variant.unwrap_or_default();
    Some(format!(
        "::error file={},line={line},col={column},title={}::{}\n",
        value(&path_from(base, path_of(origin))),
        value(&format!("{}{variant}: model error", check.plan.name)),
        data(&with_command(
            &runtime_error.render(false),
            &invocation.repeat("check", &check.plan, &check.plan.properties)
        ))
    ))
}

fn annotation(row: &PropertyResult, base: &Path, invocation: &Invocation) -> Option<String> {
    let command = match row.status {
        Status::Violated | Status::Unexpected(_) | Status::NoExpectation => "error",
        Status::Unknown => "warning",
        Status::Note if row.is_warning() => "warning",
        Status::Good | Status::Finding | Status::Note => return None,
    };
    let (origin, line, column) = place(row);
    let file = path_from(base, path_of(origin));
    let title = title_of(row);
    let message = message(row, invocation);
    Some(format!(
        "::{command} file={},line={line},col={column},title={}::{}\n",
        value(&file),
        value(&title),
        data(&message)
    ))
}

/// The unmet expectation, or else the violated condition, or else the variant.
fn place(row: &PropertyResult) -> (&str, usize, usize) {
    let plan = &row.plan;
    let place = match row.status {
        Status::Unexpected(expected) => Some((&*plan.origin, expected.line, expected.column)),
        Status::Violated => row
            .trace()
            .and_then(|it| explanation::condition(row.model(), &it)),
        _ => None,
    };
    place.unwrap_or((&plan.origin, plan.line, plan.column))
}

/// "study-guide, fenced: lost-update is violated"
fn title_of(row: &PropertyResult) -> String {
    let variant = row.plan.variant.as_ref().map(|name| format!(", {name}"));
    format!(
        "{}{}: {} is {}",
        row.plan.name,
        variant.unwrap_or_default(),
        row.name(),
        row.word()
    )
}

fn message(row: &PropertyResult, invocation: &Invocation) -> String {
    let explanation = finding::explanation(row).map(|text| format!("\n\n{text}"));
    let text = format!("{}.{}", sentence(row), explanation.unwrap_or_default());
    with_command(&text, &invocation.recheck(&row.plan, row.id))
}

/// Appends the command, and shortens the text so that both fit. The command is never cut.
fn with_command(text: &str, command: &str) -> String {
    const ELLIPSIS: &str = " […]";
    let length = |text: &str| text.encode_utf16().count();
    let ending = format!("\n\nShow it again:  {command}");
    if length(text) + length(&ending) <= MAX_MESSAGE {
        return format!("{text}{ending}");
    }
    let mut used = length(ELLIPSIS) + length(&ending);
    let kept = text.chars().take_while(|c| {
        used += c.len_utf16();
        used <= MAX_MESSAGE
    });
    kept.collect::<String>() + ELLIPSIS + &ending
}

fn path_from(base: &Path, path: &str) -> String {
    let path = Path::new(path);
    let below = path.strip_prefix(base).unwrap_or(path);
    let plain: PathBuf = below
        .components()
        .filter(|component| !matches!(component, Component::CurDir))
        .collect();
    let shown = plain.display().to_string();
    if cfg!(windows) {
        shown.replace('\\', "/")
    } else {
        shown
    }
}

/// Escapes the message of a workflow command, which a newline would end.
fn data(text: &str) -> String {
    let lines: Vec<_> = text.lines().map(printable).collect();
    lines.join("\n").replace('%', "%25").replace('\n', "%0A")
}

/// Escapes a parameter of a workflow command, which a comma or colon would end.
fn value(text: &str) -> String {
    data(text).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_end_or_start_a_workflow_command() {
        assert_eq!(
            data("100%\r\n::error::x\u{1b}[2J"),
            "100%25%0A::error::x\u{fffd}[2J"
        );
        assert_eq!(value("a,b: %0A\n::error"), "a%2Cb%3A %250A%0A%3A%3Aerror");
    }

    #[test]
    fn long_messages_are_shortened_and_keep_their_command() {
        for text in ["x".repeat(5000), "🔒".repeat(3000)] {
            let message = with_command(&text, "fencepost check a.toml");
            assert!((4095..=4096).contains(&message.encode_utf16().count()));
            assert!(message.ends_with(" […]\n\nShow it again:  fencepost check a.toml"));
        }
        let fitting = "x".repeat(4077);
        assert_eq!(
            with_command(&fitting, "c"),
            fitting + "\n\nShow it again:  c"
        );
    }

    #[test]
    fn paths_are_shown_from_the_working_directory() {
        let base = Path::new("/home/x");
        assert_eq!(path_from(base, "./models/a.toml"), "models/a.toml");
        assert_eq!(path_from(base, "/home/x/models/a.toml"), "models/a.toml");
        assert_eq!(path_from(base, "/elsewhere/a.toml"), "/elsewhere/a.toml");
        assert_eq!(path_from(base, "../a.toml"), "../a.toml");
    }
}
