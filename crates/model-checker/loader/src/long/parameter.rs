//! Reads `[parameter]`, and the parameters of client copies and library components.
//!
//! A *parameter* is a named constant that code can use. A *choice* is a parameter whose value is one of a list of words.
//! `Constant::Word` stores that word, and also stores a fraction or a duration as text. A *copy* is one of several clients with the
//! same code, and a *component* is a program from the library, which `use` selects.

use fencepost_document::fields::{Field, Fields};
use fencepost_document::keys::Key;
use fencepost_document::node::{Node, Value};
use fencepost_document::wording::{did_you_mean, listed};
use fencepost_document::{SpecError, duration};
use fencepost_language::resolve::declaration::{Constant, Parameter};
use fencepost_language::settings::amount::Amount;

use super::reader::{Reader, name};
use crate::library::{EXPIRY, MAX_PARAMETER, TTL};
use crate::{keys, times};

pub(super) fn read_all(reader: &mut Reader<'_>, fields: &Fields<'_>) {
    let Some(field) = fields.optional("parameter") else {
        return;
    };
    for entry in reader.entries(&field) {
        let name = name("a parameter", entry);
        let field = Field {
            path: entry.key.clone(),
            node: &entry.node,
        };
        let parameter = read(reader, &field);
        if let Some(name) = reader.errors.take(name) {
            reader.decl.parameters.push(Parameter { name, ..parameter });
        }
    }
}

/// Reads one parameter. An invalid parameter gets the placeholder value 1.
fn read(reader: &mut Reader<'_>, field: &Field<'_>) -> Parameter {
    let place = reader.place(&field.node.place);
    let (value, one_of) = match &field.node.value {
        Value::Table(_) => {
            choice(reader, field).map_or((None, None), |(value, one_of)| (Some(value), one_of))
        }
        _ => (constant(reader, field), None),
    };
    // This is a choice whose list of words is invalid.
    let lacks_words = matches!((&value, &one_of), (Some(word @ Constant::Word(_)), None) if word.amount().is_none());
    Parameter {
        name: field.path.clone(),
        // Do not also report an invalid parameter as unused.
        used: value.is_none() || lacks_words || !reader.as_written,
        value: value.unwrap_or(Constant::Number(1)),
        one_of,
        place,
    }
}

fn constant(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<Constant> {
    let Some(text) = field.node.text().filter(|_| times::has_unit(field.node)) else {
        return reader.errors.take(number_or_flag(field));
    };
    let value = match duration::parse(text) {
        Ok(nanos) if reader.times.is_timed() => Ok(Constant::of_duration(nanos)),
        Ok(_) => Err(times::needs_step(field)),
        Err(cause) => Err(times::invalid(field, &cause)),
    };
    reader.errors.take(value)
}

fn number_or_flag(field: &Field<'_>) -> Result<Constant, SpecError> {
    match (field.node.whole(), &field.node.value) {
        (Some(number), _) if i32::try_from(number).is_ok() => Ok(Constant::Number(number)),
        (_, Value::Flag(flag)) => Ok(Constant::YesNo(*flag)),
        (_, Value::Number(text) | Value::Text(text)) if field.node.fraction().is_some() => {
            Ok(Constant::Word(text.trim().to_string()))
        }
        _ => Err(field
            .must_be("a whole number, a positive fraction, `true`, `false`, or a choice")
            .help(a_choice(field.node))),
    }
}

fn a_choice(node: &Node) -> Option<String> {
    let word = node.text().filter(|_| node.whole().is_none())?;
    Some(format!(
        "to use a word as a value, list the allowed words: {{ value = \"{word}\", one-of = \
         [\"{word}\", …] }}"
    ))
}

/// Reads a parameter that is a table, such as `{ value = "off", one-of = ["off", "on"] }`. Returns its value and its allowed words.
fn choice(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<(Constant, Option<Vec<String>>)> {
    let fields = reader.fields(&field.path, field.node, keys::CHOICE)?;
    let value = reader.errors.take(fields.required("value"))?;
    // Only validated here: `settings::is_configurable` reads it.
    if let Some(field) = fields.optional("configurable") {
        reader.errors.take(field.flag());
    }
    let Some(list) = fields.optional("one-of") else {
        let value = constant(reader, &value)?;
        return Some((value, None));
    };
    let Some(words) = reader.errors.take(words(&list)) else {
        // Without a valid word list, suppress errors about its uses.
        let word = value.node.text().unwrap_or_default();
        return Some((Constant::Word(word.to_string()), None));
    };
    let chosen = reader.errors.take(one_of(&value, &words));
    let chosen = chosen.or_else(|| words.first().cloned())?;
    Some((Constant::Word(chosen), Some(words)))
}

fn words(field: &Field<'_>) -> Result<Vec<String>, SpecError> {
    let nodes = field.list("words")?;
    let mut words = Vec::new();
    for node in nodes {
        let path = field.path.clone();
        let word = Field { path, node }.text()?;
        let word = super::reader::name_at("a choice", word, &node.place)?;
        if words.contains(&word) {
            let title = format!("`{word}` appears twice in `{}`", field.path);
            return Err(SpecError::at(&node.place, title, "remove this duplicate"));
        }
        words.push(word);
    }
    if words.is_empty() {
        return Err(field.must_be("a list of at least one word"));
    }
    Ok(words)
}

pub(super) fn one_of(field: &Field<'_>, words: &[String]) -> Result<String, SpecError> {
    let chosen = field.node.text().unwrap_or_default();
    if words.iter().any(|word| word == chosen) {
        return Ok(chosen.to_string());
    }
    let help = did_you_mean(chosen, words).filter(|_| !chosen.is_empty());
    Err(field.must_be(&listed(words, "or")).help(help))
}

/// Reads a parameter of one client copy.
pub(super) fn own(reader: &mut Reader<'_>, field: &Field<'_>, name: &str) -> Option<Parameter> {
    let place = reader.place(&field.node.place);
    let known = reader
        .decl
        .parameters
        .iter()
        .find(|known| known.name == name);
    let words = known.and_then(|known| known.one_of.clone());
    let value = match (&field.node.value, &words) {
        (Value::Text(_), Some(words)) => {
            let word = reader.errors.take(one_of(field, words));
            Constant::Word(word.or_else(|| words.first().cloned())?)
        }
        (Value::Text(_), None) if field.node.fraction().is_none() => match reader.amount(field) {
            Some(Amount::Number(_)) => Constant::Number(reader.value(field).unwrap_or(1)),
            Some(Amount::Duration(_)) => evaluated_duration(reader, field)?,
            None => Constant::Number(1),
        },
        _ => constant(reader, field)?,
    };
    Some(Parameter {
        name: name.to_string(),
        value,
        one_of: words,
        place,
        used: !reader.as_written,
    })
}

/// Reads the parameters of a library component from the table that uses the component. A missing parameter gets its default.
pub(super) fn of_component(
    reader: &mut Reader<'_>,
    fields: &Fields<'_>,
    component: &crate::library::Component,
) -> Vec<Parameter> {
    let wanted = component.parameters.iter();
    let parameters: Vec<Parameter> = wanted
        .map(|wanted| {
            let Key { name, .. } = wanted.key;
            let field = if !wanted.is_always_required() {
                fields.optional(name)
            } else {
                reader.errors.take(fields.required(name))
            };
            let default = wanted.default.or(wanted.one_of.first().copied());
            let value = field
                .as_ref()
                .and_then(|field| component_argument(reader, field, wanted.one_of))
                .unwrap_or_else(|| match default {
                    Some(word) => Constant::Word(word.to_string()),
                    None => Constant::Number(1),
                });
            let place =
                field.map_or_else(|| fields.place().clone(), |field| field.node.place.clone());
            Parameter {
                name: name.to_string(),
                value,
                one_of: (!wanted.one_of.is_empty())
                    .then(|| wanted.one_of.iter().map(ToString::to_string).collect()),
                place: reader.place(&place),
                used: true,
            }
        })
        .collect();
    // A lease that expires by the clock needs a `ttl`.
    let clock = Constant::Word("clock".to_owned());
    if parameters
        .iter()
        .any(|it| it.name == EXPIRY.key.name && it.value == clock)
    {
        reader.errors.take(fields.required(TTL.key.name));
    }
    parameters
}

/// A component argument: an expression, an allowed word, or the name of a choice parameter.
fn component_argument(
    reader: &mut Reader<'_>,
    field: &Field<'_>,
    words: &[&str],
) -> Option<Constant> {
    if words.is_empty() && reader.times.is_timed() {
        return evaluated_duration(reader, field);
    }
    if words.is_empty() {
        let number = reader.number(field, 0..=MAX_PARAMETER)?;
        return Some(Constant::Number(i64::from(number)));
    }
    let given = field.node.text().unwrap_or_default();
    // `writes` is another name for the fencing rule `on`.
    let is_allowed = |word: &str| word == "writes" || words.contains(&word);
    let parameters = &mut reader.decl.parameters;
    // A word that is both allowed and the name of a parameter means the parameter only if the parameter's value is allowed too.
    let word = match parameters.iter_mut().find(|known| known.name == given) {
        Some(Parameter {
            value: Constant::Word(word),
            used,
            ..
        }) if !is_allowed(given) || is_allowed(word) => {
            *used = true;
            word.clone()
        }
        _ => given.to_string(),
    };
    let word = if word == "writes" { "on" } else { &word };
    let known = words.iter().find(|known| **known == word);
    if known.is_none() {
        let help = did_you_mean(given, words).filter(|_| !given.is_empty());
        let error = field.must_be(&listed(words, "or")).help(help);
        reader.errors.push(error);
    }
    known.map(|word| Constant::Word((*word).to_string()))
}

fn evaluated_duration(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<Constant> {
    let nanos = reader.times.nanos(field, &mut reader.decl.parameters);
    reader.errors.take(nanos).map(Constant::of_duration)
}

pub(super) fn any_has_unit(root: &Node) -> bool {
    let mut parameters = root.entries_of("parameter").iter();
    parameters.any(|entry| times::has_unit(&entry.node))
}
