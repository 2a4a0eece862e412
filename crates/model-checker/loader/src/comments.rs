//! Reads the TOML comments that describe a parameter of a model.
//!
//! The comment beside a key describes the parameter. The comments above the key can give
//! an *instruction* for each value, which says what to do in the real code to get that value:
//!
//! ```toml
//! # true: Take the token from `lockAndGetToken()`.
//! fenced = false  # the store compares tokens
//! ```

use std::collections::BTreeMap;

use fencepost_document::Location;

/// The comment at the end of a key's line, or an empty string. The value of a parameter never
/// contains `#`, so the first `#` starts the comment.
pub(crate) fn beside(key: &Location) -> &str {
    let line = key.text().content[key.span().end..].lines().next();
    line.and_then(|line| line.split_once('#'))
        .map_or("", |(_, comment)| comment.trim())
}

/// The comment lines directly above a key.
pub(crate) fn above(key: &Location) -> Vec<&str> {
    let earlier = key.text().content[..key.span().start].rsplit('\n').skip(1);
    let mut lines = Vec::from_iter(
        earlier
            .map(str::trim)
            .take_while(|line| line.starts_with('#')),
    );
    lines.reverse();
    lines
}

/// Parses paragraphs of the form `# VALUE, VALUE: TEXT`, and returns the text for each value. An
/// indented comment line continues the paragraph above it.
pub(crate) fn instructions<'a>(
    lines: impl IntoIterator<Item = &'a str>,
) -> BTreeMap<String, String> {
    let text = Vec::from_iter(lines).join("\n").replace("\n#  ", " ");
    let mut by_value = BTreeMap::new();
    for (values, text) in text
        .lines()
        .filter_map(|line| line.strip_prefix("# ")?.split_once(": "))
    {
        let text = Vec::from_iter(text.split_whitespace()).join(" ");
        by_value.extend(
            values
                .split(", ")
                .map(|value| (value.to_owned(), text.clone())),
        );
    }
    by_value
}
