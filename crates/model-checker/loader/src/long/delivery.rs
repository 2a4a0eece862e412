//! Reads the delivery keys of `[network]` and `[network.SERVICE]`: `delay`, `under-way` and
//! `reorder`.
//!
//! The settings of a service override the global settings. An unbounded delay needs `under-way`,
//! the bound on messages in flight, to keep the state space finite. A *timed* model has real
//! durations, and any other model counts time in *ticks*.

use std::ops::Range;

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node, Value};
use fencepost_document::wording::quoted;
use fencepost_language::program::Delay;

use super::reader::Reader;
use crate::{keys, times};

const DELAY: &str = keys::DELIVERY[0];
const IN_FLIGHT: &str = keys::DELIVERY[1];
const REORDER: &str = keys::DELIVERY[2];

pub(super) fn read(reader: &mut Reader<'_>, entries: &[Entry]) {
    let all = 0..reader.decl.services.len();
    of_services(reader, entries, all, "network");
    for entry in entries {
        let mut services = reader.decl.services.iter();
        let number = services.position(|service| service.name == entry.key);
        if let (Some(number), Value::Table(table)) = (number, &entry.node.value) {
            let path = format!("network.{}", entry.key);
            of_services(reader, &table.entries, number..number + 1, &path);
        }
    }
    let is_open = |delay: Delay| delay.endless && delay.under_way.is_none();
    let mut services = reader.decl.services.iter();
    if let Some(service) = services.find(|it| it.delay.is_some_and(is_open))
        && let Some(entry) = delay_entry(entries, &service.name)
    {
        let title =
            "a delay without a maximum requires a limit on the number of messages in flight";
        let error = SpecError::at(&entry.node.place, title, "`under-way` is missing");
        let help = "add for example `under-way = 2`, which is the largest number of messages in \
             flight from one thread to one server";
        reader.errors.push(error.help([help]));
    }
}

/// The `delay` entry that applies to a service.
fn delay_entry<'a>(entries: &'a [Entry], service: &str) -> Option<&'a Entry> {
    let named = |key: &str| entries.iter().find(|entry| entry.key == key);
    let own = named(service).and_then(|it| it.node.entry(DELAY));
    own.or(named(DELAY))
}

/// Applies the delivery keys among `entries` to the services whose indices are in `of`. `table` is
/// the path of the entries' table, for error messages.
fn of_services(reader: &mut Reader<'_>, entries: &[Entry], of: Range<usize>, table: &str) {
    let named = |key: &str| entries.iter().find(|entry| entry.key == key);
    if let Some(entry) = named(DELAY)
        && let Some(delay) = delay(reader, entry, format!("{table}.{DELAY}"))
    {
        for service in &mut reader.decl.services[of.clone()] {
            // A new delay keeps the `reorder` and `under-way` that the service has inherited from
            // `[network]`.
            let before = service.delay;
            service.delay = delay.map(|delay| Delay {
                reorders: before.is_some_and(|delay| delay.reorders),
                under_way: before.and_then(|delay| delay.under_way),
                ..delay
            });
        }
    }
    if let Some(entry) = named(IN_FLIGHT) {
        let path = format!("{table}.{IN_FLIGHT}");
        let node = &entry.node;
        let max = reader.number(&Field { path, node }, keys::IN_FLIGHT);
        // An invalid value is replaced by 1, so that the key is not also reported as missing.
        let max = max.and_then(|max| u8::try_from(max).ok()).unwrap_or(1);
        let services = reader.decl.services[of.clone()].iter_mut();
        let delays = services.filter_map(|service| service.delay.as_mut());
        // This sets the limit for each service that has a delay. It is an error if no service has a
        // delay.
        if delays.map(|delay| delay.under_way = Some(max)).count() == 0 {
            reader.errors.push(needs_delay(entry, table));
        }
    }
    if let Some(entry) = named(REORDER) {
        let field = Field {
            path: format!("{table}.{REORDER}"),
            node: &entry.node,
        };
        let Some(reorders) = reader.errors.take(field.flag()) else {
            return;
        };
        let services = reader.decl.services[of].iter_mut();
        let delays = services.filter_map(|service| service.delay.as_mut());
        let changed = delays.map(|delay| delay.reorders = reorders).count();
        if changed == 0 && reorders {
            reader.errors.push(needs_delay(entry, table));
        }
    }
}

pub(super) fn needs_delay(entry: &Entry, table: &str) -> SpecError {
    let title = format!("{} requires a message delay", quoted(&entry.key));
    let label = "without a delay, every call gets its response immediately";
    let help = format!("write for example `delay = [1, 2]` in `[{table}]`");
    SpecError::at(&entry.key_place, title, label).help([help])
}

/// The error for `[1, "any"]`.
fn unbounded_range(max: &Node) -> SpecError {
    let title = "the maximum delay must be a number of ticks";
    SpecError::at(&max.place, title, "`any` is not allowed here").help([
        "write a number, as in `delay = [1, 8]`; for a delay without a maximum, write `delay = \
         \"any\"` and `under-way = 2`",
    ])
}

/// Reads a `delay`, which is a range such as `[1, 2]`, an exact time such as `2`, `"any"` or `"none"`. Returns `Some(None)` for
/// `"none"`, and `None` after an error.
#[allow(clippy::option_option, reason = "an absent delay is not an error")]
fn delay(reader: &mut Reader<'_>, entry: &Entry, path: String) -> Option<Option<Delay>> {
    let node = &entry.node;
    let field = Field { path, node };
    if matches!(&node.value, Value::Text(word) if word == "none") {
        return Some(None);
    }
    if matches!(&node.value, Value::Text(word) if word == "any") {
        // The shortest delay in a model that counts ticks is one tick.
        let min = if reader.times.is_timed() { 0 } else { 1 };
        return Some(Some(Delay {
            endless: true,
            ..Delay::new(min, min)
        }));
    }
    let (min, max) = match &node.value {
        _ if node.whole().is_some() => (node, node),
        Value::Text(_) if reader.times.is_timed() || times::has_unit(node) => (node, node),
        Value::List(list) if list.len() == 2 => (&list[0], &list[1]),
        _ => {
            let wanted = "`\"none\"`, `\"any\"`, a number of ticks, or a minimum and a maximum number, such as \
                          `[1, 2]`";
            reader.errors.push(field.must_be(wanted));
            return None;
        }
    };
    if matches!(&max.value, Value::Text(word) if word == "any") {
        reader.errors.push(unbounded_range(max));
        return None;
    }
    let mut ticks = |node| {
        let path = field.path.clone();
        reader.time(&Field { path, node }, keys::DELAY)
    };
    let (min, max) = (ticks(min)?, ticks(max)?);
    if reader.times.length(max) < reader.times.length(min) {
        let [min, max] = [min, max].map(|time| reader.times.in_toml(time));
        let title = "the minimum delay exceeds the maximum";
        let error = SpecError::at(&node.place, title, format!("write `[{max}, {min}]`"));
        reader.errors.push(error);
        return None;
    }
    Some(Some(Delay::new(min, max)))
}
