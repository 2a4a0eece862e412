//! The types of scalars, all of which are stored as integers.

/// The type of a scalar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sort {
    /// A boolean.
    YesNo,
    /// An integer.
    Number,
    /// A member of an enumeration.
    Choice,
    /// A client.
    Client,
    /// A server of this service.
    Server(u8),
    /// A unique id.
    Id,
    /// A counter of this class.
    Counter(u8),
    /// The remaining ticks of a timer.
    Timer,
    /// A clock reading, relative to true time.
    Instant,
    /// Whether a snapshot of this protected value is current.
    Copy(u8),
    /// Whether a version of this protected value is current.
    Version(u8),
}

pub(crate) fn to_i32(count: usize) -> i32 {
    i32::try_from(count).expect("counts fit in 32 bits")
}
