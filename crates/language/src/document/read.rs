//! Reads files and standard input, with a size limit and UTF-8 validation.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use super::SpecError;
use super::text::{Location, SourceText};

/// Keeps a wrong path, such as a disk image, from exhausting memory.
const MAX_FILE_BYTES: u64 = 1 << 20;

/// The name of standard input in messages.
pub const STANDARD_INPUT: &str = "standard input";

/// Reads a whole file; `what` is what messages call it, "the model file" or the like.
///
/// # Errors
/// If the file cannot be read, is longer than 1 MiB, or is not UTF-8.
pub fn text(path: &Path, what: &str) -> Result<String, SpecError> {
    text_of(File::open(path), &path.display().to_string(), what)
}

/// Reads standard input.
///
/// # Errors
/// As [`text`].
pub fn standard_input() -> Result<String, SpecError> {
    text_of(Ok(io::stdin()), STANDARD_INPUT, "the text")
}

fn text_of(from: io::Result<impl Read>, origin: &str, what: &str) -> Result<String, SpecError> {
    let bytes = bytes(from, origin, what)?;
    String::from_utf8(bytes).map_err(|error| not_utf8(origin, what, &error))
}

fn bytes(from: io::Result<impl Read>, origin: &str, what: &str) -> Result<Vec<u8>, SpecError> {
    let mut bytes = Vec::new();
    from.and_then(|from| from.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes))
        .map_err(|error| {
            SpecError::new(format!("{what} cannot be read"))
                .in_file(origin)
                .note(error.to_string())
        })?;
    if bytes.len() as u64 > MAX_FILE_BYTES {
        let kind = what.strip_prefix("the ").unwrap_or(what);
        return Err(SpecError::new(format!("{what} is longer than 1 MiB"))
            .in_file(origin)
            .help([format!("is it a {kind}?")]));
    }
    Ok(bytes)
}

/// Points at the first invalid byte.
fn not_utf8(origin: &str, what: &str, error: &std::string::FromUtf8Error) -> SpecError {
    let good = error.utf8_error().valid_up_to();
    let bytes = error.as_bytes();
    let text = SourceText::file(origin, String::from_utf8_lossy(bytes));
    let byte = bytes.get(good).copied().unwrap_or_default();
    let length = char::REPLACEMENT_CHARACTER.len_utf8();
    let place = Location::new(&text, good..good + length);
    SpecError::at(
        &place,
        format!("{what} is not UTF-8"),
        format!("this was the byte 0x{byte:02x}"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endless_input_is_rejected() {
        let refused =
            |from: Box<dyn Read>| text_of(Ok(from), "x", "the list of hosts").unwrap_err();
        let error = refused(Box::new(io::repeat(0)));
        assert_eq!(error.title(), "the list of hosts is longer than 1 MiB");
        let error = refused(Box::new(io::repeat(b'a')));
        assert!(
            error.to_string().contains("is it a list of hosts?"),
            "{error}"
        );
        let max = io::repeat(b'a').take(MAX_FILE_BYTES);
        assert_eq!(text_of(Ok(max), "x", "the text").unwrap().len(), 1 << 20);
    }
}
