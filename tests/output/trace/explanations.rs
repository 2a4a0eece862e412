//! Snapshots of the timeline and explanation of each property's cheapest counterexample.

use fencepost_loader::{Fencing, Model};
use fencepost_semantics::property::Property;
use fencepost_semantics::property::Property::*;
use fencepost_trace::explanation::Explanation;
use fencepost_trace::timeline::{Style, View, draw};

use super::fixtures::*;

/// The timeline, the faults and the wrapped explanation.
fn report(model: &Model, property: Property) -> String {
    let trace = violation(model, property);
    let timeline = draw(&trace, property, Style::default());
    let view = View {
        sources: &model.sources,
        ..View::default()
    };
    let explanation = Explanation::of(&trace, property.into(), view).paragraph();
    let explanation = fencepost_output::wrap::fill(&explanation, textwrap::Options::new(80));
    format!("{timeline}\nFaults: {}\n\n{explanation}\n", trace.faults())
}

macro_rules! snapshot_tests {
    ($($(#[$attribute:meta])* $name:ident: $property:expr, $model:expr;)*) => {
        $(
            #[test]
            $(#[$attribute])*
            fn $name() {
                insta::assert_snapshot!(report(&$model, $property));
            }
        )*
    };
}

const CHECK: &str = r#""acquire", "read", "check", "write", "release""#;
const TWO_WRITES: &str = r#""acquire", "read", "write", "write", "release""#;

snapshot_tests! {
    stale_overwrite: StaleOverwrite, study_guide(Fencing::Off);
    stale_overwrite_with_51_servers: StaleOverwrite, study_guide_with(&["lock.servers=51"]);
    stale_overwrite_with_one_server: StaleOverwrite, study_guide_with(&["lock.servers=1"]);
    stale_overwrite_in_spite_of_a_check: StaleOverwrite, with_program(Fencing::Off, CHECK);
    stale_overwrite_past_the_wrong_fence: StaleOverwrite, study_guide(Fencing::Ask);
    stale_overwrite_past_a_forgotten_bar: StaleOverwrite, with_fault("forgets-bar");
    #[ignore = "slow"]
    stale_overwrite_by_drifting_counters: StaleOverwrite, counters_that_drift(Fencing::On);
    stale_overwrite_by_a_message: StaleOverwrite, of_catalogue("redis-single", "as-documented", &[]);
    lost_update_without_fencing: LostUpdate, study_guide(Fencing::Off);
    lost_update_with_fencing: LostUpdate, study_guide(Fencing::On);
    lost_update_with_strict_fencing: LostUpdate, study_guide(Fencing::Strict);
    belief_overlap: BeliefOverlap, study_guide(Fencing::Off);
    belief_without_end: BeliefWithoutEnd, with_fault("forgets-to-drop");
    unlocked_write: UnlockedWrite, study_guide(Fencing::On);
    unlocked_write_after_an_ignored_denial: UnlockedWrite, with_fault("ignores-denial");
    false_rejection: FalseRejection, with_program(Fencing::Strict, TWO_WRITES);
    #[ignore = "slow"]
    false_rejection_by_drifting_counters: FalseRejection, counters_that_drift(Fencing::On);
    foreign_release: ForeignRelease, with_fault("releases-anyones");
    grant_overlap: GrantOverlap, with_fault("grants-while-held");
    double_grant: DoubleGrant, with_fault("grants-while-held");
    duplicate_effect: DuplicateEffect, with_fault("pays-twice");
    stale_read: StaleRead, with_fault("shows-it-again");
    token_order: TokenOrder, with_fault("repeats-token");
    #[ignore = "slow"]
    token_order_by_drifting_counters: TokenOrder, counters_that_drift(Fencing::On);
    stuck_lock: StuckLock, without_expiry();
    stuck_lock_without_a_release: StuckLock,
        short("servers = 5\nttl = 10\nexpiry = \"never\"", 2, r#""acquire", "read", "write""#, "", Fencing::Off);
    work_done: WorkDone, with_fault("refuses-equal");
}
