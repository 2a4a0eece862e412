//! The catalogue under the abstraction.

use fencepost_semantics::property::CheckSet;
use fencepost_semantics::property::Property::{
    DoubleGrant, GrantOverlap, LostUpdate, StaleOverwrite,
};
use fencepost_test_support::catalogue;
use fencepost_test_support::effort::{sample, scale};

use super::{Comparison, EXHAUSTIVE, PROPERTIES, Subject, set};

/// The systems in scope, each with a variant that has few views.
const COVERED: [(&str, &str); 14] = [
    ("consul", "as-documented"),
    ("dynamodb-lock-client", "condition-on-the-version"),
    ("etcd-election", "with-a-recheck"),
    ("etcd-mutex", "with-a-recheck"),
    ("hazelcast-fenced-lock", "as-documented"),
    ("kafka-producer", "before-kip-890"),
    ("kubernetes-lease", "as-shipped"),
    ("postgres-locks", "session-lock"),
    ("redis-single", "no-pauses"),
    ("s3-conditional-writes", "force-unlock"),
    ("shedlock", "clocks-apart"),
    ("study-guide", "cas"),
    ("terraform-state", "force-unlock-conditional-write"),
    ("zookeeper", "as-shipped"),
];

fn subject(name: &str, variant: Option<&str>) -> Subject {
    Subject {
        variant: variant.map(str::to_owned),
        ..Subject::new(catalogue::text(name)).unwrap()
    }
}

/// The properties in scope that a variant is expected to have.
fn expected(subject: &Subject) -> CheckSet {
    let variant = subject.file.variant(subject.variant.as_ref().unwrap());
    let expected = variant.unwrap().expectations.iter();
    let proved = expected.filter(|(_, expected)| expected.word.starts_with("proved"));
    proved
        .filter_map(|(id, _)| id.built_in())
        .filter(|it| PROPERTIES.contains(it))
        .collect()
}

#[test]
#[ignore = "slow"]
fn the_study_guide_needs_fenced_reads_for_any_number_of_clients() {
    let asked = [GrantOverlap, DoubleGrant, StaleOverwrite, LostUpdate];
    for (fencing, proved) in [("off", 2), ("on", 3), ("reads", 4)] {
        let subject = subject("study-guide", None)
            .with("resource.fencing", fencing)
            .with("lock.ttl", scale("3", "10"));
        let findings = subject.prove(set(&asked));
        assert_eq!(findings.proved, set(&asked[..proved]), "{fencing}");
        assert_eq!((findings.from, findings.unsupported), (2, None));
    }
}

#[test]
#[ignore = "slow"]
fn the_proofs_of_each_covered_system_hold_for_any_number_of_clients() {
    for (name, variant) in sample(COVERED) {
        let subject = subject(name, Some(variant));
        let findings = subject.prove(expected(&subject));
        assert!(!findings.proved.is_empty(), "{name}: {findings:?}");
        assert_eq!(findings.proved, expected(&subject), "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn an_election_that_a_third_client_breaks_is_not_proved() {
    let subject = subject("etcd-election", Some("recheck-before-the-revoke"));
    assert!(!subject.violated(2).contains(LostUpdate));
    assert!(subject.violated(3).contains(LostUpdate));
    let findings = subject.prove(subject.properties());
    assert_eq!(
        findings.proved,
        set(&[GrantOverlap, DoubleGrant, StaleOverwrite])
    );
    assert_eq!(
        findings.assumptions,
        ["`etcd.keys` has room for every client"]
    );
}

#[test]
#[ignore = "slow"]
fn the_views_of_the_study_guide_cover_three_and_four_clients() {
    let subject = subject("study-guide", Some("fenced-reads")).with("lock.ttl", scale("1", "2"));
    let comparison = subject.compare(subject.properties(), usize::MAX, usize::MAX);
    assert_eq!(comparison, Ok(EXHAUSTIVE));
}

/// `FENCEPOST_VIEWS` sets the number of views up to which a variant is checked.
#[test]
#[ignore = "slow"]
fn the_views_of_the_catalogue_cover_three_and_four_clients() {
    let views = std::env::var("FENCEPOST_VIEWS").map_or(1_500, |text| text.parse().unwrap());
    let mut comparisons = Vec::new();
    for (name, _) in COVERED {
        let mut subject = subject(name, None);
        for variant in subject.file.variants.clone() {
            subject.variant = Some(variant.name);
            let comparison = subject.compare(expected(&subject), views, usize::MAX);
            comparisons
                .push(comparison.unwrap_or_else(|it| panic!("{name} {:?}: {it}", subject.variant)));
        }
    }
    let count = |kind| comparisons.iter().filter(|it| **it == kind).count();
    let (exhaustive, in_scope) = (
        count(EXHAUSTIVE),
        comparisons.len() - count(Comparison::OutOfScope),
    );
    println!(
        "{} variants, {in_scope} in scope, {exhaustive} checked",
        comparisons.len()
    );
    assert!(in_scope >= 140, "{in_scope}");
    assert!(exhaustive >= 25, "{exhaustive}");
}
