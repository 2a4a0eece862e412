//! Reads the editor's JSON-RPC messages, with a limit on their length.
//!
//! The reader of `lsp_server` is not used, because it would allocate whatever length a header announces.

use std::io::{self, BufRead, BufReader, Read};

use gen_lsp_types::{TextDocumentIdentifier, Uri};
use lsp_server::{Message, RequestId};
use serde::Deserialize;

/// The longest message that is accepted. A model file has at most 1 MiB, but escapes in JSON can make its text six times as long.
pub(super) const MAX_MESSAGE_MIB: u64 = 16;
/// The most bytes that are kept of one header line. The rest of a longer line is skipped.
const MAX_HEADER_BYTES: u64 = 1024;

pub(super) enum Input {
    Message(Message),
    /// A message that is not UTF-8 or not JSON-RPC.
    Malformed,
    /// A header has announced a message that is too long.
    TooLong,
    /// The message that was too long has been skipped. The fields give its request id and the document that it was about, if
    /// known.
    Skipped {
        request: Option<RequestId>,
        document: Option<Uri>,
    },
}

/// The only fields that are read from a message that is too long.
#[derive(Default, Deserialize)]
struct Envelope {
    id: Option<RequestId>,
    params: Option<Parameters>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Parameters {
    text_document: Option<TextDocumentIdentifier>,
}

/// Reads the next message and passes it to `receive`. For a message that is too long, `receive` is called twice: with `TooLong`
/// immediately, and with `Skipped` after the body has been read.
///
/// # Errors
/// If the input ends.
pub(super) fn read(input: &mut impl BufRead, mut receive: impl FnMut(Input)) -> io::Result<()> {
    let Some(length) = content_length(input)? else {
        receive(Input::Malformed);
        return Ok(());
    };
    let mut body = input.take(length);
    if length > MAX_MESSAGE_MIB << 20 {
        receive(Input::TooLong);
        let Envelope { id, params } =
            serde_json::from_reader(BufReader::new(&mut body)).unwrap_or_default();
        io::copy(&mut body, &mut io::sink())?;
        let document = params.and_then(|params| Some(params.text_document?.uri));
        receive(Input::Skipped {
            request: id,
            document,
        });
        return Ok(());
    }
    let mut bytes = Vec::new();
    body.read_to_end(&mut bytes)?;
    receive(serde_json::from_slice(&bytes).map_or(Input::Malformed, Input::Message));
    Ok(())
}

/// Reads the headers, up to the empty line. Returns the value of `Content-Length`, or `None` if that header is missing or invalid.
fn content_length(input: &mut impl BufRead) -> io::Result<Option<u64>> {
    let mut length = None;
    loop {
        let mut line = Vec::new();
        if input.take(MAX_HEADER_BYTES).read_until(b'\n', &mut line)? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        if !line.ends_with(b"\n") {
            input.skip_until(b'\n')?;
        }
        match String::from_utf8_lossy(&line).trim_end().split_once(": ") {
            Some((name, value)) if name.eq_ignore_ascii_case("Content-Length") => {
                length = value.parse().ok();
            }
            Some(_) => {}
            None => return Ok(length),
        }
    }
}
