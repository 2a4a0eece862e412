//! Finds the names that a model's code declares. It looks only at the tokens around each name, so it also works on code with syntax
//! errors.
//!
//! An *item* is a top-level part of the code, and its *head* is the line that begins a declaration, such as `operation acquire`. A
//! *binder* introduces a variable that ranges over values, as in `for any client c`. A *choice* is a type that lists its values
//! (*words*) with `or`. `line.text(n)` is the text of token `n`, or an empty string beyond the end of the line.

use std::ops::Range;

use fencepost_language::syntax::tokens::{self, Line};

use super::{Kind, Outline, Role, Symbol};

/// The words that begin a declaration, and the kind of the name after them.
const HEADS: [(&str, Option<Kind>); 13] = [
    ("state", None),
    ("volatile", None),
    ("durable", None),
    ("shared", None),
    ("when", None),
    ("on", None),
    ("record", Some(Kind::Record)),
    ("operation", Some(Kind::Operation)),
    ("procedure", Some(Kind::Procedure)),
    ("thread", Some(Kind::Thread)),
    ("rule", Some(Kind::Rule)),
    ("action", Some(Kind::Action)),
    ("fault", Some(Kind::Fault)),
];

/// A declaration with its block, or the statements of a client's only thread.
pub(crate) struct Item<'a> {
    pub(crate) lines: &'a [Line<'a>],
    /// Up to the next item.
    pub(crate) span: Range<usize>,
}

impl Item<'_> {
    /// What the lines under its head declare, unless they are statements.
    pub(super) fn members(&self) -> Option<Kind> {
        let head = Some(&self.lines[0]).filter(|it| is_head(it))?;
        match head.text(0) {
            "state" | "volatile" | "durable" | "shared" => Some(Kind::Variable),
            "record" => Some(Kind::Field),
            _ => None,
        }
    }
}

/// Whether the line begins a declaration. A word of `HEADS` does not begin one if the next token shows that it is used as a name.
pub(super) fn is_head(line: &Line<'_>) -> bool {
    let is_rule = [line.text(0), line.text(1)] == ["for", "any"];
    (is_rule || HEADS.iter().any(|(word, _)| *word == line.text(0)))
        && !matches!(line.text(1), "=" | ":" | "." | "[" | ",")
        && !matches!([line.text(0), line.text(1)], ["action", "" | "("])
}

/// Splits code into items.
pub(crate) fn top_level<'a>(lines: &'a [Line<'a>]) -> Vec<Item<'a>> {
    let mut starts: Vec<usize> = Vec::new();
    for (at, line) in lines.iter().enumerate() {
        let follows_head = starts.last().is_none_or(|it| is_head(&lines[*it]));
        if line.indent <= lines[0].indent && (follows_head || is_head(line)) {
            starts.push(at);
        }
    }
    let ends = starts.iter().skip(1).copied().chain([lines.len()]);
    let offset = |at: usize| lines.get(at).map_or(usize::MAX, |it| it.span().start);
    let item = |(start, end): (&usize, usize)| Item {
        lines: &lines[*start..end],
        span: offset(*start)..offset(end),
    };
    starts.iter().zip(ends).map(item).collect()
}

/// The text of an earlier token; empty before the start of the line.
fn before<'a>(line: &'a Line<'_>, index: usize, by: usize) -> &'a str {
    index.checked_sub(by).map_or("", |at| line.text(at))
}

impl Outline {
    pub(super) fn read_code(&mut self) {
        let mut symbols = Vec::new();
        for (index, block) in self.blocks.iter().enumerate() {
            let lines = tokens::lines(block.source.code());
            for item in top_level(&lines) {
                for (line, at) in item.lines.iter().flat_map(names) {
                    let kind = match block.role {
                        Role::Binder => (at == 0).then_some(Kind::Argument),
                        Role::Condition => is_bound(line, at).then_some(Kind::Argument),
                        _ => declared(&item, line, at),
                    };
                    symbols.extend(kind.map(|kind| Symbol {
                        name: line.text(at).to_owned(),
                        kind,
                        place: block.source.place(&line.tokens[at].span),
                        block: Some(index),
                        item: item.span.clone(),
                    }));
                }
            }
        }
        // Only the first assignment of a name that is not a variable yet declares a local.
        let (assigned, declared): (Vec<_>, _) =
            symbols.into_iter().partition(|it| it.kind == Kind::Local);
        self.symbols.extend(declared);
        for local in assigned {
            let is_same = |other: &Symbol| {
                other.name == local.name
                    // The kinds up to `Local` are the three kinds of variable: `Argument`, `Variable` and `Local`.
                    && other.kind <= Kind::Local
                    && self.is_in_scope(other, local.block, local.item.start)
            };
            if !self.symbols.iter().any(is_same) {
                self.symbols.push(local);
            }
        }
    }
}

fn names<'a>(line: &'a Line<'a>) -> impl Iterator<Item = (&'a Line<'a>, usize)> {
    let indexes = (0..line.tokens.len()).filter(|at| line.tokens[*at].can_be_name());
    indexes.map(move |at| (line, at))
}

/// What a token declares, if anything.
fn declared(item: &Item<'_>, line: &Line<'_>, at: usize) -> Option<Kind> {
    let (previous, next) = (before(line, at, 1), line.text(at + 1));
    let is_choice = previous == "or" || next == "or";
    if std::ptr::eq(line, &item.lines[0]) && is_head(line) {
        let head = HEADS.iter().find(|(word, _)| *word == line.text(0));
        return match head.and_then(|it| it.1) {
            Some(kind) if at == 1 => Some(kind),
            Some(Kind::Operation | Kind::Procedure) if next == ":" => Some(Kind::Argument),
            Some(Kind::Operation | Kind::Procedure) => is_choice.then_some(Kind::Word),
            _ if line.text(0) == "on" => (previous == "with").then_some(Kind::Argument),
            _ => (is_bound(line, at) || ends_binder(line, at)).then_some(Kind::Argument),
        };
    }
    if let Some(kind) = item.members() {
        let is_in_type = (0..at).all(|it| line.text(it) != "=");
        return if at == 0 {
            Some(kind)
        } else {
            (is_choice && is_in_type).then_some(Kind::Word)
        };
    }
    let start = line.statement_start();
    // The name is a target of an assignment if it stands before the line's first `=`, alone or in a list.
    let is_target = matches!(next, "=" | ",")
        && (at == start || matches!(previous, "," | "retry"))
        && (at..line.tokens.len()).any(|it| line.text(it) == "=")
        && (0..at).all(|it| !matches!(line.text(it), "=" | "("));
    match line.text(start) {
        _ if at < start => Some(Kind::Label),
        _ if is_target => Some(Kind::Local),
        "effect" if at == start + 1 => Some(Kind::Effect),
        "notify" if previous == "of" && before(line, at, 2) != "first" => Some(Kind::Notice),
        _ => is_bound(line, at).then_some(Kind::Argument),
    }
}

/// Whether the token is a bound variable, like the `c` of `for each c in`, `all c in` or `any client c where`.
fn is_bound(line: &Line<'_>, at: usize) -> bool {
    match (before(line, at, 1), line.text(at + 1)) {
        ("each" | "any" | "first" | "all" | "some" | "count", "in") => true,

        (previous, "where") => previous != "in" && before(line, at, 2) == "any",
        _ => false,
    }
}

/// Whether the token is the variable at the end of a binder, like the `c` of `for any client c, when`.
fn ends_binder(line: &Line<'_>, at: usize) -> bool {
    let mut earlier = (0..at).rev().map(|it| line.text(it));
    matches!(line.text(at + 1), "," | "when" | "for" | "")
        && earlier.find(|it| matches!(*it, "any" | "in" | "when")) == Some("any")
        && before(line, at, 1) != "any"
}
