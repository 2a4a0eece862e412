//! Edits the `expect` tables in the text of a model file, and leaves every other byte as it is.
//!
//! A library that prints the whole document again would reject the no-break spaces that the loader accepts.
//!
//! A *variant* is a named set of settings in a model file. Its `expect` table maps each property (the `key`) to the verdict that the
//! variant should have (the `word`). The table can be written under a header, with dotted keys, or inline in braces. The tests show
//! each style.

use std::ops::Range;

use fencepost_document::collections::OrderBy;
use fencepost_document::node::{Entry, Node};
use fencepost_document::{SourceText, SpecError, toml};

/// A part of the text, and what replaces it.
pub(super) struct Edit(Range<usize>, String);

/// A text and its tree. Variants are given by their index.
pub(super) struct Document(Node);

impl Document {
    pub(super) fn new(text: String) -> Result<Document, SpecError> {
        toml::parse(&SourceText::file("the edited file", text)).map(Document)
    }

    pub(super) fn text(&self) -> &str {
        &self.0.place.text().content
    }

    /// The word that a variant expects.
    pub(super) fn expectation(&self, variant: usize, key: &str) -> Option<String> {
        Some(self.entry(variant, key)?.node.text()?.to_owned())
    }

    /// Changes an entry. It keeps its kind of quotes, and an aligned comment keeps its column if it can.
    pub(super) fn replace(&self, variant: usize, key: &str, word: &str) -> Option<Edit> {
        let mut span = self.entry(variant, key)?.node.place.span();
        let quote = &self.text()[span.start..=span.start];
        let mut value = format!("{quote}{word}{quote}");
        let rest = &self.text()[span.end..];
        let comment = rest.trim_start_matches(' ');
        if rest.starts_with("  ") && comment.starts_with('#') {
            span.end = self.text().len() - comment.len();
            value = format!("{value:width$} ", width = span.len() - 1);
        }
        Some(Edit(span, value))
    }

    /// Removes an entry, but not the comment beside it.
    pub(super) fn remove(&self, variant: usize, key: &str) -> Option<Edit> {
        let (entry, text) = (self.entry(variant, key)?, self.text());
        let (key, value) = (entry.key_place.span().start, entry.node.place.span().end);
        // A dotted key starts before its last part.
        let before = text[..key].rfind(['\n', ',', '{']).map_or(0, |it| it + 1);
        let start = self.after_spaces(before);
        let mut end = self.after_spaces(value);
        let has_comma = text[end..].starts_with(',');
        if has_comma {
            end = self.after_spaces(end + 1);
        }
        // Remove the whole line if the entry is alone on it. For the last entry of an inline table, remove the comma before it.
        let span = if text[..before].ends_with('\n') && end == self.line_end(end) {
            before - 1..end
        } else if text[..before].ends_with(',') && !has_comma {
            before - 1..value
        } else {
            start..end
        };
        Some(Edit(span, String::new()))
    }

    /// Gives a variant an empty `expect`, unless it has one.
    pub(super) fn add_table(&self, variant: usize) -> Option<Edit> {
        let node = self
            .variant(variant)
            .filter(|it| it.entry("expect").is_none())?;
        let end = end_of_entries(node);
        if self.is_inline(node) {
            return Some(Edit(end..end, ", expect = {}".to_owned()));
        }
        let (at, indent) = (
            self.line_end(end),
            self.start_of_line(node.place.span().start),
        );
        Some(Edit(at..at, format!("\n{indent}[variant.expect]")))
    }

    /// Appends entries to the `expect` of a variant, in the style of those that it has.
    pub(super) fn add(&self, variant: usize, new: &[(&str, &str)]) -> Option<Edit> {
        let node = self.variant(variant)?;
        let table = &node.entry("expect")?.node;
        let pairs = |prefix: &str, width: usize| {
            let pair = |(key, word): &(&str, &str)| format!("{prefix}{key:width$} = \"{word}\"");
            Vec::from_iter(new.iter().map(pair))
        };
        let is_inline = self.is_inline(table) || self.is_inline(node);
        let Some(last) = table.entries().last() else {
            let span = table.place.span();
            if is_inline {
                let (at, entries) = (span.start + 1, pairs("", 0).join(", "));
                return Some(Edit(at..at, format!(" {entries} ")));
            }
            let (at, indent) = (self.line_end(span.end), self.start_of_line(span.start));
            let width = new.iter().map(|it| it.0.len()).fold(0, usize::max);
            return Some(Edit(at..at, pairs(&format!("\n{indent}"), width).concat()));
        };
        let (end, line_end) = (
            last.node.place.span().end,
            self.line_end(last.node.place.span().end),
        );
        let prefix = self.start_of_line(last.key_place.span().start);
        let rest = self.text()[end..line_end]
            .split('#')
            .next()
            .unwrap_or_default()
            .trim();
        // If the last entry of an inline table shares its line with other code, continue on that line.
        if is_inline && (prefix.contains(['{', ',']) || !["", ","].contains(&rest)) {
            let prefix = if self.is_inline(table) {
                ", "
            } else {
                ", expect."
            };
            return Some(Edit(end..end, pairs(prefix, 0).concat()));
        }
        let comma = if is_inline { "," } else { "" };
        let lines = pairs(&format!("\n{prefix}"), self.key_width(table)).join(comma);
        let separator = if rest.is_empty() { comma } else { "" };
        let after = &self.text()[end..line_end];
        Some(Edit(
            end..line_end,
            format!("{separator}{after}{lines}{comma}"),
        ))
    }

    /// Appends a variant to a file that has none.
    pub(super) fn add_variant(&self, name: &str) -> Edit {
        let end = self.text().len();
        let gap = if self.text().ends_with('\n') {
            "\n"
        } else {
            "\n\n"
        };
        Edit(end..end, format!("{gap}[[variant]]\nname = \"{name}\"\n"))
    }

    /// Makes edits that do not overlap, and parses the text again.
    pub(super) fn with(
        &self,
        edits: impl IntoIterator<Item = Edit>,
    ) -> Result<Document, SpecError> {
        let mut edits = Vec::from_iter(edits);
        edits.order_by(|it| it.0.start);
        let (mut text, mut end) = (String::new(), 0);
        for Edit(span, new) in edits {
            text += &self.text()[end..span.start];
            text += &new;
            end = span.end;
        }
        Document::new(text + &self.text()[end..])
    }

    fn variant(&self, index: usize) -> Option<&Node> {
        self.0.entry("variant")?.node.list()?.get(index)
    }

    fn entry(&self, variant: usize, key: &str) -> Option<&Entry> {
        self.variant(variant)?.entry("expect")?.node.entry(key)
    }

    fn is_inline(&self, table: &Node) -> bool {
        self.text()[table.place.span()].starts_with('{')
    }

    /// The width to which the table pads its keys, or 0.
    fn key_width(&self, table: &Node) -> usize {
        let padded = table.entries().iter().rev().find_map(|entry| {
            let key = &self.text()[entry.key_place.span().start..entry.node.place.span().start];
            let (key, _) = key.rsplit_once('=')?;
            key.ends_with("  ").then(|| key.chars().count() - 1)
        });
        padded.unwrap_or_default()
    }

    /// The text of a line before this offset.
    fn start_of_line(&self, offset: usize) -> &str {
        self.text()[..offset]
            .rsplit('\n')
            .next()
            .unwrap_or_default()
    }

    /// Where the line of this offset ends.
    fn line_end(&self, offset: usize) -> usize {
        let rest = &self.text()[offset..];
        offset + rest.find('\n').unwrap_or(rest.len())
    }

    fn after_spaces(&self, offset: usize) -> usize {
        let is_space = |it: char| it.is_whitespace() && it != '\n';
        self.text().len() - self.text()[offset..].trim_start_matches(is_space).len()
    }
}

/// The end of the last value or header in a table, at any depth.
fn end_of_entries(table: &Node) -> usize {
    let end = |it: &Entry| {
        let items = it.node.list().unwrap_or_default().iter();
        let ends = items.chain([&it.node]).map(end_of_entries);
        ends.fold(it.node.place.span().end, usize::max)
    };
    table.entries().iter().map(end).fold(0, usize::max)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Edits the first variant.
    #[track_caller]
    fn assert_edit(before: &str, edit: impl Fn(&Document) -> Option<Edit>, after: &str) {
        let file = |text: &str| {
            if text.starts_with("variant") {
                text.to_owned()
            } else {
                format!("[[variant]]\nname = 'v'\n{text}")
            }
        };
        let document = Document::new(file(before)).unwrap();
        let document = document.with(document.add_table(0)).unwrap();
        let document = document.with(edit(&document)).unwrap();
        assert_eq!(document.text(), file(after));
    }

    #[test]
    fn new_entries_follow_the_style_of_the_table() {
        for (before, after) in [
            (
                "[variant.set]\nx = [\n1] # x\n\n# next\n[[variant]]",
                "[variant.set]\nx = [\n1] # x\n[variant.expect]\nb  = \"1\"\ncc = \"2\"\n\n# next\n[[variant]]",
            ),
            (
                "[variant.expect]\n  a   = '0' # a",
                "[variant.expect]\n  a   = '0' # a\n  b   = \"1\"\n  cc  = \"2\"",
            ),
            (
                "expect.a = '0'\n",
                "expect.a = '0'\nexpect.b = \"1\"\nexpect.cc = \"2\"\n",
            ),
            ("expect = {}", "expect = { b = \"1\", cc = \"2\" }"),
            (
                "expect = { a = '0' } # }",
                "expect = { a = '0', b = \"1\", cc = \"2\" } # }",
            ),
            (
                "expect = {\n  a = '0' # a\n}",
                "expect = {\n  a = '0', # a\n  b = \"1\",\n  cc = \"2\",\n}",
            ),
            (
                "variant = [{ name = 'v' }]",
                "variant = [{ name = 'v', expect = { b = \"1\", cc = \"2\" } }]",
            ),
            (
                "variant = [{ expect.a = '0', name = 'v' }]",
                "variant = [{ expect.a = '0', expect.b = \"1\", expect.cc = \"2\", name = 'v' }]",
            ),
        ] {
            assert_edit(before, |it| it.add(0, &[("b", "1"), ("cc", "2")]), after);
        }
    }

    #[test]
    fn a_changed_entry_keeps_its_quotes_and_its_comment() {
        for (before, after) in [
            ("expect.a = 'long' # a", "expect.a = 'new' # a"),
            ("expect.a = \"long\"  # a", "expect.a = \"new\"   # a"),
            ("expect.a = ''  # a", "expect.a = 'new' # a"),
        ] {
            assert_edit(before, |it| it.replace(0, "a", "new"), after);
        }
    }

    #[test]
    fn a_removed_entry_takes_its_line_or_its_comma_but_no_comment() {
        for (before, after) in [
            ("expect.a = '0'\nexpect.b = '1'", "expect.b = '1'"),
            (
                "[variant.expect]\n  a = '0' # a\n",
                "[variant.expect]\n  # a\n",
            ),
            ("expect = { a = '0', b = '1' }", "expect = { b = '1' }"),
            ("expect = { b = '1', a = '0' }", "expect = { b = '1' }"),
            ("expect = { a = '0' }", "expect = { }"),
            (
                "expect = {\n  a = '0',\n  b = '1'\n}",
                "expect = {\n  b = '1'\n}",
            ),
        ] {
            assert_edit(before, |it| it.remove(0, "a"), after);
        }
    }
}
