//! `--job`, and files that list `jobs`.

mod ci_formats;
mod designs;
mod fixes;
mod interfaces;
mod large;
mod lines;
mod needs;
mod pages;
mod questions;
mod random;
mod schedules;
mod sites;

use std::process::Output;

use serde_json::Value;

use crate::process::{fencepost, outcome};

const OUTBOX: &str = "on schedule: lock; skip if done; call mail; mark done; unlock";

/// `jobs` are separated by ` | `, and `options` by spaces.
fn check(jobs: &str, options: &str) -> Output {
    let jobs = jobs.split(" | ").flat_map(|line| ["--job", line]);
    fencepost(&Vec::from_iter(
        ["check"]
            .into_iter()
            .chain(jobs)
            .chain(options.split_whitespace()),
    ))
}

/// The only run of the JSON report.
fn run_of(output: &Output) -> Value {
    let report = serde_json::from_slice::<Value>(&output.stdout);
    report.unwrap_or_else(|_| panic!("{}", outcome(output).1))["runs"][0].take()
}

fn json(jobs: &str, options: &str) -> Value {
    run_of(&check(jobs, &format!("{options} --format json")))
}

fn texts(list: &Value) -> Vec<&str> {
    (list.as_array().unwrap().iter())
        .map(|text| text.as_str().unwrap())
        .collect()
}

/// The field `Needs` is never cut, so it does not count towards the length of a report.
fn lines_without_needs(text: &str) -> usize {
    let from_needs = text.lines().skip_while(|line| !line.starts_with("Needs"));
    let needs = from_needs.take_while(|line| line.starts_with("Needs") || line.starts_with(' '));
    text.lines().count() - needs.count()
}

/// The names of the violated properties, sorted.
fn violated(run: &Value) -> Vec<&str> {
    let all = run["properties"].as_array().unwrap().iter();
    let mut names = Vec::from_iter(
        all.filter(|row| row["verdict"] == "violated")
            .map(|row| row["name"].as_str().unwrap()),
    );
    names.sort_unstable();
    names
}
