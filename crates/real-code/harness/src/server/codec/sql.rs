//! Works out from the tokens of an SQL text what the text can do. A name, a literal or a comment is never mistaken for a keyword.
//!
//! A printed token can differ from its source, so every text here is cut from the program's own bytes.
//!
//! The test's proxy needs two facts about a statement: its *effect* (whether it may write), and its *risk* (which transient error a real
//! server could give it, and the test may therefore inject). A statement that is not recognised counts as a write that can time out.

use std::ops::Range;

use sqlparser::dialect::PostgreSqlDialect;
use sqlparser::tokenizer::{Location, Token, Tokenizer, Whitespace};

use super::Effect;

/// What can precede a parenthesis in a query that changes no rows. Any other function may write.
const READ_ONLY_CALLS: [&str; 24] = [
    "and",
    "any",
    "as",
    "avg",
    "cast",
    "coalesce",
    "count",
    "current_database",
    "current_schema",
    "exists",
    "from",
    "in",
    "join",
    "max",
    "min",
    "not",
    "now",
    "on",
    "or",
    "pg_try_advisory_lock",
    "select",
    "sum",
    "version",
    "where",
];

/// The other functions that never wait for a lock.
const IMMEDIATE_CALLS: [&str; 7] = [
    "hashtext",
    "pg_advisory_unlock",
    "pg_advisory_unlock_all",
    "pg_advisory_unlock_shared",
    "pg_try_advisory_lock_shared",
    "pg_try_advisory_xact_lock",
    "pg_try_advisory_xact_lock_shared",
];

const ROW_CHANGES: [&str; 4] = ["insert", "update", "delete", "merge"];

/// The transient errors that a statement can get.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Risk {
    /// The statement controls a session or a transaction, or never waits.
    #[default]
    None,
    Timeout,
    /// The statement changes or locks rows, so it can also fail to serialize.
    Conflict,
}

/// A token and its bytes in the source.
type Located = (Token, Range<usize>);

#[derive(Default)]
struct Statement {
    /// The offset after the previous statement's semicolon.
    start: usize,
    /// The tokens of the statement without white space and comments, in lower case. A quoted name keeps its quotes.
    words: Vec<String>,
}

/// One or more statements.
pub(crate) struct Sql<'a> {
    source: &'a [u8],
    tokens: Vec<Located>,
    statements: Vec<Statement>,
}

/// `None` if the text cannot be read. A client may use another encoding than UTF-8.
fn tokens(source: &[u8]) -> Option<Vec<Located>> {
    // Each byte outside ASCII becomes a letter, so that a column counts bytes. PostgreSQL treats such bytes as letters too.
    let letter = |byte: &u8| {
        if byte.is_ascii() {
            char::from(*byte)
        } else {
            'z'
        }
    };
    let text = String::from_iter(source.iter().map(letter));
    let breaks = text.match_indices('\n').map(|it| it.0 + 1);
    let lines = Vec::from_iter([0].into_iter().chain(breaks));
    let offset = |at: Location| {
        let [line, column] =
            [at.line, at.column].map(|it| usize::try_from(it).ok()?.checked_sub(1));
        Some(lines.get(line?)? + column?)
    };
    let mut tokenizer = Tokenizer::new(&PostgreSqlDialect {}, &text).with_unescape(false);
    let located = tokenizer
        .tokenize_with_location()
        .ok()?
        .into_iter()
        .map(|it| {
            let range = offset(it.span.start)?..offset(it.span.end)?;
            source.get(range.clone()).map(|_| (it.token, range))
        });
    located.collect()
}

/// Splits the tokens into statements. A semicolon in parentheses, or in the body of `BEGIN ATOMIC`, does not end a statement.
fn statements(source: &[u8], tokens: &[Located]) -> Vec<Statement> {
    let (mut all, mut current, mut depth) = (Vec::new(), Statement::default(), 0_usize);
    for (token, range) in tokens {
        if *token == Token::SemiColon && depth == 0 {
            all.push(std::mem::take(&mut current));
            current.start = range.end;
        } else if !matches!(token, Token::Whitespace(_)) {
            let word = String::from_utf8_lossy(&source[range.clone()]).to_lowercase();
            match (current.words.last().map(String::as_str), word.as_str()) {
                // After a dot or `AS`, these words are names. Elsewhere `CASE` counts as an opening, because it has its own `END`.
                (Some("." | "as"), "case" | "end") => {}
                (_, "(" | "case") | (Some("begin"), "atomic") => depth += 1,
                (_, ")" | "end") => depth = depth.saturating_sub(1),
                _ => {}
            }
            current.words.push(word);
        }
    }
    all.push(current);
    all
}

impl<'a> Sql<'a> {
    /// A text that cannot be read counts as one unknown statement.
    pub(crate) fn new(source: &'a [u8]) -> Self {
        let tokens =
            tokens(source).unwrap_or_else(|| vec![(Token::make_word("", None), 0..source.len())]);
        Sql {
            source,
            statements: statements(source, &tokens),
            tokens,
        }
    }

    /// The text with a space for each of these tokens.
    fn without(&self, is_left_out: fn(&Token) -> bool) -> Vec<u8> {
        let (mut text, mut next) = (Vec::new(), 0);
        for (token, range) in &self.tokens {
            if is_left_out(token) && next <= range.start {
                text.extend_from_slice(&self.source[next..range.start]);
                text.push(b' ');
                next = range.end;
            }
        }
        text.extend_from_slice(&self.source[next..]);
        text
    }

    /// The text without comments and string literals, into which some drivers put owners and times.
    pub(super) fn code(&self) -> String {
        let text = self.without(|token| {
            matches!(
                token,
                Token::Whitespace(_)
                    | Token::SingleQuotedString(_)
                    | Token::EscapedStringLiteral(_)
                    | Token::NationalStringLiteral(_)
                    | Token::UnicodeStringLiteral(_)
                    | Token::SingleQuotedByteStringLiteral(_)
                    | Token::HexStringLiteral(_)
            )
        });
        String::from_utf8_lossy(&text).into_owned()
    }

    pub(super) fn without_comments(&self) -> Vec<u8> {
        use Whitespace::{MultiLineComment, SingleLineComment};
        self.without(|it| {
            matches!(
                it,
                Token::Whitespace(SingleLineComment { .. } | MultiLineComment(_))
            )
        })
    }

    pub(super) fn effect(&self) -> Effect {
        let effects = self.statements.iter().map(Statement::effect);
        effects.max().unwrap_or(Effect::Preparation)
    }

    pub(super) fn risk(&self) -> Risk {
        self.statements
            .iter()
            .map(Statement::risk)
            .max()
            .unwrap_or_default()
    }

    /// The statements before the first one with the greatest risk.
    pub(super) fn before_risk(&self) -> &'a [u8] {
        let risk = self.risk();
        let first = self.statements.iter().find(|it| it.risk() == risk);
        &self.source[..first.map_or(0, |it| it.start)]
    }

    /// The names that follow FROM, JOIN and the like, without their schemas.
    pub(crate) fn tables(&self) -> Vec<String> {
        let words = Vec::from_iter(
            self.statements
                .iter()
                .flat_map(|it| &it.words)
                .map(String::as_str),
        );
        let table = |index: usize| match &words[index..] {
            // No table follows `FOR UPDATE`, `DO UPDATE` or `FOR NO KEY UPDATE`.
            ["for" | "do" | "key", "update", ..] => None,
            [_, "from" | "join" | "into" | "update", _, ".", name, ..]
            | [_, "from" | "join" | "into" | "update", name, ..] => Some(*name),
            ["update", _, ".", name, ..] | ["update", name, ..] if index == 0 => Some(*name),
            _ => None,
        };
        let names = (0..words.len()).filter_map(table).filter(|it| *it != "(");
        names.map(|it| it.replace('"', "")).collect()
    }

    /// The channels that the `LISTEN` statements of this text subscribe to.
    pub(super) fn channels(&self) -> impl Iterator<Item = String> {
        let statements = self.statements.iter().filter(|it| it.keyword() == "listen");
        statements.filter_map(|it| Some(it.words.get(1)?.replace('"', "")))
    }

    /// Whether the text sets an isolation level at which a write can fail to serialize.
    pub(super) fn sets_snapshot_isolation(&self) -> bool {
        self.statements.iter().any(|it| {
            let is_setting =
                it.effect() == Effect::Preparation || it.calls().any(|it| it == "set_config");
            is_setting && names_snapshot_isolation(&it.words.join(" "))
        })
    }
}

pub(super) fn names_snapshot_isolation(settings: &str) -> bool {
    let text = settings.to_lowercase();
    text.contains("isolation") && (text.contains("serializable") || text.contains("repeatable"))
}

impl Statement {
    fn keyword(&self) -> &str {
        self.words.first().map_or("", |it| it)
    }

    fn has(&self, keyword: &str) -> bool {
        self.words.iter().any(|it| it == keyword)
    }

    /// The names and keywords that precede a parenthesis.
    fn calls(&self) -> impl Iterator<Item = &str> {
        let is_name =
            |it: &str| it.starts_with(|it: char| it.is_alphabetic() || "_\"".contains(it));
        let pairs = self.words.array_windows();
        pairs
            .filter(move |[word, after]| after == "(" && is_name(word))
            .map(|[word, _]| word.as_str())
    }

    /// Whether a subquery changes rows, which the tag of the reply does not count.
    fn has_inner_change(&self) -> bool {
        let mut pairs = self.words.array_windows();
        pairs.any(|[before, word]| before == "(" && ROW_CHANGES.contains(&word.as_str()))
    }

    fn effect(&self) -> Effect {
        match self.keyword() {
            "" | "begin" | "start" | "set" | "show" | "savepoint" | "deallocate" => {
                Effect::Preparation
            }
            "commit" | "rollback" if self.has("prepared") => Effect::Write,
            "commit" | "end" | "rollback" | "abort" => Effect::TransactionEnd,
            "with" if self.has_inner_change() => Effect::UncountedWrite,
            "select"
                if !self.has("into") && self.calls().all(|it| READ_ONLY_CALLS.contains(&it)) =>
            {
                Effect::Read
            }
            _ => Effect::Write,
        }
    }

    fn risk(&self) -> Risk {
        let is_immediate =
            |it: &str| READ_ONLY_CALLS.contains(&it) || IMMEDIATE_CALLS.contains(&it);
        match (self.effect(), self.keyword()) {
            (Effect::Preparation | Effect::TransactionEnd, _)
            | (_, "release" | "prepare" | "reset" | "discard" | "listen" | "unlisten" | "close") => {
                Risk::None
            }
            (_, "select") if !self.has("from") && self.calls().all(is_immediate) => Risk::None,
            (_, "select" | "with" | "insert" | "update" | "delete" | "merge")
                if ROW_CHANGES.iter().any(|it| self.has(it)) =>
            {
                Risk::Conflict
            }
            _ => Risk::Timeout,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `t`, `a` and `f` are names.
    const STATEMENTS: [(&str, Effect, Risk); 14] = [
        ("BEGIN ;", Effect::Preparation, Risk::None),
        ("commit", Effect::TransactionEnd, Risk::None),
        ("COMMIT PREPARED 'x'", Effect::Write, Risk::Timeout),
        ("SELECT a FROM t", Effect::Read, Risk::Timeout),
        (
            "SELECT count ( * ) FROM t WHERE a = ( 1 ) FOR UPDATE",
            Effect::Read,
            Risk::Conflict,
        ),
        (
            "BEGIN ; UPDATE t SET a = 1 ; COMMIT",
            Effect::Write,
            Risk::Conflict,
        ),
        (
            "UPDATE t SET a = E'\\';begin'",
            Effect::Write,
            Risk::Conflict,
        ),
        ("SELECT f ( 1 )", Effect::Write, Risk::Timeout),
        (
            "SELECT pg_advisory_lock ( 1 )",
            Effect::Write,
            Risk::Timeout,
        ),
        ("select pg_advisory_unlock ( 1 )", Effect::Write, Risk::None),
        ("SELECT * INTO a FROM t", Effect::Write, Risk::Timeout),
        (
            "DO $$ BEGIN UPDATE x SET y = 1; END $$",
            Effect::Write,
            Risk::Timeout,
        ),
        (
            "WITH a AS ( DELETE FROM t RETURNING * ) UPDATE t SET a = 1",
            Effect::UncountedWrite,
            Risk::Conflict,
        ),
        ("SET 'unterminated", Effect::Write, Risk::Timeout),
    ];

    fn meaning(text: &str) -> (Effect, Risk) {
        let sql = Sql::new(text.as_bytes());
        (sql.effect(), sql.risk())
    }

    #[test]
    fn a_statement_is_a_write_that_can_fail_unless_it_is_known_not_to_be() {
        for (text, effect, risk) in STATEMENTS {
            assert_eq!(meaning(text), (effect, risk), "{text}");
        }
    }

    #[test]
    fn tables_are_named_without_schemas_and_quotes() {
        for (text, tables) in [
            ("UPDATE shop.\"accounts\" SET a = 1", "accounts"),
            (
                "SELECT 1 FROM (SELECT FROM a JOIN b ON true FOR UPDATE NOWAIT) c",
                "a b",
            ),
            (
                "BEGIN; INSERT INTO a VALUES (1) ON CONFLICT (b) DO UPDATE SET b = 2; UPDATE c SET d = 1",
                "a c",
            ),
        ] {
            assert_eq!(Sql::new(text.as_bytes()).tables().join(" "), tables);
        }
    }

    #[test]
    fn the_statements_before_a_failing_one_are_kept() {
        for before in [
            &b"BEGIN; SELECT 'a;''b' FROM t;"[..],
            br"SET a = E'CORP\\user\n\x41\'';",
            br#"SET a = U&'d\0061t\\'; SET b = e'\t'; SET "c""d" = $x$;$x$;"#,
            b"SELECT 1 != 2, 0x1F, x'1f', n'a';\r\n-- note\r\n\tSET a = 1 /* ; */;",
            "SET a = 'größer\n\u{1f512}'; SET é = 1;".as_bytes(),
            b"SET a = 'caf\xe9 \xf0\x9f';",
            b"CREATE RULE r AS ON INSERT TO t DO (SELECT 1; DELETE FROM u);",
            b"CREATE PROCEDURE p() BEGIN ATOMIC SELECT CASE WHEN a THEN 1 END; DELETE FROM u; END;",
        ] {
            let text = [before, b" DELETE FROM t; COMMIT"].concat();
            assert_eq!(
                Sql::new(&text).before_risk(),
                before,
                "{}",
                text.escape_ascii()
            );
        }
    }

    #[test]
    fn only_the_comments_are_left_out_of_a_shown_statement() {
        let sql = Sql::new(br"SELECT/* a */E'\\u--' != 'b'-- c");
        assert_eq!(sql.without_comments(), br"SELECT E'\\u--' != 'b' ");
    }

    #[test]
    fn names_and_comments_do_not_change_the_meaning() {
        let keywords = "set start begin show commit end select update into from prepare";
        for (keyword, (text, effect, risk)) in keywords
            .split(' ')
            .flat_map(|it| STATEMENTS.map(|row| (it, row)))
        {
            let names = [
                format!("period_{keyword}"),
                format!("{keyword}_at"),
                format!("\"{keyword}\""),
            ];
            let comments = [
                format!("-- {keyword} the job's row;\n"),
                format!("/* {keyword}( /* nested */ ; */"),
            ];
            for (name, comment) in names
                .iter()
                .flat_map(|it| comments.iter().map(move |other| (it, other)))
            {
                let words = text.split(' ').map(|word| match word {
                    "t" | "a" | "f" => format!(" {comment}{name}"),
                    _ => format!(" {comment}{word}"),
                });
                let changed = String::from_iter(words);
                assert_eq!(meaning(&changed), (effect, risk), "{changed}");
            }
        }
    }
}
