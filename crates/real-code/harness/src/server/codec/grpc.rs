//! A minimal implementation of gRPC on HTTP/2 without TLS, which etcd uses. `Reader` decodes one direction of a connection that passes
//! through the test's proxy, `reject` makes calls fail, and `Client` makes the harness's own calls.
//!
//! Each call has its own HTTP/2 *stream*. A frame starts with nine bytes: three for the length of its payload, one for its type, one for
//! its flags and four for its stream. Headers are compressed with HPACK, whose table both ends of a connection must keep in step.

use std::collections::{HashMap, HashSet};
use std::io::{self, Read, Write};
use std::net::TcpStream;

use loona_hpack::encoder::encode_integer;
use loona_hpack::{Decoder, Encoder};

use super::{Delivery, Fields};
use crate::error::Result;

pub(super) const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

// Types of frame, and their flags.
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
const SETTINGS: u8 = 4;
const WINDOW_UPDATE: u8 = 8;
const CONTINUATION: u8 = 9;
const END_STREAM: u8 = 1;
const ACK: u8 = 1;
const END_HEADERS: u8 = 4;
const PADDED: u8 = 8;
const PRIORITY: u8 = 32;

/// The error code of HTTP/2 with which a `RST_STREAM` frame cancels a call.
const CANCEL: [u8; 4] = [0, 0, 0, 8];
// Status codes of gRPC.
pub(super) const UNAVAILABLE: &str = "14";
pub(super) const PERMISSION_DENIED: &str = "7";
/// The id of the HTTP/2 setting for the flow-control window of each stream.
const INITIAL_WINDOW_SIZE: [u8; 2] = [0, 4];
/// The size of the flow-control windows. It is more than the harness ever reads, so the harness need not renew its windows.
const WINDOW: [u8; 4] = [0x7f, 0, 0, 0];

pub(super) type Stream = i32;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Event {
    /// The name of the method, without its service.
    Call(String),
    Message(Vec<u8>),
    Failure(String),
}

#[derive(Default)]
pub(super) struct Reader {
    decoder: Decoder<'static>,
    header_block: Vec<u8>,
    /// The streams that have had headers.
    started: HashSet<Stream>,
    incomplete: HashMap<Stream, Vec<u8>>,
}

impl Reader {
    /// The events of the complete frames, and their length. `None` if they are malformed.
    pub(super) fn read(&mut self, bytes: &[u8]) -> Option<(Vec<(Stream, Event)>, usize)> {
        let (mut rest, mut events) = (bytes, Vec::new());
        while let Some((kind, flags, stream, payload)) = take_frame(&mut rest) {
            self.started.extend((kind == HEADERS).then_some(stream));
            let new = match kind {
                DATA => self.messages(stream, content(payload, flags)?),
                HEADERS | CONTINUATION => self.headers(content(payload, flags)?, flags)?,
                _ => Vec::new(),
            };
            events.extend(new.into_iter().map(|it| (stream, it)));
        }
        Some((events, bytes.len() - rest.len()))
    }

    fn messages(&mut self, stream: Stream, data: &[u8]) -> Vec<Event> {
        let (bytes, mut events) = (self.incomplete.entry(stream).or_default(), Vec::new());
        bytes.extend(data);
        // Each message has a prefix of five bytes: a flag for compression, and four bytes for its length.
        while let Some(message) = bytes
            .get(1..)
            .and_then(|it| Fields(it).sized())
            .map(Vec::from)
        {
            bytes.drain(..5 + message.len());
            events.push(Event::Message(message));
        }
        self.incomplete.retain(|_, it| !it.is_empty());
        events
    }

    fn headers(&mut self, fragment: &[u8], flags: u8) -> Option<Vec<Event>> {
        self.header_block.extend(fragment);
        if flags & END_HEADERS == 0 {
            return Some(Vec::new());
        }
        let headers = self
            .decoder
            .decode(&std::mem::take(&mut self.header_block))
            .ok()?;
        let event = |(name, value): (Vec<u8>, Vec<u8>)| {
            let value = value.escape_ascii().to_string();
            match &name[..] {
                b":path" => Some(Event::Call(value.rsplit('/').next()?.to_owned())),
                b"grpc-message" if !value.is_empty() => Some(Event::Failure(value)),
                _ => None,
            }
        };
        Some(headers.into_iter().filter_map(event).collect())
    }
}

/// Removes the next complete frame, and returns its type, flags, stream and payload.
fn take_frame<'a>(rest: &mut &'a [u8]) -> Option<(u8, u8, Stream, &'a [u8])> {
    let (&[high, middle, low, kind, flags, ref stream @ ..], after) =
        rest.split_first_chunk::<9>()?;
    let (payload, after) =
        after.split_at_checked(u32::from_be_bytes([0, high, middle, low]) as usize)?;
    *rest = after;
    Some((kind, flags, Stream::from_be_bytes(*stream), payload))
}

/// Ends the chosen calls with an error. The server gets their headers, which its HPACK decoder needs, and then a reset.
/// `replies` has read the server's side of the connection, and shows whether a response has already begun on a stream.
pub(super) fn reject(
    request: &[u8],
    (status, message): (&str, &str),
    is_chosen: impl Fn(Stream) -> bool,
    replies: &Reader,
) -> Delivery {
    let mut rest = request.trim_prefix(PREFACE);
    let mut delivery = Delivery::of_request(request[..request.len() - rest.len()].into());
    let mut rejected = HashSet::new();
    while let Some((kind, flags, stream, payload)) = take_frame(&mut rest) {
        if kind != DATA || !is_chosen(stream) {
            delivery.request.extend(frame(kind, flags, stream, payload));
        } else if rejected.insert(stream) {
            let mut headers = vec![("grpc-status", status), ("grpc-message", message)];
            if !replies.started.contains(&stream) {
                headers.splice(
                    ..0,
                    [(":status", "200"), ("content-type", "application/grpc")],
                );
            }
            let block: Vec<_> = headers.into_iter().flat_map(unindexed_header).collect();
            delivery
                .request
                .extend(frame(RST_STREAM, 0, stream, &CANCEL));
            delivery
                .reply
                .extend(frame(HEADERS, END_HEADERS | END_STREAM, stream, &block));
        }
    }
    delivery
}

/// Encodes a header without adding it to the client's HPACK table, so that the table stays as the server knows it.
fn unindexed_header((name, value): (&str, &str)) -> Vec<u8> {
    let literal = |text: &str| [encode_integer(text.len(), 7), text.into()].concat();
    [vec![0], literal(name), literal(value)].concat()
}

/// A payload without its padding and priority.
fn content(mut payload: &[u8], flags: u8) -> Option<&[u8]> {
    let padding = if flags & PADDED == 0 {
        0
    } else {
        *payload.split_off_first()?
    };
    // The priority takes five bytes.
    let start = if flags & PRIORITY == 0 { 0 } else { 5 };
    payload.get(start..payload.len().checked_sub(padding.into())?)
}

fn frame(kind: u8, flags: u8, stream: Stream, payload: &[u8]) -> Vec<u8> {
    [
        &payload.len().to_be_bytes()[5..],
        &[kind, flags],
        &stream.to_be_bytes(),
        payload,
    ]
    .concat()
}

/// The frames of a call with one short message.
pub(super) fn call_frames(stream: Stream, path: &str, message: &[u8]) -> Vec<u8> {
    let headers = [
        (":method", "POST"),
        (":scheme", "http"),
        (":path", path),
        (":authority", "localhost"),
        ("content-type", "application/grpc"),
    ];
    let block = Encoder::new().encode(headers.map(|it| (it.0.as_bytes(), it.1.as_bytes())));
    // The last five bytes of the 64-bit length are a zero, which means no compression, and the 32-bit length.
    let data = [&message.len().to_be_bytes()[3..], message].concat();
    [
        frame(HEADERS, END_HEADERS, stream, &block),
        frame(DATA, END_STREAM, stream, &data),
    ]
    .concat()
}

/// The harness's own connection to a server.
pub(crate) struct Client {
    socket: TcpStream,
    reader: Reader,
    unread: Vec<u8>,
    stream: Stream,
}

impl Client {
    pub(crate) fn connect(port: u16) -> Result<Client> {
        let mut socket = crate::server::connect(port)?;
        let settings = frame(
            SETTINGS,
            0,
            0,
            &[&INITIAL_WINDOW_SIZE[..], &WINDOW].concat(),
        );
        socket.write_all(&[PREFACE, &settings, &frame(WINDOW_UPDATE, 0, 0, &WINDOW)].concat())?;
        socket.peek(&mut [0])?;
        socket.write_all(&frame(SETTINGS, ACK, 0, &[]))?;
        Ok(Client {
            socket,
            reader: Reader::default(),
            unread: Vec::new(),
            stream: -1,
        })
    }

    /// Makes a call, and waits for its first response.
    pub(crate) fn call<T: prost::Message + Default>(
        &mut self,
        path: &str,
        request: &impl prost::Message,
    ) -> io::Result<T> {
        // The streams of a client have odd numbers: 1, 3, 5 and so on.
        self.stream += 2;
        self.socket
            .write_all(&call_frames(self.stream, path, &request.encode_to_vec()))?;
        loop {
            if let Some(answer) = self.receive()?.into_iter().next() {
                return Ok(answer);
            }
        }
    }

    /// The further responses that have arrived. This makes the socket non-blocking, so `call` cannot be used afterwards.
    pub(crate) fn poll<T: prost::Message + Default>(&mut self) -> io::Result<Vec<T>> {
        self.socket.set_nonblocking(true)?;
        let mut answers = Vec::new();
        loop {
            match self.receive() {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(answers),
                result => answers.extend(result?),
            }
        }
    }

    fn receive<T: prost::Message + Default>(&mut self) -> io::Result<Vec<T>> {
        let mut chunk = [0; 4096];
        match self.socket.read(&mut chunk)? {
            0 => return Err(io::ErrorKind::UnexpectedEof.into()),
            length => self.unread.extend(&chunk[..length]),
        }
        let (events, length) = self
            .reader
            .read(&self.unread)
            .ok_or(io::ErrorKind::InvalidData)?;
        self.unread.drain(..length);
        let answer = |(_, event)| match event {
            Event::Message(bytes) => Ok(T::decode(&bytes[..])?),
            Event::Call(text) | Event::Failure(text) => Err(io::Error::other(text)),
        };
        events.into_iter().map(answer).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_server_gets_no_message_of_a_rejected_call() {
        let request = call_frames(1, "/service/Put", b"a");
        let delivery = reject(
            &request,
            (UNAVAILABLE, "busy"),
            |_| true,
            &Reader::default(),
        );
        let events = |bytes| Reader::default().read(bytes).unwrap().0;
        assert_eq!(events(&delivery.request), [(1, Event::Call("Put".into()))]);
        assert_eq!(
            events(&delivery.reply),
            [(1, Event::Failure("busy".into()))]
        );
    }

    #[test]
    fn a_message_may_span_padded_frames_of_interleaved_streams() {
        let bytes = [
            frame(DATA, PADDED, 1, b"\x02\0\0\0\0\x02a\0\0"),
            call_frames(3, "/service/Put", b"c"),
            frame(DATA, 0, 1, b"b"),
            vec![0; 8],
        ]
        .concat();
        let events = vec![
            (3, Event::Call("Put".into())),
            (3, Event::Message("c".into())),
            (1, Event::Message("ab".into())),
        ];
        assert_eq!(
            Reader::default().read(&bytes),
            Some((events, bytes.len() - 8))
        );
    }
}
