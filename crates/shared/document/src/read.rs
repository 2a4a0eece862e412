//! Reads files and standard input, in UTF-8 or UTF-16, with a size limit.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use crate::SpecError;
use crate::encoding::{Encoding, decode};

/// The size limit, 1 MiB. It keeps a wrong path, such as the path of a disk image, from exhausting the memory.
const MAX_FILE_BYTES: u64 = 1 << 20;

/// The name of standard input in messages.
pub const STANDARD_INPUT: &str = "standard input";

/// Reads a whole file; `what` is what messages call it, "the model file" or the like.
///
/// # Errors
/// If the file cannot be read, is longer than 1 MiB, or is neither UTF-8 nor UTF-16 with a byte order mark.
pub fn text(path: &Path, what: &str) -> Result<String, SpecError> {
    text_and_encoding(path, what).map(|(text, _)| text)
}

/// As [`text`], for a file that will be written back.
///
/// # Errors
/// As [`text`].
pub fn text_and_encoding(path: &Path, what: &str) -> Result<(String, Encoding), SpecError> {
    text_of(File::open(path), &path.display().to_string(), what)
}

/// Like [`text`], for a format without a size limit. The limit still applies if the first MiB has a NUL byte, which suggests that
/// the file is binary.
///
/// # Errors
/// As [`text`].
pub fn long_text(path: &Path, what: &str) -> Result<String, SpecError> {
    let origin = path.display().to_string();
    let is_text = |start: &[u8]| !start.contains(&0);
    let bytes = bytes(File::open(path), &origin, what, is_text)?;
    decode(&bytes, &origin, what).map(|(text, _)| text)
}

/// Checks that [`text`] could read a file back with this content.
///
/// # Errors
/// If it is longer than 1 MiB.
pub fn check_length(path: &Path, content: &[u8]) -> Result<(), SpecError> {
    if content.len() as u64 <= MAX_FILE_BYTES {
        return Ok(());
    }
    let error = SpecError::new(
        "the file would become longer than 1 MiB, and could then no longer be loaded",
    );
    Err(error
        .in_file(path.display().to_string())
        .help(["nothing was written; shorten or split the file"]))
}

/// As [`text_and_encoding`], for standard input.
///
/// # Errors
/// As [`text`].
pub fn standard_input() -> Result<(String, Encoding), SpecError> {
    text_of(Ok(io::stdin()), STANDARD_INPUT, "the text")
}

/// As [`text`], for a stream that was just opened.
///
/// # Errors
/// As [`text`].
pub fn text_of(
    from: io::Result<impl Read>,
    origin: &str,
    what: &str,
) -> Result<(String, Encoding), SpecError> {
    decode(&bytes(from, origin, what, |_| false)?, origin, what)
}

/// Reads all bytes. At the size limit, `may_be_longer` gets the bytes so far, and decides whether to read on or to fail.
fn bytes(
    from: io::Result<impl Read>,
    origin: &str,
    what: &str,
    may_be_longer: fn(&[u8]) -> bool,
) -> Result<Vec<u8>, SpecError> {
    let failed = |cause| SpecError::new(format!("{what} {cause}")).in_file(origin);
    let unreadable = |error: io::Error| failed("cannot be read").note(error.to_string());
    // Read one byte more than the limit, to distinguish a file of exactly that size from a longer file.
    let mut start = from.map_err(unreadable)?.take(MAX_FILE_BYTES + 1);
    let mut bytes = Vec::new();
    start.read_to_end(&mut bytes).map_err(unreadable)?;
    if start.limit() == 0 {
        if !may_be_longer(&bytes) {
            let kind = what.trim_prefix("the ");
            let is_vowel = kind.starts_with(['a', 'e', 'i', 'o']);
            let article = if is_vowel { "an" } else { "a" };
            return Err(failed("is longer than 1 MiB")
                .help([format!("check that this really is {article} {kind}")]));
        }
        start
            .get_mut()
            .read_to_end(&mut bytes)
            .map_err(unreadable)?;
    }
    Ok(bytes)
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
            error
                .to_string()
                .contains("check that this really is a list of hosts"),
            "{error}"
        );
        let max = io::repeat(b'a').take(MAX_FILE_BYTES);
        assert_eq!(text_of(Ok(max), "x", "the text").unwrap().0.len(), 1 << 20);
    }
}
