//! Durations in milliseconds.

use std::{ops::Range, time::Duration};

pub(super) fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

pub(super) fn after(millis: u64) -> Range<Duration> {
    ms(millis)..ms(millis)
}
