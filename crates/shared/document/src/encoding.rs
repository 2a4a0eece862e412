//! Decodes the bytes of a file into text, and encodes a changed text with the file's original encoding and line endings.

use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE};

use crate::SpecError;
use crate::text::{Location, SourceText};

/// How a text is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Encoding {
    /// The encoding that the byte order mark specifies. A file without a byte order mark is UTF-8.
    marked: Option<&'static encoding_rs::Encoding>,
    /// The line ending that the first line of the file uses.
    line_end: &'static str,
}

/// Decodes a file, and returns its text and how it was stored. The text has no byte order mark, and all its line endings are `\n`.
/// For error messages, `origin` is the file's path and `what` describes the file, as in "the model file".
pub(crate) fn decode(
    bytes: &[u8],
    origin: &str,
    what: &str,
) -> Result<(String, Encoding), SpecError> {
    // Despite its name, this decoder switches to UTF-16 if the bytes begin with that byte order mark.
    let (stored, scheme, has_errors) = UTF_8.decode(bytes);
    let text = stored.replace("\r\n", "\n").replace('\r', "\n");
    if text.contains('\0') {
        let cause =
            "has NUL bytes, so it may be binary data, UTF-32, or UTF-16 without a byte order mark";
        let error = SpecError::new(format!("{what} {cause}")).in_file(origin);
        return Err(error.help(["save it as UTF-8"]));
    }
    if has_errors {
        let start = text.find(char::REPLACEMENT_CHARACTER).unwrap_or_default();
        let span = start..start + char::REPLACEMENT_CHARACTER.len_utf8();
        let place = Location::new(&SourceText::file(origin, text), span);
        let title = format!("{what} is not {}", scheme.name());
        return Err(SpecError::at(&place, title, "invalid here").help(["save it as UTF-8"]));
    }
    let first_end = &stored[stored.find(['\r', '\n']).unwrap_or_default()..];
    let line_end = (["\r\n", "\r"].into_iter()).find(|end| first_end.starts_with(end));
    let encoding = Encoding {
        marked: encoding_rs::Encoding::for_bom(bytes).map(|(marked, _)| marked),
        line_end: line_end.unwrap_or("\n"),
    };
    Ok((text, encoding))
}

impl Encoding {
    /// The bytes that store the text.
    #[must_use]
    pub fn encode(self, text: &str) -> Vec<u8> {
        let mark = self.marked.map_or("", |_| "\u{feff}");
        let text = mark.to_owned() + &text.replace('\n', self.line_end);
        // `encoding_rs` cannot write UTF-16.
        if self.marked == Some(UTF_16LE) {
            text.encode_utf16().flat_map(u16::to_le_bytes).collect()
        } else if self.marked == Some(UTF_16BE) {
            text.encode_utf16().flat_map(u16::to_be_bytes).collect()
        } else {
            text.into_bytes()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decoded(bytes: &[u8]) -> Result<(String, Encoding), SpecError> {
        decode(bytes, "x", "it")
    }

    #[test]
    fn each_encoding_gives_the_same_text_and_its_own_bytes_back() {
        let stored: [&[u8]; 6] = [
            b"a=\xf0\x9f\x94\x92\n",
            b"a=\xf0\x9f\x94\x92\r",
            b"a=\xf0\x9f\x94\x92\r\n",
            b"\xef\xbb\xbfa=\xf0\x9f\x94\x92\n",
            b"\xff\xfea\0=\0\x3d\xd8\x12\xdd\n\0",
            b"\xfe\xff\0a\0=\xd8\x3d\xdd\x12\0\n",
        ];
        for bytes in stored {
            let (text, encoding) = decoded(bytes).unwrap();
            assert_eq!(text, "a=🔒\n");
            assert_eq!(encoding.encode(&text), bytes);
        }
    }

    #[test]
    fn mixed_line_ends_are_written_back_like_the_first() {
        let (text, encoding) = decoded(b"a\r\nb\rc\n").unwrap();
        assert_eq!(text, "a\nb\nc\n");
        assert_eq!(encoding.encode(&text), b"a\r\nb\r\nc\r\n");
    }

    #[test]
    fn damaged_text_is_rejected() {
        for (bytes, cause) in [
            (&b"caf\xe9"[..], "is not UTF-8"),
            (b"\xff\xfea\0b", "is not UTF-16LE"),
            (b"\xff\xfe\x3d\xd8a\0", "is not UTF-16LE"),
            (b"\xff\xfe\0\0a\0\0\0", "UTF-32"),
            (b"\xe9\0=\0", "UTF-16 without a byte order mark"),
        ] {
            let error = decoded(bytes).unwrap_err();
            assert!(error.title().contains(cause), "{error}");
        }
    }
}
