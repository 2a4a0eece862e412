//! The compiler's reductions and dependency matrix on the study guide's model.

use fencepost_language::program::{ClientId, ServiceId};
use fencepost_semantics::naive::{SearchSummary, walk};
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::{CheckSet, Property};

use super::study_guide;
use crate::{Compiled, Options};

fn explore(servers: u8, fencing: &str, options: Options) -> (Compiled, SearchSummary) {
    let program = study_guide(servers, 10, fencing);
    let compiled = Compiled::new(&program, safety_properties(), options).expect("it compiles");
    let summary = walk(&compiled, 1_000_000).expect("no model error");
    assert!(!compiled.has_lagged() && !compiled.is_underived());
    (compiled, summary)
}

#[test]
#[ignore = "slow"]
fn dead_variable_reset_saves_states_and_keeps_verdicts() {
    let options = Options {
        forgets: false,
        ..Options::default()
    };
    let (_, kept) = explore(5, "reads", options);
    let (_, reduced) = explore(5, "reads", Options::default());
    assert!(kept.states > 2 * reduced.states);
    assert_eq!((kept.violated, reduced.violated), (0, 0));
}

#[test]
#[ignore = "slow"]
fn merging_servers_keeps_the_state_space() {
    for fencing in ["off", "on", "reads"] {
        let (one, single) = explore(1, fencing, Options::default());
        for servers in [3, 5] {
            let (merged, merged_summary) = explore(servers, fencing, Options::default());
            assert_eq!(merged_summary, single);
            assert_eq!(merged.slots(), one.slots());
        }
        let each = Options {
            merges_servers: false,
            ..Options::default()
        };
        let (several, unmerged) = explore(3, fencing, each);
        assert_eq!(unmerged, single);
        assert!(several.slots().len() > one.slots().len());
        assert_eq!(several.like_servers(), [ServiceId(0)]);
    }
}

#[test]
#[ignore = "slow"]
fn deriving_promises_keeps_the_state_space() {
    let stored = Options {
        derives_promises: false,
        ..Options::default()
    };
    for fencing in ["on", "reads"] {
        let (derived, less) = explore(3, fencing, Options::default());
        let (_, more) = explore(3, fencing, stored);
        assert_eq!(less, more);
        assert_eq!(derived.derived().len(), 4);
    }
}

/// A step that read the remaining lease would miss the transition cache once per tick.
#[test]
fn no_group_reads_the_remaining_lease() {
    for merges_servers in [true, false] {
        let options = Options {
            merges_servers,
            ..Options::default()
        };
        let (compiled, _) = explore(3, "reads", options);
        for group in compiled.groups() {
            let names = group
                .reads
                .iter()
                .map(|slot| &compiled.slots()[usize::from(*slot)].name);
            let left: Vec<_> = names.filter(|name| name.contains("left")).collect();
            assert!(left.is_empty(), "{} reads {left:?}", group.label);
        }
    }
}

#[test]
fn copies_of_a_client_are_interchangeable() {
    let (compiled, _) = explore(1, "on", Options::default());
    assert_eq!(compiled.like_clients(), [[0, 1].map(ClientId)]);
}

#[test]
fn the_search_executes_every_instruction() {
    let (compiled, _) = explore(1, "reads", Options::default());
    let mut never = Vec::new();
    for (number, code) in compiled.program().codes.iter_enumerated() {
        for (pc, line) in (0u16..).zip(&code.lines) {
            if !compiled.coverage().was_executed(number, pc) {
                never.push(format!("{} {pc}: {line:?}", code.name));
            }
        }
    }
    assert!(never.is_empty(), "{never:?}");
}

#[test]
fn the_dependency_matrix_matches_its_snapshot() {
    let (compiled, _) = explore(5, "reads", Options::default());
    insta::assert_snapshot!("dependency_matrix", compiled.describe().text());
}

/// The safety properties about grants and the protected value.
fn safety_properties() -> CheckSet {
    [
        Property::GrantOverlap,
        Property::DoubleGrant,
        Property::TokenOrder,
        Property::StaleOverwrite,
        Property::LostUpdate,
        Property::FalseRejection,
    ]
    .into_iter()
    .collect()
}
