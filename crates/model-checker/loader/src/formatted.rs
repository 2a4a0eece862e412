//! File handling for `fencepost fmt`: finds files and formats their code, leaving the surrounding
//! TOML unchanged. Code in the modelling language stands in a `.lock` file, or in the `code` strings of a model's `.toml` file.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use fencepost_document::characters::with_plain_spaces;
use fencepost_document::collections::OrderBy;
use fencepost_document::node::{Entry, Node};
use fencepost_document::{Errors, SourceText, SpecError, harmless, read, toml};

use super::code::Source;

/// The tables whose entries have code.
pub const WITH_CODE: [&str; 3] = ["service", "client", "node"];

/// Top-level keywords that identify a code file.
const CODE_KEYWORDS: [&str; 12] = [
    "state",
    "volatile",
    "durable",
    "shared",
    "record",
    "operation",
    "procedure",
    "when",
    "fault",
    "thread",
    "on",
    "loop",
];

/// A text before and after formatting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Formatted {
    /// The file path, or a name in its place.
    pub origin: String,
    /// The original.
    pub before: String,
    /// The formatted text.
    pub after: String,
}

/// The first line that formatting changes, with trailing spaces shown as dots.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The line number, counted from 1.
    pub line: usize,
    /// The original line; `None` past the end.
    pub before: Option<String>,
    /// The formatted line; `None` past the end.
    pub after: Option<String>,
}

impl Formatted {
    /// Reads a file: a model file if its name ends with `.toml`, otherwise code.
    ///
    /// # Errors
    /// If it cannot be read, is longer than 1 MiB or not text, or cannot be parsed.
    pub fn read(path: &Path) -> Result<Formatted, Vec<SpecError>> {
        let is_model = has_extension(path, "toml");
        let what = if is_model {
            "the model file"
        } else {
            "the code file"
        };
        let text = read::text(path, what).map_err(|error| vec![error])?;
        Formatted::of(&path.display().to_string(), text, is_model)
    }

    /// Formats a text, detecting whether it is a model file or code.
    ///
    /// # Errors
    /// If it cannot be parsed.
    pub fn of_text(origin: &str, text: String) -> Result<Formatted, Vec<SpecError>> {
        let is_toml = || toml::parse(&SourceText::file(origin, &*text)).is_ok();
        let is_model = text.lines().any(|line| line.starts_with('[')) || is_toml();
        Formatted::of(origin, text, is_model)
    }

    fn of(origin: &str, before: String, is_model: bool) -> Result<Formatted, Vec<SpecError>> {
        let text = SourceText::file(origin, &*before);
        let after = if is_model {
            model(&text)?
        } else {
            formatted(&Source::whole(&text))?
        };
        Ok(Formatted {
            origin: origin.to_string(),
            before,
            after,
        })
    }

    /// The first change, if any.
    #[must_use]
    pub fn difference(&self) -> Option<Difference> {
        if self.before == self.after {
            return None;
        }
        let before = self.before.split('\n').map(Some).chain([None]);
        let after = self.after.split('\n').map(Some).chain([None]);
        let lines = before.zip(after);
        let (number, (before, after)) = (1..).zip(lines).find(|(_, (one, other))| one != other)?;
        Some(Difference {
            line: number,
            before: before.map(shown),
            after: after.map(shown),
        })
    }
}

/// Makes trailing spaces visible.
fn shown(line: &str) -> String {
    let line = harmless(line.trim_end_matches('\r'));
    let seen = line.trim_end_matches(' ');
    let dots = "\u{b7}".repeat(line.len() - seen.len());
    format!("{seen}{dots}")
}

/// Formats every `code` string of a model file.
fn model(text: &Arc<SourceText>) -> Result<String, Vec<SpecError>> {
    let document = toml::parse(text).map_err(|error| vec![error])?;
    let mut errors = Errors::default();
    let mut changes = Vec::new();
    for entry in codes(&document) {
        match change(text, entry) {
            Ok(change) => changes.extend(change),
            Err(failures) => errors.extend(failures),
        }
    }
    errors.unless(|| changed(&text.content, changes))
}

fn codes(document: &Node) -> impl Iterator<Item = &Entry> {
    let tables = WITH_CODE.iter().flat_map(|key| document.entries_of(key));
    let codes = tables.filter_map(|entry| entry.node.entry("code"));
    codes.filter(|entry| entry.node.text().is_some())
}

/// The replacement for a code string. A string on a single line, or a string with escapes, is left alone.
fn change(
    text: &SourceText,
    entry: &Entry,
) -> Result<Option<(Range<usize>, String)>, Vec<SpecError>> {
    let place = &entry.node.place;
    let source = Source::of_string(place);
    if source.has_escapes() || !text.content[place.span()].contains('\n') {
        return Ok(None);
    }
    let span = source.place(&(0..source.code().len())).span();
    let mut code = formatted(&source)?;
    // Start the code on its own line.
    if !text.content[..span.start].ends_with('\n') {
        let line_end = if code.contains("\r\n") { "\r\n" } else { "\n" };
        code.insert_str(0, line_end);
    }
    Ok(Some((span, code)))
}

fn formatted(source: &Source) -> Result<String, Vec<SpecError>> {
    fencepost_language::format(source.code()).map_err(|failures| {
        let failures = failures.iter().map(|found| source.to_spec_error(found));
        failures.collect()
    })
}

fn changed(text: &str, mut changes: Vec<(Range<usize>, String)>) -> String {
    changes.order_by(|(span, _)| span.start);
    let mut changed = text.to_owned();
    for (span, code) in changes.into_iter().rev() {
        changed.replace_range(span, &code);
    }
    changed
}

/// The file itself, or the sorted code files under a directory, skipping hidden entries and
/// symlinks.
///
/// # Errors
/// If the path is missing or unreadable, or a directory has no code files.
pub fn files(path: &Path) -> Result<Vec<PathBuf>, SpecError> {
    let unreadable = |error: io::Error| match error.kind() {
        io::ErrorKind::NotFound => {
            SpecError::new("there is no such file or directory").in_file(path.display().to_string())
        }
        _ => SpecError::new("the file or directory cannot be read")
            .in_file(path.display().to_string())
            .note(error.to_string()),
    };
    if !fs::metadata(path).map_err(unreadable)?.is_dir() {
        return Ok(vec![path.to_path_buf()]);
    }
    let mut files = Vec::new();
    collect(path, &mut files).map_err(unreadable)?;
    if files.is_empty() {
        return Err(
            SpecError::new("the directory does not contain any code to format")
                .in_file(path.display().to_string())
                .note(
                    "only `.lock` files, and model files (`.toml`) with services or clients, \
                 contain code",
                ),
        );
    }
    files.sort();
    Ok(files)
}

fn collect(directory: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let (path, kind) = (entry.path(), entry.file_type()?);
        if entry.file_name().as_encoded_bytes().starts_with(b".") {
            continue;
        }
        if kind.is_dir() {
            collect(&path, files)?;
        } else if kind.is_file() && has_code(&path) {
            files.push(path);
        }
    }
    Ok(())
}

/// Whether a file has code to format. It checks the content, since other tools also use `.toml` and `.lock`.
fn has_code(path: &Path) -> bool {
    let begins: fn(&str) -> bool = if has_extension(path, "toml") {
        begins_table_with_code
    } else if has_extension(path, "lock") {
        begins_code
    } else {
        return false;
    };
    read::text(path, "the file").is_ok_and(|text| text.lines().any(begins))
}

fn begins_table_with_code(line: &str) -> bool {
    let line = with_plain_spaces(line);
    let line = line.trim_start_matches(['[', ' ']);
    let word = line.split(['.', ']', ' ', '=']).next();
    word.is_some_and(|word| WITH_CODE.contains(&word))
}

/// Whether a line of a `.lock` file shows that it has code, and is not the lock file of a package manager.
#[must_use]
pub fn begins_code(line: &str) -> bool {
    let mut words = line.split(|c: char| c.is_whitespace() || c == '#');
    words.next().is_some_and(|it| CODE_KEYWORDS.contains(&it)) && words.next() != Some("=")
}

fn has_extension(path: &Path, extension: &str) -> bool {
    path.extension()
        .is_some_and(|it| it.eq_ignore_ascii_case(extension))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn model_text(text: &str) -> Result<String, String> {
        let formatted = Formatted::of("x.toml", text.to_string(), true);
        formatted
            .map(|formatted| formatted.after)
            .map_err(|errors| errors[0].title().to_string())
    }

    #[test]
    fn only_multi_line_code_is_formatted() {
        let text = "name='x' # as   it is\n[service.a]\ncode='''\nstate\n    x:id\n'''  \n\
                    [service.b]\ncode = 'loop   '\n[other.c]\ncode='''\nx  y\n'''\n\
                    [client.d]\ncode=\"\"\"loop\n   wait  any\"\"\" # end";
        let expected = "name='x' # as   it is\n[service.a]\ncode='''\nstate\n  x: id\n'''  \n\
                        [service.b]\ncode = 'loop   '\n[other.c]\ncode='''\nx  y\n'''\n\
                        [client.d]\ncode=\"\"\"\nloop\n  wait any\n\"\"\" # end";
        assert_eq!(model_text(text), Ok(expected.to_string()));
    }

    #[test]
    fn a_short_form_is_left_unchanged() {
        let text = "name =  'x'\n[lock]\nttl=3\n[[client]]\nname='A'\nprogram=['acquire']\n";
        assert_eq!(model_text(text), Ok(text.to_string()));
    }

    #[test]
    fn line_endings_are_preserved() {
        let text = "[service.a]\r\ncode = '''\r\nstate\r\n x:id\r\n\r\n'''\r\n";
        let expected = "[service.a]\r\ncode = '''\r\nstate\r\n  x: id\r\n'''\r\n";
        assert_eq!(model_text(text), Ok(expected.to_string()));
    }

    #[test]
    fn code_with_escapes_is_left_unchanged() {
        let text = "[service.a]\ncode = \"\"\"\nstate\\n\n\"\"\"\n";
        assert_eq!(model_text(text), Ok(text.to_string()));
    }

    #[test]
    fn errors_are_in_source_order() {
        let text = "[client.a]\ncode='''\nloop\n'''\n[service.b]\ncode='''\nstate\n  x\n'''\n";
        let errors = Formatted::of("x.toml", text.to_string(), true).unwrap_err();
        let lines: Vec<_> = errors.iter().map(SpecError::line_and_column).collect();
        assert_eq!(lines, [Some((3, 5)), Some((8, 4))]);
    }

    #[test]
    fn the_kind_of_unnamed_input_is_detected() {
        let after = |text: &str| Formatted::of_text("-", text.to_string()).unwrap().after;
        assert_eq!(after("loop\n   wait   any"), "loop\n  wait any\n");
        assert_eq!(after("name   = 'x'\n"), "name   = 'x'\n");
        assert_eq!(
            after("[client.a]\ncode='''\nloop\n   wait  any\n'''"),
            "[client.a]\ncode='''\nloop\n  wait any\n'''"
        );
    }

    #[test]
    fn the_first_difference_is_shown() {
        let difference = |text: &str| {
            let formatted = Formatted::of("x.lock", text.to_string(), false).unwrap();
            let difference = formatted.difference()?;
            Some((difference.line, difference.before, difference.after))
        };
        let some = |line: &str| Some(line.to_string());
        assert_eq!(difference("loop\n  wait any\n"), None);
        assert_eq!(
            difference("loop\n  wait any  \n"),
            Some((2, some("  wait any\u{b7}\u{b7}"), some("  wait any")))
        );
        assert_eq!(difference("loop\n  wait any"), Some((3, None, some(""))));
        assert_eq!(
            difference("loop\n  wait any\n\n"),
            Some((4, some(""), None))
        );
    }

    #[test]
    fn files_of_other_tools_are_skipped() {
        assert!(begins_table_with_code("[service.lock]"));
        assert!(begins_table_with_code("[[ client ]]"));
        assert!(!begins_table_with_code("[services]"));
        assert!(!begins_table_with_code("[package]"));
        assert!(begins_code("operation read"));
        assert!(begins_code("loop"));
        assert!(!begins_code("version = 4"));
        assert!(!begins_code("  state"));
        assert!(!begins_code("when@^3.7.8:"));
    }
}
