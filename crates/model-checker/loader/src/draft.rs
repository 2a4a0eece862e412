//! Loads a model for the language server, in the state that it has in an editor: unsaved, and
//! perhaps not valid TOML.
//!
//! A `Recovered` document is what the TOML parser could read in spite of syntax errors.

use fencepost_document::SpecError;
use fencepost_document::node::Node;
use fencepost_document::toml::Recovered;
use fencepost_language::settings::file_kind;
use fencepost_language::syntax::tokens;

pub use crate::code_files::in_node as code_files;
pub use crate::directory::Directory;
use crate::formatted::WITH_CODE;
use crate::library::Component;
pub use crate::storage::procedure::work_on_storage;
use crate::variant::Validation;
use crate::{ModelFile, Source, jobs};

/// The code of the built-in library component that a `use` key names.
#[must_use]
pub fn library(name: &str) -> Option<Source> {
    Component::named(name).map(Component::source)
}

/// Whether a document is meant to be a model or a file of jobs. Other tools have tables such as `[service]` and `[client]` too, so a
/// table's name alone does not count.
#[must_use]
pub fn is_model(root: &Node) -> bool {
    let has = |table, key| root.get(table).is_some_and(|it| it.get(key).is_some());
    // The key `code`, `file` or `use` counts only if its value looks like a value in a model.
    let has_code = |table: &Node| {
        let text = |key| table.entry(key).and_then(|it| it.node.text());
        let is_block = |it: &Node| it.place.text().content[it.place.span()].contains('\n');
        table.entry("code").is_some_and(|it| is_block(&it.node))
            || text("code").is_some_and(|it| it.contains('\n') || root.entry("format").is_some())
            || text("file").is_some_and(|it| it.ends_with(".lock"))
            || text("use").is_some_and(|it| it.starts_with("library/"))
    };
    let mut tables = WITH_CODE.iter().flat_map(|it| root.entries_of(it));
    let has_steps = |it: &Node| it.get("program").and_then(Node::list).is_some();
    let is_job = |line: &Node| {
        line.text().is_some_and(|text| {
            text.contains(';') || text.trim_start().to_lowercase().starts_with("on ")
        })
    };
    let has_job = |it: &Node| is_job(it) || it.list().is_some_and(|all| all.iter().any(is_job));
    // A schedule file is not a model. Any other document is a model if it has code, clients with
    // lists of steps, jobs, or one of two keys that are typical of models.
    file_kind::no_schedule(root).is_ok()
        && (tables.any(|it| has_code(&it.node))
            || root.entry("lock").is_some() && root.items_of("client").iter().any(has_steps)
            || root.get(jobs::JOBS).is_some_and(has_job)
            || has("resource", "fencing")
            || has("adversary", "pauses"))
}

/// Loads a model. `directory` is absent if it has never been saved.
///
/// # Errors
/// Returns the errors of [`ModelFile::read`], and an error for each thing that an incomplete model must still state. If the TOML
/// has syntax errors, returns these together with the errors in the model's code that do not follow from them.
pub fn load(
    document: &Recovered,
    directory: Option<Directory>,
) -> Result<ModelFile, Vec<SpecError>> {
    if !document.is_reliable {
        return Err(document.errors.clone());
    }
    let text = document.root.place.text();
    let root = document.root.clone();
    let file = ModelFile::of_document(&text.origin, root, directory, Validation::Strict);
    if document.errors.is_empty() {
        return file;
    }
    let invalid = document.errors.iter().filter_map(|error| {
        let (line, _) = error.line_and_column()?;
        text.content.lines().nth(line - 1)
    });
    let invalid: Vec<&str> = invalid.collect();
    let names: Vec<&str> = invalid.iter().copied().flat_map(names).collect();
    // If a table's header is invalid, its keys end up in another table, so no further error can be trusted.
    let has_all_tables = !invalid.iter().any(|it| it.trim_start().starts_with('['));
    // An error is independent of the TOML errors if it is in code or in another file, and does not underline a name from an invalid
    // line.
    let is_independent = |error: &SpecError| {
        error.primary().is_some_and(|(place, _)| {
            let underlined = &place.text().content[place.span()];
            (place.text() != text || is_in_code(&document.root, place.span().start))
                && !self::names(underlined).any(|it| names.contains(&it))
        })
    };
    let others = file.err().into_iter().flatten();
    let others = others.filter(|it| has_all_tables && is_independent(it));
    Err(document.errors.iter().cloned().chain(others).collect())
}

/// The lines that an editor shows below an error's title. `label` is that of the underlined place.
#[must_use]
pub fn details(error: &SpecError, label: &str) -> Vec<String> {
    let label = (!matches!(label, "" | "unexpected")).then(|| label.to_owned());
    let notes = error.notes().iter().map(|it| format!("note: {it}"));
    let help = error.suggestions().iter().map(|it| format!("help: {it}"));
    label.into_iter().chain(notes).chain(help).collect()
}

/// The tokens of a text that can be names in the model language.
fn names(text: &str) -> impl Iterator<Item = &str> {
    let tokens = tokens::lines(text).into_iter().flat_map(|it| it.tokens);
    tokens.filter(tokens::Token::can_be_name).map(|it| it.text)
}

/// Whether an offset in the file is inside the value of a `code` key.
fn is_in_code(root: &Node, offset: usize) -> bool {
    let tables = WITH_CODE.iter().flat_map(|it| root.entries_of(it));
    let mut codes = tables.filter_map(|it| it.node.get("code"));
    codes.any(|it| it.place.span().start < offset && offset < it.place.span().end)
}
