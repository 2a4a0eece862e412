//! Checks a recorded history of a lock: a log for `fencepost audit`, or one run of `fencepost test`.
//!
//! A history stands for every execution in which each successful call takes effect at one instant of its interval. A
//! property is *violated* if all of them violate it. `docs/reference/audit.md` gives the format and the rules.
//!
//! # Recording exact runs
//!
//! A recorder that sees both the servers and the clients records each event as an instant, with a `seq` that counts
//! all events, and sets [`Options::explicit_holds`].
//!
//! | Event | When |
//! |---|---|
//! | `acquire`, `renew` | The server grants or extends. `ttl` is the time left, or [`FOREVER`]. An `acquire` between `hold` and `drop` counts as a renewal |
//! | `release` | A request of the client ends a grant; `owner` says whose. Expiry needs no event |
//! | `hold`, `drop` | The client starts and stops acting as holder. Add a `drop` when it crashes, and at the end of the run. If no grants are known, `hold` gives their order |
//! | `write` | The store applies it. It is under the client's latest grant, or the one with its `token` |
//!
//! ```
//! use fencepost_audit::{Event, History, Op, Options, Property, Verdict, check};
//!
//! let events = [
//!     Event { ttl: Some(2_000), seq: Some(0), ..Event::new(Op::Acquire, "A", 0) },
//!     Event { seq: Some(1), ..Event::new(Op::Hold, "A", 5_000) },
//! ];
//! let options = Options { explicit_holds: true, ..Options::default() };
//! let report = check(&History::of(&events)?, &options)?;
//! let result = report.property(Property::HoldAfterExpiry);
//! assert_eq!(result.verdict, Verdict::Violated);
//! assert_eq!(result.findings[0].events, [0, 1]);
//! # Ok::<(), fencepost_audit::Error>(())
//! ```

mod check;
pub mod command;
mod date;
mod error;
mod event;
mod guess;
mod history;
mod memory;
mod place;
mod property;
mod read;
mod report;
mod stamp;
mod summary;
mod time;
mod unit;
mod unix_times;
mod zone;

pub use check::{Options, check};
pub use error::Error;
pub use event::{Event, Op, Outcome};
pub use guess::check_likely_readings;
pub use history::History;
pub use place::Place;
pub use property::Property;
pub use read::{Alias, Content, Dialect, Profile, Reader, Restart};
pub use report::{Finding, NearMiss, NearMissKind, PropertyResult, Report, Term, Verdict};
pub use summary::Summary;
pub use time::{FOREVER, Nanos, show as show_duration};
pub use unit::Unit;
pub use zone::Zone;
