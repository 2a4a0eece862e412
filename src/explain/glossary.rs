//! The terms of the manual's glossary.

const PAGE: &str = include_str!("../../docs/start/glossary.md");

pub(super) struct Term {
    /// In lower case, with hyphens for spaces.
    pub names: Vec<String>,
    /// Markdown, without a full stop.
    pub meaning: &'static str,
}

impl Term {
    pub(super) fn has_name(&self, name: &str) -> bool {
        self.names.contains(&as_name(name))
    }
}

fn as_name(term: &str) -> String {
    term.to_lowercase().replace(' ', "-")
}

pub(super) fn terms() -> impl Iterator<Item = Term> {
    let rows = PAGE.lines().skip_while(|it| !it.starts_with("|---"));
    rows.filter_map(|row| {
        let (terms, meaning) = row
            .strip_prefix("| ")?
            .strip_suffix(" |")?
            .split_once(" | ")?;
        let names = terms.split(", ").map(as_name).collect();
        Some(Term { names, meaning })
    })
}
