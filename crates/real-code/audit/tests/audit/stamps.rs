//! A timestamp is read with all its parts, or refused.

use fencepost_audit::{Dialect, History, Nanos, Profile, Reader};
use jiff::{Timestamp, ZonedDateTime};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use crate::profiles::{ACQUIRED, FAILED};
use crate::{MS, read_with};

/// 2026-03-04T10:00:00Z.
const TEN: Nanos = 1_772_618_400_000 * MS;

const PLAIN: &str = r"(?<client>\w+) locked";

/// Lines with the pattern of their profile. In the first four, the time is a value of its own.
const PLACES: [(&str, &str); 9] = [
    (r#"{"op":"hold","client":"a","start":"TIME"}"#, ""),
    ("op,client,start\nhold,a,\"TIME\"", ""),
    (r#"{"time":"TIME","msg":"a locked"}"#, PLAIN),
    ("a locked <TIME>", r"(?<client>\w+) locked <(?<start>.+)>"),
    ("TIME a locked", PLAIN),
    ("[TIME] [INFO] a locked", PLAIN),
    ("TIME - 1234 - INFO - a locked", PLAIN),
    // These patterns split the timestamp.
    ("TIME a locked", r"[^: ]{1,3} (?<client>\w+) locked"),
    (
        "TIME a locked",
        r"(?<start>\d+:\d\d:\d\d).* (?<client>\w+) locked",
    ),
];

/// The date and time of common loggers, for `strftime`.
const LAYOUTS: [&str; 23] = [
    "%FT%T%.3fZONE",
    "%FT%T%.9fZONE",
    "%F %T,%3fZONE",
    "%F %T:%3fZONE",
    "%F %T %3fZONE",
    "%F %T%.6fZONE",
    "%F-%TZONE",
    "%a %F %TZONE",
    "%Y/%m/%d - %TZONE",
    "%Y-%b-%d %T%.6fZONE",
    "I%Y%m%d %T%.6fZONE",
    "%d/%b/%Y:%TZONE",
    "%d-%^b-%Y %T%.3fZONE",
    "%a, %-d %b %Y %TZONE",
    "%a %b %e %TZONE %Y",
    "%a %b %-d %T %YZONE",
    "%a %b %d %Y %TZONE",
    "%a %d %b %Y %I:%M:%S %pZONE",
    "%b %-d, %Y, %-I:%M:%S\u{202f}%pZONE",
    "%A, %B %-d, %Y at %-I:%M:%S %PZONE",
    "%b %-d, %Y @ %T%.3fZONE",
    "%T%.3fZONE %a %b %-d %Y",
    "%T %FZONE",
];

/// `SHORT` is as in `+1` and `+5:30`.
const ZONES: [&str; 17] = [
    " %z",
    " %:z",
    " %:::z",
    " %Z",
    "  %Z",
    " (%Z)",
    " [%Z]",
    " %z %Z",
    " %z (%Z)",
    " GMT%z",
    " UTC%:z",
    " UTC %:z",
    " GMTSHORT",
    " (UTCSHORT)",
    " %Q",
    " %:z[%Q]",
    " GMT%z (Some Standard Time)",
];

fn read(text: &str, pattern: &str, zone: &str) -> Result<History, String> {
    read_with(text, dialect(pattern, zone)).map_err(|it| it.to_string())
}

fn dialect(pattern: &str, zone: &str) -> Dialect {
    let mut dialect = Dialect {
        zone: (!zone.is_empty()).then(|| zone.parse().unwrap()),
        ..Dialect::default()
    };
    let profile = format!("[[rule]]\nmatch = '{pattern}'\nop = 'acquire'");
    dialect.profile = (!pattern.is_empty()).then(|| Profile::parse("p", &profile).unwrap());
    dialect
}

/// Another line is in UTC, so the zone matters.
fn start(time: &str, (line, pattern): (&str, &str), zone: &str) -> Result<Nanos, String> {
    let other = line
        .lines()
        .last()
        .unwrap()
        .replace("TIME", "2027-01-01T00:00:00Z");
    read(
        &format!("{}\n{other}", line.replace("TIME", time)),
        pattern,
        zone,
    )
    .map(|it| it.event(0).start)
}

fn written(time: &ZonedDateTime, layout: &str) -> String {
    let offset = time.strftime("%:::z").to_string();
    let short = offset.replace("+0", "+").replace("-0", "-");
    time.strftime(&layout.replace("SHORT", &short)).to_string()
}

fn regions() -> Vec<String> {
    let names = jiff::tz::db().available().map(|it| it.to_string());
    names.filter(|it| it.contains('/')).collect()
}

#[test]
#[ignore = "slow"]
fn random_instants_are_read_back_from_every_spelling() {
    let places = PLACES.map(|(line, pattern)| (line, dialect(pattern, "")));
    let instants = (
        1_700_000_000_000_i64..1_900_000_000_000,
        select(regions()),
        any::<bool>(),
    );
    let (mut runner, mut compared) = (TestRunner::deterministic(), 0);
    for layout in LAYOUTS {
        for (zone, (line, dialect)) in ZONES
            .iter()
            .flat_map(|zone| places.iter().map(move |it| (zone, it)))
        {
            let (millis, region, is_glued) = instants.new_tree(&mut runner).unwrap().current();
            let millis = if layout.contains('f') {
                millis
            } else {
                millis / 1000 * 1000
            };
            let time = Timestamp::from_millisecond(millis)
                .unwrap()
                .in_tz(&region)
                .unwrap();
            let is_glued = is_glued && layout.starts_with("%F");
            let text = written(
                &time,
                &layout.replace("ZONE", &zone[usize::from(is_glued)..]),
            );
            let (line, mut dialect) = (line.replace("TIME", &text), dialect.clone());
            // Only an abbreviation may need help. A stated zone overrides a wrong one.
            let is_abbreviated = zone.contains("%Z") && !zone.contains("%z");
            dialect.zone = if is_abbreviated { &region } else { "-07:15" }.parse().ok();
            match read_with(&line, dialect) {
                Ok(history) => {
                    assert_eq!(history.event(0).start, millis * MS, "{line}");
                    compared += 1;
                }
                Err(error) => assert!(
                    error.message.contains("changes its clocks"),
                    "{line}: {error}"
                ),
            }
        }
    }
    assert!(compared > 3_500, "{compared}");
}

#[test]
#[ignore = "slow"]
fn every_abbreviation_of_the_database_is_exact_or_asks_for_its_zone() {
    let (dialect, mut counts) = (dialect(PLAIN, "UTC"), [0, 0]);
    // `PST` is read as Pacific time.
    for region in regions().iter().filter(|it| *it != "Asia/Manila") {
        for second in [1_768_000_000, 1_784_000_000] {
            let time = Timestamp::from_second(second)
                .unwrap()
                .in_tz(region)
                .unwrap();
            let line = written(&time, "%F %T %Z a locked\n2027-01-01T00:00:00Z b locked");
            let result = read_with(&line, dialect.clone());
            counts[usize::from(result.is_ok())] += 1;
            match result {
                Ok(history) => assert_eq!(history.event(0).start, second * 1000 * MS, "{line}"),
                Err(error) => assert!(error.message.contains("--time-zone="), "{line}: {error}"),
            }
        }
    }
    assert!(counts[0] > 100 && counts[1] > 600, "{counts:?}");
}

#[test]
#[ignore = "slow"]
fn rarer_spellings_are_exact() {
    for (time, zone) in [
        ("Wed, 04 Mar 2026 11:00:00 CET", ""),
        ("Wed, 04 Mar 26 11:00:00 +0100", ""),
        ("04 Mar 26 11:00:00 +0100", ""),
        ("[04/Mar/2026:11:00:00 +0100]", ""),
        ("2026-03-04 11:00:00 +0100 Berlin", ""),
        ("Wed, 04 Mar 2026 05:00:00 EST (Eastern)", ""),
        ("Wed, 04 Mar 2026 18:00:00 CST", "Asia/Shanghai"),
        ("2026-03-04 11:00:00 cet", "Europe/Berlin"),
        ("2026-03-04 15:30:00 GMT+5:30", ""),
        ("2026-03-04 06:30:00 UTC−3:30", ""),
        ("2026-03-04 11:00:00 utc + 1", ""),
        ("2026-03-04t10:00:00.000.000z", ""),
        ("2026-03-04T10:00:00Z[Europe/Paris]", ""),
        ("2026-03-04 05:00:00 EST5EDT", ""),
        ("March 4th 2026, 7:00:00 p.m. JST", ""),
        ("2026-03-04 12:00:00AM HST", ""),
        ("2026-03-04 11:00:00 - CET", ""),
        ("Mar  4 11:00:00 2026 CET", ""),
        ("2026 Mar  4 11:00:00 MEZ", ""),
        (
            "Wed Mar 04 2026 11:00:00 GMT+0100 (Mitteleuropäische Normalzeit)",
            "",
        ),
        ("2026-03-04 15:30:00 IST", "+5:30"),
        ("2026-03-04 18:00:00 PST", "Asia/Manila"),
        ("Wed Mar 04 14:00:00 GET 2026", "Asia/Tbilisi"),
    ] {
        for place in [PLACES[0], PLACES[4]] {
            assert_eq!(start(time, place, zone), Ok(TEN), "{time} in {place:?}");
        }
    }
    for time in [
        "Wed, 04 Mar 2026 04:00:00 CST",
        "4 Mar 2026 05:00 cdt",
        "2026-03-04 11:00:00 cet",
        "04 Mar 26 11:00 +0100",
        "2026-03-04T11:00+01:00[Europe/Paris]",
        "2026-3-4 10:0:0 UTC",
    ] {
        assert_eq!(start(time, PLACES[0], ""), Ok(TEN), "{time}");
    }
    for line in ["op=hold start=TIME client=a", "op=hold client=a start=TIME"] {
        assert_eq!(start("2026-03-04T11:00:00 CET", (line, ""), "UTC"), Ok(TEN));
    }
    assert_eq!(start("CET 2026-03-04 11:00:00", PLACES[4], "UTC"), Ok(TEN));
}

#[test]
#[ignore = "slow"]
fn an_unclear_part_is_refused_although_a_zone_is_given() {
    for (time, why) in [
        ("2026-03-04 18:00:00 CST", "-06:00 or -05:00 or +08:00"),
        ("Wed, 04 Mar 2026 15:30:00 IST", "+05:30"),
        ("2026-03-04 05:00:00 ET", "not known"),
        ("2026-03-04 15:30:00 GMT+5.5", "not a valid zone"),
        ("2026-03-04 15:30:00 +530", "not a valid zone"),
        ("2026-03-04 15:30:00+05:3", "not a valid zone"),
        ("2026-03-04 15:30:00 +05:75", "not a valid zone"),
        ("2026-03-04T11:00:00A", "not a valid zone"),
        ("2026-03-04 11:00:00 CET-1", "contradict"),
        ("2026-03-04T11:00:00Z+01:00", "contradict"),
        ("2026-03-04T11:00:00+05:00[Europe/Paris]", "contradict"),
        ("2026-03-04 11:00:00 Europe/Berln", "not known"),
        ("2026-03-04 11:00:00 W. Europe Standard Time", "not known"),
        ("Wed Mar 04 11:00:00 XYT 2026", "not known"),
        ("2026-10-25 02:30:00 Europe/Berlin", "changes its clocks"),
        ("Thu, 04 Mar 2026 10:00:00 GMT", "not valid"),
        ("2026-03-04 10:00:00:12", "not valid"),
        ("04-MAR-26 10:00:00", "ambiguous"),
        ("10:00:00 04/03/2026", "ambiguous"),
        ("4. März 2026 10:00:00", "not valid"),
        ("2026/3/4 下午 3:00:00", "not valid"),
    ] {
        for place in [PLACES[0], PLACES[4]] {
            let error = start(time, place, "UTC").expect_err(time);
            assert!(error.contains(why), "{time}: {error}");
        }
    }
    for place in &PLACES[..4] {
        let error = start("2026-03-04 11:00:00 Berlin", *place, "UTC").unwrap_err();
        assert!(error.contains("`Berlin` is not a known zone"), "{error}");
    }
}

#[test]
#[ignore = "slow"]
fn the_start_of_a_message_is_no_zone() {
    for words in [
        "GET /",
        "ALERT",
        "+5ms",
        "+0.25",
        "[-1]",
        "[WEST]",
        "- 10 -",
        "pm-1",
        "2031",
        "UTC:10.0.0.1(5)",
        "CETUS",
        "-12345",
        "cat",
        "msk-1",
        "UTC ART",
        "UTC msk",
        "192.168.0.1",
        "250ms",
        "[MSK-consumer-1]",
        "[MSK-1]",
        "[MSK consumer]",
        "(EST/worker)",
        "MSK-consumer-1",
        "CET.Scheduler",
        "pm.example.org",
        "] MSK broker",
        "JST=1",
        "-1000-",
    ] {
        let time = format!("2026-03-04 10:00:00 {words}");
        assert_eq!(start(&time, PLACES[4], "UTC"), Ok(TEN), "{words}");
    }
}

/// The milliseconds from the first time to each later one.
fn gaps(
    times: &[impl AsRef<str>],
    (line, pattern): (&str, &str),
    zone: &str,
) -> Result<Vec<Nanos>, String> {
    let lines = times
        .iter()
        .map(|it| line.replace("TIME", it.as_ref()) + "\n");
    let history = read(&String::from_iter(lines), pattern, zone)?;
    let gap = |it| (history.event(it).start - history.event(0).start) / MS;
    Ok((1..times.len()).map(gap).collect())
}

#[test]
#[ignore = "slow"]
fn an_unclear_zone_is_refused_only_beside_another() {
    for (name, place) in [
        ("IST", 0),
        ("A", 0),
        ("CST", 2),
        ("Berlin", 2),
        ("IST", 3),
        ("CST", 4),
        ("cet", 4),
        ("Cet", 5),
        ("China Standard Time", 4),
        ("-1", 4),
    ] {
        for given in ["", "UTC"] {
            let beside = |other| {
                let times = [
                    format!("4 Mar 2026 10:00:00 {name}"),
                    format!("4 Mar 2026 10:00:05 {other}"),
                ];
                gaps(&times, PLACES[place], given)
            };
            assert_eq!(beside(name), Ok(vec![5000]), "{name}");
            for other in ["GMT", "NPT"] {
                assert!(beside(other).unwrap_err().contains("log:1"), "{name}");
            }
        }
    }
    let repeated_hour = ["40", "50", "10"].map(|it| format!("2026-10-25 02:{it}:00 Europe/Berlin"));
    assert!(gaps(&repeated_hour, PLACES[4], "").is_err());
    assert_eq!(
        gaps(&repeated_hour, PLACES[4], "Europe/Berlin"),
        Ok(vec![600_000, 1_800_000])
    );
}

#[test]
fn beside_another_file_an_unclear_zone_needs_that_of_its_own() {
    for (name, zone, is_read) in [
        ("CST", "", false),
        ("CST", "UTC", false),
        ("CST", "+08:00", true),
        ("China Standard Time", "", false),
        ("China Standard Time", "Asia/Shanghai", true),
    ] {
        let unclear = format!("2026-03-04 18:00:00 {name} a locked");
        let files = [("a", &*unclear), ("b", "2026-03-04T10:00:00Z b locked")];
        for files in [files, [files[1], files[0]]] {
            let mut dialect = dialect(PLAIN, "");
            dialect
                .file_zones
                .extend(zone.parse().map(|it| ("a".to_owned(), it)));
            let mut reader = Reader::new(None, dialect);
            let result = files
                .iter()
                .try_for_each(|it| reader.read(it.0, it.1.as_bytes()));
            if is_read {
                result.unwrap();
                let history = reader.finish().unwrap();
                assert_eq!([0, 1].map(|it| history.event(it).start), [TEN; 2]);
            } else {
                assert!(result.unwrap_err().to_string().contains("a:1"));
            }
        }
    }
}

#[test]
fn digits_after_a_space_are_milliseconds_unless_they_behave_like_ids() {
    let gaps = |seconds: &str, place| {
        let times = seconds
            .split(',')
            .map(|it| format!("2026-03-04 10:00:{it}"));
        gaps(&Vec::from_iter(times), place, "UTC").unwrap()
    };
    for place in PLACES[2..]
        .iter()
        .chain([&PLACES[0], &("op=hold start=TIME client=a", "")])
    {
        assert_eq!(gaps("00 900,10 100", *place), [9200], "{place:?}");
    }
    assert_eq!(gaps("00 900,10.100Z", PLACES[4]), [9200]);
    assert_eq!(
        gaps("00 020,00 019,01 020,02 020", PLACES[4]),
        [-1, 1000, 2000]
    );
    assert_eq!(
        gaps("00 812,01 812,02 345,03 345", PLACES[4]),
        [1000, 2000, 3000]
    );
    assert_eq!(gaps("00 812,00 345", PLACES[4]), [0]);
    assert_eq!(gaps("00 812,01 1345", PLACES[4]), [1000]);
}

#[test]
fn a_process_id_is_no_year() {
    let at = |time| start(time, PLACES[4], "").unwrap();
    assert_eq!(at("Mar 4 10:00:00 1999"), at("Mar 4 10:00:00 7"));
}

#[test]
fn the_end_of_a_call_has_its_own_zone() {
    let pattern = r"(?<client>\w+) locked from (?<start>.+) to (?<end>.+)";
    for (times, zone) in [
        ("2026-03-29T01:59:59+01:00 to 2026-03-29T03:00:01+02:00", ""),
        (
            "2026-03-29 01:59:59 to 2026-03-29 03:00:01",
            "Europe/Berlin",
        ),
        ("2026-03-04 11:00:00 to 2026-03-04T10:00:02Z", "+01:00"),
        ("2026-03-04 23:59:59 to 00:00:01", ""),
    ] {
        let history = read(&format!("a locked from {times}"), pattern, zone).unwrap();
        let event = history.event(0);
        assert_eq!(event.end, Some(event.start + 2000 * MS), "{times}");
    }
}

#[test]
fn a_collector_settles_an_abbreviation() {
    let times = "2026-03-04T10:00:00.2Z stdout F 2026-03-04 18:00:00 CST";
    assert_eq!(start(times, PLACES[4], ""), Ok(TEN));
}

#[test]
fn another_line_needs_a_clear_zone_only_if_the_events_have_one() {
    let log = format!(
        "2026-03-04 10:00:00Z {ACQUIRED}\n2026-03-04 10:00:01 CST work\n2026-03-04 10:00:02Z {FAILED}"
    );
    let error = read(&log, "", "").unwrap_err();
    assert!(
        error.contains("log:2") && error.contains("`CST`"),
        "{error}"
    );
    assert!(read(&log.replace('Z', ""), "", "").is_ok());
}

#[test]
fn a_zone_is_a_whole_word() {
    for end in [
        "11:00:00 [utc-scheduler]",
        "11:00:00 [UTC-pool-1]",
        "11:00:00 utc-1",
        "11:00:00,000-18123-INFO-",
        "11:00:00,000-1100-INFO-",
        "11:00:00-7-",
        "10:00:00Z-812-INFO-",
        "05:00:00-0500-812-INFO-",
        "05:00:00 EST-INFO-",
        "10:00:00 UTC[812]",
    ] {
        assert_eq!(
            start(&format!("2026-03-04 {end}"), PLACES[4], "+01:00"),
            Ok(TEN),
            "{end}"
        );
    }
}
