//! The report on a check with `--storage`: the table of what each fault does to the data, the
//! assumptions of that table, and the summary that ends the report.

pub mod assumptions;
pub(crate) mod closing;
pub(crate) mod table;
