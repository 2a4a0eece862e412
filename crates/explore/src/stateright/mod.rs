//! stateright's own Explorer, serving a Fencepost model on a loopback port.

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
pub(crate) use view::STYLE;
