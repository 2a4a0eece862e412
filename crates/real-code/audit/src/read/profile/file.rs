//! Parses a profile file. A *profile* describes the log of one lock library, in TOML.
//!
//! Each of its *rules* has a pattern (`match`), conditions on the fields of a line (`when`), and the meaning of a matching line
//! (`op`). A *template*, such as `"{name}"`, says how a field of the event is built from the line. A *sign* is a pattern for a line
//! that is not an event, but shows that its process starts, shuts down or releases the lock.

use std::sync::Arc;

use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node, Table};
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_document::{SourceText, SpecError, toml};
use regex::{Regex, RegexSet};

use super::pattern::regex;
use super::shown::Shows;
use super::{Definition, EXPIRY, Kind, Meaning, Profile, Restart, Rule, Template};
use crate::event::Op;
use crate::read::names::{NAMES, OP, index_of};
use crate::time::{FOREVER, Nanos};
use crate::unit::Unit;

type Parsed<T> = Result<T, SpecError>;

const PROFILE_KEYS: &[&str] = &[
    "name",
    "assumes",
    "skew",
    "writer",
    "kind",
    "restart",
    "startup",
    "shutdown",
    "release",
    "releasing",
    "rule",
    "when",
];
const RULE_KEYS: &[&str] = &["match", "op", "error", "when"];
/// The fields of an event that a template can fill, which are all fields except `op`.
const FIELDS: &[&str] = NAMES.split_at(OP + 1).1;

pub(super) fn parse(file: &str, text: &str) -> Parsed<Profile> {
    let root = toml::parse(&SourceText::file(file, text))?;
    let mut profile = Definition {
        name: file.to_owned(),
        ..Definition::default()
    };
    for entry in entries(&root) {
        let (path, node) = (entry.key.clone(), &entry.node);
        let value = Field { path, node };
        match entry.key.as_str() {
            "name" => profile.name = string(node)?.to_owned(),
            "assumes" => profile.assumes = Some(string(node)?.to_owned()),
            "skew" => profile.skew = Some(duration(&value)?),
            "restart" => profile.signs.push((sign(node)?, Shows::Restart)),
            "startup" => profile.signs.push((sign(node)?, Shows::Startup)),
            "shutdown" => profile.signs.push((sign(node)?, Shows::Shutdown)),
            "release" => profile.signs.push((sign(node)?, Shows::Release)),
            "releasing" => profile.signs.push((sign(node)?, Shows::Releasing)),
            "writer" => profile.is_server = value.choice(&[("client", false), ("server", true)])?,
            "kind" => {
                profile.kind =
                    Some(value.choice(&[("election", Kind::Election), ("task", Kind::Task)])?);
            }
            "rule" => profile.rules = list(node).iter().map(rule).collect::<Parsed<_>>()?,
            _ => add_key(&mut profile.common, entry, PROFILE_KEYS)?,
        }
    }
    if profile.rules.is_empty() {
        let help = "add a `[[rule]]` with `match` and `op`";
        return Err(error(&root, "the profile has no rule").help([help]));
    }
    // A server knows only its grants, and not what its clients believe.
    for rule in profile.rules.iter_mut().filter(|_| profile.is_server) {
        rule.meaning = match rule.meaning {
            Meaning::Event(Op::Hold) | Meaning::NewHold => Meaning::Event(Op::Acquire),
            Meaning::Event(Op::Drop) => Meaning::Event(Op::Release),
            other => other,
        };
    }
    let patterns = profile
        .rules
        .iter()
        .map(|it| it.pattern.as_ref().map(Regex::as_str));
    profile.patterns = patterns
        .collect::<Option<Vec<_>>>()
        .and_then(|it| RegexSet::new(it).ok());
    Ok(Profile(Arc::new(profile)))
}

fn sign(node: &Node) -> Parsed<Restart> {
    string(node)?
        .parse()
        .map_err(|why: String| error(node, &why))
}

fn duration(value: &Field<'_>) -> Parsed<Nanos> {
    match Unit::default().duration(string(value.node)?) {
        Ok(length) if (0..FOREVER).contains(&length) => Ok(length),
        _ => Err(value.must_be("a duration such as \"50ms\"")),
    }
}

fn rule(table: &Node) -> Parsed<Rule> {
    let mut rule = Rule::default();
    for entry in entries(table) {
        let value = &entry.node;
        match entry.key.as_str() {
            "match" => rule.pattern = Some(pattern(value, string(value)?)?),
            "error" => rule.error = Some(string(value)?.to_owned()),
            "op" => rule.meaning = meaning(value)?,
            _ => add_key(&mut rule, entry, RULE_KEYS)?,
        }
    }
    if table.entry("op").is_none() && rule.error.is_none() {
        return Err(error(table, "a `[[rule]]` needs an `op`, such as \"hold\""));
    }
    // A group that is named after a field fills that field. Any other named group must be `expiry`, or be used by a template or a
    // condition. A template is paired with its field, and a condition begins with the name that it tests.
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
            None if is_used || group == EXPIRY => {}
            None => {
                let title = format!("the rule does not use its group `{group}`");
                let fields = listed(FIELDS, "or");
                let help = format!("write `{{{group}}}` in a field, or name it {fields}");
                return Err(error(table, &title)
                    .help(did_you_mean(group, FIELDS))
                    .help([help]));
            }
        }
    }
    Ok(rule)
}

/// Reads a key that both a rule and the whole profile can have.
fn add_key(rule: &mut Rule, entry: &Entry, keys: &[&str]) -> Parsed<()> {
    let (key, value) = (&entry.key, &entry.node);
    if key == "when" {
        return add_conditions(rule, "", value);
    }
    let Some(field) = field(key) else {
        let allowed = [keys, FIELDS].concat();
        let title = format!("unknown key {}", quoted(key));
        let label = format!("allowed here: {}", listed(&allowed, "and"));
        return Err(SpecError::at(&entry.key_place, title, label).help(did_you_mean(key, allowed)));
    };
    for item in list(value) {
        let text = string(item)?;
        // The braces must form pairs that are not nested.
        if !String::from_iter(text.matches(['{', '}']))
            .replace("{}", "")
            .is_empty()
        {
            let help = "write a value as in \"{name}\"";
            return Err(error(item, "the braces do not match").help([help]));
        }
        rule.templates.push((
            field,
            Template(text.split(['{', '}']).map(String::from).collect()),
        ));
    }
    Ok(())
}

/// Adds the conditions of a `when` table. The keys of nested tables are joined with dots, and each pattern must match the whole value.
fn add_conditions(rule: &mut Rule, path: &str, value: &Node) -> Parsed<()> {
    match (value.table(), path.strip_prefix('.')) {
        (Some(table), _) => table
            .entries
            .iter()
            .try_for_each(|it| add_conditions(rule, &format!("{path}.{}", it.key), &it.node)),
        (None, Some(path)) => {
            let whole = pattern(value, &format!("^(?s:{})$", string(value)?))?;
            rule.conditions.push((path.to_owned(), whole));
            Ok(())
        }
        (None, None) => Err(error(
            value,
            "`when` must be a table, such as { level = \"info\" }",
        )),
    }
}

fn meaning(value: &Node) -> Parsed<Meaning> {
    let words = list(value).iter().map(string).collect::<Parsed<Vec<_>>>()?;
    match (
        &words[..],
        Op::ALL.into_iter().find(|it| words == [it.name()]),
    ) {
        (_, Some(op)) => Ok(Meaning::Event(op)),
        (["idle"], _) => Ok(Meaning::Idle),
        (["idle", "hold"], _) => Ok(Meaning::NewHold),
        (["alive"], _) => Ok(Meaning::Alive),
        (["demoting"], _) => Ok(Meaning::Demoting),
        (["skip"], _) => Ok(Meaning::Skip),
        _ => {
            let names = [
                &Op::ALL.map(Op::name)[..],
                &["idle", "alive", "demoting", "skip"],
            ]
            .concat();
            let title = format!("`op` must be {} or [\"idle\", \"hold\"]", names.join(", "));
            Err(error(value, &title).help(value.text().and_then(|it| did_you_mean(it, names))))
        }
    }
}

fn pattern(value: &Node, text: &str) -> Parsed<Regex> {
    regex(text).map_err(|why| error(value, &why))
}

fn field(name: &str) -> Option<usize> {
    index_of(name).filter(|it| *it != OP)
}

/// The entries of a table, sorted by key. This order decides which of two spellings of one field is used.
fn entries(table: &Node) -> Vec<&Entry> {
    table.table().map(Table::sorted).unwrap_or_default()
}

/// The items of a list. A single value counts as a list with one item.
fn list(value: &Node) -> &[Node] {
    value.list().unwrap_or(std::slice::from_ref(value))
}

/// The text of a string. Unlike with [`Field::text`], the text may be blank.
fn string(value: &Node) -> Parsed<&str> {
    value
        .text()
        .ok_or_else(|| error(value, "expected a string").help(["put the value in quotes"]))
}

fn error(value: &Node, title: &str) -> SpecError {
    SpecError::at(&value.place, title, "")
}
