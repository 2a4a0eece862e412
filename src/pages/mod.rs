//! The HTML pages of `audit` and `test`. They are here because they draw with the diagrams of the model checker.

pub(crate) mod audit;
pub(crate) mod test;
