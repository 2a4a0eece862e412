//! Tells from the tokens of an SQL text what it can do. No name, literal or comment is taken for a keyword.

use sqlparser::dialect::PostgreSqlDialect;
use sqlparser::tokenizer::{Token, Tokenizer, Whitespace};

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
    /// It controls a session or a transaction, or never waits.
    #[default]
    None,
    Timeout,
    /// It changes or locks rows, so it can also fail to serialize.
    Conflict,
}

struct Statement {
    /// With its white space, its comments and its semicolon.
    tokens: Vec<Token>,
    /// The other tokens, in lower case. A quoted name keeps its quotes.
    words: Vec<String>,
}

/// One or more statements.
pub(crate) struct Sql(Vec<Statement>);

impl Sql {
    /// A text that cannot be read counts as one unknown statement.
    pub(crate) fn new(text: &[u8]) -> Sql {
        let text = String::from_utf8_lossy(text);
        let tokens = Tokenizer::new(&PostgreSqlDialect {}, &text)
            .with_unescape(false)
            .tokenize()
            .unwrap_or_else(|_| vec![Token::make_word(&text, Some('"'))]);
        let statements = tokens.split_inclusive(|it| *it == Token::SemiColon);
        Sql(statements.map(Statement::new).collect())
    }

    /// The text without comments and string literals, into which some drivers put owners and times.
    pub(super) fn code(&self) -> String {
        let tokens = self.0.iter().flat_map(|it| &it.tokens);
        let texts = tokens.map(|token| match token {
            Token::Whitespace(_)
            | Token::SingleQuotedString(_)
            | Token::EscapedStringLiteral(_)
            | Token::NationalStringLiteral(_)
            | Token::UnicodeStringLiteral(_)
            | Token::SingleQuotedByteStringLiteral(_)
            | Token::HexStringLiteral(_) => " ".to_owned(),
            _ => token.to_string(),
        });
        texts.collect()
    }

    /// The text without comments, or `None` if it has none.
    pub(super) fn without_comments(&self) -> Option<String> {
        let is_comment = |it: &Token| {
            use Whitespace::{MultiLineComment, SingleLineComment};
            matches!(
                it,
                Token::Whitespace(SingleLineComment { .. } | MultiLineComment(_))
            )
        };
        let tokens = || self.0.iter().flat_map(|it| &it.tokens);
        let text = |it: &Token| {
            if is_comment(it) {
                " ".to_owned()
            } else {
                it.to_string()
            }
        };
        tokens()
            .any(is_comment)
            .then(|| tokens().map(text).collect())
    }

    pub(super) fn effect(&self) -> Effect {
        let effects = self.0.iter().map(Statement::effect);
        effects.max().unwrap_or(Effect::Preparation)
    }

    pub(super) fn risk(&self) -> Risk {
        self.0.iter().map(Statement::risk).max().unwrap_or_default()
    }

    /// The statements before the first one with the greatest risk.
    pub(super) fn before_risk(&self) -> String {
        let risk = self.risk();
        let before = self.0.iter().take_while(|it| it.risk() < risk);
        before
            .flat_map(|it| &it.tokens)
            .map(Token::to_string)
            .collect()
    }

    /// The names that follow FROM, JOIN and the like, without their schemas.
    pub(crate) fn tables(&self) -> Vec<String> {
        let words = Vec::from_iter(self.0.iter().flat_map(|it| &it.words).map(String::as_str));
        let table = |index: usize| match &words[index..] {
            ["for" | "do" | "key", "update", ..] => None,
            [_, "from" | "join" | "into" | "update", _, ".", name, ..]
            | [_, "from" | "join" | "into" | "update", name, ..] => Some(*name),
            ["update", _, ".", name, ..] | ["update", name, ..] if index == 0 => Some(*name),
            _ => None,
        };
        let names = (0..words.len()).filter_map(table).filter(|it| *it != "(");
        names.map(|it| it.replace('"', "")).collect()
    }

    /// Those that it listens to.
    pub(super) fn channels(&self) -> impl Iterator<Item = String> {
        let statements = self.0.iter().filter(|it| it.keyword() == "listen");
        statements.filter_map(|it| Some(it.words.get(1)?.replace('"', "")))
    }

    /// Whether it sets an isolation level at which a write can fail to serialize.
    pub(super) fn sets_snapshot_isolation(&self) -> bool {
        self.0.iter().any(|it| {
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
    fn new(tokens: &[Token]) -> Statement {
        let words = tokens
            .iter()
            .filter(|it| !matches!(it, Token::Whitespace(_) | Token::SemiColon));
        Statement {
            words: words.map(|it| it.to_string().to_lowercase()).collect(),
            tokens: tokens.into(),
        }
    }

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
        let pairs = self.words.windows(2);
        pairs
            .filter(move |it| it[1] == "(" && is_name(&it[0]))
            .map(|it| it[0].as_str())
    }

    /// Whether a subquery changes rows, which the tag of the reply does not count.
    fn has_inner_change(&self) -> bool {
        let mut pairs = self.words.windows(2);
        pairs.any(|it| it[0] == "(" && ROW_CHANGES.contains(&it[1].as_str()))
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
        let sql = Sql::new(b"BEGIN; SELECT 'a;''b' FROM t; DELETE FROM t; COMMIT");
        assert_eq!(sql.before_risk(), "BEGIN; SELECT 'a;''b' FROM t;");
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
