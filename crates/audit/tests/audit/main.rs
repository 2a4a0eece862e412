//! The checker and its readers, on small histories whose verdicts follow from the definitions.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod collectors;
mod elections;
mod encodings;
mod ends;
mod formats;
mod guesses;
mod jepsen;
mod joined;
mod leases;
mod long_logs;
mod mid_term;
mod one_client;
mod profiles;
mod random;
mod reading;
mod restarts;
mod roles;
mod rounding;
mod rules;
mod search;
mod stamps;
mod starts;
mod templates;
mod unix_times;
mod zones;

use fencepost_audit::{Dialect, Error, History, Nanos, Options, Reader, Report, check};

const MS: Nanos = 1_000_000;

fn read(text: impl AsRef<[u8]>) -> Result<History, Error> {
    read_with(text, Dialect::default())
}

/// `aliases` is the value of `--map`.
fn read_mapped(text: &str, aliases: &str) -> Result<History, Error> {
    let dialect = Dialect {
        aliases: aliases
            .split_terminator(',')
            .map(|it| it.parse().unwrap())
            .collect(),
        ..Dialect::default()
    };
    read_with(text, dialect)
}

fn read_with(text: impl AsRef<[u8]>, dialect: Dialect) -> Result<History, Error> {
    let mut reader = Reader::new(None, dialect);
    reader.read("log", text.as_ref())?;
    reader.finish()
}

fn audit(text: &str) -> Report {
    report(&read(text).unwrap())
}

fn report(history: &History) -> Report {
    check(history, &Options::default()).unwrap()
}
