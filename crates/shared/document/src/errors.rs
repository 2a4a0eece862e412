//! Collects errors instead of stopping at the first error, so that one run reports all errors of a file.

use crate::SpecError;
use crate::collections::OrderBy;
use crate::fields::Fields;
use crate::keys::Key;
use crate::node::Node;

/// The most errors that are reported. Any further errors are replaced by one message that says that there are more.
const MAX_REPORTED: usize = 100;

/// The errors found so far.
#[derive(Debug, Default)]
pub struct Errors(Vec<SpecError>);

impl Errors {
    /// Returns the value, or records the error.
    pub fn take<T>(&mut self, result: Result<T, SpecError>) -> Option<T> {
        result.map_err(|error| self.0.push(error)).ok()
    }

    /// Returns the fields of a table. An error is recorded for each key that is not `allowed`, but the other fields are still
    /// returned, so that their errors can be found too.
    pub fn fields<'a, S>(
        &mut self,
        path: impl Into<String>,
        file: &'static str,
        node: &'a Node,
        allowed: &[Key<S>],
    ) -> Option<Fields<'a>> {
        let (fields, errors) = Fields::of_table(path, file, node, allowed);
        self.extend(errors);
        fields
    }

    /// Records an error.
    pub fn push(&mut self, error: SpecError) {
        self.0.push(error);
    }

    /// Records several errors.
    pub fn extend(&mut self, errors: impl IntoIterator<Item = SpecError>) {
        self.0.extend(errors);
    }

    /// Drops the errors that fail a test.
    pub fn retain(&mut self, is_kept: impl FnMut(&SpecError) -> bool) {
        self.0.retain(is_kept);
    }

    /// Whether no error was recorded.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The distinct errors in source order: the model file first, then included files.
    pub fn sorted(self) -> Vec<SpecError> {
        // The file of the first recorded error counts as the model file.
        let first = self.0.iter().find_map(SpecError::origin);
        let first = first.map(ToString::to_string);
        let mut errors: Vec<SpecError> = Vec::new();
        let mut omitted = None;
        for error in self.0 {
            if !errors.contains(&error) {
                if errors.len() == MAX_REPORTED {
                    omitted = Some(SpecError::new(format!(
                        "there are more than {MAX_REPORTED} errors; fix these errors to see the \
                         rest"
                    )));
                    break;
                }
                errors.push(error);
            }
        }
        errors.order_by(|error| {
            let origin = error.origin().map(ToString::to_string);
            (origin != first, origin, error.span().map(|span| span.start))
        });
        errors.extend(omitted);
        errors
    }

    /// Builds the result if there are no errors.
    pub fn unless<T>(self, answer: impl FnOnce() -> T) -> Result<T, Vec<SpecError>> {
        if self.is_empty() {
            Ok(answer())
        } else {
            Err(self.sorted())
        }
    }
}
