//! Writes short histories in several formats, and judges them as the command does.

use fencepost_audit::{
    Dialect, History, Options, Profile, PropertyResult, Reader, Report, Verdict,
    check_likely_readings,
};
use serde_json::{Map, Value};

/// The fields of each call. A call is `CLIENT OP SECOND[..SECOND] [FIELD=VALUE]...`, and semicolons separate the calls.
fn fields(calls: &str) -> Vec<Map<String, Value>> {
    Vec::from_iter(calls.split(';').map(|call| {
        let words = Vec::from_iter(call.split_whitespace());
        let (start, end) = words[2].split_once("..").unwrap_or((words[2], words[2]));
        let [start, end] = [start, end].map(|second| format!("{second}s"));
        let known = [
            ("client", words[0]),
            ("op", words[1]),
            ("result", "ok"),
            ("start", &start),
            ("end", &end),
        ];
        let further = words[3..].iter().map(|word| word.split_once('=').unwrap());
        let all = known.into_iter().chain(further);
        Map::from_iter(all.map(|(name, value)| (name.to_owned(), value.into())))
    }))
}

/// The calls as JSON Lines, as logfmt with the newest line first, and as CSV.
pub(crate) fn formats(calls: &str) -> [String; 3] {
    let lines = fields(calls);
    let json = lines
        .iter()
        .map(|line| Value::from(line.clone()).to_string());
    let logfmt = lines.iter().rev().map(|line| {
        Vec::from_iter(line.iter().map(|(name, value)| format!("{name}={value}"))).join(" ")
    });
    let columns = Map::from_iter(
        lines
            .iter()
            .flatten()
            .map(|(name, _)| (name.clone(), Value::Null)),
    );
    let header = Vec::from_iter(columns.keys().map(String::as_str)).join(",");
    let rows = lines.iter().map(|line| {
        let cells = columns
            .keys()
            .map(|name| line.get(name).and_then(Value::as_str));
        Vec::from_iter(cells.map(Option::unwrap_or_default)).join(",")
    });
    let csv = Vec::from_iter([header].into_iter().chain(rows));
    [Vec::from_iter(json), Vec::from_iter(logfmt), csv].map(|lines| lines.join("\n"))
}

/// Reads the files with the `aliases` of `--map`, and with the text of a profile unless that is empty.
pub(crate) fn history(files: &[(&str, &str)], aliases: &str, profile: &str) -> History {
    let aliases = aliases.split_terminator(',');
    let dialect = Dialect {
        aliases: Vec::from_iter(aliases.map(|alias| alias.parse().unwrap())),
        profile: (!profile.is_empty()).then(|| Profile::parse("own.toml", profile).unwrap()),
        ..Dialect::default()
    };
    let mut reader = Reader::new(None, dialect);
    for (name, text) in files {
        reader.read(name, text.as_bytes()).unwrap();
    }
    reader.finish().unwrap()
}

pub(crate) fn judge(history: &History) -> Report {
    check_likely_readings(history, &Options::default(), None).unwrap()
}

/// The verdict that decides the exit code, and the messages of the findings that have it.
pub(crate) fn outcome(report: &Report) -> (Verdict, String) {
    let counted = || report.properties.iter().filter(|result| !result.is_note);
    let strongest = counted().map(|result| result.verdict).min().unwrap();
    let deciding = counted().filter(|result| result.verdict == strongest);
    let findings = deciding.flat_map(|result: &PropertyResult| &result.findings);
    let messages = Vec::from_iter(findings.map(|finding| &*finding.message));
    (strongest.min(Verdict::NotSeen), messages.join("\n"))
}

/// Asserts the deciding verdict. If it is only possible, a finding must give the `advice`.
#[track_caller]
pub(crate) fn assert_outcome(history: &History, expected: Verdict, advice: &str, input: &str) {
    let (verdict, messages) = outcome(&judge(history));
    assert_eq!(verdict, expected, "{input}\n{messages}");
    let gives_advice = verdict != Verdict::Possible || messages.contains(advice);
    assert!(gives_advice, "{input}\n{messages}");
}

/// Asserts the deciding verdict and the advice for the calls in each format.
#[track_caller]
pub(crate) fn assert_calls(calls: &str, aliases: &str, expected: Verdict, advice: &str) {
    for log in formats(calls) {
        assert_outcome(
            &history(&[("log", &log)], aliases, ""),
            expected,
            advice,
            &log,
        );
    }
}

/// Lines of free text. Each is `SECOND MESSAGE`, and semicolons separate them.
pub(crate) fn text(lines: &str) -> String {
    String::from_iter(lines.split(';').map(|line| {
        let (second, message) = line.trim().split_once(' ').unwrap();
        format!("2026-03-04T10:00:{second:0>2}Z {message}\n")
    }))
}
