//! Tells the models in a directory from its other TOML files. In doubt a file is a model, so a broken one is reported.

use std::path::Path;

use fencepost_document::node::{Entry, Node};
use fencepost_document::{SourceText, read, toml};
use fencepost_harness::is_expectations;

/// The top-level tables that only a model has. `client` is missing, because a schedule has it too.
const MODEL_TABLES: [&str; 9] = [
    "service",
    "lock",
    "resource",
    "adversary",
    "variant",
    "parameter",
    "node",
    "network",
    "clock",
];

/// What `test --save-expect` writes first.
const EXPECTATIONS_HEADER: &str = "# The findings that `fencepost test --expect` accepts";

/// What a `.toml` file is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FileKind {
    Model,
    /// The input of another command, with its noun.
    Other(&'static str),
    /// The file of another tool.
    Unrelated,
    Hidden,
}

impl FileKind {
    pub(super) fn of(path: &Path) -> FileKind {
        match is_hidden(path) {
            true => FileKind::Hidden,
            false => FileKind::of_content(path),
        }
    }

    pub(super) fn of_content(path: &Path) -> FileKind {
        // Reading a pipe would drain it.
        let text = path
            .is_file()
            .then(|| read::long_text(path, "the file").ok());
        let text = text.flatten().map(|it| SourceText::file("", it));
        match text.and_then(|it| toml::parse(&it).ok()) {
            Some(root) => FileKind::of_document(&root),
            None => FileKind::Model,
        }
    }

    fn of_document(root: &Node) -> FileKind {
        let entries = children(root);
        let is_among = |entry: &Entry, keys: &[&str]| {
            keys.contains(&entry.key.to_lowercase().trim_end_matches('s'))
        };
        let has_any = |keys: &[&str]| entries.iter().any(|it| is_among(it, keys));
        // A log profile has patterns under `lock`.
        let has_table = |keys: &[&str]| {
            entries
                .iter()
                .any(|it| is_among(it, keys) && is_table(&it.node))
        };
        let has_text = |key| root.entry(key).is_some_and(|it| it.node.text().is_some());
        let mut tables = entries.iter().flat_map(|it| children(&it.node));
        // A blank file may be a model that has lost its text.
        if is_expectations(root) && !root.place.text().content.trim().is_empty() {
            FileKind::Other("expectations file")
        } else if has_table(&MODEL_TABLES) || tables.any(|it| it.node.entry("code").is_some()) {
            FileKind::Model
        } else if has_text("model") && has_any(&["client", "path"]) && !has_any(&["name"]) {
            FileKind::Other("schedule")
        } else if has_table(&["client"]) {
            FileKind::Model
        } else if root
            .entry("rule")
            .is_some_and(|it| it.node.list().is_some())
        {
            FileKind::Other("log profile")
        } else if has_text("run") {
            FileKind::Other("application file")
        } else if has_text("start") {
            FileKind::Other("server file")
        } else if resembles_expectations(root) && !has_any(&["require", "bound"]) {
            FileKind::Other("expectations file")
        } else if entries.is_empty()
            || has_any(&["name", "format", "summary"])
            || has_any(&MODEL_TABLES)
        {
            FileKind::Model
        } else {
            FileKind::Unrelated
        }
    }
}

/// Whether it has nothing but lists, after the header or a `format`. Its errors are for `test` to report.
fn resembles_expectations(root: &Node) -> bool {
    let (format, others): (Vec<_>, Vec<_>) =
        children(root).iter().partition(|it| it.key == "format");
    let has_header = root.place.text().content.starts_with(EXPECTATIONS_HEADER);
    others.iter().all(|it| it.node.list().is_some())
        && (has_header || !format.is_empty() && !others.is_empty())
}

pub(super) fn is_hidden(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default();
    name.as_encoded_bytes().starts_with(b".")
}

/// Whether it is a table or a list of them.
fn is_table(node: &Node) -> bool {
    node.table().is_some() || node.list().is_some_and(|it| it.iter().any(is_table))
}

fn children(node: &Node) -> &[Entry] {
    node.table().map_or(&[], |it| &it.entries)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kind(text: &str) -> FileKind {
        FileKind::of_document(&toml::parse(&SourceText::file("", text)).unwrap())
    }

    #[test]
    fn a_broken_model_is_a_model() {
        for text in [
            "",
            "name = 'a'",
            "format = 99",
            "format = 6\nrequire = ['lost-update']",
            "title = 'a'\n[Services.lock]\nuse = 'library/lock'",
            "[servce.lock]\ncode = 'state'",
            "run = 'x'\n[client.a]\nfile = 'a.lock'",
            "start = 'x'\n[lock]\nttl = 3",
            "name = 'a'\nmodel = 'b'\n[client.a]\nfile = 'a.lock'",
        ] {
            assert_eq!(kind(text), FileKind::Model, "{text}");
        }
    }

    #[test]
    fn the_inputs_of_other_commands_are_recognised() {
        for (directory, noun) in [
            ("examples/applications/billing", "application file"),
            ("crates/harness/servers", "server file"),
            ("crates/audit/profiles", "log profile"),
            ("models/schedules", "schedule"),
            ("tests/cli/released/format-4/schedules", "schedule"),
        ] {
            let files = crate::resolve::paths(Path::new(directory), false);
            let mut kinds = Vec::from_iter(files.iter().map(|it| FileKind::of(it)));
            kinds.dedup();
            assert_eq!(kinds, [FileKind::Other(noun)], "{directory}");
        }
        for text in [
            "format = 4\ndefects = []",
            "format = 99\ndefects = []",
            "format = 5\nlost-update = ['no-such-fault']",
            "# No findings.",
            "format = 5",
            "format = 5\ndefects = ['late-grant']\nlost-update = 'violated'",
            "name = 'not found'\nlock = ['pause+crash', 'none']",
        ] {
            assert_eq!(kind(text), FileKind::Other("expectations file"), "{text}");
        }
        for file in ["Cargo.toml", ".cargo/deny.toml", ".cargo/config.toml"] {
            assert_eq!(FileKind::of(Path::new(file)), FileKind::Unrelated, "{file}");
        }
    }
}
