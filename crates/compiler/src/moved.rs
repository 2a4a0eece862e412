//! Who has moved in an event.

/// Which threads of a client have come to rest in an event, wherever they were before.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Moved {
    /// This one, or one on whose behalf a handler was executed.
    Thread(u8),
    /// All of them: the client has begun anew.
    Everybody,
}

impl Moved {
    pub(super) fn includes(self, thread: u8) -> bool {
        self == Moved::Everybody || self == Moved::Thread(thread)
    }
}
