//! Rewrites the values that Clojure prints but the EDN parser rejects, such as `5N`, `##NaN` and `"\u0000"`.
//!
//! EDN is Clojure's data format, in which the testing tool Jepsen writes its histories. Such values appear in errors and in other
//! fields that the audit never reads.

use clojure_reader::edn;

use super::{BadLine, json};

/// The deepest nesting that is accepted. The parser needs a few hundred bytes for each level, and a nested exception has only about
/// ten levels.
const DEEPEST: usize = 1_000;

/// The text with the same lines. Numbers lose their suffix, and those that still cannot be read become strings.
///
/// # Errors
/// If it is nested too deeply. `line` is the number of its first line.
pub(super) fn to_edn(mut text: &str, line: u32) -> Result<String, BadLine> {
    let mut output = String::with_capacity(text.len());
    // A tag or a `#_` is a level too, until a value follows it.
    let (mut brackets, mut tags) = (0_usize, 0);
    while let Some(first) = text.chars().next() {
        // The length of the next token. `;` starts a comment, and a backslash starts a character literal. `None` means the rest of
        // the text.
        let length = match first {
            '"' => {
                text = copy_string(&text[1..], &mut output);
                tags = 0;
                continue;
            }
            ';' => text.find('\n'),
            '\\' => text.char_indices().nth(2).map(|it| it.0),
            _ if is_delimiter(first) => Some(first.len_utf8()),
            _ => text.find(is_delimiter),
        };
        let token;
        (token, text) = text.split_at(length.unwrap_or(text.len()));
        match first {
            '(' | '[' | '{' => brackets += 1,
            ')' | ']' | '}' => (brackets, tags) = (brackets.saturating_sub(1), 0),
            '#' if !token.starts_with("##") => tags += token.matches('#').count(),
            _ if is_delimiter(first) => {}
            _ => tags = 0,
        }
        if brackets + tags > DEEPEST {
            let message =
                format!("the EDN is nested more than {DEEPEST} levels deep; remove the value");
            return Err((json::line_after(line, output.as_bytes()), message));
        }
        if token
            .trim_start_matches(['-', '+'])
            .starts_with(|it: char| it.is_ascii_digit())
        {
            let number = token.trim_end_matches(['N', 'M']);
            if number.parse::<i64>().is_ok() || edn::read(number).is_ok() {
                output.push_str(number);
            } else {
                output.extend(["\"", number, "\""]);
            }
        } else if token != "#" || !text.starts_with('"') {
            // `##NaN` becomes a symbol, and a regular expression a string.
            output.push_str(token.trim_prefix("##"));
        }
    }
    Ok(output)
}

fn is_delimiter(character: char) -> bool {
    character.is_whitespace()
        || matches!(
            character,
            ',' | ';' | '"' | '(' | ')' | '[' | ']' | '{' | '}'
        )
}

/// Copies a string from after its opening quote, with unsupported escapes as plain text. Returns what follows it.
fn copy_string<'a>(text: &'a str, output: &mut String) -> &'a str {
    output.push('"');
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        output.push(character);
        match character {
            '"' => break,
            '\\' if characters.as_str().starts_with(['t', 'r', 'n', '\\', '"']) => {
                output.extend(characters.next());
            }
            '\\' => output.push('\\'),
            _ => {}
        }
    }
    characters.as_str()
}
