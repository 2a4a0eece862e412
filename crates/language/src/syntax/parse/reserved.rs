//! The words that cannot be names.

pub(super) fn is_reserved(word: &str) -> bool {
    RESERVED.contains(&word)
}

const RESERVED: [&str; 31] = [
    "any",
    "all",
    "none",
    "nobody",
    "majority",
    "me",
    "caller",
    "now",
    "yes",
    "no",
    "not",
    "and",
    "or",
    "if",
    "else",
    "is",
    "in",
    "loop",
    "repeat",
    "otherwise",
    "either",
    "break",
    "continue",
    "wait",
    "return",
    "refuse",
    "thread",
    "operation",
    "procedure",
    "while",
    "unless",
];
