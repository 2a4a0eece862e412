//! Reads the parameters that describe the *work*, which is what a client does with the storage
//! while it holds the lock.
//!
//! The key `work` is the longest time that the work takes. With `work = "any"`, the work can take
//! any time, and the model's code tests for that with `if work is unbounded`.

use fencepost_document::duration;
use fencepost_document::node::Node;

use super::table;
use crate::meaning::Meaning;

/// A setting that decides whether the work stops when the client may have lost its lock.
#[derive(Clone, Debug)]
pub struct Stopping {
    /// The setting with its current value, as `--set` takes it.
    pub setting: String,
    /// Whether the work stops with this value.
    pub stops: bool,
}

/// Spells a value as `--set` takes it. A duration of zero becomes `0`, whatever its unit.
pub(crate) fn word(value: &Node) -> String {
    match value.text() {
        Some(text) if matches!(duration::parse(text), Ok(0)) => "0".to_owned(),
        Some(text) => text.to_owned(),
        None => value.value.written(),
    }
}

/// The value of the key `work`.
pub(crate) fn longest(root: &Node) -> Option<String> {
    table::parameter(root, name(root)).map(word)
}

/// The key `stops` of `[storage]` lists settings, each of which makes the work stop. Returns the
/// first of these settings that is in effect. If none is in effect, returns the first listed
/// parameter with its current value.
pub(crate) fn stopping(root: &Node) -> Option<Stopping> {
    let wanted = table::settings(root, "stops").ok()?;
    let all = wanted.iter().filter_map(|wanted| {
        let value = table::parameter(root, &wanted.key)?;
        Some(Stopping {
            setting: format!("{}={}", wanted.key, word(value)),
            stops: Meaning::of(value) == Meaning::of(&wanted.node),
        })
    });
    all.min_by_key(|stopping| !stopping.stops)
}

/// The name of the parameter that the key `work` sets. The table `[storage]` can give it another
/// name.
fn name(root: &Node) -> &str {
    table::parameter_for(root, "work").unwrap_or("work")
}

/// The value of the work's parameter, if it is `any`.
fn unbounded(root: &Node) -> Option<&Node> {
    root.get("storage")?;
    let value = root.get("parameter")?.get(name(root))?.get("value")?;
    (value.text() == Some("any")).then_some(value)
}

/// Whether `key` is the work's parameter, and its value is `any`.
pub(crate) fn is_unbounded(root: &Node, key: &str) -> bool {
    key == name(root) && unbounded(root).is_some()
}

/// If the work's parameter is `any`, returns the document without that parameter, so that code
/// which needs a bound on the work is an error.
pub(crate) fn without_parameter(root: &Node) -> Option<Node> {
    unbounded(root)?;
    let mut changed = root.clone();
    let parameters = changed.get_mut("parameter")?.table_mut()?;
    parameters.entries.retain(|entry| entry.key != name(root));
    Some(changed)
}
