//! Decompresses a file that is compressed with gzip, and rejects other compressed files and archives.

use std::io::{self, BufRead, BufReader, Cursor, Read};

use flate2::bufread::MultiGzDecoder;

type Input<'a> = Box<dyn BufRead + 'a>;

/// The content of a file. Its first bytes tell how it is compressed.
pub(super) fn unpacked<'a>(input: impl BufRead + 'a) -> io::Result<Input<'a>> {
    let (mut start, mut input) = peek(input)?;
    if start.starts_with(b"\x1f\x8b") {
        (start, input) = peek(BufReader::new(Gzip(MultiGzDecoder::new(input))))?;
    }
    let unsupported = match start[..] {
        [0x1f, 0x8b, ..] => "it is compressed with gzip twice; unpack it",
        [0x04, 0x22, 0x4d, 0x18] => "it is compressed with lz4; unpack it",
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
