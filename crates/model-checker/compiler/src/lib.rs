//! Compiles a program to a partitioned next-state function (LTSmin's PINS interface).
//!
//! `layout` assigns slots, and [`lower()`] translates the program to the guarded commands of [`ir`]. Execution,
//! read and write sets, and the Promela export all derive from that IR. [`Compiled`] presents it to the search.
//!
//! Invariant: a compiled program has the same transitions, in the same order, as the reference interpreter.
//! The two share only the monitors, and [`lockstep`] compares them.

mod compiled;
mod dead_slots;
mod describe;
mod inspect;
mod layout;
pub mod lockstep;
mod lower;
mod merge;
mod split;
mod symmetry;
#[cfg(test)]
mod tests;
mod tick;
pub mod timed;

pub use compiled::{Compiled, without_dead_slots};
pub use describe::{Described, DescribedGroup, DescribedSlot};
pub use fencepost_ir::{self as ir, Coverage};
pub use lower::lower;
pub use merge::with_servers_in_step;
pub use split::Part;
pub use symmetry::interchangeable;

/// The state-space reductions that the compiler applies. By default, all but `omits_unread`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// Reset dead variables.
    pub forgets: bool,
    /// Represent servers that always agree by one server.
    pub merges_servers: bool,
    /// Compute promises from grant fields instead of storing them. See [`Compiled::is_underived`].
    pub derives_promises: bool,
    /// Store nothing in the variables of a service that nothing reads. A lasso can then close earlier than in the interpreter.
    pub omits_unread: bool,
}

impl Default for Options {
    fn default() -> Options {
        Options {
            forgets: true,
            merges_servers: true,
            derives_promises: true,
            omits_unread: false,
        }
    }
}
