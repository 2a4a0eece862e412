//! Output sanitiser: prevents untrusted text from injecting terminal or CI commands.
//!
//! Model files, arguments and system messages are untrusted. [`Sanitised`] neutralises control and
//! bidirectional characters, GitHub workflow commands (`::name` at the start of a line, `##[name]`
//! anywhere), `##vso[…]` and `##teamcity[…]`.

use std::fmt::Write as _;

use fencepost_document::text::is_harmful;

const REPLACEMENT: char = '\u{fffd}';
/// Prefixes of the annotations that Fencepost emits.
pub const ANNOTATIONS: [&str; 6] = [
    "::error file=",
    "::error title=",
    "::warning file=",
    "::warning title=",
    "::notice file=",
    "::notice title=",
];

/// Text that is safe to print to a terminal or a CI log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sanitised(String);

impl Sanitised {
    /// Text without colour.
    #[must_use]
    pub fn plain(text: &str) -> Sanitised {
        Sanitised(Filter::default().filtered(text))
    }

    /// Sanitises the output of `render`, which takes a colour flag.
    ///
    /// An escape character in the uncoloured rendering must come from the input. Colour is then disabled.
    #[must_use]
    pub fn painted(is_wanted: bool, render: impl Fn(bool) -> String) -> Sanitised {
        let plain = render(false);
        if !is_wanted || plain.contains(ESCAPE) {
            return Sanitised::plain(&plain);
        }
        Sanitised::ours(&render(true))
    }

    /// Sanitises trusted text, keeping its colour codes.
    #[must_use]
    pub fn ours(text: &str) -> Sanitised {
        let filter = Filter {
            keeps_colour: true,
            ..Filter::default()
        };
        Sanitised(filter.filtered(text))
    }

    /// Sanitises JSON with `\u` escapes, which preserve its value.
    #[must_use]
    pub fn json(text: &str) -> Sanitised {
        let filter = Filter {
            replace: |c, output| {
                for unit in c.encode_utf16(&mut [0; 2]) {
                    let _ = write!(output, "\\u{unit:04x}");
                }
            },
            ..Filter::default()
        };
        Sanitised(filter.filtered(text))
    }

    /// Sanitises GitHub annotations, keeping only commands that start with one of Fencepost's prefixes.
    #[must_use]
    pub fn annotations(text: &str) -> Sanitised {
        let output = text.split_inclusive('\n').map(|line| {
            let ours = ANNOTATIONS.iter().find(|begin| line.starts_with(*begin));
            let (command, rest) = line.split_at(ours.map_or(0, |begin| begin.len()));
            let filter = Filter {
                mid_line: ours.is_some(),
                ..Filter::default()
            };
            command.to_string() + &filter.filtered(rest)
        });
        Sanitised(output.collect())
    }

    /// The text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl<T: AsRef<str> + ?Sized> From<&T> for Sanitised {
    fn from(text: &T) -> Sanitised {
        Sanitised::plain(text.as_ref())
    }
}

const ESCAPE: char = '\u{1b}';

struct Filter {
    /// Whether the text begins in the middle of a line.
    mid_line: bool,
    keeps_colour: bool,
    /// Writes the replacement for an unsafe character.
    replace: fn(char, &mut String),
}

impl Default for Filter {
    fn default() -> Filter {
        Filter {
            mid_line: false,
            keeps_colour: false,
            replace: |_, output| output.push(REPLACEMENT),
        }
    }
}

impl Filter {
    fn filtered(&self, text: &str) -> String {
        let mut output = String::with_capacity(text.len());
        let mut mid_line = self.mid_line;
        let mut rest = text;
        while let Some(c) = rest.chars().next() {
            let kept = match c {
                ESCAPE if self.keeps_colour => colour(rest),
                _ => harmless_start(rest, mid_line),
            };
            if !kept.is_empty() {
                output.push_str(kept);
                rest = &rest[kept.len()..];
                continue;
            }
            let is_unsafe = is_control(rest)
                || !mid_line && begins_command(rest)
                || c == '[' && follows_hashes(&output);
            if is_unsafe {
                (self.replace)(c, &mut output);
            } else {
                output.push(c);
            }
            mid_line = c != '\n' && (mid_line || is_unsafe || !c.is_whitespace());
            rest = &rest[c.len_utf8()..];
        }
        output
    }
}

/// The leading characters that are certainly safe: an indentation, or printable ASCII within a line.
fn harmless_start(text: &str, mid_line: bool) -> &str {
    let is_harmless = |it: &u8| *it == b' ' || mid_line && it.is_ascii_graphic() && *it != b'[';
    &text[..text.bytes().take_while(is_harmless).count()]
}

/// The leading SGR (colour or weight) escape sequence, or an empty string.
fn colour(text: &str) -> &str {
    let Some(code) = text.strip_prefix("\u{1b}[") else {
        return "";
    };
    let end = code.find(|c: char| !c.is_ascii_digit() && c != ';');
    match end {
        Some(end) if code[end..].starts_with('m') => &text[..end + 3],
        _ => "",
    }
}

fn is_control(text: &str) -> bool {
    !text.starts_with(['\n', '\t']) && !text.starts_with("\r\n") && text.starts_with(is_harmful)
}

/// Whether a line starts like a GitHub workflow command. `:: `, with which lines of the language Promela begin, is not a command,
/// because a space follows the colons.
fn begins_command(line: &str) -> bool {
    line.strip_prefix("::")
        .is_some_and(|name| !name.is_empty() && !name.starts_with([' ', '\n']))
}

/// Whether a following `[` would form a command, as in `##[error]` and `##vso[…]`.
fn follows_hashes(text: &str) -> bool {
    text.trim_end_matches(|c: char| c.is_ascii_alphanumeric())
        .ends_with("##")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Whether a CI runner would parse the line as a command; see `ActionCommand.cs` in actions/runner.
    fn is_unsafe(line: &str) -> bool {
        let name = line.trim_start().strip_prefix("::");
        let is_second = name.is_some_and(|name| name.starts_with(|c: char| !c.is_whitespace()));
        let services = ["##[", "##vso[", "##teamcity["];
        is_second || services.iter().any(|begin| line.contains(begin))
    }

    fn harmful(text: &str) -> Option<char> {
        let is_text = |c: &char| matches!(c, '\n' | '\t');
        text.replace("\r\n", "\n")
            .chars()
            .find(|c| !is_text(c) && is_harmful(*c))
    }

    fn hostile() -> impl Strategy<Value = String> {
        let piece = prop_oneof![
            Just("::".to_string()),
            Just(":".to_string()),
            Just("#".to_string()),
            Just("##[error]".to_string()),
            Just("##vso[task.x]".to_string()),
            Just("[".to_string()),
            Just("\n".to_string()),
            Just("\r".to_string()),
            Just(" ".to_string()),
            Just("\u{1b}[31m".to_string()),
            Just("\u{1b}]0;x\u{7}".to_string()),
            Just("\u{9b}2J".to_string()),
            Just("\u{202e}".to_string()),
            Just("::error file=x::y".to_string()),
            "[a-z]{1,5}",
            any::<char>().prop_map(String::from),
        ];
        prop::collection::vec(piece, 0..12).prop_map(|pieces| pieces.concat())
    }

    proptest! {
        #[test]
        fn plain_text_contains_no_commands(text in hostile()) {
            let output = Sanitised::plain(&text).0;
            prop_assert_eq!(harmful(&output), None);
            prop_assert!(!output.split(['\n', '\r']).any(is_unsafe), "{:?}", output);
            prop_assert_eq!(output.chars().count(), text.chars().count());
            prop_assert_eq!(&Sanitised::plain(&output).0, &output);
        }

        #[test]
        fn input_cannot_inject_colour(name in hostile()) {
            let render = |color| if color { format!("\u{1b}[1mname\u{1b}[0m: {name}") } else { format!("name: {name}") };
            let output = Sanitised::painted(true, render).0;
            let rest = output.replace("\u{1b}[1mname\u{1b}[0m", "name");
            prop_assert_eq!(rest, Sanitised::plain(&render(false)).0);
        }

        #[test]
        fn json_keeps_its_value_and_contains_no_commands(text in hostile()) {
            let json = serde_json::to_string_pretty(&[&text]).unwrap();
            let output = Sanitised::json(&json).0;
            prop_assert_eq!(harmful(&output), None);
            prop_assert!(!output.lines().any(is_unsafe), "{:?}", output);
            prop_assert_eq!(serde_json::from_str::<Vec<String>>(&output).unwrap(), [text]);
        }

        #[test]
        fn input_cannot_inject_annotations(text in hostile()) {
            let text = text.replace("::error file=", "::warning");
            let output = Sanitised::annotations(&format!("::error file=a::{text}\n")).0;
            let ours = output.strip_prefix("::error file=").unwrap();
            prop_assert_eq!(harmful(ours), None);
            prop_assert!(!ours.split(['\n', '\r']).any(is_unsafe), "{:?}", ours);
        }
    }

    #[test]
    fn unsafe_characters_are_visibly_replaced() {
        let output = |text: &str| Sanitised::plain(text).0;
        assert_eq!(output("a\u{1b}[2J\u{202e}b"), "a\u{fffd}[2J\u{fffd}b");
        assert_eq!(output("x\n  ::error::y"), "x\n  \u{fffd}:error::y");
        assert_eq!(output("a ##[error]b"), "a ##\u{fffd}error]b");
        assert_eq!(output("a ::b"), "a ::b", "not at the beginning of a line");
        assert_eq!(output("if\n:: x -> y"), "if\n:: x -> y", "Promela");
    }
}
