//! Traces and reports in every format, including how a browser renders them.

mod browser;
mod formats;
mod reports;
mod trace;
