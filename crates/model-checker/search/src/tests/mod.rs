//! Differential tests: the engines must agree on small, random and mutated models.

mod choices;
mod coarse_timers;
mod construct_pairs;
mod dead_slots;
mod engines;
mod forgotten_grants;
mod idle_clients;
mod initial_state;
mod interrupts;
mod lost_calls;
mod mutated;
mod omissions;
mod parallel;
mod pauses;
mod real_time;
mod regressions;
mod servers_in_step;
mod shared_automata;
mod simulation;
mod slice;
mod suspension;
mod user_properties;
mod vacuity;
mod wide_commands;
mod wider;
mod zeno;

use std::ops::Range;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::property::CheckSet;
use fencepost_test_support::{catalogue, random_model};

use crate::{Engine, Failure, Findings, Limits, Task};

pub(crate) fn load(text: &str) -> Result<Arc<Program>, String> {
    let model = ModelFile::parse("test.toml", text).and_then(|file| file.model(None, &[]));
    model
        .map(|it| it.program)
        .map_err(|errors| errors[0].to_string())
}

fn findings(
    engine: &dyn Engine,
    program: &Arc<Program>,
    asked: CheckSet,
    limits: &Limits,
) -> Result<Findings, Failure> {
    let program = Arc::clone(program);
    Ok(crate::check(engine, &Task { program, asked }, limits)?.findings)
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
