//! Reads `[clock]` and `[clock.NAME]`: offsets, drift rates and jumps. Rates are reduced to lowest
//! terms.

use fencepost_language::document::SpecError;
use fencepost_language::document::fields::{Field, Fields};
use fencepost_language::document::node::{Entry, Node, Value};
use fencepost_language::document::wording::{did_you_mean, listed, quoted};
use fencepost_language::program::clocks::Rate;
use fencepost_language::resolve::declaration::{ClockDecl, JumpDecl, Offset};

use super::Reader;
use super::adversary::pausable;
use crate::keys;

pub(super) fn read(reader: &mut Reader<'_>, fields: &Fields<'_>) {
    let Some(field) = fields.optional("clock") else {
        return;
    };
    let entries = reader.entries(&field);
    let is_own = |entry: &&Entry| keys::CLOCK.iter().any(|key| key.name == entry.key);
    let own: Vec<&Entry> = entries.iter().filter(is_own).collect();
    clocks(reader, None, &field, &own);
    for entry in entries.iter().filter(|entry| !is_own(entry)) {
        let services = reader.decl.services.iter();
        let services = services.map(|service| service.name.as_str());
        let known: Vec<&str> = services.chain(pausable(reader)).collect();
        if !known.contains(&entry.key.as_str()) {
            let error = unknown(entry, &known);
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

fn unknown(entry: &Entry, names: &[&str]) -> SpecError {
    let own = keys::CLOCK.iter().map(|key| key.name);
    let allowed: Vec<&str> = own.chain(names.iter().copied()).collect();
    let title = format!("unknown key {} in `clock`", quoted(&entry.key));
    let label = format!("allowed here: {}", listed(&allowed, "and"));
    SpecError::at(&entry.key_place, title, label).help(did_you_mean(&entry.key, allowed))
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
            "rate" => decl.rate = rates(reader, &field).map(|rates| (rates, place)),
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
        // Only `now` can observe an offset, and timed models do not have it.
        _ if reader.times.is_timed() => check_offsets(reader, field).map(|()| Offset::Any),
        Value::List(list) => {
            let max = i16::try_from(*keys::CLOCK_TICKS.end()).unwrap_or(i16::MAX);
            let mut all = Vec::new();
            for node in list {
                let path = field.path.clone();
                let one = Field { path, node };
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
                reader.errors.push(field.must_be("a list with a number"));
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

/// Validates one duration or a list of them, which may be negative.
fn check_offsets(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<()> {
    for node in field
        .node
        .list()
        .unwrap_or(std::slice::from_ref(field.node))
    {
        let mut size = node.clone();
        if let Some(text) = field
            .node
            .list()
            .and(node.text())
            .and_then(|it| it.strip_prefix('-'))
        {
            size.value = Value::Text(text.to_string());
        }
        let path = field.path.clone();
        reader.time(&Field { path, node: &size }, keys::CLOCK_TICKS)?;
    }
    Some(())
}

fn rates(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<Vec<Rate>> {
    let nodes = match &field.node.value {
        Value::List(list) => list.as_slice(),
        _ => std::slice::from_ref(field.node),
    };
    let mut rates: Vec<Rate> = Vec::new();
    for node in nodes {
        let path = field.path.clone();
        let rate = rate(reader, &Field { path, node })?;
        if !rates.contains(&rate) {
            rates.push(rate);
        }
    }
    let phases = match reader.times.is_timed() {
        true => rates.len(),
        false => rates.iter().map(|rate| usize::from(rate.of)).sum(),
    };
    if rates.is_empty() || phases > MAX_PHASES {
        let allowed = "a list of one rate or a few, such as `[\"7/8\", \"1\", \"9/8\"]`";
        reader.errors.push(field.must_be(allowed));
        return None;
    }
    Some(rates)
}

/// The initial phase is one nondeterministic choice, which has at most 255 options.
const MAX_PHASES: usize = 255;

/// `"9/8"`, `1`, `"speed/8"`: both sides may be parameters.
fn rate(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<Rate> {
    let range = if reader.times.is_timed() {
        keys::TIMED_RATE
    } else {
        keys::RATE
    };
    let allowed = format!(
        "a rate such as `\"9/8\"`, with numbers from {} to {}",
        range.start(),
        range.end()
    );
    let text = match &field.node.value {
        Value::Whole(number) => number.to_string(),
        Value::Text(text) => text.clone(),
        _ => {
            reader.errors.push(field.must_be(&allowed));
            return None;
        }
    };
    let (own, of) = text.split_once('/').unwrap_or((&text, "1"));
    let mut part = |text: &str| {
        let node = Node {
            value: Value::Text(text.trim().to_string()),
            ..field.node.clone()
        };
        let path = field.path.clone();
        let value = reader.value(&Field { path, node: &node })?;
        let value = u16::try_from(value).ok();
        let value = value.filter(|value| range.contains(value));
        if value.is_none() {
            reader.errors.push(field.must_be(&allowed));
        }
        value
    };
    let (own, of) = (part(own)?, part(of)?);
    let common = common_divisor(own, of);
    Some(Rate {
        own: own / common,
        of: of / common,
    })
}

fn common_divisor(one: u16, other: u16) -> u16 {
    match other {
        0 => one,
        _ => common_divisor(other, one % other),
    }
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
        let title = format!("{} needs a distance", quoted(&field.path));
        let label = "`ahead` or `back` is missing";
        let error = SpecError::at(&field.node.place, title, label);
        let help = "add for example `ahead = 3`";
        reader.errors.push(error.help([help]));
        return None;
    }
    let times = fields.required("times");
    let times = times.and_then(|field| field.bound(keys::JUMPS));
    let times = reader.errors.take(times)?;
    Some(JumpDecl { ahead, back, times })
}
