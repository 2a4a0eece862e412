//! The `fencepost` command, run as a process.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

#[path = "../common/mod.rs"]
mod common;
#[path = "../common/process.rs"]
mod process;
#[path = "../common/saves.rs"]
mod saves;
#[path = "../common/server.rs"]
mod server;

mod annotations;
mod any_clients;
mod audit;
mod authoring;
mod catalogue_claims;
mod catalogue_pages;
mod catalogue_timing;
mod check;
mod ci_output;
mod compatibility;
mod counterexamples;
mod coverage;
mod durations;
mod empty_checks;
mod encodings;
mod explore;
mod format_5;
mod informational;
mod limits;
mod lsp;
mod margin;
mod options;
mod passing;
mod readme;
mod real_clients;
mod reload;
mod sanitise;
mod saved_schedules;
mod schedules;
mod shared_locks;
mod stateright;
mod study_guide;
mod sweep;
mod text_report;
mod timed;
mod timed_search;
mod trace_files;
mod user_properties;
mod watch;
