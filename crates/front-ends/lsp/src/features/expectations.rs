//! Finds the lines that are missing from a variant's `expect` table, which lists the verdicts that the variant should have.
//!
//! A *variant* is a named set of a model's settings. A *verdict* is the result of checking one property, such as `proved` or
//! `violated`.

use std::ops::Range;

use fencepost_document::node::Node;
use fencepost_document::wording::listed;
use fencepost_loader::ModelFile;
use fencepost_semantics::property::{Property, PropertyId};
use gen_lsp_types::{Diagnostic, DiagnosticSeverity};

use crate::analysis::Analysis;
use crate::text::Edit;

/// The editor command that checks a variant and adds the missing lines. Its arguments are the URI of the model and the name of the
/// variant.
pub(crate) const COMMAND: &str = "fencepost.addVerdicts";

/// A variant without an expectation for some properties.
pub(crate) struct Missing<'a> {
    pub(crate) variant: &'a str,
    pub(crate) properties: Vec<PropertyId>,
    /// The variant's table in the TOML document.
    table: &'a Node,
}

pub(crate) fn missing(analysis: &Analysis) -> Vec<Missing<'_>> {
    let (Some(file), Some(root)) = (&analysis.file, &analysis.root) else {
        return Vec::new();
    };
    let tables = root.entry("variant").and_then(|it| it.node.list());
    let variants = file.variants.iter().zip(tables.unwrap_or_default());
    let missing = variants.filter_map(|(variant, table)| {
        let mut properties = applicable(file, &variant.name)?;
        properties.retain(|id| {
            variant
                .expectations
                .keys()
                .all(|known| known.name() != id.name())
        });
        (!properties.is_empty()).then_some(Missing {
            variant: &variant.name,
            properties,
            table,
        })
    });
    missing.collect()
}

/// Returns the properties that apply to a variant, or `None` if the variant has an error.
fn applicable(file: &ModelFile, variant: &str) -> Option<Vec<PropertyId>> {
    // A file can describe jobs instead of a model. The properties of jobs are called `harms`.
    if file.has_jobs() {
        let harms = file.jobs(Some(variant), &[]).ok()?.design.harms();
        return Some(harms.iter().map(|harm| harm.name().into()).collect());
    }
    let model = file.model(Some(variant), &[]).ok()?;
    let all = Property::ALL
        .into_iter()
        .map(PropertyId::from)
        .chain(PropertyId::stated_in(&model.program));
    Some(
        all.filter(|id| model.why_inapplicable(*id).is_none())
            .collect(),
    )
}

impl Missing<'_> {
    /// Returns the span from the variant's header to its last value.
    pub(super) fn span(&self) -> Range<usize> {
        self.table.place.span().start..end(self.table)
    }

    pub(super) fn diagnostic(&self, analysis: &Analysis) -> Diagnostic {
        let names = listed(self.properties.iter().map(|it| it.name()), "and");
        let message = format!("the variant does not have an expected verdict for {names}");
        let span = self.table.place.span();
        analysis.diagnostic(&span, DiagnosticSeverity::Hint, &message)
    }

    /// Adds verdicts in the style in which the table is written.
    pub(crate) fn edit(&self, text: &str, verdicts: &[(PropertyId, String)]) -> Edit {
        // Formats each verdict as `name = "verdict"`. `prefix` goes before each name, and the name is padded to `width`.
        let pairs = |prefix: &str, width: usize, separator: &str| {
            let pair = |(id, word): &(PropertyId, String)| {
                format!("{prefix}{:<width$} = \"{word}\"", id.name())
            };
            verdicts
                .iter()
                .map(pair)
                .collect::<Vec<_>>()
                .join(separator)
        };
        let begins = |node: &Node, start: char| text[node.place.span()].starts_with(start);
        // Inserts the pairs directly after the `{` of an inline table.
        let inside = |node: &Node, pairs: String| {
            let start = node.place.span().start + 1;
            let comma = if entries(node).next().is_some() {
                ","
            } else {
                " "
            };
            Edit::new(start..start, format!(" {pairs}{comma}"))
        };
        // The keys are padded to the length of a long property name, so that the lines look as `check` prints them.
        let lines = pairs("", "belief-without-end".len(), "\n");
        // The cases are, in order: `expect` is an inline table, the whole variant is an inline table, `expect` has a header,
        // `expect` is written with dotted keys, and there is no `expect` yet.
        match self.table.entry("expect").map(|it| &it.node) {
            Some(expect) if begins(expect, '{') => inside(expect, pairs("", 0, ", ")),
            _ if begins(self.table, '{') => inside(self.table, pairs("expect.", 0, ", ")),
            Some(expect) if begins(expect, '[') => Edit::below(text, end(expect), &lines),
            Some(expect) => Edit::below(text, end(expect), &pairs("expect.", 0, "\n")),
            None => Edit::below(text, end(self.table), &format!("[variant.expect]\n{lines}")),
        }
    }
}

fn entries(node: &Node) -> impl Iterator<Item = &Node> {
    let entries = node.table().into_iter().flat_map(|it| &it.entries);
    entries.map(|it| &it.node)
}

/// Returns the end of a value. For a table, this is the end of its last value.
fn end(node: &Node) -> usize {
    entries(node)
        .map(end)
        .fold(node.place.span().end, usize::max)
}
