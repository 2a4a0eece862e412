//! The types of the scalar values in a compiled model. Every scalar is stored as an integer, and its `Sort` says what the integer
//! means.
//!
//! A *protected value* is data whose reads and writes are checked, and a *snapshot* is a copy of it in a variable. The search
//! stores only whether a snapshot is still *current*. A *class* is a group of counters that can be compared with each other.
//! *True time* is the time of a perfect clock, and a *tick* is its unit. The *monitors* are the code that checks the properties.

use fencepost_language::program::{ClassId, ClientId, DataId, ServiceId};
use fencepost_semantics::interpreter::observation::ObservedValue;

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
    Server(ServiceId),
    /// A unique id.
    Id,
    /// A counter of this class.
    Counter(ClassId),
    /// The remaining ticks of a timer.
    Timer,
    /// A clock reading, relative to true time.
    Instant,
    /// A snapshot of this protected value: 1 if it is current.
    Copy(DataId),
    /// A version of this protected value: 1 if it is current.
    Version(DataId),
}

impl Sort {
    /// Converts a stored integer of this type to the form in which the monitors receive it.
    pub fn show(self, value: i32) -> ObservedValue {
        let byte = || u8::try_from(value).expect("the value is within its type");
        let word = || u16::try_from(value).expect("the value is within its type");
        match self {
            Sort::Number | Sort::Instant => ObservedValue::Number(value),
            Sort::YesNo => ObservedValue::YesNo(value == 1),
            Sort::Choice => ObservedValue::Choice(byte()),
            Sort::Client => ObservedValue::Client(ClientId(byte())),
            Sort::Server(_) => ObservedValue::Server(byte()),
            Sort::Id => ObservedValue::Id(word()),
            Sort::Counter(_) => ObservedValue::Counter(word()),
            Sort::Timer => ObservedValue::Timer(word()),
            Sort::Copy(_) | Sort::Version(_) => ObservedValue::Snapshot(value == 1),
        }
    }
}

pub fn to_i32(count: usize) -> i32 {
    i32::try_from(count).expect("counts fit in 32 bits")
}
