//! Checks [stateright] actors with a clock, leases, pauses and other faults.
//!
//! stateright's `ActorModel` lets any timer fire at any time. Here the durations given to `set_timer` count, so a lease
//! can be compared with a delay or a pause. The actors stay unchanged:
//!
//! ```
//! use std::{borrow::Cow, time::Duration};
//! use stateright::actor::{Actor, Id, Out, model_timeout};
//! use fencepost_actors::{Event, Observation::{Received, Sent}, System};
//!
//! const SECOND: Duration = Duration::from_secs(1);
//! const LEASE: Duration = Duration::from_secs(10);
//!
//! #[derive(Clone, Debug, PartialEq, Eq, Hash)]
//! enum Msg { Acquire, Granted, Write }
//! enum Node { Lock, Store, Client }
//!
//! impl Actor for Node {
//!     type Msg = Msg;
//!     type State = bool; // whether the lock is held
//!     type Timer = ();
//!     type Random = ();
//!     type Storage = ();
//!
//!     fn on_start(&self, _: Id, _: &Option<()>, o: &mut Out<Self>) -> bool {
//!         if let Node::Client = self {
//!             o.set_timer((), model_timeout()); // at any time
//!         }
//!         false
//!     }
//!
//!     fn on_timeout(&self, _: Id, held: &mut Cow<bool>, _: &(), o: &mut Out<Self>) {
//!         match self {
//!             Node::Client => o.send(Id::from(0), Msg::Acquire),
//!             _ => *held.to_mut() = false,
//!         }
//!     }
//!
//!     fn on_msg(&self, _: Id, held: &mut Cow<bool>, src: Id, msg: Msg, o: &mut Out<Self>) {
//!         match msg {
//!             Msg::Acquire if !**held => {
//!                 *held.to_mut() = true;
//!                 o.set_timer((), LEASE..LEASE);
//!                 o.send(src, Msg::Granted);
//!             }
//!             Msg::Granted => o.send(Id::from(1), Msg::Write),
//!             _ => {}
//!         }
//!     }
//! }
//!
//! let with_pause = |length: Duration| System::new(SECOND)
//!     .actors([Node::Lock, Node::Store, Node::Client, Node::Client])
//!     .delay(SECOND)
//!     .pauses([2, 3], 1, length)
//!     .events(|seen| match seen {
//!         Sent { src, dst, msg: Msg::Granted, .. } => Some(Event::grant(src, dst, LEASE)),
//!         Received { src, dst, msg: Msg::Write, .. } => Some(Event::blind_write(dst, src)),
//!         _ => None,
//!     });
//!
//! // Two messages and the pause must take less than the lease.
//! with_pause(7 * SECOND).check()?.assert_passed();
//! with_pause(8 * SECOND).check()?.assert_violated("stale-overwrite");
//! # Ok::<(), fencepost_actors::Error>(())
//! ```
//!
//! Start at [`System`]. [`System::main`] gives it the commands `check` and `explore`.
//!
//! # Properties
//!
//! | Name | Violated when | Needs the [events](Event) |
//! |---|---|---|
//! | `grant-overlap` | Two clients' leases overlap on one server | `grant` |
//! | `double-grant` | Two clients have a quorum at the same instant | `grant` |
//! | `token-order` | A later grant's token is not higher than an earlier one's | `grant`, `token` |
//! | `belief-overlap` | Two clients are at work at the same instant | `start_work`, `end_work` |
//! | `stale-overwrite` | A write is accepted under an older lease than an earlier write | `grant`, and `write` or `blind_write` |
//! | `lost-update` | A write replaces a value that its client has not seen | `read`, `write` |
//!
//! A property whose events no step has is listed as not checked. If the data is checked, a violation of
//! `belief-overlap` is [tolerated](Report::exit_code).
//!
//! [`System::invariant`], [`System::never_longer_than`] and [`System::sometimes`] add your own.

mod belief;
mod command;
mod error;
mod event;
mod limit;
mod model;
mod output;
mod plan;
mod report;
mod search;
mod semantics;
mod state;
mod system;
mod unchecked;

pub use command::Command;
pub use error::Error;
pub use event::{Event, Observation};
pub use limit::Limit;
pub use model::Action;
pub use report::{Report, Verdict};
pub use semantics::reaction::Checkable;
pub use state::State;
pub use system::System;
