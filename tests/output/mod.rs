//! Traces and reports in every format.

mod formats;
mod reports;
mod trace;
