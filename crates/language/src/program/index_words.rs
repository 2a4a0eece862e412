//! The words of the choices that index tables. A [`Domain::Choice`] only has their number.

use super::{Domain, Program, Type};

/// The words of one dimension of a declared table.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct IndexWords {
    pub variable: String,
    /// The number of dimensions from this one inwards.
    pub dimensions: usize,
    pub words: Vec<String>,
}

impl Type {
    pub(crate) fn dimensions(&self) -> usize {
        match self {
            Type::Table(_, entry) => 1 + entry.dimensions(),
            _ => 0,
        }
    }
}

impl Program {
    /// The word for an index of a table, which is (a row of) the named variable, if that is known.
    ///
    /// `None` if no choice indexes the table, or if the declarations that fit disagree.
    #[must_use]
    pub fn index_word(&self, variable: Option<&str>, table: &Type, index: usize) -> Option<&str> {
        let Type::Table(Domain::Choice(count), _) = table else {
            return None;
        };
        let fits = self.properties.index_words.iter().filter(|it| {
            variable.is_none_or(|name| name == it.variable)
                && (it.dimensions, it.words.len()) == (table.dimensions(), usize::from(*count))
        });
        let mut words = fits.filter_map(|it| it.words.get(index));
        let first = words.next()?;
        words.all(|it| it == first).then_some(first)
    }
}
