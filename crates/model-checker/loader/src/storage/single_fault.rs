//! The key `only-fault`, which replaces the faults of a lock's model with a single standard fault that every lock can have.
//!
//! With `--storage`, `check` prints a table that has one *row* for each standard fault. If `only-fault` lists several faults, the
//! model gets the first fault, and the table decides the others.
//!
//! The *work* is the library procedure with which a client reads and writes the storage. A client is *cut off* if its messages to
//! and from the lock service are lost or late. A model counts time in *ticks*, unless it has a `[time]` table for real durations.
//! `derived(origin, key, value)` makes a new setting whose errors point to the place of `origin`.

use std::collections::BTreeSet;

use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node, Table, Value};
use fencepost_document::{SpecError, duration};
use fencepost_language::settings::Override;

use super::table;
use crate::code::names;
use crate::settings::{VARIANT_LAYER, derived};

/// The number of messages that can be in flight on one connection, if messages can be late.
pub(crate) const LATE_MESSAGES: u8 = 2;

/// The longest delay of a client that is cut off. Linux resends for about this long, and then the message is lost.
const LONGEST_RESEND: &str = "15m";

/// The longest delay of a client that is cut off, in ticks. It is used for a service that sends notifications and therefore needs
/// a bound.
const LONGEST_RESEND_TICKS: i64 = 8;

/// What a model with a storage says about the rows of its table.
#[derive(Clone, Debug, Default)]
pub struct StorageFaults {
    /// The fault that has replaced the model's own.
    pub only: Option<SingleFault>,
    /// The values of `only-fault`.
    pub named: Vec<SingleFault>,
    /// Whether the restart of the lock service is modelled.
    pub has_restart: bool,
    /// What the model assumes of that restart.
    pub restart_bound: Option<String>,
    /// Whether the library's work comes back from a crash only after its write has landed.
    pub has_slow_start_up: bool,
}

impl StorageFaults {
    pub(crate) fn of(root: &Node) -> StorageFaults {
        let named = chosen(root);
        StorageFaults {
            only: named.first().copied(),
            named,
            has_restart: restart(root).is_ok(),
            restart_bound: table::text(root, "restart-bound").map(str::to_owned),
            has_slow_start_up: start_up_time(root).is_some(),
        }
    }

    /// Whether progress helps to decide the check. The row of a fault asks only about the data, since no lock
    /// makes progress under a fault that never ends.
    #[must_use]
    pub fn judges_progress(&self) -> bool {
        matches!(self.only, None | Some(SingleFault::None))
    }

    /// Whether `only-fault` leaves out this row.
    #[must_use]
    pub fn leave_out(&self, fault: SingleFault) -> bool {
        self.only.is_some() && !self.named.contains(&fault)
    }
}

/// A row in the table of a check with a storage, or a part of the row `CutOff`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "the manual lists them by their words")]
pub enum SingleFault {
    None,
    Pause,
    Crash,
    CutOff,
    Restart,
    LateRequest,
    LostAnswer,
    LostRenewals,
    LostMessages,
    LateMessages,
}

impl SingleFault {
    /// The key of `--set`.
    pub const KEY: &str = "only-fault";

    /// The faults that have a row in the table, each with its value of `only-fault`.
    pub const ROWS: [(&str, SingleFault); 7] = [
        ("none", SingleFault::None),
        ("pause", SingleFault::Pause),
        ("crash", SingleFault::Crash),
        ("cut-off", SingleFault::CutOff),
        ("restart", SingleFault::Restart),
        ("late-request", SingleFault::LateRequest),
        ("lost-answer", SingleFault::LostAnswer),
    ];

    /// The parts of `CutOff`, starting with the part that needs the smallest search.
    pub const PARTS_OF_CUT_OFF: [(&str, SingleFault); 3] = [
        ("lost-renewals", SingleFault::LostRenewals),
        ("lost-messages", SingleFault::LostMessages),
        ("late-messages", SingleFault::LateMessages),
    ];

    /// The value of `only-fault` that selects this fault.
    #[must_use]
    pub fn word(self) -> &'static str {
        let mut all = Self::ROWS.into_iter().chain(Self::PARTS_OF_CUT_OFF);
        all.find_map(|(word, fault)| (fault == self).then_some(word))
            .unwrap_or_default()
    }

    /// Whether the option sets `only-fault` to a list of several faults.
    #[must_use]
    pub fn is_list(option: &Override) -> bool {
        option.key() == Self::KEY && Self::all_in(option.entry()).is_ok_and(|all| all.len() > 1)
    }

    /// Whether the model gets this fault from an option `only-fault`.
    pub(super) fn is_chosen_by(self, option: &Override) -> bool {
        Self::all_in(option.entry()).is_ok_and(|all| all[0] == self)
    }

    /// Reads `"pause"`, `"pause,crash"` or a list. The result is not empty, and in the order of the table, but with `none` last.
    fn all_in(entry: &Entry) -> Result<Vec<SingleFault>, SpecError> {
        let nodes = field(entry).items();
        let parts = Self::PARTS_OF_CUT_OFF.iter().filter(|_| nodes.len() == 1);
        let choices = Vec::from_iter(Self::ROWS.iter().chain(parts).copied());
        let read = |node| {
            Field {
                node,
                ..field(entry)
            }
            .choice(&choices)
        };
        let all: BTreeSet<_> = nodes.iter().map(read).collect::<Result<_, _>>()?;
        let mut all = Vec::from_iter(all);
        all.sort_by_key(|fault| *fault == SingleFault::None);
        Ok(all)
    }
}

fn field(entry: &Entry) -> Field<'_> {
    Field {
        path: entry.key.clone(),
        node: &entry.node,
    }
}

/// The faults that `only-fault` names. The list is empty if that key is not set.
fn chosen(root: &Node) -> Vec<SingleFault> {
    let entry = (root.get("storage")).and_then(|table| table.entry(SingleFault::KEY));
    (entry.and_then(|entry| SingleFault::all_in(entry).ok())).unwrap_or_default()
}

/// The key in `[adversary]` for the restart of the lock service, or what the model still needs for a restart.
fn restart(root: &Node) -> Result<&str, String> {
    let is_off = |flag: &&str| {
        table::parameter(root, flag).is_none_or(|value| !matches!(value.value, Value::Flag(true)))
    };
    match (
        table::text(root, "restart"),
        table::text(root, "restart-if").filter(is_off),
    ) {
        (None, _) => Err("a lock whose `[storage]` table has the key `restart`".to_owned()),
        (_, Some(flag)) => Err(format!(
            "`{flag}=true`, because otherwise the lock service does not lose anything in a restart"
        )),
        (Some(key), None) => Ok(key),
    }
}

/// The message delay that applies to the storage, if there is any.
fn storage_delay(root: &Node) -> Option<&Node> {
    let stated = [super::DELAY_IN_FULL, "network.delay"]
        .into_iter()
        .find_map(|key| key.split('.').try_fold(root, Node::get));
    stated.filter(|delay| delay.text() != Some("none"))
}

/// The setting that gives the storage a delay of one step, if it has no delay. A model in ticks does not get this setting, because
/// even the shortest delay would double the duration of the work.
fn write_time(root: &Node, origin: &Entry) -> Option<Entry> {
    let step = root.get("time")?.get("step")?;
    storage_delay(root)
        .is_none()
        .then(|| derived(origin, super::DELAY, step.value.clone()))
}

/// For `crash`, the nanoseconds that a process needs to come back, if its write takes less than a second. No real process
/// is quick enough to overtake such a write. The work spends its first attempt on that time, which would hide a race
/// with a slower write.
pub(crate) fn start_up_time(root: &Node) -> Option<i64> {
    const SECOND: i64 = 1_000_000_000;
    root.get("time")?;
    let delay = storage_delay(root).filter(|_| chosen(root).starts_with(&[SingleFault::Crash]))?;
    let longest = delay.list().and_then(<[Node]>::last).unwrap_or(delay);
    let longest = duration::parse(longest.text()?).ok()?;
    (longest < SECOND).then(|| (2 * longest).min(SECOND))
}

/// Removes the model's faults, and returns the settings of the chosen fault. Bounded delays stay, and so do the configured pauses if
/// the chosen fault is `pause`.
pub(crate) fn replace_faults(
    root: &mut Node,
    entry: &Entry,
    layer: usize,
) -> Result<Vec<Entry>, SpecError> {
    let (named, field) = (SingleFault::all_in(entry)?, field(entry));
    if named.len() > 1 && layer == VARIANT_LAYER {
        return Err(field.error(
            "can name only one fault in a variant, because a variant has one \
                 expected result for each property",
        ));
    }
    let restart = restart(root).map(|key| format!("adversary.{key}"));
    if let (true, Err(lacking)) = (named.contains(&SingleFault::Restart), &restart) {
        return Err(field.error(&format!("needs {lacking}")));
    }
    let fault = named[0];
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
        SingleFault::CutOff => [lost_messages(root, entry), late_messages(root, entry)].concat(),
        SingleFault::LostMessages => lost_messages(root, entry),
        SingleFault::LateMessages => late_messages(root, entry),
        SingleFault::Restart => Vec::from_iter(restart.map(|key| set(&key, Value::Whole(1)))),
        SingleFault::LostRenewals => {
            let renewal = table::text(root, "renewal").ok_or_else(|| {
                field.error("needs a lock whose `[storage]` table has the key `renewal`")
            })?;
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

fn lock_services(root: &Node) -> impl Iterator<Item = &Entry> {
    (root.entries_of("service").iter()).filter(|service| service.key != super::SERVICE)
}

/// The settings that let any request to the lock's services, and any response, be lost. They also enable the fault that the model's
/// `[storage]` table names as `cut-off`.
fn lost_messages(root: &Node, origin: &Entry) -> Vec<Entry> {
    let both = |service: &Entry| {
        ["loss", "lost-answers"].map(|kind| {
            let key = format!("network.{}.{kind}", service.key);
            derived(origin, &key, Value::Text("any".into()))
        })
    };
    let reset = table::text(root, "cut-off")
        .map(|key| derived(origin, &format!("adversary.{key}"), Value::Whole(1)));
    lock_services(root).flat_map(both).chain(reset).collect()
}

/// The settings that let the messages of the lock's services be late, with at most [`LATE_MESSAGES`] messages on one connection.
///
/// TCP resends what a broken network has dropped, so the response that grants a lease can arrive when little of the lease is left.
fn late_messages(root: &Node, origin: &Entry) -> Vec<Entry> {
    let range =
        |ends: [Value; 2]| Value::List(ends.map(|end| derived(origin, "", end).node).into());
    let both = |service: &Entry| {
        let code = service.node.get("code").and_then(Node::text);
        let delay = if root.get("time").is_some() {
            range(["1ms", LONGEST_RESEND].map(|end| Value::Text(end.into())))
        } else if names(code.unwrap_or_default()).any(|(_, name)| name == "notify") {
            range([1, LONGEST_RESEND_TICKS].map(Value::Whole))
        } else {
            Value::Text("any".into())
        };
        [
            ("delay", delay),
            ("under-way", Value::Whole(LATE_MESSAGES.into())),
        ]
        .map(|(key, value)| derived(origin, &format!("network.{}.{key}", service.key), value))
    };
    lock_services(root).flat_map(both).collect()
}

/// Removes all entries at any depth except the entries that satisfy `keeps`. Returns whether any entries are left.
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
