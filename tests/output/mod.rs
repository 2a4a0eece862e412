//! Traces and reports in every format, including how a browser renders them.

#[cfg(feature = "all-tests")]
mod browser;
mod formats;
mod reports;
mod trace;
