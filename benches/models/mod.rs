//! The models of the `engines` benchmark.

#![allow(unreachable_pub, reason = "each benchmark is a program of its own")]

#[allow(dead_code, reason = "the tests use the rest")]
#[path = "../../tests/common/mod.rs"]
mod common;

use fencepost_loader::Fencing;
use fencepost_search::Task;
use fencepost_semantics::property::{CheckSet, Property};

/// A model that is measured, by name.
pub struct Benchmark {
    pub name: &'static str,
    text: String,
    asked: &'static [Property],
}

/// What holds in the study guide with fenced reads, so that no engine has to look for counterexamples: the
/// six that the counts of other programs are about.
const SIX: &[Property] = &[
    Property::GrantOverlap,
    Property::DoubleGrant,
    Property::TokenOrder,
    Property::StaleOverwrite,
    Property::LostUpdate,
    Property::FalseRejection,
];

/// What holds whatever the servers do.
const ONE: &[Property] = &[Property::GrantOverlap];

/// All of them.
pub fn all() -> Vec<Benchmark> {
    let benchmark = |name, text, asked| Benchmark { name, text, asked };
    vec![
        benchmark("study guide, reads, 2 clients", study_guide(2, 10), SIX),
        benchmark("study guide, reads, 3 clients", study_guide(3, 10), SIX),
        benchmark("partial reach, 5 servers", partial_reach(5), ONE),
    ]
}

/// The model and what is asked of it.
pub fn task(benchmark: &Benchmark) -> Task {
    let asked: CheckSet = benchmark.asked.iter().copied().collect();
    common::task(&common::model(&benchmark.text), asked)
}

fn short(lock: &str, clients: usize, more: &str) -> String {
    let clients = common::workers(clients, more);
    common::short_form(lock, &clients, Fencing::Reads, r#""any""#)
}

fn study_guide(clients: usize, ttl: u16) -> String {
    short(&format!("servers = 5\nttl = {ttl}"), clients, "")
}

/// Two clients, one round each, every subset of the servers in each attempt.
fn partial_reach(servers: u8) -> String {
    let attempts = if servers == 3 { 2 } else { 1 };
    short(
        &format!("servers = {servers}\nttl = 10\nreach = \"any\""),
        2,
        &format!("rounds = 1\nattempts = {attempts}\n"),
    )
}
