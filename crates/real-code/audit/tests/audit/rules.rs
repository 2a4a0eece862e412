//! Each property with a defect that violates it, and the nearest history that does not.

use fencepost_audit::Property::*;
use fencepost_audit::Verdict::{NotAsked, NotSeen, Possible, Violated};
use fencepost_audit::{Error, NearMissKind, Options, Property, Report, Verdict, check};
use serde_json::json;

use crate::{MS, read};

/// Checks calls of the form `CLIENT OP START END [FIELD=VALUE]...`, separated by semicolons.
fn try_audit(calls: &str, skew: Option<i64>) -> Result<Report, Error> {
    let line = |call: &str| {
        let words: Vec<_> = call.split_whitespace().collect();
        let mut line = json!({
            "client": words[0], "op": words[1], "start": words[2], "end": words[3], "result": "ok"
        });
        for (key, value) in words[4..].iter().map(|it| it.split_once('=').unwrap()) {
            line[key] = value.into();
        }
        format!("{line}\n")
    };
    let options = Options {
        skew: skew.map(|it| it * MS),
        ..Options::default()
    };
    check(
        &read(calls.split(';').map(line).collect::<String>())?,
        &options,
    )
}

fn audit(calls: &str) -> Report {
    try_audit(calls, None).unwrap()
}

#[track_caller]
fn assert_verdict(property: Property, verdict: Verdict, calls: &str) {
    assert_eq!(audit(calls).property(property).verdict, verdict, "{calls}");
}

#[track_caller]
fn assert_skewed(property: Property, skew: i64, verdict: Verdict, calls: &str) {
    let report = try_audit(calls, Some(skew)).unwrap();
    assert_eq!(report.property(property).verdict, verdict, "{calls}");
}

#[test]
fn a_correct_history_shows_nothing_and_each_defect_shows_its_property() {
    let correct = "A acquire 0 1 ttl=100 token=1; A hold 2 2; A read 3 4 version=0;
        A write 5 6 version=1 based-on=0; A renew 7 8; A drop 9 9; A release 10 11 owner=A;
        B acquire 12 20 ttl=100 token=2; B hold 21 21; B write 22 23 version=2 based-on=1;
        B drop 24 24; B release 25 26 owner=B";
    let report = audit(correct);
    assert!(report.properties.iter().all(|it| it.verdict == NotSeen));
    assert!(report.has_legal_order && report.warnings.is_empty());

    let defects: [(&str, &str, &[Property]); 8] = [
        ("release 10 11", "release 30 31", &[GrantOverlap]),
        ("token=2", "token=0", &[TokenOrder]),
        ("owner=B", "owner=A", &[ForeignRelease]),
        ("drop 9 9", "drop 22 22", &[BeliefOverlap]),
        ("based-on=1", "based-on=0", &[LostUpdate]),
        ("20 ttl=100", "19 ttl=1", &[HoldAfterExpiry, UnlockedWrite]),
        ("write 5 6", "write 40 41", &[StaleOverwrite, UnlockedWrite]),
        (
            "A renew 7 8; A drop 9 9; A release 10 11",
            "A renew 200 201; A drop 9 9; A release 202 203",
            &[GrantOverlap, RegrantWhileHolding],
        ),
    ];
    for (right, wrong, expected) in defects {
        let report = audit(&correct.replace(right, wrong));
        let found = report.properties.iter().filter(|it| it.verdict != NotSeen);
        let found: Vec<_> = found.map(|it| (it.property, it.verdict)).collect();
        let expected: Vec<_> = expected.iter().map(|it| (*it, Violated)).collect();
        assert_eq!(found, expected, "{wrong}");
    }
}

#[test]
fn properties_without_their_fields_are_not_asked() {
    let report = audit("A acquire 0 1; A release 2 3");
    let asked = report.properties.iter().filter(|it| it.verdict != NotAsked);
    let asked: Vec<_> = asked.map(|it| it.property).collect();
    assert_eq!(asked, [BeliefOverlap]);
}

#[test]
fn a_lease_is_guaranteed_from_the_start_of_its_call() {
    let with = |rival| format!("A acquire 0 5 ttl=10; B acquire {rival} ttl=10");
    assert_verdict(GrantOverlap, Violated, &with("8 9"));
    assert_verdict(GrantOverlap, NotSeen, &with("8 10"));
    assert_verdict(GrantOverlap, Violated, &(with("12 13") + "; A renew 6 7"));
    for result in ["unknown", "refused"] {
        let renewal = format!("; A renew 6 7 result={result}");
        assert_verdict(GrantOverlap, NotSeen, &(with("12 13") + &renewal));
    }
    let forever = "A acquire 0 1 ttl=forever; B acquire 900 901 ttl=forever";
    assert_verdict(GrantOverlap, Violated, forever);
}

#[test]
fn any_release_ends_the_claim_when_it_starts() {
    for result in ["ok", "refused", "unknown"] {
        let calls = format!(
            "A acquire 0 1 ttl=99; A release 5 20 result={result};
             B acquire 2 6 ttl=99; B release 30 31"
        );
        assert_verdict(GrantOverlap, NotSeen, &calls);
        assert_verdict(BeliefOverlap, NotSeen, &calls);
    }
}

#[test]
fn locks_and_data_are_judged_separately() {
    let calls = "A acquire 0 1 ttl=99 lock=x token=1; B acquire 2 3 ttl=99 lock=y token=1;
        A write 4 5 lock=x based-on=0; B write 4 5 lock=y based-on=0";
    let results = audit(calls).properties;
    assert!(results.iter().all(|it| it.verdict >= NotSeen));
    let keys = "A write 0 1 data=x based-on=0; B write 2 3 data=y based-on=0";
    assert_verdict(LostUpdate, NotSeen, keys);
}

#[test]
fn a_line_without_a_lock_has_the_data_of_the_only_lock() {
    for (one, other) in [("lock=x", ""), ("", "lock=x")] {
        let writes = format!("A write 0 1 based-on=0 {one}; B write 2 3 based-on=0 {other}");
        assert_verdict(LostUpdate, Violated, &writes);
        let seen = format!(
            "A write 0 1 based-on=0 version=a; B write 2 3 based-on=0 version=b result=unknown {one};
             C read 4 5 version=b {other}"
        );
        assert_verdict(LostUpdate, Violated, &seen);
    }
}

#[test]
fn two_locks_may_guard_the_same_data() {
    let with = |one: &str, other: &str| {
        format!(
            "A write 0 1 lock=x version=r1 based-on=r0 {one}; A write 2 3 lock=x version=r2 based-on=r1 {one};
             B write 4 5 lock=y version=r3 based-on=r1 {other}"
        )
    };
    assert_verdict(LostUpdate, Possible, &with("", ""));
    assert_verdict(LostUpdate, Possible, &with("data=row", ""));
    assert_verdict(LostUpdate, Violated, &with("data=row", "data=row"));
    assert_verdict(LostUpdate, NotSeen, &with("data=row", "data=other"));
    let assumes = |calls: &str| audit(calls).assumptions.join(";").contains("its own data");
    assert!(assumes(&with("", "")) && !assumes(&with("data=row", "data=row")));
    assert!(!assumes("A write 0 1 lock=x; B write 2 3"));
}

#[test]
fn the_data_of_two_locks_can_name_its_versions_alike() {
    let counted =
        "A write 0 1 lock=x version=6 based-on=5; A write 2 3 lock=x version=7 based-on=6;
        B write 4 5 lock=y version=7 based-on=6";
    assert_verdict(LostUpdate, NotSeen, counted);
    let initial =
        "A write 0 1 lock=x version=a based-on=none; B write 2 3 lock=y version=b based-on=none";
    assert_verdict(LostUpdate, NotSeen, initial);
}

#[test]
fn three_leases_may_not_fit_although_each_pair_does() {
    let report = audit("A acquire 0 6 ttl=5; B acquire 0 6 ttl=5; C acquire 0 6 ttl=5");
    assert_eq!(report.property(GrantOverlap).verdict, NotSeen);
    assert!(!report.has_legal_order);
}

#[test]
fn a_belief_without_an_end_lasts_until_the_last_line() {
    let crashed = "A acquire 0 1; A read 2 3; B acquire 10 11; B release 12 13";
    assert_verdict(BeliefOverlap, NotSeen, crashed);
    let with = |line| format!("{crashed}; {line}");
    assert_verdict(BeliefOverlap, Violated, &with("A read 20 21"));
    assert_verdict(BeliefOverlap, NotSeen, &with("A lost 9 9; A read 20 21"));
    assert_verdict(
        BeliefOverlap,
        NotSeen,
        &with("A acquire 20 21; A release 22 23"),
    );
    let warning = "grants without a `release` or `lost`: 1, first at log:1";
    assert_eq!(audit(crashed).warnings, [warning]);
}

#[test]
fn skew_makes_a_violation_possible_unless_one_clock_shows_it() {
    let calls = |host| format!("A acquire 0 1 ttl=20 host=a; B acquire 11 12 ttl=20 host={host}");
    assert_skewed(GrantOverlap, 7, Violated, &calls("b"));
    assert_skewed(GrantOverlap, 8, Possible, &calls("b"));
    assert_skewed(GrantOverlap, 8, Violated, &calls("a"));
    let report = try_audit(&calls("b"), Some(0)).unwrap();
    assert_eq!(report.property(GrantOverlap).findings[0].skew, Some(8 * MS));

    let error = try_audit(&calls("b"), None).unwrap_err().to_string();
    assert!(error.starts_with("log:2: ") && error.contains("--skew"));
    let moved = try_audit("A acquire 0 1 host=a; A release 2 3 host=b", Some(1));
    assert!(moved.unwrap_err().message.contains("its own `client`"));
}

#[test]
fn tokens_are_not_ordered_by_the_arrival_of_replies() {
    let with = |first| format!("A acquire {first} token=1; B acquire 20 21 token=2");
    assert_verdict(TokenOrder, NotSeen, &with("0 50"));
    assert_verdict(TokenOrder, Violated, &with("22 50"));
    assert_skewed(TokenOrder, 1, Possible, &with("22 50"));
    assert_verdict(
        TokenOrder,
        Violated,
        "A acquire 0 9 token=1; B acquire 0 9 token=1",
    );
    let numbered = "A acquire 0 9 token=2 seq=1; B acquire 0 9 token=1 seq=2";
    assert_skewed(TokenOrder, 100, Violated, numbered);
    let reentrant = "A acquire 0 1 token=1; A acquire 2 3 token=1";
    assert_verdict(TokenOrder, NotSeen, reentrant);
}

#[test]
fn a_renewal_retakes_a_lock_only_after_a_rival_has_held_it() {
    let with =
        |rival| format!("A acquire 0 1 ttl=10; A renew 50 51; A renew 55 56; B acquire {rival}");
    let report = audit(&with("20 21 ttl=10"));
    let result = report.property(RegrantWhileHolding);
    assert_eq!((result.verdict, result.violations), (Violated, 1));
    assert_eq!(result.findings[0].events, [0, 3, 1]);
    assert_verdict(RegrantWhileHolding, NotSeen, &with("20 70 ttl=10"));
    assert_skewed(RegrantWhileHolding, 19, Possible, &with("20 21 ttl=10"));

    let holding =
        "A acquire 0 0 ttl=10; A hold 1 1; B acquire 20 20 ttl=10; A acquire 50 50 ttl=10";
    assert_verdict(RegrantWhileHolding, Violated, holding);
    assert_verdict(
        RegrantWhileHolding,
        NotAsked,
        &format!("{holding}; A drop 9 9"),
    );
}

#[test]
fn a_hold_is_late_only_after_the_latest_end_of_the_lease() {
    let with = |rest| format!("A acquire 0 5 ttl=10; {rest}");
    assert_verdict(HoldAfterExpiry, NotSeen, &with("A hold 14 14"));
    assert_verdict(HoldAfterExpiry, Possible, &with("A hold 15 15"));
    assert_verdict(HoldAfterExpiry, Violated, &with("A hold 16 16"));
    let renewed = with("A renew 6 7 result=unknown; A hold 16 16");
    assert_verdict(HoldAfterExpiry, Possible, &renewed);
}

#[test]
fn a_stale_overwrite_needs_a_known_order_of_writes() {
    let with = |late: &str, early: &str| {
        format!(
            "A acquire 0 1 ttl=5; B acquire 10 11 ttl=50; B write 20 25 {early}; A write {late}"
        )
    };
    for (verdict, late, early) in [
        (NotSeen, "15 19", ""),
        (Possible, "15 22", ""),
        (Violated, "26 27", ""),
        (NotSeen, "26 27 result=refused; A write 2 3", ""),
        (Possible, "15 16 result=unknown", ""),
        (Possible, "26 27", "result=unknown"),
        (
            Violated,
            "26 27 result=unknown version=7; C read 40 41 version=7",
            "",
        ),
        (
            NotSeen,
            "15 16 result=unknown version=7; C read 17 18 version=7",
            "",
        ),
        (Violated, "15 19 seq=2", "seq=1"),
        (NotSeen, "26 27 seq=1", "seq=2"),
        (Violated, "26 27 seq=0", "seq=0"),
        (NotSeen, "26 27 data=x", "data=y"),
    ] {
        assert_verdict(StaleOverwrite, verdict, &with(late, early));
    }
    assert_skewed(StaleOverwrite, 1, Possible, &with("26 27", ""));
    let at_store = with("26 27 host=store", "host=store");
    assert_skewed(StaleOverwrite, 5, Violated, &at_store);
}

#[test]
fn tokens_order_grants_only_while_they_are_in_order() {
    assert_verdict(
        StaleOverwrite,
        Violated,
        "B write 0 1 token=2; A write 2 3 token=1",
    );
    let falling = "A acquire 0 1 token=9; A write 2 3 token=9; A release 4 5;
        B acquire 6 7 token=1; B write 8 9 token=1";
    assert_verdict(StaleOverwrite, NotSeen, falling);
    let old_thread = "A acquire 0 1 token=1; A release 2 3; A acquire 4 5 token=2;
        A write 6 7 token=2; A write 8 9 token=1";
    assert_verdict(StaleOverwrite, Violated, old_thread);
    let with = |renewal| {
        format!(
            "A acquire 0 1 token=1; {renewal} B acquire 4 5 token=3; B write 6 7; A write 8 9 token="
        )
    };
    assert_verdict(StaleOverwrite, NotSeen, &(with("") + "4"));
    let renewed = with("A renew 2 3 token=2;") + "2";
    assert_verdict(StaleOverwrite, Violated, &renewed);
    assert_eq!(
        audit(&renewed).property(StaleOverwrite).findings[0].events,
        [0, 2, 3, 4]
    );
}

#[test]
fn a_lost_update_needs_two_accepted_writes_and_a_unique_version() {
    let with = |second| format!("A write 0 1 version=1 based-on=0; {second}");
    for (verdict, second) in [
        (Violated, "B write 2 3 version=2 based-on=0"),
        (Violated, "B write 2 3 version=1 based-on=0"),
        (NotSeen, "A write 2 3 version=1 based-on=0"),
        (NotSeen, "B write 2 3 based-on=0 result=refused"),
        (Possible, "B write 2 3 version=2 based-on=0 result=unknown"),
        (
            Violated,
            "B write 2 3 version=2 based-on=0 result=unknown; C read 4 5 version=2",
        ),
        (
            Possible,
            "B write 2 3 version=0 based-on=1; C write 4 5 version=1 based-on=0",
        ),
    ] {
        assert_verdict(LostUpdate, verdict, &with(second));
    }
}

#[test]
fn a_write_is_unlocked_after_the_latest_end() {
    let with = |rest| format!("A acquire 0 5 ttl=10; {rest}");
    for (verdict, rest) in [
        (NotSeen, "A write 14 30"),
        (Possible, "A write 15 16"),
        (Violated, "A write 16 17"),
        (NotSeen, "A renew 8 9; A write 15 16"),
        (Possible, "A renew 8 9 result=unknown; A write 40 41"),
        (Violated, "A release 6 7; A write 8 9"),
        (Possible, "A release 6 7 result=unknown; A write 8 9"),
        (Possible, "B write 8 9"),
    ] {
        assert_verdict(UnlockedWrite, verdict, &with(rest));
    }
}

#[test]
fn a_coarse_clock_gives_no_false_overlap() {
    for calls in [
        "A acquire 5 5 ttl=99; A release 5 5",
        "A acquire 0 1 ttl=99; A release 5 5; A acquire 5 5 ttl=99; A release 5 5",
        "A acquire 0 1 ttl=99; A release 6 6",
    ] {
        let calls = format!("{calls}; B acquire 6 6 ttl=99");
        assert_verdict(GrantOverlap, NotSeen, &calls);
    }
    let again = "A acquire 0 1 ttl=99; A acquire 5 5 ttl=99; A release 5 5; B acquire 6 6 ttl=99";
    assert_verdict(GrantOverlap, Violated, again);
}

#[test]
fn seq_orders_the_events_of_one_instant() {
    let with = |drop| {
        format!("A hold 0 0 seq=1; A drop 0 0 seq={drop}; B hold 0 0 seq=3; B drop 0 0 seq=5")
    };
    assert_verdict(BeliefOverlap, NotSeen, &with(2));
    assert_verdict(BeliefOverlap, Violated, &with(4));
    let stale = format!("{}; B write 0 0 seq=6; A write 0 0 seq=7", with(2));
    assert_verdict(StaleOverwrite, Violated, &stale);
}

#[test]
fn near_misses_are_the_extremes() {
    let report = audit(
        "A acquire 0 2 ttl=100; A write 10 12; A renew 70 75; A write 150 160;
         A write 161 162 result=refused; A release 163 164",
    );
    let misses = report.near_misses.iter();
    let misses: Vec<_> = misses
        .map(|it| (it.kind, it.value / MS, it.event))
        .collect();
    let expected = [
        (NearMissKind::LeaseLeftAtWrite, 10, 3),
        (NearMissKind::RenewalSlack, 25, 2),
        (NearMissKind::LongestGap, 75, 3),
    ];
    assert_eq!((&misses[..], report.refused_writes), (&expected[..], 1));
}

#[test]
fn all_violations_are_counted_and_the_earliest_are_kept() {
    let calls: Vec<_> = (0..9)
        .rev()
        .map(|it| format!("c{it} acquire {it} {it} ttl=99"))
        .collect();
    let report = audit(&calls.join(";"));
    let result = report.property(GrantOverlap);
    let culprits: Vec<_> = result.findings.iter().map(|it| it.culprit).collect();
    assert_eq!((result.violations, culprits), (8, vec![7, 6, 5]));
}

#[test]
fn a_renewal_with_a_shorter_ttl_shortens_the_lease() {
    let history =
        |calls: &str| format!("A acquire 0 1 ttl=1000; {calls}; B acquire 150 151 ttl=100");
    for (verdict, calls) in [
        (NotSeen, "A renew 10 11 ttl=50"),
        (NotSeen, "A renew 5 6; A renew 10 11 ttl=50"),
        (
            NotSeen,
            "A renew 10 11 ttl=50 result=unknown; A renew 20 21",
        ),
        (NotSeen, "A renew 10 30 ttl=50; A renew 20 21 ttl=1000"),
        (Violated, "A renew 10 11 ttl=50 result=refused"),
        (Violated, "A renew 10 11 ttl=50; A renew 20 21 ttl=1000"),
        (Violated, "A renew 140 141 ttl=50"),
    ] {
        assert_verdict(GrantOverlap, verdict, &history(calls));
    }
    let renewed = "A acquire 0 1 ttl=1000; A renew 10 11 ttl=50";
    assert_verdict(UnlockedWrite, NotSeen, &format!("{renewed}; A write 50 51"));
    assert_verdict(
        UnlockedWrite,
        Violated,
        &format!("{renewed}; A write 70 71"),
    );
}

#[test]
fn an_unknown_release_does_not_excuse_the_loss_of_the_next_grant() {
    let calls = "A acquire 0 1 ttl=100; A release 2 3 result=unknown;
        A acquire 200 201 ttl=100; B acquire 220 221 ttl=100";
    assert_verdict(GrantOverlap, Violated, calls);
}

#[test]
fn based_on_orders_concurrent_writes() {
    let history = |a: &str, b: &str| {
        format!(
            "A acquire 0 1 ttl=100 token=1; B acquire 150 151 ttl=100 token=2;
            A write 155 170 {a}; B write 160 165 {b}"
        )
    };
    let (first, second) = ("version=1 based-on=0", "version=2 based-on=1");
    assert_verdict(StaleOverwrite, NotSeen, &history(first, second));
    assert_verdict(StaleOverwrite, Violated, &history(second, first));
    for unordered in ["version=2 based-on=0", "version=0 based-on=1"] {
        assert_verdict(StaleOverwrite, Possible, &history(first, unordered));
    }
}

#[test]
fn a_seq_that_contradicts_the_times_gets_a_warning() {
    for (second, skew, warns) in [
        ("100 104", 0, true),
        ("100 104", 96, false),
        ("3 104", 0, false),
    ] {
        let report = try_audit(
            &format!("A acquire 0 4 seq=901; B acquire {second} seq=11"),
            Some(skew),
        )
        .unwrap();
        assert_eq!(
            report
                .warnings
                .concat()
                .contains("`seq` contradicts the times: 1, first at log:1"),
            warns
        );
    }
}

#[test]
fn a_release_without_a_grant_during_another_hold_may_be_foreign() {
    for (verdict, calls) in [
        (
            Possible,
            "A acquire 0 1 ttl=forever; B acquire 2 3 result=refused; B release 4 5; A release 9 9",
        ),
        (Possible, "A acquire 0 1 ttl=99; B release 4 5"),
        (Possible, "A acquire 0 1; B release 4 5"),
        (Possible, "A hold 0 0; B release 4 5; A drop 9 9"),
        (
            Possible,
            "B acquire 0 1; B release 2 3 result=unknown; A acquire 4 5; B release 6 7",
        ),
        (
            Possible,
            "B acquire 0 1; B lost 2 2; A acquire 4 5; B release 6 7",
        ),
        (
            Possible,
            "B acquire 0 1 ttl=2; B hold 1 1; B drop 2 2; A acquire 4 5 ttl=99; B release 6 7",
        ),
        (
            NotAsked,
            "A acquire 0 1 ttl=99; B release 4 5 result=refused",
        ),
        (NotAsked, "A acquire 0 1 ttl=2; B release 4 5"),
        (NotAsked, "A acquire 0 1; A release 2 3; B release 4 5"),
        (NotAsked, "A acquire 0 1 lock=x; B release 4 5 lock=y"),
        (
            NotAsked,
            "A acquire 0 1; B acquire 2 3; B release 4 5; B release 6 7",
        ),
        // The grant began before the log.
        (NotAsked, "B release 0 9; A acquire 2 3 ttl=99"),
        (
            NotAsked,
            "B hold 0 0; B drop 1 1; A hold 2 2; B release 3 4; A drop 9 9",
        ),
        (NotSeen, "A acquire 0 1 ttl=99; B release 4 5 owner=B"),
    ] {
        assert_verdict(ForeignRelease, verdict, calls);
    }
}

#[test]
fn an_overlap_quotes_the_release_that_may_have_caused_it() {
    let report = audit("A acquire 0 1 ttl=99; B release 4 5; C acquire 6 7 ttl=99; A release 8 9");
    for property in [GrantOverlap, BeliefOverlap] {
        let finding = &report.property(property).findings[0];
        assert!(finding.events.contains(&1) && finding.message.contains("B's release at log:2"));
    }
}

#[test]
fn an_unlocked_write_is_tolerated_unless_it_is_blind_and_another_client_holds() {
    let holder = "A acquire 10 11 ttl=forever; A release 90 91";
    for (verdict, is_note, calls) in [
        (
            Possible,
            false,
            "B acquire 12 13 result=refused; B write 20 21",
        ),
        (Possible, false, "B write 5 21"),
        (Possible, false, "B write 20 21 result=unknown"),
        (Possible, false, "B acquire 0 1; B lost 2 2; B write 20 21"),
        (
            Violated,
            false,
            "B acquire 0 1; B release 2 3; B write 20 21",
        ),
        (Violated, false, "B acquire 0 1 ttl=3; B write 20 21"),
        // The certain write is the tolerated one.
        (
            Possible,
            false,
            "B acquire 0 1; B release 2 3; B write 4 5; C write 20 21",
        ),
        (Possible, true, "B write 20 21 token=1"),
        (Possible, true, "B write 20 21 based-on=1"),
        (Possible, true, "B write 95 96"),
        (Violated, true, "B acquire 0 1; B release 2 3; B write 4 5"),
        (NotSeen, true, "A write 20 21; B write 20 21 result=refused"),
    ] {
        let report = audit(&format!("{holder}; {calls}"));
        let result = report.property(UnlockedWrite);
        assert_eq!(
            (result.verdict, result.is_note),
            (verdict, is_note),
            "{calls}"
        );
    }
    let holds = audit("A hold 0 0; A write 1 2; B write 3 4; A drop 9 9");
    let result = holds.property(UnlockedWrite);
    assert_eq!((result.possible, result.is_note), (1, false));
}
