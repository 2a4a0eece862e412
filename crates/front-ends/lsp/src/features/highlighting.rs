//! Computes the semantic tokens with which the editor colours a model's code. The code is embedded in TOML strings, so every token
//! needs a type, or the editor would colour it as a string. The protocol gives each token's position relative to the previous token.

use std::ops::Range;

use fencepost_document::collections::OrderBy;
use fencepost_language::syntax::function::Function;
use gen_lsp_types::{Position, SemanticToken, SemanticTokens};

use crate::analysis::Analysis;
use crate::outline::{Cursor, Kind, Meaning};

/// The token types, all of which the protocol predefines.
pub(crate) const TYPES: [&str; 15] = [
    "keyword",
    "type",
    "number",
    "operator",
    "comment",
    "variable",
    "parameter",
    "property",
    "function",
    "method",
    "namespace",
    "enumMember",
    "event",
    "decorator",
    "macro",
];

pub(crate) fn tokens(analysis: &Analysis) -> SemanticTokens {
    let mut spans = Vec::new();
    for (index, block) in analysis.outline.blocks_in(&analysis.text.origin) {
        let cursors = analysis.outline.tokens(index);
        let tokens = cursors
            .iter()
            .filter_map(|it| Some((it.token()?.span.clone(), token_type(it))));
        let all = tokens.chain(comments(block.source.code()).map(|it| (it, "comment")));
        spans.extend(all.map(|(span, name)| (block.source.place(&span).span(), name)));
    }
    spans.order_by(|(span, _)| span.start);
    let (lines, mut last) = (analysis.lines(), Position::default());
    let ranges = spans.iter().map(|(span, name)| (lines.range(span), name));
    // Only a backslash at the end of a line can split a token.
    let ranges = ranges.filter(|(it, _)| it.start.line == it.end.line && it.start < it.end);
    let data = ranges.map(|(range, name)| {
        let last = std::mem::replace(&mut last, range.start);
        let origin = if last.line == range.start.line {
            last.character
        } else {
            0
        };
        SemanticToken {
            delta_line: range.start.line - last.line,
            delta_start: range.start.character - origin,
            length: range.end.character - range.start.character,
            token_type: (0..)
                .zip(TYPES)
                .find(|(_, it)| it == name)
                .map_or(0, |it| it.0),
            token_modifiers_bitset: 0,
        }
    });
    SemanticTokens {
        result_id: None,
        data: data.collect(),
    }
}

fn token_type(cursor: &Cursor<'_>) -> &'static str {
    let [_, text, _] = cursor.phrase();
    match cursor.meaning() {
        Meaning::Keyword => "keyword",
        Meaning::Type => "type",
        Meaning::Unknown if text.starts_with(|it: char| it.is_ascii_digit()) => "number",
        Meaning::Unknown if text.starts_with(|it: char| it.is_ascii_punctuation() && it != '_') => {
            "operator"
        }
        Meaning::Unknown if Function::named(text).is_some() => "function",
        Meaning::Unknown => "variable",
        Meaning::Symbol(symbol) => match symbol.kind {
            Kind::Argument => "parameter",
            Kind::Local => "variable",
            Kind::Variable | Kind::Field | Kind::Property => "property",
            Kind::Parameter => "macro",
            Kind::Procedure | Kind::Thread | Kind::Rule | Kind::Action | Kind::Fault => "function",
            Kind::Operation => "method",
            Kind::Record => "type",
            Kind::Word => "enumMember",
            Kind::Service | Kind::Client | Kind::Node => "namespace",
            Kind::Label => "decorator",
            Kind::Notice | Kind::Effect => "event",
        },
    }
}

/// The language has no strings, so every `#` begins a comment.
fn comments(code: &str) -> impl Iterator<Item = Range<usize>> {
    let mut end = 0;
    code.split_inclusive('\n').filter_map(move |line| {
        let start = end;
        end += line.len();
        Some(start + line.find('#')?..start + line.trim_end().len())
    })
}
