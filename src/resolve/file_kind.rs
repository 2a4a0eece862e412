//! Recognises the kind of a file from its content. The kind decides whether `check` treats a file
//! in a directory as a model, and whether an output may replace the file.
//!
//! In case of doubt, a TOML file counts as a model, so that a broken model is reported as an error
//! and is not overwritten.
//!
//! The other kinds are the inputs of other commands. `run` reads a *schedule*. `test` reads
//! an *application file*, a *server file*, and an *expectations file* with the findings that it
//! accepts. `audit` reads a log or a *history* of calls, and a *log profile* with patterns for
//! free-text logs.

use std::fs::File;
use std::io::BufReader;
use std::path::Path;

use fencepost_audit::{Content, Dialect};
use fencepost_document::node::{Entry, Node};
use fencepost_document::{SourceText, read, toml};
use fencepost_harness::is_expectations;

use super::report_file::is_report;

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

pub(crate) const SCHEDULE: FileKind = FileKind::Other("schedule");
pub(crate) const APPLICATION: FileKind = FileKind::Other("application file");
pub(crate) const EXPECTATIONS: FileKind = FileKind::Other("expectations file");
pub(crate) const TEST_HISTORY: FileKind = FileKind::Other("history that `test` has saved");

/// What a file is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FileKind {
    Model,
    /// The input of another command, with the noun that messages use for it.
    Other(&'static str),
    /// The file of another tool.
    Unrelated,
    Hidden,
}

impl FileKind {
    pub(super) fn of(path: &Path) -> FileKind {
        if is_hidden(path) {
            FileKind::Hidden
        } else {
            FileKind::of_content(path)
        }
    }

    /// The kind of a `.toml` file, whether or not it is hidden.
    pub(crate) fn of_content(path: &Path) -> FileKind {
        // Reading a pipe would drain it.
        let text = path.is_file().then(|| read::long_text(path, "the file"));
        let text = text.and_then(Result::ok).unwrap_or_default();
        match toml::parse(&SourceText::file("", &text)) {
            Ok(root) => FileKind::of_document(&root),
            Err(_) if text.starts_with(EXPECTATIONS_HEADER) => EXPECTATIONS,
            Err(_) => FileKind::Model,
        }
    }

    /// The kind of a file with any name. Returns `None` if the file is missing, empty or a pipe, or
    /// if it is not a kind of file that Fencepost reads. A log counts if the built-in profiles or
    /// the `dialect` (the options of `audit`) can read it.
    pub(crate) fn of_existing(path: &Path, dialect: Option<&Dialect>) -> Option<FileKind> {
        (path.metadata().ok()).filter(|file| file.is_file() && file.len() > 0)?;
        if has_extension(path, "lock") {
            return Some(FileKind::Other("`.lock` file"));
        }
        if has_extension(path, "toml") {
            return Some(FileKind::of_content(path));
        }
        let text = read::text(path, "the file").unwrap_or_default();
        match toml::parse(&SourceText::file("", text)) {
            Ok(root) if !root.entries().is_empty() => match FileKind::of_document(&root) {
                FileKind::Unrelated => FileKind::of_events(path, dialect),
                kind => Some(kind),
            },
            _ => FileKind::of_events(path, dialect),
        }
    }

    /// The kind of a log or a history. Returns `None` for any other file.
    fn of_events(path: &Path, dialect: Option<&Dialect>) -> Option<FileKind> {
        let open = || File::open(path).map(BufReader::new).ok();
        // A report is not a log, although `audit` could read the events that the report quotes.
        if is_report(path) {
            return None;
        }
        let content = |dialect: &Dialect| Content::of(open()?, dialect);
        Some(
            match content(&Dialect::default()).or_else(|| content(dialect?))? {
                Content::Events if is_test_history(open()?) => TEST_HISTORY,
                Content::Events => FileKind::Other("history"),
                Content::Jepsen => FileKind::Other("Jepsen history"),
                Content::Log => FileKind::Other("log"),
            },
        )
    }

    pub(crate) fn with_article(self) -> String {
        match self {
            FileKind::Model => "a model".to_owned(),
            FileKind::Other(noun) if noun.starts_with(['a', 'e']) => format!("an {noun}"),
            FileKind::Other(noun) => format!("a {noun}"),
            FileKind::Unrelated | FileKind::Hidden => "a TOML file of another tool".to_owned(),
        }
    }

    /// Classifies a TOML document by its keys. The first test that matches decides.
    fn of_document(root: &Node) -> FileKind {
        let entries = root.entries();
        // Letter case and a plural `s` are ignored, so that a misspelled model is still a model.
        let is_among = |entry: &Entry, keys: &[&str]| {
            keys.contains(&entry.key.to_lowercase().trim_end_matches('s'))
        };
        let has_any = |keys: &[&str]| entries.iter().any(|it| is_among(it, keys));
        // The value must be a table, because a log profile also has a key `lock`, with patterns as
        // its value.
        let has_table = |keys: &[&str]| {
            entries
                .iter()
                .any(|it| is_among(it, keys) && is_table(&it.node))
        };
        let has_text = |key| root.entry(key).is_some_and(|it| it.node.text().is_some());
        let mut tables = entries.iter().flat_map(|it| it.node.entries());
        // A blank file may be a model that has lost its text.
        if is_expectations(root) && !root.place.text().content.trim().is_empty() {
            EXPECTATIONS
        } else if has_table(&MODEL_TABLES) || tables.any(|it| it.node.entry("code").is_some()) {
            FileKind::Model
        } else if has_text("model") && has_any(&["client", "path"]) && !has_any(&["name"]) {
            SCHEDULE
        } else if has_table(&["client"]) {
            FileKind::Model
        } else if root
            .entry("rule")
            .is_some_and(|it| it.node.list().is_some())
        {
            FileKind::Other("log profile")
        } else if has_text("run") {
            APPLICATION
        } else if has_text("start") {
            FileKind::Other("server file")
        } else if resembles_expectations(root) && !has_any(&["require", "bound"]) {
            EXPECTATIONS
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

/// Whether `test --history` has written every event. This matters because such a history can be
/// recorded again, whereas the history of a real system cannot.
fn is_test_history(file: BufReader<File>) -> bool {
    let mut events = serde_json::Deserializer::from_reader(file).into_iter::<serde_json::Value>();
    events.all(|event| event.is_ok_and(|event| event["fencepost"] == "test"))
}

/// Whether the name, or that of the file to which it links, has the extension in any letter case.
pub(crate) fn has_extension(path: &Path, extension: &str) -> bool {
    let target = path.canonicalize().ok();
    let names = std::iter::once(path).chain(target.as_deref());
    (names.filter_map(Path::extension)).any(|own| own.eq_ignore_ascii_case(extension))
}

/// Whether the document looks like an expectations file, even if it is not valid: it has only
/// lists, after the header or a `format`. `test` reports any errors in it.
fn resembles_expectations(root: &Node) -> bool {
    let (format, others): (Vec<_>, Vec<_>) =
        root.entries().iter().partition(|it| it.key == "format");
    let has_header = root.place.text().content.starts_with(EXPECTATIONS_HEADER);
    others.iter().all(|it| it.node.list().is_some())
        && (has_header || !format.is_empty() && !others.is_empty())
}

pub(super) fn is_hidden(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default();
    name.as_encoded_bytes().starts_with(b".")
}

/// Whether the value is a table, or a list that contains a table.
fn is_table(node: &Node) -> bool {
    node.table().is_some() || node.list().is_some_and(|it| it.iter().any(is_table))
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
            ("crates/real-code/harness/servers", "server file"),
            ("crates/real-code/audit/profiles", "log profile"),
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
