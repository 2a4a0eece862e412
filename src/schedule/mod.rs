//! A written schedule: who does what at which tick.
//!
//! A search looks at every schedule of a world. Here a person writes down one, and it is executed as
//! a path of the same world: in every state the written event is looked up among
//! [`World::events`](fencepost_semantics::interpreter::Interpreter::events), and what is not among them is a mistake in the
//! schedule. There is no second implementation of the protocol, and nothing can be written that a
//! search would not find.
//!
//! Reading order: `plan` (what a schedule says), `execute` (how it becomes a path), `obstacle` (why it
//! cannot), `ran` (what can be asked of the path), then `file` and the readers beneath it (from TOML to
//! a plan), and [`catalogue`].

mod background;
pub mod catalogue;
mod client;
mod events;
mod execute;
mod execution;
mod file;
mod keys;
mod locations;
mod model;
mod obstacle;
mod plan;
mod step;
mod timeline_steps;
mod walk;

pub use crate::compat::renamed::schedule::*;
pub use execute::execute;
pub use execution::Execution;
pub use file::ScheduleFile;
pub use obstacle::{Obstacle, SchedulePart};
pub use plan::{ClientSchedule, FreeRunning, Pause, Plan, ScheduledEvent, ScheduledStep};
