//! Places for messages that travel.

use std::collections::BTreeMap;

use super::addr::Var;

/// The request is under way. 0 is none at all.
pub(super) const ASKS: u8 = 1;
/// A negative answer is under way, and a positive one.
pub(super) const NO_COMES: u8 = 2;
pub(super) const YES_COMES: u8 = 3;
/// Such an answer is there.
pub(super) const NO_IS_THERE: u8 = 4;
pub(super) const YES_IS_THERE: u8 = 5;
/// No answer will ever come.
pub(super) const LOST: u8 = 6;

/// A place for one message.
#[derive(Clone, Debug)]
pub(super) struct LetterVars {
    /// Its number, as if it were a thread.
    pub(super) id: u8,
    pub(super) way: String,
    pub(super) left: String,
    /// The operation that it asks for, from 1 on.
    pub(super) operation: String,
    pub(super) is_awaited: String,
    pub(super) is_last: String,
    /// What it carries, and what its answer brings, by operation.
    pub(super) contents: BTreeMap<u8, Contents>,
}

/// What a message carries, and what its answer brings.
#[derive(Clone, Debug, Default)]
pub(super) struct Contents {
    pub(super) locals: Vec<Var>,
    pub(super) answers: Vec<Var>,
}

impl LetterVars {
    pub(super) fn is(&self, way: u8) -> String {
        format!("({} == {way})", self.way)
    }

    pub(super) fn travels(&self) -> String {
        format!("({0} > 0 && {0} < {NO_IS_THERE})", self.way)
    }

    /// Whether its sender waits for its answer.
    pub(super) fn awaited(&self) -> String {
        format!("({} == 1)", self.is_awaited)
    }

    pub(super) fn vars(&self) -> impl Iterator<Item = &Var> {
        let all = self.contents.values();
        all.flat_map(|contents| contents.locals.iter().chain(&contents.answers))
    }

    pub(super) fn numbers(&self) -> Vec<String> {
        let own = [
            &self.way,
            &self.left,
            &self.operation,
            &self.is_awaited,
            &self.is_last,
        ];
        let own = own.into_iter().cloned();
        own.chain(self.vars().flat_map(Var::numbers)).collect()
    }
}
