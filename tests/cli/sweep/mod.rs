//! Sweeps: the dense grid against its formula, what is written, and what is refused.

mod command;
mod dense;
mod files;
mod mistakes;
mod thresholds;
