//! Parameter sweeps: checks a model for every value of one or two numeric keys.
//!
//! [`Axis`] parses `lock.ttl=1..40`, [`Plan`] validates each cell's model, and [`Plan::compute`]
//! searches the cells in parallel. The resulting [`Grid`] can be rendered ([`Grid::draw_text`],
//! [`picture`], [`csv()`], [`json()`]), fitted with a [`boundary`], or compared with a [`Formula`].

mod axis;
pub mod boundary;
mod compare;
mod compute;
mod csv;
mod fixed;
pub mod formula;
mod grid;
mod json;
pub mod picture;
mod plan;
mod report;
mod sentences;
mod series;
mod text;
mod ticks;
mod unit;

pub use axis::Axis;
pub use compare::{Comparison, Prediction};
pub use compute::{CellError, CellFailure, SweepOptions};
pub use csv::csv;
pub use formula::Formula;
pub use grid::{Cell, Grid, Kind};
pub use json::{FORMAT, json};
pub use plan::{MOST_CELLS, Plan};
pub use report::{SweepReport, report};

/// The model to sweep if none is named.
pub const DEFAULT_MODEL: &str = "pause-against-lease";
