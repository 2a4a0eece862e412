//! Counterexamples whose explanation needs more than one fact per step. Each test names the decisive text.

use fencepost_semantics::property::Property;

use super::violation;
use crate::explanation::explain;
use crate::timeline::{Style, draw};

macro_rules! snapshot_tests {
    ($($test:ident: $file:literal, $property:ident, $expected:expr;)*) => {$(
        #[test]
        fn $test() {
            let model = include_str!(concat!("models/", $file, ".toml"));
            insta::assert_snapshot!($file, report(model, Property::$property, &$expected));
        }
    )*};
}

fn report(model: &str, property: Property, expected: &[&str]) -> String {
    let trace = violation(model, property);

    let explanation = explain(&trace, property);
    let timeline = draw(
        &trace,
        property,
        Style {
            legend: false,
            width: 100,
            ..Style::default()
        },
    );
    for text in expected {
        assert!(
            explanation.contains(text),
            "no {text:?} in\n{timeline}\n{explanation}"
        );
    }
    format!(
        "{timeline}\n{}",
        crate::wrap::fill(&explanation, textwrap::Options::new(100))
    )
}

snapshot_tests! {
    a_belief_dates_from_the_latest_hold: "node-of-old-session", BeliefOverlap,
        ["At tick 3, A stops acting as holder", "A since tick 6"];
    a_minority_of_leases_is_not_a_denial: "quorum-of-reachable", BeliefOverlap,
        ["B's ping (servers 3-5 of 5) is lost", "B gets the lease [2, 6) on servers 1, 2 of 5"];
    a_stuck_lock_needs_no_holder: "fair-lock-drift", StuckLock,
        ["B crashes", "A asks for the lock for ever"];
    a_stale_copy_names_its_server: "zombie-controller", StaleRead,
        ["At tick 2, A writes 'A' on server 2", "A calls alter (server 1; returns"];
    a_client_can_overwrite_its_own_write: "late-produce", StaleOverwrite,
        ["(sent at tick 2)", "grant from tick 1 has overwritten", "newer grant from tick 8"];
    an_effect_is_shown_beside_a_release: "prefetch-outwaits", DuplicateEffect,
        ["A performs handle for 1", "B's lease of sqs.lease[1] ends"];
}
