//! A TCP stream for timely that does not panic when the peer is lost.
//!
//! Timely ends a stream with an empty message and panics on any other end. This wrapper tracks
//! message boundaries to tell the two apart. On a loss it records the error and parks the reader
//! thread; the search then ends and reports it.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::Arc;

use timely_communication::allocator::zero_copy::stream::Stream;
use timely_communication::networking::MessageHeader;

use super::heartbeat::Peers;

pub(super) struct Link {
    stream: TcpStream,
    peers: Arc<Peers>,
    lost: String,
    header: Vec<u8>,
    /// Unread bytes of the current message.
    rest: usize,
    is_over: bool,
}

impl Link {
    /// `lost` is the error to report if the connection breaks.
    pub(super) fn new(stream: TcpStream, peers: Arc<Peers>, lost: String) -> Link {
        Link {
            stream,
            peers,
            lost,
            header: Vec::new(),
            rest: 0,
            is_over: false,
        }
    }

    /// Tracks message boundaries. An empty message is the last.
    fn follow(&mut self, mut bytes: &[u8]) {
        while !bytes.is_empty() {
            let skipped = self.rest.min(bytes.len());
            self.rest -= skipped;
            bytes = &bytes[skipped..];
            let missing = HEADER - self.header.len();
            let (more, behind) = bytes.split_at(missing.min(bytes.len()));
            self.header.extend_from_slice(more);
            bytes = behind;
            if self.header.len() == HEADER {
                self.rest = length(&self.header);
                self.is_over |= self.rest == 0;
                self.header.clear();
            }
        }
    }

    fn lose(&self) {
        self.peers.lose(self.lost.clone());
    }
}

/// Size of timely's message header.
const HEADER: usize = 6 * size_of::<u64>();

/// The payload length: the header's fifth field.
fn length(header: &[u8]) -> usize {
    debug_assert_eq!(
        HEADER,
        MessageHeader {
            channel: 0,
            source: 0,
            target_lower: 0,
            target_upper: 0,
            length: 0,
            seqno: 0,
        }
        .header_bytes()
    );
    let number = header[4 * size_of::<u64>()..].first_chunk::<8>();
    number.map_or(0, |number| {
        usize::try_from(u64::from_be_bytes(*number)).unwrap_or(usize::MAX)
    })
}

impl Read for Link {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            match self.stream.read(buffer) {
                Ok(read) if read > 0 => {
                    self.follow(&buffer[..read]);
                    return Ok(read);
                }
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                _ if self.is_over => return Ok(0),
                _ => {
                    self.lose();
                    loop {
                        std::thread::park();
                    }
                }
            }
        }
    }
}

impl Write for Link {
    fn write(&mut self, buffer: &[u8]) -> io::Result<usize> {
        match self.stream.write(buffer) {
            Ok(written) if written > 0 => Ok(written),
            Err(error) if error.kind() == ErrorKind::Interrupted => Err(error),
            _ => {
                self.lose();
                Ok(buffer.len())
            }
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(()) // Nothing is buffered here.
    }
}

impl Stream for Link {
    fn try_clone(&self) -> io::Result<Link> {
        let stream = self.stream.try_clone()?;
        Ok(Link::new(
            stream,
            Arc::clone(&self.peers),
            self.lost.clone(),
        ))
    }

    fn set_nonblocking(&self, nonblocking: bool) -> io::Result<()> {
        self.stream.set_nonblocking(nonblocking)
    }

    fn shutdown(&self, how: Shutdown) -> io::Result<()> {
        let _ = self.stream.shutdown(how); // If it cannot be shut down, it is lost already.
        Ok(())
    }
}
