//! Tells from its text whether an SQL statement can change data.

use super::Effect;

/// What can precede a parenthesis in a query that changes no rows. Any other function may write.
const READ_ONLY_CALLS: [&str; 25] = [
    "",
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

fn is_separator(character: char) -> bool {
    !character.is_alphanumeric() && !['_', '"'].contains(&character)
}

/// `code` has no string literals.
pub(super) fn effect(code: &str) -> Effect {
    code.to_lowercase()
        .split(';')
        .map(of_statement)
        .max()
        .unwrap_or_default()
}

fn of_statement(statement: &str) -> Effect {
    let mut words = statement.split(is_separator).filter(|it| !it.is_empty());
    let mut calls = statement
        .rsplit('(')
        .skip(1)
        .filter_map(|it| it.trim_end().rsplit(is_separator).next());
    match words.next().unwrap_or_default() {
        "" | "begin" | "start" | "set" | "show" | "savepoint" | "deallocate" => Effect::Preparation,
        "commit" | "end" | "rollback" | "abort" => Effect::TransactionEnd,
        "select"
            if words.all(|it| it != "into") && calls.all(|it| READ_ONLY_CALLS.contains(&it)) =>
        {
            Effect::Read
        }
        _ => Effect::Write,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_statement_is_a_write_unless_it_is_known_not_to_be() {
        for (code, expected) in [
            ("BEGIN;", Effect::Preparation),
            (
                "SELECT count(*) FROM t WHERE a = (1) FOR UPDATE",
                Effect::Read,
            ),
            ("commit", Effect::TransactionEnd),
            ("BEGIN; UPDATE t SET a = 1; COMMIT", Effect::Write),
            ("SELECT debit (1)", Effect::Write),
            ("SELECT \"debit\"(1)", Effect::Write),
            ("SELECT * INTO u FROM t", Effect::Write),
            (
                "WITH d AS (DELETE FROM t RETURNING *) SELECT * FROM d",
                Effect::Write,
            ),
        ] {
            assert_eq!(effect(code), expected, "{code}");
        }
    }
}
