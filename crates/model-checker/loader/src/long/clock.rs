//! Reads `[clock]` and `[clock.NAME]`: offsets, rates and jumps.
//!
//! The *offset* is how far a clock is ahead or behind, the *rate* is its speed relative to true time, and a *jump* is a sudden
//! change of its reading. `[clock]` sets the defaults, and `[clock.NAME]` applies to the named machine.

use fencepost_document::SpecError;
use fencepost_document::fields::{Field, Fields};
use fencepost_document::help::{Change, Help};
use fencepost_document::node::{Entry, Value};
use fencepost_document::wording::quoted;
use fencepost_language::resolve::declaration::{ClockDecl, JumpDecl, Offset};

use super::adversary::machines;
use super::reader::unknown_key;
use super::{Reader, rate};
use crate::keys;

pub(super) fn read(reader: &mut Reader<'_>, fields: &Fields<'_>) {
    let Some(field) = fields.optional("clock") else {
        return;
    };
    let entries = reader.entries(&field);
    // Distinguish the keys of `[clock]` itself from the tables `[clock.NAME]`. A service or a client can be named `drift`, so a
    // table with that name is not the key `drift`.
    let is_own = |entry: &&Entry| {
        keys::CLOCK.iter().any(|key| key.name == entry.key)
            && (entry.key != "drift" || entry.node.table().is_none())
    };
    let own: Vec<&Entry> = entries.iter().filter(is_own).collect();
    clocks(reader, None, &field, &own);
    for entry in entries.iter().filter(|entry| !is_own(entry)) {
        let known = machines(reader);
        if !known.contains(&entry.key.as_str()) {
            let allowed = Vec::from_iter(keys::CLOCK.iter().map(|key| key.name).chain(known));
            let error = unknown_key(entry, "clock", &allowed);
            reader.errors.push(error);
            continue;
        }
        let field = Field {
            path: format!("clock.{}", entry.key),
            node: &entry.node,
        };
        let Some(fields) = reader.fields(&field.path, field.node, keys::CLOCK) else {
            continue;
        };
        let keys = keys::CLOCK.iter().filter_map(|key| fields.entry(key.name));
        let own: Vec<&Entry> = keys.collect();
        clocks(reader, Some(entry.key.clone()), &field, &own);
    }
}

fn clocks(reader: &mut Reader<'_>, of: Option<String>, table: &Field<'_>, entries: &[&Entry]) {
    let mut decl = ClockDecl {
        of,
        offset: None,
        rate: None,
        jump: None,
        place: reader.place(&table.node.place),
    };
    for entry in entries {
        let field = Field {
            path: format!("{}.{}", table.path, entry.key),
            node: &entry.node,
        };
        let place = reader.place(&entry.key_place);
        match entry.key.as_str() {
            "offset" => decl.offset = offset(reader, &field).map(|offset| (offset, place)),
            "rate" | "drift" if decl.rate.is_some() => {
                let title = format!("{} has both `rate` and `drift`", quoted(&table.path));
                let error = SpecError::at(
                    &entry.key_place,
                    title,
                    "both keys set the speed of the clocks",
                );
                reader
                    .errors
                    .push(error.help(["remove one of the two keys"]));
            }
            "rate" => decl.rate = rate::listed(reader, &field).map(|rates| (rates, place)),
            "drift" => decl.rate = rate::of_drift(reader, &field).map(|rates| (rates, place)),
            _ => decl.jump = jump(reader, &field).map(|jump| (jump, place)),
        }
    }
    if decl.offset.is_some() || decl.rate.is_some() || decl.jump.is_some() {
        reader.decl.adversary.clocks.push(decl);
    }
}

fn offset(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<Offset> {
    match &field.node.value {
        Value::Text(word) if word == "any" => Some(Offset::Any),
        Value::List(list) => {
            let max = i16::try_from(*keys::CLOCK_TICKS.end()).unwrap_or(i16::MAX);
            let mut all = Vec::new();
            for node in list {
                let path = field.path.clone();
                let one = Field { path, node };
                if reader.times.is_timed() {
                    all.push(signed_duration(reader, &one)?);
                    continue;
                }
                let value = reader.value(&one)?;
                let value = i16::try_from(value).ok();
                let Some(value) = value.filter(|value| (-max..=max).contains(value)) else {
                    let allowed = format!("whole numbers from -{max} to {max}");
                    reader.errors.push(one.must_be(&allowed));
                    return None;
                };
                all.push(value);
            }
            if all.is_empty() {
                reader
                    .errors
                    .push(field.must_be("a list of at least one number"));
                return None;
            }
            all.sort_unstable();
            all.dedup();
            Some(Offset::OneOf(all))
        }
        _ => {
            let number = reader.time(field, keys::CLOCK_TICKS);
            number.map(Offset::Apart)
        }
    }
}

/// Reads a duration that may be negative. Returns its index in the model's list of durations, negated if the duration is negative.
fn signed_duration(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<i16> {
    let mut size = field.node.clone();
    let negated = field.node.text().and_then(|it| it.strip_prefix('-'));
    if let Some(text) = negated {
        size.value = Value::Text(text.to_string());
    }
    let path = field.path.clone();
    let index = reader.time(&Field { path, node: &size }, keys::CLOCK_TICKS)?;
    Some(index.cast_signed() * if negated.is_some() { -1 } else { 1 })
}

fn jump(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<JumpDecl> {
    let fields = reader.fields(&field.path, field.node, keys::JUMP)?;
    let mut ticks = |key| match fields.optional(key) {
        None => Some(0),
        Some(field) => reader.time(&field, keys::CLOCK_TICKS),
    };
    let (ahead, back) = (ticks("ahead")?, ticks("back")?);
    if (ahead, back) == (0, 0)
        && fields
            .optional("ahead")
            .or(fields.optional("back"))
            .is_none()
    {
        let title = format!("{} must say how far a clock can jump", quoted(&field.path));
        let label = "`ahead` or `back` is missing";
        let error = SpecError::at(&field.node.place, title, label);
        let help = Help::new(Change::AddKey, "add for example `{}`", &["ahead = 3"]);
        reader.errors.push(error.help([help]));
        return None;
    }
    let times = fields.required("times");
    let times = times.and_then(|field| field.bound(keys::JUMPS));
    let times = reader.errors.take(times)?;
    Some(JumpDecl { ahead, back, times })
}
