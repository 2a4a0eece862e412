//! stateright's own Explorer, showing a Fencepost model.

mod allowance;
mod failure;
mod model;
mod server;
pub(crate) mod side_bar;
mod state;
pub(crate) mod subject;
pub(crate) mod view;

pub use server::Stateright;
pub(crate) use server::{PAUSE, RUN_TO_COMPLETION};
pub(crate) use view::STYLE;
