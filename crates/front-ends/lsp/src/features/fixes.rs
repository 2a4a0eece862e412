//! Turns the suggestions of an error into edits.
//!
//! A suggestion does not say exactly which text to replace, so a fix lists the possible edits. The caller tries them.
//!
//! Here the *code* of a suggestion is the text that it proposes to add or remove. The *underlined* text is the span that the error
//! points to.

use std::ops::Range;

use fencepost_document::SpecError;
use fencepost_document::collections::OrderBy;
use fencepost_document::help::{Change, Suggestion};
use fencepost_language::syntax::tokens;

use crate::analysis::Analysis;
use crate::outline::top_level;
use crate::text::{Edit, line_at, line_break, touch, words};

pub(super) struct Fix {
    pub(super) title: String,
    /// The possible edits, with the most likely edit first.
    pub(super) edits: Vec<Edit>,
}

pub(super) fn of_error(analysis: &Analysis, error: &SpecError) -> Vec<Fix> {
    let Some(span) = error.primary().and_then(|(it, _)| analysis.span(it)) else {
        return Vec::new();
    };
    let text = analysis.content();
    let site = Site {
        analysis,
        text,
        span,
        error,
    };
    error
        .suggested_changes()
        .iter()
        .map(|it| site.fix(it))
        .collect()
}

/// The underlined part of a document.
struct Site<'a> {
    analysis: &'a Analysis,
    text: &'a str,
    span: Range<usize>,
    error: &'a SpecError,
}

impl Site<'_> {
    fn fix(&self, suggestion: &Suggestion) -> Fix {
        let (code, end) = (suggestion.code.as_str(), self.span.end);
        let (verb, edits) = match suggestion.change {
            Change::Replace => ("Write", self.replacements(code)),
            Change::Remove => ("Remove", self.removals(code)),
            Change::Append => ("Add", vec![Edit::new(end..end, format!(" {code}"))]),
            Change::AddKey => ("Add", vec![self.key(code)]),
            Change::AddTable => ("Add", vec![self.at_end(code)]),
            Change::CloseString => ("Add", vec![self.closing(code)]),
            Change::Declare => ("Declare", self.declaration(code)),
        };
        let title = format!("{verb} `{}`", code.lines().last().unwrap_or_default());
        Fix { title, edits }
    }

    /// Returns up to three edits that replace some text with the code. The candidates are the underlined text with and without its
    /// quotes, each of its words, and the whole statement. The candidate that resembles the code most comes first.
    fn replacements(&self, code: &str) -> Vec<Edit> {
        let underlined = &self.text[self.span.clone()];
        let unquoted = underlined.trim_matches(['"', '\'']);
        let quotes = (underlined.len() - unquoted.len()) / 2;
        let mut spans = vec![self.span.clone()];
        spans.extend((quotes > 0).then(|| self.span.start + quotes..self.span.end - quotes));
        spans.extend(words(self.text, self.span.clone()));
        spans.extend(self.statement());
        spans.retain(|it| self.text.get(it.clone()).is_some_and(|it| it != code));
        spans.order_by(|it| strsim::damerau_levenshtein(&self.text[it.clone()], code));
        spans.dedup();
        let edit = |span: Range<usize>| {
            // An operator is replaced with spaces around the new code, so that the code does not run into its neighbours.
            let gap = |neighbour: Option<char>| {
                let is_operator = words(self.text, span.clone()).next().is_none();
                if is_operator && neighbour.is_some_and(|it| !it.is_whitespace() && it != '(') {
                    " "
                } else {
                    ""
                }
            };
            let before = gap(self.text[..span.start].chars().next_back());
            let after = gap(self.text[span.end..].chars().next());
            Edit::new(span.clone(), format!("{before}{code}{after}"))
        };
        spans.into_iter().take(3).map(edit).collect()
    }

    /// The underlined line of code, without its labels and comment.
    fn statement(&self) -> Option<Range<usize>> {
        self.analysis
            .outline
            .cursor(&self.analysis.text.origin, self.span.start)?;
        let row = line_at(self.text, self.span.start);
        let line = tokens::lines(&self.text[row.clone()]).pop()?;
        let first = line.tokens.get(line.statement_start())?;
        Some(row.start + first.span.start..row.start + line.span().end)
    }

    /// Removes the code together with the spaces on one side of it. If the code is alone in its line, or is the key of a
    /// `key = value` line, the whole line is removed.
    fn removals(&self, code: &str) -> Vec<Edit> {
        let row = line_at(self.text, self.span.start);
        let Some(offset) = self
            .text
            .get(self.span.start..row.end)
            .and_then(|it| it.find(code))
        else {
            return Vec::new();
        };
        let start = self.span.start + offset;
        let (before, after) = (
            &self.text[row.start..start],
            &self.text[start + code.len()..row.end],
        );
        let next_line = self.text[row.end..]
            .find('\n')
            .map_or(row.end, |it| row.end + it + 1);
        let is_whole_line =
            before.trim().is_empty() && (after.trim().is_empty() || after.trim().starts_with('='));
        // The second flag says whether the code is at the end of its line.
        let span = match (is_whole_line, after.trim().is_empty()) {
            (true, _) => row.start..next_line,
            (false, true) => row.start + before.trim_end().len()..row.end,
            (false, false) if before.ends_with(|it: char| !it.is_whitespace()) => {
                start..start + code.len()
            }
            (false, false) => start..row.end - after.trim_start().len(),
        };
        vec![Edit::new(span, "")]
    }

    /// Adds a line to the underlined table.
    fn key(&self, line: &str) -> Edit {
        let inside = self.span.start + 1;
        match self.text[self.span.clone()].chars().next() {
            Some('{') => Edit::new(inside..inside, format!(" {line},")),
            Some('[') if !self.is_root() => Edit::below(self.text, self.span.start, line),
            _ => self.top_level_key(line),
        }
    }

    /// Whether the error is about the document's top-level table.
    fn is_root(&self) -> bool {
        self.analysis
            .root
            .as_ref()
            .is_some_and(|it| it.place.span() == self.span)
    }

    /// Adds the key below the leading comments.
    fn top_level_key(&self, line: &str) -> Edit {
        let root = self.analysis.root.as_ref();
        let first = root.and_then(|node| node.table()?.entries.first());
        let start = first.map_or(0, |entry| {
            line_at(self.text, entry.key_place.span().start).start
        });
        Edit::new(start..start, format!("{line}{}", line_break(self.text)))
    }

    fn at_end(&self, lines: &str) -> Edit {
        Edit::below(self.text, self.text.trim_end().len(), &format!("\n{lines}"))
    }

    /// Closes a string before the table that the error points to, or else at the end of the file.
    fn closing(&self, quotes: &str) -> Edit {
        let next = self
            .error
            .secondary()
            .and_then(|(it, _)| self.analysis.span(it));
        let code = &self.text[..next.map_or(self.text.len(), |it| it.start)];
        Edit::below(self.text, code.trim_end().len(), quotes)
    }

    /// Declares a variable by adding a line to the `state` section of the underlined block of code. The section is created if
    /// necessary.
    fn declaration(&self, line: &str) -> Vec<Edit> {
        let blocks = self.analysis.outline.blocks_in(&self.analysis.text.origin);
        let Some((_, block)) = blocks.iter().find(|(_, it)| touch(&it.span(), &self.span)) else {
            return Vec::new();
        };
        let (code, start) = (block.source.code(), block.span().start);
        let lines = tokens::lines(code);
        let indent = |line: &tokens::Line<'_>| {
            &code[line_at(code, line.span().start).start..line.span().start]
        };
        let edit = match top_level(&lines)
            .iter()
            .find(|it| it.lines[0].text(0) == "state")
            .map(|it| it.lines)
        {
            // The `state` section has at least one declaration, so add the line below the last declaration.
            Some([_, .., last]) => {
                let offset = block.source.place(&last.span()).span().start;
                Edit::below(self.text, offset, &format!("{}{line}", indent(last)))
            }
            _ => {
                let outer = lines.first().map_or("", indent);
                let lines = format!("{outer}state\n{outer}  {line}\n\n");
                Edit::new(start..start, lines.replace('\n', line_break(self.text)))
            }
        };
        vec![edit]
    }
}
