//! The numbers of a model that are the same in every cell.

use fencepost_language::document::Quantity;
use fencepost_loader::Model;

use super::Axis;

/// What no axis varies, as formulas would call it: "ttl = 10". What has no bound is no number and is
/// not named.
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
