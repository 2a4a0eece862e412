//! Matches a word that the user has typed with the names that `explain` knows, whatever its case
//! and inflection.

/// Each regular English ending, and what replaces it in the base form.
const ENDINGS: [(&str, &str); 12] = [
    ("", ""),
    ("s", ""),
    ("es", ""),
    ("ies", "y"),
    ("ed", ""),
    ("ed", "e"),
    ("pped", "p"),
    ("ing", ""),
    ("ing", "e"),
    ("pping", "p"),
    ("ion", "e"),
    ("ions", "e"),
];

/// Converts words to the spelling of names: lower case, with hyphens for spaces.
pub(super) fn as_name(words: &str) -> String {
    words.to_lowercase().replace(' ', "-")
}

/// Whether both words can be forms of one word, as `proves` and `proved` are.
pub(super) fn is_same_word(one: &str, other: &str) -> bool {
    base_forms(one).any(|base| base_forms(other).any(|it| it == base))
}

fn base_forms(word: &str) -> impl Iterator<Item = String> {
    ENDINGS
        .iter()
        .filter_map(move |(ending, base)| Some(word.strip_suffix(ending)?.to_owned() + base))
}
