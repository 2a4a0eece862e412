//! Proofs whose subject never occurs are vacuous in every engine.

use std::sync::Arc;

use fencepost_compiler::{Compiled, Options};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::naive::walk;
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::Property::{
    BeliefOverlap, DoubleGrant, FalseRejection, GrantOverlap, StaleOverwrite,
};
use fencepost_semantics::property::{CheckSet, Property};

use super::{findings, load};
use crate::{Engine, Fast, Findings, Limits, Plain, Verdict};

const ALL: [Property; 5] = [
    GrantOverlap,
    DoubleGrant,
    BeliefOverlap,
    StaleOverwrite,
    FalseRejection,
];

/// Two symmetric clients take the lock once each. Everything is proved.
const MODEL: &str = "name = 'm'
[service.lock]
code = '''
state
  owner: grant
  value: data
operation acquire
  refuse unless owner is nobody
  owner = caller
operation save
  write value blind
operation release
  owner = nobody
'''
[client.worker]
copies = 2
code = '''
take: want
      retry lock.acquire
      hold
save: lock.save
free: drop
      lock.release
'''
";

fn asked() -> CheckSet {
    ALL.into_iter().collect()
}

/// Asserts which proofs are vacuous, although their statements are executed.
#[track_caller]
fn assert_vacuous(text: &str, expected: &[Property]) {
    // An engine that is called directly cannot restart with the grants that it forgot.
    let program = std::sync::Arc::new(load(text).unwrap().with_kept_grants().unwrap());
    let limits = Limits::default();
    let vacuous = |found: &Findings| {
        for property in found.asked.iter() {
            assert!(found.verdict(property, &[]).is_proof(), "{property:?}");
            assert_eq!(found.unreached_trigger(property), None);
        }
        let is_vacuous = |it: &Property| found.vacuity(*it).is_some();
        ALL.into_iter().filter(is_vacuous).collect::<Vec<_>>()
    };
    let (fast, mut separately) = (Fast::default(), Findings::default());
    for engine in [&fast as &dyn Engine, &Plain] {
        assert_eq!(
            vacuous(&findings(engine, &program, asked(), &limits).unwrap()),
            expected
        );
    }
    for property in ALL {
        separately
            .merge(findings(&fast, &program, [property].into_iter().collect(), &limits).unwrap());
    }
    assert_eq!(vacuous(&separately), expected, "one property at a time");
    let timed = load(&format!(
        "{}[time]\nstep = '1s'",
        text.replace("for 9", "for 9s")
    ))
    .unwrap();
    assert_eq!(
        vacuous(&findings(&fast, &timed, asked(), &limits).unwrap()),
        expected,
        "zones"
    );
}

#[test]
fn a_contended_lock_has_every_subject() {
    assert_vacuous(MODEL, &[]);
}

#[test]
fn symmetric_clients_count_separately() {
    // Whoever comes first keeps the lock, so a reduced search sees only one holder.
    let text = MODEL
        .replace("owner = nobody", "owner = caller")
        .replace("      hold", "lead: hold");
    assert_vacuous(&text, &[]);
}

#[test]
fn one_client_alone_overlaps_with_nobody() {
    let alone = MODEL.replace("copies = 2", "copies = 1");
    // Only what executes counts: the rival has a `hold`, and calls an operation that grants.
    let rival =
        |code: &str| format!("{alone}[client.rival]\ncopies = 1\ncode = '''\n{code}\n'''\n");
    let never_holds =
        "want\nretry lock.acquire\nagain: if lock.acquire\n  hold\nfree: lock.release";
    assert_vacuous(&rival(never_holds), &[BeliefOverlap]);
    let never_calls =
        "state\n  eager: yes/no\nif eager\n  want\n  retry lock.acquire\n  hold\neager = yes";
    assert_vacuous(
        &rival(never_calls),
        &[GrantOverlap, DoubleGrant, BeliefOverlap],
    );
}

#[test]
fn a_hold_whose_timer_is_over_does_not_act() {
    let text = MODEL
        .replace("take: want", "state\n  valid: timer\ntake: want")
        .replace("hold", "hold while valid")
        .replace(
            "      lock.release",
            "      lock.release\n      start valid for 9",
        );
    assert_vacuous(&text, &[BeliefOverlap]);
}

#[test]
fn a_write_before_any_grant_is_not_the_subject() {
    let text = MODEL
        .replace("save: lock.save\n", "")
        .replace("take: want", "save: lock.save\ntake: want");
    assert_vacuous(&text, &[StaleOverwrite, FalseRejection]);
}

#[test]
fn clients_compete_only_for_the_same_lock_and_beyond_its_permits() {
    let absent = |text: &str| {
        let asked = [GrantOverlap, BeliefOverlap].into_iter().collect();
        let found = findings(
            &Fast::default(),
            &load(text).unwrap(),
            asked,
            &Limits::default(),
        );
        found.unwrap().without_subject.iter().count()
    };
    let model = |grant: &str, acquire: &str, hold: &str, copies: u8| {
        format!(
            "name = 'm'\n[service.lock]\ncode = '''\nstate\n  owner: {grant}\noperation acquire\n  {acquire}\n'''\n\
             [client.worker]\ncopies = {copies}\ncode = '''\nif lock.acquire\n  hold {hold}\n'''"
        )
    };
    let own = model(
        "grant per client",
        "owner[caller] = caller",
        "lock.owner[me]",
        2,
    );
    assert_eq!(absent(&own), 2);
    let acquire = "refuse unless length of owner < 2\n  push caller to owner";
    let shared = |copies| model("shared grant at most 2", acquire, "lock.owner", copies);
    assert_eq!((absent(&shared(2)), absent(&shared(3))), (2, 0));
}

#[test]
fn a_bound_on_messages_leaves_a_proof_without_subject_a_proof() {
    let text = MODEL.replace("copies = 2", "copies = 1");
    let asked = [BeliefOverlap].into_iter().collect();
    let mut found = findings(&Plain, &load(&text).unwrap(), asked, &Limits::default()).unwrap();
    found.cutoffs.insert(Cutoff::InFlightBound);
    assert!(found.vacuity(BeliefOverlap).is_some());
    assert_eq!(found.verdict(BeliefOverlap, &[]), Verdict::Proved);
}

#[test]
fn the_processes_of_a_cluster_share_their_subjects() {
    let program: Arc<_> = load(MODEL).unwrap();
    let [idle, busy] =
        [(); 2].map(|()| Compiled::new(&program, asked(), Options::default()).unwrap());
    walk(&busy, 1_000).unwrap();
    assert_eq!(idle.without_subject(), asked());
    idle.merge_coverage(&busy.encoded_coverage());
    assert_eq!(idle.without_subject(), CheckSet::EMPTY);
    assert_eq!(idle.encoded_coverage(), busy.encoded_coverage());
}
