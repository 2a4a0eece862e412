//! The features of the language server, with one module for each kind of request from the editor.

pub(crate) mod actions;
mod annotations;
pub(crate) mod completion;
pub(crate) mod diagnostics;
pub(crate) mod expectations;
mod fixes;
pub(crate) mod formatting;
pub(crate) mod highlighting;
pub(crate) mod navigation;
