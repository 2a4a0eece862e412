//! Two holders that log one name, beside clients with other names.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};

use crate::calls::{assert_calls, assert_outcome, formats, history, text};

const ADVICE: &str = "`--map client=NAME`";

#[test]
fn a_name_that_acquires_twice_and_releases_twice_may_be_two_holders() {
    for calls in [
        "a acquire 0 ttl=10s; a acquire 10.5 ttl=10s; a release 12; a release 13 result=refused",
        "a acquire 0 ttl=10s; a acquire 10.5 ttl=10s; a release 12 result=refused; a release 13",
        "a acquire 0 ttl=10s; a acquire 10.5 ttl=10s; a release 12; a release 13",
        "a acquire 0 ttl=10s; a acquire 11 ttl=10s; a release 11; a release 13 result=refused",
        "a acquire 0 ttl=10s; a acquire 1..10.5 ttl=10s; a release 12; a release 13",
        "a acquire 0 ttl=10s; a acquire 10.5 ttl=10s; a lost 12; a release 13",
        "a acquire 0 ttl=10s; a acquire 11 ttl=10s; a acquire 12 result=refused;
         a release 13 result=refused; a release 14",
        "a acquire 0 ttl=10s; a acquire 11 ttl=10s; a release 12; a acquire 13 ttl=10s;
         a release 14; a release 15 result=refused",
        // These second acquisitions are not those of a reentrant lock, although no lease has ended.
        "a acquire 0 ttl=10s; a acquire 1 ttl=10s; a release 2; a release 3 result=refused",
        "a acquire 0; a acquire 1; a release 2 result=refused; a release 3",
        "a acquire 0 token=1; a acquire 1 token=2; a release 2; a release 3",
        "a hold 0; a hold 11; a drop 12; a drop 13",
        "a acquire 0 ttl=10s; a hold 1; a acquire 11 ttl=10s; a hold 12; a drop 13; a drop 14",
    ] {
        for other in [
            "b acquire 40 ttl=10s; b release 41",
            "b acquire 1 result=refused",
        ] {
            let other = if calls.contains("hold") {
                "b hold 40; b drop 41"
            } else {
                other
            };
            assert_calls(&format!("{calls}; {other}"), "", Possible, ADVICE);
        }
    }
}

#[test]
fn two_holders_with_one_name_are_found_on_each_lock() {
    let calls = |second| {
        format!(
            "a acquire 0 ttl=10s lock=x; b acquire 1 ttl=10s lock=y; b release 3 lock=y;
             a acquire 11 ttl=10s lock={second}; a release 12 lock={second};
             a release 13 lock=x result=refused"
        )
    };
    assert_calls(&calls("x"), "", Possible, ADVICE);
    assert_calls(&calls("y"), "", NotSeen, "");
}

#[test]
fn one_holder_may_acquire_twice_or_release_twice() {
    for calls in [
        // A reentrant lock.
        "a acquire 0 ttl=10s; a acquire 1 ttl=10s; a release 2; a release 3",
        "a acquire 0; a acquire 1; a acquire 2; a release 3; a release 4; a release 5",
        "a acquire 0 ttl=10s; a renew 8; a acquire 15 ttl=10s; a release 16; a release 17",
        "a acquire 0..20 ttl=10s; a acquire 21 ttl=10s; a release 22; a release 23",
        "a acquire 0 ttl=10s; a acquire 1 ttl=10s; a release 2; a release 14 result=refused",
        // Two threads that take turns.
        "a acquire 0 ttl=10s token=1; a acquire 1..5 ttl=10s token=2; a release 5; a release 6",
        // A release that starts at the instant at which its acquisition ends.
        "a acquire 0..1 ttl=10s; a release 1; a acquire 17 ttl=10s; a release 18; a acquire 20..21; a release 21",
        // A process that has crashed while it held the lock.
        "a acquire 0 ttl=10s; a acquire 11 ttl=10s; a release 12; a acquire 13 ttl=10s; a release 14",
        "a acquire 0 ttl=10s; a acquire 11 ttl=10s; a release 12 result=unknown; a release 13",
        "a acquire 0 ttl=10s; a acquire 11 ttl=10s; a lost 22; a release 23 result=refused",
        "a acquire 0 ttl=10s; a acquire 11 ttl=10s; a release 22 result=refused; a lost 23",
        "a acquire 0 ttl=10s; a acquire 11 ttl=10s; a acquire 12 ttl=10s; a release 13; a release 14",
        "a acquire 0 ttl=10s; a acquire 11 ttl=10s; a release 12; a acquire 13 result=refused;
         a release 14 result=refused",
        // A client that always releases twice.
        "a acquire 0 ttl=10s; a release 1; a release 2 result=refused",
    ] {
        let calls = format!("{calls}; b acquire 40 ttl=10s; b release 41");
        assert_calls(&calls, "", NotSeen, "");
    }
    let roles = "a hold 0; b drop 1; a hold 2; a drop 3; b hold 4; a drop 5";
    assert_calls(roles, "", NotSeen, "");
}

#[test]
fn a_profile_shows_two_holders_with_one_name() {
    let twice = "0 a got it; 11 a got it; 12 a left; 13 a left; 40 b got it; 41 b left";
    let crashed = twice.replace("13 a left;", "");
    for (keys, start, end) in [
        ("ttl = '10s'", "'acquire'", "release"),
        ("ttl = '10s'\nwriter = 'server'", "'acquire'", "release"),
        ("", "'hold'", "drop"),
        ("", "['idle', 'hold']", "drop"),
        ("kind = 'election'", "'hold'", "lost"),
    ] {
        let profile = format!(
            r"{keys}
            rule = [{{ match = '(?<client>\w) got it', op = {start} }}, {{ match = '(?<client>\w) left', op = '{end}' }}]"
        );
        for (lines, expected) in [(twice, Possible), (&crashed, NotSeen)] {
            let history = history(&[("log", &text(lines))], "", &profile);
            assert_outcome(&history, expected, ADVICE, &profile);
        }
    }
}

#[test]
fn overlapping_holds_in_two_files_are_not_reentrant() {
    for (one, other, expected) in [
        (
            "a acquire 0; a release 3",
            "a acquire 2; a release 4",
            Possible,
        ),
        (
            "a acquire 0; a release 5",
            "a acquire 2; a release 4",
            Possible,
        ),
        ("a acquire 0; a release 3", "a acquire 2", Possible),
        (
            "a acquire 0; a release 2",
            "a acquire 2; a release 4",
            NotSeen,
        ),
        // The log was rotated between two nested acquisitions.
        (
            "a acquire 0",
            "a acquire 2; a release 3; a release 4",
            NotSeen,
        ),
    ] {
        let logs = [one, other, "b acquire 40; b release 41"].map(formats);
        let files = [("1", &*logs[0][0]), ("2", &logs[1][0]), ("3", &logs[2][0])];
        assert_outcome(&history(&files, "", ""), expected, ADVICE, other);
    }
}

#[test]
fn overlapping_holds_of_two_threads_are_not_reentrant() {
    let calls = |field: &str, [first, second, third, fourth]: [u8; 4]| {
        format!(
            "a acquire 0 ttl=10s {field}={first}; a acquire 2 ttl=10s {field}={second};
             a release 3 {field}={third}; a release 4 {field}={fourth}; b acquire 40 {field}=9"
        )
    };
    for field in ["thread", "threadName", "pid"] {
        let option = format!("client={field}");
        for values in [[1, 2, 1, 2], [1, 2, 2, 1]] {
            let calls = calls(field, values);
            assert_calls(&calls, "", Possible, &format!("`--map {option}`"));
            assert_calls(&calls, &option, Violated, "");
        }
        assert_calls(&calls(field, [1; 4]), "", NotSeen, "");
    }
    let pool =
        "a acquire 0 ttl=10s thread=1; a renew 1 thread=2; a release 2 thread=3; b acquire 3";
    assert_calls(pool, "", NotSeen, "");
}
