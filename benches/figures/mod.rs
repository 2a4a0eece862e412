//! Formats the figures of the benchmarks.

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
