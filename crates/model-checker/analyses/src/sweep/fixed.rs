//! Lists the numeric settings that no axis varies, for the subtitle of a sweep's image.
//!
//! An *axis* is a setting whose values the sweep tries one after another.

use fencepost_language::settings::Quantity;
use fencepost_loader::Model;

use super::Axis;

/// Entries look like "ttl = 10". Unbounded settings are omitted.
pub(super) fn numbers(model: &Model, axes: &[Axis]) -> Vec<String> {
    let is_swept = |key: &str| axes.iter().any(|axis| Quantity::overlaps(key, axis.key()));
    let short = |key: &str| Quantity::named(key).map_or(key.to_string(), |known| known.short);
    model
        .numbers()
        .into_iter()
        .filter(|(key, _)| !is_swept(key))
        .map(|(key, value)| format!("{} = {value}", short(&key)))
        .collect()
}
