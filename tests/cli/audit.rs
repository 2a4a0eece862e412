//! `fencepost audit`: its reports and exit codes. The rules are tested in `crates/real-code/audit`.

use std::fs::File;
use std::process::{Output, Stdio};

use serde_json::{Value, json};

use crate::process::{command, fencepost, run_in, shows, stderr, stdout, with_file};

const EXAMPLE: &str = "docs/examples/paused-holder.jsonl";

/// Audits a file `log.jsonl` with this content.
fn audit(history: &str, options: &[&str]) -> Output {
    with_file(
        "log.jsonl",
        history,
        &[&["audit", "log.jsonl"], options].concat(),
    )
}

/// The text of the manual from after `start` to the end of its code block.
fn block(start: &str) -> String {
    let manual = std::fs::read_to_string("docs/reference/audit.md").unwrap();
    let rest = manual.split_once(start).unwrap().1;
    rest.split_once("```").unwrap().0.to_owned()
}

fn example() -> String {
    std::fs::read_to_string(EXAMPLE).unwrap()
}

#[test]
fn the_manual_shows_the_report_of_its_example() {
    let mut command = command(&["audit", "paused-holder.jsonl", "--property", "lost-update"]);
    let output = command.current_dir("docs/examples").output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    let manual = std::fs::read_to_string("docs/reference/audit.md").unwrap();
    assert!(manual.contains(&example()));
    let (report, quoted) = (stdout(&output), block("--property lost-update\n"));
    for part in quoted.split("...\n") {
        assert!(report.contains(part), "{part}\n{report}");
    }
}

#[test]
fn the_exit_code_follows_the_strongest_verdict() {
    for (options, code) in [
        ("--property grant-overlap --property unlocked-write", 0),
        ("--property stale-overwrite --skew 374ms", 1),
        ("--property stale-overwrite --skew 375", 3),
        ("--property lost-update --skew 1h", 1),
        ("--property foreign-release", 2),
        ("--property grant-overlap,token-order --timeout 1h", 0),
        ("--accept belief-overlap", 1),
        ("--accept belief-overlap,stale-overwrite,lost-update", 0),
        ("--timeout 0", 2),
        ("--skew soon", 2),
        ("--skew=-1", 2),
        ("--precision 0 --max-memory 1", 1),
        ("--precision 5", 2),
        ("--profile patroni", 2),
        ("--profile missing.toml", 2),
        ("--format json --out log.jsonl", 2),
    ] {
        let output = audit(&example(), &options.split(' ').collect::<Vec<_>>());
        assert_eq!(output.status.code(), Some(code), "{options}");
    }
    let empty = audit("\n", &[]);
    assert_eq!(empty.status.code(), Some(1));
    assert!(stdout(&empty).contains("nothing was checked"));
    assert_eq!(
        fencepost(&["audit", "missing.jsonl"]).status.code(),
        Some(2)
    );
}

#[test]
fn json_names_the_lines_of_a_finding() {
    let mut command = command(&["audit", "-", "--format", "json"]);
    let output = command
        .stdin(File::open(EXAMPLE).unwrap())
        .output()
        .unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!([&report["exit_code"], &report["events"]], [1, 8]);
    let properties = report["properties"].as_array().unwrap();
    let stale = properties.iter().find(|it| it["name"] == "stale-overwrite");
    let finding = &stale.unwrap()["findings"][0];
    let lines = finding["lines"].as_array().unwrap().iter();
    assert_eq!(
        lines.map(|it| it["line"].clone()).collect::<Value>(),
        json!([1, 3, 5, 7])
    );
    assert_eq!(finding["at"]["event"]["version"], "v9");
    assert_eq!(finding["skew_ns"], 375_000_000);
}

#[test]
fn junit_and_annotations_tell_violated_from_possible() {
    let report = |format| stdout(&audit(&example(), &["--skew", "500ms", "--format", format]));
    let xml = report("junit");
    let document = roxmltree::Document::parse(&xml).unwrap();
    let cases = |tag| {
        let problems = document.descendants().filter(|it| it.has_tag_name(tag));
        let names = problems.map(|it| it.parent().unwrap().attribute("name").unwrap());
        names.collect::<Vec<_>>()
    };
    assert_eq!(cases("failure"), ["lost-update"]);
    assert_eq!(cases("error"), ["belief-overlap", "stale-overwrite"]);

    let annotations = report("github");
    let places: Vec<_> = annotations
        .lines()
        .map(|it| it.split(",col").next().unwrap())
        .collect();
    let expected = [
        "::warning file=log.jsonl,line=3",
        "::warning file=log.jsonl,line=7",
        "::error file=log.jsonl,line=7",
    ];
    assert_eq!(places, expected);
}

#[test]
fn a_bad_line_is_an_error_and_an_annotation() {
    let output = audit(&(example() + "{\"op\":\"acq"), &["--format", "github"]);
    assert_eq!(output.status.code(), Some(2));
    let message = "error: log.jsonl:9: the line is cut off; complete or remove it\n";
    assert_eq!(stderr(&output), message);
    assert!(stdout(&output).starts_with("::error file=log.jsonl,line=9,"));
}

#[test]
fn names_in_a_history_stay_text() {
    let history = example().replace("\"A\"", r#""\u001b[2J\n::error::x""#);
    let text = stdout(&audit(&history, &[]));
    assert!(text.contains("::error::x"));
    assert!(
        !text.contains('\u{1b}') && !text.contains("\n::error"),
        "{text}"
    );
}

#[test]
fn units_that_are_inferred_or_given_find_the_overlap() {
    let history = "op,result,client,start,end,ttl
acquire,ok,A,1772618400000000000,1772618400004000000,30000
acquire,ok,B,1772618405000000000,1772618405004000000,30000";
    shows(&audit(history, &[]), 1, &["violated: grant-overlap"]);
    let options = ["--time-unit=ns", "--ttl-unit=ms", "--format=json"];
    let output = audit(history, &options[..1]);
    assert_eq!(output.status.code(), Some(2));
    assert!(
        stderr(&output).contains("--ttl-unit"),
        "{}",
        stderr(&output)
    );
    let report: Value = serde_json::from_slice(&audit(history, &options).stdout).unwrap();
    assert_eq!(
        [
            "exit_code",
            "locks",
            "clients",
            "span_ns",
            "typical_lease_ns"
        ]
        .map(|it| &report[it]),
        [1, 1, 2, 5_004_000_000, 30_000_000_000_i64]
    );
}

#[test]
fn the_manual_maps_a_log_with_its_own_names() {
    let options = block("fencepost audit app.log").replace('\\', "");
    let output = audit(
        &block("```logfmt\n"),
        &Vec::from_iter(options.split_whitespace()),
    );
    let text = stdout(&output) + &stderr(&output);
    assert!(text.contains("FAILED (violated: grant-overlap)"), "{text}");
    assert!(
        text.contains("3 events, 2 grants") && text.contains("as lock events: 1,"),
        "{text}"
    );
}

#[test]
fn the_html_page_draws_each_finding_and_keeps_names_as_text() {
    let history = example().replace("\"A\"", "\"<script>{{style}}\"");
    let output = audit(&history, &["--property", "lost-update", "--format", "html"]);
    assert_eq!(output.status.code(), Some(1));
    let page = stdout(&output);
    assert!(!page.contains("<script"), "{page}");
    let svg = &page[page.find("<svg").unwrap()..page.find("</svg>").unwrap() + "</svg>".len()];
    let picture = roxmltree::Document::parse(svg).unwrap();
    let texts: Vec<_> = picture.descendants().filter_map(|it| it.text()).collect();
    for label in ["<script>{{style}}:", "B:", "store"] {
        assert!(texts.contains(&label), "{label} in {texts:?}");
    }
}

#[test]
fn the_diagram_of_an_overlap_has_a_bar_for_each_grant() {
    let history = "op,result,client,start,end,ttl
acquire,ok,A,0,4,30s
acquire,ok,B,10,14,30s
release,ok,B,20,24
release,ok,A,30,34";
    let page = stdout(&audit(
        history,
        &["--property=grant-overlap", "--format=html"],
    ));
    let svg = &page[page.find("<svg").unwrap()..page.find("</svg>").unwrap() + "</svg>".len()];
    let picture = roxmltree::Document::parse(svg).unwrap();
    let bars = picture
        .descendants()
        .filter(|it| !it.ancestors().any(|it| it.has_attribute("data-legend")))
        .filter(|it| it.attribute("fill-opacity") == Some("0.2"));
    let bars = bars
        .map(|bar| ["y", "height"].map(|it| bar.attribute(it).unwrap().parse::<f64>().unwrap()));
    let [[a, a_height], [b, b_height]] = Vec::from_iter(bars).try_into().unwrap();
    assert!(a < b && b + b_height < a + a_height, "{svg}");
}

#[test]
fn the_diagram_of_an_overlap_shows_the_outcome_of_a_release() {
    let [ok, unknown, refused] = ["ok", "unknown", "refused"].map(|result| {
        let history = format!(
            "op,result,client,start,end,ttl
acquire,ok,A,0,4,1s
acquire,ok,B,100,104,1s
release,{result},A,200,300"
        );
        stdout(&audit(&history, &["--format=html"]))
    });
    let answers = |page: &str| page.matches(r#"data-arrow="response""#).count();
    assert_eq!(
        [&ok, &unknown, &refused].map(|page| answers(page)),
        [6, 4, 6]
    );
    let shapes = |page: &str| ["<circle", "<path", "<line"].map(|tag| page.matches(tag).count());
    assert_ne!(shapes(&ok), shapes(&refused));
}

#[test]
fn the_profile_of_the_manual_reads_its_log() {
    let directory = tempfile::tempdir().unwrap();
    let profile = directory.path().join("jobs.toml");
    std::fs::write(&profile, block("```toml profile\n")).unwrap();
    let log = "2026-03-04 10:00:00 w1 locked report for 30 s\n2026-03-04 10:00:05 w2 locked report for 30 s";
    for (release, code) in [("", 1), ("\n2026-03-04 10:00:04 w1 unlocked report", 0)] {
        let output = audit(
            &format!("{log}{release}"),
            &["--profile", profile.to_str().unwrap()],
        );
        assert_eq!(output.status.code(), Some(code), "{}", stderr(&output));
    }
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow"]
fn endless_input_is_refused_under_a_memory_limit() {
    for input in [
        "cat /dev/zero",
        r#"yes '{"op":"lost","client":"A","start":1}'"#,
    ] {
        let script = format!("ulimit -v 500000; {input} | \"$0\" audit -");
        let mut shell = std::process::Command::new("sh");
        let output = shell
            .args(["-c", &script])
            .arg(command(&[]).get_program())
            .output()
            .unwrap();
        assert_eq!(output.status.code(), Some(2), "{}", stderr(&output));
        assert!(stderr(&output).contains("more memory than the system allows"));
    }
}

#[test]
fn an_election_lists_its_leaders_and_the_gaps() {
    let log = "[pod/a/c] I0304 10:00:00 1 l.go:1] successfully acquired lease n/l
[pod/a/c] I0304 10:00:05 1 l.go:1] successfully renewed lease n/l
[pod/a/c] I0304 10:00:07 1 l.go:1] work
[pod/b/c] I0304 10:00:20 1 l.go:1] successfully acquired lease n/l
[pod/b/c] I0304 10:00:30 1 l.go:1] failed to renew lease n/l: timeout";
    let expected = "
  Mar 4 10:00:00 to Mar 4 10:00:05   5 s  a (no end logged)
  Mar 4 10:00:05 to Mar 4 10:00:07   2 s  possibly a
  Mar 4 10:00:07 to Mar 4 10:00:20  13 s  gap: no known holder
  Mar 4 10:00:20 to Mar 4 10:00:30  10 s  b

PASSED ";
    let text = stdout(&audit(log, &[]));
    assert!(
        text.contains(expected) && !text.contains("not asked"),
        "{text}"
    );
    assert_eq!(stdout(&audit(log, &["-v"])).matches("not asked").count(), 8);
}

#[test]
fn input_that_never_ends_is_unknown_after_the_timeout() {
    let mut command = command(&["audit", "-", "--timeout=1ms"]);
    let mut child = command
        .stdin(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let _open = child.stdin.take();
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(3));
    assert!(stderr(&output).starts_with("UNKNOWN The time limit was reached"));
    assert!(stderr(&output).trim_end().ends_with(" audit -"));
}

#[test]
#[ignore = "slow"]
fn an_unknown_election_names_the_options_that_decide_it() {
    let home = tempfile::tempdir().unwrap();
    let line = |time: &str, message: &str| format!("I0304 {time}.000001 1 main.go:9] {message}\n");
    let acquired = "successfully acquired lease ns/job";
    let (banner, attempt) = (
        "loading the config",
        "attempting to acquire leader lease ns/job...",
    );
    let a = [
        ("09:59:58", banner),
        ("09:59:59", attempt),
        ("10:00:00", acquired),
        ("10:00:30", banner),
    ];
    let a = String::from_iter(a.map(|(time, message)| line(time, message)));
    std::fs::write(home.path().join("a.log"), a).unwrap();
    std::fs::write(home.path().join("b.log"), line("11:00:20", acquired)).unwrap();
    let (zones, restart) = (
        "--time-zone=UTC --time-zone=b.log=+01:00",
        "--restart=loading.the.config",
    );
    for (options, code, part) in [
        ("", 0, "all logs use the same offset from UTC"),
        ("--time-zone -05:00", 0, "No violation seen"),
        (zones, 3, "`--restart=PATTERN`"),
        (
            "--time-zone=UTC --time-zone=b.log=Africa/Lagos",
            3,
            "may both believe",
        ),
        (&format!("{zones} {restart}"), 0, "loading.the.config"),
        (
            "--time-zone=c.log=UTC",
            2,
            "c.log, which is not one of the files to audit",
        ),
        ("--time-zone=UTC --time-zone=+01:00", 2, "given twice"),
        ("--restart=(", 2, "unclosed group"),
    ] {
        let output = run_in(&home, format!("audit a.log b.log {options}").trim_end());
        shows(&output, code, &[part]);
    }
}

#[test]
fn grants_without_any_end_are_unknown() {
    let line = |client: &str, op: &str, time: u32| {
        let event = json!({"client": client, "op": op, "result": "ok", "start": time, "end": time});
        format!("{event}\n")
    };
    let both = line("a", "acquire", 0) + &line("b", "acquire", 27);
    shows(&audit(&both, &[]), 3, &["Log the releases", "--ttl"]);
    shows(
        &audit(&(both.clone() + &line("b", "renew", 40)), &[]),
        3,
        &[],
    );
    shows(
        &audit(&both.replace("acquire", "hold"), &[]),
        3,
        &["Log a `drop`"],
    );
    shows(&audit(&both, &["--ttl", "30s"]), 1, &[]);
    shows(&audit(&both, &["--ttl", "10ms"]), 0, &[]);
    shows(
        &audit(&(both.clone() + &line("a", "release", 20)), &[]),
        0,
        &[],
    );
}

#[test]
fn one_client_name_is_unknown_whichever_overlap_counts() {
    let history = "op,result,client,start,end,ttl
acquire,ok,billing,0,4,30s
acquire,ok,billing,1000,1004,30s
release,ok,billing,5000,5004
release,ok,billing,6000,6004";
    for option in ["-v", "--property=grant-overlap", "--accept=belief-overlap"] {
        shows(&audit(history, &[option]), 3, &["one client, billing"]);
    }
    let accepted = audit(history, &["--accept=grant-overlap,belief-overlap"]);
    shows(&accepted, 0, &[]);
}

#[test]
fn an_overlap_behind_a_fence_fails_only_if_it_is_asked_for_by_name() {
    let fenced = example().replace(
        r#""write","result":"ok","client":"A""#,
        r#""write","result":"refused","client":"A""#,
    );
    for (option, code, part) in [
        ("-v", 0, "ok (tolerated: belief-overlap)"),
        ("--format=json", 0, r#""note": true"#),
        (
            "--accept=belief-overlap",
            0,
            "ok (accepted: belief-overlap)",
        ),
        ("--property=belief-overlap", 1, "violated: belief-overlap"),
    ] {
        shows(&audit(&fenced, &[option]), code, &[part]);
    }
}

#[test]
fn every_report_shows_an_unmapped_takeover() {
    let log = "time=0s pod=a event=locked lease=30s
time=5s pod=b event=took_over lease=30s
time=9s pod=a event=unlocked";
    let map = "--map=op=event,result=event,client=pod,start=time,end=time,ttl=lease,\
        acquire=locked,ok=locked,release=unlocked,ok=unlocked";
    for format in ["human", "json", "html", "junit", "github"] {
        let output = audit(log, &[map, "--format", format]);
        shows(&output, 3, &["acquire=took_over,ok=took_over"]);
    }
    let advised = audit(log, &[map, "--map=acquire=took_over,ok=took_over"]);
    shows(&advised, 1, &["violated: grant-overlap"]);
}

#[test]
fn a_guess_or_a_call_without_the_lock_is_no_pass() {
    let table = |rows: &str| format!("op,result,client,start,end,ttl,token\n{rows}");
    let takeover = table(
        "acquire,ok,A,1772618400000,1772618400004,30\nacquire,ok,B,1772618405000,1772618405003,30",
    );
    let during_a_hold = |call: &str| {
        table(&format!(
            "acquire,ok,A,0,5,forever\n{call}\nrelease,ok,A,90,95"
        ))
    };
    let write = during_a_hold("write,ok,B,20,25");
    for (history, options, code, part) in [
        (&takeover, "-v", 3, "--ttl-unit"),
        (&takeover, "--ttl-unit=s", 1, "grant-overlap"),
        (&takeover, "--ttl-unit=ms", 0, "No violation seen"),
        (&takeover, "--map=ttl=leas", 2, "`--map ttl=leas`"),
        (
            &during_a_hold("release,ok,B,20,25"),
            "-v",
            3,
            "possible: foreign-release",
        ),
        (&write, "-v", 3, "possible: unlocked-write"),
        (
            &write,
            "--accept=unlocked-write",
            0,
            "accepted: unlocked-write",
        ),
        (
            &during_a_hold("write,ok,B,20,25,,7"),
            "-v",
            0,
            "(tolerated)",
        ),
    ] {
        shows(&audit(history, &[options]), code, &[part]);
    }
}
