//! An ignored field may name the lock.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};

use crate::calls::{assert_calls, assert_outcome, formats, history, judge, text};

/// Two holds at one time, with different values of the field.
fn two_holds(field: &str) -> String {
    format!(
        "a acquire 0 ttl=10s {field}=p; b acquire 1 ttl=10s {field}=q; a release 2 {field}=p;
         b release 3 {field}=q"
    )
}

#[test]
fn an_overlap_is_only_possible_if_an_ignored_field_may_name_two_locks() {
    for field in [
        "key", "resource", "lockName", "lock_key", "lockname", "mutex", "name", "order_id",
        "tenant",
    ] {
        let (calls, option) = (two_holds(field), format!("lock={field}"));
        assert_calls(&calls, "", Possible, &format!("`--map {option}`"));
        assert_calls(&calls, &option, NotSeen, "");
        assert_calls(&calls, "lock=-", Violated, "");
        assert_calls(&calls.replace("=q", "=p"), "", Violated, "");
    }
    for calls in [
        "a acquire 0 ttl=10s key=p; b acquire 1 ttl=10s key=q",
        "a acquire 0 ttl=10s key=p; b acquire 1 ttl=10s key=q; a release 2; b release 3",
        "a hold 0 key=p; b hold 1 key=q; a drop 2 key=p; b drop 3 key=q",
        "a acquire 0 ttl=10s lock=p; b acquire 1 ttl=10s key=q",
    ] {
        assert_calls(calls, "", Possible, "`--map lock=key`");
    }
    let without_releases = "a acquire 0 ttl=10s order=1; b acquire 1 ttl=10s order=2";
    assert_calls(without_releases, "", Possible, "`--map lock=order`");
}

#[test]
fn a_field_that_cannot_name_the_lock_excuses_no_overlap() {
    for field in [
        "thread",
        "requestId",
        "trace_id",
        "hostname",
        "pid",
        "lock_owner",
        "idempotency_key",
    ] {
        assert_calls(&two_holds(field), "", Violated, "");
    }
    for calls in [
        "a acquire 0 ttl=10s took=3; b acquire 1 ttl=10s took=4; a release 2 took=1; b release 3 took=4",
        "a acquire 0 ttl=10s who=a; b acquire 1 ttl=10s who=b; a release 2 who=a; b release 3 who=b",
        "a acquire 0 ttl=10s lock=x key=p; b acquire 1 ttl=10s lock=x key=q",
        "a acquire 0 ttl=10s; b acquire 1 ttl=10s; a read 2 key=p; b read 3 key=q",
    ] {
        assert_calls(calls, "", Violated, "");
    }
}

#[test]
fn a_verdict_that_both_readings_share_is_certain() {
    let in_turn =
        "a acquire 0 ttl=10s key=p; a release 1 key=p; b acquire 2 ttl=10s key=q; b release 3";
    assert_calls(in_turn, "", NotSeen, "");
    let [log, ..] =
        formats(&(two_holds("key") + "; c acquire 4 ttl=10s key=q; d acquire 5 ttl=10s key=q"));
    let report = judge(&history(&[("log", &log)], "", ""));
    let overlaps = &report.properties[0];
    assert_eq!((overlaps.verdict, overlaps.violations), (Violated, 1));
    assert!(overlaps.findings[0].message.starts_with("c and d"));
    assert!(!report.warnings.concat().contains("ignored"));
}

#[test]
fn the_release_of_another_lock_does_not_hide_an_overlap() {
    let calls = "a acquire 0 ttl=10s key=p; a acquire 1 ttl=10s key=q; a release 2 key=q;
        b acquire 3 ttl=10s key=p; b release 4 key=p; a release 5 key=p";
    assert_calls(calls, "", Possible, "`key` names the lock");
    assert_calls(calls, "lock=key", Violated, "");
}

#[test]
fn the_field_is_found_in_an_object_a_profile_and_a_jepsen_history() {
    let [json, ..] = formats(&two_holds("key"));
    let nested = json
        .replace(r#""key":"p""#, r#""ctx":{"key":"p"}"#)
        .replace(r#""key":"q""#, r#""ctx":{"key":"q"}"#);
    let lines = text("0 a locked key=p; 1 b locked key=q; 2 a unlocked key=p; 3 b unlocked key=q");
    let profile = r"rule = [
        { match = '(?<client>\w) locked', op = 'acquire' },
        { match = '(?<client>\w) unlocked', op = 'release' },
    ]";
    let jepsen = |values: [&str; 2]| {
        let calls = [
            ("acquire", 0),
            ("acquire", 1),
            ("release", 0),
            ("release", 1),
        ];
        String::from_iter(calls.into_iter().flat_map(|(function, process)| {
            ["invoke", "ok"].map(|kind| {
                let value = values[process];
                format!("{{:type :{kind}, :f :{function}, :process {process}, :value {value}}}\n")
            })
        }))
    };
    for (log, profile, path) in [
        (nested, "", "ctx.key"),
        (lines, profile, "key"),
        (jepsen(["7", "8"]), "", "value"),
        (jepsen(["{:name 7}", "{:name 8}"]), "", "value.name"),
    ] {
        let option = format!("lock={path}");
        for (aliases, expected) in [("", Possible), (&option, NotSeen), ("lock=-", Violated)] {
            let history = history(&[("log", &log)], aliases, profile);
            assert_outcome(&history, expected, &format!("`--map {option}`"), &log);
        }
    }
}
