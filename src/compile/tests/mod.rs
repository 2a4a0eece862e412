//! The compiled world, held against what is known of it.

mod beginning;
mod clocks;
pub(crate) mod dice;
mod engines;
mod found;
pub(crate) mod guide;
mod guide_counts;
mod honest;
pub(crate) mod lockstep;
pub(crate) mod random;
mod searched;
mod sets;
mod stopped;
pub(crate) mod text;
