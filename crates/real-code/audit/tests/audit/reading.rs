//! The JSON Lines format.

use fencepost_audit::{Event, FOREVER, Op, Outcome, Reader, Unit};

use crate::{MS, audit, read};

const LINE: &str =
    r#"{"op":"write","result":"ok","client":"7","start":1500,"end":2000,"token":3,"based-on":"5"}"#;

#[test]
fn other_spellings_give_the_same_event() {
    let plain = read(LINE).unwrap();
    let utf16 = format!("\u{feff}{LINE}\r\n");
    let utf16: Vec<u8> = utf16.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(read(utf16).unwrap().event(0), plain.event(0));
    for text in [
        format!("\u{feff}\r\n{LINE}\r\n\r\n"),
        format!("[\n{LINE}\n]"),
        LINE.replace(',', ",\n"),
        LINE.replace("based-on", "based_on"),
        LINE.replace("based-on", "BasedOn"),
        LINE.replace("\"7\"", "7").replace("\"5\"", "5.0"),
        LINE.replace(":3", ":\"3\",\"ttl\":null,\"extra\":{\"a\":[1]}"),
        LINE.replace("1500", "\"1.5s\"").replace("2000", "2e3"),
        LINE.replace("1500", "\"1970-01-01T01:00:01.5+01:00\""),
        LINE.replace("ok", "OK"),
    ] {
        assert_eq!(read(&text).unwrap().event(0), plain.event(0), "{text}");
    }
}

#[test]
fn large_integers_and_fractions_stay_exact() {
    let start = |unit, time: &str| {
        let mut reader = Reader::new(Some(unit), Default::default());
        let line = format!(r#"{{"op":"lost","client":"A","start":{time}}}"#);
        reader.read("log", line.as_bytes()).unwrap();
        reader.finish().unwrap().event(0).start
    };
    let nanos = 1_800_000_000_123_456_789;
    assert_eq!(start(Unit::Nanoseconds, &nanos.to_string()), nanos);
    assert_eq!(start(Unit::Seconds, "1800000000.123456"), nanos - 789);
    assert_eq!(start(Unit::Microseconds, "-0.5"), -500);
}

#[test]
fn a_serialised_event_reads_back() {
    for (start, ttl) in [
        (0, FOREVER),
        (MS + 1, 1),
        (1_800_000_000_123_456_789, 30 * MS),
    ] {
        let event = Event {
            result: Outcome::Unknown,
            end: None,
            ttl: Some(ttl),
            token: Some(u64::MAX),
            based_on: Some("a\n\"b".into()),
            ..Event::new(Op::Acquire, "A", start)
        };
        let line = serde_json::to_string(&event).unwrap();
        assert_eq!(read(&line).unwrap().event(0), event, "{line}");
    }
}

#[test]
fn a_bad_line_is_reported_with_its_number() {
    for (right, wrong, message) in [
        ("}", "", "the line is cut off"),
        ("}", "} \"op\":1}", "not valid JSON: trailing characters"),
        (
            "write",
            "wrote",
            "`op` is \"wrote\": expected one of `acquire`",
        ),
        ("\"result\":\"ok\",", "", "`result` is missing"),
        ("\"ok\"", "true", "`result` is true"),
        ("\"7\"", "null", "`client` is missing"),
        ("2000", "1000", "`end` is 500ms before `start`"),
        ("1500", "50000000000000", "`--time-unit ns`"),
        ("1500", "\"2025-01-31T12:00:00\"", "a time with its zone"),
        (
            ":3",
            ":\"f00d\"",
            "`token` is \"f00d\": expected an integer",
        ),
        (":3", ":3.5", "`token` is 3.5"),
        (":3", ":3,\"token\":4", "duplicate field `token`"),
        ("\"5\"", "1.2e23", "write it as a string"),
        ("\"write\"", "\"renew\",\"ttl\":0", "`ttl` must be positive"),
    ] {
        let bad = LINE.replace(right, wrong);
        for (text, line) in [(format!("{LINE}\n\n{bad}\n{LINE}"), 3), (bad, 1)] {
            let error = read(&text).unwrap_err();
            assert_eq!(error.place.unwrap().line, line, "{text}");
            assert!(
                line == 1 || error.message.contains(message),
                "{}",
                error.message
            );
        }
    }
    let binary = read([LINE.as_bytes(), b"\nop=lost start=1 client=\xff\n"].concat()).unwrap_err();
    assert_eq!(
        binary.to_string(),
        "log:2: the line is not UTF-8; convert the file"
    );
}

#[test]
fn each_event_knows_its_file() {
    let mut reader = Reader::new(None, Default::default());
    for (name, text) in [("a", LINE), ("empty", ""), ("b", &format!("\n{LINE}"))] {
        reader.read(name, text.as_bytes()).unwrap();
    }
    let history = reader.finish().unwrap();
    assert_eq!(
        [0, 1].map(|it| history.place(it).to_string()),
        ["a:1", "b:2"]
    );
}

#[test]
fn what_is_ignored_or_doubtful_gets_a_warning() {
    let report = audit(r#"{"op":"read","result":"ok","client":"A","start":1800000000,"tokn":1}"#);
    let expected = [
        "calls that count as `unknown` because they have no `end`: 1",
        "ignored fields: `tokn`",
    ];
    assert_eq!(report.warnings, expected);
}

#[test]
fn a_missing_client_is_reported_at_its_first_line() {
    let error = read("op,pod,start\nlock,a,0\nread,a,10")
        .unwrap_err()
        .to_string();
    assert!(error.starts_with("log:2: `client` is missing"), "{error}");
}
