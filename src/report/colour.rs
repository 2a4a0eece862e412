//! ANSI styles for text reports. Colour never carries information on its own.

use anstyle::{AnsiColor, Style};

use crate::check::Conclusion;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Paint {
    pub color: bool,
}

impl Paint {
    pub(crate) fn good(self, text: &str) -> String {
        self.with(AnsiColor::Green.on_default(), text)
    }

    pub(crate) fn bad(self, text: &str) -> String {
        self.with(AnsiColor::Red.on_default().bold(), text)
    }

    pub(crate) fn note(self, text: &str) -> String {
        self.with(AnsiColor::Yellow.on_default(), text)
    }

    pub(crate) fn strong(self, text: &str) -> String {
        self.with(Style::new().bold(), text)
    }

    pub(crate) fn by_result(self, conclusion: Conclusion, text: &str) -> String {
        match conclusion {
            Conclusion::Holds => self.good(text),
            Conclusion::Unknown => self.note(text),
            Conclusion::Fails | Conclusion::Mistaken => self.bad(text),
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
