//! Decompresses a file and converts it to UTF-8.

use std::io::{self, BufRead, BufReader, Cursor, Read};

use flate2::bufread::MultiGzDecoder;

use crate::memory::Memory;

type Input<'a> = Box<dyn BufRead + 'a>;

/// The text of a file. Its first bytes tell how it is stored.
pub(super) fn decoded<'a>(input: impl BufRead + 'a, memory: &mut Memory) -> io::Result<Input<'a>> {
    let (mut start, mut input) = peek(input)?;
    if start.starts_with(b"\x1f\x8b") {
        (start, input) = peek(BufReader::new(Gzip(MultiGzDecoder::new(input))))?;
    }
    let unsupported = match start[..] {
        [0xff, 0xfe, 0, 0] | [0, 0, 0xfe, 0xff] => "it is UTF-32; convert it to UTF-8",
        [0xff, 0xfe, ..] | [1..=0xff, 0, 1..=0xff, 0] => {
            return utf16(input, u16::from_le_bytes, memory);
        }
        [0xfe, 0xff, ..] | [0, 1..=0xff, 0, 1..=0xff] => {
            return utf16(input, u16::from_be_bytes, memory);
        }
        [b'P', b'K', 3, 4] => "it is a workbook or a ZIP archive; save it as CSV, or unpack it",
        [0x28, 0xb5, 0x2f, 0xfd] => "it is compressed with zstd; unpack it",
        [0xfd, b'7', b'z', b'X'] => "it is compressed with xz; unpack it",
        [b'B', b'Z', b'h', b'1'..=b'9'] => "it is compressed with bzip2; unpack it",
        _ => return Ok(input),
    };
    Err(io::Error::other(unsupported))
}

/// The first four bytes, which a pipe may deliver one by one, and the whole input.
fn peek<'a>(mut input: impl BufRead + 'a) -> io::Result<(Vec<u8>, Input<'a>)> {
    let mut start = Vec::new();
    input.by_ref().take(4).read_to_end(&mut start)?;
    Ok((start.clone(), Box::new(Cursor::new(start).chain(input))))
}

/// A decoder whose errors name the format.
struct Gzip<'a>(MultiGzDecoder<Input<'a>>);

impl Read for Gzip<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).map_err(|why| {
            io::Error::new(
                why.kind(),
                format!("the gzip data is cut off or damaged ({why})"),
            )
        })
    }
}

fn utf16(
    mut input: Input<'_>,
    unit: fn([u8; 2]) -> u16,
    memory: &mut Memory,
) -> io::Result<Input<'static>> {
    let mut bytes = Vec::new();
    super::input::rest(&mut input, &mut bytes, memory).map_err(io::Error::other)?;
    let units: Vec<u16> = bytes.as_chunks().0.iter().copied().map(unit).collect();
    let invalid = |_| io::Error::other("it is not valid UTF-16; convert it to UTF-8");
    Ok(Box::new(Cursor::new(
        String::from_utf16(&units).map_err(invalid)?,
    )))
}
