//! The logs of libraries, in their older and newer wording.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{Dialect, History, Profile, Property, Reader, Verdict};
use serde_json::{Value, json};

use crate::{read, read_mapped, read_with, report};

pub(crate) const ATTEMPT: &str = "attempting to acquire leader lease  ns/job...";
pub(crate) const ACQUIRED: &str = "successfully acquired lease ns/job";
pub(crate) const FAILED: &str = "failed to renew lease ns/job: timed out waiting for the condition";

/// Messages, each with its second.
pub(crate) type Log<'a> = &'a [(u8, &'a str)];
pub(crate) type Layout = fn(u8, &str) -> String;

pub(crate) fn klog(second: u8, message: &str) -> String {
    format!("I0304 10:00:{second:02}.000000       1 leaderelection.go:258] {message}")
}

pub(crate) fn python(second: u8, message: &str) -> String {
    format!("2026-03-04 10:00:{second:02},000 INFO: {message}")
}

pub(crate) fn spring(second: u8, message: &str) -> String {
    format!(
        "2026-03-04T10:00:{second:02}.000+01:00 DEBUG 1 --- [   scheduling-1] n.j.s.core.DefaultLockingTaskExecutor    : {message}"
    )
}

pub(crate) fn files(files: &[(&str, &str)]) -> History {
    files_with(None, files)
}

pub(crate) fn files_with(profile: Option<&Profile>, files: &[(&str, &str)]) -> History {
    let dialect = Dialect {
        profile: profile.cloned(),
        ..Dialect::default()
    };
    let mut reader = Reader::new(None, dialect);
    for (name, text) in files {
        reader.read(name, text.as_bytes()).unwrap();
    }
    reader.finish().unwrap()
}

/// The files `NAME-a.log` and `NAME-b.log` of `tests/logs`.
pub(crate) fn samples(name: &str, zone: Option<&str>) -> History {
    let dialect = Dialect {
        zone: zone.map(|zone| zone.parse().unwrap()),
        ..Dialect::default()
    };
    let mut reader = Reader::new(None, dialect);
    for file in [format!("{name}-a.log"), format!("{name}-b.log")] {
        let text = std::fs::read(format!("tests/logs/{file}")).unwrap();
        reader.read(&file, &text[..]).unwrap();
    }
    reader.finish().unwrap()
}

pub(crate) fn two_logs(layout: Layout, a: Log<'_>, b: Log<'_>) -> History {
    let [a, b] =
        [a, b].map(|log| String::from_iter(log.iter().map(|it| layout(it.0, it.1) + "\n")));
    files(&[("logs/a.log", &a), ("logs/b.log", &b)])
}

pub(crate) fn verdict(history: &History) -> Verdict {
    report(history).property(Property::BeliefOverlap).verdict
}

pub(crate) fn finding(history: &History) -> String {
    let report = report(history);
    let findings = report.property(Property::BeliefOverlap).findings.iter();
    findings.map(|it| &*it.message).collect()
}

#[test]
fn client_go_shows_a_paused_leader_but_not_a_killed_one() {
    let newer = [
        r#""Attempting to acquire leader lease..." lock="ns/job""#,
        r#""Successfully acquired lease" lock="ns/job""#,
        r#""Failed to renew lease" lock="ns/job" err="context deadline exceeded""#,
    ];
    for [attempt, acquired, failed] in [[ATTEMPT, ACQUIRED, FAILED], newer] {
        let other = [acquired, failed].map(|it| it.replace("job", "other"));
        let cases: [(Log<'_>, _); 9] = [
            (&[(0, attempt), (1, acquired), (30, failed)], Violated),
            (&[(30, failed), (1, acquired), (0, attempt)], Violated),
            (&[(1, acquired), (15, failed)], NotSeen),
            (&[(1, acquired), (30, "shutting down")], Possible),
            (&[(1, acquired), (30, attempt)], NotSeen),
            (&[(1, acquired), (40, acquired), (50, failed)], NotSeen),
            (&[(1, &other[0]), (30, &other[1])], NotSeen),
            (&[(30, failed)], Possible),
            (
                &[(1, acquired), (30, "vault: failed to renew lease: denied")],
                Possible,
            ),
        ];
        for (log, expected) in cases {
            let history = two_logs(klog, log, &[(2, ATTEMPT), (20, ACQUIRED)]);
            assert_eq!(verdict(&history), expected, "{log:?}");
        }
    }
}

#[test]
fn every_layout_gives_the_time_of_the_overlap() {
    let utc = "2026-03-04 10:00:20Z";
    let layouts: [(Layout, &str); 14] = [
        (
            |at, it| format!("2026-03-04 10:00:{at:02} CET {it}"),
            "2026-03-04 10:00:20+01:00",
        ),
        (
            |at, it| {
                format!(
                    r#"{{"instant":{{"epochSecond":17726184{at:02},"nanoOfSecond":5000000}},"message":"{it}"}}"#
                )
            },
            "2026-03-04 10:00:20.005Z",
        ),
        (
            |at, it| {
                let (time, (head, tail)) = (format!("2026-03-04T10:00:{at:02}Z"), it.split_at(13));
                format!("{time} stderr P {head}\n{time} stdout F other\n{time} stderr F {tail}")
            },
            utc,
        ),
        (
            |at, it| klog(at, it).replace(' ', "\u{a0}"),
            "Mar 4 10:00:20",
        ),
        (klog, "Mar 4 10:00:20"),
        (python, "2026-03-04 10:00:20"),
        (
            |at, it| format!("\x1b[2m10:00:{at:02}\x1b[0m [main] {it}"),
            "10:00:20",
        ),
        (
            |at, it| format!("2026-03-04T08:00:{at:02}.01Z stderr F {}", klog(at, it)),
            "2026-03-04 10:00:20+02:00",
        ),
        (
            |at, it| {
                json!({"log": klog(at, it) + "\n", "time": format!("2026-03-04T10:00:{at:02}.01Z")})
                    .to_string()
            },
            utc,
        ),
        (
            |at, it| format!(r#"{{"ts":17726184{at:02}000.0,"msg":"{it}"}}"#),
            utc,
        ),
        (|at, it| format!("1.7726184{at:02}e+09\tINFO\t{it}"), utc),
        (
            |at, it| format!(r#"level=info msg="{it}" time="2026-03-04T10:00:{at:02}Z""#),
            utc,
        ),
        (
            |at, it| format!("Date,Content\n2026-03-04T10:00:{at:02}Z,{it}"),
            utc,
        ),
        (
            |at, it| format!("Mar 04, 2026 10:00:{at:02} PM {it}"),
            "2026-03-04 22:00:20",
        ),
    ];
    for (layout, time) in layouts {
        let history = two_logs(
            layout,
            &[(1, ACQUIRED), (30, FAILED)],
            &[(20, ACQUIRED), (50, FAILED)],
        );
        assert_eq!(
            finding(&history),
            format!("a and b both believe that they hold the lock for at least 10s, from {time}")
        );
    }
    for (prefix, message) in [("", "has no time"), ("03/04/2026 10:00:00", "is ambiguous")] {
        let error = read(format!("{prefix} {ACQUIRED}")).unwrap_err();
        assert!(error.message.contains(message), "{error}");
    }
}

#[test]
fn a_log_without_years_can_span_new_year_and_rotated_files() {
    for [first, second, third] in [
        ["1230", "1231", "0101"],
        ["0227", "0228", "0301"],
        ["0228", "0229", "0301"],
    ] {
        let line = |day, message| klog(0, message).replace("0304", day) + "\n";
        let history = files(&[
            ("a.log", &line(third, FAILED)),
            ("a.log.1", &line(first, ACQUIRED)),
            ("b.log", &(line(second, ACQUIRED) + &line(third, FAILED))),
        ]);
        assert!(
            finding(&history)
                .starts_with("a and b both believe that they hold the lock for at least 86400s"),
            "{first}"
        );
        assert!(report(&history).assumptions.concat().contains("no year"));
    }
}

#[test]
fn a_collector_names_the_clients_of_a_mixed_log() {
    let mixed = |layout: &str| {
        let lines = [
            ("p-1", 1, ACQUIRED),
            ("p-2", 20, ACQUIRED),
            ("p-1", 30, FAILED),
        ];
        lines
            .map(|it| {
                layout
                    .replace("POD", it.0)
                    .replace("LINE", &klog(it.1, it.2))
            })
            .join("\n")
    };
    for (layout, aliases) in [
        ("[pod/POD/manager] LINE", ""),
        ("POD  | LINE", ""),
        ("POD manager LINE", ""),
        ("Mar  4 10:00:00 POD manager[7]: LINE", ""),
        (r#"2026-03-04T10:00:00Z {app="x", pod="POD"} LINE"#, ""),
        (r#"{"labels":{"host":"h","pod":"POD"},"line":"LINE"}"#, ""),
        (
            r#"{"events":[{"logStreamName":"POD","message":"LINE"}]}"#,
            "",
        ),
        (
            r#"{"data":{"result":[{"stream":{"pod":"POD"},"values":[["1","LINE"]]}]}}"#,
            "",
        ),
        (r#"{"who":"POD","log":"LINE"}"#, "client=who"),
    ] {
        assert!(
            finding(&read_mapped(&mixed(layout), aliases).unwrap()).starts_with("p-1 and p-2"),
            "{layout}"
        );
    }
    let unnamed = read(mixed("LINE")).unwrap();
    assert_eq!(verdict(&unnamed), Possible);
    assert!(finding(&unnamed).contains("cannot detect an overlap"));
}

#[test]
fn a_file_with_its_own_events_needs_no_profile() {
    let history = read(format!(
        "{}\n{ACQUIRED}\nop=hold client=A start=5\n{FAILED}",
        klog(0, ACQUIRED)
    ))
    .unwrap();
    assert_eq!((history.len(), history.calendar_time(0)), (1, None));
    assert_eq!(
        report(&history).warnings[0],
        "lines that were not recognised as lock events: 3, first at log:1"
    );
}

#[test]
fn patroni_leads_until_its_demotion() {
    let owner = "Lock owner: pg2; I am pg1";
    let rival = [
        (19, "Lock owner: None; I am pg2"),
        (20, "promoted self to leader by acquiring session lock"),
    ];
    for leads in [
        "no action.  i am the leader with the lock",
        "no action. I am (pg1) the leader with the lock",
        "no action. I am (pg1), the leader with the lock",
    ] {
        let cases: [(Log<'_>, _); 7] = [
            (
                &[(
                    30,
                    "demoting self because I do not have the lock and I was a leader",
                )],
                true,
            ),
            (
                &[(30, "PAUSE: continue to run as primary without lock")],
                true,
            ),
            (&[(30, leads)], true),
            (&[(30, "updated leader lock during restart")], true),
            (
                &[
                    (28, "Patroni global thread_pool_size = 5"),
                    (30, "starting as a secondary"),
                    (50, leads),
                ],
                false,
            ),
            (
                &[
                    (15, "Demoting self (graceful)"),
                    (21, "Leader key released"),
                ],
                false,
            ),
            (
                &[
                    (15, "Demoting self (offline)"),
                    (
                        19,
                        "demoted self because DCS is not accessible and I was a leader",
                    ),
                ],
                false,
            ),
        ];
        for (rest, overlaps) in cases {
            let mut log = [&[(0, leads), (29, owner)], rest].concat();
            log.sort_unstable();
            let expected = if overlaps {
                "pg1 and pg2 both believe that they hold the lock at the same time, from 2026-03-04 10:00:20"
            } else {
                ""
            };
            assert_eq!(
                finding(&two_logs(python, &log, &rival)),
                expected,
                "{log:?}"
            );
        }
    }
}

#[test]
fn shedlock_shows_a_task_that_outlasts_its_lock() {
    let locked = "Locked 'my job', lock will be held at most until 2026-03-04T09:00:10Z";
    for (locked, finished) in [
        (locked, "Task finished, lock 'my job' released"),
        (
            locked,
            "Task finished, lock 'my job' will be released at 2026-03-04T09:00:05Z",
        ),
        ("Locked my job.", "Unlocked my job."),
    ] {
        let with = |log: Log<'_>| verdict(&two_logs(spring, log, &[(20, locked), (25, finished)]));
        assert_eq!(
            with(&[
                (0, locked),
                (9, "Not executing 'my job'. It's locked."),
                (30, finished)
            ]),
            Violated
        );
        assert_eq!(with(&[(0, locked), (20, finished)]), NotSeen);
        assert_eq!(with(&[(0, locked), (30, locked), (35, finished)]), Possible);
        let late = [
            spring(0, locked),
            spring(20, finished).replace(".000", ".004"),
        ]
        .join("\n");
        assert_eq!(
            verdict(&files(&[("a", &late), ("b", &spring(20, locked))])),
            Possible
        );
    }
}

#[test]
fn shedlock_keeps_its_lock_until_the_announced_release() {
    let locked = "Locked 'job', lock will be held at most until 2026-03-04T09:00:50Z";
    let finished = "Task finished, lock 'job' will be released at 2026-03-04T09:00:10.000900Z";
    let last = "Task finished, lock 'job' released";
    for (zone, date) in [
        ("+01:00", "2026-03-04T"),
        ("+01:00", ""),
        ("", "2026-03-04T"),
        ("", ""),
    ] {
        let log = |lines: [(u8, &str); 2]| {
            let text = lines.map(|(second, line)| spring(second, line)).join("\n");
            text.replace("+01:00", zone)
                .replace("2026-03-04T10", &format!("{date}10"))
        };
        for (second, expected) in [(5, Violated), (10, NotSeen), (12, NotSeen)] {
            let (first, next) = (
                log([(0, locked), (1, finished)]),
                log([(second, locked), (13, last)]),
            );
            let logs = files(&[("a", &first), ("b", &next)]);
            let expected = if zone.is_empty() { Possible } else { expected };
            assert_eq!(verdict(&logs), expected, "{first}\n{next}");
        }
    }
}

#[test]
fn the_audit_log_of_leases_shows_an_early_takeover() {
    let update = |second: u8, holder: &str| {
        let time = format!("2026-03-04T10:00:{second:02}.000001Z");
        json!({
            "verb": "update", "objectRef": {"resource": "leases", "namespace": "ns", "name": "job"},
            "requestReceivedTimestamp": time, "stageTimestamp": time, "responseStatus": {"code": 200},
            "requestObject": {"spec": {"holderIdentity": holder, "leaseDurationSeconds": 15, "renewTime": time}},
        })
    };
    let release_with = |key: &str, value: Value| {
        let mut line = update(4, "");
        line[key] = value;
        line
    };
    let patch = |request: Value, response: Value| {
        let mut line = release_with("requestObject", request);
        (line["verb"], line["responseObject"]) = ("patch".into(), response);
        line
    };
    let json_patch = json!([{"op": "replace", "path": "/spec/renewTime", "value": "now"}]);
    for (between, takeover, expected) in [
        (
            patch(json_patch.clone(), update(4, "a")["requestObject"].take()),
            18,
            Violated,
        ),
        (
            patch(json!({"spec": {"renewTime": "now"}}), Value::Null),
            18,
            Violated,
        ),
        (
            release_with("requestObject", update(0, "a")["requestObject"].take()),
            18,
            NotSeen,
        ),
        (
            release_with("user", json!({"username": "admin"})),
            5,
            Violated,
        ),
        (update(4, ""), 5, NotSeen),
        (
            release_with("requestObject", json!({"spec": {}})),
            5,
            NotSeen,
        ),
        (
            release_with("responseStatus", json!({"code": 504})),
            5,
            NotSeen,
        ),
        (
            release_with("responseStatus", json!({"code": 409})),
            5,
            Violated,
        ),
        (release_with("responseStatus", Value::Null), 5, Violated),
        (release_with("verb", "delete".into()), 5, NotSeen),
        (update(4, "a"), 18, Violated),
        (update(4, "a"), 20, NotSeen),
    ] {
        let text = format!(
            "{}\n{between}\n{}\n{}",
            update(0, "a"),
            update(takeover, "b"),
            update(50, "a")
        );
        let report = report(&read(&text).unwrap());
        assert_eq!(
            report.property(Property::GrantOverlap).verdict,
            expected,
            "{text}"
        );
        assert_eq!(
            (
                report.grants,
                report.property(Property::BeliefOverlap).verdict
            ),
            (3, NotSeen)
        );
    }
    let mut bodiless = release_with("requestObject", Value::Null);
    bodiless["level"] = "Metadata".into();
    for line in [bodiless, patch(json_patch, Value::Null)] {
        let error = read(line.to_string()).unwrap_err();
        assert!(error.message.contains("log Leases at the level"), "{error}");
    }
    let broken = read(format!("{}\n{{\"verb\":NaN}}", update(0, "a"))).unwrap();
    assert!(report(&broken).warnings[0].ends_with("not valid JSON are skipped, first at log:2"));
    let mapped = read_mapped(&update(0, "").to_string(), "op=verb,acquire=update");
    assert!(
        mapped
            .unwrap_err()
            .message
            .contains("the profile `kubernetes-audit` reads this log")
    );
}

#[test]
fn a_profile_file_gives_events_or_an_error_at_its_line() {
    let text = r#"when = { level = "info|warn" }
[[rule]]
match = '(?<start>\d+): (?<client>\w+) locked for (?<seconds>\d+)'
op = "acquire"
ttl = "{seconds}s"
"#;
    let dialect = Dialect {
        profile: Some(Profile::parse("own.toml", text).unwrap()),
        ..Dialect::default()
    };
    let history = read_with(
        "5: é locked for 3 level=info\n6: b locked for 3 level=information",
        dialect,
    )
    .unwrap();
    let expected = read("op=acquire result=ok client=é start=5 end=5 ttl=3s").unwrap();
    assert_eq!((history.len(), history.event(0)), (1, expected.event(0)));
    assert!(
        report(&history).warnings[0]
            .starts_with("lines that were not recognised as lock events: 1")
    );
    for (right, wrong, message) in [
        ("when", "if", "1: unknown key `if`"),
        ("\"info|warn\"", "200", "1: expected a string"),
        (
            "<client>",
            "<who>",
            "2: the rule does not use its group `who`",
        ),
        ("op =", "lock =", "2: a `[[rule]]` needs an `op`"),
        (
            "locked",
            "(",
            "3: not a valid regular expression: unclosed group",
        ),
        ("'", "\"", "3: this is not valid TOML"),
        ("acquire", "lock", "4: `op` must be"),
        ("}s", "s", "5: the braces do not match"),
        (text, "", "1: the profile has no rule"),
    ] {
        let error = Profile::parse("own.toml", &text.replace(right, wrong))
            .unwrap_err()
            .to_string();
        assert!(error.starts_with(&format!("own.toml:{message}")), "{error}");
    }
}

#[test]
fn a_merged_log_needs_a_client_on_each_event() {
    let lines = [
        "Lock owner: a; I am a",
        "Lock owner: a; I am b",
        "demoting self",
    ];
    let error = read(lines.map(|it| python(0, it)).join("\n"))
        .unwrap_err()
        .to_string();
    assert!(
        error.starts_with("log:3: the line names no client"),
        "{error}"
    );
}

#[test]
fn a_dated_file_is_from_the_same_process() {
    for (earlier, expected) in [
        ("a-2026-03-04.0.log", Violated),
        ("a-2026-03-04T10-00-10.000.log", Violated),
        ("a.1.log", Violated),
        ("a-2.log", Possible),
    ] {
        let history = files(&[
            (earlier, &klog(0, ACQUIRED)),
            ("b.log", &klog(20, ACQUIRED)),
            ("a.log", &klog(30, FAILED)),
        ]);
        assert_eq!(verdict(&history), expected, "{earlier}");
    }
}
