//! The same lock events get the same verdict in every logger and log collector format.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{Profile, Verdict};
use jiff::{SignedDuration, Timestamp};

use crate::profiles::{ACQUIRED, files, files_with, python, verdict};
use crate::report;

/// The hours by which its clock is ahead of UTC, and a pattern for `strftime`.
type Layout = (i64, &'static str);

const LOGGERS: [Layout; 15] = [
    // Serilog
    (0, "[%T INF] TEXT"),
    (1, "%F %T%.3f +01:00 [INF] TEXT"),
    (0, r#"{"@t":"ISO","@mt":QUOTED}"#),
    (0, r#"{"@t":"ISO","@m":QUOTED,"@i":"1a2b3c4d"}"#),
    // Ruby
    (0, "I, [%FT%T%.6f #1]  INFO -- : TEXT"),
    // Logback and Spring Boot
    (0, "%T%.3f [main] INFO com.shop.App -- TEXT"),
    (0, "INFO  [main] %F %T,%3f App.java:10 - TEXT"),
    (
        0,
        r#"{"@timestamp":"ISO","@version":"1","message":QUOTED,"level":"INFO"}"#,
    ),
    (
        0,
        "%FT%T%.3fZ  INFO 1 --- [shop] [   scheduling-1] com.shop.App : TEXT",
    ),
    // zap
    (
        0,
        r#"{"level":"info","ts":%s%.6f,"caller":"app/main.go:12","msg":QUOTED}"#,
    ),
    (0, "%FT%T%.3fZ\tINFO\tapp/main.go:12\tTEXT"),
    (0, "SCIENTIFIC\tINFO\tTEXT"),
    // tracing and klog
    (0, "ISO  INFO run{id=1}: shop::app: TEXT"),
    (
        0,
        r#"{"timestamp":"ISO","level":"INFO","fields":{"message":QUOTED},"target":"shop"}"#,
    ),
    (0, "I%m%d %T%.6f       1 main.go:12] TEXT"),
];

/// These add no time of their own.
const PREFIXES: [Layout; 4] = [
    (0, "TEXT"),
    (0, "[ %M%S%.6f] NODE shop[812]: TEXT"),
    (0, "[pod/NODE/app] TEXT"),
    (0, "NODE  | TEXT"),
];

const COLLECTORS: [Layout; 10] = [
    (0, "%b %d %T NODE shop[812]: TEXT"),
    (-5, "%b %d %T NODE shop[812]: TEXT"),
    (1, "%b %d %T NODE shop[812]: TEXT"),
    (-5, "%FT%T-05:00 NODE shop[812]: TEXT"),
    (1, "%a %F %T CET NODE shop[812]: TEXT"),
    (
        0,
        r#"{"__REALTIME_TIMESTAMP":"%s%6f","_HOSTNAME":"NODE","_PID":"812","MESSAGE":QUOTED}"#,
    ),
    (0, r#"{"log":QUOTED,"stream":"stdout","time":"ISO"}"#),
    (0, "ISO stdout F TEXT"),
    (0, "[pod/NODE/app] ISO TEXT"),
    (0, "NODE  | ISO TEXT"),
];

const PROFILE: &str = "kind = 'election'
rule = [
    { match = 'became leader', op = ['idle', 'hold'] },
    { match = 'lost leadership', op = 'lost' },
]";
const WORK: &str = "billed order 17";
/// This line bypasses the logger.
const PRINTED: &str = "printed the bill of 2026-03-01 10:00:00";

fn written((hours, layout): Layout, time: Timestamp, text: &str) -> String {
    let local = time + SignedDuration::from_hours(hours);
    let scientific = format!("{:.15e}", time.as_duration().as_secs_f64()).replace('e', "e+0");
    local
        .strftime(&layout.replace("ISO", "%FT%T%.6fZ"))
        .to_string()
        .replace("SCIENTIFIC", &scientific)
        .replace("TEXT", text)
        .replace("QUOTED", &serde_json::to_string(text).unwrap())
}

/// A leader logs its `last` line at a millisecond, and its rival leads from 300 s on.
/// Returns the number of audits.
fn assert_story(
    loggers: &[Layout],
    collectors: &[Layout],
    last: (i64, &str),
    expected: Verdict,
) -> usize {
    let profile = Profile::parse("election", PROFILE).unwrap();
    let start: Timestamp = "2026-03-04T10:00:00.123456Z".parse().unwrap();
    let (mut count, mut wrong) = (0, String::new());
    for &logger in loggers {
        for &collector in collectors {
            let log = |node, lines: [(i64, &str); 2]| {
                String::from_iter(lines.map(|(millis, text)| {
                    let time = start + SignedDuration::from_nanos(millis * 1_000_731);
                    let line = if text == PRINTED {
                        text.to_owned()
                    } else {
                        written(logger, time, text)
                    };
                    written(collector, time, &line).replace("NODE", node) + "\n"
                }))
            };
            let old = log("shop-1", [(1000, "became leader"), last]);
            let new = log("shop-2", [(300_000, "became leader"), (400_000, WORK)]);
            count += 1;
            if verdict(&files_with(Some(&profile), &[("a", &old), ("b", &new)])) != expected {
                wrong += &old;
            }
        }
    }
    assert!(wrong.is_empty(), "not {expected:?}:\n{wrong}");
    count
}

fn assert_everywhere(last: (i64, &str), expected: Verdict) {
    let collectors = [&PREFIXES[..], &COLLECTORS].concat();
    assert_eq!(assert_story(&LOGGERS, &collectors, last, expected), 210);
}

#[test]
fn an_overlap_is_found() {
    assert_everywhere((330_000, "lost leadership"), Violated);
}

#[test]
fn a_leader_that_dies_first_passes() {
    assert_everywhere((270_000, WORK), NotSeen);
}

#[test]
fn a_leader_that_works_on_may_overlap() {
    assert_everywhere((330_000, WORK), Possible);
}

#[test]
#[ignore = "slow"]
fn a_time_in_the_message_is_not_that_of_the_line() {
    assert_everywhere((270_000, "next run at 2026-03-04T11:04:30Z"), NotSeen);
    assert_everywhere((330_000, "2026-03-04 10:04:50 is billed"), Possible);
}

#[test]
#[ignore = "slow"]
fn a_line_with_only_the_collectors_time_is_placed_by_that() {
    assert_story(&LOGGERS, &COLLECTORS, (270_000, PRINTED), NotSeen);
    assert_story(&LOGGERS, &COLLECTORS, (330_000, PRINTED), Possible);
}

#[test]
fn a_line_keeps_the_precision_of_its_logger() {
    assert_story(&LOGGERS[1..], &COLLECTORS, (300_200, WORK), Possible);
}

#[test]
fn other_layouts_follow_the_same_rule() {
    let loggers = [
        (9, "level=info time=\"%F %T%.3f\" msg=QUOTED"),
        (-8, "INFO billing main worker %F %T TEXT"),
        (0, r#"{"event":QUOTED,"message":QUOTED,"ts":%s%3f}"#),
    ];
    let collectors = [
        &PREFIXES[..],
        &COLLECTORS,
        &[
            (9, "<30>%b %e %T NODE shop: TEXT"),
            (0, "%s%.6f NODE shop[812]: TEXT"),
        ],
    ]
    .concat();
    assert_story(&loggers, &collectors, (270_000, WORK), NotSeen);
    assert_story(&loggers, &collectors, (330_000, WORK), Possible);
}

#[test]
fn a_line_without_a_usable_time_gets_a_warning_if_it_may_lengthen_a_hold() {
    for line in [
        WORK,
        "03/04/2026 10:00:30 billed",
        "10:00:30 billed",
        PRINTED,
    ] {
        for (rest, warns) in [(String::new(), true), (python(10, WORK), false)] {
            let log = format!("{}\n{line}\n{rest}", python(0, ACQUIRED));
            let history = files(&[("a", &log), ("b", &python(20, ACQUIRED))]);
            let warnings = report(&history).warnings.concat();
            assert_eq!(
                warnings.contains("usable time: 1, first at a:2"),
                warns,
                "{log}"
            );
        }
    }
}

#[test]
fn an_event_that_may_be_misplaced_gets_a_warning() {
    let profile = Profile::parse("election", PROFILE).unwrap();
    for (own, warns) in [
        ("2026-03-04 10:00:10.000 -0500-worker", true),
        ("2026-03-04 10:00:10.000 -12 main", true),
        ("2026-03-04 10:00:10.000 [CET]x", true),
        ("04.03.2026 11:00:10 CET", true),
        ("26/03/04 10:00:10", true),
        ("2026-03-04 11:00:10.000 CET", false),
        ("2026-03-04 05:00:10.000", false),
    ] {
        let log = format!("2026-03-04T10:00:10.1Z stdout F {own} became leader");
        let warnings = report(&files_with(Some(&profile), &[("a", &log)])).warnings;
        assert_eq!(warnings.concat().contains("wrong time"), warns, "{own}");
    }
}

/// What the report on one event says of its time, behind each collector.
fn assert_remark(layout: &'static str, expected: &str) {
    let profile = Profile::parse("election", PROFILE).unwrap();
    let time: Timestamp = "2026-03-04T10:00:10.123456Z".parse().unwrap();
    for collector in COLLECTORS {
        let line = written((0, layout), time, "became leader");
        let log = written(collector, time + SignedDuration::from_secs(20), &line);
        let report = report(&files_with(Some(&profile), &[("a", &log)]));
        let remark = if report.warnings.concat().contains("wrong time") {
            "warning"
        } else if report.assumptions.concat().contains("no number between") {
            "assumption"
        } else {
            "none"
        };
        assert_eq!(remark, expected, "{log}");
    }
}

#[test]
fn a_collectors_time_in_place_of_an_unknown_form_gets_a_warning() {
    for layout in [
        "20260304T110010+0100 TEXT",
        "INFO [%Y%m%d%H%M%S] TEXT",
        "%F-%H.%M.%S%.6f main TEXT",
        "%Hh%Mm%Ss TEXT",
        "%A_%B_%d_%Hh%Mm%Ss TEXT",
        "%A-%B-%-I:%M%p TEXT",
        "%H時%M分%S秒 TEXT",
        "%-I:%M%p INF TEXT",
        "%G-W%V-%uT%H%M%SZ TEXT",
        "[%s%3f] TEXT",
        "%H%M%S%.3f level=info msg=QUOTED",
        "time=%Y%m%d-%H%M%S msg=QUOTED",
        r#"{"msg":QUOTED,"when":"ISO"}"#,
    ] {
        assert_remark(layout, "warning");
    }
}

#[test]
fn a_loggers_time_after_the_message_gets_a_warning() {
    for layout in [
        "TEXT at ISO",
        "TEXT (%F %T)",
        "TEXT [2026-03-04 15:30:10]",
        "TEXT when=ISO",
        "TEXT at %s%3f",
        "TEXT event_ms=%s%3f",
        "TEXT (%s%.3f).",
    ] {
        assert_remark(layout, "warning");
    }
    for layout in [
        "TEXT until 2026-03-04T10:00:40Z",
        "TEXT until 2026-03-04 11:00:40",
    ] {
        assert_remark(layout, "none");
    }
}

#[test]
fn an_earlier_time_gets_a_warning_only_if_every_event_has_one() {
    let profile = Profile::parse("election", PROFILE).unwrap();
    let first = r#"{"time":"2026-03-04T10:00:30Z","msg":"became leader","emitted":1772618410}"#;
    for (field, warns) in [
        (r#","emitted":1772618440"#, true),
        (r#","emitted":1772618410"#, false),
        ("", false),
    ] {
        let last = format!(r#"{{"time":"2026-03-04T10:00:40Z","msg":"lost leadership"{field}}}"#);
        let log = format!("{first}\n{last}");
        let report = report(&files_with(Some(&profile), &[("a", &log)]));
        assert_eq!(
            report.warnings.concat().contains("wrong time"),
            warns,
            "{log}"
        );
        assert_eq!(
            report.assumptions.concat().contains("no number in"),
            !warns,
            "{log}"
        );
    }
}

#[test]
fn any_unread_number_in_a_message_or_a_field_becomes_an_assumption() {
    let profile = Profile::parse("election", PROFILE).unwrap();
    for (layout, is_assumed) in [
        ("TIME TEXT (2026-03-04 09:50:00)", true),
        ("TIME TEXT at 2026-03-01T10:00:00Z", true),
        ("TIME TEXT at 20260304T095950", true),
        ("TIME TEXT on Wednesday at 9:59", true),
        ("TIME TIME TEXT at 09h59", true),
        (r#"{"time":"TIME","msg":"TEXT","emitted":"09h59"}"#, true),
        (r#"{"time":"TIME","msg":"TEXT","at":{"clock":959}}"#, true),
        (r#"time=TIME msg="TEXT" emitted=09h59"#, true),
        (r#"{"time":"TIME","msg":"TEXT","level":30}"#, false),
        ("TIME TEXT after 2 attempts", false),
    ] {
        let log = layout.replace("TIME", "2026-03-04T10:00:00Z");
        let log = log.replace("TEXT", "became leader");
        let assumptions = report(&files_with(Some(&profile), &[("a", &log)])).assumptions;
        let is_stated = assumptions.concat().contains("no number in");
        assert_eq!(is_stated, is_assumed, "{log}");
    }
}

#[test]
fn numbers_that_may_be_a_time_or_an_id_become_an_assumption() {
    for layout in [
        "%H%M%S TEXT",
        "%H %M %S TEXT",
        "@4000000069a8029a075bca00 TEXT",
        "ISO INFO 48213 --- TEXT",
    ] {
        assert_remark(layout, "assumption");
    }
}

#[test]
fn known_forms_and_numbers_in_a_message_get_no_remark() {
    let others = [
        "TEXT",
        "TEXT until 20260304T110010",
        "ISO 10.12.13.14:80 sh[48213]: TEXT",
    ];
    let known = LOGGERS.iter().filter(|(hours, _)| *hours == 0);
    for layout in known.map(|(_, layout)| *layout).chain(others) {
        assert_remark(layout, "none");
    }
}

#[test]
fn other_signs_of_different_zones_get_a_warning() {
    let profile = Profile::parse("election", PROFILE).unwrap();
    let warns = |logs: [String; 2]| {
        let [first, second] = logs.map(|log| log.replace("TEXT", "became leader"));
        let report = report(&files_with(
            Some(&profile),
            &[("a", &first), ("b", &second)],
        ));
        report.warnings.concat().contains("wrong time")
    };
    for layout in [
        "Mar  4 10:00:00 host app[81]: 2026-03-04 HOUR:00:00,123 TEXT",
        "Mar  4 10:00:00 host app[81]: I0304 HOUR:00:00.123456 TEXT",
        "2026-03-04 10:00:00 2026-03-04 HOUR:00:00 TEXT",
    ] {
        for (hours, expected) in [
            (["10", "11"], true),
            (["05", "10"], true),
            (["11", "11"], false),
        ] {
            let logs = hours.map(|hour| layout.replace("HOUR", hour));
            assert_eq!(warns(logs), expected, "{layout} {hours:?}");
        }
    }
    for (line, expected) in [
        (
            r#"{"time":"2026-03-04 11:00:00","timezone":"+0100","msg":"TEXT"}"#,
            true,
        ),
        (r#"time="2026-03-04 11:00:00" tz=CET msg="TEXT""#, true),
        (r#"time=2026-03-04T11:00:00Z tz=CET msg="TEXT""#, false),
    ] {
        assert_eq!(warns([line, line].map(String::from)), expected, "{line}");
    }
}
