//! The names of workers, which are the processes under test, and the names that the command line uses for the values of options.

use clap::ValueEnum;

pub(crate) const MOST_WORKERS: usize = 6;
pub(crate) const WORKER_NAMES: [&str; MOST_WORKERS] = ["A", "B", "C", "D", "E", "F"];

pub(crate) fn worker_name(worker: usize) -> &'static str {
    WORKER_NAMES[worker]
}

/// The name that the command line uses for a value.
pub(crate) fn name_of(value: &impl ValueEnum) -> String {
    let value = value.to_possible_value();
    value.map_or_else(String::new, |value| value.get_name().to_owned())
}

/// Parses the name of a value. `what` describes such a value in the error message, as in "a length of work".
pub(crate) fn named<T: ValueEnum>(text: &str, what: &str) -> Result<T, String> {
    T::from_str(text, false).map_err(|_| {
        let names: Vec<_> = T::value_variants().iter().map(name_of).collect();
        format!("`{text}` is not {what}; use one of {}", names.join(", "))
    })
}
