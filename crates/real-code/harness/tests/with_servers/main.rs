//! Tests that start real servers and workers. `.ci/full clients applications` installs what they need, and runs them.

#![cfg(virtual_time)]
#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod common;

/// The name by which CI selects these tests.
#[path = "."]
mod with_servers {
    mod added_worker;
    mod after_fault;
    mod applications;
    mod causes;
    mod cleanup;
    mod compiled;
    mod confirmed;
    mod contract;
    mod copy_recovery;
    mod defects;
    mod example_applications;
    mod explanations;
    mod features;
    mod fences;
    mod forking;
    mod keyless;
    mod libraries;
    mod lifecycle;
    mod observed;
    mod ordinary_programs;
    mod owner_values;
    mod ownership;
    mod partial_searches;
    mod queries;
    mod recovery;
    mod released;
    mod released_clients;
    mod replicas;
    mod reported;
    mod search;
    mod seeded_faults;
    mod server_files;
    mod services;
    mod setup;
    mod shortened_runs;
    mod statements;
    mod stores;
    mod support_files;
    mod working;
}
