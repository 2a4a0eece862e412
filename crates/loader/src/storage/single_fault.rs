//! The key `only-fault`, which replaces the faults of a lock by one that every lock can have.

use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node, Table, Value};
use fencepost_document::{SpecError, duration};

use super::table;
use crate::settings::derived;

/// The messages in flight to the store for each client, if they can take any time.
pub(crate) const LATE_MESSAGES: u8 = 2;

/// What a model with a storage says about the rows of its table.
#[derive(Clone, Copy, Debug, Default)]
pub struct StorageFaults {
    /// The value of `only-fault`.
    pub only: Option<SingleFault>,
    /// Whether the restart of the lock service is modelled.
    pub has_restart: bool,
}

/// A row in the table of a check with a storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the manual lists them by their words")]
pub enum SingleFault {
    None,
    Pause,
    Crash,
    CutOff,
    Restart,
    LateRequest,
    LostAnswer,
    /// A part of `CutOff`, without a row of its own.
    LostRenewals,
}

impl SingleFault {
    /// The key of `--set`.
    pub const KEY: &str = "only-fault";

    /// Those of the table, with their values of that key.
    pub const ROWS: [(&str, SingleFault); 7] = [
        ("none", SingleFault::None),
        ("pause", SingleFault::Pause),
        ("crash", SingleFault::Crash),
        ("cut-off", SingleFault::CutOff),
        ("restart", SingleFault::Restart),
        ("late-request", SingleFault::LateRequest),
        ("lost-answer", SingleFault::LostAnswer),
    ];

    fn of(entry: &Entry) -> Result<SingleFault, SpecError> {
        let older = [("lost-renewals", SingleFault::LostRenewals)];
        field(entry).choice(&[&SingleFault::ROWS[..], &older].concat())
    }
}

fn field(entry: &Entry) -> Field<'_> {
    Field {
        path: entry.key.clone(),
        node: &entry.node,
    }
}

/// The fault that has replaced the model's own.
pub(crate) fn chosen(root: &Node) -> Option<SingleFault> {
    SingleFault::of(root.get("storage")?.entry(SingleFault::KEY)?).ok()
}

/// The key in `[adversary]` for the restart of the lock service, or what the model lacks for that.
pub(crate) fn restart(root: &Node) -> Result<&str, String> {
    let is_off = |flag: &&str| {
        table::parameter(root, flag).is_none_or(|value| !matches!(value.value, Value::Flag(true)))
    };
    match (
        table::text(root, "restart"),
        table::text(root, "restart-if").filter(is_off),
    ) {
        (None, _) => Err("a lock whose `[storage]` names a `restart`".to_owned()),
        (_, Some(flag)) => Err(format!(
            "`{flag}=true` before it, without which nothing is forgotten"
        )),
        (Some(key), None) => Ok(key),
    }
}

fn storage_delay(root: &Node) -> Option<&Node> {
    let stated = [super::DELAY_IN_FULL, "network.delay"]
        .into_iter()
        .find_map(|key| key.split('.').try_fold(root, Node::get));
    stated.filter(|delay| delay.text() != Some("none"))
}

/// A delay of one step, if the storage has none. In ticks, the shortest delay would double the work.
fn write_time(root: &Node, origin: &Entry) -> Option<Entry> {
    let step = root.get("time")?.get("step")?;
    storage_delay(root)
        .is_none()
        .then(|| derived(origin, super::DELAY, step.value.clone()))
}

/// For `crash`, the nanoseconds that a process needs to come back: longer than its write takes, unless that is
/// a second or more. No real process is quick enough to take the lock again and overtake a prompt write.
pub(crate) fn start_up_time(root: &Node) -> Option<i64> {
    const SECOND: i64 = 1_000_000_000;
    root.get("time")?;
    let delay = storage_delay(root).filter(|_| chosen(root) == Some(SingleFault::Crash))?;
    let longest = delay.list().and_then(<[Node]>::last).unwrap_or(delay);
    let longest = longest.text().and_then(|text| duration::parse(text).ok());
    Some(longest.map_or(SECOND, |time| time.saturating_mul(2).min(SECOND)))
}

/// Removes the faults, and returns the settings of the chosen one. Bounded delays stay, and so do
/// the configured pauses for `pause`.
pub(crate) fn replace_faults(root: &mut Node, entry: &Entry) -> Result<Vec<Entry>, SpecError> {
    let (fault, field) = (SingleFault::of(entry)?, field(entry));
    table::record(root, entry);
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
                .chain(write_time(root, entry))
                .collect()
        }
        SingleFault::CutOff => {
            let services = root.entries_of("service").iter();
            let of_lock = services.filter(|service| service.key != super::SERVICE);
            let both = |service: &Entry| {
                ["loss", "lost-answers"]
                    .map(|kind| set(&format!("network.{}.{kind}", service.key), any.clone()))
            };
            let reset = table::text(root, "cut-off")
                .map(|key| set(&format!("adversary.{key}"), Value::Whole(1)));
            of_lock.flat_map(both).chain(reset).collect()
        }
        SingleFault::Restart => {
            let key = restart(root).map_err(|lacking| field.error(&format!("needs {lacking}")))?;
            vec![set(&format!("adversary.{key}"), Value::Whole(1))]
        }
        SingleFault::LostRenewals => {
            let renewal = table::text(root, "renewal")
                .ok_or_else(|| field.error("needs a lock whose `[storage]` names a `renewal`"))?;
            vec![set(&format!("network.{renewal}.loss"), any)]
        }
        SingleFault::LateRequest => {
            vec![
                set("network.store.delay", any),
                set(
                    "network.store.under-way",
                    Value::Whole(LATE_MESSAGES.into()),
                ),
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
