//! Times that count from 1970 without `--time-unit`, and the uptimes that look like them.

use fencepost_audit::Unit::{Microseconds, Milliseconds, Nanoseconds, Seconds};
use fencepost_audit::Verdict::{self, NotSeen, Possible, Violated};
use fencepost_audit::{Dialect, Profile, Reader, Unit};

use crate::{MS, read, strongest_in_likely_units};

/// An event, its client and its millisecond. Each story has a lease of 30 s.
type Story = &'static [(&'static str, char, i64)];

const CRASH: Story = &[
    ("acquire", 'a', 0),
    ("hold", 'a', 1_000),
    ("acquire", 'b', 31_000),
    ("release", 'b', 33_000),
];
const LATE: Story = &[
    ("acquire", 'a', 0),
    ("hold", 'a', 45_000),
    ("drop", 'a', 46_000),
    ("acquire", 'b', 90_000),
    ("release", 'b', 91_000),
];
const STOLEN: Story = &[
    ("acquire", 'a', 0),
    ("acquire", 'b', 5_000),
    ("release", 'b', 6_000),
];
const STORIES: [Story; 3] = [CRASH, LATE, STOLEN];
const TRUE_VERDICTS: [Verdict; 3] = [NotSeen, Violated, Violated];

/// 2026-03-04T10:00:00Z, in milliseconds.
const MARCH: i64 = 1_772_618_400_000;

fn number(unit: Unit, millis: i64) -> String {
    match unit {
        Seconds => (millis as f64 / 1000.0).to_string(),
        Milliseconds => millis.to_string(),
        Microseconds => (millis * 1000).to_string(),
        Nanoseconds => (millis * MS).to_string(),
    }
}

/// `time` writes a client's millisecond of the story, and `call` is the length of each call.
fn csv(story: Story, call: i64, ttl: &str, time: impl Fn(char, i64) -> String) -> String {
    let lines = story.iter().map(|&(op, client, at)| {
        let [start, end] = [at, at + call].map(|at| time(client, at));
        format!("{op},ok,{client},{start},{end},{ttl}\n")
    });
    "op,result,client,start,end,ttl\n".to_owned() + &String::from_iter(lines)
}

fn since(origin: i64, unit: Unit) -> impl Fn(char, i64) -> String + Copy {
    move |_, at| number(unit, origin + at)
}

/// The strongest verdict. If that is only possible, its finding must name an option that decides it.
fn strongest(log: &str, unit: Option<Unit>, dialect: Dialect, ttl: Option<&str>) -> Verdict {
    let reader = Reader::new(unit, dialect);
    strongest_in_likely_units(reader, log, ttl, "-unit`")
}

fn verdicts(log: impl Fn(Story) -> String) -> [Verdict; 3] {
    STORIES.map(|story| strongest(&log(story), None, Dialect::default(), None))
}

#[test]
fn times_since_1970_show_their_unit_in_every_format() {
    let with_fields = |table: &str, line: fn([&str; 6]) -> String| {
        let rows = table.lines().skip(1);
        String::from_iter(rows.map(|row| line(Vec::from_iter(row.split(',')).try_into().unwrap())))
    };
    for unit in [Seconds, Milliseconds, Microseconds, Nanoseconds] {
        let table = |story| csv(story, 4, "30s", since(MARCH, unit));
        let json = |story| {
            with_fields(&table(story), |[op, _, client, start, end, ttl]| {
                format!(
                    r#"{{"op":"{op}","result":"ok","client":"{client}","start":{start},"end":{end},"ttl":"{ttl}"}}"#
                ) + "\n"
            })
        };
        let logfmt = |story| {
            with_fields(&table(story), |[op, _, client, start, end, ttl]| {
                format!("op={op} result=ok client={client} start={start} end={end} ttl={ttl}\n")
            })
        };
        for found in [verdicts(table), verdicts(json), verdicts(logfmt)] {
            assert_eq!(found, TRUE_VERDICTS, "{unit:?}");
        }
        assert_eq!(read(table(CRASH)).unwrap().start(), Some(MARCH * MS));
    }
}

#[test]
fn a_verdict_that_differs_for_an_uptime_is_possible() {
    // Whole seconds and slow calls fit an uptime in a finer unit, and the reverse.
    for (call, origin, unit) in [
        (0, MARCH, Seconds),
        (250, MARCH, Seconds),
        (250, MARCH, Microseconds),
    ] {
        let found = verdicts(|story| csv(story, call, "30s", since(origin, unit)));
        assert_eq!(found, [Possible, Possible, Violated], "{call} {unit:?}");
    }
    for unit in [Milliseconds, Nanoseconds] {
        let uptime = |story| csv(story, 4, "30s", since(MARCH / 1000, unit));
        assert_eq!(verdicts(uptime), [Possible, Violated, Possible], "{unit:?}");
        let given =
            STORIES.map(|story| strongest(&uptime(story), Some(unit), Dialect::default(), None));
        assert_eq!(given, TRUE_VERDICTS, "{unit:?}");
    }
}

#[test]
fn other_numbers_are_milliseconds() {
    // The last two clocks run into and out of the numbers that look like seconds since 1970.
    for origin in [0, 86_400_000, 999_999_000, 3_999_999_000] {
        let found = verdicts(|story| csv(story, 4, "30s", since(origin, Milliseconds)));
        assert_eq!(found, TRUE_VERDICTS, "{origin}");
    }
}

#[test]
fn clients_may_log_in_different_units() {
    let others: [fn(i64) -> String; 3] = [
        |at| number(Milliseconds, MARCH + at),
        |at| number(Nanoseconds, MARCH + at),
        |at| {
            jiff::Timestamp::from_millisecond(MARCH + at)
                .unwrap()
                .to_string()
        },
    ];
    for other in others {
        let time = |client, at| {
            if client == 'a' {
                number(Seconds, MARCH + at)
            } else {
                other(at)
            }
        };
        assert_eq!(verdicts(|story| csv(story, 0, "30s", time)), TRUE_VERDICTS);
    }
}

#[test]
fn a_plain_lease_is_tried_in_each_unit_that_fits_it() {
    for (unit, call, ttl, expected) in [
        (Seconds, 4, "30", TRUE_VERDICTS),
        (Seconds, 0, "30", TRUE_VERDICTS),
        (Seconds, 4, "30000", [Possible, Possible, Violated]),
        (Seconds, 4, "120", [Violated; 3]),
        (Seconds, 4, "250", [Possible; 3]),
        (Microseconds, 4, "30000", TRUE_VERDICTS),
        (Microseconds, 4, "30000000", [Possible, Possible, Violated]),
        (Nanoseconds, 4, "30", [Possible, Violated, Possible]),
        (Nanoseconds, 4, "30000", TRUE_VERDICTS),
        (Nanoseconds, 4, "30000000000", TRUE_VERDICTS),
    ] {
        let log = |story, ttl| csv(story, call, ttl, since(MARCH, unit));
        let found = verdicts(|story| log(story, ttl));
        assert_eq!(found, expected, "{unit:?} {call} {ttl}");
    }
    let seconds = |story, call, ttl| csv(story, call, ttl, since(MARCH, Seconds));
    let in_milliseconds = Dialect {
        ttl_unit: Some(Milliseconds),
        ..Dialect::default()
    };
    for (story, expected) in STORIES.into_iter().zip(TRUE_VERDICTS) {
        let given = strongest(
            &seconds(story, 4, "30000"),
            None,
            in_milliseconds.clone(),
            None,
        );
        let option = strongest(&seconds(story, 0, ""), None, Dialect::default(), Some("30"));
        assert_eq!([given, option], [expected; 2]);
    }
    let mixed = read(seconds(CRASH, 4, "30").replacen(",30\n", ",30s\n", 1)).unwrap();
    assert_eq!(
        [0, 2].map(|index| mixed.event(index).ttl),
        [Some(30_000 * MS); 2]
    );
}

#[test]
fn a_jepsen_history_keeps_its_nanoseconds_unless_its_calls_are_too_short() {
    for (origin, unit) in [
        (1_000, Nanoseconds),
        (1_500_000, Nanoseconds),
        (MARCH, Nanoseconds),
        (MARCH, Microseconds),
        (MARCH, Milliseconds),
        (MARCH, Seconds),
    ] {
        let calls = [
            ("invoke", 0, 0),
            ("ok", 0, 4),
            ("invoke", 1, 2_000),
            ("ok", 1, 2_004),
        ];
        let log = String::from_iter(calls.map(|(kind, process, at)| {
            let time = number(unit, origin + at);
            format!("{{:type :{kind}, :f :acquire, :process {process}, :time {time}}}\n")
        }));
        let history = read(&log).unwrap();
        let times = [0, 1].map(|index| history.event(index).start / MS - origin);
        assert_eq!(times, [0, 2_000], "{log}");
    }
}

#[test]
fn a_profile_reads_an_uptime_in_the_given_unit() {
    let rule =
        r"rule = [{ match = '(?<start>\S+) (?<client>.) acquire', op = 'acquire', ttl = '30s' }]";
    let dialect = Dialect {
        profile: Some(Profile::parse("own", rule).unwrap()),
        ..Dialect::default()
    };
    let log = "1772618400 a acquire\n1772618431 b acquire";
    for (unit, expected) in [
        (None, NotSeen),
        (Some(Seconds), NotSeen),
        (Some(Milliseconds), Violated),
    ] {
        assert_eq!(
            strongest(log, unit, dialect.clone(), None),
            expected,
            "{unit:?}"
        );
    }
}
