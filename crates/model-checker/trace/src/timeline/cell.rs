//! Defines the cells of a timeline. A cell is a list of styled paragraphs, which are wrapped by their display width.
//!
//! `NBSP` is the non-breaking space. It joins the words of a *phrase*, which stays on one line if it fits.

use anstyle::{AnsiColor, Style as Ansi};
use textwrap::{Options, WordSplitter};

pub(crate) use fencepost_output::wrap::NBSP;
use fencepost_output::wrap::join_units;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum TextStyle {
    #[default]
    Plain,
    /// Column titles.
    Title,
    /// Paused clients and idle ticks.
    Idle,
    /// Refusals and faults.
    Refused,
    Violation,
    /// A note, which is not a failure.
    Note,
}

impl TextStyle {
    pub(crate) fn refused_if(condition: bool) -> TextStyle {
        if condition {
            TextStyle::Refused
        } else {
            TextStyle::Plain
        }
    }

    /// Whether the text names a violation or a note.
    pub(crate) fn is_mark(self) -> bool {
        matches!(self, TextStyle::Violation | TextStyle::Note)
    }

    pub(crate) fn ansi(self) -> Ansi {
        match self {
            TextStyle::Plain => Ansi::new(),
            TextStyle::Title => Ansi::new().bold(),
            TextStyle::Idle => Ansi::new().dimmed(),
            TextStyle::Refused => AnsiColor::Yellow.on_default(),
            TextStyle::Note => AnsiColor::Cyan.on_default().bold(),
            TextStyle::Violation => AnsiColor::Red.on_default().bold(),
        }
    }
}

/// A list of paragraphs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Cell(pub Vec<(String, TextStyle)>);

impl Cell {
    pub(crate) fn new(text: impl Into<String>, style: TextStyle) -> Cell {
        let text = text.into();
        if text.is_empty() {
            return Cell::default();
        }
        Cell(vec![(text, style)])
    }

    pub(crate) fn plain(text: impl Into<String>) -> Cell {
        Cell::new(text, TextStyle::Plain)
    }

    pub(crate) fn push(&mut self, text: impl Into<String>, style: TextStyle) {
        self.0.push((text.into(), style));
    }

    /// The width without wrapping.
    pub(crate) fn natural_width(&self) -> usize {
        let widths = self.0.iter().map(|(text, _)| width(text));
        widths.max().unwrap_or(0)
    }

    pub(crate) fn longest_word(&self) -> usize {
        let of_text = |text: &str| join_units(text).split(' ').map(width).max();
        self.0
            .iter()
            .filter_map(|it| of_text(&it.0))
            .max()
            .unwrap_or(0)
    }

    /// The width below which a number or time would be broken.
    pub(crate) fn longest_number(&self) -> usize {
        let of_text = |text: &str| {
            let text = join_units(&text.replace(NBSP, " "));
            let is_number = |it: &&str| {
                it.trim_start_matches(['[', '(', '-'])
                    .starts_with(|c: char| c.is_ascii_digit())
            };
            text.split(' ').filter(is_number).map(width).max()
        };
        self.0
            .iter()
            .filter_map(|it| of_text(&it.0))
            .max()
            .unwrap_or(0)
    }

    /// Wraps the paragraphs to `width` columns. A word is split at its hyphens only if some word is too wide for a line.
    pub(crate) fn lines(&self, width: usize) -> Vec<(String, TextStyle)> {
        let wrap = |(text, style): &(String, TextStyle)| {
            let style = *style;
            // A phrase that is too wide is broken at its spaces first.
            let loosen = |it: &str| {
                if self::width(it) > width {
                    it.replace(NBSP, " ")
                } else {
                    it.to_string()
                }
            };
            let phrases: Vec<_> = join_units(text).split(' ').map(loosen).collect();
            let text = join_units(&phrases.join(" "));
            let splitter = if text.split(' ').all(|it| self::width(it) <= width) {
                WordSplitter::NoHyphenation
            } else {
                WordSplitter::HyphenSplitter
            };
            textwrap::wrap(&text, Options::new(width).word_splitter(splitter))
                .into_iter()
                .map(move |line| (line.replace(NBSP, " "), style))
                .collect::<Vec<_>>()
        };
        self.0.iter().flat_map(wrap).collect()
    }
}

/// Display width in terminal columns.
pub(crate) fn width(text: &str) -> usize {
    textwrap::core::display_width(text)
}

pub(crate) fn non_breaking(text: &str) -> String {
    text.replace(' ', "\u{a0}")
}

/// "name = value", which is broken only inside a long value.
pub(crate) fn assignment(name: &str, value: &str) -> String {
    const SHORT_VALUE: usize = 8;
    if width(value) <= SHORT_VALUE {
        non_breaking(&format!("{name} = {value}"))
    } else {
        non_breaking(&format!("{name} = ")) + value
    }
}

pub(crate) fn padded(text: &str, columns: usize) -> String {
    let missing = columns.saturating_sub(width(text));
    format!("{text}{}", " ".repeat(missing))
}
