//! The report formats of a check. The HTML report is in [`html`](crate::html).

pub mod brief;
pub mod files;
pub mod github;
pub mod json;
pub mod junit;
pub mod links;
pub mod markdown;
pub mod parts;
pub mod run;
pub mod schedules;
pub mod text;
