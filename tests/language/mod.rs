//! Model files: parsing, diagnostics, formatting, the schema and documented examples.

mod deleted_lines;
mod fmt;
mod manual;
mod model_files;
mod newcomers;
mod size_limits;
