//! The compiler's reductions and dependency matrix on the study guide's model.

use std::sync::Arc;

use fencepost_semantics::naive::{SearchSummary, walk};
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_test_support::study_guide::{Fencing, program};

use crate::{Compiled, Options};

fn explore(servers: u8, fencing: Fencing, options: Options) -> (Compiled, SearchSummary) {
    let program = Arc::new(program(2, servers, 10, fencing));
    let compiled = Compiled::new(&program, safety_properties(), options).expect("it compiles");
    let summary = walk(&compiled, 1_000_000).expect("no error of the model");
    assert!(!compiled.has_lagged() && !compiled.is_underived());
    (compiled, summary)
}

#[test]
fn dead_variable_reset_saves_states_and_keeps_verdicts() {
    let options = Options {
        forgets: false,
        ..Options::default()
    };
    let (_, kept) = explore(5, Fencing::Reads, options);
    let (_, reduced) = explore(5, Fencing::Reads, Options::default());
    assert!(kept.states > 2 * reduced.states);
    assert_eq!((kept.violated, reduced.violated), (0, 0));
}

#[test]
fn merging_servers_keeps_the_state_space() {
    for fencing in [Fencing::Off, Fencing::On, Fencing::Reads] {
        let (one, alone) = explore(1, fencing, Options::default());
        for servers in [3, 5] {
            let (merged, as_one) = explore(servers, fencing, Options::default());
            assert_eq!(as_one, alone);
            assert_eq!(merged.slots(), one.slots());
        }
        let each = Options {
            merges_servers: false,
            ..Options::default()
        };
        let (several, apart) = explore(3, fencing, each);
        assert_eq!(apart, alone);
        assert!(several.slots().len() > one.slots().len());
        assert_eq!(several.like_servers(), [0]);
    }
}

#[test]
fn deriving_promises_keeps_the_state_space() {
    let stored = Options {
        derives_promises: false,
        ..Options::default()
    };
    for fencing in [Fencing::On, Fencing::Reads] {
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
        let (compiled, _) = explore(3, Fencing::Reads, options);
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
    let (compiled, _) = explore(1, Fencing::On, Options::default());
    assert_eq!(compiled.like_clients(), [vec![0, 1]]);
}

#[test]
fn every_line_of_the_guide_is_covered() {
    let (compiled, _) = explore(1, Fencing::Reads, Options::default());
    let mut never = Vec::new();
    for (number, code) in (0u16..).zip(&compiled.program().codes) {
        for (pc, line) in (0u16..).zip(&code.lines) {
            if !compiled.coverage().was_executed(number, pc) {
                never.push(format!("{} {pc}: {line:?}", code.name));
            }
        }
    }
    assert!(never.is_empty(), "{never:?}");
}

#[test]
fn dependency_matrix() {
    let (compiled, _) = explore(5, Fencing::Reads, Options::default());
    insta::assert_snapshot!(compiled.describe().text());
}

/// The safety properties about grants and the protected value.
fn safety_properties() -> PropertySet {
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
