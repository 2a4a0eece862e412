//! [`SpecError`]: an error in user input, rendered with source snippets by `annotate-snippets`.
//!
//! All text is sanitised when rendered, because it may quote the input.
//!
//! An *override* is a setting that replaces a value of the file, as `--set` does.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use annotate_snippets::{
    Annotation, AnnotationKind, Element, Group, Level, Origin, Renderer, Snippet,
};

use crate::help::{Cause, Help, Suggestion};
use crate::text::{Location, SourceText, harmless, harmless_line};

/// An error in a file, an override or a model name.
///
/// [`fmt::Display`] renders a multi-line report without colour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SpecError(Box<Details>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct Details {
    title: String,
    /// The primary location and its label.
    primary: Option<(Location, String)>,
    /// A secondary location.
    secondary: Option<(Location, String)>,
    /// The file, when there is no snippet to show.
    path: Option<String>,
    notes: Vec<String>,
    help: Vec<String>,
    changes: Vec<Suggestion>,
    cause: Option<Cause>,
}

impl SpecError {
    /// An error without a location.
    pub fn new(title: impl Into<String>) -> SpecError {
        SpecError(Box::new(Details {
            title: title.into(),
            primary: None,
            secondary: None,
            path: None,
            notes: Vec::new(),
            help: Vec::new(),
            changes: Vec::new(),
            cause: None,
        }))
    }

    /// An error at this location. The label may be empty.
    pub fn at(place: &Location, title: impl Into<String>, label: impl Into<String>) -> SpecError {
        let mut error = SpecError::new(title);
        error.0.primary = Some((place.clone(), label.into()));
        error
    }

    /// Adds a secondary location.
    pub fn beside(mut self, place: &Location, label: impl Into<String>) -> SpecError {
        self.0.secondary = Some((place.clone(), label.into()));
        self
    }

    /// Makes the override that caused the error its primary location.
    pub fn because_of(mut self, set: &Location) -> SpecError {
        if let Some((place, label)) = &self.0.primary
            && !place.is_argument()
        {
            let label = match label.as_str() {
                "" => "conflicts with the override",
                label => label,
            };
            self.0.secondary = Some((place.clone(), label.to_string()));
            self.0.primary = Some((set.clone(), "set here".to_string()));
        }
        self
    }

    /// Names the file or directory when there is no snippet to show.
    pub fn in_file(mut self, path: impl Into<String>) -> SpecError {
        self.0.path = Some(path.into());
        self
    }

    /// Adds an explanation.
    pub fn note(mut self, note: impl Into<String>) -> SpecError {
        self.0.notes.push(note.into());
        self
    }

    /// Adds suggested fixes.
    pub fn help(mut self, help: impl IntoIterator<Item = impl Into<Help>>) -> SpecError {
        for line in help {
            let Help {
                text,
                suggestions,
                cause,
            } = line.into();
            self.0.cause = self.0.cause.or(cause);
            self.0.help.push(text);
            self.0.changes.extend(suggestions);
        }
        self
    }

    /// Whether the error's help is for this cause.
    #[must_use]
    pub fn has_cause(&self, cause: Cause) -> bool {
        self.0.cause == Some(cause)
    }

    /// The one-line message.
    #[must_use]
    pub fn title(&self) -> &str {
        &self.0.title
    }

    /// The file path or command-line option containing the error, if it has a location.
    #[must_use]
    pub fn origin(&self) -> Option<&str> {
        let (place, _) = self.0.primary.as_ref()?;
        Some(&place.text().origin)
    }

    /// The bytes of the text that are underlined; the range lies in the text and splits no character.
    #[must_use]
    pub fn span(&self) -> Option<Range<usize>> {
        self.0.primary.as_ref().map(|(place, _)| place.span())
    }

    /// The primary location and its label.
    #[must_use]
    pub fn primary(&self) -> Option<(&Location, &str)> {
        let (place, label) = self.0.primary.as_ref()?;
        Some((place, label))
    }

    /// The secondary location and its label.
    #[must_use]
    pub fn secondary(&self) -> Option<(&Location, &str)> {
        let (place, label) = self.0.secondary.as_ref()?;
        Some((place, label))
    }

    /// The explanations.
    #[must_use]
    pub fn notes(&self) -> &[String] {
        &self.0.notes
    }

    /// The suggested fixes.
    #[must_use]
    pub fn suggestions(&self) -> &[String] {
        &self.0.help
    }

    /// The changes that the error's help suggests.
    #[must_use]
    pub fn suggested_changes(&self) -> &[Suggestion] {
        &self.0.changes
    }

    /// The 1-based line and column; columns count characters.
    #[must_use]
    pub fn line_and_column(&self) -> Option<(usize, usize)> {
        self.0
            .primary
            .as_ref()
            .map(|(place, _)| place.line_and_column())
    }

    /// The multi-line report, sanitised and without a trailing newline.
    #[must_use]
    pub fn render(&self, color: bool) -> String {
        let renderer = if color {
            Renderer::styled()
        } else {
            Renderer::plain()
        };
        replace_markers(&renderer.render(&[self.group()]))
    }

    fn group(&self) -> Group<'_> {
        let details = &self.0;
        let title = Level::ERROR.primary_title(harmless(&details.title));
        let messages = details
            .notes
            .iter()
            .map(|note| Level::NOTE.message(harmless(note)))
            .chain(
                details
                    .help
                    .iter()
                    .map(|help| Level::HELP.message(harmless(help))),
            );
        title
            .elements(self.snippets())
            .elements(
                details
                    .path
                    .iter()
                    .map(|path| Origin::path(harmless_line(path))),
            )
            .elements(messages)
    }

    fn snippets(&self) -> Vec<Element<'_>> {
        let primary = annotation(&self.0.primary, AnnotationKind::Primary);
        let secondary = annotation(&self.0.secondary, AnnotationKind::Context);
        match (primary, secondary) {
            (None, _) => Vec::new(),
            (Some((text, primary)), None) => vec![snippet(text, [primary])],
            (Some((text, primary)), Some((other, secondary))) if Arc::ptr_eq(text, other) => {
                vec![snippet(text, [primary, secondary])]
            }
            (Some((text, primary)), Some((other, secondary))) => {
                vec![snippet(text, [primary]), snippet(other, [secondary])]
            }
        }
    }
}

/// Replaces the library's `:::` marker by `-->`, since CI runners would parse it as a command.
fn replace_markers(rendered: &str) -> String {
    let is_colour_or_gap = |c: char| c.is_ascii_digit() || "\u{1b}[;m ".contains(c);
    let lines = rendered
        .split('\n')
        .map(|line| match line.split_once("::: ") {
            Some((before, place)) if before.chars().all(is_colour_or_gap) => {
                format!("{before}--> {place}")
            }
            _ => line.to_string(),
        });
    lines.collect::<Vec<_>>().join("\n")
}

fn annotation(
    primary: &Option<(Location, String)>,
    kind: AnnotationKind,
) -> Option<(&Arc<SourceText>, Annotation<'_>)> {
    let (place, label) = primary.as_ref()?;
    let annotation = kind.span(place.span());
    let label = Some(harmless_line(label)).filter(|label| !label.is_empty());
    Some((place.text(), annotation.label(label)))
}

fn snippet<'a>(
    text: &SourceText,
    annotations: impl IntoIterator<Item = Annotation<'a>>,
) -> Element<'a> {
    Snippet::source(harmless(&text.content))
        .path(harmless_line(&text.origin))
        .annotations(annotations)
        .into()
}

impl fmt::Display for SpecError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.render(false))
    }
}

impl std::error::Error for SpecError {}
