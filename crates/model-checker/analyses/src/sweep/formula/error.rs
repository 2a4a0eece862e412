//! Builds a diagnostic that underlines a span of a sweep formula.

use std::ops::Range;
use std::sync::Arc;

use fencepost_document::{Location, SourceText, SpecError};

pub(super) fn error_at(
    text: &Arc<SourceText>,
    span: Range<usize>,
    title: &str,
    label: &str,
) -> SpecError {
    SpecError::at(&Location::new(text, span), title, label)
}
