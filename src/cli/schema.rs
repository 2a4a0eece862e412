//! `fencepost schema`: prints the JSON Schema of model files.

use clap::Args;
use fencepost_loader::schema;

use super::output::emit;
use super::{CliError, CliResult};

/// Print the JSON Schema of model files, with which an editor can complete and validate them
///
/// Save the schema in a file. If your editor uses Taplo (Even Better TOML), then start each model file with the line
/// `#:schema ./fencepost.schema.json`.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost schema > fencepost.schema.json")]
pub(super) struct Schema {}

impl Schema {
    pub(super) fn run(&self) -> CliResult {
        let text = schema::text().map_err(CliError::internal)?;
        emit(&text).map(|()| 0)
    }
}
