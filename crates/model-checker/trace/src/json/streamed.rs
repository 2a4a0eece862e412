//! Writes JSON without building all of its values in memory first, because the values take many times the memory of their text.

use std::cell::RefCell;
use std::io::{self, Write};

use serde::{Serialize, Serializer};

/// An array whose items are computed while it is serialised. Serialising consumes the iterator, so it works only once.
pub(crate) struct Streamed<'a, T>(RefCell<Box<dyn Iterator<Item = T> + 'a>>);

impl<'a, T> Streamed<'a, T> {
    pub(crate) fn new(items: impl Iterator<Item = T> + 'a) -> Streamed<'a, T> {
        Streamed(RefCell::new(Box::new(items)))
    }
}

impl<T: Serialize> Serialize for Streamed<'_, T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Streamed(items) = self;
        serializer.collect_seq(&mut *items.borrow_mut())
    }
}

/// Indented JSON, with a trailing newline.
pub(crate) fn indented(document: &impl Serialize) -> serde_json::Result<String> {
    let mut buffer = Buffer(Vec::new());
    serde_json::to_writer_pretty(&mut buffer, document)?;
    let Buffer(bytes) = buffer;
    Ok(String::from_utf8(bytes).expect("JSON is UTF-8") + "\n")
}

/// An output buffer that checks the memory limit before it grows.
struct Buffer(Vec<u8>);

impl Write for Buffer {
    fn write(&mut self, more: &[u8]) -> io::Result<usize> {
        let Buffer(bytes) = self;
        if bytes.len() + more.len() > bytes.capacity() {
            fencepost_memory::reserve(bytes.len() + more.len());
        }
        bytes.write(more)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
