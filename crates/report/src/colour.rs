//! ANSI styles for text reports. Colour never carries information on its own.

use anstyle::{AnsiColor, Style};
use fencepost_check::Conclusion;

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

    pub fn by_result(self, conclusion: Conclusion, text: &str) -> String {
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
