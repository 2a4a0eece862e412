//! The language server behind `fencepost lsp`.
//!
//! `server` reads messages and keeps the open documents in a `workspace`. The `analysis` of a document has the loader's
//! result, which gives the same errors as the command, and an `outline` of its names, which is built from tokens and so
//! also exists for half-typed code. Each of the `features` answers one kind of request from these.

mod analysis;
mod features;
mod manual;
mod outline;
mod server;
mod text;
mod uri;
mod workspace;

use fencepost_loader::ModelFile;
use fencepost_semantics::property::PropertyId;

pub use server::{Ending, serve};

/// Checks these properties in a variant. Returns their verdicts, or why there is none.
pub type Check = fn(&ModelFile, &str, &[PropertyId]) -> Result<Verdicts, String>;

/// The result of a [`Check`].
#[derive(Clone, Debug)]
pub struct Verdicts {
    /// Each property's verdict, as `expect` spells it.
    pub words: Vec<(PropertyId, String)>,
    /// The most serious violation, with its cause.
    pub violation: Option<(PropertyId, String)>,
}

/// What the server takes from the command.
#[derive(Clone, Copy, Debug)]
pub struct Host {
    /// The Markdown pages that define the language. Keywords are explained with their text.
    pub manual: &'static [&'static str],
    /// Runs on a thread of its own, and only when the user asks.
    pub check: Check,
}
