//! The import of Jepsen's lock histories.

use fencepost_audit::Property::{BeliefOverlap, GrantOverlap, TokenOrder};
use fencepost_audit::Verdict::{NotAsked, NotSeen, Violated};
use fencepost_audit::{Options, Reader, check};

use crate::{audit, read, read_mapped, report};

/// One operation on each line, for calls of the form `PROCESS F TYPE [VALUE]` that follow one another.
fn edn(calls: &[&str]) -> String {
    let call = |(index, call): (usize, &&str)| {
        let words: Vec<_> = call.splitn(4, ' ').collect();
        let (process, f, kind) = (words[0], words[1], words[2]);
        let (value, time) = (words.get(3).unwrap_or(&"nil"), 10 * index);
        format!(
            "{{:type :invoke, :f :{f}, :process {process}, :time {time}}}\n\
             {{:type :{kind}, :f :{f}, :process {process}, :time {}, :value {value}}}\n",
            time + 5
        )
    };
    calls.iter().enumerate().map(call).collect()
}

#[test]
fn a_process_holds_until_it_tries_to_release_or_ends() {
    for (verdict, between) in [
        (Violated, "2 release fail"),
        (NotSeen, "0 release ok"),
        (NotSeen, "0 release fail"),
        (NotSeen, "0 release info"),
        (NotSeen, "0 acquire info"),
        (NotSeen, "0 write info"),
        (Violated, "2 write info"),
        (Violated, "0 write fail"),
        (NotSeen, "0 refresh ok false"),
        (Violated, "0 refresh fail"),
        (Violated, "0 refresh ok"),
    ] {
        let report = audit(&edn(&["0 acquire ok", between, "1 acquire ok"]));
        assert_eq!(report.property(BeliefOverlap).verdict, verdict, "{between}");
        assert_eq!(report.property(GrantOverlap).verdict, NotAsked);
    }
}

#[test]
fn a_lease_can_be_given_as_an_option() {
    let history = read(edn(&["0 acquire ok", "1 acquire ok"])).unwrap();
    for (ttl, verdict) in [(15, NotSeen), (16, Violated)] {
        let options = Options {
            ttl: Some(ttl),
            ..Options::default()
        };
        let report = check(&history, &options).unwrap();
        assert_eq!(report.property(GrantOverlap).verdict, verdict);
    }
}

#[test]
fn a_fenced_lock_is_reentrant_and_belongs_to_the_client() {
    let with = |release, fence| {
        audit(&edn(&[
            r#"0 acquire ok {:client "a" :fence 5 :uid "u1"}"#,
            r#"7 acquire ok {:client "a" :fence 5}"#,
            r#"0 release ok {:client "a" :fence 0}"#,
            release,
            &format!(r#"1 acquire ok {{:client "b" :fence {fence}}}"#),
        ]))
    };
    for (release, fence, expected) in [
        ("7 release fail", 6, [NotSeen, NotSeen]),
        ("3 release fail", 6, [Violated, NotSeen]),
        ("7 release ok", 4, [NotSeen, Violated]),
    ] {
        let report = with(release, fence);
        let found = [BeliefOverlap, TokenOrder].map(|it| report.property(it).verdict);
        assert_eq!(found, expected, "{release}");
    }
}

#[test]
fn every_syntax_gives_the_same_verdict() {
    let maps = edn(&["0 acquire ok", "1 acquire ok"]);
    let nemesis = "{:type :info, :f :start, :process :nemesis, :value {\"n1\" #{\"n2\"}}}";
    let json = |process, kind| format!(r#"{{"type":"{kind}","f":"acquire","process":{process}}}"#);
    let json = [
        json(0, "invoke"),
        json(0, "ok"),
        json(1, "invoke"),
        json(1, "ok"),
    ];
    let log = "INFO  jepsen.core - Worker 0 starting\n\
        INFO  jepsen.util - 0\t:invoke\t:acquire\tnil\nINFO  jepsen.util - 0\t:ok\t:acquire\tnil\n\
        INFO  jepsen.util - :nemesis\t:info\t:start\tnil\n\
        INFO  jepsen.util - 1\t:invoke\t:acquire\tnil\nINFO  jepsen.util - 1\t:ok\t:acquire\tnil\n";
    for (text, line) in [
        (maps.clone(), 4),
        (format!("; a comment\n[{nemesis}\n{maps}]"), 6),
        (maps.replace("{:type", "#jepsen.history.Op{:type"), 4),
        (json.join("\n"), 4),
        (format!("[{}]", json.join(",")), 1),
        (log.to_owned(), 6),
        (log.replace("INFO  jepsen.util - ", ""), 6),
        (log.replace("jepsen.util -", "[10:00:00,123] jepsen worker 0 - jepsen.print"), 6),
        (maps.replace(", :value", r#"N, :error [5N 1.5M ##NaN ##-Inf 99999999999999999999 "\u0000\"" #"\d" \"] :value"#), 4),
    ] {
        let report = audit(&text);
        let result = report.property(BeliefOverlap);
        assert_eq!(result.verdict, Violated, "{text}");
        assert_eq!(
            read(&text).unwrap().place(result.findings[0].culprit).line,
            line
        );
    }
}

#[test]
fn a_bad_operation_is_reported_with_its_line() {
    let good = edn(&["0 acquire ok"]);
    for (bad, message) in [
        ("{:type :invoke, :f", "not valid EDN"),
        (
            "{:type :ok, :f :release, :process 0}",
            "has not invoked `release`",
        ),
        ("{:type :done, :f :release, :process 0}", "`type` is `done`"),
        ("{:type :ok}", "needs `type`, `f`"),
    ] {
        let error = read(format!("{good}{bad}\n")).unwrap_err().to_string();
        assert!(
            error.starts_with("log:3: ") && error.contains(message),
            "{error}"
        );
    }
    let cut = read(format!("[{good}")).unwrap_err();
    assert_eq!(cut.message, "the file ends before its `]`");

    let mut reader = Reader::new(None, Default::default());
    reader.read("a", good.as_bytes()).unwrap();
    let second = reader.read("b", good.as_bytes()).unwrap_err();
    assert!(second.message.ends_with("audit it alone"));
}

/// Processes 0 and 1 acquire in turn. Each has the value of its invocation and that of its `:ok`.
fn acquisitions(values: [(&str, &str); 2]) -> String {
    let line = |process, kind, value| {
        format!("{{:type :{kind} :f :lock :process {process} :value {value}}}\n")
    };
    let calls = (0..).zip(values);
    calls
        .map(|(process, it)| line(process, "invoke", it.0) + &line(process, "ok", it.1))
        .collect()
}

#[test]
fn a_value_is_used_or_reported() {
    let named = |a, b| [(a, a), (b, b)];
    let replies = |a, b| [("nil", a), ("nil", b)];
    for (values, aliases, verdict, remark) in [
        (named(":x", ":x"), "", Violated, Some("names its lock")),
        (named("\"x\"", "\"y\""), "lock=value", NotSeen, None),
        (named(":x", ":y"), "client=value", Violated, None),
        (named("{:lock 1}", "{:lock 2}"), "", NotSeen, None),
        (named("1", "2"), "lock=-", Violated, None),
        (named("{:id 1}", "{:id 2}"), "lock=value.id", NotSeen, None),
        (
            named(":x", ":x"),
            "refused=nil",
            Violated,
            Some("names its lock"),
        ),
        (
            replies("{:id 1}", "{:id 2}"),
            "lock=value.id",
            NotSeen,
            Some("unknown `:value`"),
        ),
        (
            replies("true", "{:client 1 :got false}"),
            "",
            Violated,
            Some("unknown `:value`"),
        ),
        (replies("true", "false"), "", NotSeen, Some("is a refusal")),
        (replies("\"t1\"", "\"\""), "", NotSeen, Some("is a refusal")),
        (replies("\"\"", "\"\""), "", Violated, None),
        (
            replies("true", ":busy"),
            "",
            Violated,
            Some("--map refused="),
        ),
        (replies("true", "nil"), "", Violated, Some("--map refused=")),
        (replies("true", "nil"), "refused=nil", NotSeen, None),
        (
            replies("{:got true}", "{:got false}"),
            "result=value.got",
            NotSeen,
            Some("is a refusal"),
        ),
    ] {
        let found = report(&read_mapped(&acquisitions(values), aliases).unwrap());
        assert_eq!(found.property(BeliefOverlap).verdict, verdict, "{values:?}");
        let remarks = [found.assumptions, found.warnings].concat().join("\n");
        assert_eq!(
            remarks.contains(remark.unwrap_or(":value")),
            remark.is_some(),
            "{values:?}: {remarks}"
        );
    }
    let ambiguous = read(acquisitions(named(":x", ":y"))).unwrap_err();
    assert!(ambiguous.message.contains("--map client=value"));
    let error = read_mapped(&acquisitions(named("1", "2")), "lock=value.id").unwrap_err();
    assert!(error.message.contains("matches nothing"));
}

#[test]
fn deeply_nested_edn_is_refused_at_its_line() {
    let nested = |depth: usize| "[".repeat(depth) + &"]".repeat(depth);
    let edn = |value: &str| {
        format!(
            "{{:type :invoke, :f :acquire, :process 0}}\n{{:type :ok, :f :acquire, :process 0, :error {value}}}"
        )
    };
    let text = |value: &str| format!("0 :invoke :acquire nil\n0 :ok :acquire {value}");
    for value in [
        nested(1001),
        "#a ".repeat(1001) + "1",
        "#_".repeat(1001),
        "(#{".repeat(501),
    ] {
        for history in [edn(&value), text(&value)] {
            let error = crate::read(history).unwrap_err().to_string();
            assert!(
                error.starts_with("log:2: the EDN is nested more than 1000"),
                "{error}"
            );
        }
    }
    for value in [
        nested(999),
        format!("\"{}\"", nested(2000)),
        format!("[{}]", "#a 1 #{} ".repeat(2000)),
    ] {
        assert_eq!(crate::read(edn(&value)).unwrap().len(), 1);
    }
}
