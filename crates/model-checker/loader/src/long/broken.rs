//! Suppresses errors that may only be consequences of an earlier error.
//!
//! After a syntax error, the loader skips the statement and still runs the resolver, which checks names and types. The resolver
//! then also complains about names that the skipped text would have declared or used. This file records the skipped text and its
//! names, so that only the errors that are independent of them are reported.

use std::collections::HashSet;

use fencepost_document::node::Node;
use fencepost_document::{Errors, SpecError};
use fencepost_language::resolve::declaration::{Dependency, LocatedDiagnostic, ModelDecl};
use fencepost_language::syntax::ast::Span;
use fencepost_language::syntax::diagnostic::Diagnostic;
use fencepost_language::syntax::tokens::{self, Line};

use crate::code::Source;

/// The parts of a model that the resolver does not see.
#[derive(Debug, Default)]
pub(crate) struct Broken {
    /// Whether the whole code of some table is missing.
    pub(super) lacks_code: bool,
    /// Whether a service is affected, so that clients cannot be checked.
    pub(super) lacks_service: bool,
    /// The syntax errors in code.
    errors: Vec<SpecError>,
    /// The code that the syntax errors affect, as pairs of a source index and a span.
    spans: Vec<(u16, Span)>,
    /// The names that the skipped text may declare, assign or use.
    names: HashSet<String>,
    /// Whether a `[property]` table was left out.
    lacks_property: bool,
}

impl Broken {
    /// Records the syntax errors of a source.
    pub(super) fn skip_lines(&mut self, number: u16, source: &Source, errors: &[Diagnostic]) {
        if errors.is_empty() {
            return;
        }
        let lines = tokens::lines(source.code());
        let mut broken = HashSet::new();
        for error in errors {
            self.errors.push(source.to_spec_error(error));
            let after = lines.partition_point(|line| line.span().start <= error.span.start);
            broken.extend(after.checked_sub(1));
        }
        for at in broken {
            for line in statement(&lines[at..]) {
                self.spans.push((number, line.span()));
                self.names.extend(names(line).map(str::to_owned));
            }
            self.names.extend(routine(&lines, at).map(str::to_owned));
        }
    }

    /// Records a `[property]` table that is left out.
    pub(super) fn skip_table(&mut self, table: &Node) {
        self.lacks_property = true;
        let entries = table.table().into_iter().flat_map(|it| &it.entries);
        for line in entries
            .filter_map(|it| it.node.text())
            .flat_map(tokens::lines)
        {
            self.names.extend(names(&line).map(str::to_owned));
        }
    }

    /// Adds the syntax errors to the errors of the TOML tables, and drops the table errors that may follow from a syntax error.
    pub(super) fn report(&mut self, decl: &ModelDecl, errors: &mut Errors) {
        if self.errors.is_empty() {
            return;
        }
        errors.retain(|error| {
            let underlined = error.primary().map(|(it, _)| &it.text().content[it.span()]);
            underlined.is_none_or(|it| !self.names.contains(it.trim_matches(['"', '\''])))
        });
        errors.extend(self.errors.iter().cloned());
        self.spread(decl);
    }

    /// Adds every name whose type is inferred from a name that is already recorded, and repeats that until no name is added.
    fn spread(&mut self, decl: &ModelDecl) {
        if ["grant", "hold"].iter().any(|it| self.names.contains(*it)) {
            self.names
                .extend(["want", "hold", "drop", "under"].map(str::to_owned));
        }
        let sources: Vec<_> = decl
            .sources
            .iter()
            .map(|it| tokens::lines(&it.text))
            .collect();
        let mut known = 0;
        while known < self.names.len() {
            known = self.names.len();
            for lines in &sources {
                for (at, line) in lines.iter().enumerate() {
                    if line.tokens.iter().any(|it| self.names.contains(it.text)) {
                        self.names
                            .extend(typed_by(lines, at).into_iter().map(str::to_owned));
                    }
                }
            }
        }
    }

    /// Whether an error would remain if the rest were repaired.
    pub(crate) fn is_independent(&self, found: &LocatedDiagnostic, decl: &ModelDecl) -> bool {
        if !self.lacks_code && !self.lacks_property && self.errors.is_empty() {
            return true;
        }
        let (Some(source), span) = (found.source, &found.diagnostic.span) else {
            return false;
        };
        let is_service = decl.services.iter().any(|it| it.source == source);
        let is_skipped = |(other, skipped): &(u16, Span)| {
            *other == source && skipped.start <= span.end && span.start <= skipped.end
        };
        let code = decl.sources.get(usize::from(source));
        let underlined = code.and_then(|it| it.text.get(span.clone()));
        let underlined = tokens::lines(underlined.unwrap_or_default());
        let mut mentioned = underlined.iter().flat_map(|it| &it.tokens);
        let needs_skipped_code = match &found.depends_on {
            Some(Dependency::AllCode) => true,
            Some(Dependency::Operation(name)) => self.names.contains(name),
            None => false,
        };
        (is_service || !self.lacks_service)
            && !needs_skipped_code
            && !underlined.is_empty()
            && !self.spans.iter().any(is_skipped)
            && !mentioned.any(|it| self.names.contains(it.text))
    }
}

/// The names in a line. A name before a dot, such as the `lock` of `lock.release`, is left out because it says little about the
/// line.
fn names<'a>(line: &'a Line<'_>) -> impl Iterator<Item = &'a str> {
    let tokens = line.tokens.iter().enumerate();
    let names = tokens.filter(|(at, it)| it.can_be_name() && line.text(at + 1) != ".");
    names.map(|(_, it)| it.text)
}

/// The names whose types the resolver infers from a line.
fn typed_by<'a>(lines: &'a [Line<'_>], at: usize) -> Vec<&'a str> {
    let (line, start) = (&lines[at], lines[at].statement_start());
    let equals = (start..line.tokens.len()).find(|it| line.text(*it) == "=");
    match (line.text(start), equals) {
        ("return", _) => Vec::from_iter(routine(lines, at)),
        ("notify" | "on" | "for", _) => names(line).collect(),
        (_, equals) => {
            let is_target = |at: usize| equals.is_some_and(|it| (start..it).contains(&at));
            // The value of a choice is known only by what it is compared with.
            let is_compared = |at: usize| at > 0 && matches!(line.text(at - 1), "is" | "not");
            let tokens = line.tokens.iter().enumerate();
            let typed = tokens.filter(|(at, it)| {
                it.can_be_name()
                    && it.text != "retry"
                    && line.text(at + 1) != "."
                    && (is_target(*at) || is_compared(*at))
            });
            typed.map(|(_, it)| it.text).collect()
        }
    }
}

/// The name of the operation or procedure that has this line.
fn routine<'a>(lines: &'a [Line<'_>], at: usize) -> Option<&'a str> {
    let head = lines[..=at]
        .iter()
        .rfind(|it| it.indent <= lines[0].indent)?;
    matches!(head.text(0), "operation" | "procedure").then(|| head.text(1))
}

/// The lines of the first statement, including its blocks and its further branches such as `else`. Further statements under the
/// same label are not included.
fn statement<'a>(lines: &'a [Line<'a>]) -> &'a [Line<'a>] {
    let first = &lines[0];
    let indent = match &first.tokens[..] {
        [label, colon, start, ..] if colon.text == ":" => {
            first.indent + start.column - label.column
        }
        _ => first.indent,
    };
    let rest = lines[1..].iter().take_while(|line| {
        line.indent > indent
            || line.indent == indent && matches!(line.text(0), "else" | "or" | "otherwise")
    });
    &lines[..=rest.count()]
}
