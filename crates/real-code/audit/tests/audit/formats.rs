//! Logs as other programs write them.

use std::io::{BufReader, Read, Write};

use fencepost_audit::{
    Dialect, Error, History, Options, Reader, Summary, Unit, check_likely_readings,
};
use flate2::{Compression, write::GzEncoder};
use serde_json::json;

use crate::{MS, read, read_mapped, read_with, report};

const JSON: &str = r#"{"op":"acquire","result":"ok","client":"A 1","start":0,"end":4,"ttl":1000,"token":33}
{"op":"write","result":"refused","client":"B","start":10,"end":12,"based-on":"7"}
"#;
const CSV: &str = "op,result,client,start,end,ttl,token,based-on
acquire,ok,A 1,0,4,1000,33,
write,refused,B,10,12,,,7
";
const LOGFMT: &str = r#"op=acquire result=ok client="A 1" start=0 end=4 ttl=1s token=33 owner=""
msg="a \" op=read" op=write result=refused client=B start=10 end=12 ttl= based_on=7
"#;

fn each_line(text: &str, change: impl Fn(&str) -> String) -> String {
    text.lines().map(|it| change(it) + "\n").collect()
}

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

#[track_caller]
fn assert_same(history: Result<History, Error>, text: &str) {
    let history = history.unwrap_or_else(|why| panic!("{why}\n{text}"));
    let plain = read(JSON).unwrap();
    let events = Vec::from_iter((0..history.len()).map(|it| history.event(it)));
    assert_eq!(events, [plain.event(0), plain.event(1)], "{text}");
}

#[test]
fn every_format_gives_the_same_events() {
    for text in [
        JSON.replace('}', r#","owner":"","seq":" ","lock":""}"#),
        each_line(JSON, |it| {
            format!(r#"{{"version":2,"a":{{"fields":{it}}}}}"#)
        }),
        each_line(JSON, |it| json!({ "log": it }).to_string()),
        each_line(JSON, |it| {
            format!("[2026-03-04 10:00:00] pid=7 {{main}} {it}")
        }),
        LOGFMT.to_owned(),
        LOGFMT.replace('\n', "\r"),
        each_line(LOGFMT, |it| format!("Mar 4 10:00:00 lock app[7]: {it}")),
        CSV.to_owned(),
        CSV.replace(',', "\t").replace('\n', "\r"),
        CSV.replace(",,,7", ",NULL,\\N,7.0")
            .replace("based-on", "Based On"),
        format!("\u{feff};;\nLocks\n{};;\n", CSV.replace(',', ";")),
        CSV.replace(',', " | ").replacen('\n', "\n---+---\n", 1) + "(2 rows)",
        each_line(CSV, |it| format!("\"{}\"", it.replace(',', "\", \""))),
        CSV.to_owned() + CSV.lines().next().unwrap(),
    ] {
        assert_same(read(&text), &text);
        let marked = format!("\u{feff}{text}");
        let utf16 = Vec::from_iter(marked.encode_utf16().flat_map(u16::to_be_bytes));
        assert_same(read(utf16), &text);
        // Joined archives, from a slow pipe.
        let joined = [gzip(&text[..20]), gzip(&text[20..])].concat();
        let mut reader = Reader::new(None, Default::default());
        let result = reader.read("log", BufReader::with_capacity(1, &joined[..]));
        assert_same(result.and_then(|()| reader.finish()), &text);
    }
}

#[test]
fn every_wrapper_can_hold_every_format() {
    let coloured = LOGFMT.replace('=', "\x1b[0m=\x1b[35m");
    let commas = LOGFMT
        .replace(" start", ", start")
        .replace(" result", ", result");
    let monolog = each_line(JSON, |it| format!("[2026-03-04] app.INFO: lock {it} []"));
    for lines in [JSON, LOGFMT, &coloured, &commas, &monolog] {
        let docker = each_line(lines, |it| json!({"log": format!("{it}\n")}).to_string());
        let events =
            json!({"events": Vec::from_iter(docker.lines().map(|it| json!({"message": it})))});
        let values = Vec::from_iter(lines.lines().map(|it| ["1", it]));
        for text in [
            lines.to_owned(),
            docker,
            events.to_string(),
            format!("{events:#}"),
            format!("# exported\n{:#}", events["events"]),
            json!({"data": {"result": [{"values": values}]}}).to_string(),
            "Date,Host,Content\n".to_owned()
                + &each_line(lines, |it| format!("1,h,\"{}\"", it.replace('"', "\"\""))),
        ] {
            assert_same(read(&text), &text);
        }
        assert_eq!(read(format!("{events:#}")).unwrap().place(1).line, 6);
    }
}

#[test]
fn a_stray_line_is_skipped() {
    for stray in [
        &b"{'retries': 3}\n"[..],
        b"msg=\"caf\xe9\"\n",
        b"{\"msg\":\"db op=read\"}\n",
        b"{\"items\":[{\"op\":\"write\"}]}\n",
    ] {
        let history = read([stray, JSON.as_bytes(), stray].concat());
        assert!(
            report(history.as_ref().unwrap()).warnings[0]
                .starts_with("lines that were not recognised as lock events: 2")
        );
        assert_same(history, "");
    }
}

#[test]
fn the_day_numbers_of_a_spreadsheet_are_refused() {
    for (end, unit, is_refused) in [
        ("46085.416712963", None, true),
        ("46085.416712963", Some(Unit::Milliseconds), false),
        ("46087.5", None, false),
    ] {
        let mut reader = Reader::new(unit, Default::default());
        let text = format!("op,result,client,start,end\nacquire,ok,A,46085.4166666667,{end}");
        reader.read("log", text.as_bytes()).unwrap();
        assert_eq!(
            Summary::of(&reader.finish().unwrap(), None).is_err(),
            is_refused
        );
    }
}

#[test]
fn input_beyond_the_limits_is_refused() {
    let dialect = Dialect {
        max_memory: Some(100_000),
        ..Dialect::default()
    };
    // None of these inputs ends.
    for start in [&b""[..], b"[\n", b"op,client\n", b"\xff\xfe"] {
        let input = BufReader::new(start.chain(std::io::repeat(b' ')));
        let error = Reader::new(None, dialect.clone())
            .read("log", input)
            .unwrap_err();
        assert!(error.message.contains("--max-memory"), "{error}");
    }
    for lines in [JSON, "10:00:00 successfully acquired lease a/b\n"] {
        assert!(
            read_with(lines.repeat(400), dialect.clone())
                .unwrap_err()
                .message
                .contains("--max-memory")
        );
    }
    let wide = format!(
        "{{\"{}\":{{{}\"a\":1}}}}",
        "k".repeat(100_000),
        "\"a\":1,".repeat(1_000)
    );
    assert!(
        read(wide)
            .unwrap_err()
            .message
            .contains("64 MiB of their names")
    );
}

#[test]
fn a_file_that_cannot_be_read_names_the_cause() {
    let spaced = CSV.replace("A 1", "\"A\n1\"").replace('\n', "\r\n\r\n");
    for (text, message) in [
        (spaced.replace(",12", ",x"), "log:7: `end` is \"x\""),
        (
            CSV.replace("33,", "33,\"a"),
            "log:2: a cell is missing its closing quote",
        ),
        (CSV.replace(",B", ",B,C"), "log:3: the row has 9 cells"),
        (CSV.replace(",7", ",1.77E+18"), "a spreadsheet has rounded"),
        (
            CSV.replace(',', ";").replace("1000", "1.000"),
            "may separate thousands",
        ),
        (CSV.replace("op,", "event,"), "--map op=event"),
        (
            LOGFMT.replace("=B", "=\"B"),
            "log:2: `client` is missing its closing quote",
        ),
        (
            JSON.replacen("\"op\"", "\"po\"", 1),
            "log:1: `op` is missing",
        ),
        (
            format!("{JSON}INFO {}", &JSON[..30]),
            "log:3: the line is cut off",
        ),
        (
            "{\"msg\":1}".to_owned(),
            "is a lock event; their fields: `msg`",
        ),
        ("op=get".to_owned(), "is a lock event; their events: `get`"),
        ("PK\x03\x04".to_owned(), "save it as CSV"),
    ] {
        let error = read(text).unwrap_err().to_string();
        assert!(error.contains(message), "{error}");
    }
    let archive = gzip(JSON);
    for length in [3, archive.len() - 1] {
        let error = read(&archive[..length]).unwrap_err();
        assert!(error.message.contains("gzip data is cut off"), "{error}");
    }
}

#[test]
fn an_event_that_is_left_out_is_an_assumption() {
    let text = "op,result,client,start,end\nlock,ok,A,0,1\nupdate,ok,A,2,3\nping,ok,A,4,5";
    let assumptions = |map| {
        report(&read_mapped(text, map).unwrap())
            .assumptions
            .join("; ")
    };
    let unnamed = assumptions("acquire=lock,skip=ping");
    assert!(
        unnamed.contains("nor its data: `update`") && !unnamed.contains("ping"),
        "{unnamed}"
    );
    let named = assumptions("acquire=lock,write=update,skip=ping");
    assert!(!named.contains("--map"), "{named}");
}

#[test]
fn an_unknown_result_may_have_taken_effect() {
    let error = read("op,result,client,start,end\nwrite,timeout,A,0,1").unwrap_err();
    assert!(
        error
            .message
            .contains("`--map unknown=WORD` after a timeout"),
        "{error}"
    );
}

#[test]
fn other_lines_are_counted() {
    let text =
        format!("starting\n{JSON}{{\"msg\":\"hi\"}}\n\n  at Main.run\nop=get client=A start=1");
    let history = read_mapped(&text, "skip=get");
    assert_eq!(
        report(history.as_ref().unwrap()).warnings[0],
        "lines that were not recognised as lock events: 4, first at log:1; their events: `get`"
    );
    assert_same(history, &text);
}

#[test]
fn fields_and_words_can_be_mapped() {
    let text = r#"{"pod":{"name":"A 1"},"f":{"msg":"Got it","client":"x","t":0,"end":4,"ttl":1000,"version":33}}
{"pod":{"name":"B"},"f":{"msg":"tick","t":5}}
{"pod":{"name":"B"},"f":{"msg":"stale","t":10,"end":12,"based-on":7}}"#;
    let aliases = "op=msg,result=f.msg,client=pod.name,start=t,token=version,\
        acquire=got it,ok=got it,write=stale,refused=stale";
    let history = read_mapped(text, aliases);
    let warnings = report(history.as_ref().unwrap()).warnings;
    assert_eq!(warnings[1], "ignored fields: `f.client`");
    assert_same(history, text);
    let text = JSON.replace("\"ok\"", "true").replace("\"refused\"", "409");
    assert_same(read_mapped(&text, "ok=true,refused=409"), &text);
}

#[test]
fn times_and_durations_have_their_usual_spellings() {
    let dialect = Dialect {
        zone: "-02:00".parse().ok(),
        ..Dialect::default()
    };
    let start = |time| {
        let line = format!("op=lost client=A start=\"{time}\"");
        read_with(&line, dialect.clone()).map(|it| it.event(0).start)
    };
    for time in [
        "2026-03-04 10:00:00.25+00",
        "2026-03-04T11:00:00.250+0100",
        "2026-03-04 10:00:00,250 UTC",
        "2026/03/04 15:30:00.25 GMT+05:30",
        "2026-03-04 11:00:00.25 +0100 CET m=+0.1",
        "2026-03-04T11:00:00.25+01:00[Europe/Paris]",
        "2026-03-04 11:00:00.25 UTC +01",
        "20260304T100000.25Z",
        "04/Mar/2026:10:00:00.25 +0000",
        "2026-03-04 08:00:00.25",
    ] {
        assert_eq!(start(time), Ok(1_772_618_400_250 * MS), "{time}");
    }
    for time in [
        "03/04/26 10:00:00",
        "2026-03-04 10:00:00 IST",
        "2026-03-04 13:00:00 AM",
        "10:00:00",
    ] {
        assert!(start(time).is_err(), "{time}");
    }
    for ttl in ["1m30s", "PT1M30S", "00:01:30"] {
        assert_eq!(Unit::Seconds.duration(ttl), Ok(90_000 * MS));
    }
}

#[test]
fn leases_shorter_than_their_calls_need_a_unit() {
    let summary = |rows: &str, ttl_unit, ttl: Option<&str>| {
        let dialect = Dialect {
            ttl_unit,
            ..Dialect::default()
        };
        let text = format!(
            "result,op,client,start,end,ttl\n{}",
            each_line(rows, |it| format!("ok,{it}"))
        );
        let history = read_with(&text, dialect).unwrap();
        let options = Options {
            ttl: ttl.map(|ttl| history.ttl_unit().duration(ttl).unwrap()),
            ..Options::default()
        };
        check_likely_readings(&history, &options, ttl)?;
        Summary::of(&history, ttl)
    };
    let short = "acquire,A,0,40,30\nacquire,B,100,140,30";
    for error in [
        summary(short, None, None),
        summary(&short.replace(",30", ""), None, Some("30")),
    ] {
        assert!(error.unwrap_err().message.contains("--ttl-unit"));
    }
    for (rows, unit, lease) in [
        (short, Some(Unit::Seconds), 30_000),
        (short, Some(Unit::Milliseconds), 30),
        (&short.replace(",30", ",30ms"), None, 30),
        // Acquisitions that wait, and a single slow one.
        (&format!("{short}\nrelease,B,141,142"), None, 30),
        ("acquire,A,0,40,30", None, 30),
        ("acquire,A,1772618400000,1772618400004,30", None, 30),
    ] {
        let found = summary(rows, unit, None).unwrap();
        assert_eq!(found.typical_lease, Some(lease * MS), "{rows}");
    }
}
