//! Writes one GitHub Actions annotation, for any command.
//!
//! An *annotation* is a message that GitHub shows at a line of a file. A program creates it by printing a *workflow command*, a line
//! such as `::error file=a.toml,line=1,col=1,title=T::message`.

use std::path::{Component, Path, PathBuf};

use fencepost_document::SpecError;
use fencepost_escape::printable;

/// The runner truncates a message to this many UTF-16 code units.
const MAX_MESSAGE: usize = 4096;

/// A file, a line and a column.
pub type Place<'a> = (&'a str, usize, usize);

/// How GitHub marks an annotation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// A reason for a failed step.
    Error,
    /// Anything else that needs attention.
    Warning,
    /// The conditions of a pass.
    Notice,
}

/// A message at a line of a file. Its texts are escaped when it is rendered.
#[derive(Clone, Debug)]
pub struct Annotation<'a> {
    /// Error, warning or notice.
    pub severity: Severity,
    /// The file, and the line and column from 1.
    pub place: (&'a str, usize, usize),
    /// One line.
    pub title: String,
    /// Shortened to GitHub's limit.
    pub message: String,
    /// The command that shows the message in full.
    pub command: Option<String>,
}

impl<'a> Annotation<'a> {
    /// An error in the input, at its own place if that is in a file, and otherwise at `fallback`.
    #[must_use]
    pub fn of_error(
        error: &'a SpecError,
        title: String,
        fallback: (&'a str, usize, usize),
    ) -> Annotation<'a> {
        let origin = error.origin().filter(|it| !is_option(it));
        let place = origin.zip(error.line_and_column());
        Annotation {
            severity: Severity::Error,
            place: place.map_or(fallback, |(file, (line, column))| (file, line, column)),
            title,
            message: error.render(false),
            command: None,
        }
    }

    /// The workflow command, with a trailing newline. A path under `base` is made relative to it, as GitHub requires.
    #[must_use]
    pub fn render(&self, base: &Path) -> String {
        let severity = match self.severity {
            Severity::Error => "error",
            Severity::Warning => "warning",
            Severity::Notice => "notice",
        };
        let message = with_command(&self.message, self.command.as_deref());
        workflow_command(severity, self.place, &self.title, &message, base)
    }
}

/// Formats a workflow command. `name` is `error`, `warning` or `notice`. If the origin is an option or a built-in model, and so not a
/// file, the command has no file, line or column.
pub fn workflow_command(
    name: &str,
    (origin, line, column): (&str, usize, usize),
    title: &str,
    message: &str,
    base: &Path,
) -> String {
    let place = base.join(origin).exists().then(|| {
        let file = value(&path_from(base, origin));
        format!("file={file},line={line},col={column},")
    });
    format!(
        "::{name} {}title={}::{}\n",
        place.unwrap_or_default(),
        value(title),
        data(message)
    )
}

/// Whether an origin is a command-line option, such as `--set`, and not a file.
pub fn is_option(origin: &str) -> bool {
    origin.starts_with("--")
}

/// Appends the command, and shortens the text so that both fit. The command is never cut.
pub fn with_command(text: &str, command: Option<&str>) -> String {
    const ELLIPSIS: &str = " […]";
    let length = |text: &str| text.encode_utf16().count();
    let ending = command.map_or_else(String::new, |it| format!("\n\nShow it again:  {it}"));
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
    let below = path.trim_prefix(base);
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
            let message = with_command(&text, Some("fencepost check a.toml"));
            assert!((4095..=4096).contains(&message.encode_utf16().count()));
            assert!(message.ends_with(" […]\n\nShow it again:  fencepost check a.toml"));
        }
        let fitting = "x".repeat(4077);
        assert_eq!(
            with_command(&fitting, Some("c")),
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
