//! Model files: parsing, diagnostics, formatting, the schema and documented examples.

mod fmt;
mod manual;
mod model_files;
mod newcomers;
#[cfg(feature = "all-tests")]
mod schema;
mod size_limits;
