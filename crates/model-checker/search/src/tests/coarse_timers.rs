//! The transition cache has one entry for all values of a running timer, unless a command can tell them apart.

use std::sync::Arc;

use fencepost_compiler::lockstep::all;
use fencepost_compiler::{Compiled, Options, Part};
use fencepost_semantics::next_state::NextState;

use super::{findings, load};
use crate::reductions::Reductions;
use crate::{Engine, Fast, Limits, Plain};

/// An operation, and whether it needs no more of `lease` than whether it runs.
const OPERATIONS: [(&str, bool); 7] = [
    ("seen = lease is running", true),
    ("if lease is over\n    start lease for 6", true),
    ("if lease is running\n    start lease for 2", true),
    (
        "if lease is running and seen\n    stop lease\n  seen = not seen",
        true,
    ),
    ("if lease is running\n    copy = lease", false),
    ("seen = lease is running\n  copy = lease", false),
    (
        "if lease is running\n    start lease for 3\n  copy = lease",
        false,
    ),
];

/// The rule can stop time, so the search also expands states that are not in its batch.
fn model(operation: &str) -> String {
    format!(
        "name = 'timers'
service.s.code = '''
state
  lease: timer
  copy:  timer
  seen:  yes/no
  data:  data
operation begin
  start lease for 6
operation visit
  {operation}
  write data
rule forget when seen and lease is over and copy is running
  stop copy
'''
client.worker.copies = 2
client.worker.code = '''
loop
  begin: s.begin
  wait any
  visit: s.visit
  wait any
'''"
    )
}

#[test]
fn a_timer_is_coarse_exactly_where_it_is_only_tested() {
    for (operation, is_coarse) in OPERATIONS {
        let program = load(&model(operation)).unwrap();
        let compiled = Compiled::new(&program, all(), Options::default()).unwrap();
        let compiled = Arc::new(compiled);
        let lease = compiled
            .slots()
            .iter()
            .position(|slot| slot.name == "s.lease");
        let lease = u16::try_from(lease.unwrap()).unwrap();
        let visit = compiled
            .groups()
            .iter()
            .position(|group| group.label.starts_with("A: visit"));
        let tested = Part::whole(&compiled, visit.unwrap()).tested_timers();
        assert_eq!(tested.contains(&lease), is_coarse, "{operation}");
    }
}

/// The crate's tests also compare the cached successors of every state with uncached ones.
#[test]
fn the_search_finds_the_states_of_the_interpreter() {
    let unreduced = Fast {
        reductions: Reductions::NONE,
        ..Fast::default()
    };
    for (operation, _) in OPERATIONS {
        let program = load(&model(operation)).unwrap();
        let [cached, interpreted] = [&unreduced as &dyn Engine, &Plain].map(|engine| {
            let found = findings(engine, &program, all(), &Limits::default()).unwrap();
            (found.statistics.states, found.statistics.transitions)
        });
        assert!(interpreted > (100, 0), "{operation}");
        assert_eq!(cached, interpreted, "{operation}");
    }
}
