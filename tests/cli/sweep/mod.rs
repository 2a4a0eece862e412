//! Tests of `fencepost sweep`: results, output files and invalid input.

mod command;
mod dense;
mod errors;
mod files;
mod thresholds;
