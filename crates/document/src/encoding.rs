//! Decodes UTF-8 and UTF-16, and encodes a changed text in the way that its file was.

const BYTE_ORDER_MARK: char = '\u{feff}';

/// How a text is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Encoding {
    scheme: Scheme,
    has_byte_order_mark: bool,
    /// Whether every line ends with a carriage return alone.
    has_cr_line_ends: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scheme {
    Utf8,
    Utf16Le,
    Utf16Be,
}

/// Why bytes are not text.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum DecodeError {
    /// The offset of the first invalid byte.
    Utf8(usize),
    Utf16,
    Utf32,
}

/// The text without a byte order mark, and with a newline for a carriage return if the file has no other line end.
///
/// UTF-16 needs no mark if it starts with two ASCII characters, since no valid input contains a NUL.
pub(crate) fn decode(bytes: &[u8]) -> Result<(String, Encoding), DecodeError> {
    let (scheme, mut text) = match bytes {
        [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] => return Err(DecodeError::Utf32),
        [0xff, 0xfe, ..] | [1..0x80, 0, 1..0x80, 0, ..] => {
            (Scheme::Utf16Le, utf16(bytes, u16::from_le_bytes)?)
        }
        [0xfe, 0xff, ..] | [0, 1..0x80, 0, 1..0x80, ..] => {
            (Scheme::Utf16Be, utf16(bytes, u16::from_be_bytes)?)
        }
        _ => match str::from_utf8(bytes) {
            Ok(text) => (Scheme::Utf8, text.to_string()),
            Err(error) => return Err(DecodeError::Utf8(error.valid_up_to())),
        },
    };
    let encoding = Encoding {
        scheme,
        has_byte_order_mark: text.starts_with(BYTE_ORDER_MARK),
        has_cr_line_ends: text.contains('\r') && !text.contains('\n'),
    };
    if encoding.has_byte_order_mark {
        text.remove(0);
    }
    if encoding.has_cr_line_ends {
        text = text.replace('\r', "\n");
    }
    Ok((text, encoding))
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, DecodeError> {
    let (pairs, []) = bytes.as_chunks() else {
        return Err(DecodeError::Utf16);
    };
    let characters = char::decode_utf16(pairs.iter().copied().map(unit));
    characters
        .collect::<Result<_, _>>()
        .map_err(|_| DecodeError::Utf16)
}

impl Encoding {
    /// The bytes that store the text.
    #[must_use]
    pub fn encode(self, text: &str) -> Vec<u8> {
        let mut text = match self.has_cr_line_ends {
            true => text.replace('\n', "\r"),
            false => text.to_string(),
        };
        if self.has_byte_order_mark {
            text.insert(0, BYTE_ORDER_MARK);
        }
        match self.scheme {
            Scheme::Utf8 => text.into_bytes(),
            Scheme::Utf16Le => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            Scheme::Utf16Be => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_encoding_gives_the_same_text_and_its_own_bytes_back() {
        let stored: [&[u8]; 7] = [
            b"a=\xf0\x9f\x94\x92\n",
            b"a=\xf0\x9f\x94\x92\r",
            b"\xef\xbb\xbfa=\xf0\x9f\x94\x92\n",
            b"a\0=\0\x3d\xd8\x12\xdd\n\0",
            b"\xff\xfea\0=\0\x3d\xd8\x12\xdd\n\0",
            b"\0a\0=\xd8\x3d\xdd\x12\0\n",
            b"\xfe\xff\0a\0=\xd8\x3d\xdd\x12\0\n",
        ];
        for bytes in stored {
            let (text, encoding) = decode(bytes).unwrap();
            assert_eq!(text, "a=🔒\n");
            assert_eq!(encoding.encode(&text), bytes);
        }
    }

    #[test]
    fn damaged_text_is_rejected() {
        assert_eq!(decode(b"caf\xe9"), Err(DecodeError::Utf8(3)));
        assert_eq!(decode(b"\xff\xfea\0b"), Err(DecodeError::Utf16));
        assert_eq!(decode(b"\xff\xfe\x3d\xd8a\0"), Err(DecodeError::Utf16));
        assert_eq!(decode(b"\xff\xfe\0\0a\0\0\0"), Err(DecodeError::Utf32));
    }
}
