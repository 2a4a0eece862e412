//! Exports a program as Promela, for the SPIN model checker.
//!
//! The model is printed from the compiler's guarded-command IR. The safety monitors and rank normalisation are
//! implemented again in Promela, so SPIN cross-checks them and the search, but not the lowering.
//!
//! Invariant: whatever makes the checker's verdict *unknown* fails an assertion or is stated in the file's header.

mod calls;
mod d_step;
mod expression;
mod header;
mod identifiers;
mod model;
mod monitors;
mod normalise;
mod syntax;
mod translate;
mod variables;

use std::fmt;
use std::sync::Arc;

use fencepost_compiler::{Options, lower};
use fencepost_language::program::Program;
use fencepost_semantics::property::CheckSet;

pub use header::Head;

/// Why a model cannot be exported.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unsupported(pub String);

impl fmt::Display for Unsupported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "this model cannot be exported: {}", self.0)
    }
}

impl std::error::Error for Unsupported {}

/// Returns a model as one Promela file.
///
/// SPIN's states are those of a search without reductions. They include the monitors of the asked properties and
/// what the last transition violated. Liveness properties are not checked.
///
/// # Errors
/// If only the interpreter can run the model.
pub fn promela(program: &Program, asked: CheckSet, head: &Head) -> Result<String, Unsupported> {
    if program.timing.is_some() {
        let reason = "it is timed (it uses real durations), and Promela does not have continuous \
             time; export a variant without `time.step`";
        return Err(Unsupported(reason.to_owned()));
    }
    if program.has_ambiguous_snapshots() {
        let reason = "it keeps snapshots of a table or of replicated data; use `read` and `write` without `from`";
        return Err(Unsupported(reason.to_owned()));
    }
    let options = Options {
        forgets: true,
        merges_servers: false,
        derives_promises: false,
        omits_unread: false,
    };
    let system = lower(&Arc::new(program.clone()), asked, options).map_err(Unsupported)?;
    let model = model::Model::new(&system);
    Ok(header::header(head, program, system.asked, &model) + &model.text)
}
