//! The parameters that describe the work. With `work = "any"`, it can take any time, and the code
//! tests for that with `if work is unbounded`.

use fencepost_document::duration;
use fencepost_document::node::Node;

use super::table;
use crate::meaning::Meaning;

/// A setting that decides whether the work stops when its lock is in doubt.
#[derive(Clone, Debug)]
pub struct Stopping {
    /// As `--set` takes it.
    pub setting: String,
    /// Whether the work stops with it.
    pub stops: bool,
}

/// As `--set` takes it. Any zero becomes 0.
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

/// The first parameter of `stops` that makes the work stop, or else its first.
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

fn name(root: &Node) -> &str {
    table::parameter_for(root, "work").unwrap_or("work")
}

/// The value of the work's parameter, if it is `any`.
fn unbounded(root: &Node) -> Option<&Node> {
    root.get("storage")?;
    let value = root.get("parameter")?.get(name(root))?.get("value")?;
    (value.text() == Some("any")).then_some(value)
}

/// Whether the key is that parameter.
pub(crate) fn is_unbounded(root: &Node, key: &str) -> bool {
    key == name(root) && unbounded(root).is_some()
}

/// The document without that parameter, so that code which needs a bound is an error.
pub(crate) fn without_parameter(root: &Node) -> Option<Node> {
    unbounded(root)?;
    let mut changed = root.clone();
    let parameters = changed.get_mut("parameter")?.table_mut()?;
    parameters.entries.retain(|entry| entry.key != name(root));
    Some(changed)
}
