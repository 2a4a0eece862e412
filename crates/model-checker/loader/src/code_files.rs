//! Lists the code files that a model names, without loading the model.
//!
//! A *code file* holds model code that a table includes with its `file` key.

use std::path::{Path, PathBuf};

use fencepost_document::node::{Entry, Node};
use fencepost_document::{SourceText, read, toml};
use fencepost_language::settings::Override;

/// Returns the value of each `file` key in a model file, its variants and the overrides. Each value
/// is joined to the directory of the model.
///
/// The model need not be valid, and the files need not exist.
#[must_use]
pub fn code_files(model: &Path, overrides: &[Override]) -> Vec<PathBuf> {
    let document = read::text(model, "the model file")
        .and_then(|text| toml::parse(&SourceText::file("", text)));
    let names = document.iter().flat_map(in_node);
    let names = names.chain(overrides.iter().flat_map(|it| in_entry(it.entry())));
    let directory = model.parent().unwrap_or(Path::new(""));
    names.map(|name| directory.join(name)).collect()
}

/// The value of each `file` key in a document.
#[must_use]
pub fn in_node(node: &Node) -> Vec<&str> {
    let entries = node.table().into_iter().flat_map(|it| &it.entries);
    let items = node.list().into_iter().flatten();
    (entries.flat_map(in_entry).chain(items.flat_map(in_node))).collect()
}

/// The values of the `file` keys in one entry. The key of a setting can be a dotted path, such as
/// `service.lock.file`, so only its last part is compared.
fn in_entry(entry: &Entry) -> Vec<&str> {
    match (entry.key.rsplit('.').next(), entry.node.text()) {
        (Some("file"), Some(name)) => vec![name],
        _ => in_node(&entry.node),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_found_in_an_invalid_model_its_variants_and_overrides() {
        let directory = tempfile::tempdir().unwrap();
        let model = directory.path().join("model.toml");
        let text = "profile = 'no'\n[service.lock]\nfile = 'a.lock'\n\
                    [[variant]]\nset = { 'service.lock.file' = 'code/b.lock' }\n";
        std::fs::write(&model, text).unwrap();
        let overrides = [Override::parse("client.A.file=c.lock").unwrap()];
        let expected = ["a.lock", "code/b.lock", "c.lock"].map(|it| directory.path().join(it));
        assert_eq!(code_files(&model, &overrides), expected);
    }
}
