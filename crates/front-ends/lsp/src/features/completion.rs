//! Suggests completions: names and keywords in a model's code, and the names of properties in the TOML keys `expect`, `require`
//! and `accept`.

use std::collections::HashSet;

use fencepost_document::collections::OrderBy;
use fencepost_document::harmless;
use fencepost_semantics::property::PropertyId;
use gen_lsp_types::{CompletionItem, CompletionItemKind, CompletionItemTextEdit, Documentation};

use super::navigation::{markdown, property};
use crate::analysis::Analysis;
use crate::manual::Manual;
use crate::outline::{Cursor, Kind, Symbol};
use crate::text::{Edit, is_name_character, line_at};

/// Returns the completions at a byte offset of the document, in the order in which the editor should list them.
pub(crate) fn items(manual: &Manual, analysis: &Analysis, offset: usize) -> Vec<CompletionItem> {
    let mut items = match analysis.outline.cursor(&analysis.text.origin, offset) {
        Some(cursor) if cursor.is_in_comment() => Vec::new(),
        Some(cursor) => in_code(manual, analysis, &cursor, offset),
        None if names_properties(analysis.content(), offset) => properties(analysis),
        None => Vec::new(),
    };
    let mut seen = HashSet::new();
    items.retain(|it| seen.insert(it.label.clone()));
    // Editors end a word at a hyphen, so each item says what it replaces.
    let start = word_start(analysis.content(), offset);
    let lines = analysis.lines();
    for (rank, item) in items.iter_mut().enumerate() {
        let edit = lines.edit(&Edit::new(start..offset, &*item.label));
        item.text_edit = Some(CompletionItemTextEdit::TextEdit(edit));
        // Editors sort the items by this text, so the zero-padded position preserves their order.
        item.sort_text = Some(format!("{rank:04}"));
    }
    items
}

fn in_code(
    manual: &Manual,
    analysis: &Analysis,
    cursor: &Cursor<'_>,
    offset: usize,
) -> Vec<CompletionItem> {
    let mut symbols = cursor.candidates();
    // A half-typed name can itself count as a declaration, and must not be offered as its own completion.
    let is_being_typed = |it: &Symbol| analysis.span(&it.place).is_some_and(|it| it.end == offset);
    symbols
        .retain(|it| !is_being_typed(it) && (it.kind != Kind::Variable || cursor.takes_variable()));
    symbols.order_by(|it| it.kind);
    let keywords = cursor.keywords().map(|word| CompletionItem {
        label: word.to_owned(),
        kind: Some(CompletionItemKind::Keyword),
        // `explain` takes a keyword with the words before and after it, which are not known here.
        documentation: documentation(manual.explain(["", word, ""])),
        ..CompletionItem::default()
    });
    symbols.into_iter().map(of_symbol).chain(keywords).collect()
}

fn of_symbol(symbol: &Symbol) -> CompletionItem {
    let kind = match symbol.kind {
        Kind::Argument | Kind::Local | Kind::Variable => CompletionItemKind::Variable,
        Kind::Parameter => CompletionItemKind::Constant,
        Kind::Procedure | Kind::Thread | Kind::Rule | Kind::Action | Kind::Fault => {
            CompletionItemKind::Function
        }
        Kind::Operation => CompletionItemKind::Method,
        Kind::Record => CompletionItemKind::Struct,
        Kind::Field => CompletionItemKind::Field,
        Kind::Word => CompletionItemKind::EnumMember,
        Kind::Service | Kind::Client | Kind::Node => CompletionItemKind::Module,
        Kind::Label => CompletionItemKind::Reference,
        Kind::Notice | Kind::Effect => CompletionItemKind::Event,
        Kind::Property => CompletionItemKind::Property,
    };
    let declaration: Vec<_> = symbol.declaration().split_whitespace().collect();
    CompletionItem {
        label: harmless(&symbol.name),
        kind: Some(kind),
        detail: Some(harmless(&declaration.join(" "))),
        ..CompletionItem::default()
    }
}

fn documentation(text: Option<String>) -> Option<Documentation> {
    text.map(|it| Documentation::MarkupContent(markdown(&it)))
}

/// Whether a property's name belongs at this offset: as a key of `expect`, or in the list of `require` or `accept`. This is decided
/// from the text, because a line that is being typed is not valid TOML yet.
fn names_properties(text: &str, offset: usize) -> bool {
    let start = line_at(text, offset).start;
    let line = text[start..offset].trim_start();
    let header = text[..start]
        .lines()
        .map(str::trim)
        .rfind(|it| it.starts_with('['));
    let is_key = line.chars().all(is_name_character);
    // The three cases are a key below `[variant.expect]`, an entry in the list of `require` or `accept`, and a key in the one-line
    // forms `expect.NAME` and `expect = { NAME = … }`.
    is_key && header.is_some_and(|it| it.starts_with("[variant.expect]"))
        || (line.starts_with("require") || line.starts_with("accept")) && line.contains('[')
        || line.starts_with("expect")
            && line
                .trim_end_matches(is_name_character)
                .trim_end()
                .ends_with(['.', '{', ','])
}

fn properties(analysis: &Analysis) -> Vec<CompletionItem> {
    let predefined = PropertyId::predefined().map(|id| CompletionItem {
        label: id.name().to_owned(),
        kind: Some(CompletionItemKind::Property),
        documentation: documentation(property(analysis, id)),
        ..CompletionItem::default()
    });
    let declared = analysis
        .outline
        .symbols
        .iter()
        .filter(|it| it.kind == Kind::Property);
    predefined.chain(declared.map(of_symbol)).collect()
}

/// Returns the start of the name that ends at the offset. In a TOML string, the name may directly follow the escape `\n` or `\t`,
/// whose letter is not part of the name.
fn word_start(text: &str, offset: usize) -> usize {
    let before = text[..offset].trim_end_matches(is_name_character);
    let is_escape = before.ends_with('\\') && text[before.len()..offset].starts_with(['n', 't']);
    before.len() + usize::from(is_escape)
}
