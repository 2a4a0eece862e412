//! A mistake in a formula, underlined where it is.

use std::ops::Range;
use std::sync::Arc;

use fencepost_language::document::{Place, SpecError, Text};

pub(super) fn mistake(text: &Arc<Text>, span: Range<usize>, title: &str, label: &str) -> SpecError {
    SpecError::at(&Place::new(text, span), title, label)
}
