//! The terms of the manual's glossary, and those of `terms.toml`.

use super::spelling::as_name;
use super::topics::tables;

const PAGE: &str = include_str!("../../docs/start/glossary.md");

pub(super) struct Term {
    /// In lower case, with hyphens for spaces.
    pub names: Vec<String>,
    /// Markdown, without a full stop.
    pub meaning: String,
    pub page: String,
}

/// In alphabetical order.
pub(super) fn terms() -> Vec<Term> {
    let rows = PAGE.lines().skip_while(|it| !it.starts_with("|---"));
    let others = tables(include_str!("terms.toml"))
        .into_iter()
        .map(|it| Term {
            names: it["names"].split(' ').map(as_name).collect(),
            meaning: it["meaning"].clone(),
            page: it["page"].clone(),
        });
    let mut terms = Vec::from_iter(rows.filter_map(from_row).chain(others));
    terms.sort_by(|one, other| one.names.cmp(&other.names));
    terms
}

fn from_row(row: &str) -> Option<Term> {
    let (names, meaning) = row.strip_circumfix("| ", " |")?.split_once(" | ")?;
    Some(Term {
        names: names.split(", ").map(as_name).collect(),
        meaning: meaning.to_owned(),
        page: "docs/start/glossary.md".to_owned(),
    })
}
