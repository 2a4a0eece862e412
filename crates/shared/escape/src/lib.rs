//! Output escaping for terminals, XML, HTML and embedded JSON.
//!
//! Text from users is untrusted. It must never control a terminal or become markup.

/// Whether a character is unsafe to display: controls, line separators, and bidirectional or
/// invisible formatting other than joiners.
pub fn is_harmful(character: char) -> bool {
    character.is_control()
        // These are the marks and overrides of text direction, the zero-width space, the line and paragraph separators, invisible
        // operators and format controls, interlinear annotation marks, and the invisible tag characters.
        || matches!(character,
            '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}' | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e007f}')
}

/// Replaces control and bidirectional-override characters, for plain-text output.
pub fn printable(text: &str) -> String {
    let replaced = |c: char| if is_harmful(c) { '\u{fffd}' } else { c };
    text.chars().map(replaced).collect()
}

/// Escapes text for an XML or HTML element or quoted attribute.
pub fn markup(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\'' => escaped.push_str("&#39;"),
            // XML does not allow these at all.
            '\u{fffe}' | '\u{ffff}' => escaped.push('\u{fffd}'),
            c if is_harmful(c) => escaped.push('\u{fffd}'),
            c => escaped.push(c),
        }
    }
    escaped
}

/// Escapes JSON so that it cannot close an enclosing `<script>`.
pub fn json_in_html(json: &str) -> String {
    json.replace('<', "\\u003c")
        .replace('>', "\\u003e")
        .replace('&', "\\u0026")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_and_bidi_characters_are_replaced() {
        assert_eq!(
            printable("a\u{1b}[2J\r\nb\u{202e}c"),
            "a\u{fffd}[2J\u{fffd}\u{fffd}b\u{fffd}c"
        );
        assert_eq!(printable("Ünï 'AB' ×2"), "Ünï 'AB' ×2");
    }

    #[test]
    fn markup_characters_are_escaped() {
        assert_eq!(
            markup("<b a=\"x\" c='y'>&\u{1}"),
            "&lt;b a=&quot;x&quot; c=&#39;y&#39;&gt;&amp;\u{fffd}"
        );
        assert!(!json_in_html("\"</script><!--&\"").contains(['<', '>', '&']));
    }
}
