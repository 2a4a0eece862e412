//! Tests of the compiler.

mod constructs;
mod counter_keys;
mod dependencies;
mod lockstep;
mod random_models;
mod split;
mod study_guide;

use std::ops::Range;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Override};
use fencepost_test_support::{catalogue, random_model};

fn load(text: &str) -> Result<Arc<Program>, String> {
    let model = ModelFile::parse("test.toml", text).and_then(|file| file.model(None, &[]));
    model
        .map(|it| it.program)
        .map_err(|errors| errors[0].to_string())
}

/// Runs a check on the random tick program of each seed.
fn each_random_program<T>(
    seeds: Range<u64>,
    check: impl Fn(&Arc<Program>) -> Result<T, String>,
) -> Vec<T> {
    random_model::each(seeds, |text| check(&load(text)?))
}

/// The catalogue's `study-guide` with these settings.
fn study_guide(servers: u8, ttl: u16, fencing: &str) -> Arc<Program> {
    let settings = [
        Override::new("lock.servers", &servers.to_string()),
        Override::new("lock.ttl", &ttl.to_string()),
        Override::new("resource.fencing", fencing),
    ];
    let file = ModelFile::parse("study-guide", catalogue::text("study-guide")).unwrap();
    file.model(None, &settings).unwrap().program
}
