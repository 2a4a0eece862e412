//! Implements two features of the editor: the explanation of the word under the pointer (hover), and go to definition.
//!
//! A model file is TOML that contains *blocks* of code in the model language. The *outline* is the index of these blocks and of
//! the *symbols*, which are the names that the model declares. A *predefined* property, such as `lost-update`, is not declared in
//! the model.

use std::ops::Range;

use fencepost_document::harmless;
use fencepost_language::resolve::type_name;
use fencepost_semantics::property::{Property, PropertyId};
use gen_lsp_types::{self as lsp, Contents, Hover, MarkupContent, MarkupKind};

use crate::analysis::Analysis;
use crate::manual::Manual;
use crate::outline::{Kind, Meaning, Symbol};
use crate::text::{touch, words};
use crate::workspace::Workspace;

/// What a word of the document stands for.
enum Target<'a> {
    /// A keyword of the model language: the word before it, the keyword itself, and the word after it.
    Keyword([String; 3]),
    Symbol(&'a Symbol),
    Predefined(PropertyId),
}

/// The word at an offset, and what it stands for.
fn target(analysis: &Analysis, offset: usize) -> Option<(Range<usize>, Target<'_>)> {
    let outline = &analysis.outline;
    if let Some(cursor) = outline.cursor(&analysis.text.origin, offset) {
        let span = cursor.block().source.place(&cursor.token()?.span).span();
        return match cursor.meaning() {
            Meaning::Symbol(symbol) => Some((span, Target::Symbol(symbol))),
            Meaning::Unknown => None,
            Meaning::Keyword | Meaning::Type => {
                Some((span, Target::Keyword(cursor.phrase().map(str::to_owned))))
            }
        };
    }
    // The offset is not in code. It may be in a part of the TOML that mentions a name.
    let mentions = outline.mentions.iter().filter_map(|it| analysis.span(it));
    let mut spans = mentions.flat_map(|it| words(analysis.content(), it));
    let span = spans.find(|it| touch(it, &(offset..offset)))?;
    let name = &analysis.content()[span.clone()];
    if let Some(id) = PropertyId::predefined().find(|it| it.name() == name) {
        return Some((span, Target::Predefined(id)));
    }
    let is_named_in_toml = |kind: Kind| {
        kind.is_table()
            || matches!(
                kind,
                Kind::Parameter
                    | Kind::Property
                    | Kind::Word
                    | Kind::Action
                    | Kind::Fault
                    | Kind::Operation
                    | Kind::Thread
            )
    };
    let symbols = outline
        .symbols
        .iter()
        .filter(|it| it.name == name && is_named_in_toml(it.kind));
    let is_here = |it: &Symbol| analysis.span(&it.place).is_some_and(|it| touch(&it, &span));
    // If several symbols have this name, prefer the symbol that is declared at the offset. Otherwise the order of `Kind` decides.
    let symbol = symbols.min_by_key(|it| (!is_here(it), it.kind))?;
    Some((span, Target::Symbol(symbol)))
}

/// Returns where the name at this offset is defined. The built-in library is not in any file, so its names lead to the `use` key
/// that includes it. The value of a `file` key leads to that file.
pub(crate) fn definition(
    workspace: &Workspace,
    analysis: &Analysis,
    offset: usize,
) -> Option<lsp::Location> {
    let blocks = &analysis.outline.blocks;
    let is_here = |it| analysis.span(it).is_some_and(|it| it.contains(&offset));
    if let Some(block) = blocks
        .iter()
        .find(|it| it.included_at.as_ref().is_some_and(is_here))
    {
        return workspace.locate(&block.source.place(&(0..0)));
    }
    let (_, Target::Symbol(symbol)) = target(analysis, offset)? else {
        return None;
    };
    let used_at = || workspace.locate(blocks[symbol.block?].included_at.as_ref()?);
    workspace.locate(&symbol.place).or_else(used_at)
}

pub(crate) fn hover(manual: &Manual, analysis: &Analysis, offset: usize) -> Option<Hover> {
    let (span, target) = target(analysis, offset)?;
    let value = match target {
        Target::Keyword(phrase) => manual.explain(phrase.each_ref().map(|it| &**it))?,
        Target::Predefined(id) => property(analysis, id)?,
        Target::Symbol(symbol) => {
            let line = symbol.declaration();
            format!("```\n{line}\n```\n\n{}", description(analysis, symbol))
        }
    };
    Some(Hover {
        contents: Contents::MarkupContent(markdown(&value)),
        range: Some(analysis.lines().range(&span)),
    })
}

pub(super) fn markdown(text: &str) -> MarkupContent {
    MarkupContent {
        kind: MarkupKind::Markdown,
        value: harmless(text),
    }
}

/// Explains a predefined property with the sentences that reports print when it is proved and when it is violated.
pub(super) fn property(analysis: &Analysis, id: PropertyId) -> Option<String> {
    let (promise, violation) = match (&analysis.model, id.built_in()) {
        (Some(model), _) => (id.promise(&model.program), id.violation(&model.program)),
        (None, property) => (
            property?.promise().to_owned(),
            property?.violation().to_owned(),
        ),
    };
    let word = if id.built_in().is_some_and(Property::is_note) {
        "Reached"
    } else {
        "Violated"
    };
    Some(format!(
        "`{id}`\n\nProved: {promise}.\n\n{word}: {violation}."
    ))
}

fn description(analysis: &Analysis, symbol: &Symbol) -> String {
    let block = symbol.block.filter(|_| !symbol.kind.is_table());
    let owner = block.map(|it| &*analysis.outline.blocks[it].owner);
    let owner = owner
        .filter(|it| !it.is_empty())
        .map(|it| format!(" in `{it}`"));
    let detail = match symbol.kind {
        Kind::Property => user_property(analysis, symbol),
        Kind::Local | Kind::Argument => inferred_type(analysis, symbol),
        _ => None,
    };
    let detail = detail.map(|it| format!(": {it}")).unwrap_or_default();
    format!("{}{}{detail}", noun(symbol.kind), owner.unwrap_or_default())
}

fn user_property(analysis: &Analysis, symbol: &Symbol) -> Option<String> {
    let program = &analysis.model.as_ref()?.program;
    let id = PropertyId::stated_in(program)
        .into_iter()
        .find(|it| it.name() == symbol.name)?;
    Some(format!("`` {} ``", id.promise(program)))
}

/// Returns the type of a local variable or an argument. The type is known only while the model has no errors.
fn inferred_type(analysis: &Analysis, symbol: &Symbol) -> Option<String> {
    let (model, block) = (
        analysis.model.as_ref()?,
        &analysis.outline.blocks[symbol.block?],
    );
    let codes = model.program.codes.iter().filter(|code| {
        model.sources.get(usize::from(code.source)) == Some(&block.source)
            && code
                .spans
                .iter()
                .any(|it| !it.is_empty() && symbol.item.contains(&it.start))
    });
    let local = codes
        .flat_map(|it| &it.locals)
        .find(|it| it.name == symbol.name)?;
    Some(type_name(&local.ty))
}

fn noun(kind: Kind) -> &'static str {
    match kind {
        Kind::Argument => "Argument or bound variable",
        Kind::Variable => "State variable",
        Kind::Local => "Local variable",
        Kind::Parameter => "Parameter",
        Kind::Procedure => "Procedure",
        Kind::Thread => "Thread",
        Kind::Record => "Record",
        Kind::Word => "Value of a choice",
        Kind::Service => "Service",
        Kind::Client => "Client",
        Kind::Node => "Node",
        Kind::Operation => "Operation",
        Kind::Field => "Record field",
        Kind::Label => "Label",
        Kind::Notice => "Notice",
        Kind::Rule => "Rule",
        Kind::Action => "Action",
        Kind::Fault => "Fault",
        Kind::Effect => "Effect",
        Kind::Property => "Property",
    }
}
