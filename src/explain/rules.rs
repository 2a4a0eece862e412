//! The recipes of the storage rules, from their page of the manual.
//!
//! The page's first section applies to all rules. Each storage has a section, with a subsection
//! for each of its rules.

use fencepost_report::wrapped;

const PAGE: &str = include_str!("../../docs/reference/storage-rules.md");

pub(super) struct Rule {
    pub names: Vec<&'static str>,
    /// What applies to every rule, to this storage, and to this rule.
    sections: [Section; 3],
}

/// A heading, and the Markdown below it.
type Section = (&'static str, &'static str);

/// In the order of the page.
pub(super) fn all() -> Vec<Rule> {
    let mut sections = PAGE.split("\n## ").skip(1);
    let common = section(sections.next().unwrap_or_default());
    let mut rules = Vec::new();
    for text in sections {
        let mut parts = text.split("\n### ").map(section);
        let storage = parts.next().unwrap_or_default();
        rules.extend(parts.map(|(heading, body)| Rule {
            names: heading.split('`').skip(1).step_by(2).collect(),
            sections: [common, storage, ("The rule", body)],
        }));
    }
    rules
}

fn section(text: &'static str) -> Section {
    let (heading, body) = text.split_once('\n').unwrap_or((text, ""));
    (heading.trim_end(), body)
}

impl Rule {
    pub(super) fn recipe(&self) -> String {
        let sections = self
            .sections
            .map(|(heading, body)| format!("{heading}\n{}\n\n", plain(body)));
        format!(
            "{}: a storage rule\n\n{}Manual   docs/reference/storage-rules.md\n",
            self.names.join(", "),
            sections.concat()
        )
    }
}

/// Wraps the prose, and indents the code.
fn plain(markdown: &str) -> String {
    let mut blocks = Vec::new();
    for (index, part) in markdown.split("```").enumerate() {
        let lines = Vec::from_iter(part.lines());
        let is_code = index % 2 == 1;
        if is_code {
            // The first line names the language.
            let indented = |line| format!("    {line}").trim_end().to_owned();
            blocks.push(Vec::from_iter(lines.iter().skip(1).map(indented)).join("\n"));
        } else {
            let paragraphs = lines.split(|line| line.is_empty());
            blocks.extend(paragraphs.filter(|lines| !lines.is_empty()).map(paragraph));
        }
    }
    blocks.join("\n\n")
}

/// Each item of a numbered list is one line.
fn paragraph(lines: &[&str]) -> String {
    if lines[0].starts_with("1. ") {
        Vec::from_iter(lines.iter().map(|item| wrapped(item, "  ", "     "))).join("\n")
    } else {
        wrapped(&lines.join(" "), "  ", "  ")
    }
}
