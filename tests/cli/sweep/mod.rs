//! Tests of `fencepost sweep`: results, output files and invalid input.

mod command;
mod dense;
mod files;
mod mistakes;
mod thresholds;
