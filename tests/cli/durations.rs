//! Drift, fractions, rounding, backoff, gaps between pauses and messages in flight. Each model derives its threshold.

use serde_json::Value;

use crate::process::{check_text, fencepost, run, stderr, stdout};

const DRIFT: &str = "tests/timed/drift.toml --property belief-overlap";
const GAP: &str = "tests/timed/pause-gap.toml --property belief-overlap";

/// Asserts the exit code and that the unwrapped output has these parts. Returns the output.
#[track_caller]
fn shows(line: &str, code: i32, parts: &[&str]) -> String {
    crate::process::shows(&run(line), code, parts)
}

fn json(line: &str) -> Value {
    let output = fencepost(
        &format!("{line} --format json")
            .split_whitespace()
            .collect::<Vec<_>>(),
    );
    serde_json::from_str(&stdout(&output)).unwrap()
}

#[test]
fn every_spelling_of_a_drift_has_the_same_threshold() {
    // 0.025 / 1.975 is 1.266%.
    for (setting, code) in [
        ("drift=1.26%", 0),
        ("clock.drift=12700ppm", 1),
        ("clock.drift=0.0126", 0),
        ("clock.rate=[0.9874,1.0126]", 0),
        ("clock.rate=['0.9873','1.0127']", 1),
        ("share=99%", 1),
    ] {
        shows(&format!("check {DRIFT} --set {setting}"), code, &[]);
    }
    shows(
        &format!("check {DRIFT}"),
        0,
        &["clocks that drift by at most 1%"],
    );
}

#[test]
fn a_drift_that_no_rate_represents_is_widened_visibly() {
    let note = "`clock.drift` is widened to rates from 65534/65535 to 65535/65534";
    shows(&format!("check {DRIFT} --set drift=10ppm"), 0, &[note]);
}

#[test]
fn invalid_drifts_name_the_cause() {
    for drift in ["1", "100%", "-1%", "true"] {
        shows(
            &format!("check {DRIFT} --set drift={drift}"),
            2,
            &["less than 100%"],
        );
    }
    let line = format!("check {DRIFT} --set drift=100%");
    shows(&line, 2, &["cannot be `100%`"]);
    shows(
        "check --set drift=100ppm",
        2,
        &["denominator is at most 100"],
    );
}

#[test]
#[ignore = "slow"]
fn the_short_form_takes_a_drift() {
    // The server's clock ends the lease before the promised time, and the other client gets it.
    let check = "check --set time.step=10ms --set lock.ttl=30s --set lock.servers=1 --property grant-overlap";
    shows(check, 0, &[]);
    shows(
        &format!("{check} --set drift=1% --verbose"),
        1,
        &["drift by at most 1%"],
    );
}

#[test]
#[ignore = "slow"]
fn margin_and_sweep_vary_the_drift() {
    let summary = "safe up to 1.26%; violated from 1.27%; configured 1%";
    shows(
        &format!("margin {DRIFT} drift"),
        0,
        &[summary, "A larger value only adds executions"],
    );
    let report = json(&format!("margin {DRIFT} drift --resolution 0.1% --to 2%"));
    assert_eq!(report["unit"], "ppm");
    assert_eq!(report["intervals"][0]["to"], 12_000);
    shows(
        &format!("sweep drift=0%..2%..0.5% {DRIFT}"),
        0,
        &["violated in 2 of 5 cells"],
    );
    shows(&format!("sweep drift=0..2 {DRIFT}"), 2, &["need a unit"]);
}

#[test]
#[ignore = "slow"]
fn margin_varies_the_offset() {
    // The holder stops within 5.12 s of reading its clock, and its successor needs 2 ms: 30 s - 5.118 s.
    let model = "tests/timed/stamps.toml --set clock-of=client --property belief-overlap";
    let summary = "safe up to 24.8 s; violated from 24.9 s; configured 0 s";
    shows(
        &format!("margin {model} offset --resolution 100ms --to 30s"),
        0,
        &[summary, "A larger value only adds executions"],
    );
    shows(
        &format!("sweep offset=24s..25s {model}"),
        0,
        &["violated in 1 of 2 cells"],
    );
}

#[test]
fn a_counterexample_can_have_several_messages_in_flight() {
    for messages in [1, 3, 6] {
        let check =
            format!("check tests/timed/burst.toml --set fails=yes --set messages={messages}");
        shows(&check, 1, &["assertions violated"]);
    }
}

#[test]
fn margin_varies_a_fractional_parameter() {
    // 0.99 / 1.01 is 98.02%.
    shows(
        &format!("margin {DRIFT} share --resolution 0.1% --from 1%"),
        0,
        &[", 98% and", "; violated at 98.1%"],
    );
}

#[test]
fn rounding_is_reported() {
    let check = format!("check {DRIFT} --set ttl=10000000001ns --set network.delay=20ms/3");
    let notes = [
        "`network.delay` is rounded to 6.666667 ms",
        "`ttl * share` (line 31) is rounded to 9.750000001 s",
    ];
    shows(&check, 0, &notes);
    let on_page = [
        "<code>network.delay</code> is rounded to 6.666667 ms",
        "(line 31) is rounded to 9.750000001 s",
    ];
    shows(&format!("{check} --trace-format html"), 0, &on_page);
    assert_eq!(json(&check)["runs"][0]["rounded"], Value::from_iter(notes));
    assert!(!shows(&format!("check {DRIFT}"), 0, &[]).contains("rounded"));
    let sweep = format!("sweep ttl=9s..11s {DRIFT} --set network.delay=ttl/9000");
    shows(&sweep, 0, &["In 2 cells a value is rounded"]);
}

#[test]
#[ignore = "slow"]
fn every_form_of_backoff_waits_equally_long() {
    let timed = "--set time.step=10ms --set least=1s --set cap=16s --set slack=100ms";
    for style in ["statement", "minimum", "test"] {
        for (settings, unit) in [("", ""), (timed, "s")] {
            for (total, code) in [(46, 1), (47, 0), (49, 1)] {
                let settings = format!("{settings} --set style={style} --set total={total}{unit}");
                shows(
                    &format!("check tests/timed/backoff.toml {settings}"),
                    code,
                    &[],
                );
            }
        }
    }
    shows(
        "check tests/timed/backoff.toml --set least=17",
        2,
        &["must not be longer than the maximum"],
    );
}

#[test]
#[ignore = "slow"]
fn a_gap_keeps_pauses_apart() {
    shows(
        &format!("check {GAP}"),
        0,
        &["no pause within 52 s of the same thread's last one"],
    );
    let summary = [" 1.02 s and", "; safe at 1.021 s"];
    shows(&format!("margin {GAP} adversary.pauses.gap"), 0, &summary);
    // The lease of 10 s also covers the work and two steps, and a third after a pause that interrupts one.
    shows(
        &format!("margin {GAP} pause"),
        0,
        &["safe up to 8.969 s; violated from 8.97 s"],
    );
}

#[test]
fn a_gap_is_refused_where_it_has_no_exact_meaning() {
    shows(
        "check --set adversary.pauses={count=2,length=3,gap=5}",
        2,
        &["needs a model with real durations"],
    );
    let rules = "[{count=2,length='1s',gap='5s'},{count=1,length='2s',of='A'}]";
    shows(
        &format!("check {GAP} --set adversary.pauses={rules}"),
        2,
        &["only one pause rule apply to each client"],
    );
}

#[test]
fn links_grow_until_the_search_is_exact() {
    let run = |settings: &str| {
        json(&format!("check tests/timed/burst.toml {settings}"))["runs"][0].clone()
    };
    let verdict = |run: &Value| run["properties"][0]["verdict"].clone();
    assert_eq!(verdict(&run("")), "proved");
    assert_eq!(
        verdict(&run("--set messages=12 --set fails=yes")),
        "violated"
    );
    let cut = run("--set messages=13 --set fails=yes");
    assert_eq!(verdict(&cut), "unknown");
}

#[test]
fn a_duration_that_falls_below_zero_is_a_model_error() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("shrinking.toml");
    let code =
        "delay = 2s\nloop\n  log.append\n  wait delay\n  delay = delay - 1s\nrepeat messages";
    let text = include_str!("../timed/burst.toml").replace("repeat messages", code);
    std::fs::write(&path, text).unwrap();
    shows(
        &format!("check {}", path.display()),
        2,
        &["MODEL ERROR", "delay = delay - 1s"],
    );
}

#[test]
fn the_report_of_all_variants_has_each_distinct_omission_once() {
    let model = |expected: &str| {
        let variant = |name: &str, step: &str| {
            format!(
                "[[variant]]\nname = '{name}'\nset = {{ time.step = '{step}' }}\nexpect.assertions = '{expected}'\n"
            )
        };
        let start = "format = 4\nname = 'bare'\ntime.step = '10ms'\n\
            service.idle.code = \"operation ping\\n  return\"\n\
            [client.worker]\ncopies = 1\ncode = '''\nd = 1s\nwait 2\nassert d > 0\n'''\n";
        let variants = [("a", "10ms"), ("b", "20ms"), ("c", "10ms")];
        start.to_owned() + &variants.map(|(name, step)| variant(name, step)).concat()
    };
    for (expected, options, code) in [
        ("proved", &[][..], 3),
        ("proved", &["--verbose"], 3),
        ("violated", &[], 1),
    ] {
        let output = check_text(&model(expected), options);
        let text = stdout(&output) + &stderr(&output);
        assert_eq!(output.status.code(), Some(code), "{text}");
        for part in ["means 20 ms", "means 40 ms"] {
            assert_eq!(text.matches(part).count(), 1, "{text}");
        }
    }
}

/// Runs [`shows`] on a model of one client with this code and a `limit` of 5 s. The model is the first argument.
#[track_caller]
fn client_shows(code: &str, line: &str, exit_code: i32, parts: &[&str]) -> String {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("client.toml");
    let text = format!(
        "format = 4\nname = 'client'\ntime.step = '10ms'\nparameter.limit = '5s'\n\
         service.idle.code = \"operation ping\\n  return\"\n\
         [client.worker]\ncopies = 1\ncode = '''\n{code}\n'''\n"
    );
    std::fs::write(&path, text).unwrap();
    let (command, rest) = line.split_once(' ').unwrap_or((line, ""));
    let line = format!("{command} {} {rest} --property assertions", path.display());
    shows(&line, exit_code, parts)
}

#[test]
fn a_number_beside_a_duration_is_an_omission() {
    let check = |time: &str, exit_code, parts: &[&str]| {
        let code = format!("d = limit\nwait {time}\nassert d > 0");
        client_shows(&code, "check", exit_code, parts)
    };
    for time in ["1s + 2", "2 + limit", "min(limit, 2)", "3 * (d - 2)"] {
        check(
            time,
            3,
            &[
                "`2` has no unit",
                "this number counts steps, so it means 20 ms",
            ],
        );
    }
    for time in ["limit * 2", "d / 2", "limit + 0", "limit * (1 + 2)"] {
        check(time, 0, &[]);
    }
}

#[test]
fn a_rounding_that_recurs_in_a_line_is_reported_once() {
    let code = "d = limit\nwait d / 3..d / 3\nassert d > 0";
    let text = client_shows(code, "check", 0, &[]);
    assert_eq!(text.matches("is rounded").count(), 1, "{text}");
}

#[test]
#[ignore = "slow"]
fn a_margin_ends_at_four_times_the_longest_stated_duration() {
    for (next, end) in [
        ("d * 2 if d * 2 < 1s else 1s", "ends at 20 s"),
        ("min(d * 2, 8s)", "ends at 32 s"),
    ] {
        let code = format!("d = 100ms\nloop\n  wait d\n  d = {next}\n  assert limit >= 0");
        client_shows(&code, "margin limit", 0, &[end]);
    }
}

#[test]
fn a_jump_back_after_a_wait_is_confirmed() {
    // The wait ends 5 s after the reading on the local clock, so only jumps after it can undo it.
    let code = "first: t = now\nwait limit\nlast: assert t < now";
    let jumps = |times| format!("check --set clock.jump={{back='3s',times={times}}}");
    client_shows(code, &jumps(2), 1, &["2 clock jumps"]);
    // This is safe, but a proof lets the wait see all of the jump and the comparison none of it.
    let code = "first: t = now\nwait limit\nlast: assert now < t + 6s";
    let text = client_shows(code, &jumps(1), 3, &["a different part of a jump"]);
    assert!(!text.contains("list the offsets"));
}
