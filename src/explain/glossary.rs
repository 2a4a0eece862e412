//! The terms of the manual's glossary, and the less common terms of `terms.toml`.

use super::spelling::as_name;
use super::topics::tables;

const PAGE: &str = include_str!("../../docs/start/glossary.md");

pub(super) struct Term {
    /// The names of the term, in lower case and with hyphens for spaces.
    pub names: Vec<String>,
    /// The definition in Markdown, without its final full stop.
    pub meaning: String,
    /// A command that demonstrates the term, from the optional third column of the glossary.
    pub command: Option<String>,
    pub page: String,
}

/// Returns all terms in alphabetical order.
pub(super) fn terms() -> Vec<Term> {
    let rows = PAGE.lines().filter(|it| !it.starts_with("| Term |"));
    let others = tables(include_str!("terms.toml"))
        .into_iter()
        .map(|it| Term {
            names: it["names"].split(' ').map(as_name).collect(),
            meaning: it["meaning"].clone(),
            command: None,
            page: it["page"].clone(),
        });
    let mut terms = Vec::from_iter(rows.filter_map(from_row).chain(others));
    terms.sort_by(|one, other| one.names.cmp(&other.names));
    terms
}

fn from_row(row: &str) -> Option<Term> {
    let mut cells = row.strip_circumfix("| ", " |")?.split(" | ");
    let (names, meaning) = (cells.next()?, cells.next()?);
    Some(Term {
        names: names.split(", ").map(as_name).collect(),
        meaning: meaning.to_owned(),
        command: cells.next().map(|it| it.trim_matches('`').to_owned()),
        page: "docs/start/glossary.md".to_owned(),
    })
}
