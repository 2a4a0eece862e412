//! The keywords of the modelling language. A *reserved* keyword cannot be used as a name. The other keywords have their special
//! meaning only where the grammar expects them.

pub(crate) fn is_reserved(word: &str) -> bool {
    RESERVED.contains(&word)
}

/// Whether a statement can begin with this keyword.
#[must_use]
pub fn is_statement(word: &str) -> bool {
    STATEMENTS.contains(&word)
}

/// Whether a type can begin with this keyword.
#[must_use]
pub fn is_type(word: &str) -> bool {
    TYPE_WORDS.contains(&word)
}

/// All keywords, reserved or not. Some occur twice.
pub fn keywords() -> impl Iterator<Item = &'static str> {
    let tables = RESERVED.into_iter().chain(STATEMENTS).chain(TYPE_WORDS);
    tables.chain(CONTEXTUAL.split_whitespace())
}

pub(super) const STATEMENTS: [&str; 34] = [
    "refuse",
    "return",
    "raise",
    "start",
    "stop",
    "push",
    "remove",
    "read",
    "write",
    "revoke",
    "send",
    "retry",
    "notify",
    "await",
    "if",
    "else",
    "loop",
    "repeat",
    "otherwise",
    "either",
    "or",
    "for",
    "break",
    "continue",
    "go",
    "wait",
    "want",
    "hold",
    "drop",
    "serve",
    "effect",
    "no",
    "any",
    "all",
];

pub(super) const TYPE_WORDS: [&str; 12] = [
    "yes", "client", "server", "id", "counter", "timer", "instant", "grant", "data", "copy",
    "queue", "set",
];

/// The keywords that are not in any of the other lists, separated by spaces.
const CONTEXTUAL: &str = "\
    action answer assert at background blind by call count doubling down durable each empty every excluding fault first fresh from \
    guarded highest holds implies indefinitely left length lowest max min most notice of on others out over per \
    promised record refused restart rule running same shared some state stopped that those timed to under until up \
    version volatile was when where with within";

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

#[cfg(test)]
mod tests {
    #[test]
    fn every_word_that_the_parser_tests_for_is_a_keyword() {
        let sources = [
            include_str!("cursor.rs"),
            include_str!("expr.rs"),
            include_str!("formula.rs"),
            include_str!("mod.rs"),
            include_str!("simple_stmt.rs"),
            include_str!("stmt.rs"),
            include_str!("types.rs"),
        ]
        .concat();
        // The parser passes keywords as string literals after one of these three pieces of source text. Collect the literals from
        // there to the next closing parenthesis.
        let openings = ["(&[\"", "Some(\"", ".after(\""];
        let lists = openings.map(|opening| sources.split(opening).skip(1));
        let lists = lists.into_iter().flatten();
        let words = lists.flat_map(|rest| rest.split(')').next().unwrap().split('"').step_by(2));
        let words: Vec<_> = words
            .filter(|it| !it.is_empty() && it.chars().all(|c| c.is_ascii_lowercase()))
            .collect();
        assert!(words.contains(&"promised") && words.contains(&"highest"));
        for word in words {
            assert!(super::keywords().any(|it| it == word), "`{word}`");
        }
    }
}
