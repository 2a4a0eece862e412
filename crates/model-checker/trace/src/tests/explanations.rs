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
        fencepost_output::wrap::fill(&explanation, textwrap::Options::new(100))
    )
}

snapshot_tests! {
    a_belief_dates_from_the_latest_hold: "node-of-old-session", BeliefOverlap,
        ["A starts to believe that it holds the lock at tick 6", "A since tick 6"];
    a_minority_of_leases_is_not_a_denial: "quorum-of-reachable", BeliefOverlap,
        ["B's `ping` on servers 3-5 is lost",
         "B wrongly believes at tick 2 that it holds the lock with 2 of 5 leases"];
    a_stuck_lock_needs_no_holder: "fair-lock-drift", StuckLock,
        ["B crashes", "A repeats `acquire`, which is rejected"];
    a_stale_copy_names_its_server: "zombie-controller", StaleRead,
        ["A's `elect` on server 1 sets `cache`", "does not include A's write at tick 4"];
    a_client_can_overwrite_its_own_write: "late-produce", StaleOverwrite,
        ["sent at tick 2, is still in flight", "overwrites A's write"];
    an_effect_is_shown_beside_a_release: "prefetch-outwaits", DuplicateEffect,
        ["sqs.lease[1] expires at tick 9", "by A at tick 10 and by B at tick 11"];
}
