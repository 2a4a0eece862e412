//! Benchmarks of sub-second models: `cargo bench --features benchmarks --bench engines`.
//!
//! The `search` benchmark measures the command on large models.

#![allow(missing_docs, reason = "each function is one benchmark")]

mod models;

use divan::Bencher;
use fencepost_search::fast::Reductions;
use fencepost_search::stateright_bfs::StaterightBfs;
use fencepost_search::{Engine, Fast, Limits, Pass, Plain, Task, driver};

fn main() {
    divan::main();
}

const MODELS: [&str; 3] = [
    "study guide, reads, 2 clients",
    "study guide, reads, 3 clients",
    "partial reach, 5 servers",
];

fn explore(bencher: Bencher<'_, '_>, name: &str, engine: &impl Engine) {
    let pass = Pass::new(&task(name));
    bencher.bench_local(|| driver::run_pass(engine, &pass, &Limits::default()));
}

/// One property: stateright checks one per run.
fn task(name: &str) -> Task {
    let mut models = models::all().into_iter();
    let found = models.find(|other| other.name == name);
    let mut task = models::task(&found.expect("it is one of them"));
    task.asked = task.asked.iter().take(1).collect();
    task
}

#[divan::bench(args = MODELS, sample_count = 5)]
fn stateright(bencher: Bencher<'_, '_>, name: &str) {
    explore(bencher, name, &StaterightBfs { threads: 1 });
}

#[divan::bench(args = MODELS, sample_count = 5)]
fn plain(bencher: Bencher<'_, '_>, name: &str) {
    explore(bencher, name, &Plain);
}

#[divan::bench(args = MODELS, sample_count = 5)]
fn fast_without_reductions(bencher: Bencher<'_, '_>, name: &str) {
    let engine = Fast {
        threads: 1,
        reductions: Reductions::NONE,
    };
    explore(bencher, name, &engine);
}

#[divan::bench(args = MODELS, sample_count = 5)]
fn fast(bencher: Bencher<'_, '_>, name: &str) {
    explore(bencher, name, &Fast::default());
}
