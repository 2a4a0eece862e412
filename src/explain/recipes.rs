//! The statements of each step of a job and the recipes of the storage rules, from their pages of the manual.
//!
//! The first section of a page applies to all its recipes. Each other section is a group of recipes, with a
//! subsection for each recipe.

use fencepost_output::terminal::wrapped;

use super::spelling::as_name;

pub(super) struct Page {
    /// The heading of its names in the list of all names.
    pub heading: &'static str,
    noun: &'static str,
    /// The heading of the text that belongs to one recipe alone.
    own_heading: &'static str,
    path: &'static str,
    text: &'static str,
}

pub(super) const PAGES: [Page; 2] = [
    Page {
        heading: "Steps and phrases of jobs",
        noun: "a part of a job",
        own_heading: "What the code must do",
        path: "docs/reference/statements.md",
        text: include_str!("../../docs/reference/statements.md"),
    },
    Page {
        heading: "Storage rules",
        noun: "a storage rule",
        own_heading: "The rule",
        path: "docs/reference/storage-rules.md",
        text: include_str!("../../docs/reference/storage-rules.md"),
    },
];

pub(super) struct Recipe {
    /// The names of the step or rule, with hyphens for spaces.
    pub names: Vec<String>,
    page: &'static Page,
    /// What applies to the whole page, to the group, and to this recipe.
    sections: [Section; 3],
}

/// A heading, and the Markdown below it.
type Section = (&'static str, &'static str);

pub(super) fn all() -> impl Iterator<Item = Recipe> {
    PAGES.iter().flat_map(Page::recipes)
}

impl Page {
    pub(super) fn recipes(&'static self) -> Vec<Recipe> {
        let mut sections = self.text.split("\n## ").skip(1);
        let common = section(sections.next().unwrap_or_default());
        let mut recipes = Vec::new();
        for text in sections {
            let mut parts = text.split("\n### ").map(section);
            let group = parts.next().unwrap_or_default();
            recipes.extend(parts.map(|(heading, body)| Recipe {
                names: heading.split('`').skip(1).step_by(2).map(as_name).collect(),
                page: self,
                sections: [common, group, (self.own_heading, body)],
            }));
        }
        recipes
    }
}

fn section(text: &'static str) -> Section {
    let (heading, body) = text.split_once('\n').unwrap_or((text, ""));
    (heading.trim_end(), body)
}

impl Recipe {
    pub(super) fn text(&self) -> String {
        let sections = self
            .sections
            .map(|(heading, body)| format!("{heading}\n{}\n\n", plain(body)));
        format!(
            "{}: {}\n\n{}Manual   {}\n",
            self.names.join(", "),
            self.page.noun,
            sections.concat(),
            self.page.path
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
