//! Typed access to TOML tables, with errors for unknown keys, missing keys and invalid values.
//!
//! A *dotted name* is the path of a key from the top of the file, such as `lock.ttl`. An *override* sets a key by that name, as `--set`
//! does.

use std::ops::RangeInclusive;

use crate::SpecError;
use crate::characters::with_plain_spaces;
use crate::duration::parse_lenient;
use crate::help::{Change, Help};
use crate::keys::{Key, key, names};
use crate::node::{Entry, Node, Table, Value};
use crate::text::Location;
use crate::wording::{did_you_mean, listed, nearest, quoted};

/// Longer lists of allowed values go in the label instead of the title.
const MAX_TITLE_LEN: usize = 64;

/// The keys and values of one table.
pub struct Fields<'a> {
    /// The dotted name of the table, as it is written in an override. Empty for the top level of the file.
    path: String,
    /// The file's name in messages.
    file: &'static str,
    /// The location reported for a missing key.
    place: Location,
    table: &'a Table,
    allowed: Vec<Key>,
    /// For each unknown key, the closest allowed key and the error.
    misspelled: Vec<(Option<&'static str>, SpecError)>,
}

/// One value and its dotted name.
pub struct Field<'a> {
    /// The dotted key.
    pub path: String,
    /// The value.
    pub node: &'a Node,
}

impl<'a> Fields<'a> {
    /// The fields of a table, and one error per unknown key. `path` is empty for the root.
    pub(crate) fn of_table<S>(
        path: impl Into<String>,
        file: &'static str,
        node: &'a Node,
        allowed: &[Key<S>],
    ) -> (Option<Fields<'a>>, Vec<SpecError>) {
        let path = path.into();
        let Some(table) = node.table() else {
            let field = Field { path, node };
            return (None, vec![field.must_be("a table")]);
        };
        let first = table.entries.first().filter(|_| path.is_empty());
        let mut fields = Fields {
            path,
            file,
            place: first.map_or(&node.place, |entry| &entry.key_place).clone(),
            table,
            allowed: allowed.iter().map(|it| key(it.name, it.example)).collect(),
            misspelled: Vec::new(),
        };
        let unknown = table.entries.iter().filter(|entry| !fields.allows(entry));
        fields.misspelled = unknown
            .map(|entry| {
                let suggestion = nearest(&entry.key, names(&fields.allowed));
                (suggestion, fields.unknown(entry))
            })
            .collect();
        let errors = fields.misspelled.iter().map(|(_, error)| error.clone());
        let errors = errors.collect();
        (Some(fields), errors)
    }

    fn allows(&self, entry: &Entry) -> bool {
        self.allowed.iter().any(|key| key.name == entry.key)
    }

    fn unknown(&self, entry: &Entry) -> SpecError {
        let title = format!("unknown key {} in {}", quoted(&entry.key), self.described());
        let label = format!("allowed here: {}", listed(names(&self.allowed), "and"));
        SpecError::at(&entry.key_place, title, label)
            .help(did_you_mean(&entry.key, names(&self.allowed)))
    }

    /// Changes the table's name in messages. This is for a table whose full name is known only after one of its keys is read.
    pub fn renamed(self, path: String) -> Fields<'a> {
        Fields { path, ..self }
    }

    /// The value of a key that may be absent.
    pub fn optional(&self, key: &str) -> Option<Field<'a>> {
        self.table.get(key).map(|entry| Field {
            path: self.path_of(key),
            node: &entry.node,
        })
    }

    /// The value of a required key. If the key is misspelt, the error is about the misspelling, and not about a missing key.
    pub fn required(&self, key: &str) -> Result<Field<'a>, SpecError> {
        let typo = || {
            let mut typos = self.misspelled.iter();
            let typo = typos.find(|(suggestion, _)| *suggestion == Some(key))?;
            Some(typo.1.clone())
        };
        self.optional(key)
            .ok_or_else(|| typo().unwrap_or_else(|| self.missing(key)))
    }

    /// The entry of a key, if it is there.
    pub fn entry(&self, key: &str) -> Option<&'a Entry> {
        self.table.get(key)
    }

    /// The location reported for a missing key.
    pub fn place(&self) -> &Location {
        &self.place
    }

    /// The error for a missing key.
    pub fn missing(&self, key: &str) -> SpecError {
        let example = self.allowed.iter().find(|allowed| allowed.name == key);
        let example = example.map_or("", |key| key.example);
        let title = format!("{} has no {}", self.described(), quoted(key));
        let error = SpecError::at(&self.place, title, format!("{} is missing", quoted(key)));
        // At the top level, an example that starts with a bracket is the header of a table.
        if example.starts_with('[') && self.path.is_empty() {
            error.help([Help::new(Change::AddTable, "add a table `{}`", &[example])])
        } else {
            error.help([Help::new(
                Change::AddKey,
                "add for example `{}`",
                &[&format!("{key} = {example}")],
            )])
        }
    }

    fn path_of(&self, key: &str) -> String {
        if self.path.is_empty() {
            key.to_string()
        } else {
            format!("{}.{key}", self.path)
        }
    }

    /// The table's name in messages.
    pub fn described(&self) -> String {
        if self.path.is_empty() {
            self.file.into()
        } else {
            quoted(&self.path)
        }
    }
}

impl<'a> Field<'a> {
    /// An error at the value. `problem` continues a sentence that starts with the key.
    pub fn error(&self, problem: &str) -> SpecError {
        let title = format!("{} {problem}", quoted(&self.path));
        SpecError::at(&self.node.place, title, "")
    }

    /// The error for a value that is not allowed.
    pub fn must_be(&self, allowed: &str) -> SpecError {
        must_be(&quoted(&self.path), allowed, self.node)
    }

    /// A whole number in this range.
    pub fn whole(&self, range: RangeInclusive<u16>) -> Result<u16, SpecError> {
        let allowed = format!("a whole number from {} to {}", range.start(), range.end());
        self.number(&range).ok_or_else(|| self.must_be(&allowed))
    }

    /// A whole number in this range, or `None` for the word `any`, which means no bound.
    pub fn bound(&self, range: RangeInclusive<u16>) -> Result<Option<u16>, SpecError> {
        self.bound_or_word("`any`", range)
    }

    /// How often a fault may happen. This works like `bound`, and also accepts the word `none` for zero.
    pub fn budget(&self, range: RangeInclusive<u16>) -> Result<Option<u16>, SpecError> {
        if self.node.text() == Some("none") {
            return Ok(Some(0));
        }
        self.bound_or_word("`any`, `none`", range)
    }

    fn bound_or_word(
        &self,
        words: &str,
        range: RangeInclusive<u16>,
    ) -> Result<Option<u16>, SpecError> {
        if self.node.text() == Some("any") {
            return Ok(None);
        }
        let allowed = format!(
            "{words} or a whole number from {} to {}",
            range.start(),
            range.end()
        );
        self.number(&range)
            .map(Some)
            .ok_or_else(|| self.must_be(&allowed))
    }

    fn number(&self, range: &RangeInclusive<u16>) -> Option<u16> {
        let number = u16::try_from(self.node.whole()?).ok()?;
        range.contains(&number).then_some(number)
    }

    /// One of these words, ignoring case.
    pub fn choice<T: Copy>(&self, choices: &[(&'static str, T)]) -> Result<T, SpecError> {
        let words = || choices.iter().map(|(word, _)| *word);
        let text = &with_plain_spaces(self.node.text().unwrap_or_default());
        match choices
            .iter()
            .find(|(word, _)| word.eq_ignore_ascii_case(text.trim()))
        {
            Some((_, choice)) => Ok(*choice),
            None => Err(self
                .must_be(&listed(words(), "or"))
                .help(did_you_mean(text, words()).filter(|_| !text.is_empty()))),
        }
    }

    /// A duration in whole milliseconds. This also accepts spellings that models do not allow, such as `1 000ms`. `limits` describes the
    /// range in the error message.
    pub fn millis(&self, range: RangeInclusive<u64>, limits: &str) -> Result<u64, SpecError> {
        (self.node.text().and_then(|it| parse_lenient(it).ok()))
            .filter(|it| it.subsec_nanos() % 1_000_000 == 0)
            .and_then(|it| u64::try_from(it.as_millis()).ok())
            .filter(|it| range.contains(it))
            .ok_or_else(|| self.must_be(&format!("a duration {limits}, in whole milliseconds")))
    }

    /// `true` or `false`.
    pub fn flag(&self) -> Result<bool, SpecError> {
        match self.node.value {
            Value::Flag(flag) => Ok(flag),
            _ => Err(self.must_be("`true` or `false`")),
        }
    }

    /// A non-blank string.
    pub fn text(&self) -> Result<&'a str, SpecError> {
        match self.node.text() {
            Some(text) if !text.trim().is_empty() => Ok(text),
            Some(_) => Err(self.must_be("a non-empty string")),
            None => Err(self.must_be("a string").help(["put it in quotes"])),
        }
    }

    /// A name in kebab-case: lowercase letters, digits and single hyphens between them.
    pub fn kebab_case(&self) -> Result<&'a str, SpecError> {
        let text = self.text()?;
        if is_kebab_case(text) {
            Ok(text)
        } else {
            Err(self.must_be("lowercase letters, digits and single hyphens, as in `my-lock`"))
        }
    }

    /// The members of a list, the parts of a string between commas, or else the value itself.
    pub fn items(&self) -> Vec<Node> {
        let part = |text: &str| Node {
            value: Value::Text(text.trim().into()),
            place: self.node.place.clone(),
        };
        match (self.node.list(), self.node.text()) {
            (Some(nodes @ [_, ..]), _) => nodes.to_vec(),
            (_, Some(text)) => text.split(',').map(part).collect(),
            _ => vec![self.node.clone()],
        }
    }

    /// The items of a list. `of` describes the expected items in the error message.
    pub fn list(&self, of: &str) -> Result<&'a [Node], SpecError> {
        self.node
            .list()
            .ok_or_else(|| self.must_be(&format!("a list of {of}")))
    }
}

/// The error for a value that is not allowed.
pub fn must_be(what: &str, allowed: &str, node: &Node) -> SpecError {
    let found = node.described();
    if allowed.len() <= MAX_TITLE_LEN {
        SpecError::at(
            &node.place,
            format!("{what} must be {allowed}, not {found}"),
            "",
        )
    } else {
        let label = format!("allowed: {allowed}");
        SpecError::at(&node.place, format!("{what} cannot be {found}"), label)
    }
}

fn is_kebab_case(text: &str) -> bool {
    let is_word = |word: &str| {
        !word.is_empty()
            && word
                .bytes()
                .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
    };
    text.split('-').all(is_word)
}

#[cfg(test)]
mod tests {
    use super::is_kebab_case;

    #[test]
    fn kebab_case_has_single_hyphens_between_words() {
        for name in ["a", "study-guide", "ttl-10", "51"] {
            assert!(is_kebab_case(name), "{name}");
        }
        for name in ["", "-a", "a-", "a--b", "A", "a b", "a_b", "é"] {
            assert!(!is_kebab_case(name), "{name}");
        }
    }
}
