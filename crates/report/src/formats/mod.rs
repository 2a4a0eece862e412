//! The report formats of a check. The HTML report is in [`html`](super::html).

pub mod annotation;
pub mod files;
pub mod github;
pub mod json;
pub mod junit;
pub mod links;
pub mod markdown;
pub mod schedules;
pub(crate) mod summary;
pub mod test_suite;
pub mod text;
