//! The position of an event in its file.

use std::fmt;

/// Where an event was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The file, or nothing for an event that was built in memory.
    pub file: Option<String>,
    /// The line, or the number of the event. Both count from 1.
    pub line: u32,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.file {
            Some(file) => write!(f, "{file}:{}", self.line),
            None => write!(f, "event {}", self.line),
        }
    }
}
