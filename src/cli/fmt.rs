//! `fencepost fmt`: formats model code in place, as a filter, or as a check.

use std::path::{Path, PathBuf};

use clap::Args;
use fencepost_document::read;
use fencepost_loader::formatted::{self, Formatted};
use fencepost_output::sanitise::Sanitised;
use fencepost_trace::escape::printable;

use super::errors::{spec_error, spec_errors};
use super::output::{emit, emit_encoded};
use super::{CliError, CliResult, write};

const STDIN: &str = "-";

/// The exit code when `--check` finds a file that needs formatting.
const WOULD_CHANGE: u8 = 1;

/// Format the code in model files
///
/// `fmt` indents blocks by two spaces, aligns labelled statements and trailing comments, puts one space around operators and
/// after commas, and collapses repeated blank lines. It does not change the meaning of the code, the comments or the file's
/// encoding.
///
/// In a model file, `fmt` changes only the values of `code` that are multi-line strings (''' or """) without escapes. It
/// does not change a file with a syntax error, or a short-form model, which has settings instead of code.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost fmt my-lock.toml            format a file in place
  fencepost fmt models/                 format a directory recursively
  fencepost fmt --check models/         list unformatted files, for CI
  fencepost fmt - < cell.lock           format standard input, for editors

Exit codes:
  0  All files are formatted.
  1  --check found a file that needs formatting.
  2  A file cannot be read, parsed or written.")]
pub(super) struct Fmt {
    /// The model files (.toml), code files (.lock) or directories to format, or `-` for standard input [default: the current
    /// directory]
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,

    /// Do not change any file, but list the files that need formatting, with the first difference in each
    #[arg(long)]
    check: bool,
}

impl Fmt {
    pub(super) fn run(&self) -> CliResult {
        if self.paths.iter().any(|path| path == Path::new(STDIN)) {
            return self.format_stdin();
        }
        let files = self.files()?;
        let (mut changing, mut errors) = (Vec::new(), Vec::new());
        for file in &files {
            match Formatted::read(file) {
                Ok(text) if text.before == text.after => {}
                Ok(text) => changing.push((file.as_path(), text)),
                Err(found) => errors.extend(found),
            }
        }
        if self.check {
            changing
                .iter()
                .try_for_each(|(_, text)| print_difference(text))?;
        } else {
            replace(&changing)?;
        }
        if !errors.is_empty() {
            return Err(spec_errors(errors));
        }
        Ok(self.exit_code(changing.is_empty()))
    }

    fn exit_code(&self, is_formatted: bool) -> u8 {
        if self.check && !is_formatted {
            WOULD_CHANGE
        } else {
            0
        }
    }

    fn files(&self) -> Result<Vec<PathBuf>, CliError> {
        let here = [PathBuf::from(".")];
        let paths = match &self.paths[..] {
            [] => &here[..],
            paths => paths,
        };
        let mut files: Vec<PathBuf> = Vec::new();
        for path in paths {
            for file in formatted::files(path).map_err(spec_error)? {
                let file = file
                    .strip_prefix(".")
                    .map_or(file.clone(), Path::to_path_buf);
                if !files.contains(&file) {
                    files.push(file);
                }
            }
        }
        Ok(files)
    }

    fn format_stdin(&self) -> CliResult {
        if self.paths.len() > 1 {
            let message = "error: `-` (standard input) cannot be combined with other paths";
            return Err(CliError::InvalidInput(message.to_string()));
        }
        let (text, encoding) = read::standard_input().map_err(spec_error)?;
        let text = Formatted::of_text(read::STANDARD_INPUT, text).map_err(spec_errors)?;
        let is_formatted = text.before == text.after;
        match (self.check, is_formatted) {
            (false, _) => emit_encoded(&unchanged(&text.after)?, encoding)?,
            (true, true) => {}
            (true, false) => print_difference(&text)?,
        }
        Ok(self.exit_code(is_formatted))
    }
}

/// Returns the text for standard output, where control characters and CI commands are neutralised.
/// An editor replaces its buffer with this output, so the function fails if that would alter the
/// text.
fn unchanged(text: &str) -> Result<Sanitised, CliError> {
    let shown = Sanitised::plain(text);
    if shown.as_str() == text {
        return Ok(shown);
    }
    let others = text.lines().zip(shown.as_str().lines());
    let line = others.take_while(|(one, other)| one == other).count() + 1;
    Err(CliError::invalid(format!(
        "line {line} contains a terminal control character or a CI command, so it is not \
         written to standard output\n  remove it, or format in place with `fencepost fmt FILE`"
    )))
}

/// Writes the formatted files in their original encodings. All files are validated before any file
/// is replaced.
fn replace(texts: &[(&Path, Formatted)]) -> Result<(), CliError> {
    let encoded = |(path, text): &(&Path, Formatted)| {
        let (_, encoding) = read::text_and_encoding(path, "the file").map_err(spec_error)?;
        let content = encoding.encode(&text.after);
        write::check_editable(path)?;
        read::check_length(path, &content).map_err(spec_error)?;
        Ok((path.to_path_buf(), content))
    };
    let files: Result<Vec<_>, CliError> = texts.iter().map(encoded).collect();
    write::replace(&files?)?;
    texts
        .iter()
        .try_for_each(|(path, _)| emit(&format!("{} was reformatted\n", write::shown(path))))
}

fn print_difference(text: &Formatted) -> Result<(), CliError> {
    let Some(difference) = text.difference() else {
        return Ok(());
    };
    let (origin, line) = (printable(&text.origin), difference.line);
    let mut message = format!("{origin}:{line} would change\n");
    message.extend(difference.before.map(|it| format!("  - {it}\n")));
    message.extend(difference.after.map(|it| format!("  + {it}\n")));
    emit(&message)
}
