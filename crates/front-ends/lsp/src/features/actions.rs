//! The quick fixes that the editor offers for errors.
//!
//! Each candidate edit is first tried on a copy of the document, and is offered only if it removes its error.
//!
//! An `Analysis` is the result of loading one document, with its errors. Besides errors, two other things have fixes: a missing
//! annotation in the code, such as `hold`, and a missing verdict in the `expect` table of a variant, which is a named set of the
//! model's settings.

use std::collections::HashMap;
use std::ops::Range;

use fencepost_document::{SpecError, toml};
use gen_lsp_types::{CodeAction, CodeActionKind, Command, Diagnostic, Uri, WorkspaceEdit};

use super::{annotations, diagnostics, expectations, fixes};
use crate::analysis::Analysis;
use crate::outline::Role;
use crate::text::{Edit, line_at, touch};
use crate::workspace::Workspace;

/// Each trial loads the model again, so a large selection gets the fixes of its first errors only.
const MAX_ERRORS: usize = 8;

/// Returns the fixes for the lines that a selection touches.
pub(crate) fn at(
    workspace: &Workspace,
    uri: &Uri,
    analysis: &Analysis,
    selection: &Range<usize>,
) -> Vec<CodeAction> {
    let text = analysis.content();
    let lines = line_at(text, selection.start).start..line_at(text, selection.end).end;
    // Returns the first of the edits that `works` accepts. `works` gets the edit and the analysis of the edited text.
    let first_that = |edits: Vec<Edit>, works: &dyn Fn(&Edit, &Analysis) -> bool| {
        let trial = |edit: &Edit| workspace.analyse(uri, &edit.applied_to(text));
        let edit = edits
            .into_iter()
            .find(|edit| trial(edit).is_some_and(|it| works(edit, &it)))?;
        Some(workspace_edit(uri, analysis, &edit))
    };
    let mut actions = Vec::new();
    let errors = analysis.errors.iter();
    for error in errors
        .filter(|it| touch(&diagnostics::span(analysis, it), &lines))
        .take(MAX_ERRORS)
    {
        for fix in fixes::of_error(analysis, error) {
            let edit = first_that(fix.edits, &|edit, after| {
                repairs(analysis, after, error) && !is_wrong(edit, after)
            });
            actions.extend(edit.map(|edit| CodeAction {
                edit: Some(edit),
                ..quick_fix(
                    fix.title,
                    Some(diagnostics::of_error(workspace, analysis, error)),
                )
            }));
        }
    }
    for missing in annotations::missing(analysis)
        .iter()
        .filter(|it| touch(&it.span, &lines))
    {
        let edit = first_that(missing.edits(text), &|_, after| after.errors.is_empty());
        let title = format!("Add `{}` before this statement", missing.annotation);
        actions.extend(edit.map(|edit| CodeAction {
            edit: Some(edit),
            ..quick_fix(title, missing.diagnostic(analysis))
        }));
    }
    for missing in expectations::missing(analysis)
        .iter()
        .filter(|it| touch(&it.span(), &lines))
    {
        let title = "Check the variant and add the missing verdicts".to_owned();
        actions.push(CodeAction {
            command: Some(Command {
                title: title.clone(),
                command: expectations::COMMAND.to_owned(),
                arguments: Some(vec![uri.as_ref().into(), missing.variant.into()]),
                tooltip: None,
            }),
            ..quick_fix(title, Some(missing.diagnostic(analysis)))
        });
    }
    actions
}

fn quick_fix(title: String, diagnostic: Option<Diagnostic>) -> CodeAction {
    CodeAction {
        title,
        kind: Some(CodeActionKind::QuickFix),
        diagnostics: diagnostic.map(|it| vec![it]),
        ..CodeAction::default()
    }
}

pub(crate) fn workspace_edit(uri: &Uri, analysis: &Analysis, edit: &Edit) -> WorkspaceEdit {
    let edits = vec![analysis.lines().edit(edit)];
    WorkspaceEdit {
        changes: Some(HashMap::from([(uri.clone(), edits)])),
        ..WorkspaceEdit::default()
    }
}

/// Whether the edit has removed the error. Other errors may appear once it is gone, but new syntax errors may not, because a syntax
/// error could merely hide it.
fn repairs(before: &Analysis, after: &Analysis, error: &SpecError) -> bool {
    let count = |it: &Analysis| {
        it.errors
            .iter()
            .filter(|it| it.title() == error.title())
            .count()
    };
    count(after) < count(before) && syntax_errors(after) <= syntax_errors(before)
}

/// Whether the replacement text contains an error of its own. For example, it may use names that the model does not declare.
fn is_wrong(edit: &Edit, after: &Analysis) -> bool {
    let (start, end) = (edit.span.start, edit.span.start + edit.text.len());
    let mut spans = after.errors.iter().map(|it| diagnostics::span(after, it));
    // An edit with an empty span only inserts text, and is exempt from this test.
    !edit.span.is_empty() && spans.any(|it| start <= it.start && it.end <= end)
}

/// Returns whether the TOML has a syntax error, and the number of syntax errors in the blocks of code.
fn syntax_errors(analysis: &Analysis) -> (bool, usize) {
    let blocks = analysis.outline.blocks.iter();
    let in_code = blocks.map(|block| match (block.role, block.source.code()) {
        (Role::Program | Role::Storage | Role::Node, code) => {
            fencepost_language::parse(code).1.len()
        }
        (Role::Work, _) => 0,
        (Role::Condition, code) => fencepost_language::parse_condition(code).is_err().into(),
        (Role::Binder, code) => fencepost_language::parse_binder(code).is_err().into(),
    });
    let in_toml = analysis.root.is_some() && toml::parse(&analysis.text).is_err();
    (in_toml, in_code.sum())
}
