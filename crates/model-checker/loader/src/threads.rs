//! Requires each thread of a client that holds a lock to state whether the thread works under the lock.
//!
//! A thread *works under the lock* if it relies on the lock being held, which its code says with
//! `hold` or `under`. A thread that does not work under the lock, such as a thread that only renews
//! it, is declared `background`.

use fencepost_document::SpecError;
use fencepost_document::collections::OrderBy;
use fencepost_document::help::Help;
use fencepost_language::program::{CodeId, Program};
use fencepost_language::syntax::ast::{Item, Span};

use crate::code::Source;
use crate::model::Model;

/// The declaration to suggest for an unnamed thread, because only a thread with a name can be
/// `background`.
const UNNAMED: &str = "thread NAME, background";

/// The declaration of a thread.
#[derive(Clone, Debug)]
pub struct Declaration {
    /// The name of the thread, or the name of its client if the thread is unnamed.
    pub name: String,
    /// The index of the source text that declares the thread.
    pub source: usize,
    /// The span of the declaration's first line, without any comment.
    pub span: Span,
    /// The declaration's first line with `background` added.
    pub as_background: String,
}

impl Declaration {
    /// Finds the declaration of a routine. Returns `None` if the routine is not a thread.
    #[must_use]
    pub fn of(model: &Model, code: CodeId) -> Option<Declaration> {
        Declaration::in_sources(&model.program, &model.sources, code)
    }

    pub(crate) fn in_sources(
        program: &Program,
        sources: &[Source],
        code: CodeId,
    ) -> Option<Declaration> {
        let mut threads = program
            .kinds
            .iter()
            .flat_map(|it| it.threads.iter().enumerate());
        let (number, thread) = threads.find(|(_, it)| it.code == code)?;
        let source = usize::from(program.codes[code].source);
        let text = sources.get(source)?.code();
        // Parse the source again to find the declaration. `number` is the position of the thread
        // among the threads of its client.
        let items = fencepost_language::parse(text).0.items.into_iter();
        let item = items
            .filter(|it| matches!(it.node, Item::Thread { .. }))
            .nth(number)?;
        let line = text[item.span.start..]
            .split(['#', '\n'])
            .next()?
            .trim_end();
        Some(Declaration {
            name: thread.name.clone(),
            source,
            span: item.span.start..item.span.start + line.len(),
            as_background: match item.node {
                Item::Thread { name: None, .. } => UNNAMED.to_owned(),
                _ => format!("{line}, background"),
            },
        })
    }
}

/// Returns an error for each thread that is not declared `background`, although it can run while
/// its client holds the lock without ever working under the lock. These errors make the model
/// incomplete.
pub(crate) fn undeclared(model: &Model) -> Vec<SpecError> {
    let undeclared = model.program.annotations.work.undeclared.iter();
    let mut threads: Vec<_> = undeclared
        .filter_map(|it| Declaration::of(model, *it))
        .collect();
    // Copies of a client that have their own parameters share one declaration, which is reported
    // only once.
    threads.order_by(|it| (it.source, it.span.start));
    threads.dedup_by_key(|it| (it.source, it.span.start));
    let otherwise = "if the thread only acquires, renews, watches or releases the lock, write `{}`";
    let errors = threads.iter().map(|it| {
        SpecError::at(
            &model.sources[it.source].place(&it.span),
            format!("does the thread `{}` work under the lock?", it.name),
            "this thread can run without a `hold` in its own code or in the thread that starts it",
        )
        .help([
            "if the thread relies on the lock, add `under` where its work begins, and `drop` \
             where it ends"
                .into(),
            match it.as_background.as_str() {
                UNNAMED => otherwise.replace("{}", UNNAMED).into(),
                line => Help::replace(otherwise, &[line]),
            },
        ])
    });
    errors.collect()
}
