//! Recomputes lease overlap from the printed timeline alone and compares it with the monitor.

use std::collections::BTreeSet;

use fencepost_loader::{Fencing, Model};
use fencepost_semantics::property::Property;
use fencepost_trace::Trace;
use fencepost_trace::timeline::{Style, draw};
use proptest::prelude::*;

use super::fixtures::*;
use crate::common::effort::cases;

/// A printed lease: start, end, and the servers that granted it.
type Printed = (u64, u64, BTreeSet<u64>);

/// The leases below the table. A line that is indented further goes on with the one before.
fn leases(text: &str) -> Vec<Printed> {
    let below = text
        .lines()
        .skip_while(|line| !line.starts_with("Leases granted"));
    let mut rows: Vec<String> = Vec::new();
    for line in below.skip(1).take_while(|line| line.starts_with("  ")) {
        match rows.last_mut() {
            Some(row) if line.starts_with("    ") => row.push_str(line.trim_start()),
            _ => rows.push(line.to_string()),
        }
    }
    rows.iter().map(|row| lease(row)).collect()
}

fn lease(row: &str) -> Printed {
    let (_, rest) = row.split_once('[').expect("an interval begins");
    let (start, rest) = rest.split_once(", ").expect("it has two ends");
    let (end, rest) = rest.split_once(')').expect("an interval is half-open");
    let (_, servers) = rest.rsplit_once("  ").expect("the servers stand last");
    let end = end.parse().unwrap_or(u64::MAX);
    (start.parse().expect("a tick"), end, servers_of(servers))
}

/// "all 5 servers", "servers 1-3, 5 of 7", "server 2 of 3", "the only server".
fn servers_of(text: &str) -> BTreeSet<u64> {
    if text == "the only server" {
        return [1].into();
    }
    if let Some(all) = text.strip_prefix("all ") {
        let count = all.trim_end_matches(" servers").parse().expect("a number");
        return (1..=count).collect();
    }
    let numbers = text
        .trim_start_matches("servers ")
        .trim_start_matches("server ");
    let (numbers, _) = numbers.split_once(" of ").expect("out of how many");
    let runs = numbers
        .split(", ")
        .map(|run| run.split_once('-').unwrap_or((run, run)));
    runs.flat_map(|(first, last)| {
        first.parse::<u64>().expect("a number")..=last.parse().expect("a number")
    })
    .collect()
}

fn overlap(leases: &[Printed]) -> bool {
    leases
        .iter()
        .enumerate()
        .any(|(place, (start, end, servers))| {
            leases[place + 1..]
                .iter()
                .any(|(other_start, other_end, others)| {
                    start < other_end && other_start < end && !servers.is_disjoint(others)
                })
        })
}

/// Asserts that the recomputed overlap, the printed label and the monitor agree, and returns the
/// result.
fn agrees(trace: &Trace) -> bool {
    let text = draw(trace, Property::GrantOverlap, Style::default());
    let recomputed = overlap(&leases(&text));
    assert_eq!(recomputed, text.contains("OVERLAP"), "{text}");
    let monitored = trace.violation(Property::GrantOverlap).is_some();
    assert_eq!(recomputed, monitored, "{text}");
    recomputed
}

#[test]
fn an_overlap_can_be_recomputed_from_the_timeline() {
    let model = with_fault("grants-while-held");
    assert!(agrees(&violation(&model, Property::GrantOverlap)));
}

#[test]
#[ignore = "slow"]
fn a_corrupted_run_without_overlap_shows_disjoint_leases() {
    for fencing in [Fencing::Off, Fencing::On] {
        assert!(!agrees(&violation(
            &study_guide(fencing),
            Property::LostUpdate
        )));
    }
    let drifting = counters_that_drift(Fencing::On);
    assert!(!agrees(&violation(&drifting, Property::StaleOverwrite)));
}

fn replayed(model: &Model, choices: &[u8]) -> Trace {
    let model = checked(model);
    let events = path_of(&model, choices);
    Trace::replay(&model, &events, None).expect("no runtime error")
}

proptest! {
    #![proptest_config(cases(16, 256))]

    #[test]
    #[ignore = "slow"]
    fn the_text_agrees_with_the_monitor_on_any_path(
        is_defective: bool,
        ttl in 1..6u16,
        clients in 1..5u8,
        choices in prop::collection::vec(any::<u8>(), 0..120),
    ) {
        let model = if is_defective { with_fault("grants-while-held") } else { with_clients(Fencing::Off, clients, ttl) };
        let overlaps = agrees(&replayed(&model, &choices));
        prop_assert!(is_defective || !overlaps);
    }
}
