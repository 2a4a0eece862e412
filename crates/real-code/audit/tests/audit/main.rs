//! The checker and its readers, on small histories whose verdicts follow from the definitions.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod calls;
mod collectors;
mod elections;
mod encodings;
mod ends;
mod fences;
mod formats;
mod guesses;
mod jepsen;
mod joined;
mod leases;
mod lock_fields;
mod long_logs;
mod mid_term;
mod new_terms;
mod one_client;
mod profiles;
mod random;
mod reading;
mod restarts;
mod roles;
mod rounding;
mod rules;
mod search;
mod servers;
mod shared_names;
mod spare_fields;
mod stamps;
mod starts;
mod templates;
mod unix_times;
mod unmapped;
mod zones;

use fencepost_audit::{
    Dialect, Error, History, Nanos, Options, Reader, Report, Verdict, check, check_likely_readings,
};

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

/// The strongest verdict. If that is only possible, its finding must name the `option` that decides it.
fn strongest_in_likely_units(
    mut reader: Reader,
    log: &str,
    ttl: Option<&str>,
    option: &str,
) -> Verdict {
    reader.read("log", log.as_bytes()).unwrap();
    let history = reader.finish().unwrap();
    let options = Options {
        ttl: ttl.map(|ttl| history.ttl_unit().duration(ttl).unwrap()),
        ..Options::default()
    };
    let results = check_likely_readings(&history, &options, ttl)
        .unwrap()
        .properties;
    let result = results.iter().min_by_key(|result| result.verdict).unwrap();
    assert!(result.verdict != Verdict::Possible || result.findings[0].message.contains(option));
    result.verdict
}
