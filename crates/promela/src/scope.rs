//! Who executes a piece of code.

use super::addr::Var;
use super::flat::Flat;

/// Where a local of code is.
#[derive(Clone, Debug)]
pub(super) enum Local {
    /// It never changes.
    Known(Flat),
    At(Var),
}

/// Who executes a piece of code, and where its locals are.
#[derive(Clone, Debug, Default)]
pub(super) struct Scope {
    /// The client that executes it, or on whose behalf it is executed.
    pub(super) client: Option<u8>,
    /// The thread, likewise.
    pub(super) thread: Option<u8>,
    /// The server that executes it, with its service.
    pub(super) server: Option<(u8, u8)>,
    /// The operation that it is.
    pub(super) operation: Option<u8>,
    pub(super) locals: Vec<Local>,
}
