//! Compiles the regular expressions that users write in a profile or pass to `--restart`, and words their errors.

use std::str::FromStr;

use regex::Regex;

use super::Line;

/// A regular expression for lines that a program logs only when it starts.
#[derive(Clone, Debug)]
pub struct Restart(pub(super) Regex);

impl Restart {
    pub(super) fn fits(&self, line: &Line<'_>) -> bool {
        line.messages().any(|it| self.0.is_match(it))
    }
}

impl FromStr for Restart {
    type Err = String;

    fn from_str(text: &str) -> Result<Restart, String> {
        let pattern = regex(text)?;
        if pattern.is_match("") {
            return Err(
                "it matches an empty line; give words that only such a line has".to_owned(),
            );
        }
        Ok(Restart(pattern))
    }
}

pub(super) fn regex(text: &str) -> Result<Regex, String> {
    Regex::new(text).map_err(|cause| {
        // The lines before the last repeat the pattern.
        let cause = cause.to_string();
        let why = cause
            .lines()
            .last()
            .unwrap_or_default()
            .trim_start_matches("error: ");
        format!("not a valid regular expression: {why}")
    })
}
