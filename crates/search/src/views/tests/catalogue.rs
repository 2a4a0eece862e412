//! The catalogue under the abstraction.

use fencepost_semantics::property::Property::{
    DoubleGrant, GrantOverlap, LostUpdate, StaleOverwrite,
};
use fencepost_test_support::{catalogue, effort::scale};

use super::{Comparison, EXHAUSTIVE, Subject, set};

fn subject(name: &str, variant: Option<&str>) -> Subject {
    Subject {
        variant: variant.map(str::to_owned),
        ..Subject::new(catalogue::text(name)).unwrap()
    }
}

#[test]
fn the_study_guide_needs_fenced_reads_for_any_number_of_clients() {
    let asked = [GrantOverlap, DoubleGrant, StaleOverwrite, LostUpdate];
    for (fencing, proved) in [("off", 2), ("on", 3), ("reads", 4)] {
        let subject = subject("study-guide", None).with("resource.fencing", fencing);
        let findings = subject.prove(set(&asked));
        assert_eq!(findings.proved, set(&asked[..proved]), "{fencing}");
        assert_eq!((findings.from, findings.unsupported), (2, None));
    }
}

#[test]
fn the_views_of_a_short_lease_cover_three_and_four_clients() {
    let subject = subject("study-guide", Some("fenced-reads")).with("lock.ttl", scale("2", "4"));
    let all = usize::MAX;
    assert_eq!(
        subject.compare(subject.properties(), all, all),
        Ok(EXHAUSTIVE)
    );
    assert_ne!(EXHAUSTIVE, Comparison::OutOfScope);
    assert!(subject.violated(3).is_empty());
}
