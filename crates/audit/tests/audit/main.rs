//! The checker and its readers, on small histories whose verdicts follow from the definitions.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod jepsen;
mod random;
mod reading;
mod rules;

use fencepost_audit::{Error, History, Nanos, Options, Reader, Report, check};

const MS: Nanos = 1_000_000;

fn read(text: impl AsRef<[u8]>) -> Result<History, Error> {
    let mut reader = Reader::new(None);
    reader.read("log", text.as_ref())?;
    Ok(reader.finish())
}

fn audit(text: &str) -> Report {
    check(&read(text).unwrap(), &Options::default()).unwrap()
}
