//! Takes over a connection whose requests another codec cannot decode, so that the server still gets them.
//!
//! A *codec* splits the traffic of a connection into messages, and describes them for the timelines of a report. This codec treats
//! all bytes that have arrived as one message, and describes it only by its length.

use super::{Codec, Message, Reply};

pub(crate) struct Opaque;

pub(super) fn describe(bytes: &[u8]) -> String {
    format!("{} undecoded bytes", bytes.len())
}

impl Codec for Opaque {
    fn requests(&mut self, bytes: &[u8]) -> Option<(Vec<Message>, usize)> {
        let message = Message {
            pattern: describe(bytes),
            text: describe(bytes),
            ..Message::default()
        };
        Some((vec![message], bytes.len()))
    }

    fn replies(&mut self, bytes: &[u8]) -> Reply {
        Reply {
            text: describe(bytes),
            ..Reply::default()
        }
    }

    fn has_skipped(&self) -> bool {
        true
    }
}
