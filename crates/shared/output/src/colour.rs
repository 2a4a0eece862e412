//! ANSI styles for text reports. Colour never carries information on its own.

use crate::conclusion::Conclusion;
use anstyle::{AnsiColor, Style};

/// Whether a text is good news: green, yellow or red.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tone {
    Good,
    Caution,
    Bad,
}

impl From<Conclusion> for Tone {
    fn from(conclusion: Conclusion) -> Tone {
        match conclusion {
            Conclusion::Holds => Tone::Good,
            Conclusion::Unknown => Tone::Caution,
            Conclusion::Fails | Conclusion::ModelError => Tone::Bad,
        }
    }
}

/// Applies styles to pieces of text. If `color` is false, every method returns the text unchanged.
#[derive(Clone, Copy, Debug)]
pub struct Paint {
    pub color: bool,
}

impl Paint {
    pub fn good(self, text: &str) -> String {
        self.with(AnsiColor::Green.on_default(), text)
    }

    pub fn bad(self, text: &str) -> String {
        self.with(AnsiColor::Red.on_default().bold(), text)
    }

    pub fn note(self, text: &str) -> String {
        self.with(AnsiColor::Yellow.on_default(), text)
    }

    pub fn strong(self, text: &str) -> String {
        self.with(Style::new().bold(), text)
    }

    pub fn by_result(self, result: impl Into<Tone>, text: &str) -> String {
        match result.into() {
            Tone::Good => self.good(text),
            Tone::Caution => self.note(text),
            Tone::Bad => self.bad(text),
        }
    }

    fn with(self, style: Style, text: &str) -> String {
        if self.color {
            format!("{style}{text}{style:#}")
        } else {
            text.to_string()
        }
    }
}
