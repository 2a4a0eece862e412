//! The key `only-fault`, which replaces the faults of a lock by one that every lock can have.

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node, Table, Value};

use super::table;
use crate::settings::derived;

/// A row in the table of a check with a storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the manual lists them by their words")]
pub enum SingleFault {
    None,
    Pause,
    Crash,
    LostRenewals,
    LateRequest,
    LostAnswer,
}

impl SingleFault {
    /// The key of `--set`.
    pub const KEY: &str = "only-fault";

    /// With their values of that key.
    pub const ALL: [(&str, SingleFault); 6] = [
        ("none", SingleFault::None),
        ("pause", SingleFault::Pause),
        ("crash", SingleFault::Crash),
        ("lost-renewals", SingleFault::LostRenewals),
        ("late-request", SingleFault::LateRequest),
        ("lost-answer", SingleFault::LostAnswer),
    ];
}

/// Removes the faults, and returns the settings of the chosen one. Bounded delays stay, and so do
/// the configured pauses for `pause`.
pub(crate) fn replace_faults(root: &mut Node, entry: &Entry) -> Result<Vec<Entry>, SpecError> {
    let field = Field {
        path: entry.key.clone(),
        node: &entry.node,
    };
    let fault = field.choice(&SingleFault::ALL)?;
    let is_on = |node: &Node| {
        let count = node.get("count").unwrap_or(node);
        count.text() != Some("none") && count.whole() != Some(0)
    };
    let has_pauses = retain(root.get_mut("adversary"), &|known| {
        fault == SingleFault::Pause && known.key == "pauses" && is_on(&known.node)
    });
    retain(root.get_mut("clock"), &|_| false);
    retain(root.get_mut("network"), &|known| {
        known.key == "delay" && known.node.text() != Some("any")
    });
    let (any, set) = (Value::Text("any".into()), |key: &str, value| {
        derived(entry, key, value)
    });
    Ok(match fault {
        SingleFault::Pause if !has_pauses => vec![default_pause(entry)],
        SingleFault::None | SingleFault::Pause => Vec::new(),
        SingleFault::Crash => {
            let kinds = root.entries_of("client").iter();
            kinds
                .map(|kind| set(&format!("adversary.{}.crash", kind.key), Value::Whole(1)))
                .collect()
        }
        SingleFault::LostRenewals => {
            let renewal = table::text(root, "renewal")
                .ok_or_else(|| field.error("needs a lock whose `[storage]` names a `renewal`"))?;
            vec![set(&format!("network.{renewal}.loss"), any)]
        }
        SingleFault::LateRequest => {
            vec![
                set("network.store.delay", any),
                set("network.store.under-way", Value::Whole(2)),
            ]
        }
        SingleFault::LostAnswer => vec![set("network.store.lost-answers", Value::Whole(1))],
    })
}

/// Keeps these entries at any depth, and returns whether there are any.
fn retain(node: Option<&mut Node>, keeps: &dyn Fn(&Entry) -> bool) -> bool {
    node.and_then(Node::table_mut).is_some_and(|table| {
        table
            .entries
            .retain_mut(|entry| keeps(entry) || retain(Some(&mut entry.node), keeps));
        !table.entries.is_empty()
    })
}

/// One pause of any length, which outlasts every lease.
pub(crate) fn default_pause(origin: &Entry) -> Entry {
    let entries = vec![
        derived(origin, "count", Value::Whole(1)),
        derived(origin, "length", Value::Text("any".into())),
    ];
    derived(origin, "adversary.pauses", Value::Table(Table { entries }))
}
