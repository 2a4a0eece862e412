//! All mistakes of a file, and not only the first.

use super::SpecError;
use super::fields::Fields;
use super::keys::Key;
use super::node::Node;

/// The most errors reported for one file.
const MAX_REPORTED: usize = 100;

/// Mistakes found so far.
#[derive(Debug, Default)]
pub struct Errors(Vec<SpecError>);

impl Errors {
    /// The value, or nothing and one mistake more.
    pub fn take<T>(&mut self, result: Result<T, SpecError>) -> Option<T> {
        result.map_err(|error| self.0.push(error)).ok()
    }

    /// The fields of a table, as far as there is one. A key that is not allowed hides no other mistake.
    pub fn fields<'a>(
        &mut self,
        path: impl Into<String>,
        file: &'static str,
        node: &'a Node,
        allowed: &[Key],
    ) -> Option<Fields<'a>> {
        let (fields, mistakes) = Fields::of_table(path, file, node, allowed);
        self.extend(mistakes);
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

    /// Whether no error was recorded.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Each mistake once, in the order in which a person comes upon them: the model file from its
    /// beginning to its end, then files beside it.
    pub fn sorted(self) -> Vec<SpecError> {
        let first = self.0.iter().find_map(SpecError::origin);
        let first = first.map(ToString::to_string);
        let mut errors: Vec<SpecError> = Vec::new();
        let mut omitted = None;
        for error in self.0 {
            if !errors.contains(&error) {
                if errors.len() == MAX_REPORTED {
                    omitted = Some(SpecError::new(format!(
                        "more than {MAX_REPORTED} errors; fix these to see the rest"
                    )));
                    break;
                }
                errors.push(error);
            }
        }
        errors.sort_by_key(|error| {
            let origin = error.origin().map(ToString::to_string);
            (origin != first, origin, error.span().map(|span| span.start))
        });
        errors.extend(omitted);
        errors
    }

    /// The answer if there are no mistakes.
    pub fn unless<T>(self, answer: impl FnOnce() -> T) -> Result<T, Vec<SpecError>> {
        if self.is_empty() {
            Ok(answer())
        } else {
            Err(self.sorted())
        }
    }
}
