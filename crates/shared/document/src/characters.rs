//! Characters that word processors and web pages put in place of ASCII spaces and quotes.

use crate::text::is_harmful;

/// The no-break spaces. They count as spaces.
pub const NO_BREAK_SPACES: [char; 3] = ['\u{a0}', '\u{2007}', '\u{202f}'];

/// The text with an ordinary space for each no-break space.
#[must_use]
pub fn with_plain_spaces(text: &str) -> String {
    text.replace(NO_BREAK_SPACES, " ")
}

/// Whether the character separates tokens within a line.
pub fn is_space(character: char) -> bool {
    matches!(character, ' ' | '\t') || NO_BREAK_SPACES.contains(&character)
}

/// Whether the character is a quotation mark outside ASCII.
pub fn is_typographic_quote(character: char) -> bool {
    matches!(
        character,
        '\u{2018}'..='\u{201f}' | '«' | '»' | '‹' | '›' | '′' | '″' | '´' | '＂' | '＇'
    )
}

/// If the character is invisible or looks like an ordinary space, returns the title and the help of an error about it.
pub fn invisible(character: char) -> Option<(String, &'static str)> {
    let (kind, help) = match character {
        _ if character.is_ascii() => return None,
        _ if character.is_whitespace() => (
            "special space",
            "replace each of these characters with an ordinary space",
        ),
        // The four extra characters are the soft hyphen, the zero-width non-joiner and joiner, and the byte order mark.
        _ if is_harmful(character)
            || matches!(character, '\u{ad}' | '\u{200c}' | '\u{200d}' | '\u{feff}') =>
        {
            ("invisible character", "delete each of these characters")
        }
        _ => return None,
    };
    let code = u32::from(character);
    Some((format!("the {kind} U+{code:04X} is not allowed here"), help))
}
