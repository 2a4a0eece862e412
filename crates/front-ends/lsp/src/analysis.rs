//! The result of parsing and loading one version of a document that is open in the editor.
//!
//! A document is either a model file in TOML, or a code file that a model file refers to.

use std::ops::Range;
use std::sync::Arc;

use fencepost_document::node::Node;
use fencepost_document::toml::Recovered;
use fencepost_document::{Location, SourceText, SpecError, harmless};
use fencepost_loader::draft::{self, Directory};
use fencepost_loader::{Model, ModelFile, Source};
use gen_lsp_types::{Diagnostic, DiagnosticSeverity, Message};

use crate::outline::Outline;
use crate::text::Lines;

pub(crate) struct Analysis {
    /// The text of the document. Source locations in this document have the same origin as this text.
    pub(crate) text: Arc<SourceText>,
    /// The TOML, if the document is a model file.
    pub(crate) root: Option<Node>,
    /// The code blocks and declared names of the whole model, even if the document is only one of the model's code files.
    pub(crate) outline: Outline,
    pub(crate) errors: Vec<SpecError>,
    /// The loaded model file. `None` if there are errors, or if the document is a code file that no model uses.
    pub(crate) file: Option<ModelFile>,
    /// The model as written, or else its first variant. A file of jobs has no model.
    pub(crate) model: Option<Model>,
}

impl Analysis {
    pub(crate) fn of_model(document: Recovered, directory: Option<Directory>) -> Analysis {
        let outline = Outline::of_model(&document.root, directory.as_ref());
        let loaded = draft::load(&document, directory).and_then(|file| {
            if file.has_jobs() {
                return Ok((file, None));
            }
            // The model may leave `time.step` to its variants.
            let model = file
                .model(None, &[])
                .or_else(|errors| match file.variants.first() {
                    Some(variant) => file.model(Some(&variant.name), &[]),
                    None => Err(errors),
                })?;
            Ok((file, Some(model)))
        });
        let (file, model, errors) = match loaded {
            Ok((file, model)) => (Some(file), model, Vec::new()),
            Err(errors) => (None, None, errors),
        };
        Analysis {
            text: Arc::clone(document.root.place.text()),
            root: Some(document.root),
            outline,
            errors,
            file,
            model,
        }
    }

    /// A code file, with the analysis of a model that includes it.
    pub(crate) fn of_code(text: Arc<SourceText>, model: Option<Analysis>) -> Analysis {
        let (_, found) = fencepost_language::parse(&text.content);
        let source = Source::whole(&text);
        let mut errors: Vec<_> = found.iter().map(|it| source.to_spec_error(it)).collect();
        let (outline, others, model) = match model {
            Some(it) => (Some(it.outline), it.errors, it.model),
            None => (None, Vec::new(), None),
        };
        for error in others {
            if error.origin() == Some(&text.origin) && !errors.contains(&error) {
                errors.push(error);
            }
        }
        // A file that only a variant uses is not in the model's outline.
        let outline = outline.filter(|it| !it.blocks_in(&text.origin).is_empty());
        Analysis {
            outline: outline.unwrap_or_else(|| Outline::of_code(&text)),
            text,
            root: None,
            errors,
            file: None,
            model,
        }
    }

    pub(crate) fn content(&self) -> &str {
        &self.text.content
    }

    pub(crate) fn lines(&self) -> Lines<'_> {
        Lines::new(self.content())
    }

    /// The span of a location, if it is in the document.
    pub(crate) fn span(&self, place: &Location) -> Option<Range<usize>> {
        (place.text().origin == self.text.origin).then(|| place.span())
    }

    pub(crate) fn diagnostic(
        &self,
        span: &Range<usize>,
        severity: DiagnosticSeverity,
        message: &str,
    ) -> Diagnostic {
        Diagnostic {
            range: self.lines().range(span),
            severity: Some(severity),
            source: Some("fencepost".to_owned()),
            message: Message::String(harmless(message)),
            ..Diagnostic::default()
        }
    }
}
