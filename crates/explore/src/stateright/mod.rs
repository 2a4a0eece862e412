//! stateright's own Explorer, showing a Fencepost model.

mod allowance;
mod failure;
mod model;
mod responses;
mod server;
mod side_bar;
mod state;
mod view;

pub(crate) use responses::panel;
pub use server::Stateright;
pub(crate) use server::{PAUSE, RUN_TO_COMPLETION};
pub(crate) use view::STYLE;
