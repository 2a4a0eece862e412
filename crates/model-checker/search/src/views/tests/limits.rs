//! An unfinished closure proves nothing.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use fencepost_test_support::catalogue;

use super::{Family, Subject, cross_check, prove};
use crate::{Limit, Limits, ProgressHandle};

fn study_guide() -> Subject {
    let subject = Subject::new(catalogue::text("study-guide")).unwrap();
    subject.with("resource.fencing", "reads")
}

#[test]
#[ignore = "slow"]
fn a_limit_prevents_every_proof() {
    let (subject, watch) = (study_guide(), Arc::new(ProgressHandle::default()));
    let unlimited = Limits {
        watch: Some(Arc::clone(&watch)),
        ..Limits::default()
    };
    let cases = [
        (
            Limit::Interrupted,
            Limits {
                interrupt: Some(Arc::new(true.into())),
                ..unlimited.clone()
            },
        ),
        (
            Limit::Memory(1),
            Limits {
                memory: Some(1),
                ..unlimited.clone()
            },
        ),
        (
            Limit::States(100),
            Limits {
                states: Some(100),
                ..unlimited
            },
        ),
    ];
    for (limit, limits) in cases {
        let findings = prove(
            &|it| subject.program(it),
            subject.properties(),
            &limits,
            &Default::default(),
        )
        .unwrap();
        assert_eq!(findings.limit, Some(limit));
        assert!(findings.proved.is_empty());
    }
    assert!((101..200).contains(&watch.states.load(Ordering::Relaxed)));
}

#[test]
fn the_check_before_a_proof_notices_missing_steps_of_outsiders() {
    let subject = study_guide();
    let family = Family::new(&|it| subject.program(it)).unwrap();
    let (mut closure, [three, _]) = family.compile(subject.properties()).unwrap();
    let mut of_members = 0;
    while closure.joins == 0 {
        of_members = closure.views.all.len();
        closure.advance().unwrap();
    }
    closure.views.all.truncate(of_members);
    let error = cross_check(&mut closure, &three, super::super::CHECKED_STATES).unwrap_err();
    assert!(error.starts_with("no view covers this state: "), "{error}");
}
