//! Parses a profile file.

use regex::Regex;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::{Definition, Meaning, Rule, Template};
use crate::error::Error;
use crate::event::Op;
use crate::place::Place;
use crate::read::names::{NAMES, OP, index_of};
use crate::read::syntax::line_after;
use crate::time::{FOREVER, Unit};

type Value<'a> = Spanned<DeValue<'a>>;
/// An error has its offset in the file.
type Parsed<T> = Result<T, (usize, String)>;

pub(super) fn parse(file: &str, text: &str) -> Result<Definition, Error> {
    definition(file, text).map_err(|(offset, message)| {
        let line = line_after(1, &text.as_bytes()[..offset.min(text.len())]);
        Error::at(
            Place {
                file: Some(file.to_owned()),
                line,
            },
            message,
        )
    })
}

fn definition(file: &str, text: &str) -> Parsed<Definition> {
    let root = DeTable::parse(text).map_err(|error| {
        let advice = if error.message().contains("escape") {
            "; put a pattern in single quotes"
        } else {
            ""
        };
        (
            error.span().map_or(0, |it| it.start),
            format!("not valid TOML: {}{advice}", error.message()),
        )
    })?;
    let mut profile = Definition {
        name: file.to_owned(),
        ..Definition::default()
    };
    for (key, value) in root.get_ref() {
        match &**key.get_ref() {
            "name" => profile.name = string(value)?.to_owned(),
            "assumes" => profile.assumes = Some(string(value)?.to_owned()),
            "skew" => match Unit::default().duration(string(value)?) {
                Ok(skew) if (0..FOREVER).contains(&skew) => profile.skew = Some(skew),
                _ => return wrong(value, "`skew` must be a duration such as \"50ms\""),
            },
            "writer" => match string(value)? {
                writer @ ("client" | "server") => profile.is_server = writer == "server",
                _ => return wrong(value, "`writer` must be \"client\" or \"server\""),
            },
            "rule" => profile.rules = list(value).iter().map(rule).collect::<Parsed<_>>()?,
            key => add_key(
                &mut profile.common,
                key,
                value,
                "name, assumes, skew, writer, rule",
            )?,
        }
    }
    match profile.rules.is_empty() {
        true => Err((
            0,
            "the profile has no rule; add a `[[rule]]` with `match` and `op`".to_owned(),
        )),
        false => Ok(profile),
    }
}

fn rule(table: &Value<'_>) -> Parsed<Rule> {
    let Some(entries) = table
        .get_ref()
        .as_table()
        .filter(|it| it.contains_key("op") || it.contains_key("error"))
    else {
        return wrong(table, "a `[[rule]]` needs an `op`, such as \"hold\"");
    };
    let mut rule = Rule::default();
    for (key, value) in entries {
        match &**key.get_ref() {
            "match" => rule.pattern = Some(pattern(value, string(value)?)?),
            "error" => rule.error = Some(string(value)?.to_owned()),
            "op" => rule.meaning = meaning(value)?,
            key => add_key(&mut rule, key, value, "match, op, error")?,
        }
    }
    for group in rule.pattern.iter().flat_map(Regex::capture_names).flatten() {
        let is_used = rule
            .templates
            .iter()
            .any(|it| it.1.0.iter().any(|it| it == group))
            || rule.conditions.iter().any(|it| it.0 == group);
        match field(group) {
            Some(field) => rule
                .templates
                .push((field, Template(vec![String::new(), group.to_owned()]))),
            None if is_used => {}
            None => {
                return wrong(
                    table,
                    &format!(
                        "the rule does not use its group `{group}`; write `{{{group}}}` in a field, or name it after {}",
                        fields()
                    ),
                );
            }
        }
    }
    Ok(rule)
}

/// Reads a key that both a rule and the whole profile can have.
fn add_key(rule: &mut Rule, key: &str, value: &Value<'_>, other_keys: &str) -> Parsed<()> {
    if key == "when" {
        return add_conditions(rule, "", value);
    }
    let Some(field) = field(key) else {
        return wrong(
            value,
            &format!(
                "unknown key `{key}`; expected {other_keys}, when, or {}",
                fields()
            ),
        );
    };
    for item in list(value) {
        let text = string(item)?;
        if !String::from_iter(text.matches(['{', '}']))
            .replace("{}", "")
            .is_empty()
        {
            return wrong(
                item,
                "the braces do not match; write a value as in \"{name}\"",
            );
        }
        rule.templates.push((
            field,
            Template(text.split(['{', '}']).map(String::from).collect()),
        ));
    }
    Ok(())
}

fn add_conditions(rule: &mut Rule, path: &str, value: &Value<'_>) -> Parsed<()> {
    match (value.get_ref().as_table(), path.strip_prefix('.')) {
        (Some(table), _) => table.iter().try_for_each(|(key, it)| {
            add_conditions(rule, &format!("{path}.{}", key.get_ref()), it)
        }),
        (None, Some(path)) => {
            let whole = pattern(value, &format!("^(?s:{})$", string(value)?))?;
            rule.conditions.push((path.to_owned(), whole));
            Ok(())
        }
        (None, None) => wrong(
            value,
            "`when` must be a table, such as { level = \"info\" }",
        ),
    }
}

fn meaning(value: &Value<'_>) -> Parsed<Meaning> {
    let words = list(value).iter().map(string).collect::<Parsed<Vec<_>>>()?;
    match (
        &words[..],
        Op::ALL.into_iter().find(|it| words == [it.name()]),
    ) {
        (_, Some(op)) => Ok(Meaning::Event(op)),
        (["idle"], _) => Ok(Meaning::Idle),
        (["idle", "hold"], _) => Ok(Meaning::NewHold),
        (["alive"], _) => Ok(Meaning::Alive),
        (["skip"], _) => Ok(Meaning::Skip),
        _ => {
            let events = Op::ALL.map(Op::name).join(", ");
            wrong(
                value,
                &format!("`op` must be {events}, idle, alive, skip or [\"idle\", \"hold\"]"),
            )
        }
    }
}

fn pattern(value: &Value<'_>, text: &str) -> Parsed<Regex> {
    Regex::new(text).or_else(|error| {
        // The lines before the last repeat the pattern.
        let error = error.to_string();
        let why = error
            .lines()
            .last()
            .unwrap_or_default()
            .trim_start_matches("error: ");
        wrong(value, &format!("not a valid regular expression: {why}"))
    })
}

fn field(name: &str) -> Option<usize> {
    index_of(name).filter(|it| *it != OP)
}

fn fields() -> String {
    format!("a field ({})", NAMES[OP + 1..].join(", "))
}

/// A single value counts as a list of one.
fn list<'a>(value: &'a Value<'a>) -> &'a [Value<'a>] {
    value
        .get_ref()
        .as_array()
        .map_or(std::slice::from_ref(value), |it| it)
}

fn string<'a>(value: &'a Value<'_>) -> Parsed<&'a str> {
    value.get_ref().as_str().map_or_else(
        || wrong(value, "expected a string; put the value in quotes"),
        Ok,
    )
}

fn wrong<T>(value: &Value<'_>, message: &str) -> Parsed<T> {
    Err((value.span().start, message.to_owned()))
}
