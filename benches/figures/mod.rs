//! Summarises and formats the figures of the benchmarks.

#![allow(dead_code, reason = "each benchmark uses a part")]

/// A count with thousands separators.
pub(crate) fn count(number: u64) -> String {
    match number {
        0..1000 => number.to_string(),
        _ => format!("{},{:03}", count(number / 1000), number % 1000),
    }
}

/// A time with two significant digits.
pub(crate) fn rounded(seconds: f64) -> String {
    let seconds: f64 = format!("{seconds:.1e}").parse().unwrap_or(seconds);
    let decimals = [10.0, 1.0, 0.1]
        .iter()
        .filter(|limit| seconds < **limit)
        .count();
    format!("{seconds:.decimals$}")
}

/// The median of a figure over the rounds. For a ratio, that is the median of the rounds' ratios.
pub(crate) fn median<T>(rounds: &[T], figure: impl Fn(&T) -> f64) -> f64 {
    let mut values: Vec<_> = rounds.iter().map(figure).collect();
    values.sort_by(f64::total_cmp);
    values[(values.len() - 1) / 2].midpoint(values[values.len() / 2])
}
