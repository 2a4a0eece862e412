//! Guided simulation: executes one user-written schedule of who acts at which tick.
//!
//! Each scheduled event is looked up among the interpreter's enabled events, and is an error if absent.
//! A schedule is therefore always a path that the search explores too.
//!
//! A [`ScheduleFile`] yields a [`Plan`]; running that gives an [`Execution`] or an [`Obstacle`].
//! A file with a `path` needs no plan, because it lists every event. Counterexamples are saved in that form.
//! A schedule of [`jobs`] always has a `path`, and runs in the model of the crate `fencepost-job`.

mod background;
pub mod catalogue;
mod client;
pub mod deadlines;
mod execute;
mod execution;
mod executor;
mod file;
pub mod jobs;
mod keys;
mod locations;
mod migration;
mod model;
mod obstacle;
mod path;
mod plan;
pub mod save;
mod step;
mod time;
mod timed;
mod timeline_steps;

pub use background::without_outcome;
pub use execute::execute;
pub use execution::Execution;
pub use file::ScheduleFile;
pub use model::read as read_model;
pub use obstacle::{Obstacle, SchedulePart};
pub use plan::{ClientSchedule, FreeRunning, Pause, Plan, ScheduledEvent, ScheduledStep};
